/* The linear system of one operating point in modal form: z' = L z + B (u - start), y = mean + C z + D (u - start).

   A step is exact for columns u that are linear in time. See ModalForm in model/fowtio_model/state_space/state_space.py. */
#ifndef FOWTIO_MODAL_H
#define FOWTIO_MODAL_H

#include "series.h"

typedef struct {
    int reals, pairs, states, columns, shared, wide;
    size_t first; /* of its states among those of all points */
    const double *real, *decay, *frequency, *start, *mean;
    const double *b, *c, *d;                         /* (columns, states), (rows, states), (rows, columns) */
    const double *initial, *to_shared, *shared_mean; /* (shared, states) twice, (shared) */
    char *drives;                                    /* whether a column of B is not zero */
    int *direct, *direct_end;                        /* the columns in which each row of D is not zero */
    double step;                                     /* that the factors and the ramp belong to */
    double *factor; /* (reals + pairs, 6): e^(lh), its integral, and its integral with a ramp, as real and imaginary parts */
    double *ramp;   /* (sensors, columns): change of the sensed rows in a step in which a column rises by one */
} fw_modal;

static void fw_find_entries(fw_file *f, int rows, fw_modal *p)
{
    const size_t n = (size_t)p->states, m = (size_t)p->columns;
    size_t i, j, count = 0;
    for (i = 0; i < (size_t)rows * m; i++) count += p->d[i] != 0.0;
    p->drives = fw_allocate(f, m, 1);
    p->direct = fw_allocate(f, count, sizeof *p->direct);
    p->direct_end = fw_allocate(f, (size_t)rows + 1, sizeof *p->direct_end);
    if (f->problem[0]) return;
    for (j = 0; j < m; j++)
        for (i = 0; i < n && !p->drives[j]; i++) p->drives[j] = p->b[j * n + i] != 0.0;
    for (i = 0, count = 0; i < (size_t)rows; i++) {
        for (j = 0; j < m; j++)
            if (p->d[i * m + j] != 0.0) p->direct[count++] = (int)j;
        p->direct_end[i + 1] = (int)count;
    }
}

static void fw_load_modal(fw_file *f, const char *group, int columns, int rows, int shared, int sensors, fw_modal *p)
{
    char name[sizeof(fw_record)];
    p->reals = fw_length(f, fw_name(name, group, "real"), 0, 0);
    p->real = fw_array(f, name, 1, p->reals);
    p->pairs = fw_length(f, fw_name(name, group, "decay"), 0, 0);
    p->decay = fw_array(f, name, 1, p->pairs);
    p->frequency = fw_array(f, fw_name(name, group, "frequency"), 1, p->pairs);
    p->states = p->reals + 2 * p->pairs;
    p->wide = fw_has_avx();
    p->columns = columns;
    p->shared = shared;
    p->start = fw_array(f, fw_name(name, group, "start"), 1, columns);
    p->mean = fw_array(f, fw_name(name, group, "mean"), 1, rows);
    p->b = fw_array(f, fw_name(name, group, "b"), 2, columns, p->states);
    p->c = fw_array(f, fw_name(name, group, "c"), 2, rows, p->states);
    p->d = fw_array(f, fw_name(name, group, "d"), 2, rows, columns);
    p->initial = fw_array(f, fw_name(name, group, "initial"), 2, shared, p->states);
    p->to_shared = fw_array(f, fw_name(name, group, "shared"), 2, shared, p->states);
    p->shared_mean = fw_array(f, fw_name(name, group, "shared_mean"), 1, shared);
    if (f->problem[0]) return;
    p->factor = fw_allocate(f, 6 * (size_t)(p->reals + p->pairs), sizeof *p->factor);
    p->ramp = fw_allocate(f, (size_t)sensors * (size_t)columns, sizeof *p->ramp);
    fw_find_entries(f, rows, p);
}

static const double *fw_row_of(const fw_modal *p, const double *matrix, int row) { return matrix + (size_t)row * (size_t)p->states; }

/* out += (u - reference) times the rows of a matrix that are `used` (NULL: all), four at a time. */
static void fw_add_rows(const fw_modal *p, const double *matrix, int rows, const char *used, const double *u,
                               const double *reference, double *restrict out)
{
    int j = 0, i;
    while (j < rows) {
        const double *row[4] = {matrix, matrix, matrix, matrix};
        double x[4] = {0};
        for (i = 0; i < 4 && j < rows; j++)
            if ((!used || used[j]) && u[j] != reference[j]) row[i] = fw_row_of(p, matrix, j), x[i++] = u[j] - reference[j];
        if (i) fw_add_four(p->wide, row, x, p->states, out);
    }
}

/* drive += B (u - reference). */
static void fw_add_drive(const fw_modal *p, const double *u, const double *reference, double *drive)
{
    fw_add_rows(p, p->b, p->columns, p->drives, u, reference, drive);
}

/* One row of D (u - reference). */
static double fw_direct(const fw_modal *p, int row, const double *u, const double *reference)
{
    const double *d = p->d + (size_t)row * (size_t)p->columns;
    double sum = 0.0;
    int k;
    for (k = p->direct_end[row]; k < p->direct_end[row + 1]; k++) sum += d[p->direct[k]] * (u[p->direct[k]] - reference[p->direct[k]]);
    return sum;
}

/* out += L z. */
static void fw_add_modes(const fw_modal *p, const double *z, double *out)
{
    int k, i;
    for (k = 0; k < p->reals; k++) out[k] += p->real[k] * z[k];
    for (k = 0, i = p->reals; k < p->pairs; k++, i += 2) {
        out[i] += -p->decay[k] * z[i] + p->frequency[k] * z[i + 1];
        out[i + 1] += -p->frequency[k] * z[i] - p->decay[k] * z[i + 1];
    }
}

static void fw_complex_factors(double re, double im, double h, double *f)
{
    /* with x = l h: e^x; h (e^x - 1)/x; h (e^x - 1 - x)/x^2, by series where the quotients would cancel */
    double xr = re * h, xi = im * h, size = xr * xr + xi * xi;
    double er = exp(xr) * cos(xi), ei = exp(xr) * sin(xi);
    double ar, ai, br, bi;
    if (size < 0.25) {
        int k;
        ar = br = 0.0;
        ai = bi = 0.0;
        for (k = 18; k >= 0; k--) { /* Horner: phi = sum x^k/(k+1)! and sum x^k/(k+2)! */
            double t = (ar * xr - ai * xi) / (k + 2);
            ai = (ar * xi + ai * xr) / (k + 2);
            ar = 1.0 + t;
            t = (br * xr - bi * xi) / (k + 3);
            bi = (br * xi + bi * xr) / (k + 3);
            br = 1.0 + t;
        }
        br *= 0.5;
        bi *= 0.5;
    } else {
        double nr = er - 1.0, ni = ei;
        ar = (nr * xr + ni * xi) / size;
        ai = (ni * xr - nr * xi) / size;
        nr = ar - 1.0;
        ni = ai;
        br = (nr * xr + ni * xi) / size;
        bi = (ni * xr - nr * xi) / size;
    }
    f[0] = er; f[1] = ei; f[2] = h * ar; f[3] = h * ai; f[4] = h * br; f[5] = h * bi;
}

/* Add to the modes the effect of a drive that rises linearly from zero within the step. */
static void fw_add_rise(const fw_modal *p, const double *rise, double *z)
{
    const double *f = p->factor;
    int i;
    for (i = 0; i < p->reals; i++, f += 6) z[i] += f[4] * rise[i];
    for (; i < p->states; i += 2, f += 6) {
        z[i] += f[4] * rise[i] - f[5] * rise[i + 1];
        z[i + 1] += f[4] * rise[i + 1] + f[5] * rise[i];
    }
}

/* One step of every mode for a constant drive. */
static void fw_advance(const fw_modal *p, const double *drive, double *z)
{
    const double *f = p->factor;
    int i;
    for (i = 0; i < p->reals; i++, f += 6) z[i] = f[0] * z[i] + f[2] * drive[i];
    for (; i < p->states; i += 2, f += 6) {
        const double re = z[i], im = z[i + 1];
        z[i] = f[0] * re - f[1] * im + f[2] * drive[i] - f[3] * drive[i + 1];
        z[i + 1] = f[0] * im + f[1] * re + f[2] * drive[i + 1] + f[3] * drive[i];
    }
}

/* Make the factors of a step of length h, and its ramp for the rows `sensor` that are not negative; work has the size of the states. */
static void fw_set_step(fw_modal *p, double h, const int *sensor, int sensors, double *work)
{
    int k, j;
    if (p->step == h) return;
    p->step = h;
    for (k = 0; k < p->reals; k++) fw_complex_factors(p->real[k], 0.0, h, p->factor + 6 * k);
    for (k = 0; k < p->pairs; k++) fw_complex_factors(-p->decay[k], -p->frequency[k], h, p->factor + 6 * (p->reals + k));
    for (j = 0; j < p->columns; j++) {
        if (!p->drives[j]) continue;
        memset(work, 0, (size_t)p->states * sizeof *work);
        fw_add_rise(p, fw_row_of(p, p->b, j), work);
        for (k = 0; k < sensors; k++)
            if (sensor[k] >= 0) p->ramp[k * p->columns + j] = fw_dot(p->wide, fw_row_of(p, p->c, sensor[k]), work, p->states);
    }
}

/* The physical states that all operating points share, from the modes. */
static void fw_to_shared(const fw_modal *p, const double *z, double *shared)
{
    int k;
    for (k = 0; k < p->shared; k++) shared[k] = p->shared_mean[k] + fw_dot(p->wide, fw_row_of(p, p->to_shared, k), z, p->states);
}

static void fw_from_shared(const fw_modal *p, const double *shared, double *z)
{
    memset(z, 0, (size_t)p->states * sizeof *z);
    fw_add_rows(p, p->initial, p->shared, NULL, shared, p->shared_mean, z);
}

#endif
