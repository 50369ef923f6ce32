/* All numbers of one model, as fowtio/export/fmu/runtime/arrays.py writes them, and their checks. Parts that a model lacks stay zero. */
#ifndef FOWTIO_MODEL_H
#define FOWTIO_MODEL_H

#include "blade_pitch.h"
#include "controller.h"
#include "drag.h"
#include "gusts.h"
#include "legs.h"
#include "modal.h"
#include "mooring.h"
#include "sea.h"

#define FW_MAX_POINTS 1000

enum { V_TIME, V_INPUT, V_PARAMETER, V_INTEGER, V_CONSTANT, V_OUTPUT, V_STATE, V_DERIVATIVE, V_KINDS };
enum { INPUT_PLAIN, INPUT_WAVE, INPUT_WIND, INPUT_CONTROL, INPUT_ELEVATION, INPUT_MODE, INPUT_COMMAND, INPUT_FAILURE, INPUT_ROLES };
/* Rows that the nonlinear parts read within a step. Only a prescribed motion gives them a direct term. */
enum {
    SENSED_WIND, SENSED_VELOCITY, SENSED_PITCH_RATE, SENSED_SLIP,
    SENSED_DRAG,                         /* the platform's velocities */
    SENSED_POSITION = SENSED_DRAG + 6,   /* the coordinates of the table of the moorings */
    SENSED_SPRING = SENSED_POSITION + 6, /* the linearised forces of the moorings */
    SENSORS = SENSED_SPRING + 6
};
/* States after the modes of all points. */
enum { X_WIND, X_FILTER, X_SPEED = X_FILTER + 2, X_AZIMUTH, X_WAKE, EXTRAS = X_WAKE + 2 };
enum { P_INTERPOLATION, P_WIND_OFFSET, P_INTENSITY, P_GRADIENT, P_GUSTS, P_WIND_SEED, P_PERIODIC, P_LINEAR_DRAG, P_LINEAR_MOORING, P_DRIFT, P_NAMED };

/* The FMI variables. Integers are stored among the parameters. */
typedef struct {
    int count, inputs, parameters, initials;
    const int *kind, *index, *input_column, *input_role, *tunable, *initial;
    const int *named; /* the parameters P_...; -1 for one that is missing */
    const double *input_start, *start, *low, *high, *constant;
} fw_variables;

/* See DriftForm in model/fowtio_model/state_space/wave_drift.py. */
typedef struct {
    int signals, first_row;
    const int *column;
    const double *form; /* (6, signals, signals) */
} fw_drift;

/* See lever_outputs in model/fowtio_model/state_space/ports.py. */
typedef struct {
    int forces;              /* three for each point */
    const int *input, *row;  /* (forces): each force, and the change of its arm along the same axis */
    const int *column;       /* (3): the moments on the platform */
} fw_levers;

/* See ValidRange in fowtio/export/fmu/tables.py. */
typedef struct {
    int row, any_sea;       /* row: that of the status, or -1 for a model without one */
    const int *deviation;   /* (6) rows */
    const int *wind_column; /* the lateral wind, and the vertical and the lateral gradient; -1 without wind */
    const double *reach;    /* (6) */
    const double *rotation_std; /* (3) */
    double wave_height, memory, cut_out, wind_margin, overspeed, rotor_radius;
} fw_range;

/* See LineDrag in model/fowtio_model/state_space/line_drag.py. */
typedef struct {
    int count;
    const int *row;                           /* (4, count): tensions, their fast parts, the quadratures of these, and the surpluses */
    const double *growth, *inverse_amplitude; /* (count, points) */
} fw_line_drag;

typedef struct {
    int harmonics, columns, blades;
    const int *column, *order, *blade; /* blade: (blades, 3) rows */
    const double *amplitude, *speed;   /* (points, harmonics, columns, 2); (points) */
} fw_periodic;

typedef struct {
    int points, columns, rows, shared, linear, has_rotor;
    size_t modes, extras;
    const int *extra, *sensor; /* positions of X_... after the modes, and rows of SENSED_...; -1 for one that is missing */
    int wind_column, measured_input;
    double part, period, wind_memory;
    const double *wind_speed, *column_start, *wind_filter; /* wind_filter: (3, points) */
    double gust_interval;
    const double *class_std, *gust_share; /* (2) and (2, points); see TurbulenceTable in fowtio/export/fmu/tables.py */
    fw_modal *point;
    fw_noise *turbulence, sea_noise;
    fw_variables variables;
    fw_sea sea;
    fw_drag drag;
    fw_morison morison;
    fw_drift drift;
    fw_levers levers;
    fw_mooring mooring;
    fw_legs legs;
    fw_line_drag line_drag;
    fw_periodic periodic;
    fw_rotor rotor;
    fw_blade blade;
    fw_blade_pitch blade_pitch;
    fw_controller controller;
    fw_range range;
} fw_data;

static void fw_load_points(fw_file *f, fw_data *d)
{
    char group[24];
    int k;
    d->points = fw_length(f, "wind_speed", 0, 1);
    d->wind_speed = fw_array(f, "wind_speed", 1, d->points);
    d->columns = fw_length(f, "column_start", 0, 0);
    d->column_start = fw_array(f, "column_start", 1, d->columns);
    d->rows = fw_length(f, "point0.mean", 0, 0);
    d->shared = fw_length(f, "point0.shared_mean", 0, 0);
    if (d->points > FW_MAX_POINTS) fw_fail(f, "it has too many operating points");
    d->point = fw_allocate(f, (size_t)d->points, sizeof *d->point);
    for (k = 0; k < d->points && !f->problem[0]; k++) {
        fw_load_modal(f, fw_numbered(group, "point", k), d->columns, d->rows, d->shared, SENSORS, d->point + k);
        d->point[k].first = d->modes;
        d->modes += (size_t)d->point[k].states;
    }
    d->sensor = fw_indices(f, "sensor", SENSORS, -1, d->rows);
    d->extras = (size_t)fw_index(f, "extras", 0, EXTRAS + LEG_STATES * FW_MAX_LEGS + 1);
    d->extra = fw_indices(f, "extra", EXTRAS, -1, (int)d->extras);
    d->linear = fw_index(f, "linear", 0, d->points == 1 && !d->extras ? 2 : 1);
}

static void fw_load_variables(fw_file *f, const fw_data *d, fw_variables *v)
{
    const int constants = fw_length(f, "constant", 0, 0), states = (int)(d->modes + d->extras);
    int k;
    v->constant = fw_array(f, "constant", 1, constants);
    v->inputs = fw_length(f, "input.start", 0, 0);
    v->input_start = fw_array(f, "input.start", 1, v->inputs);
    v->input_column = fw_indices(f, "input.column", v->inputs, 0, d->columns);
    v->input_role = fw_indices(f, "input.role", v->inputs, 0, INPUT_ROLES);
    v->parameters = fw_length(f, "parameter.start", 0, 0);
    v->start = fw_array(f, "parameter.start", 1, v->parameters);
    v->low = fw_array(f, "parameter.low", 1, v->parameters);
    v->high = fw_array(f, "parameter.high", 1, v->parameters);
    v->tunable = fw_indices(f, "parameter.tunable", v->parameters, 0, 2);
    v->named = fw_indices(f, "parameter.named", P_NAMED, -1, v->parameters);
    v->initials = fw_length(f, "parameter.initial", 0, 0);
    v->initial = fw_indices(f, "parameter.initial", v->initials, 0, v->parameters);
    if (v->initials > d->shared) fw_fail(f, "it has more initial values than shared states");
    v->count = fw_length(f, "variable.kind", 0, 0);
    v->kind = fw_indices(f, "variable.kind", v->count, 0, V_KINDS);
    v->index = fw_indices(f, "variable.index", v->count, 0, INT32_MAX);
    for (k = 0; k < v->count && !f->problem[0]; k++) {
        const int end[V_KINDS] = {1, v->inputs, v->parameters, v->parameters, constants, d->rows, states, states}, i = v->index[k];
        if (i >= end[v->kind[k]]) fw_fail(f, "variable %d has no value", k);
        else if (v->kind[k] == V_INTEGER && (v->low[i] < 0.0 || v->high[i] > FW_MAX_SEED)) fw_fail(f, "integer %d has wrong limits", k);
    }
    for (k = 0; k < v->parameters && !f->problem[0]; k++)
        if (v->start[k] < v->low[k] || v->start[k] > v->high[k]) fw_fail(f, "parameter %d starts outside its limits", k);
}

static void fw_load_drift(fw_file *f, const fw_data *d, fw_drift *q)
{
    q->signals = fw_length(f, "drift.form", 1, 1);
    q->form = fw_array(f, "drift.form", 3, 6, q->signals, q->signals);
    q->first_row = fw_index(f, "drift.first_row", 0, d->rows - q->signals + 1);
    q->column = fw_indices(f, "drift.column", 6, 0, d->columns);
}

static void fw_load_levers(fw_file *f, const fw_data *d, fw_levers *l)
{
    l->forces = fw_length(f, "lever.row", 0, 3) / 3 * 3;
    l->input = fw_indices(f, "lever.input", l->forces, 0, d->variables.inputs);
    l->row = fw_indices(f, "lever.row", l->forces, 0, d->rows);
    l->column = fw_indices(f, "lever.column", 3, 0, d->columns);
}

static void fw_load_range(fw_file *f, const fw_data *d, fw_range *r)
{
    r->row = fw_index(f, "range.row", 0, d->rows);
    r->any_sea = fw_index(f, "range.any_sea", 0, 2);
    r->reach = fw_array(f, "range.reach", 1, 6);
    r->deviation = fw_indices(f, "range.deviation", 6, 0, d->rows);
    r->wind_column = fw_indices(f, "range.wind_column", 3, -1, d->columns);
    r->rotation_std = fw_array(f, "range.rotation_std", 1, 3);
    r->wave_height = fw_real(f, "range.wave_height");
    r->memory = fw_real(f, "range.memory");
    r->cut_out = fw_real(f, "range.cut_out");
    r->wind_margin = fw_real(f, "range.wind_margin");
    r->overspeed = fw_real(f, "range.overspeed");
    r->rotor_radius = fw_real(f, "range.rotor_radius");
}

static void fw_load_line_drag(fw_file *f, const fw_data *d, fw_line_drag *g)
{
    g->count = fw_length(f, "line_drag.growth", 0, 0);
    g->growth = fw_array(f, "line_drag.growth", 2, g->count, d->points);
    g->inverse_amplitude = fw_array(f, "line_drag.inverse_amplitude", 2, g->count, d->points);
    g->row = fw_indices(f, "line_drag.row", 4 * g->count, 0, d->rows);
}

static void fw_load_periodic(fw_file *f, const fw_data *d, fw_periodic *p)
{
    p->harmonics = fw_length(f, "periodic.order", 0, 0);
    p->order = fw_indices(f, "periodic.order", p->harmonics, 0, 1000);
    p->columns = fw_length(f, "periodic.column", 0, 0);
    p->column = fw_indices(f, "periodic.column", p->columns, 0, d->columns);
    p->amplitude = fw_array(f, "periodic.amplitude", 4, d->points, p->harmonics, p->columns, 2);
    p->speed = fw_array(f, "periodic.speed", 1, d->points);
    p->blades = fw_length(f, "periodic.blade", 0, 0) / 3;
    p->blade = fw_indices(f, "periodic.blade", 3 * p->blades, 0, d->rows);
}

static void fw_load_wind(fw_file *f, fw_data *d)
{
    char group[24];
    int k;
    d->wind_column = fw_index(f, "wind.column", -1, d->columns);
    d->wind_memory = fw_real(f, "wind.memory");
    if (fw_find_record(f, "wind.filter")) {
        d->wind_filter = fw_array(f, "wind.filter", 2, 3, d->points);
        d->measured_input = fw_index(f, "wind.measured", 0, d->variables.inputs);
    }
    if (!fw_find_record(f, "turbulence0.factor")) return;
    d->class_std = fw_array(f, "wind.class_std", 1, 2);
    d->gust_share = fw_array(f, "wind.gust_share", 2, 2, d->points);
    d->gust_interval = fw_number(f, "wind.gust_interval", 1e-3, 1e3);
    d->turbulence = fw_allocate(f, (size_t)d->points, sizeof *d->turbulence);
    for (k = 0; k < d->points && !f->problem[0]; k++) fw_load_noise(f, fw_numbered(group, "turbulence", k), d->columns, d->turbulence + k);
}

/* Read the model from an open file; 0 and the file's `problem` when its arrays do not fit together. */
static int fw_load(fw_file *f, fw_data *d)
{
    fw_load_points(f, d);
    if (!f->problem[0]) fw_load_variables(f, d, &d->variables);
    if (f->problem[0]) return 0;
    d->part = fw_number(f, "part", 1e-4, 1e3);
    d->period = fw_number(f, "period", 1.0, 1e6);
    fw_load_wind(f, d);
    if (fw_find_record(f, "sea.force")) fw_load_sea(f, d->columns, d->variables.parameters, &d->sea);
    if (fw_find_record(f, "sea_noise.factor")) fw_load_noise(f, "sea_noise", d->columns, &d->sea_noise);
    if (fw_find_record(f, "drag.motion")) fw_load_drag(f, d->columns, d->rows, d->points, &d->drag);
    if (fw_find_record(f, "morison.profile")) fw_load_morison(f, d->columns, &d->sea, &d->drag, &d->morison);
    if (fw_find_record(f, "drift.form")) fw_load_drift(f, d, &d->drift);
    if (fw_find_record(f, "lever.row")) fw_load_levers(f, d, &d->levers);
    if (fw_find_record(f, "mooring.table")) fw_load_mooring(f, d->columns, d->rows, &d->mooring);
    if (fw_find_record(f, "legs.intact")) fw_load_legs(f, d->columns, d->rows, (int)d->extras, &d->mooring, &d->legs);
    if (fw_find_record(f, "line_drag.growth")) fw_load_line_drag(f, d, &d->line_drag);
    if (fw_find_record(f, "periodic.order")) fw_load_periodic(f, d, &d->periodic);
    d->has_rotor = fw_find_record(f, "rotor.column") != NULL;
    if (d->has_rotor) fw_load_rotor(f, d->columns, d->points, &d->rotor);
    if (d->has_rotor && fw_find_record(f, "blade.row")) fw_load_blade(f, d->rows, &d->blade);
    if (d->has_rotor && fw_find_record(f, "blade_pitch.row")) fw_load_blade_pitch(f, d->columns, d->rows, d->points, &d->blade_pitch);
    if (d->has_rotor && fw_find_record(f, "control.start")) fw_load_controller(f, d->columns, d->points, &d->controller);
    d->range.row = -1;
    if (fw_find_record(f, "range.row")) fw_load_range(f, d, &d->range);
    return !f->problem[0];
}

#endif
