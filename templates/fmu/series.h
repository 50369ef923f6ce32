/* Periodic time series of several columns, synthesised once from their spectral lines, and Gaussian loads in that form. */
#ifndef FOWTIO_SERIES_H
#define FOWTIO_SERIES_H

#include "data_file.h"
#include "kernels.h"

#if defined(__GLIBC__) && defined(__x86_64__) /* the oldest versions of these functions, so that older systems load the binary */
__asm__(".symver exp,exp@GLIBC_2.2.5\n.symver log,log@GLIBC_2.2.5\n.symver pow,pow@GLIBC_2.2.5\n.symver fmod,fmod@GLIBC_2.2.5");
#endif

#define FW_TURN 6.283185307179586
#define FW_SAMPLES 72000 /* of a period: every 0.05 s of an hour; its factors are 3, 4 and 5 */
#define FW_MAX_LINE (FW_SAMPLES / 2 - 1)
#define FW_MAX_SEED 2147483647.0
#define FW_RUN 512 /* floats that the transform combines at a time, which stay in the first-level cache */

/* x within low and high; low for NaN. */
static double fw_clip(double x, double low, double high) { return x > low ? (x < high ? x : high) : low; }

static double fw_blend(double a, double b, double weight) { return a + weight * (b - a); }

/* The interval of an ascending grid that holds x, and the weight of its upper end, from 0 to 1. */
static int fw_between(const double *grid, int n, double x, double *weight)
{
    int k = 0;
    *weight = 0.0;
    if (n < 2) return 0;
    while (k < n - 2 && x >= grid[k + 1]) k++;
    *weight = fw_clip((x - grid[k]) / (grid[k + 1] - grid[k]), 0.0, 1.0);
    return k;
}

static uint64_t fw_seed(double parameter) { return (uint64_t)fw_clip(parameter, 0.0, FW_MAX_SEED); }

static double fw_random(uint64_t seed, uint64_t number)
{
    /* splitmix64 (Steele, Lea, Flood 2014): a uniform number in [0, 1) for every pair of seed and number */
    uint64_t z = seed * UINT64_C(0x9E3779B97F4A7C15) + (number + 1) * UINT64_C(0xD1B54A32D192ED03);
    z = (z ^ (z >> 30)) * UINT64_C(0xBF58476D1CE4E5B9);
    z = (z ^ (z >> 27)) * UINT64_C(0x94D049BB133111EB);
    z ^= z >> 31;
    return (double)(z >> 11) * (1.0 / 9007199254740992.0);
}

/* Two real columns share one complex transform: column j < half is its real part, and column half + j its imaginary part. */
typedef struct {
    size_t half;
    double *scale;  /* (2 half) of each column; the samples of all columns have the same size, so rounding does not mix them */
    float *samples; /* (2, FW_SAMPLES, half); NULL before the synthesis */
} fw_series;

static void fw_clear_series(fw_series *s)
{
    free(s->scale);
    free(s->samples);
    memset(s, 0, sizeof *s);
}

/* One pass of Stockham's inverse transform, of radix p <= 5, for sequences of n elements of `run` floats each. */
static void fw_transform_pass(int wide, const float *in, float *out, size_t n, size_t p, size_t run)
{
    const size_t plane = n * run, m = n / p;
    double root[5][2];
    size_t q, j, r, at;
    for (j = 0; j < p; j++) {
        root[j][0] = cos(FW_TURN * (double)j / (double)p);
        root[j][1] = sin(FW_TURN * (double)j / (double)p);
    }
    for (q = 0; q < m; q++) {
        const double c = cos(FW_TURN * (double)q / (double)n), s = sin(FW_TURN * (double)q / (double)n);
        double re = 1.0, im = 0.0, next;
        float factor[5][5][2];
        for (j = 0; j < p; j++, next = re * c - im * s, im = re * s + im * c, re = next)
            for (r = 0, at = 0; r < p; r++, at = at + j < p ? at + j : at + j - p) {
                factor[j][r][0] = (float)(re * root[at][0] - im * root[at][1]);
                factor[j][r][1] = (float)(re * root[at][1] + im * root[at][0]);
            }
        for (at = 0; at < run; at += FW_RUN)
            for (j = 0; j < p; j++) {
                const size_t size = run - at < FW_RUN ? run - at : FW_RUN;
                float *to = out + (p * q + j) * run + at;
                memset(to, 0, size * sizeof *to);
                memset(to + plane, 0, size * sizeof *to);
                for (r = 0; r < p; r++) {
                    const float *from = in + (q + m * r) * run + at;
                    fw_add_rotated(wide, to, to + plane, from, from + plane, factor[j][r], size);
                }
            }
    }
}

/* Scale the complex amplitudes line (lines, columns, 2), and place them and their conjugates in the spectrum of the series. */
static void fw_place_lines(fw_series *s, const double *line, size_t lines, size_t columns)
{
    float *re = s->samples, *im = re + FW_SAMPLES * s->half;
    size_t k, j;
    for (k = 0; k < lines; k++)
        for (j = 0; j < 2 * columns; j++) s->scale[j / 2] += line[2 * columns * k + j] * line[2 * columns * k + j];
    for (j = 0; j < columns; j++) s->scale[j] = sqrt(s->scale[j]);
    for (k = 0; k < lines; k++)
        for (j = 0; j < columns; j++, line += 2) {
            const size_t column = j < s->half ? j : j - s->half;
            const size_t up = k * s->half + column, down = (k ? FW_SAMPLES - k : 0) * s->half + column;
            float a, b;
            if (!(s->scale[j] > 0.0)) continue;
            a = (float)(0.5 * line[0] / s->scale[j]), b = (float)(0.5 * line[1] / s->scale[j]);
            if (j < s->half) re[up] += a, im[up] += b, re[down] += a, im[down] -= b;
            else re[up] -= b, im[up] += a, re[down] += b, im[down] += a;
        }
}

/* Make the series Re sum line[k] exp(2 pi i k t / period), for k up to FW_MAX_LINE; 0 when memory is short. */
static int fw_synthesise(fw_series *s, const double *line, int lines, int columns)
{
    const int wide = fw_has_avx();
    size_t half = ((size_t)columns + 1) / 2, n = FW_SAMPLES, p;
    float *other = calloc(half + 1, 2 * FW_SAMPLES * sizeof *other), *swap;
    s->half = half;
    s->scale = calloc(2 * half + 1, sizeof *s->scale);
    s->samples = calloc(half + 1, 2 * FW_SAMPLES * sizeof *s->samples);
    if (other && s->scale && s->samples) {
        fw_place_lines(s, line, (size_t)lines, (size_t)columns);
        for (; n > 1; n /= p) {
            p = n % 4 == 0 ? 4 : n % 3 == 0 ? 3 : 5;
            fw_transform_pass(wide, s->samples, other, n, p, FW_SAMPLES / n * half);
            swap = s->samples, s->samples = other, other = swap;
        }
    } else fw_clear_series(s);
    free(other);
    return s->samples != NULL;
}

/* Add gain times the series, at a time in periods, to the entries `column` of out; cubic between the samples. */
static void fw_add_series(const fw_series *s, double periods, double gain, const int *column, int columns, double *out)
{
    const double position = fw_clip((periods - floor(periods)) * FW_SAMPLES, 0.0, FW_SAMPLES), x = position - floor(position);
    const double weight[4] = {-x * (x - 1.0) * (x - 2.0) / 6.0, (x * x - 1.0) * (x - 2.0) / 2.0, -x * (x + 1.0) * (x - 2.0) / 2.0,
                              x * (x * x - 1.0) / 6.0};
    const float *row[4];
    size_t j;
    for (j = 0; j < 4; j++) row[j] = s->samples + ((size_t)position + FW_SAMPLES - 1 + j) % FW_SAMPLES * s->half;
    for (j = 0; j < (size_t)columns; j++) {
        const size_t at = j < s->half ? j : j + (FW_SAMPLES - 1) * s->half;
        const double value = weight[0] * row[0][at] + weight[1] * row[1][at] + weight[2] * row[2][at] + weight[3] * row[3][at];
        out[column[j]] += gain * s->scale[j] * value;
    }
}

/* Gaussian loads from independent sources, whose spectra are constant in each band; see NoiseTable in fowtio/export/fmu/tables.py. */
typedef struct {
    int bands, sources, columns;
    const int *column;
    const double *edges, *factor; /* (bands + 1) [Hz]; (bands, sources, columns, 2) */
    double scale;
} fw_noise;

static void fw_load_noise(fw_file *f, const char *group, int columns, fw_noise *n)
{
    char name[sizeof(fw_record)];
    fw_name(name, group, "factor");
    n->bands = fw_length(f, name, 0, 1);
    n->sources = fw_length(f, name, 1, 1);
    n->columns = fw_length(f, name, 2, 1);
    n->factor = fw_array(f, name, 4, n->bands, n->sources, n->columns, 2);
    n->edges = fw_array(f, fw_name(name, group, "edges"), 1, n->bands + 1);
    n->column = fw_indices(f, fw_name(name, group, "column"), n->columns, 0, columns);
    n->scale = fw_number(f, fw_name(name, group, "scale"), 1e-300, HUGE_VAL);
}

/* Add the sources of one line, with the amplitudes size[0] for the first and size[1] for the others, and random phases. */
static void fw_add_sources(int wide, const fw_noise *n, int band, const double *size, uint64_t seed, uint64_t number, double *line,
                           double *work)
{
    const int width = 2 * n->columns;
    const double *factor = n->factor + (size_t)band * (size_t)n->sources * (size_t)width;
    int r = 0, i;
    memset(work, 0, (size_t)width * sizeof *work);
    while (r < n->sources) {
        const double *row[4] = {factor, factor, factor, factor};
        double re[4] = {0}, im[4] = {0};
        for (i = 0; i < 4 && r < n->sources; i++, r++) {
            const double phase = FW_TURN * fw_random(seed, number | (uint64_t)r << 20);
            row[i] += (size_t)r * (size_t)width;
            re[i] = size[r > 0] * cos(phase), im[i] = size[r > 0] * sin(phase);
        }
        fw_add_four(wide, row, re, width, line);
        fw_add_four(wide, row, im, width, work);
    }
    for (i = 0; i < width; i += 2) line[i] -= work[i + 1], line[i + 1] += work[i];
}

/* Synthesise the loads with gain[0] on the first source and gain[1] on the others; `stream` separates users of one seed. */
static int fw_make_noise(fw_series *s, const fw_noise *n, double period, const double *gain, double seed, uint64_t stream)
{
    const int lines = 1 + (int)fw_clip(n->edges[n->bands] * period, 0.0, FW_MAX_LINE), wide = fw_has_avx();
    const double size[2] = {sqrt(2.0 / period) * gain[0], sqrt(2.0 / period) * gain[1]};
    const size_t width = 2 * (size_t)n->columns;
    double *line = calloc((size_t)lines + 1, width * sizeof *line);
    int k, band = 0, ok;
    if (!line) return 0;
    for (k = 1; k < lines; k++) {
        if (k / period < n->edges[0]) continue;
        while (band < n->bands - 1 && k / period >= n->edges[band + 1]) band++;
        fw_add_sources(wide, n, band, size, fw_seed(seed), stream << 48 | (uint64_t)k, line + (size_t)k * width, line + (size_t)lines * width);
    }
    ok = fw_synthesise(s, line, lines, n->columns);
    free(line);
    return ok;
}

#endif
