/* The nonlinear rotor: coefficients, dynamic inflow and drivetrain; see FmuRotor in fowtio/export/fmu/tables.py. */
#ifndef FOWTIO_ROTOR_H
#define FOWTIO_ROTOR_H

#include "series.h"

#define FW_MINIMUM_WIND 0.5 /* m/s; keeps the tip-speed ratio finite */
#define FW_WAKE_ITERATIONS 3
#define FW_BRAKING_BEGINS 0.02 /* negative torque coefficients; power production has up to +0.07 */
#define FW_BRAKING_FULL 0.06
#define FW_BLADES 3 /* other rotors have no outputs of root moments */

/* One quantity on a uniform grid of tip-speed ratio and blade pitch. */
typedef struct {
    int ratios, pitches;
    const double *grid, *value; /* grid: first value and step of the ratio, then of the pitch */
} fw_table;

enum { ROTOR_SPEED, ROTOR_PITCH, ROTOR_TORQUE, ROTOR_POWER, ROTOR_THRUST, ROTOR_MOMENT, ROTOR_GENERATOR, ROTOR_AZIMUTH, ROTOR_COLUMNS };
enum { FACTOR_WIND, FACTOR_THRUST, FACTOR_OFFSET, FACTORS };

typedef struct {
    const int *column;
    int sensed_column; /* receives the wind speed of the rotor's motion; -1 without */
    fw_table thrust, torque, induction;
    const double *factors, *speed; /* (FACTORS, points); (points) */
    double radius, pressure_area, inertia, gear_ratio, torque_ratio, efficiency;
    int has_wake;
    double wake_time, wake_ratio, wake_feedthrough;
} fw_rotor;

enum { BLADE_EDGE, BLADE_FLAP, BLADE_PITCH, BLADE_ROWS };

/* See RigidBlade in model/fowtio_model/turbine/control/stopping.py. */
typedef struct {
    const int *row; /* outputs BLADE_...; -1 for one that is missing */
    fw_table moment;
    double inertia, weight, tilt, cone;
} fw_blade;

/* The condition in which the rotor's tables were read. */
typedef struct {
    double ratio, pitch, pressure;
    double braking;              /* see fw_braking */
    double deviation[FW_BLADES]; /* of each blade's pitch from `pitch` */
} fw_rotor_flow;

static void fw_load_table(fw_file *f, const char *group, fw_table *t)
{
    char name[sizeof(fw_record)];
    t->ratios = fw_length(f, group, 0, 2);
    t->pitches = fw_length(f, group, 1, 2);
    t->value = fw_array(f, group, 2, t->ratios, t->pitches);
    t->grid = fw_array(f, fw_name(name, group, "grid"), 1, 4);
}

static void fw_load_rotor(fw_file *f, int columns, int points, fw_rotor *r)
{
    r->column = fw_indices(f, "rotor.column", ROTOR_COLUMNS, 0, columns);
    r->sensed_column = fw_index(f, "rotor.sensed_column", -1, columns);
    fw_load_table(f, "rotor.thrust", &r->thrust);
    fw_load_table(f, "rotor.torque", &r->torque);
    r->factors = fw_array(f, "rotor.factors", 2, FACTORS, points);
    r->speed = fw_array(f, "rotor.speed", 1, points);
    r->radius = fw_real(f, "rotor.radius");
    r->pressure_area = fw_real(f, "rotor.pressure_area");
    r->inertia = fw_real(f, "rotor.inertia");
    r->gear_ratio = fw_real(f, "rotor.gear_ratio");
    r->torque_ratio = fw_real(f, "rotor.torque_ratio");
    r->efficiency = fw_real(f, "rotor.efficiency");
    r->has_wake = fw_find_record(f, "wake.induction") != NULL;
    if (!r->has_wake) return;
    fw_load_table(f, "wake.induction", &r->induction);
    r->wake_time = fw_real(f, "wake.time_constant");
    r->wake_ratio = fw_real(f, "wake.ratio");
    r->wake_feedthrough = fw_real(f, "wake.feedthrough");
}

static void fw_load_blade(fw_file *f, int rows, fw_blade *b)
{
    b->row = fw_indices(f, "blade.row", BLADE_ROWS, -1, rows);
    fw_load_table(f, "blade.moment", &b->moment);
    b->inertia = fw_real(f, "blade.inertia");
    b->weight = fw_real(f, "blade.weight");
    b->tilt = fw_real(f, "blade.tilt");
    b->cone = fw_real(f, "blade.cone");
}

/* Bilinear within the grid, and constant beyond it. */
static double fw_coefficient(const fw_table *t, double ratio, double pitch)
{
    double x = fw_clip((ratio - t->grid[0]) / t->grid[1], 0.0, t->ratios - 1.000001);
    double y = fw_clip((pitch - t->grid[2]) / t->grid[3], 0.0, t->pitches - 1.000001);
    const double *low = t->value + (size_t)x * (size_t)t->pitches + (size_t)y, *high = low + t->pitches;
    x -= (int)x;
    y -= (int)y;
    return fw_blend(fw_blend(low[0], low[1], y), fw_blend(high[0], high[1], y), x);
}

/* Whether a table has a value. The margin of half a cell is for a blade pitch that rests on its edge. */
static int fw_in_table(const fw_table *t, double ratio, double pitch)
{
    const double x = (ratio - t->grid[0]) / t->grid[1], y = (pitch - t->grid[2]) / t->grid[3];
    return x > -0.5 && x < t->ratios - 0.5 && y > -0.5 && y < t->pitches - 0.5;
}

/* From 0 in power production to 1 in a shutdown: how hard a blade pitch would brake the rotor at its operating speed. */
static double fw_braking(const fw_rotor *r, double operating_speed, double wind, double pitch)
{
    const double torque = fw_coefficient(&r->torque, operating_speed * r->radius / wind, pitch);
    return fw_clip((-torque - FW_BRAKING_BEGINS) / (FW_BRAKING_FULL - FW_BRAKING_BEGINS), 0.0, 1.0);
}

static double fw_induction(const fw_rotor *r, double speed, double wind, double pitch)
{
    return fw_coefficient(&r->induction, speed * r->radius / wind, pitch);
}

/* The wind speed that gives the same loads in an equilibrium wake, and the rates of the two states of Oye's dynamic inflow.
   This is the continuous form of _advance_wake in model/fowtio_model/turbine/control/time_step.py. */
static double fw_equivalent_wind(const fw_rotor *r, double speed, double wind, double pitch, const double *wake, double *rate)
{
    const double induction = fw_induction(r, speed, wind, pitch), induced = induction * wind;
    const double lag = r->wake_time > 0.0 ? r->wake_time : 1.1 / (1.0 - 1.3 * fw_clip(induction, 0.0, 0.5)) * r->radius / wind;
    double equivalent = wind;
    int k;
    for (k = 0; k < FW_WAKE_ITERATIONS; k++)
        equivalent = fmax(wind - wake[1] + (k ? fw_induction(r, speed, equivalent, pitch) : induction) * equivalent, 0.1 * wind);
    rate[0] = (induced - wake[0]) / lag;
    rate[1] = (fw_blend(wake[0], induced, r->wake_feedthrough) - wake[1]) / (r->wake_ratio * lag);
    return equivalent;
}

#endif
