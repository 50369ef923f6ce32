/* Moorings whose lines can fail, as the sum of their legs; see model/fowtio_model/state_space/leg_tables.py and model/fowtio_model/mooring/one_mode.py. */
#ifndef FOWTIO_LEGS_H
#define FOWTIO_LEGS_H

#include "mooring.h"

#define FW_MAX_LEGS 1000
#define FW_LEG_DAMPING 0.05 /* damping ratio of the spring of a mode, which keeps explicit steps stable where drag vanishes */

enum { LEG_UNKNOWN = -2, LEG_LOST }; /* in place of a table */
enum { LEG_TENSION, LEG_VELOCITY, LEG_ROPE, LEG_STATES };
/* The values of a table: force and moment, the coefficients of the mode, and then those of each line. */
enum { LEG_SPRING = 6, LEG_MASS, LEG_DRAG, LEG_ROPE_SPRING, LEG_RELAXATION, LEG_VALUES };
enum { LINE_TENSION, LINE_FORCE = LINE_TENSION + 2, LINE_SHARE = LINE_FORCE + 3, LINE_VALUES = LINE_SHARE + 2 };

typedef struct {
    int upright, is_slack_below;
    const int *count;       /* (6) nodes of each coordinate */
    const double *node[6], *anchor, *fairlead, *steady, *values;
    double azimuth;
} fw_leg_table;

typedef struct {
    int count, lines, states, width; /* count: of the legs; width: the values at a node */
    const int *intact, *successor;   /* (legs), (tables, lines): indices of tables */
    const int *leg, *place, *column; /* (lines); column: 1 once the line has failed */
    const int *dynamic_row;          /* (6) the forces of the line dynamics that the linear systems contain */
    const double *carried, *origin, *to_position;
    fw_leg_table *table;
} fw_legs;

/* All that the loads of the legs depend on. */
typedef struct {
    double position[6];
    const double *velocity, *column, *state;
} fw_leg_inputs;

/* One leg at one position of the platform. */
typedef struct {
    const fw_leg_table *table;
    int is_inside, cell[6];
    double weight[6];         /* of the upper node of each cell */
    double cosine, sine;      /* of its turn about the anchor */
    double arm[3];            /* of the fairlead */
    double value[LEG_VALUES]; /* force and moment are in fixed axes */
    double pull, speed;       /* the size of the force, and the velocity of the fairlead against it */
    double spring_force, dynamic_force;
} fw_leg;

static void fw_load_leg_table(fw_file *f, const char *group, int width, fw_leg_table *t)
{
    char name[sizeof(fw_record)];
    const int rows = fw_length(f, fw_name(name, group, "values"), 0, 1);
    const double *nodes;
    double product = 1.0;
    int sum = 0, k;
    t->values = fw_array(f, name, 2, rows, width);
    t->count = fw_indices(f, fw_name(name, group, "counts"), 6, 1, 1000);
    t->upright = fw_index(f, fw_name(name, group, "upright"), 0, 2);
    t->is_slack_below = fw_index(f, fw_name(name, group, "slack_below"), 0, 2);
    t->anchor = fw_array(f, fw_name(name, group, "anchor"), 1, 3);
    t->fairlead = fw_array(f, fw_name(name, group, "fairlead"), 1, 3);
    t->steady = fw_array(f, fw_name(name, group, "steady"), 1, 6);
    t->azimuth = fw_real(f, fw_name(name, group, "azimuth"));
    if (f->problem[0]) return;
    for (k = 0; k < 6; k++) sum += t->count[k], product *= t->count[k];
    if (product != rows) fw_fail(f, "%s has other nodes than values", group);
    nodes = fw_array(f, fw_name(name, group, "nodes"), 1, sum);
    for (k = 0; k < 6 && nodes; nodes += t->count[k++]) t->node[k] = nodes;
}

static void fw_load_legs(fw_file *f, int columns, int rows, int extras, const fw_mooring *intact, fw_legs *l)
{
    const int tables = fw_length(f, "legs.successor", 0, 1) / (intact->lines ? intact->lines : 1);
    char group[24];
    int k;
    l->lines = intact->lines;
    l->count = fw_length(f, "legs.intact", 0, 1);
    l->width = fw_length(f, "legs.table0.values", 1, LEG_VALUES + LINE_VALUES);
    if (!l->lines || intact->outputs != 5 * l->lines || l->count > FW_MAX_LEGS || tables > 100 * FW_MAX_LEGS) fw_fail(f, "its legs do not suit its moorings");
    if (f->problem[0]) return;
    l->states = LEG_STATES * l->count * fw_index(f, "legs.is_dynamic", 0, LEG_STATES * l->count <= extras ? 2 : 1);
    l->intact = fw_indices(f, "legs.intact", l->count, 0, tables);
    l->successor = fw_indices(f, "legs.successor", tables * l->lines, LEG_UNKNOWN, tables);
    l->leg = fw_indices(f, "legs.leg", l->lines, LEG_LOST, l->count);
    l->place = fw_indices(f, "legs.place", l->lines, 0, (l->width - LEG_VALUES) / LINE_VALUES);
    l->column = fw_indices(f, "legs.column", l->lines, 0, columns);
    l->dynamic_row = fw_indices(f, "legs.dynamic_row", 6, 0, rows);
    l->carried = fw_array(f, "legs.carried", 1, 6);
    l->origin = fw_array(f, "legs.origin", 1, 6);
    l->to_position = fw_array(f, "legs.to_position", 2, 6, 6);
    l->table = fw_allocate(f, (size_t)tables, sizeof *l->table);
    for (k = 0; k < tables && !f->problem[0]; k++) fw_load_leg_table(f, fw_numbered(group, "legs.table", k), l->width, l->table + k);
}

static int fw_any_line_failed(const fw_legs *l, const double *column)
{
    int k;
    for (k = 0; k < l->lines; k++)
        if (column[l->column[k]] != 0.0) return 1;
    return 0;
}

/* The index of the table of a leg after all failures, or LEG_LOST. A damage without a table keeps the last one, and clears `is_known`. */
static int fw_table_of_leg(const fw_legs *l, const double *column, int leg, int *is_known)
{
    int table = l->intact[leg], k;
    *is_known = 1;
    for (k = 0; k < l->lines && table != LEG_LOST; k++) {
        const int next = column[l->column[k]] != 0.0 ? l->successor[table * l->lines + k] : table;
        if (next == LEG_UNKNOWN) *is_known = 0;
        else table = next;
    }
    return table;
}

/* `coordinate` has those of the table of the intact moorings. */
static fw_leg_inputs fw_inputs_of_legs(const fw_legs *l, const double *coordinate, const double *velocity, const double *column, const double *state)
{
    fw_leg_inputs in;
    int i;
    for (i = 0; i < 6; i++) in.position[i] = l->origin[i] + fw_dot6(l->to_position + 6 * i, coordinate);
    in.velocity = velocity, in.column = column, in.state = state;
    return in;
}

static void fw_cross(const double *a, const double *b, double *product)
{
    int i;
    for (i = 0; i < 3; i++) product[i] = a[(i + 1) % 3] * b[(i + 2) % 3] - a[(i + 2) % 3] * b[(i + 1) % 3];
}

static void fw_turn_about_z(double cosine, double sine, double *vector)
{
    const double x = vector[0], y = vector[1];
    vector[0] = cosine * x - sine * y, vector[1] = sine * x + cosine * y;
}

/* A vector of the platform in fixed axes, by Rodrigues' formula; see attitude in model/fowtio_model/conventions.py. */
static void fw_in_fixed_axes(const double *angle, const double *vector, double *out)
{
    const double tilt[3] = {angle[0], angle[1], 0.0}, size = fmax(hypot(angle[0], angle[1]), 1e-6);
    double once[3], twice[3];
    int i;
    memcpy(out, vector, 3 * sizeof *out);
    fw_turn_about_z(cos(angle[2]), sin(angle[2]), out);
    fw_cross(tilt, out, once);
    fw_cross(tilt, once, twice);
    for (i = 0; i < 3; i++) out[i] += sin(size) / size * once[i] + (1.0 - cos(size)) / (size * size) * twice[i];
}

/* Find the cell of a position of the platform; see LegFrame. */
static void fw_locate_leg(const double *position, fw_leg *g)
{
    const fw_leg_table *t = g->table;
    double chord[3], x[6], span;
    int i;
    fw_in_fixed_axes(position + 3, t->fairlead, g->arm);
    for (i = 0; i < 3; i++) chord[i] = position[i] + g->arm[i] - t->anchor[i];
    fw_turn_about_z(cos(t->azimuth), -sin(t->azimuth), chord);
    span = hypot(chord[0], chord[1]);
    x[0] = hypot(span, chord[2]), x[1] = t->upright ? span : chord[2], x[2] = atan2(chord[1], chord[0]);
    g->cosine = cos(x[2]), g->sine = sin(x[2]);
    x[3] = position[3], x[4] = position[4], x[5] = position[5] - x[2];
    fw_turn_about_z(g->cosine, -g->sine, x + 3);
    for (i = 0; i < 6; i++) {
        const double first = t->node[i][0], last = t->node[i][t->count[i] - 1];
        const int may_be_lower = i == 0 ? t->is_slack_below : i == 1 && t->upright;
        g->cell[i] = fw_between(t->node[i], t->count[i], x[i], g->weight + i);
        if (t->count[i] == 1) continue;
        if (x[i] > last || (x[i] < first && !may_be_lower)) g->is_inside = 0;
        if (i == 0 && x[i] > last) g->weight[i] += (x[i] - last) / (last - t->node[i][g->cell[i]]); /* a taut line goes on stretching */
    }
}

/* Add `count` values from `first` on, linearly interpolated along the coordinates from `axis` on. `node` is the index in the earlier ones. */
static void fw_add_leg_values(const fw_leg *g, int width, int axis, size_t node, double weight, int first, int count, double *value)
{
    int k;
    if (weight == 0.0) return;
    if (axis == 6) {
        for (k = 0; k < count; k++) value[k] += weight * g->table->values[node * (size_t)width + (size_t)(first + k)];
        return;
    }
    node = node * (size_t)g->table->count[axis] + (size_t)g->cell[axis];
    fw_add_leg_values(g, width, axis + 1, node, weight * (1.0 - g->weight[axis]), first, count, value);
    if (g->table->count[axis] > 1) fw_add_leg_values(g, width, axis + 1, node + 1, weight * g->weight[axis], first, count, value);
}

/* Solve one leg; 0 if it is lost. */
static int fw_solve_leg(const fw_legs *l, const fw_leg_inputs *in, int leg, fw_leg *g)
{
    const int table = fw_table_of_leg(l, in->column, leg, &g->is_inside);
    double *value = g->value, turning[3];
    int i;
    if (table == LEG_LOST) return 0;
    g->table = l->table + table;
    fw_locate_leg(in->position, g);
    memset(value, 0, sizeof g->value);
    fw_add_leg_values(g, l->width, 0, 0, 1.0, 0, LEG_VALUES, value);
    fw_turn_about_z(g->cosine, g->sine, value);
    fw_turn_about_z(g->cosine, g->sine, value + 3);
    for (i = LEG_SPRING; i < LEG_VALUES; i++) value[i] = fmax(value[i], 0.0); /* beyond the table */
    g->pull = hypot(hypot(value[0], value[1]), value[2]);
    g->speed = g->spring_force = g->dynamic_force = 0.0;
    if (l->states && g->pull > 0.0) {
        const double *state = in->state + LEG_STATES * leg, dashpot = 2.0 * FW_LEG_DAMPING * sqrt(value[LEG_SPRING] * value[LEG_MASS]);
        fw_cross(in->velocity + 3, g->arm, turning);
        for (i = 0; i < 3; i++) g->speed -= (in->velocity[i] + turning[i]) * value[i] / g->pull;
        g->spring_force = fmax(state[LEG_TENSION] + dashpot * (g->speed - state[LEG_VELOCITY]), -g->pull); /* a line cannot push */
        g->dynamic_force = fmax(g->spring_force + state[LEG_ROPE], -g->pull);
    }
    return 1;
}

/* The rates of the states of a leg; see LegMode. */
static void fw_leg_rates(const fw_leg *g, const double *state, double *rate)
{
    const double *value = g->value, velocity = state[LEG_VELOCITY];
    if (!(value[LEG_MASS] > 0.0)) return;
    rate[LEG_TENSION] = value[LEG_SPRING] * (g->speed - velocity);
    rate[LEG_VELOCITY] = (g->spring_force - value[LEG_DRAG] * fabs(velocity) * velocity) / value[LEG_MASS];
    rate[LEG_ROPE] = value[LEG_ROPE_SPRING] * g->speed - value[LEG_RELAXATION] * state[LEG_ROPE];
}

/* The force (6) of all legs on the platform, and the rates of their states. */
static void fw_leg_forces(const fw_legs *l, const fw_leg_inputs *in, double *force, double *rate)
{
    fw_leg g;
    double load[6], moment[3];
    int k, i;
    memcpy(force, l->carried, 6 * sizeof *force);
    memset(rate, 0, (size_t)l->states * sizeof *rate);
    for (k = 0; k < l->count; k++) {
        if (!fw_solve_leg(l, in, k, &g)) continue;
        for (i = 0; i < 6; i++) load[i] = g.value[i] * (g.pull > 0.0 ? 1.0 + g.dynamic_force / g.pull : 1.0) + g.table->steady[i];
        fw_cross(g.arm, load, moment);
        for (i = 0; i < 3; i++) force[i] += load[i], force[3 + i] += load[3 + i] + moment[i];
        if (l->states) fw_leg_rates(&g, in->state + LEG_STATES * k, rate + LEG_STATES * k);
    }
}

/* Output k of the moorings: the tensions at all fairleads, those at all anchors, and the three static forces on each fairlead. */
static double fw_leg_output(const fw_legs *l, const fw_leg_inputs *in, int k)
{
    const int is_tension = k < 2 * l->lines, line = is_tension ? k % l->lines : (k - 2 * l->lines) / 3;
    double value[LINE_VALUES] = {0};
    fw_leg g;
    if (l->leg[line] == LEG_LOST || !fw_solve_leg(l, in, l->leg[line], &g)) return 0.0;
    fw_add_leg_values(&g, l->width, 0, 0, 1.0, LEG_VALUES + LINE_VALUES * l->place[line], LINE_VALUES, value);
    if (is_tension) return fmax(value[LINE_TENSION + k / l->lines] + value[LINE_SHARE + k / l->lines] * g.dynamic_force, 0.0);
    fw_turn_about_z(g.cosine, g.sine, value + LINE_FORCE);
    return value[LINE_FORCE + (k - 2 * l->lines) % 3];
}

/* What lies outside the range of the legs; NULL: nothing. */
static const char *fw_legs_outside(const fw_legs *l, const fw_leg_inputs *in)
{
    fw_leg g;
    int holding = 0, is_known, k;
    for (k = 0; k < l->count; k++) {
        fw_table_of_leg(l, in->column, k, &is_known);
        if (!is_known) return "The FMU ignores a failure, because too many lines of one leg have failed.";
        if (!fw_solve_leg(l, in, k, &g)) continue;
        if (!g.is_inside) return "After the failure, the floater has drifted or turned beyond the table of a remaining line.";
        holding++;
    }
    return holding ? NULL : "All mooring lines have failed, and the floater drifts free.";
}

#endif
