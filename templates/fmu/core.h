/* The linear model in modal form: exact steps, derivatives, outputs, and an internal sea and wind. C99, libc and libm only.

   No global variable that changes: all that a simulation changes lies in fw_values, all that it needs in fw_model.
   Licence: see LICENSE beside this file. */
#ifndef FOWTIO_CORE_H
#define FOWTIO_CORE_H

#include <math.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "model_data.h"

#if defined(__GLIBC__) && defined(__x86_64__) /* the oldest versions of these functions, so that older systems load the binary */
__asm__(".symver exp,exp@GLIBC_2.2.5\n.symver log,log@GLIBC_2.2.5\n.symver pow,pow@GLIBC_2.2.5\n.symver fmod,fmod@GLIBC_2.2.5");
#endif

#if HAS_CONTROLLER
#include "controller.h"
#endif

#define FW_MODES (N_REAL + N_PAIR)
#define FW_COUNT(array) ((int)(sizeof array / sizeof *array))
#define FW_TURN 6.283185307179586
#define FW_DIRECTIONS 180 /* steps of the directions of short-crested seas */

#if HAS_SEA
enum { SEA_HS, SEA_TP, SEA_GAMMA, SEA_HEADING, SEA_SPREADING, SEA_SIZE }; /* parameters of each sea, from its place on */
#endif

/* What the tables of forces and outputs read: motions, columns (inputs and signals), and one for their constants. */
enum { AT_COLUMN = N_MOTION, AT_ONE = N_MOTION + N_COLUMN, N_AT = AT_ONE + 1 };

/* What get and set state copy: plain values, no pointers. */
typedef struct {
    double time, stop;
    int stop_defined, phase;
    int waves_outside; /* waves have come through an input: the internal sea is silent */
    char given[N_INPUT + 1]; /* inputs that were set */
    int warned;
    double state[N_STATE + 1]; /* modes, then those of wind and rotor */
    double motion[N_MOTION + 1]; /* what the modes make, without what forces add directly; known when the flag says so */
    int motion_known;
    double input[N_INPUT + 1];
    double slope[N_INPUT + 1];    /* time derivative of an input, for the next step only */
    double previous[N_INPUT + 1]; /* inputs at the start of the last step, for interpolation */
    double parameter[N_PARAMETER + 1];
    int32_t integer[N_INTEGER + 1];
#if HAS_TURBULENCE
    double gust_wind; /* mean wind that the components of the turbulence belong to */
#endif
#if HAS_CONTROLLER
    fw_controller controller;
#endif
} fw_values;

/* All that follows from state, inputs and time. */
typedef struct {
    double at[N_AT];
    double force[N_FORCE + 1];
    double rate[N_EXTRA + 1]; /* of the states after the modes */
} fw_moment;

typedef struct {
    fw_values v;
    double output[N_OUTPUT + 1];
    int output_known;
    double step; /* the step that the factors below belong to */
    double factor[FW_MODES + 1][6]; /* e^(lh); its integral; its integral with the ramp: real and imaginary parts */
#if IS_SCHEDULED
    double ramp[N_FORCE + 1][N_MOTION]; /* motions after a step in which a force has grown by one */
#endif
#if HAS_SEA
    int sea_first, sea_count, sea_outputs, sea_column[8];
    double sea_parameter[N_SEA * SEA_SIZE + 1];
    double *sea; /* blocks of components of the forces that are not zero, and of the elevation */
#if N_DRIFT
    int drift_count;
    double *drift; /* blocks of components of the slow drift forces */
    double drift_mean[6];
#endif
#endif
#if HAS_TURBULENCE
    double wind_parameter[3];
    int32_t wind_seed;
    double *wind; /* blocks of components of wind and its two gradients */
#endif
    double signal_time; /* the time that the signal below belongs to */
    double signal[N_COLUMN + 1];
} fw_model;

static inline double fw_random(uint64_t seed, uint64_t number)
{
    /* splitmix64 (Steele, Lea, Flood 2014): a uniform number in [0, 1) for every pair of seed and number */
    uint64_t z = seed * UINT64_C(0x9E3779B97F4A7C15) + (number + 1) * UINT64_C(0xD1B54A32D192ED03);
    z = (z ^ (z >> 30)) * UINT64_C(0xBF58476D1CE4E5B9);
    z = (z ^ (z >> 27)) * UINT64_C(0x94D049BB133111EB);
    z ^= z >> 31;
    return (double)(z >> 11) * (1.0 / 9007199254740992.0);
}

/* Add up components: for every output the real part of the sum of (re + i im) e^(i (first + k) dw t), four components at a time,
   whose factors do not wait for each other. A block holds, for every output, four re and four im. */
static inline void fw_sum(const double *block, int count, int outputs, int first, double dw, double t, double *out)
{
    double turn = fmod(dw * t, FW_TURN);
    double sr = cos(fmod(4.0 * turn, FW_TURN)), si = sin(fmod(4.0 * turn, FW_TURN));
    double zr[4], zi[4], sum[8][4] = {{0}};
    int k, j, c;
    for (c = 0; c < 4; c++) {
        zr[c] = cos(fmod((first + c) * turn, FW_TURN));
        zi[c] = sin(fmod((first + c) * turn, FW_TURN));
    }
    for (k = 0; k < count; k += 4) {
        for (j = 0; j < outputs; j++, block += 8)
            for (c = 0; c < 4; c++) sum[j][c] += zr[c] * block[c] - zi[c] * block[4 + c];
        for (c = 0; c < 4; c++) {
            double next = zr[c] * sr - zi[c] * si;
            zi[c] = zr[c] * si + zi[c] * sr;
            zr[c] = next;
        }
    }
    for (j = 0; j < outputs; j++) out[j] = (sum[j][0] + sum[j][1]) + (sum[j][2] + sum[j][3]);
}

/* The place of output j of component k in blocks of `outputs` outputs; the imaginary part lies four behind. */
static inline size_t fw_place(int k, int j, int outputs) { return ((size_t)(k / 4) * (size_t)outputs + (size_t)j) * 8 + (size_t)(k % 4); }

/* Place of x on an ascending grid: the interval below it and the share of the way to its end, within the grid. */
static inline int fw_between(const double *grid, int n, double x, double *share)
{
    int k = 0;
    *share = 0.0;
    if (n < 2) return 0;
    while (k < n - 2 && x >= grid[k + 1]) k++;
    *share = fmin(fmax((x - grid[k]) / (grid[k + 1] - grid[k]), 0.0), 1.0);
    return k;
}

/* The value at that share of the way from a to b. Arrays over operating points have one entry more than there are points. */
static inline double fw_blend(double a, double b, double share) { return a + share * (b - a); }

#if N_POINT > 1
#define FW_WIND(m) (m)->v.state[N_MODAL + EXTRA_WIND]
#else
#define FW_WIND(m) point_wind[0]
#endif

#if HAS_SEA
static inline double fw_jonswap(double f, double height, double period, double gamma)
{
    /* IEC 61400-3 annex B: one-sided spectrum in m2/Hz */
    double x = f * period, width = x <= 1.0 ? 0.07 : 0.09, q = (x - 1.0) / width;
    return 0.3125 * height * height * period * pow(x, -5.0) * exp(-1.25 * pow(x, -4.0)) * (1.0 - 0.287 * log(gamma))
           * pow(gamma, exp(-0.5 * q * q));
}

/* Wave force of one component, per metre, into force[12]: real and imaginary parts of six; linear in frequency and heading. */
static inline void fw_wave_force(double omega, double heading, double *force)
{
    double angle = heading, share = 0.0, weight;
    int h = 0, k = 0, j;
    if (N_HEADING > 1) {
        while (angle < sea_heading[0] - 1e-9) angle += FW_TURN;
        while (angle > sea_heading[0] + FW_TURN + 1e-9) angle -= FW_TURN;
        while (h < N_HEADING - 2 && sea_heading[h + 1] <= angle) h++;
        share = (angle - sea_heading[h]) / (sea_heading[h + 1] - sea_heading[h]);
        share = share < 0.0 ? 0.0 : share > 1.0 ? 1.0 : share;
    }
    while (k < N_SEA_OMEGA - 2 && sea_omega[k + 1] <= omega) k++;
    weight = (omega - sea_omega[k]) / (sea_omega[k + 1] - sea_omega[k]);
    weight = weight < 0.0 ? 0.0 : weight > 1.0 ? 1.0 : weight;
    for (j = 0; j < 12; j++) {
        double low = (1.0 - weight) * sea_force[h][k][j] + weight * sea_force[h][k + 1][j];
        if (N_HEADING > 1) {
            int g = h + 1;
            low = (1.0 - share) * low
                  + share * ((1.0 - weight) * sea_force[g][k][j] + weight * sea_force[g][k + 1][j]);
        }
        force[j] = low * sea_force_unit[j];
    }
}

#if N_DRIFT
/* Second-order force of two waves at their difference, per product of amplitudes, into force[12]; linear in both frequencies. */
static inline void fw_drift_force(double one, double other, double *force)
{
    double a = one / DRIFT_STEP - 1.0, b = other / DRIFT_STEP - 1.0;
    int i = (int)floor(a), k = (int)floor(b), j;
    memset(force, 0, 12 * sizeof *force);
    if (i < 0 || k < 0 || i > N_DRIFT - 2 || k > N_DRIFT - 2) return;
    a -= i; b -= k;
    for (j = 0; j < 12; j++)
        force[j] = drift_unit[j] * ((1.0 - a) * ((1.0 - b) * drift[i][k][j] + b * drift[i][k + 1][j])
                                    + a * ((1.0 - b) * drift[i + 1][k][j] + b * drift[i + 1][k + 1][j]));
}

/* Add the slow drift of one sea, from its amplitudes (re, im) at all lines; pairs of waves from different seas have none. */
static inline void fw_add_drift(fw_model *m, const double *wave, double heading)
{
    double dw = FW_TURN / REPEAT_PERIOD, c = cos(heading), s = sin(heading), force[12];
    int n = m->sea_count, i, k, j;
    for (k = 0; k <= m->drift_count && n > 0; k++) {
        double sum[12] = {0};
        for (i = 0; i + k < n; i++) {
            const double *a = wave + 2 * (i + k), *b = wave + 2 * i;
            double re = a[0] * b[0] + a[1] * b[1], im = a[1] * b[0] - a[0] * b[1];
            if (re == 0.0 && im == 0.0) continue;
            fw_drift_force((m->sea_first + i + k) * dw, (m->sea_first + i) * dw, force);
            for (j = 0; j < 6; j++) {
                sum[2 * j] += re * force[2 * j] - im * force[2 * j + 1];
                sum[2 * j + 1] += re * force[2 * j + 1] + im * force[2 * j];
            }
        }
        for (j = 0; j < 12; j++) { /* the table is for waves along x */
            int axis = j / 2 % 3, part = j % 2, base = j < 6 ? 0 : 6;
            double x = sum[base + part], y = sum[base + 2 + part];
            double value = axis == 0 ? c * x - s * y : axis == 1 ? s * x + c * y : sum[j];
            if (k == 0) { if (part == 0) m->drift_mean[j / 2] += value; }
            else if (k * dw >= DRIFT_LOWEST) m->drift[fw_place(k - 1, j / 2, 6) + 4 * part] += 2.0 * value;
        }
    }
}
#endif

/* Direction of one wave from the mean one, for a uniform number: distributed as cos^2s(x / 2). */
static inline double fw_direction(const double *below, double number)
{
    int k = 0;
    while (k < FW_DIRECTIONS - 1 && below[k + 1] < number) k++;
    return FW_TURN * ((k + (number - below[k]) / fmax(below[k + 1] - below[k], 1e-300)) / FW_DIRECTIONS - 0.5);
}

/* Shares of the energy below each direction. */
static inline void fw_spread(double exponent, double *below)
{
    int k;
    below[0] = 0.0;
    for (k = 0; k < FW_DIRECTIONS; k++)
        below[k + 1] = below[k] + pow(cos(0.5 * FW_TURN * ((k + 0.5) / FW_DIRECTIONS - 0.5)), 2.0 * exponent);
    for (k = 0; k <= FW_DIRECTIONS; k++) below[k] /= below[FW_DIRECTIONS];
}

/* Add one sea to the lines: six forces and the elevation of each, real and imaginary parts. Every line has one direction. */
static inline void fw_add_sea(fw_model *m, int sea, double *line, double *wave)
{
    const double *p = m->v.parameter + sea_place[sea];
    double df = 1.0 / REPEAT_PERIOD, below[FW_DIRECTIONS + 1], force[14];
    uint64_t seed = (uint64_t)(uint32_t)m->v.integer[I_SEA_SEED], other = (uint64_t)sea << 33;
    int k, j;
    if (p[SEA_SPREADING] > 0.0) fw_spread(p[SEA_SPREADING], below);
    for (k = 0; k < m->sea_count; k++, line += 14, wave += 2) {
        uint64_t place = (uint64_t)(m->sea_first + k);
        double f = (double)place * df, heading = p[SEA_HEADING], a, phase;
        wave[0] = wave[1] = 0.0;
        if (f * p[SEA_TP] < 0.4 || f * p[SEA_TP] > 5.0) continue;
        a = sqrt(2.0 * fw_jonswap(f, p[SEA_HS], p[SEA_TP], p[SEA_GAMMA]) * df);
        phase = FW_TURN * fw_random(seed, place + other);
        wave[0] = a * cos(phase);
        wave[1] = a * sin(phase);
        if (p[SEA_SPREADING] > 0.0) heading += fw_direction(below, fw_random(seed, place + other + (UINT64_C(1) << 34)));
        fw_wave_force(FW_TURN * f, heading, force);
        force[12] = 1.0;
        force[13] = 0.0;
        for (j = 0; j < 14; j += 2) {
            line[j] += wave[0] * force[j] - wave[1] * force[j + 1];
            line[j + 1] += wave[0] * force[j + 1] + wave[1] * force[j];
        }
    }
}

/* Keep the forces that are not zero, and the elevation, in blocks; 0 when memory is short. */
static inline int fw_pack_sea(fw_model *m, const double *line)
{
    double largest[6] = {0};
    int k, j;
    for (k = 0; k < 14 * m->sea_count; k++)
        if (k % 14 < 12) largest[k % 14 / 2] = fmax(largest[k % 14 / 2], fabs(line[k]));
    m->sea_outputs = 0;
    for (j = 0; j < 6; j++) { /* what symmetry makes zero but for rounding is left out */
        int of = j < 3 ? 0 : 3;
        if (largest[j] > 1e-7 * fmax(largest[of], fmax(largest[of + 1], largest[of + 2]))) m->sea_column[m->sea_outputs++] = j;
    }
    m->sea_column[m->sea_outputs++] = 6;
    m->sea = calloc(((size_t)m->sea_count + 4) * 2 * (size_t)m->sea_outputs, sizeof *m->sea);
    if (!m->sea) return 0;
    for (k = 0; k < m->sea_count; k++)
        for (j = 0; j < m->sea_outputs; j++) {
            const double *from = line + 14 * k + 2 * m->sea_column[j];
            m->sea[fw_place(k, j, m->sea_outputs)] = from[0];
            m->sea[fw_place(k, j, m->sea_outputs) + 4] = from[1];
        }
    return 1;
}

/* The lines on which the seas have energy. */
static inline void fw_find_lines(fw_model *m)
{
    int first = INT32_MAX, last = 0, i;
    for (i = 0; i < N_SEA; i++) {
        const double *p = m->v.parameter + sea_place[i];
        if (p[SEA_HS] <= 0.0) continue;
        first = (int)fmax(1.0, fmin(first, ceil(0.4 / p[SEA_TP] * REPEAT_PERIOD)));
        last = (int)fmax(last, floor(fmin(5.0 / p[SEA_TP], SEA_TOP) * REPEAT_PERIOD));
    }
    m->sea_first = first;
    m->sea_count = last >= first ? last - first + 1 : 0;
}

/* Make the components of all seas from their parameters; 0 when memory is short. */
static inline int fw_make_sea(fw_model *m)
{
    double now[N_SEA * SEA_SIZE + 1], *line, *wave;
    int i, ok;
    now[N_SEA * SEA_SIZE] = m->v.integer[I_SEA_SEED];
    for (i = 0; i < N_SEA; i++) memcpy(now + i * SEA_SIZE, m->v.parameter + sea_place[i], SEA_SIZE * sizeof *now);
    if (m->sea && memcmp(now, m->sea_parameter, sizeof now) == 0) return 1;
    free(m->sea);
    m->sea = NULL;
    fw_find_lines(m);
    line = calloc((size_t)m->sea_count * 16 + 1, sizeof *line);
    if (!line) return 0;
    wave = line + (size_t)m->sea_count * 14;
#if N_DRIFT
    free(m->drift);
    memset(m->drift_mean, 0, sizeof m->drift_mean);
    m->drift_count = (int)fmax(floor(fmin(DRIFT_HIGHEST * REPEAT_PERIOD / FW_TURN, m->sea_count - 1)), 0.0);
    m->drift = calloc(((size_t)m->drift_count + 4) * 12, sizeof *m->drift);
    if (!m->drift) m->drift_count = m->sea_count = 0;
#endif
    for (i = 0; i < N_SEA; i++) {
        if (m->v.parameter[sea_place[i] + SEA_HS] <= 0.0) continue;
        fw_add_sea(m, i, line, wave);
#if N_DRIFT
        fw_add_drift(m, wave, m->v.parameter[sea_place[i] + SEA_HEADING]);
#endif
    }
    ok = fw_pack_sea(m, line);
    free(line);
    if (ok) memcpy(m->sea_parameter, now, sizeof now);
    return ok;
}
#endif

#if HAS_TURBULENCE
/* Make the components of the turbulence from its parameters and the mean wind; 0 when memory is short. */
static inline int fw_make_wind(fw_model *m)
{
    double now[3], share;
    int32_t seed = m->v.integer[I_WIND_SEED];
    int k, j, at = fw_between(point_wind, N_POINT, m->v.gust_wind, &share);
    now[0] = m->v.parameter[P_WIND_TI]; now[1] = now[0] + m->v.parameter[P_WIND_GRADIENT]; now[2] = m->v.gust_wind;
    if (m->wind && m->wind_seed == seed && memcmp(now, m->wind_parameter, sizeof now) == 0) return 1;
    if (!m->wind) m->wind = calloc((N_WIND + 4) * 8, sizeof *m->wind);
    if (!m->wind) return 0;
    m->wind_seed = seed;
    memcpy(m->wind_parameter, now, sizeof now);
    for (k = 0; k < N_WIND; k++) {
        int band = k < WIND_SINGLE ? k : WIND_SINGLE + (k - WIND_SINGLE) / WIND_BAND;
        for (j = 0; j < 4; j++) { /* wind, lateral wind, and two gradients of one size */
            int of = j < 2 ? j : 2;
            double phase = FW_TURN * fw_random((uint64_t)(uint32_t)seed, (uint64_t)(4 * k + j) + (UINT64_C(1) << 32));
            double a = fw_blend(wind_amplitude[at][band][of], wind_amplitude[at + 1][band][of], share);
            a *= wind_amplitude_unit[of] * now[j > 0] * now[2];
            m->wind[fw_place(k, j, 4)] = a * cos(phase);
            m->wind[fw_place(k, j, 4) + 4] = a * sin(phase);
        }
    }
    return 1;
}
#endif

#if HAS_TURBULENCE && N_POINT > 1
/* Let the turbulence follow the mean wind when that has changed by half a metre per second. */
static inline void fw_follow_wind(fw_model *m)
{
    if (fabs(FW_WIND(m) - m->v.gust_wind) < 0.5) return;
    m->v.gust_wind = FW_WIND(m);
    fw_make_wind(m); /* its memory is there */
    m->signal_time = NAN;
}
#endif

#if HAS_DRAG
/* Significant height of all seas together. */
static inline double fw_height(const fw_model *m)
{
    double sum = 0.0;
    int i;
    for (i = 1; i < N_SEA; i++) sum += m->v.parameter[sea_place[i]] * m->v.parameter[sea_place[i]];
    if (sum == 0.0) return m->v.parameter[sea_place[0]];
    return sqrt(sum + m->v.parameter[sea_place[0]] * m->v.parameter[sea_place[0]]);
}
#endif

/* Whether forces depend on the motions, by matrices that are not those of the modes, or there are states beside the modes. */
static inline int fw_coupled(const fw_model *m)
{
#if HAS_DRAG
    if (fabs(fw_height(m) - DRAG_HEIGHT) > 1e-9) return 1;
#endif
    (void)m;
    return HAS_FEEDBACK || N_EXTRA > 0;
}

/* Whether forces change within a step: by the motions, the sea inside or turbulence. */
static inline int fw_moving(const fw_model *m)
{
    int on = fw_coupled(m);
#if HAS_SEA
    on = on || (m->sea_count > 0 && !m->v.waves_outside);
#endif
#if HAS_TURBULENCE
    on = on || m->v.parameter[P_WIND_TI] != 0.0 || m->v.parameter[P_WIND_GRADIENT] != 0.0;
#endif
    (void)m;
    return on;
}

/* The mean wind at the start: that of the study, of the parameters and of the inputs. */
static inline void fw_start_wind(fw_model *m)
{
#if HAS_WIND
    double wind = column_start[COLUMN_WIND];
    int i;
#if HAS_TURBULENCE
    wind += m->v.parameter[P_WIND_OFFSET];
#endif
    for (i = 0; i < N_INPUT; i++)
        if (input_column[i] == COLUMN_WIND) wind += m->v.input[i];
#if HAS_POINT_WIND
    if (m->v.input[INPUT_POINT_WIND] != 0.0) wind = m->v.input[INPUT_POINT_WIND];
    m->v.state[N_MODAL + EXTRA_POINT_WIND] = m->v.state[N_MODAL + EXTRA_POINT_WIND + 1] = wind;
#endif
#if N_POINT > 1
    FW_WIND(m) = wind;
#endif
#if HAS_TURBULENCE
    m->v.gust_wind = FW_WIND(m);
#endif
#endif
    (void)m;
}

/* Make all that depends on parameters; 0 when memory is short. */
static inline int fw_prepare(fw_model *m)
{
    int ok = 1;
#if HAS_SEA
    ok = ok && fw_make_sea(m);
#endif
#if HAS_TURBULENCE
    ok = ok && fw_make_wind(m);
#endif
    m->signal_time = NAN;
    m->output_known = 0;
    return ok;
}

/* What sea, turbulence and the wind's offset add to the columns at a time. */
static inline const double *fw_signal(fw_model *m, double t)
{
    if (m->signal_time == t) return m->signal;
    memcpy(m->signal, column_start, sizeof(double) * N_COLUMN);
#if HAS_SEA
    if (m->sea_count > 0 && !m->v.waves_outside) {
        double s[8];
        int j;
        fw_sum(m->sea, m->sea_count, m->sea_outputs, m->sea_first, FW_TURN / REPEAT_PERIOD, t, s);
        for (j = 0; j < m->sea_outputs; j++) m->signal[m->sea_column[j] < 6 ? COLUMN_WAVE + m->sea_column[j] : COLUMN_SEA] += s[j];
#if N_DRIFT
        fw_sum(m->drift, m->drift_count, 6, 1, FW_TURN / REPEAT_PERIOD, t, s);
        for (j = 0; j < 6; j++) m->signal[COLUMN_WAVE + j] += s[j] + m->drift_mean[j];
#endif
    }
#endif
#if HAS_TURBULENCE
    m->signal[COLUMN_WIND] += m->v.parameter[P_WIND_OFFSET];
    if (m->v.parameter[P_WIND_TI] != 0.0 || m->v.parameter[P_WIND_GRADIENT] != 0.0) {
        double s[4];
        int j;
        fw_sum(m->wind, N_WIND, 4, 1, FW_TURN / REPEAT_PERIOD, t, s);
        for (j = 0; j < 4; j++) m->signal[COLUMN_WIND + j] += s[j];
    }
#endif
    m->signal_time = t;
    return m->signal;
}

/* Add what a sparse table makes of `at` to `out`; its values are interpolated between column k and the next. */
static inline void fw_map(const fw_entry *e, int n, int k, double share, const double *at, double *out)
{
    for (; n > 0; n--, e++) {
        double value = e->value[k];
        if (share > 0.0) value += share * (e->value[k + 1] - value);
        out[e->row] += value * at[e->column];
    }
}

/* What drag in the sea of the parameters adds to that in the modes. */
static inline void fw_add_drag(const fw_model *m, const double *at, double *force)
{
#if HAS_DRAG
    double share, height = fw_height(m);
    int k;
    if (fabs(height - DRAG_HEIGHT) <= 1e-9) return;
    k = fw_between(drag_height, N_DRAG, height, &share);
    fw_map(drag_entry, FW_COUNT(drag_entry), k, share, at, force);
#endif
    (void)m, (void)at, (void)force;
}

#if HAS_ROTOR
/* Coefficients of thrust, torque and the torque that the controller knows, linear between the values of the table. */
static inline void fw_coefficients(double ratio, double pitch, double *coefficient)
{
    double x = fmin(fmax((ratio - RATIO_FIRST) / RATIO_STEP, 0.0), N_RATIO - 1.000001);
    double y = fmin(fmax((pitch - PITCH_FIRST) / PITCH_STEP, 0.0), N_PITCH - 1.000001), c;
    int i = (int)x, j = (int)y, k;
    x -= i;
    y -= j;
    for (k = 0; k < 3; k++) {
        c = (1.0 - x) * ((1.0 - y) * rotor_table[i][j][k] + y * rotor_table[i][j + 1][k])
            + x * ((1.0 - y) * rotor_table[i + 1][j][k] + y * rotor_table[i + 1][j + 1][k]);
        coefficient[k] = c * rotor_table_unit[k];
    }
}

/* The factor on the wind (0) or on the thrust (1) that adapts the coefficients to the heeled turbine. */
static inline double fw_rotor_factor(const fw_model *m, int which)
{
    double share;
    int k = fw_between(point_wind, N_POINT, FW_WIND(m), &share);
    (void)m;
    return fw_blend(rotor_factor[k][which], rotor_factor[k + 1][which], share);
}

/* The rotor-effective wind speed, for positions and velocities of the floater. */
static inline double fw_relative_wind(const fw_model *m, double wind, const double *motion)
{
    double share;
    int k = fw_between(point_wind, N_POINT, FW_WIND(m), &share), i;
    for (i = 0; i <= 2 * N_DOF; i++)
        wind += fw_blend(relative_wind[k][i], relative_wind[k + 1][i], share) * (i < 2 * N_DOF ? motion[i] : 1.0);
    return fw_rotor_factor(m, 0) * wind;
}

/* Thrust, torque and power for the wind that the moving hub meets; the rate of the rotor's states. */
static inline void fw_turn_rotor(const fw_model *m, fw_moment *p)
{
    const double *state = m->v.state + N_MODAL + EXTRA_ROTOR;
    double *column = p->at + AT_COLUMN, wind = column[COLUMN_WIND], speed = state[0], c[3];
#if HAS_CONTROLLER
    column[COLUMN_PITCH] = m->v.controller.state[C_PITCH];
    column[COLUMN_TORQUE] = m->v.controller.state[C_TORQUE] / GEAR_RATIO;
#endif
    wind = fmax(fw_relative_wind(m, wind, p->at), 0.5);
    fw_coefficients(speed * ROTOR_RADIUS / wind, column[COLUMN_PITCH], c);
    column[COLUMN_THRUST] = fw_rotor_factor(m, 1) * c[0] * ROTOR_PRESSURE * wind * wind;
    column[COLUMN_MOMENT] = c[1] * ROTOR_PRESSURE * wind * wind * ROTOR_RADIUS;
    column[COLUMN_SPEED] = speed;
    column[COLUMN_GENERATOR] = speed * GEAR_RATIO;
    column[COLUMN_POWER] = column[COLUMN_TORQUE] * column[COLUMN_GENERATOR] * GENERATOR_EFFICIENCY;
    column[COLUMN_AZIMUTH] = fmod(state[1], FW_TURN);
    p->rate[EXTRA_ROTOR] = (column[COLUMN_MOMENT] - column[COLUMN_TORQUE] * TORQUE_RATIO) / ROTOR_INERTIA;
    p->rate[EXTRA_ROTOR + 1] = speed;
}
#endif

#if HAS_POINT_WIND
/* The wind measured at the hub takes the place of that over the rotor, averaged by a filter of two states. */
static inline void fw_average_wind(const fw_model *m, const double *input, double *column, double *rate)
{
    const double *state = m->v.state + N_MODAL + EXTRA_POINT_WIND;
    double wind = input[INPUT_POINT_WIND] != 0.0 ? input[INPUT_POINT_WIND] : column[COLUMN_WIND], share, slow[3];
    int k = fw_between(point_wind, N_POINT, FW_WIND(m), &share), i;
    for (i = 0; i < 3; i++) slow[i] = fw_blend(wind_filter[k][i], wind_filter[k + 1][i], share);
    rate[0] = (wind - state[0]) / slow[0];
    rate[1] = (state[0] + slow[1] * rate[0] - state[1]) / slow[2];
    if (input[INPUT_POINT_WIND] != 0.0) column[COLUMN_WIND] = state[1];
}
#endif

/* Signals and inputs at a time; the rates of the states of wind. */
static inline void fw_gather(fw_model *m, double t, const double *input, double *column, double *rate)
{
    int i;
    memcpy(column, fw_signal(m, t), sizeof(double) * N_COLUMN);
    for (i = 0; i < N_INPUT; i++) column[input_column[i]] += input[i];
#if HAS_POINT_WIND
    fw_average_wind(m, input, column, rate + EXTRA_POINT_WIND);
#endif
#if N_POINT > 1
    rate[EXTRA_WIND] = (column[COLUMN_WIND] - FW_WIND(m)) / WIND_MEMORY;
#endif
    (void)rate;
}

/* Columns, forces and rates at a time, for inputs and motions given (positions and velocities; accelerations are added). */
static inline void fw_evaluate(fw_model *m, double t, const double *input, fw_moment *p)
{
    double share;
    int k;
    fw_gather(m, t, input, p->at + AT_COLUMN, p->rate);
    p->at[AT_ONE] = 1.0;
#if HAS_ROTOR
    fw_turn_rotor(m, p);
#endif
    memset(p->force, 0, sizeof p->force);
    k = fw_between(point_wind, N_POINT, FW_WIND(m), &share);
    fw_map(force_entry, FW_COUNT(force_entry), k, share, p->at, p->force);
    fw_add_drag(m, p->at, p->force);
}

/* out += A z, for the matrix A of the modes. */
static inline void fw_add_modes(const double *z, double *out)
{
    int k;
    for (k = 0; k < N_REAL; k++) out[k] += pole_real[k] * z[k];
    for (k = 0; k < N_PAIR; k++) {
        int i = N_REAL + 2 * k;
        out[i] += -pole_decay[k] * z[i] + pole_frequency[k] * z[i + 1];
        out[i + 1] += -pole_frequency[k] * z[i] - pole_decay[k] * z[i + 1];
    }
}

/* out = C z. The matrix holds positions; of rates and accelerations it holds none where they follow from those (N_RATE).
   Two modes at a time, whose sums do not wait for each other; a spare column of zeros makes the rows fit vectors. */
static inline void fw_move(const double *z, double *out)
{
    double now[N_RATE + 1][N_MODAL + 1] = {{0}};
    int r, k, c;
    memcpy(now[0], z, sizeof(double) * N_MODAL);
    for (r = 1; r < N_RATE; r++) fw_add_modes(now[r - 1], now[r]);
    for (r = 0; r < N_RATE; r++) {
        double one[N_PLACE + 1] = {0}, two[N_PLACE + 1] = {0};
        const double *x = now[r];
        for (k = 0; k < N_MODAL; k += 2) {
            if (x[k] == 0.0 && x[k + 1] == 0.0) continue; /* of an input that is not used */
            for (c = 0; c < N_PLACE + 1; c++) {
                one[c] += matrix_c[k][c] * x[k];
                two[c] += matrix_c[k + 1][c] * x[k + 1];
            }
        }
        for (c = 0; c < N_PLACE; c++) out[r * N_PLACE + c] = one[c] + two[c];
    }
}

/* Motions of the modes, without what forces add directly. */
static inline const double *fw_motion(fw_values *v)
{
    if (v->motion_known) return v->motion;
    fw_move(v->state, v->motion);
    v->motion_known = 1;
    return v->motion;
}

/* All that holds now. */
static inline void fw_now(fw_model *m, fw_moment *p)
{
    int k, c;
    memcpy(p->at, fw_motion(&m->v), sizeof(double) * N_MOTION);
    fw_evaluate(m, m->v.time, m->v.input, p);
    for (k = 0; k < N_FORCE; k++)
        for (c = 0; c < N_MOTION; c++) p->at[c] += matrix_d[k][c] * p->force[k];
}

/* out = B f, forces that are zero skipped. */
static inline void fw_drive(const double *f, double *out)
{
    int c, k;
    memset(out, 0, sizeof(double) * N_MODAL);
    for (c = 0; c < N_FORCE; c++) {
        double x = f[c];
        if (x != 0.0)
            for (k = 0; k < N_MODAL; k++) out[k] += matrix_b[c][k] * x;
    }
}

static inline void fw_complex_factors(double re, double im, double h, double *f)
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

/* Add to the modes what a drive does that grows from zero to `rise` within the step. */
static inline void fw_add_rise(const fw_model *m, const double *rise, double *z)
{
    int k;
    for (k = 0; k < N_REAL; k++) z[k] += m->factor[k][4] * rise[k];
    for (k = 0; k < N_PAIR; k++) {
        const double *f = m->factor[N_REAL + k];
        int i = N_REAL + 2 * k, j = i + 1;
        z[i] += f[4] * rise[i] - f[5] * rise[j];
        z[j] += f[4] * rise[j] + f[5] * rise[i];
    }
}

static inline void fw_factors(fw_model *m, double h)
{
    int k;
    if (m->step == h) return;
    for (k = 0; k < N_REAL; k++) fw_complex_factors(pole_real[k], 0.0, h, m->factor[k]);
    for (k = 0; k < N_PAIR; k++) fw_complex_factors(-pole_decay[k], -pole_frequency[k], h, m->factor[N_REAL + k]);
#if IS_SCHEDULED
    for (k = 0; k < N_FORCE; k++) {
        double z[N_MODAL + 1] = {0};
        fw_add_rise(m, matrix_b[k], z);
        fw_move(z, m->ramp[k]);
    }
#endif
    m->step = h;
}

/* One exact step of every mode for a drive that is held. */
static inline void fw_advance(fw_model *m, const double *drive)
{
    double *z = m->v.state;
    int k;
    for (k = 0; k < N_REAL; k++) z[k] = m->factor[k][0] * z[k] + m->factor[k][2] * drive[k];
    for (k = 0; k < N_PAIR; k++) {
        const double *f = m->factor[N_REAL + k];
        int i = N_REAL + 2 * k, j = i + 1;
        double zr = z[i], zi = z[j];
        z[i] = f[0] * zr - f[1] * zi + f[2] * drive[i] - f[3] * drive[j];
        z[j] = f[0] * zi + f[1] * zr + f[2] * drive[j] + f[3] * drive[i];
    }
}

#if IS_SCHEDULED
/* Forces at the end of a part of a step that depend on the motion there, and the states of wind and rotor, by iteration. */
static inline void fw_settle(fw_model *m, double t, double h, const double *to, const fw_moment *start, fw_moment *end)
{
    double extra[N_EXTRA + 1];
    int i, c, pass;
    memcpy(extra, m->v.state + N_MODAL, sizeof(double) * N_EXTRA);
    fw_motion(&m->v);
    *end = *start;
    for (pass = 0; pass < PASSES; pass++) {
        for (i = 0; i < N_EXTRA; i++) m->v.state[N_MODAL + i] = extra[i] + 0.5 * h * (start->rate[i] + end->rate[i]);
        memcpy(end->at, m->v.motion, sizeof(double) * N_MOTION);
        for (c = 0; c < N_FORCE; c++)
            for (i = 0; i < N_MOTION; i++) end->at[i] += m->ramp[c][i] * (end->force[c] - start->force[c]);
        fw_evaluate(m, t + h, to, end);
    }
    memcpy(m->v.motion, end->at, sizeof(double) * N_MOTION);
}
#endif

/* One part of a step, from time t to t + h. Forces go on straight lines. */
static inline void fw_part(fw_model *m, double t, double h, const double *from, const double *to)
{
    fw_moment start, end;
    double drive[N_MODAL + 1], rise[N_FORCE + 1];
    int c, coupled = fw_coupled(m);
    if (coupled) memcpy(start.at, fw_motion(&m->v), sizeof(double) * N_MOTION);
    fw_evaluate(m, t, from, &start);
    fw_drive(start.force, drive);
    fw_advance(m, drive);
    m->v.motion_known = 0;
#if IS_SCHEDULED
    if (coupled) fw_settle(m, t, h, to, &start, &end);
#endif
    if (!coupled) fw_evaluate(m, t + h, to, &end);
    for (c = 0; c < N_FORCE; c++) rise[c] = end.force[c] - start.force[c];
    fw_drive(rise, drive);
    fw_add_rise(m, drive, m->v.state);
}

#if HAS_CONTROLLER
/* Call the controller when its time has come. */
static inline void fw_call_controller(fw_model *m, double t, const double *input)
{
    const double *motion = fw_motion(&m->v), *velocity = motion + N_DOF;
    double column[N_COLUMN + 1], rate[N_EXTRA + 1], wind, moved = 0.0, turned = 0.0;
    int k;
    if (t < m->v.controller.next - 1e-9) return;
    fw_gather(m, t, input, column, rate);
    for (k = 0; k < N_DOF; k++) {
        moved += hub_motion[k] * velocity[k];
        turned += nacelle_pitch[k] * velocity[k];
    }
    wind = fw_relative_wind(m, column[COLUMN_WIND], motion) + moved;
    fw_control(m->v.controller.state, m->v.state[N_MODAL + EXTRA_ROTOR], wind, moved, turned);
    m->v.controller.next = fmax(m->v.controller.next, t - CONTROL_STEP) + CONTROL_STEP;
}
#endif

/* Advance by h: inputs are held, or follow their slopes, or (interpolation 1) go from their last values to the present ones. */
static inline void fw_step(fw_model *m, double h)
{
    double from[N_INPUT + 1], to[N_INPUT + 1], low[N_INPUT + 1], high[N_INPUT + 1];
    double start = m->v.time;
    long parts = fw_moving(m) ? (long)ceil(h / LARGEST_PART - 1e-9) : 1, k;
    int i;
#if HAS_TURBULENCE && N_POINT > 1
    fw_follow_wind(m);
#endif
    if (parts < 1) parts = 1;
    for (i = 0; i < N_INPUT; i++) {
        from[i] = m->v.integer[I_INTERPOLATION] ? m->v.previous[i] : m->v.input[i];
        to[i] = m->v.integer[I_INTERPOLATION] ? m->v.input[i] : m->v.input[i] + h * m->v.slope[i];
    }
    fw_factors(m, h / (double)parts);
    for (k = 0; k < parts; k++) {
        for (i = 0; i < N_INPUT; i++) {
            low[i] = from[i] + (to[i] - from[i]) * (double)k / (double)parts;
            high[i] = from[i] + (to[i] - from[i]) * (double)(k + 1) / (double)parts;
        }
#if HAS_CONTROLLER
        fw_call_controller(m, start + h * (double)k / (double)parts, low);
#endif
        fw_part(m, start + h * (double)k / (double)parts, h / (double)parts, low, high);
    }
    for (i = 0; i < N_INPUT; i++) { /* an input stands where its slope has brought it */
        m->v.input[i] = to[i];
        m->v.slope[i] = 0.0;
    }
    memcpy(m->v.previous, m->v.input, sizeof m->v.previous);
    m->v.time = start + h;
    m->output_known = 0;
}

static inline void fw_derivatives(fw_model *m, double *out)
{
    fw_moment now;
    int k;
    fw_now(m, &now);
    fw_drive(now.force, out);
    fw_add_modes(m->v.state, out);
    for (k = 0; k < N_EXTRA; k++) out[N_MODAL + k] = now.rate[k];
}

#if HAS_RANGE
/* What lies outside the range that the model was made for; NULL: nothing. */
static inline const char *fw_outside(const fw_model *m, const double *motion)
{
    double share;
    int k, at = fw_between(point_wind, N_POINT, FW_WIND(m), &share);
    if (N_POINT > 1 && (FW_WIND(m) < point_wind[0] - 0.5 || FW_WIND(m) > point_wind[N_POINT - 1] + 0.5))
        return "The wind lies outside the operating points of the study.";
#if HAS_DRAG
    if (fw_height(m) > drag_height[N_DRAG - 1]) return "The sea is higher than those that drag is known for.";
#endif
    for (k = 0; k < N_REACH; k++) {
        double mean = fw_blend(point_start[at][k], point_start[at + 1][k], share);
        if (fabs(motion[k] - mean) > reach[k]) return "A motion has left the range in which the model is nearly linear.";
    }
    (void)m;
    return NULL;
}
#endif

/* Line tensions grow faster than the offset: add those of a cubic spline over the horizontal offset of the fairleads. With a
   change of the motions, add what that changes instead. */
static inline void fw_add_tensions(const double *motion, const double *change, double *output)
{
#if N_TENSION
    double weight[2][4], slope[2][4], sum[N_TENSION] = {0};
    int cell[2], a, i, j, k;
    for (a = 0; a < 2; a++) {
        double x = -tension_first[a], more = 0.0, s, r, inside;
        for (i = 0; i < N_MOTION / 3; i++) {
            x += tension_motion[a][i] * motion[i];
            if (change) more += tension_motion[a][i] * change[i];
        }
        x /= tension_step[a];
        inside = fmin(fmax(x, 0.0), N_TENSION_CELL);
        more = change ? more / tension_step[a] : x - inside; /* beyond the table they go on straight */
        cell[a] = inside < N_TENSION_CELL ? (int)inside : N_TENSION_CELL - 1;
        s = inside - cell[a];
        r = 1.0 - s;
        weight[a][0] = r * r * r / 6.0;
        weight[a][1] = (3.0 * s - 6.0) * s * s / 6.0 + 2.0 / 3.0;
        weight[a][2] = (3.0 * r - 6.0) * r * r / 6.0 + 2.0 / 3.0;
        weight[a][3] = s * s * s / 6.0;
        slope[a][0] = -0.5 * r * r * more;
        slope[a][1] = (1.5 * s - 2.0) * s * more;
        slope[a][2] = (2.0 - 1.5 * r) * r * more;
        slope[a][3] = 0.5 * s * s * more;
    }
    for (i = 0; i < 4; i++)
        for (j = 0; j < 4; j++) {
            double w = slope[0][i] * weight[1][j] + weight[0][i] * slope[1][j] + (change ? 0.0 : weight[0][i] * weight[1][j]);
            const int32_t *at = tension_table[cell[0] + i][cell[1] + j];
            for (k = 0; k < N_TENSION; k++) sum[k] += w * at[k];
        }
    for (k = 0; k < N_TENSION; k++) output[tension_output[k]] += sum[k];
#endif
    (void)motion, (void)change, (void)output;
}

static inline const double *fw_outputs(fw_model *m)
{
    fw_moment now;
    double share;
    int k;
    if (m->output_known) return m->output;
    fw_now(m, &now);
#if HAS_RANGE
    now.at[AT_COLUMN + COLUMN_RANGE] = fw_outside(m, now.at) == NULL;
#endif
    memset(m->output, 0, sizeof m->output);
    k = fw_between(point_wind, N_POINT, FW_WIND(m), &share);
    fw_map(output_entry, FW_COUNT(output_entry), k, share, now.at, m->output);
    fw_add_tensions(now.at, NULL, m->output);
    m->output_known = 1;
    return m->output;
}

#if IS_LINEAR
/* Directional derivatives: what small changes of states and inputs do to derivatives of states and to outputs. */
static inline void fw_change(fw_model *m, const double *state, const double *input, double *derivative, double *output)
{
    double at[N_AT] = {0}, force[N_FORCE + 1] = {0};
    int i, c;
    fw_move(state, at);
    for (i = 0; i < N_INPUT; i++) at[AT_COLUMN + input_column[i]] += input[i];
    fw_map(force_entry, FW_COUNT(force_entry), 0, 0.0, at, force);
    fw_add_drag(m, at, force);
    for (c = 0; c < N_FORCE; c++)
        for (i = 0; i < N_MOTION; i++) at[i] += matrix_d[c][i] * force[c];
    memset(output, 0, sizeof(double) * N_OUTPUT);
    fw_map(output_entry, FW_COUNT(output_entry), 0, 0.0, at, output);
    fw_add_tensions(fw_motion(&m->v), at, output);
    fw_drive(force, derivative);
    fw_add_modes(state, derivative);
}
#endif

static inline void fw_defaults(fw_model *m)
{
    memset(&m->v, 0, sizeof m->v);
    memcpy(m->v.input, input_start, sizeof(double) * N_INPUT);
    memcpy(m->v.parameter, parameter_start, sizeof(double) * N_PARAMETER);
    memcpy(m->v.integer, integer_start, sizeof(int32_t) * N_INTEGER);
    m->step = m->signal_time = NAN;
    m->output_known = 0;
}

/* The state at the start: the mean position in the wind of the start, initial deviations and rates, turned into modes. */
static inline void fw_start_state(fw_model *m)
{
    double share;
    int i, k, at;
    memset(m->v.state, 0, sizeof m->v.state);
    fw_start_wind(m);
    at = fw_between(point_wind, N_POINT, FW_WIND(m), &share);
    for (i = 0; i < N_INITIAL; i++) {
        double x = m->v.parameter[P_INITIAL + i] + (1.0 - share) * point_start[at][i];
        if (share > 0.0) x += share * point_start[at + 1][i];
        if (x != 0.0)
            for (k = 0; k < N_MODAL; k++) m->v.state[k] += matrix_initial[i][k] * x;
    }
#if HAS_ROTOR
    m->v.state[N_MODAL + EXTRA_ROTOR] = fw_blend(point_rotor_speed[at], point_rotor_speed[at + 1], share);
#if HAS_CONTROLLER
    for (i = 0; i < N_CONTROL; i++) m->v.controller.state[i] = fw_blend(control_start[at][i], control_start[at + 1][i], share);
    m->v.controller.next = m->v.time;
#endif
    for (i = 0; i < N_INPUT; i++) /* pitch and torque start with what belongs to the wind */
        if (input_at_point[i][0] != 0.0 && !m->v.given[i])
            m->v.input[i] = fw_blend(input_at_point[i][at], input_at_point[i][at + 1], share);
#endif
    memcpy(m->v.previous, m->v.input, sizeof m->v.previous);
    m->v.motion_known = m->output_known = 0;
}

static inline void fw_release(fw_model *m)
{
#if HAS_SEA
    free(m->sea);
    m->sea = NULL;
#if N_DRIFT
    free(m->drift);
    m->drift = NULL;
#endif
#endif
#if HAS_TURBULENCE
    free(m->wind);
    m->wind = NULL;
#endif
    (void)m;
}

#endif
