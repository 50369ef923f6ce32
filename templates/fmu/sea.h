/* The internal seas: JONSWAP or tabulated spectra, their first-order loads and slow drift; see SeaTable in fowtio/export/fmu/tables.py. */
#ifndef FOWTIO_SEA_H
#define FOWTIO_SEA_H

#include "drag.h"

#define FW_DIRECTIONS 180 /* steps of the directions of short-crested seas */
#define FW_LOWEST 0.4     /* of the peak frequency; the spectrum has no energy below */

enum { SEA_HS, SEA_TP, SEA_GAMMA, SEA_HEADING, SEA_SPREADING, SEA_LOW, SEA_HIGH, SEA_SIZE }; /* parameters of each sea, in order */

typedef struct {
    int seas, headings, frequencies, columns, drifts, seed, harmonics;
    const int *is_tabulated;
    const double *variance; /* (seas, harmonics) of the tabulated seas, per square of Hs */
    const double *start;    /* values of all parameters at the export */
    const int *first;  /* parameter of each sea */
    const int *column; /* the six wave forces first */
    const double *heading, *omega, *force; /* force: (headings, frequencies, columns, 2) */
    int exciting_drag;                     /* the first of six columns that repeat the drag in the wave forces, or -1 */
    const double *drift, *drift_band;      /* (drifts, drifts, 6, 2) for waves along x */
    double drift_step, top;
} fw_sea;

static void fw_load_sea(fw_file *f, int columns, int parameters, fw_sea *s)
{
    s->seas = fw_length(f, "sea.first", 0, 1);
    s->first = fw_indices(f, "sea.first", s->seas, 0, parameters - SEA_SIZE + 1);
    s->seed = fw_index(f, "sea.seed", 0, parameters);
    s->headings = fw_length(f, "sea.force", 0, 1);
    s->frequencies = fw_length(f, "sea.force", 1, 2);
    s->columns = fw_length(f, "sea.force", 2, 6);
    s->force = fw_array(f, "sea.force", 4, s->headings, s->frequencies, s->columns, 2);
    s->exciting_drag = fw_index(f, "sea.exciting_drag", -1, s->columns - 5);
    s->heading = fw_array(f, "sea.heading", 1, s->headings);
    s->omega = fw_array(f, "sea.omega", 1, s->frequencies);
    s->column = fw_indices(f, "sea.column", s->columns, 0, columns);
    s->drifts = fw_length(f, "sea.drift", 0, 0);
    s->drift = fw_array(f, "sea.drift", 4, s->drifts, s->drifts, 6, 2);
    s->drift_band = fw_array(f, "sea.drift_band", 1, 2);
    s->drift_step = fw_real(f, "sea.drift_step");
    s->top = fw_real(f, "sea.top");
    s->is_tabulated = fw_indices(f, "sea.is_tabulated", s->seas, 0, 2);
    s->harmonics = fw_length(f, "sea.variance", 1, 1);
    s->variance = fw_array(f, "sea.variance", 2, s->seas, s->harmonics);
    s->start = fw_array(f, "parameter.start", 1, parameters);
}

/* For drag in the actual flow; see MorisonTable in fowtio/export/fmu/tables.py. */
typedef struct {
    const fw_drag *drag;
    const double *wavenumber, *profile, *exciting, *drift;
    fw_noise noise;
    int columns, *column; /* those of the sea, then the wave velocities, which follow all columns of the model */
} fw_morison;

static void fw_load_morison(fw_file *f, int columns, const fw_sea *s, const fw_drag *g, fw_morison *w)
{
    int k;
    w->drag = g;
    w->wavenumber = fw_array(f, "morison.wavenumber", 1, s->frequencies);
    w->profile = fw_array(f, "morison.profile", 3, s->frequencies, g->elements, 2);
    w->exciting = fw_array(f, "morison.exciting", 4, s->headings, s->frequencies, 6, 2);
    w->drift = fw_array(f, "morison.drift", 4, s->drifts, s->drifts, 6, 2);
    if (fw_find_record(f, "morison.noise.factor")) fw_load_noise(f, "morison.noise", columns, &w->noise);
    w->columns = s->columns + 2 * g->elements;
    w->column = fw_allocate(f, (size_t)w->columns, sizeof *w->column);
    for (k = 0; k < w->columns && !f->problem[0]; k++) w->column[k] = k < s->columns ? s->column[k] : columns + k - s->columns;
}

/* Significant height of all seas together. */
static double fw_sea_height(const fw_sea *s, const double *parameter)
{
    double sum = 0.0;
    int i;
    for (i = 0; i < s->seas; i++) sum += parameter[s->first[i] + SEA_HS] * parameter[s->first[i] + SEA_HS];
    return sqrt(sum);
}

static double fw_jonswap(double f, double height, double period, double gamma)
{
    /* IEC 61400-3 annex B: one-sided spectrum in m2/Hz */
    double x = f * period, width = x <= 1.0 ? 0.07 : 0.09, q = (x - 1.0) / width;
    return 0.3125 * height * height * period * pow(x, -5.0) * exp(-1.25 * pow(x, -4.0)) * (1.0 - 0.287 * log(gamma))
           * pow(gamma, exp(-0.5 * q * q));
}

/* Whether parameter k has its value of the export. Importers may round it to single precision. */
static int fw_is_start(const fw_sea *s, const double *parameter, int k) { return fabs(parameter[k] - s->start[k]) <= 1e-6 * fabs(s->start[k]); }

/* Variance of harmonic k of a sea. A tabulated spectrum holds until its peak period or peak factor is changed. */
static double fw_wave_variance(const fw_sea *s, const double *parameter, int sea, int k, double period)
{
    const int first = s->first[sea];
    const double *p = parameter + first, f = k / period;
    if (FW_TURN * f < p[SEA_LOW] || FW_TURN * f > p[SEA_HIGH]) return 0.0;
    if (s->is_tabulated[sea] && fw_is_start(s, parameter, first + SEA_TP) && fw_is_start(s, parameter, first + SEA_GAMMA))
        return k < s->harmonics ? p[SEA_HS] * p[SEA_HS] * s->variance[(size_t)sea * (size_t)s->harmonics + (size_t)k] : 0.0;
    return f * p[SEA_TP] < FW_LOWEST ? 0.0 : fw_jonswap(f, p[SEA_HS], p[SEA_TP], p[SEA_GAMMA]) / period;
}

/* Add a table's loads of one wave of complex amplitude `wave` to a line; they are linear in frequency and heading. */
static void fw_add_wave(const fw_sea *s, const double *table, int columns, double omega, double heading, const double *wave, double *line)
{
    const size_t width = 2 * (size_t)columns;
    double across, along;
    const double angle = heading - FW_TURN * floor((heading - s->heading[0] + 1e-9) / FW_TURN);
    const size_t h = (size_t)fw_between(s->heading, s->headings, angle, &across);
    const size_t k = (size_t)fw_between(s->omega, s->frequencies, omega, &along);
    const double *low = table + (h * (size_t)s->frequencies + k) * width;
    const double *high = s->headings > 1 ? low + (size_t)s->frequencies * width : low;
    size_t j;
    for (j = 0; j < width; j++) {
        double value = fw_blend(fw_blend(low[j], low[width + j], along), fw_blend(high[j], high[width + j], along), across);
        line[j] += value * wave[0];
        line[j ^ 1] += (j & 1 ? -value : value) * wave[1];
    }
}

/* Take the linearised drag of one wave out of a line, and add its velocities (elements, 2, 2) after the columns of the sea. */
static void fw_add_flow(const fw_sea *s, const fw_morison *w, double omega, double heading, const double *wave, double *line)
{
    const fw_drag *g = w->drag;
    const double c = cos(heading), n = sin(heading), opposite[2] = {-wave[0], -wave[1]};
    double weight, *velocity = line + 2 * s->columns;
    const size_t k = (size_t)fw_between(s->omega, s->frequencies, omega, &weight);
    const double wavenumber = fw_blend(w->wavenumber[k], w->wavenumber[k + 1], weight);
    const double *low = w->profile + 2 * k * (size_t)g->elements, *high = low + 2 * g->elements;
    int e, a;
    fw_add_wave(s, w->exciting, 6, omega, heading, opposite, line);
    if (s->exciting_drag >= 0) fw_add_wave(s, w->exciting, 6, omega, heading, opposite, line + 2 * s->exciting_drag);
    for (e = 0; e < g->elements; e++, low += 2, high += 2) {
        const double lag = wavenumber * (c * g->position[3 * e] + n * g->position[3 * e + 1]);
        const double re = wave[0] * cos(lag) + wave[1] * sin(lag), im = wave[1] * cos(lag) - wave[0] * sin(lag);
        for (a = 0; a < 2; a++, velocity += 2) {
            const double *direction = g->direction + 6 * e + 3 * a;
            const double level = fw_blend(low[0], high[0], weight) * (c * direction[0] + n * direction[1]);
            const double upward = fw_blend(low[1], high[1], weight) * direction[2]; /* a quarter period ahead */
            velocity[0] += level * re - upward * im;
            velocity[1] += level * im + upward * re;
        }
    }
}

/* Add the difference-frequency force (6, 2) of two waves with the product of amplitudes (re, im); linear in both frequencies. */
static void fw_add_pair(const fw_sea *s, const double *drift, double one, double other, double re, double im, double *sum)
{
    double a = one / s->drift_step - 1.0, b = other / s->drift_step - 1.0, force[12];
    const double *low, *high;
    int j;
    if (!(a >= 0.0 && b >= 0.0 && a < s->drifts - 1 && b < s->drifts - 1)) return;
    low = drift + 12 * ((size_t)a * (size_t)s->drifts + (size_t)b);
    high = low + 12 * (size_t)s->drifts;
    a -= (int)a;
    b -= (int)b;
    for (j = 0; j < 12; j++) force[j] = fw_blend(fw_blend(low[j], low[12 + j], b), fw_blend(high[j], high[12 + j], b), a);
    for (j = 0; j < 12; j += 2) {
        sum[j] += re * force[j] - im * force[j + 1];
        sum[j + 1] += re * force[j + 1] + im * force[j];
    }
}

/* Add the mean and slow drift of one sea with the amplitudes wave (lines, 2); pairs of waves from different seas have none. */
static void fw_add_drift(const fw_sea *s, const double *drift, double dw, double heading, const double *wave, int lines, int columns, double *line)
{
    const double c = cos(heading), n = sin(heading);
    int i, k, j;
    for (k = 0; k < lines && k * dw <= s->drift_band[1]; k++, line += 2 * columns) {
        double sum[12] = {0};
        if (k && k * dw < s->drift_band[0]) continue;
        for (i = 0; i + k < lines; i++) {
            const double *a = wave + 2 * (i + k), *b = wave + 2 * i;
            const double re = a[0] * b[0] + a[1] * b[1], im = a[1] * b[0] - a[0] * b[1];
            if (re != 0.0 || im != 0.0) fw_add_pair(s, drift, (i + k) * dw, i * dw, re, im, sum);
        }
        for (j = 0; j < 12; j++) { /* the table is for waves along x */
            const int axis = j / 2 % 3, first = j / 6 * 6 + j % 2;
            const double x = sum[first], y = sum[first + 2];
            line[j] += (k ? 2.0 : 1.0) * (axis == 0 ? c * x - n * y : axis == 1 ? n * x + c * y : sum[j]);
        }
    }
}

/* Fractions of the energy below each direction, for the distribution cos^2s(x / 2). */
static void fw_spread(double exponent, double *below)
{
    int k;
    below[0] = 0.0;
    for (k = 0; k < FW_DIRECTIONS; k++)
        below[k + 1] = below[k] + pow(cos(0.5 * FW_TURN * ((k + 0.5) / FW_DIRECTIONS - 0.5)), 2.0 * exponent);
    for (k = 0; k <= FW_DIRECTIONS; k++) below[k] /= below[FW_DIRECTIONS];
}

/* Direction of one wave from the mean one, for a uniform number. */
static double fw_direction(const double *below, double number)
{
    double weight;
    const int k = fw_between(below, FW_DIRECTIONS + 1, number, &weight);
    return FW_TURN * ((k + weight) / FW_DIRECTIONS - 0.5);
}

/* Add one sea to the lines, and write its amplitudes to wave. Every line has one direction. */
static void fw_add_sea(const fw_sea *s, const fw_morison *w, const double *parameter, int sea, double period, int lines, int columns, double *line, double *wave)
{
    const double *p = parameter + s->first[sea];
    const uint64_t seed = fw_seed(parameter[s->seed]);
    const uint64_t stream = (uint64_t)(sea % 2) << 33 | (uint64_t)(sea / 2) << 35; /* bit 34 is that of the directions */
    double below[FW_DIRECTIONS + 1];
    int k;
    fw_spread(p[SEA_SPREADING], below);
    for (k = 0; k < lines; k++, line += 2 * columns, wave += 2) {
        double f = k / period, heading = p[SEA_HEADING], a, phase;
        wave[0] = wave[1] = 0.0;
        a = sqrt(2.0 * fw_wave_variance(s, parameter, sea, k, period));
        if (!(a > 0.0)) continue;
        phase = FW_TURN * fw_random(seed, stream + (uint64_t)k);
        wave[0] = a * cos(phase);
        wave[1] = a * sin(phase);
        if (p[SEA_SPREADING] > 0.0) heading += fw_direction(below, fw_random(seed, stream + (uint64_t)k + (UINT64_C(1) << 34)));
        fw_add_wave(s, s->force, s->columns, FW_TURN * f, heading, wave, line);
        if (w) fw_add_flow(s, w, FW_TURN * f, heading, wave, line);
    }
}

/* Synthesise the loads of all seas, with linearised drag if w is NULL, or else with the wave velocities; 0 when memory is short. */
static int fw_make_sea(fw_series *series, const fw_sea *s, const fw_morison *w, const double *parameter, double period)
{
    const int columns = w ? w->columns : s->columns;
    const double *drift = w ? w->drift : s->drift;
    const int lines = 1 + (int)fw_clip(s->top * period, 0.0, FW_MAX_LINE);
    double *wave = calloc((size_t)lines, 2 * ((size_t)columns + 1) * sizeof *wave), *line;
    int i, ok;
    if (!wave) return 0;
    line = wave + 2 * lines;
    for (i = 0; i < s->seas; i++) {
        if (parameter[s->first[i] + SEA_HS] <= 0.0) continue;
        fw_add_sea(s, w, parameter, i, period, lines, columns, line, wave);
        if (s->drifts) fw_add_drift(s, drift, FW_TURN / period, parameter[s->first[i] + SEA_HEADING], wave, lines, columns, line);
    }
    ok = fw_synthesise(series, line, lines, columns);
    free(wave);
    return ok;
}

#endif
