/* The simulation of a model: the columns that act on its linear systems, steps, derivatives and outputs. C99, libc and libm only.

   There is no global variable: all that a simulation changes lies in fw_model, and all that determines its future in fw_values.
   Licence: see LICENSE beside this file. */
#ifndef FOWTIO_CORE_H
#define FOWTIO_CORE_H

#include "model.h"

#define FW_SAME 1e-9 /* relative difference of times, steps and weights that is taken for rounding */
#define FW_WIND_RANGE 0.25 /* of the wind speed, at which the tangent of a quadratic load errs by 6 % of its mean */
#define FW_LATERAL_RANGE 0.27 /* of the wind speed: a direction of 15 deg, at which the rotor loses 7 % of its thrust */
#define FW_GRADIENT_RANGE 0.5 /* of the wind speed, at the blade tips: such a gradient adds 6 % to the thrust */
/* The range of forces that are linearised in the sea of the load case. The drag of the hull is the most sensitive of them. */
#define FW_HEIGHT_RANGE 1.5      /* factor on the wave height */
#define FW_HULL_HEIGHT_RANGE 1.2 /* the same for the drag of the hull */
#define FW_PERIOD_RANGE 1.15     /* factor on the peak period */
#define FW_HEADING_RANGE 0.35    /* rad */
#define FW_HIGHEST_CREST 1.25    /* over the significant height: 5 sigma, which one wave in 270,000 exceeds */
/* The linear model omits products of rotations, such as roll loads that yaw turns into pitch. Their error grows with the
   variance of the rotations, and is present between their rare peaks too. */
#define FW_PEAK_FACTOR 3.75 /* peak of an hour over sigma: a sigma of 4 deg reaches 15 deg */
#define FW_MEAN_MEMORY 0.15 /* of the memory of the variances: so quickly the mean follows, lest a change of the wind count */
#define FW_LARGEST_WEIGHT 0.02 /* of one sample in a variance, so that long steps still average many */
#define FW_SMALL_SPEED 1e-7 /* m/s or rad/s: far below any motion that matters, and far above rounding */
#define FW_SLOW_SPEED 0.01  /* m/s or rad/s: every oscillation passes through such velocities, so they say nothing of its drag */

/* Running statistics of roll, pitch and yaw, about the position of the load case. */
typedef struct {
    double time;     /* of the last sample */
    double measured; /* the weight of all samples so far, which grows from 0 to 1 */
    double mean[3], variance[3];
} fw_rotations;

/* What get and set state copy. The arrays of fw_model lie in `numbers`. */
typedef struct {
    double time, stop;
    int stop_defined, phase, warned;
    int in_range;                    /* Model Exchange: the status at the last event */
    int supplied[INPUT_ROLES];       /* waves or wind have come through such an input in a completed step */
    int outside[INPUT_ROLES];        /* they have done so, or come now, which ends the internal sea or turbulence */
    int point;                       /* the operating point below the slow wind speed */
    double weight;                   /* of the point above it */
    double step;                     /* length of the last part of a step */
    double control_time;             /* of the controller's next call */
    double signal_time;              /* that `signal` belongs to, or NaN */
    int drive_known;
    fw_rotations rotations;
    fw_gusts gusts;
    double numbers[];
} fw_values;

/* All that follows from the states and inputs at one time. */
typedef struct {
    double *column;
    double sensed[SENSORS], rate[EXTRAS];
    fw_rotor_flow flow;
    double *leg_rate; /* of the states of the legs */
} fw_moment;

typedef struct {
    fw_file file;
    fw_data d;
    int all_points; /* Model Exchange: all operating points are integrated, not only those with weight */
    int short_of_memory;
    const fw_morison *morison;                 /* NULL unless the internal sea gives the wave velocities; see fw_choose_drag */
    fw_values *v;
    size_t size;                               /* of v in bytes */
    double *state, *control, *parameter;       /* in v; state: the modes of all points, then the extra states */
    double *input, *given, *slope, *previous;  /* in v; slope: for the next step; previous: at the start of the last step */
    double *signal;                            /* in v: what sea, turbulence and periodic loads add to the columns; then the wave velocities */
    double *drive, *driven_by;                 /* in v: B (u - start) of the points with weight, and these columns u */
    fw_series sea, sea_noise, *turbulence;     /* made when they are first needed; turbulence for each point */
    double *series_parameter;                  /* that they belong to */
    fw_moment now, end;
    int now_known;
    double *row;                               /* mean + C z now; NaN until it is needed */
    double *work, *shared, *from, *to, *ramp;  /* of the size of the states, the shared states, the inputs twice, and the columns */
    double *water;                             /* wave velocities in a directional derivative */
    double *drift_signal;                      /* the filtered elevations whose products are the slow drift */
    double *leg_start;                         /* the states of the legs at the start of a part */
    double *zero;                              /* columns */
} fw_model;

/* --- memory */

static double *fw_doubles(fw_model *m, size_t count) { return fw_allocate(&m->file, count, sizeof(double)); }

static size_t fw_signals(const fw_model *m) { return (size_t)m->d.columns + 2 * (size_t)m->d.drag.elements; }

/* Read the model, and allocate all that its simulation needs but the series; 0 and the file's `problem` on failure. */
static int fw_build(fw_model *m, const char *resources, const char *token)
{
    const fw_data *d = &m->d;
    size_t inputs, columns, states, parameters, count = 0, k;
    if (!fw_open(&m->file, resources, token) || !fw_load(&m->file, &m->d)) return 0;
    inputs = (size_t)d->variables.inputs, columns = (size_t)d->columns;
    states = d->modes + d->extras, parameters = (size_t)d->variables.parameters;
    {
        double **array[] = {&m->state, &m->control, &m->parameter, &m->input, &m->given, &m->slope, &m->previous, &m->signal, &m->drive, &m->driven_by};
        const size_t length[] = {states, (size_t)d->controller.states, parameters, inputs, inputs, inputs, inputs, fw_signals(m), d->modes, columns};
        for (k = 0; k < sizeof length / sizeof *length; k++) count += length[k];
        m->size = sizeof *m->v + count * sizeof(double);
        m->v = fw_allocate(&m->file, m->size, 1);
        for (k = count = 0; m->v && k < sizeof length / sizeof *length; count += length[k++]) *array[k] = m->v->numbers + count;
    }
    m->turbulence = fw_allocate(&m->file, (size_t)d->points, sizeof *m->turbulence);
    m->series_parameter = fw_doubles(m, parameters);
    m->now.column = fw_doubles(m, columns), m->end.column = fw_doubles(m, columns);
    m->ramp = fw_doubles(m, columns), m->zero = fw_doubles(m, columns);
    m->row = fw_doubles(m, (size_t)d->rows), m->work = fw_doubles(m, states), m->shared = fw_doubles(m, (size_t)d->shared);
    m->water = fw_doubles(m, 2 * (size_t)d->drag.elements);
    m->drift_signal = fw_doubles(m, (size_t)d->drift.signals);
    m->now.leg_rate = fw_doubles(m, (size_t)d->legs.states), m->end.leg_rate = fw_doubles(m, (size_t)d->legs.states);
    m->leg_start = fw_doubles(m, (size_t)d->legs.states);
    m->from = fw_doubles(m, inputs), m->to = fw_doubles(m, inputs);
    return !m->file.problem[0];
}

static void fw_clear_turbulence(fw_model *m)
{
    int k;
    for (k = 0; m->turbulence && k < m->d.points; k++) fw_clear_series(m->turbulence + k);
}

static void fw_release(fw_model *m)
{
    fw_clear_series(&m->sea);
    fw_clear_series(&m->sea_noise);
    fw_clear_turbulence(m);
    fw_close(&m->file);
}

/* --- values that a model may lack, and the operating point */

static size_t fw_states(const fw_model *m) { return m->d.modes + m->d.extras; }

static double fw_parameter(const fw_model *m, int name)
{
    return m->d.variables.named[name] < 0 ? 0.0 : m->parameter[m->d.variables.named[name]];
}

static double fw_extra(const fw_model *m, int name) { return m->d.extra[name] < 0 ? 0.0 : m->state[m->d.modes + (size_t)m->d.extra[name]]; }

static void fw_set_extra(fw_model *m, int name, double value)
{
    if (m->d.extra[name] >= 0) m->state[m->d.modes + (size_t)m->d.extra[name]] = value;
}

/* The wind speed of the last minute, without the internal turbulence, which selects the operating point. */
static double fw_slow_wind(const fw_model *m)
{
    return m->d.extra[X_WIND] < 0 ? m->d.wind_speed[0] + fw_parameter(m, P_WIND_OFFSET) : fw_extra(m, X_WIND);
}

/* The points with weight are v->point to this one. */
static int fw_last_point(const fw_model *m) { return m->v->point + (m->v->weight > 0.0); }

static double fw_weight(const fw_model *m, int point) { return point == m->v->point ? 1.0 - m->v->weight : m->v->weight; }

/* A quantity that is given at every operating point, as row `row` of an array. */
static double fw_scheduled(const fw_model *m, const double *array, int row)
{
    array += (size_t)row * (size_t)m->d.points;
    return fw_blend(array[m->v->point], array[fw_last_point(m)], m->v->weight);
}

static void fw_find_point(fw_model *m)
{
    fw_values *v = m->v;
    v->point = fw_between(m->d.wind_speed, m->d.points, fw_slow_wind(m), &v->weight);
    if (v->weight > 1.0 - FW_SAME) v->point++, v->weight = 0.0;
    if (v->weight < FW_SAME) v->weight = 0.0;
}

/* Follow the slow wind speed. A point that gains weight takes the shared states of its running neighbour. */
static void fw_follow_wind(fw_model *m)
{
    const int first = m->v->point, last = fw_last_point(m);
    int k;
    fw_find_point(m);
    for (k = m->v->point; k <= fw_last_point(m); k++) {
        const fw_modal *p = m->d.point + k, *neighbour = m->d.point + (k < first ? first : last);
        if (k >= first && k <= last) continue;
        fw_to_shared(neighbour, m->state + neighbour->first, m->shared);
        fw_from_shared(p, m->shared, m->state + p->first);
        m->v->drive_known = 0;
    }
}

/* One row of mean + C z, between the operating points. */
static double fw_modal_row(const fw_model *m, int row)
{
    double sum = 0.0;
    int k;
    for (k = m->v->point; k <= fw_last_point(m); k++) {
        const fw_modal *p = m->d.point + k;
        sum += fw_weight(m, k) * (p->mean[row] + fw_dot(p->wide, fw_row_of(p, p->c, row), m->state + p->first, p->states));
    }
    return sum;
}

/* One row of D (u - start), between the operating points. */
static double fw_direct_row(const fw_model *m, int row, const double *column)
{
    double sum = 0.0;
    int k;
    for (k = m->v->point; k <= fw_last_point(m); k++) sum += fw_weight(m, k) * fw_direct(m->d.point + k, row, column, m->d.point[k].start);
    return sum;
}

/* --- sea, turbulence and periodic loads */

static double fw_height(const fw_model *m) { return fw_sea_height(&m->d.sea, m->parameter); }

static int fw_waves_outside(const fw_model *m) { return m->v->outside[INPUT_WAVE] || m->v->outside[INPUT_ELEVATION]; }

static int fw_sea_acts(const fw_model *m) { return !fw_waves_outside(m) && fw_height(m) > 0.0; }

static int fw_drag_is_quadratic(const fw_model *m) { return m->d.drag.elements && fw_parameter(m, P_LINEAR_DRAG) == 0.0; }

static int fw_elevation_gives_flow(const fw_model *m)
{
    return m->v->outside[INPUT_ELEVATION] && fw_drag_is_quadratic(m) && m->d.drag.flow_row >= 0;
}

static int fw_flow_is_known(const fw_model *m) { return m->morison || fw_elevation_gives_flow(m); }

/* Whether the parameters of the seas are those of the load case. */
static int fw_sea_is_exported(const fw_model *m)
{
    const fw_sea *s = &m->d.sea;
    int i, k;
    for (i = 0; i < s->seas; i++)
        for (k = s->first[i]; k < s->first[i] + SEA_SIZE; k++)
            if (!fw_is_start(s, m->parameter, k)) return 0;
    return 1;
}

/* In the sea of the load case, the drag is that which `run` has found. Any other internal sea needs that of the actual flow. */
static void fw_choose_drag(fw_model *m)
{
    const int actual = m->d.morison.drag && fw_drag_is_quadratic(m) && fw_sea_acts(m) && !fw_sea_is_exported(m);
    const fw_morison *morison = actual ? &m->d.morison : NULL;
    if (morison == m->morison) return;
    m->morison = morison;
    fw_clear_series(&m->sea);
    fw_clear_series(&m->sea_noise);
}

static int fw_wind_is_measured(const fw_model *m) { return m->d.wind_filter && m->input[m->d.measured_input] != 0.0; }

static int fw_intensity_is_exported(const fw_model *m)
{
    const int k = m->d.variables.named[P_INTENSITY];
    return k < 0 || m->parameter[k] == m->d.variables.start[k];
}

/* The turbulence intensity of the rotor-effective wind speed, as its parameter gives it. */
static double fw_intensity(const fw_model *m)
{
    return m->v->outside[INPUT_WIND] && fw_intensity_is_exported(m) ? 0.0 : fw_parameter(m, P_INTENSITY);
}

/* Whether the variation across the rotor is left to the gusts of a supplied wind. */
static int fw_follows_gusts(const fw_model *m)
{
    return m->d.turbulence && m->v->outside[INPUT_WIND] && fw_intensity(m) == 0.0 && fw_parameter(m, P_GRADIENT) == 0.0;
}

/* The speed that turns the gains of fw_intensities into standard deviations of the wind at the hub. */
static double fw_turbulence_speed(const fw_model *m)
{
    const double wind = fw_slow_wind(m), intensity = fw_intensity(m), *line = m->d.class_std;
    if (fw_follows_gusts(m))
        return fw_parameter(m, P_GUSTS) * fw_gust_std(&m->v->gusts) / sqrt(fw_scheduled(m, m->d.gust_share, fw_wind_is_measured(m)));
    return m->d.turbulence && intensity != 0.0 && fw_intensity_is_exported(m) ? (line[0] + line[1] * wind) / intensity : wind;
}

/* Gains of the rotor-effective wind speed and of all other sources of turbulence; whether there is any turbulence. */
static int fw_intensities(const fw_model *m, double *gain)
{
    gain[0] = fw_intensity(m);
    gain[1] = fw_follows_gusts(m) ? (double)(fw_turbulence_speed(m) > 0.0) : gain[0] + fw_parameter(m, P_GRADIENT);
    return m->d.turbulence && (gain[0] != 0.0 || gain[1] != 0.0);
}

/* Drop the series whose parameters have changed. The turbulence intensity is recorded as it acts. */
static void fw_check_series(fw_model *m)
{
    const fw_sea *s = &m->d.sea;
    const int *named = m->d.variables.named;
    int k, i;
    fw_choose_drag(m);
    for (k = 0; k < m->d.variables.parameters; k++) {
        const double value = k == named[P_INTENSITY] ? fw_intensity(m) : m->parameter[k];
        if (value == m->series_parameter[k]) continue;
        m->series_parameter[k] = value;
        if (k == named[P_INTENSITY] || k == named[P_GRADIENT] || k == named[P_WIND_SEED]) fw_clear_turbulence(m);
        if (k == s->seed) fw_clear_series(&m->sea_noise);
        for (i = 0; i < s->seas; i++)
            if (k == s->seed || (k >= s->first[i] && k < s->first[i] + SEA_SIZE)) fw_clear_series(&m->sea);
    }
}

static void fw_add_noise(fw_model *m, fw_series *s, const fw_noise *n, const double *gain, double seed, int stream, double factor)
{
    if (!s->samples && !fw_make_noise(s, n, m->d.period, gain, seed, (uint64_t)stream)) m->short_of_memory = 1;
    else fw_add_series(s, m->v->signal_time / m->d.period, factor, n->column, n->columns, m->signal);
}

static void fw_add_waves(fw_model *m)
{
    const fw_sea *s = &m->d.sea;
    const fw_morison *w = m->morison;
    const fw_noise *noise = w ? &w->noise : &m->d.sea_noise;
    const double one[2] = {1.0, 1.0}, ratio = noise->bands ? fw_height(m) / noise->scale : 0.0;
    if (!m->sea.samples && !fw_make_sea(&m->sea, s, w, m->parameter, m->d.period)) m->short_of_memory = 1;
    else fw_add_series(&m->sea, m->v->signal_time / m->d.period, 1.0, w ? w->column : s->column, w ? w->columns : s->columns, m->signal);
    if (ratio > 0.0) fw_add_noise(m, &m->sea_noise, noise, one, m->parameter[s->seed], 1, ratio * ratio);
}

/* Take the linearised drag out of the forces of the elevation inputs, and give their wave velocities. */
static void fw_add_elevation_flow(fw_model *m)
{
    const fw_drag *g = &m->d.drag;
    int i;
    for (i = 0; i < 6; i++) m->signal[g->column[i]] -= fw_modal_row(m, g->flow_row + i);
    for (i = 0; i < 2 * g->elements; i++) m->signal[m->d.columns + i] = fw_modal_row(m, g->flow_row + 6 + i);
}

static int fw_elevation_gives_drift(const fw_model *m)
{
    return m->v->outside[INPUT_ELEVATION] && m->d.drift.signals && fw_parameter(m, P_DRIFT) != 0.0;
}

/* Add the slow drift of the elevation inputs to the columns, with the given signals in place of the second factor of each product. */
static void fw_add_drift_products(const fw_model *m, const double *second, double gain, double *column)
{
    const fw_drift *q = &m->d.drift;
    const double *row = q->form;
    int i, k;
    for (i = 0; i < 6; i++) {
        double force = 0.0;
        for (k = 0; k < q->signals; k++, row += q->signals) force += m->drift_signal[k] * fw_dot(m->d.point->wide, row, second, q->signals);
        column[q->column[i]] += gain * fw_parameter(m, P_DRIFT) * force;
    }
}

static void fw_sense_drift(fw_model *m)
{
    int k;
    for (k = 0; k < m->d.drift.signals; k++) m->drift_signal[k] = fw_modal_row(m, m->d.drift.first_row + k);
}

/* Add the harmonics of the azimuth. */
static void fw_add_periodic(fw_model *m)
{
    const fw_periodic *l = &m->d.periodic;
    const double gain = fw_parameter(m, P_PERIODIC);
    int h, k, j;
    for (h = 0; h < l->harmonics && gain != 0.0; h++) {
        const double angle = l->order[h] * fw_extra(m, X_AZIMUTH), c = gain * cos(angle), s = gain * sin(angle);
        for (k = m->v->point; k <= fw_last_point(m); k++) {
            const double *a = l->amplitude + 2 * ((size_t)k * (size_t)l->harmonics + (size_t)h) * (size_t)l->columns;
            const double re = fw_weight(m, k) * c, im = fw_weight(m, k) * s;
            for (j = 0; j < l->columns; j++) m->signal[l->column[j]] += re * a[2 * j] - im * a[2 * j + 1];
        }
    }
}

/* What sea, turbulence and periodic loads add to the columns. It is computed once for each time, and so in a step from the predicted
   azimuth, slow wind speed and wave filters. The turbulence is that of the nearest operating point. */
static const double *fw_signal(fw_model *m, double t)
{
    const fw_data *d = &m->d;
    const int k = m->v->point + (m->v->weight > 0.5);
    double gain[2];
    if (fabs(m->v->signal_time - t) < FW_SAME) return m->signal;
    m->v->signal_time = t;
    memset(m->signal, 0, fw_signals(m) * sizeof *m->signal);
    if (fw_sea_acts(m)) fw_add_waves(m);
    if (fw_elevation_gives_flow(m)) fw_add_elevation_flow(m);
    if (fw_elevation_gives_drift(m)) {
        fw_sense_drift(m);
        fw_add_drift_products(m, m->drift_signal, 1.0, m->signal);
    }
    if (fw_intensities(m, gain))
        fw_add_noise(m, m->turbulence + k, d->turbulence + k, gain, fw_parameter(m, P_WIND_SEED), 2, fw_turbulence_speed(m) / d->turbulence[k].scale);
    fw_add_periodic(m);
    return m->signal;
}

/* --- the columns */

/* The wave height over that of the load case. If either is unknown, waves from outside are taken for those of the load case. */
static double fw_relative_height(const fw_model *m)
{
    return m->d.sea.seas && m->d.drag.height > 0.0 ? fw_height(m) / m->d.drag.height : (double)fw_waves_outside(m);
}

/* The force (6) that quadratic drag has beyond the damping in the modes, at platform velocities (6) and wave velocities. */
static void fw_drag_force(const fw_model *m, const double *velocity, const double *water, double *force)
{
    const fw_drag *g = &m->d.drag;
    const double waves = fw_relative_height(m);
    const double wind = fw_slow_wind(m), intensity = wind > 0.0 ? fw_intensity(m) * fw_turbulence_speed(m) / wind : 0.0;
    int k;
    memset(force, 0, 6 * sizeof *force);
    for (k = m->v->point; k <= fw_last_point(m); k++) {
        if (fw_flow_is_known(m)) fw_prepare_drag(g, k, 0.0, 0.0); /* no velocity is left to average over */
        else fw_prepare_drag(g, k, waves, g->intensity[k] > 0.0 ? intensity / g->intensity[k] : 0.0);
        fw_add_point_drag(g, k, fw_weight(m, k), velocity, water, force);
    }
}

static void fw_add_drag(const fw_model *m, const double *velocity, const double *water, double gain, double *column)
{
    double force[6];
    int i;
    if (!fw_drag_is_quadratic(m)) return;
    fw_drag_force(m, velocity, water, force);
    for (i = 0; i < 6; i++) column[m->d.drag.column[i]] += gain * force[i];
}

/* Add the derivative of the present drag along a change (6) of the velocities and one of all rows, by central differences. */
static void fw_add_drag_change(fw_model *m, const double *change, const double *row_change, double *column)
{
    const fw_drag *g = &m->d.drag;
    const double *flow_change = fw_elevation_gives_flow(m) ? row_change + g->flow_row : NULL;
    double size = sqrt(fw_dot6(change, change)), velocity[6];
    int sign, i;
    for (i = 0; i < 6 && flow_change; i++) column[g->column[i]] -= flow_change[i];
    for (i = 0; i < 2 * g->elements && flow_change; i++) size = fmax(size, fabs(flow_change[6 + i]));
    for (sign = -1; sign <= 1 && size > 0.0; sign += 2) {
        const double step = sign * FW_SMALL_SPEED / size;
        for (i = 0; i < 6; i++) velocity[i] = m->now.sensed[SENSED_DRAG + i] + step * change[i];
        for (i = 0; i < 2 * g->elements; i++) m->water[i] = m->signal[m->d.columns + i] + (flow_change ? step * flow_change[6 + i] : 0.0);
        fw_add_drag(m, velocity, m->water, 0.5 / step, column);
    }
}

/* The wind measured at the hub takes the place of that over the rotor, averaged by a filter of two states. */
static double fw_average_wind(const fw_model *m, double measured, double wind, double *rate)
{
    const double *time = m->d.wind_filter, first = fw_extra(m, X_FILTER), second = fw_extra(m, X_FILTER + 1);
    rate[0] = ((measured != 0.0 ? measured : wind) - first) / fw_scheduled(m, time, 0);
    rate[1] = (first + fw_scheduled(m, time, 1) * rate[0] - second) / fw_scheduled(m, time, 2);
    return measured != 0.0 ? second : wind;
}

/* Columns of inputs and signals at a time, and the rates of the wind's states. */
static void fw_gather(fw_model *m, double t, const double *input, fw_moment *p)
{
    const fw_data *d = &m->d;
    const double *signal = fw_signal(m, t);
    int i;
    memcpy(p->column, d->column_start, (size_t)d->columns * sizeof *p->column);
    for (i = 0; i < d->variables.inputs; i++) p->column[d->variables.input_column[i]] += input[i];
    if (d->wind_column >= 0) {
        double wind = p->column[d->wind_column] + fw_parameter(m, P_WIND_OFFSET);
        if (d->wind_filter) wind = fw_average_wind(m, input[d->measured_input], wind, p->rate + X_FILTER);
        p->rate[X_WIND] = (wind - fw_slow_wind(m)) / d->wind_memory;
        p->column[d->wind_column] = wind;
    }
    for (i = 0; i < d->columns; i++) p->column[i] += signal[i];
}

/* The rotor-effective wind speed of the moving rotor. */
static double fw_relative_wind(const fw_model *m, const fw_moment *p)
{
    const fw_blade_pitch *b = &m->d.blade_pitch;
    const double *factors = m->d.rotor.factors;
    double wind = m->d.wind_column < 0 ? 0.0 : p->column[m->d.wind_column];
    int k;
    for (k = 0; k < CYCLIC_PARTS && b->row; k++) wind += fw_scheduled(m, b->wind, k) * p->column[b->cyclic[k]];
    return fw_scheduled(m, factors, FACTOR_WIND) * (wind + p->sensed[SENSED_WIND]) + fw_scheduled(m, factors, FACTOR_OFFSET);
}

/* The loads of the linear models per blade pitch hold near the operating point only. In a shutdown they fade out, which leaves
   the thrust and torque of the tables. */
static void fw_fade_pitch(const fw_model *m, fw_moment *p)
{
    const fw_rotor *r = &m->d.rotor;
    const int column = r->column[ROTOR_PITCH];
    const double mean_pitch = fw_blend(m->d.point[m->v->point].start[column], m->d.point[fw_last_point(m)].start[column], m->v->weight);
    const double gust = m->d.wind_column < 0 ? 0.0 : p->column[m->d.wind_column];
    const double wind = fmax(gust, fw_scheduled(m, m->d.wind_speed, 0)); /* a lull is no shutdown */
    int k;
    p->flow.braking = fw_braking(r, fw_scheduled(m, r->speed, 0), wind, p->flow.pitch);
    p->column[column] = fw_blend(p->flow.pitch, mean_pitch, p->flow.braking);
    for (k = 0; k < CYCLIC_PARTS && m->d.blade_pitch.row; k++) p->column[m->d.blade_pitch.cyclic[k]] *= 1.0 - p->flow.braking;
}

static fw_command fw_present_command(const fw_model *m, const fw_moment *p)
{
    return fw_read_command(&m->d.controller, p->column, m->d.rotor.gear_ratio, fw_extra(m, X_SPEED));
}

/* Columns of the rotor, and the rates of its states. */
static void fw_turn_rotor(const fw_model *m, fw_moment *p)
{
    const fw_rotor *r = &m->d.rotor;
    const double speed = fw_extra(m, X_SPEED), wake[2] = {fw_extra(m, X_WAKE), fw_extra(m, X_WAKE + 1)};
    const int inside = m->d.controller.states > 0;
    const double *low = m->d.point[m->v->point].start, *high = m->d.point[fw_last_point(m)].start;
    const double mean_torque = fw_blend(low[r->column[ROTOR_TORQUE]], high[r->column[ROTOR_TORQUE]], m->v->weight);
    double wind = fmax(fw_relative_wind(m, p), FW_MINIMUM_WIND), value[ROTOR_COLUMNS], ratio, pressure;
    int k;
    value[ROTOR_PITCH] = inside ? m->control[C_PITCH] : p->column[r->column[ROTOR_PITCH]];
    value[ROTOR_TORQUE] = inside ? fw_commanded_torque(fw_present_command(m, p), m->control[C_TORQUE]) / r->gear_ratio
                                 : p->column[r->column[ROTOR_TORQUE]];
    if (r->has_wake) wind = fw_equivalent_wind(r, speed, wind, value[ROTOR_PITCH], wake, p->rate + X_WAKE);
    ratio = speed * r->radius / wind, pressure = r->pressure_area * wind * wind;
    value[ROTOR_THRUST] = fw_scheduled(m, r->factors, FACTOR_THRUST) * fw_coefficient(&r->thrust, ratio, value[ROTOR_PITCH]) * pressure;
    value[ROTOR_MOMENT] = fw_coefficient(&r->torque, ratio, value[ROTOR_PITCH]) * pressure * r->radius;
    value[ROTOR_SPEED] = speed;
    value[ROTOR_GENERATOR] = (speed + p->sensed[SENSED_SLIP]) * r->gear_ratio;
    /* The linear model adds the power of the mean torque on the generator's slip. */
    value[ROTOR_POWER] = r->efficiency * (value[ROTOR_TORQUE] * value[ROTOR_GENERATOR] - mean_torque * p->sensed[SENSED_SLIP] * r->gear_ratio);
    value[ROTOR_AZIMUTH] = fw_extra(m, X_AZIMUTH) - FW_TURN * floor(fw_extra(m, X_AZIMUTH) / FW_TURN);
    for (k = 0; k < ROTOR_COLUMNS; k++) p->column[r->column[k]] = value[k];
    if (r->sensed_column >= 0) p->column[r->sensed_column] = p->sensed[SENSED_WIND];
    p->rate[X_SPEED] = (value[ROTOR_MOMENT] - value[ROTOR_TORQUE] * r->torque_ratio) / r->inertia;
    p->rate[X_AZIMUTH] = speed;
    p->flow.ratio = ratio, p->flow.pitch = value[ROTOR_PITCH], p->flow.pressure = pressure;
    if (m->d.blade.row) fw_fade_pitch(m, p);
}

static int fw_mooring_is_nonlinear(const fw_model *m) { return m->d.mooring.outputs && fw_parameter(m, P_LINEAR_MOORING) == 0.0; }

/* Add the forces that the moorings have beyond the linearised ones in the modes. */
static void fw_add_mooring(const fw_model *m, fw_moment *p)
{
    double force[6];
    int i;
    fw_mooring_loads(&m->d.mooring, p->sensed + SENSED_POSITION, 0, 6, force);
    for (i = 0; i < 6; i++) p->column[m->d.mooring.column[i]] += force[i] - p->sensed[SENSED_SPRING + i];
}

static int fw_has_failure(const fw_model *m, const fw_moment *p) { return fw_any_line_failed(&m->d.legs, p->column); }

static double *fw_leg_states(const fw_model *m) { return m->state + fw_states(m) - (size_t)m->d.legs.states; }

static fw_leg_inputs fw_legs_at(const fw_model *m, const fw_moment *p)
{
    return fw_inputs_of_legs(&m->d.legs, p->sensed + SENSED_POSITION, p->sensed + SENSED_DRAG, p->column, fw_leg_states(m));
}

/* The modes of the legs run from the start. After a failure, the legs replace all that the linear systems have of the moorings. */
static void fw_add_legs(const fw_model *m, fw_moment *p)
{
    const fw_leg_inputs in = fw_legs_at(m, p);
    double force[6];
    int i;
    fw_leg_forces(&m->d.legs, &in, force, p->leg_rate);
    for (i = 0; i < 6 && fw_has_failure(m, p); i++)
        p->column[m->d.mooring.column[i]] += force[i] - p->sensed[SENSED_SPRING + i] - fw_modal_row(m, m->d.legs.dynamic_row[i]);
}

/* Number of the force components whose arms turn; none if the settings have made the floater linear. */
static int fw_turning_forces(const fw_model *m)
{
    const int is_chosen = fw_parameter(m, P_LINEAR_DRAG) != 0.0 || fw_parameter(m, P_LINEAR_MOORING) != 0.0;
    return is_chosen && !fw_drag_is_quadratic(m) && !fw_mooring_is_nonlinear(m) ? 0 : m->d.levers.forces;
}

/* Component k of the forces at points, less its mean, for which the linear models already turn the arm. */
static double fw_point_force(const fw_model *m, const double *column, int k)
{
    const int j = m->d.variables.input_column[m->d.levers.input[k]];
    return column[j] - fw_blend(m->d.point[m->v->point].start[j], m->d.point[fw_last_point(m)].start[j], m->v->weight);
}

/* Add the moment of a force along component k. The change of its arm is in `row`, or is the present one if that is NULL. */
static void fw_add_lever_moment(const fw_model *m, int k, double force, const double *row, double *column)
{
    const fw_levers *l = &m->d.levers;
    const int *arm = l->row + k / 3 * 3, next = (k + 1) % 3, last = (k + 2) % 3;
    if (force == 0.0) return;
    column[l->column[next]] += force * (row ? row[arm[last]] : fw_modal_row(m, arm[last]));
    column[l->column[last]] -= force * (row ? row[arm[next]] : fw_modal_row(m, arm[next]));
}

/* Whether a force acts at a point during the present step. */
static int fw_points_are_loaded(const fw_model *m)
{
    const int *input = m->d.levers.input;
    int k;
    for (k = 0; k < fw_turning_forces(m); k++)
        if (m->input[input[k]] != 0.0 || m->previous[input[k]] != 0.0 || m->slope[input[k]] != 0.0) return 1;
    return 0;
}

/* Add the columns and rates that depend on the sensed rows and the extra states. */
static void fw_react(const fw_model *m, fw_moment *p)
{
    int k;
    for (k = 0; k < fw_turning_forces(m); k++) fw_add_lever_moment(m, k, fw_point_force(m, p->column, k), NULL, p->column);
    if (m->d.blade_pitch.row)
        p->column[m->d.rotor.column[ROTOR_PITCH]] += fw_split_pitch(&m->d.blade_pitch, fw_extra(m, X_AZIMUTH), p->column, p->flow.deviation);
    if (m->d.has_rotor) fw_turn_rotor(m, p);
    else if (m->d.periodic.speed) p->rate[X_AZIMUTH] = fw_scheduled(m, m->d.periodic.speed, 0);
    fw_add_drag(m, p->sensed + SENSED_DRAG, m->signal + m->d.columns, 1.0, p->column);
    if (fw_mooring_is_nonlinear(m) && !fw_has_failure(m, p)) fw_add_mooring(m, p);
    if (m->d.legs.states || fw_has_failure(m, p)) fw_add_legs(m, p);
}

/* Number of the sensed rows that have an effect. */
static int fw_sensors(const fw_model *m)
{
    if (fw_mooring_is_nonlinear(m) || m->d.legs.count) return SENSORS;
    if (fw_drag_is_quadratic(m)) return SENSED_POSITION;
    return m->d.has_rotor ? SENSED_DRAG : 0;
}

static void fw_sense(const fw_model *m, double *sensed)
{
    const int count = fw_sensors(m);
    int k;
    for (k = 0; k < SENSORS; k++) sensed[k] = k < count && m->d.sensor[k] >= 0 ? fw_modal_row(m, m->d.sensor[k]) : 0.0;
}

/* Add what the rotor senses of a prescribed motion, once the columns are gathered. */
static void fw_sense_base(const fw_model *m, fw_moment *p)
{
    int k;
    for (k = 0; k < SENSED_DRAG && m->d.has_rotor; k++)
        if (m->d.sensor[k] >= 0) p->sensed[k] += fw_direct_row(m, m->d.sensor[k], p->column);
}

/* --- Co-Simulation */

/* Whether columns depend on the states. */
static int fw_coupled(const fw_model *m)
{
    return m->d.points > 1 || m->d.wind_filter || fw_sensors(m) || fw_elevation_gives_drift(m) || fw_points_are_loaded(m);
}

/* Whether columns change within a step otherwise than the inputs do. */
static int fw_moving(const fw_model *m)
{
    double gain[2];
    return fw_coupled(m) || fw_sea_acts(m) || fw_intensities(m, gain) || (m->d.periodic.harmonics && fw_parameter(m, P_PERIODIC) != 0.0);
}

/* Call the controller when its time has come. */
static void fw_call_controller(fw_model *m, double t, const fw_moment *p)
{
    const fw_controller *c = &m->d.controller;
    const double *sensed = p->sensed;
    if (!c->states || t < m->v->control_time - 0.5 * m->v->step) return;
    fw_control(c, m->control, fw_extra(m, X_SPEED) + sensed[SENSED_SLIP], fw_relative_wind(m, p) + sensed[SENSED_VELOCITY],
               sensed[SENSED_VELOCITY], sensed[SENSED_PITCH_RATE], fw_present_command(m, p));
    m->v->control_time = fmax(m->v->control_time, t - c->step) + c->step;
}

/* Advance the modes under the columns at the start of a part. Most of these are those at the end of the last part. */
static void fw_hold(fw_model *m, const double *column)
{
    int k;
    for (k = m->v->point; k <= fw_last_point(m); k++) {
        fw_modal *p = m->d.point + k;
        double *drive = m->drive + p->first;
        fw_set_step(p, m->v->step, m->d.sensor, SENSORS, m->work);
        if (!m->v->drive_known) memset(drive, 0, (size_t)p->states * sizeof *drive);
        fw_add_drive(p, column, m->v->drive_known ? m->driven_by : p->start, drive);
        fw_advance(p, drive, m->state + p->first);
    }
}

/* Add the effect of columns that have risen linearly from those of fw_hold to these. */
static void fw_rise(fw_model *m, const double *column)
{
    int k, i;
    for (k = m->v->point; k <= fw_last_point(m); k++) {
        const fw_modal *p = m->d.point + k;
        double *drive = m->drive + p->first;
        memset(m->work, 0, (size_t)p->states * sizeof *m->work);
        fw_add_drive(p, column, p->start, m->work);
        for (i = 0; i < p->states; i++) drive[i] = m->work[i] - drive[i];
        fw_add_rise(p, drive, m->state + p->first);
        memcpy(drive, m->work, (size_t)p->states * sizeof *drive);
    }
    memcpy(m->driven_by, column, (size_t)m->d.columns * sizeof *column);
    m->v->drive_known = 1;
}

/* Add to the sensed rows at the end of a part what the rise of the columns does within it. */
static void fw_correct_sensed(fw_model *m, const fw_moment *start, fw_moment *end)
{
    const int columns = m->d.columns, count = fw_sensors(m);
    int k, i;
    for (i = 0; i < columns; i++) m->ramp[i] = end->column[i] - start->column[i];
    for (k = m->v->point; k <= fw_last_point(m); k++)
        for (i = 0; i < count; i++) end->sensed[i] += fw_weight(m, k) * fw_dot(m->d.point->wide, m->d.point[k].ramp + i * columns, m->ramp, columns);
}

/* One part of a step, from t on, with the inputs m->from and m->to at its ends. The columns are linear in time; those at the end
   and the extra states follow from a prediction and one correction (Heun's method). */
static void fw_part(fw_model *m, double t)
{
    fw_moment *start = &m->now, *end = &m->end;
    const double h = m->v->step;
    double extra[EXTRAS];
    int i, pass;
    fw_sense(m, start->sensed);
    fw_gather(m, t, m->from, start);
    fw_sense_base(m, start);
    fw_call_controller(m, t, start);
    fw_react(m, start);
    fw_hold(m, start->column);
    fw_sense(m, end->sensed);
    for (i = 0; i < EXTRAS; i++) extra[i] = fw_extra(m, i), end->rate[i] = start->rate[i];
    for (i = 0; i < m->d.legs.states; i++) m->leg_start[i] = fw_leg_states(m)[i], end->leg_rate[i] = start->leg_rate[i];
    for (pass = 0; pass <= fw_coupled(m); pass++) {
        if (pass) fw_correct_sensed(m, start, end);
        for (i = 0; i < EXTRAS; i++) fw_set_extra(m, i, extra[i] + 0.5 * h * (start->rate[i] + end->rate[i]));
        for (i = 0; i < m->d.legs.states; i++) fw_leg_states(m)[i] = m->leg_start[i] + 0.5 * h * (start->leg_rate[i] + end->leg_rate[i]);
        fw_gather(m, t + h, m->to, end);
        if (!pass) fw_sense_base(m, end);
        fw_react(m, end);
    }
    fw_rise(m, end->column);
    fw_follow_wind(m);
}

static int fw_is_discrete(const fw_model *m, int input)
{
    return m->d.variables.input_role[input] == INPUT_MODE || m->d.variables.input_role[input] == INPUT_FAILURE;
}

/* Let the mode and its commands keep their last values to the end of a step in which the mode changes. On their way to the new
   values, they would command what nobody has asked for. A line fails at the end of the step too. */
static void fw_hold_commands(fw_model *m)
{
    const fw_variables *v = &m->d.variables;
    int switches = 0, i;
    for (i = 0; i < v->inputs; i++) switches |= v->input_role[i] == INPUT_MODE && m->input[i] != m->previous[i];
    for (i = 0; i < v->inputs; i++)
        if (fw_is_discrete(m, i) || (switches && v->input_role[i] == INPUT_COMMAND)) m->to[i] = m->previous[i];
}

/* Advance by h: inputs are held, or follow their slopes, or (interpolation 1) go from their last values to the present ones. */
static void fw_step(fw_model *m, double h)
{
    const int inputs = m->d.variables.inputs, interpolated = fw_parameter(m, P_INTERPOLATION) != 0.0;
    const double parts = fw_moving(m) ? fmax(ceil(h / m->d.part - 1e-6), 1.0) : 1.0;
    double k;
    int i;
    if (fabs(h / parts - m->v->step) > FW_SAME * m->v->step) m->v->step = h / parts;
    for (i = 0; i < inputs && !interpolated; i++) { /* an input ends where its slope has brought it */
        m->previous[i] = m->input[i];
        m->input[i] += h * m->slope[i];
    }
    memcpy(m->to, m->previous, (size_t)inputs * sizeof *m->to);
    for (k = 1.0; k <= parts; k++) {
        for (i = 0; i < inputs; i++) {
            m->from[i] = m->to[i];
            m->to[i] = k == parts ? m->input[i] : fw_blend(m->previous[i], m->input[i], k / parts);
        }
        if (interpolated) fw_hold_commands(m);
        fw_part(m, m->v->time + h * (k - 1.0) / parts);
    }
    memset(m->slope, 0, (size_t)inputs * sizeof *m->slope);
    memcpy(m->previous, m->input, (size_t)inputs * sizeof *m->previous);
    m->v->time += h;
    m->now_known = 0;
}

/* Whether all states that a step has changed are finite. */
static int fw_finite(const fw_model *m)
{
    double sum = 0.0;
    int k;
    for (k = m->v->point; k <= fw_last_point(m); k++)
        sum += fw_dot(m->d.point->wide, m->state + m->d.point[k].first, m->state + m->d.point[k].first, m->d.point[k].states);
    for (k = 0; k < EXTRAS; k++) sum += fw_extra(m, k);
    return isfinite(sum);
}

/* --- outputs and derivatives */

static double fw_row(fw_model *m, int row)
{
    if (isnan(m->row[row])) m->row[row] = fw_modal_row(m, row);
    return m->row[row];
}

/* A platform motion from its mean, once the present columns are known. */
static double fw_deviation(fw_model *m, int k)
{
    const int row = m->d.range.deviation[k];
    return fw_row(m, row) + fw_direct_row(m, row, m->now.column);
}

/* Whether the hull moves, and quadratic drag would now dissipate more than twice or less than half as much as linear drag. */
static int fw_linear_drag_fails(fw_model *m)
{
    const double *damping = m->d.drag.damping + 36 * m->v->point;
    double velocity[6], force[6], linear = 0.0, quadratic;
    int i;
    for (i = 0; i < 6; i++) velocity[i] = m->d.sensor[SENSED_DRAG + i] < 0 ? 0.0 : fw_row(m, m->d.sensor[SENSED_DRAG + i]);
    if (fw_dot6(velocity, velocity) < FW_SLOW_SPEED * FW_SLOW_SPEED) return 0;
    for (i = 0; i < 6; i++) linear += velocity[i] * fw_dot6(damping + 6 * i, velocity);
    fw_drag_force(m, velocity, m->signal + m->d.columns, force);
    quadratic = linear - fw_dot6(force, velocity) + fw_dot6(m->d.drag.point[m->v->point].mean, velocity);
    return quadratic > 2.0 * linear || 2.0 * quadratic < linear;
}

static int fw_beyond_factor(double a, double b, double factor) { return a > factor * b || b > factor * a; }

/* Whether the waves are far from those of the load case, by the parameters of the seas or by a crest of an elevation input. */
static int fw_waves_differ(const fw_model *m, double height_range)
{
    const fw_data *d = &m->d;
    int k;
    for (k = 0; k < d->variables.inputs && d->drag.elements; k++)
        if (d->variables.input_role[k] == INPUT_ELEVATION && fabs(m->input[k]) > FW_HIGHEST_CREST * d->drag.height) return 1;
    for (k = 0; k < d->sea.seas && fw_height(m) > 0.0; k++) {
        const double *sea = m->parameter + d->sea.first[k], *exported = d->variables.start + d->sea.first[k];
        if (fw_beyond_factor(sea[SEA_HS], exported[SEA_HS], height_range)) return 1;
        if (sea[SEA_HS] == 0.0) continue;
        if (fw_beyond_factor(sea[SEA_TP], exported[SEA_TP], FW_PERIOD_RANGE)) return 1;
        if (cos(sea[SEA_HEADING] - exported[SEA_HEADING]) < cos(FW_HEADING_RANGE)) return 1;
    }
    return 0;
}

/* The variance of roll, pitch or yaw (k = 0, 1, 2). That of the load case stands in for the time before the start, and
   falls with the height of a lower sea. */
static double fw_rotation_variance(const fw_model *m, int k)
{
    const fw_range *r = &m->d.range;
    const double height = fw_height(m), earlier = r->rotation_std[k] * (height < r->wave_height ? height / r->wave_height : 1.0);
    return m->v->rotations.variance[k] + (1.0 - m->v->rotations.measured) * earlier * earlier;
}

/* Each of the following functions says what lies outside the range that the model was made for; NULL: nothing. */

static const char *fw_wind_outside(const fw_model *m)
{
    const fw_data *d = &m->d;
    const int *other = d->range.wind_column;
    const double *column = m->now.column, lowest = d->wind_speed[0], highest = d->wind_speed[d->points - 1];
    double given, mean;
    if (d->wind_column < 0) return NULL;
    given = column[d->wind_column] - m->signal[d->wind_column]; /* without the internal turbulence */
    mean = d->points > 1 ? fw_slow_wind(m) : given;
    if (mean > d->range.cut_out + d->range.wind_margin) return "The wind exceeds the cut-out wind speed, but the turbine does not shut down by itself.";
    if (d->points > 1 && (mean < lowest - d->range.wind_margin || mean > highest + d->range.wind_margin))
        return "The wind speed, averaged over about a minute, lies outside the operating points.";
    if (d->points == 1 && fabs(given - lowest) > FW_WIND_RANGE * lowest)
        return "The wind speed differs by more than a quarter from that of the only operating point.";
    if (other[0] >= 0 && fabs(column[other[0]]) > FW_LATERAL_RANGE * fabs(given))
        return "The wind direction differs by more than 15 deg from that of the load case.";
    if (other[1] >= 0 && other[2] >= 0 && d->range.rotor_radius * sqrt(column[other[1]] * column[other[1]] + column[other[2]] * column[other[2]]) > FW_GRADIENT_RANGE * fabs(given))
        return "The gradients change the wind speed at the blade tips by more than a half.";
    return NULL;
}

static const char *fw_waves_outside_range(fw_model *m)
{
    const fw_data *d = &m->d;
    if (d->drag.elements && !fw_flow_is_known(m) && fw_waves_differ(m, FW_HULL_HEIGHT_RANGE))
        return "The waves differ too much from those in which the drag of the hull is linearised; export a load case with such waves.";
    if (!d->range.any_sea && fw_waves_differ(m, FW_HEIGHT_RANGE))
        return "The waves differ too much from those in which line drag or other forces are linearised; export a load case with such waves.";
    if (d->drag.elements && !fw_drag_is_quadratic(m) && fw_linear_drag_fails(m))
        return "The linear drag of the hull is wrong by more than a factor of 2 in this motion; set Settings.LinearDrag to 0.";
    return NULL;
}

static const char *fw_motion_outside(fw_model *m)
{
    const fw_range *r = &m->d.range;
    const fw_mooring *t = &m->d.mooring;
    const double *coordinate = m->now.sensed + SENSED_POSITION;
    int k;
    if (fabs(fw_deviation(m, 2)) > r->reach[2] || fabs(fw_deviation(m, 5)) > r->reach[5] || hypot(fw_deviation(m, 3), fw_deviation(m, 4)) > r->reach[3])
        return "A motion has left the range in which the model is nearly linear: a heel or yaw of 15 deg, or a heave of 10 m.";
    if (FW_PEAK_FACTOR * sqrt(fw_rotation_variance(m, 0) + fw_rotation_variance(m, 1)) > r->reach[3]
        || FW_PEAK_FACTOR * sqrt(fw_rotation_variance(m, 2)) > r->reach[5])
        return "Loads can be wrong by tens of per cent, because the standard deviation of heel or yaw exceeds 4 deg; use fowtio simulate.";
    if (fw_has_failure(m, &m->now)) {
        const fw_leg_inputs in = fw_legs_at(m, &m->now);
        return fw_legs_outside(&m->d.legs, &in);
    }
    for (k = 0; k < 2; k++) {
        if (!fw_mooring_is_nonlinear(m)) {
            if (fabs(fw_deviation(m, k)) > r->reach[k])
                return "The linear mooring force errs by more than a quarter at this offset; set Settings.LinearMooring to 0.";
        } else if (fw_cell(t, coordinate, k) < 0.0 || fw_cell(t, coordinate, k) > t->cells) return "The offset has left the table of the moorings.";
    }
    for (k = 0; k < t->lines && fw_mooring_is_nonlinear(m); k++)
        if (fw_mooring_load(t, coordinate, 6 + k) < 0.0) return "A mooring line has become slack.";
    return NULL;
}

static const char *fw_rotor_outside(const fw_model *m)
{
    const fw_data *d = &m->d;
    int k;
    if (!d->has_rotor) return NULL;
    for (k = 0; k < FW_BLADES; k++)
        if (fabs(m->now.flow.deviation[k]) > FW_PITCH_DEVIATION) return "The pitch of a blade differs by more than 6 deg from the mean of the blades.";
    if (fw_extra(m, X_SPEED) > d->range.overspeed) return "The rotor exceeds the speed at which a turbine shuts down.";
    if (!fw_in_table(&d->rotor.torque, m->now.flow.ratio, m->now.flow.pitch)) return "The tip-speed ratio or the blade pitch has left the rotor table.";
    if (m->now.flow.braking == 0.0 && fw_extra(m, X_SPEED) < 0.5 * fw_scheduled(m, d->rotor.speed, 0))
        return "The rotor has less than half the speed of the operating point.";
    return NULL;
}

/* The columns and rates of the present states, inputs and time. */
static const fw_moment *fw_now(fw_model *m)
{
    int k;
    if (m->now_known) return &m->now;
    if (m->all_points) { /* the importer may have changed the states at the same time */
        fw_find_point(m);
        m->v->signal_time = NAN;
    }
    for (k = 0; k < m->d.rows; k++) m->row[k] = NAN;
    fw_sense(m, m->now.sensed);
    fw_gather(m, m->v->time, m->input, &m->now);
    fw_sense_base(m, &m->now);
    fw_react(m, &m->now);
    m->now_known = 1;
    return &m->now;
}

/* After a completed step: add the present rotations to their running statistics. */
static void fw_sample_rotations(fw_model *m)
{
    const fw_range *r = &m->d.range;
    fw_rotations *s = &m->v->rotations;
    double weight;
    int k;
    if (r->row < 0 || !(m->v->time > s->time)) return;
    weight = fmin((m->v->time - s->time) / r->memory, FW_LARGEST_WEIGHT);
    fw_now(m);
    for (k = 0; k < 3; k++) {
        const double change = fw_deviation(m, 3 + k) - s->mean[k];
        s->mean[k] += weight / FW_MEAN_MEMORY * change;
        s->variance[k] += weight * (change * change - s->variance[k]);
    }
    s->measured += weight * (1.0 - s->measured);
    s->time = m->v->time;
}

/* What now lies outside the range that the model was made for; NULL: nothing. */
static const char *fw_outside(fw_model *m)
{
    const char *text;
    if (m->d.range.row < 0) return NULL;
    fw_now(m);
    if ((text = fw_wind_outside(m)) || (text = fw_waves_outside_range(m)) || (text = fw_motion_outside(m))) return text;
    return fw_rotor_outside(m);
}

static double fw_linear_output(fw_model *m, int row)
{
    const double *column = fw_now(m)->column;
    return fw_row(m, row) + fw_direct_row(m, row, column);
}

static int fw_lines_with_drag(const fw_model *m) { return fw_parameter(m, P_LINEAR_DRAG) == 0.0 ? m->d.line_drag.count : 0; }

/* What the quadratic drag of a line adds to tension k. With the changes of all rows, the change of this instead.
   A gain that falls with the amplitude ends at twice the reference amplitude. */
static double fw_line_drag_tension(fw_model *m, int k, const double *change)
{
    const fw_line_drag *g = &m->d.line_drag;
    const int fast = g->row[g->count + k], quadrature = g->row[2 * g->count + k], surplus = g->row[3 * g->count + k];
    const double x = fw_linear_output(m, fast), y = fw_linear_output(m, quadrature), envelope = sqrt(x * x + y * y);
    const double growth = fw_scheduled(m, g->growth, k), slope = growth * fw_scheduled(m, g->inverse_amplitude, k);
    const double gain = fmax(slope * envelope - growth, -fabs(growth));
    if (!change) return gain * x - fw_linear_output(m, surplus);
    return gain * change[fast] - change[surplus] + (gain > -fabs(growth) && envelope > 0.0 ? slope * x * (x * change[fast] + y * change[quadrature]) / envelope : 0.0);
}

/* The root moment BLADE_EDGE or BLADE_FLAP of a rigid blade, counted from 0, from the air, its inertia and its weight. */
static double fw_rigid_root_moment(const fw_model *m, const fw_moment *p, int component, int blade)
{
    const fw_rotor *r = &m->d.rotor;
    const fw_blade *b = &m->d.blade;
    const double speed = fw_extra(m, X_SPEED), azimuth = fw_blade_azimuth(fw_extra(m, X_AZIMUTH), blade);
    const double pitch = p->flow.pitch + p->flow.deviation[blade];
    const double in_plane = p->column[r->column[ROTOR_MOMENT]] / FW_BLADES
                            - b->inertia * p->rate[X_SPEED]
                            + b->weight * cos(b->tilt) * sin(azimuth);
    const double out_of_plane = fw_coefficient(&b->moment, p->flow.ratio, pitch) * p->flow.pressure * r->radius
                                - b->inertia * speed * speed * sin(b->cone)
                                + b->weight * (cos(b->tilt) * sin(b->cone) * cos(azimuth) - sin(b->tilt) * cos(b->cone));
    if (component == BLADE_EDGE) return in_plane * cos(pitch) - out_of_plane * sin(pitch);
    return in_plane * sin(pitch) + out_of_plane * cos(pitch);
}

/* An output in a shutdown, given that of the linear models, whose blades do not turn to feather. */
static double fw_braking_output(const fw_model *m, int row, double linear)
{
    const fw_moment *now = &m->now;
    int k;
    for (k = BLADE_EDGE; k <= BLADE_FLAP; k++)
        if (m->d.blade.row[k] == row) return fw_blend(linear, fw_rigid_root_moment(m, now, k, 0), now->flow.braking);
    return m->d.blade.row[BLADE_PITCH] == row ? now->flow.pitch : linear;
}

/* The root moment BLADE_EDGE or BLADE_FLAP of a blade, counted from 0, with an individual pitch. */
static double fw_root_moment(fw_model *m, int component, int blade)
{
    const int *part = m->d.blade_pitch.part + MULTI_BLADE_PARTS * component;
    const double azimuth = fw_blade_azimuth(fw_extra(m, X_AZIMUTH), blade);
    const double linear = fw_linear_output(m, part[0]) + fw_linear_output(m, part[1]) * cos(azimuth) + fw_linear_output(m, part[2]) * sin(azimuth);
    const double braking = m->now.flow.braking;
    return braking > 0.0 ? fw_blend(linear, fw_rigid_root_moment(m, &m->now, component, blade), braking) : linear;
}

/* One output. Only the rows that the importer asks for are computed. */
static double fw_output(fw_model *m, int row)
{
    const int *blade = m->d.periodic.blade;
    const fw_mooring *t = &m->d.mooring;
    double value = fw_linear_output(m, row);
    int k;
    for (k = 0; k < t->outputs && fw_has_failure(m, &m->now); k++)
        if (t->row[k] == row) {
            const fw_leg_inputs in = fw_legs_at(m, &m->now);
            return fw_leg_output(&m->d.legs, &in, k);
        }
    for (k = 0; k < FW_BLADES * ROOT_MOMENTS && m->d.blade_pitch.row; k++)
        if (m->d.blade_pitch.row[k] == row) return fw_root_moment(m, k % ROOT_MOMENTS, k / ROOT_MOMENTS);
    for (k = 0; k < t->outputs && fw_mooring_is_nonlinear(m); k++)
        if (t->row[k] == row) value += fw_mooring_load(t, m->now.sensed + SENSED_POSITION, 6 + k) - fw_row(m, t->linear_row[6 + k]);
    for (k = 0; k < fw_lines_with_drag(m); k++)
        if (m->d.line_drag.row[k] == row) value += fw_line_drag_tension(m, k, NULL);
    for (k = 0; k < m->d.periodic.blades; k++, blade += 3)
        if (blade[0] == row)
            value += fw_linear_output(m, blade[1]) * cos(fw_extra(m, X_AZIMUTH)) + fw_linear_output(m, blade[2]) * sin(fw_extra(m, X_AZIMUTH));
    return m->now.flow.braking > 0.0 ? fw_braking_output(m, row, value) : value;
}

static void fw_derivatives(fw_model *m, double *out)
{
    const fw_moment *now = fw_now(m);
    int k;
    memset(out, 0, fw_states(m) * sizeof *out);
    for (k = 0; k < m->d.points; k++) {
        const fw_modal *p = m->d.point + k;
        fw_add_drive(p, now->column, p->start, out + p->first);
        fw_add_modes(p, m->state + p->first, out + p->first);
    }
    for (k = 0; k < EXTRAS; k++)
        if (m->d.extra[k] >= 0) out[m->d.modes + (size_t)m->d.extra[k]] = now->rate[k];
    memcpy(out + fw_states(m) - (size_t)m->d.legs.states, now->leg_rate, (size_t)m->d.legs.states * sizeof *out);
}

/* Directional derivatives of a linear model: what small changes of states and inputs do to the state derivatives and outputs. */
static void fw_change(fw_model *m, const double *state, const double *input, double *derivative, double *output)
{
    const fw_data *d = &m->d;
    const fw_modal *p = d->point;
    const fw_mooring *t = &d->mooring;
    const double *position = m->now.sensed + SENSED_POSITION;
    double *column = m->end.column, sensed[SENSORS];
    int k;
    fw_now(m);
    for (k = 0; k < d->rows; k++) output[k] = fw_dot(p->wide, fw_row_of(p, p->c, k), state, p->states);
    for (k = 0; k < SENSORS; k++) sensed[k] = d->sensor[k] < 0 ? 0.0 : output[d->sensor[k]];
    memset(column, 0, (size_t)d->columns * sizeof *column);
    for (k = 0; k < d->variables.inputs; k++) column[d->variables.input_column[k]] += input[k];
    for (k = 0; k < fw_turning_forces(m); k++) { /* the product rule */
        fw_add_lever_moment(m, k, input[d->levers.input[k]], NULL, column);
        fw_add_lever_moment(m, k, fw_point_force(m, m->now.column, k), output, column);
    }
    fw_add_drag_change(m, sensed + SENSED_DRAG, output, column);
    if (fw_elevation_gives_drift(m)) { /* the form is symmetric */
        fw_sense_drift(m);
        fw_add_drift_products(m, output + d->drift.first_row, 2.0, column);
    }
    for (k = 0; k < 6 + t->outputs && fw_mooring_is_nonlinear(m); k++) {
        const double excess = fw_mooring_change(t, position, sensed + SENSED_POSITION, k) - output[t->linear_row[k]];
        if (k < 6) column[t->column[k]] += excess;
        else output[t->row[k - 6]] += excess;
    }
    for (k = 0; k < d->rows; k++) output[k] += fw_direct(p, k, column, m->zero);
    for (k = 0; k < fw_lines_with_drag(m); k++) output[d->line_drag.row[k]] += fw_line_drag_tension(m, k, output);
    memset(derivative, 0, d->modes * sizeof *derivative);
    fw_add_drive(p, column, m->zero, derivative);
    fw_add_modes(p, state, derivative);
}

/* --- the start */

/* After a change of parameters, or of the origin of waves or wind. */
static void fw_renew_signal(fw_model *m)
{
    fw_check_series(m);
    m->v->signal_time = NAN;
    m->now_known = 0;
}

static void fw_defaults(fw_model *m)
{
    const fw_variables *v = &m->d.variables;
    memset(m->v, 0, m->size);
    memcpy(m->input, v->input_start, (size_t)v->inputs * sizeof *m->input);
    memcpy(m->parameter, v->start, (size_t)v->parameters * sizeof *m->parameter);
    m->short_of_memory = 0;
    fw_renew_signal(m);
}

/* The wind speed that the study, the parameters and the present inputs give. */
static double fw_given_wind(const fw_model *m)
{
    const fw_data *d = &m->d;
    double wind;
    int i;
    if (d->wind_column < 0) return 0.0;
    if (fw_wind_is_measured(m)) return m->input[d->measured_input];
    wind = d->column_start[d->wind_column] + fw_parameter(m, P_WIND_OFFSET);
    for (i = 0; i < d->variables.inputs; i++)
        if (d->variables.input_column[i] == d->wind_column) wind += m->input[i];
    return wind;
}

/* Rotor, wake and controller in steady operation; pitch and torque from outside start there too unless they were set. */
static void fw_start_rotor(fw_model *m, double wind)
{
    const fw_data *d = &m->d;
    const fw_rotor *r = &d->rotor;
    const double *low = d->point[m->v->point].start, *high = d->point[fw_last_point(m)].start, speed = fw_scheduled(m, r->speed, 0);
    const double pitch = fw_blend(low[r->column[ROTOR_PITCH]], high[r->column[ROTOR_PITCH]], m->v->weight);
    int i;
    fw_set_extra(m, X_SPEED, speed);
    for (i = 0; i < d->controller.states; i++) m->control[i] = fw_scheduled(m, d->controller.start, i);
    m->v->control_time = m->v->time;
    for (i = 0; i < d->variables.inputs; i++)
        if (d->variables.input_role[i] == INPUT_CONTROL && m->given[i] == 0.0)
            m->input[i] = fw_blend(low[d->variables.input_column[i]], high[d->variables.input_column[i]], m->v->weight);
    wind = fmax(fw_scheduled(m, r->factors, FACTOR_WIND) * wind + fw_scheduled(m, r->factors, FACTOR_OFFSET), FW_MINIMUM_WIND);
    for (i = 0; i < 2 && r->has_wake; i++) fw_set_extra(m, X_WAKE + i, fw_induction(r, speed, wind, pitch) * wind);
}

/* The state at the start: the mean position in the wind of the start, with the initial deviations. */
static void fw_start_state(fw_model *m)
{
    const fw_data *d = &m->d;
    const double wind = fw_given_wind(m);
    int k;
    memset(m->state, 0, fw_states(m) * sizeof *m->state);
    m->v->rotations.time = m->v->time;
    fw_start_gusts(&m->v->gusts, m->v->time, wind);
    for (k = X_WIND; k < X_FILTER + 2; k++) fw_set_extra(m, k, wind);
    fw_find_point(m);
    for (k = 0; k < d->shared; k++) {
        m->shared[k] = fw_blend(d->point[m->v->point].shared_mean[k], d->point[fw_last_point(m)].shared_mean[k], m->v->weight);
        if (k < d->variables.initials) m->shared[k] += m->parameter[d->variables.initial[k]];
    }
    for (k = 0; k < d->points; k++)
        if (m->all_points || (k >= m->v->point && k <= fw_last_point(m))) fw_from_shared(d->point + k, m->shared, m->state + d->point[k].first);
    if (d->has_rotor) fw_start_rotor(m, wind);
    memcpy(m->previous, m->input, (size_t)d->variables.inputs * sizeof *m->previous);
    m->v->drive_known = 0;
    fw_renew_signal(m);
}

#endif
