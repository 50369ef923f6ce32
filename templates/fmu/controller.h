/* The controller of the deck: PI control of blade pitch and generator torque with its filters and wind speed estimator, in discrete
   time. Speeds and torques hold on the low-speed shaft. After Abbas et al., Wind Energy Science 7 (2022), 53-73. */
#ifndef FOWTIO_CONTROLLER_H
#define FOWTIO_CONTROLLER_H

#include "rotor.h"

enum { C_SPEED, C_PITCH, C_TORQUE, C_POWER, C_PITCH_SUM, C_TORQUE_SUM, C_LOW_SUM, C_SHIFT, C_ROTOR, C_GUST, C_MEAN, C_LAST, C_FILTERS };
enum { OPTIMAL, WIND_ESTIMATE, POWER, TORQUE, CURVE, NO_TORQUE }; /* laws of the torque */
enum { KALMAN, IMMERSION, FILTER, NO_ESTIMATOR };                 /* estimators of the wind */
enum { MODE_NONE, MODE_TORQUE, MODE_SET_POINT, MODE_POWER, MODES }; /* values of Generator.CommandMode */

/* What the commands ask of the generator, on the slow shaft. */
typedef struct {
    int forced;    /* whether the torque replaces that of the controller; otherwise it is its upper limit */
    double torque; /* HUGE_VAL without a command */
    double power;  /* the set-point; HUGE_VAL without one */
} fw_command;

/* A filter whose states begin at `first`; its matrix is [[A, B], [C, D]]. */
typedef struct {
    int first, order;
    const double *matrix;
} fw_filter;

/* y over x, linear between the points and constant beyond them. */
typedef struct {
    int count;
    const double *x, *y;
} fw_curve;

typedef struct {
    fw_filter filter;
    fw_curve gain;
    int rotational;
} fw_feedback;

/* The members of the controller, each of which is read from the array "control." and its name. */
#define FW_NUMBERS(X) \
    X(step) X(estimator_gain) X(estimator_step) X(assumed_radius) X(assumed_pressure) X(assumed_inertia) \
    X(smoother_torque) X(smoother_pitch) X(pitch_speed) X(pitch_highest) X(pitch_fine) X(pitch_rate) X(rated_speed) \
    X(minimum_speed) X(rated_torque) X(rated_power) X(torque_lowest) X(torque_highest) X(torque_transition) \
    X(torque_rate) X(torque_proportional) X(torque_integral) X(optimal_gain) X(best_ratio) X(switch_pitch) X(efficiency)
#define FW_CHOICES(X) \
    X(torque_law) X(estimator) X(has_pitch_control) X(has_smoother) X(constant_power)
#define FW_FILTERS(X) \
    X(speed_filter) X(notches_filter) X(reference_filter) X(schedule_filter) X(actuator_filter) X(smoother_filter) \
    X(measured_wind_filter) X(slow_wind_filter) X(known_torque_filter)
#define FW_CURVES(X) \
    X(torque_curve) X(pitch_proportional) X(pitch_integral) X(minimum_pitch)

typedef struct {
#define FW_MEMBER(name) name,
    double FW_NUMBERS(FW_MEMBER) *old; /* old: the states before a call */
    int FW_CHOICES(FW_MEMBER) states, feedbacks;
    fw_curve FW_CURVES(FW_MEMBER) kalman[3];
#undef FW_MEMBER
#define FW_MEMBER(name) fw_filter name;
    FW_FILTERS(FW_MEMBER)
#undef FW_MEMBER
    fw_feedback *feedback;
    fw_table known_torque;
    const double *start; /* (states, points) */
    const int *command;  /* columns of the mode, and of the commands of torque and power */
} fw_controller;

static void fw_load_filter(fw_file *f, const char *group, int states, fw_filter *filter)
{
    char name[sizeof(fw_record)];
    filter->order = fw_length(f, group, 0, 1) - 1;
    filter->matrix = fw_array(f, group, 2, filter->order + 1, filter->order + 1);
    filter->first = fw_index(f, fw_name(name, group, "first"), 0, states - filter->order + 1);
}

static void fw_load_curve(fw_file *f, const char *name, fw_curve *curve)
{
    curve->count = fw_length(f, name, 1, 0);
    curve->x = fw_array(f, name, 2, 2, curve->count);
    curve->y = curve->x ? curve->x + curve->count : NULL;
}

static void fw_load_controller(fw_file *f, int columns, int points, fw_controller *c)
{
    char group[24], name[sizeof(fw_record)];
    int k;
    c->states = fw_length(f, "control.start", 0, C_FILTERS);
    c->start = fw_array(f, "control.start", 2, c->states, points);
    c->command = fw_indices(f, "control.command", 3, 0, columns);
    c->old = fw_allocate(f, (size_t)c->states, sizeof *c->old);
#define FW_NUMBER(member) c->member = fw_real(f, "control." #member);
#define FW_CHOICE(member) c->member = fw_index(f, "control." #member, 0, NO_TORQUE + 1);
#define FW_FILTER(member) fw_load_filter(f, "control." #member, c->states, &c->member);
#define FW_CURVE(member) fw_load_curve(f, "control." #member, &c->member);
    FW_NUMBERS(FW_NUMBER) FW_CHOICES(FW_CHOICE) FW_FILTERS(FW_FILTER) FW_CURVES(FW_CURVE)
    fw_load_table(f, "control.known_torque", &c->known_torque);
    for (k = 0; k < 3; k++) fw_load_curve(f, fw_numbered(group, "kalman", k), c->kalman + k);
    c->feedbacks = fw_index(f, "control.feedbacks", 0, 100);
    c->feedback = fw_allocate(f, (size_t)c->feedbacks, sizeof *c->feedback);
    for (k = 0; k < c->feedbacks && c->feedback; k++) {
        fw_load_filter(f, fw_numbered(group, "feedback", k), c->states, &c->feedback[k].filter);
        fw_load_curve(f, fw_name(name, group, "gain"), &c->feedback[k].gain);
        c->feedback[k].rotational = fw_index(f, fw_name(name, group, "rotational"), 0, 2);
    }
}

/* As fw_clip, but the upper limit prevails when the limits cross. */
static double fw_limit(double x, double low, double high) { return fmin(fmax(x, low), high); }

static double fw_lookup(const fw_curve *curve, double x)
{
    double weight;
    const int k = fw_between(curve->x, curve->count, x, &weight);
    if (!curve->count) return 0.0;
    return weight > 0.0 ? fw_blend(curve->y[k], curve->y[k + 1], weight) : curve->y[k];
}

/* A filter's output; its states go from `old` to `new`. */
static double fw_filtered(const fw_filter *f, const double *old, double *new, double value)
{
    const double *row = f->matrix;
    int i, j;
    for (i = 0;; i++, row += f->order + 1) {
        double sum = row[f->order] * value;
        for (j = 0; j < f->order; j++) sum += row[j] * old[f->first + j];
        if (i == f->order) return sum;
        new[f->first + i] = sum;
    }
}

/* Torque of the rotor in a wind, as the estimators see it. */
static double fw_rotor_torque(const fw_controller *c, double wind, double speed, double pitch)
{
    const double coefficient = fw_coefficient(&c->known_torque, speed * c->assumed_radius / wind, pitch);
    return fmax(coefficient, 0.0) * c->assumed_pressure * c->assumed_radius * wind * wind;
}

static double fw_estimate_wind(const fw_controller *c, const double *old, double *new, double wind, double speed)
{
    double mean = old[C_MEAN], seen = fmax(old[C_GUST] + mean, 0.5), moment, torque;
    if (c->estimator == NO_ESTIMATOR) return wind;
    wind = fw_filtered(&c->measured_wind_filter, old, new, wind);
    torque = fw_filtered(&c->known_torque_filter, old, new, old[C_TORQUE]);
    if (c->estimator == FILTER) return wind;
    moment = fw_rotor_torque(c, seen, speed, old[C_PITCH]);
    if (c->estimator == IMMERSION) {
        new[C_ROTOR] = speed;
        new[C_GUST] = 0.0;
        new[C_MEAN] = seen + c->estimator_gain * (speed - old[C_ROTOR] + c->step / c->assumed_inertia * (old[C_TORQUE] - moment));
    } else {
        double change = c->step * (moment - torque) / c->assumed_inertia, error;
        double decay = c->step * 3.141592653589793 * mean / (12.0 * c->assumed_radius);
        /* ROSCO compares the measured speed with the estimate of its step before */
        error = speed - old[C_ROTOR] - (1.0 - c->estimator_step / c->step) * change;
        new[C_ROTOR] = old[C_ROTOR] + change + fw_lookup(&c->kalman[0], seen) * error;
        new[C_GUST] = old[C_GUST] * (1.0 - decay) + fw_lookup(&c->kalman[1], seen) * error;
        new[C_MEAN] = mean + fw_lookup(&c->kalman[2], seen) * error;
    }
    return fmax(new[C_GUST] + new[C_MEAN], 0.5);
}

static double fw_pi_torque(const fw_controller *c, const double *old, double *new, int sum, double error, double low, double high)
{
    double change = c->step * c->torque_integral * error;
    new[sum] = fw_limit(old[sum] + change, low, high);
    return fw_limit(c->torque_proportional * error - change / 2 + new[sum], low, high);
}

/* The next torque on the slow shaft. A set-point lowers the rated torque to `derated`. */
static double fw_control_torque(const fw_controller *c, const double *old, double *new, double speed, double wind, double lowest, double derated)
{
    const double rated = c->constant_power ? fmin(c->rated_power / c->efficiency / speed, c->torque_highest) : c->rated_torque;
    const double top = fmin(rated, derated);
    double asked = c->rated_speed, wanted;
    if (c->torque_law == NO_TORQUE) return 0.0;
    if (c->torque_law == CURVE) return old[C_PITCH] >= lowest + c->switch_pitch ? top : fw_lookup(&c->torque_curve, speed);
    if (c->torque_law == WIND_ESTIMATE) asked = c->best_ratio * wind / c->assumed_radius;
    if (c->torque_law == POWER) asked = cbrt(fmax(old[C_POWER], 0.0) / c->efficiency / c->optimal_gain);
    if (c->torque_law == TORQUE) asked = sqrt(fmax(old[C_TORQUE], 0.0) / c->optimal_gain);
    asked = fmin(fw_filtered(&c->reference_filter, old, new, asked), c->rated_speed);
    asked = fmax(asked - fmax(old[C_SHIFT], 0.0), c->minimum_speed);
    if (c->torque_law == OPTIMAL) {
        double least = c->optimal_gain * c->minimum_speed * c->minimum_speed, most = c->optimal_gain * c->rated_speed * c->rated_speed;
        double high = fw_pi_torque(c, old, new, C_TORQUE_SUM, asked - speed, most, c->torque_transition);
        double low = fw_pi_torque(c, old, new, C_LOW_SUM, c->minimum_speed - speed, c->torque_lowest, least);
        wanted = high >= 1.01 * most ? high : low < least ? low : c->optimal_gain * speed * speed;
        if (old[C_PITCH] >= lowest + c->switch_pitch) wanted = top;
    } else wanted = fw_pi_torque(c, old, new, C_TORQUE_SUM, asked - speed, c->torque_lowest, top);
    wanted = fw_limit(wanted, c->torque_lowest, fmin(top, c->torque_highest));
    return fw_limit(wanted, old[C_TORQUE] - c->step * c->torque_rate, old[C_TORQUE] + c->step * c->torque_rate);
}

/* The next blade pitch; `extra` follows the motion of the nacelle. */
static double fw_control_pitch(const fw_controller *c, const double *old, double *new, double speed, double lowest, double extra)
{
    double selected, error, wanted, change;
    if (!c->has_pitch_control) return old[C_PITCH];
    selected = fw_filtered(&c->schedule_filter, old, new, old[C_PITCH]);
    error = c->pitch_speed - fmin(old[C_SHIFT], 0.0) - speed;
    change = c->step * fw_lookup(&c->pitch_integral, selected) * error;
    new[C_PITCH_SUM] = fw_limit(old[C_PITCH_SUM] + change, lowest, c->pitch_highest);
    wanted = fw_lookup(&c->pitch_proportional, selected) * error - change / 2 + new[C_PITCH_SUM];
    wanted = fw_limit(fw_limit(wanted, lowest, c->pitch_highest) + extra, lowest, c->pitch_highest);
    wanted = fw_filtered(&c->actuator_filter, old, new, wanted);
    return fw_limit(wanted, old[C_PITCH] - c->step * c->pitch_rate, old[C_PITCH] + c->step * c->pitch_rate);
}

/* The command of the columns at a rotor speed. A generator at rest has no torque, and a forced power does not raise the torque
   beyond the controller's maximum. */
static fw_command fw_read_command(const fw_controller *c, const double *column, double gear_ratio, double speed)
{
    const double mode = column[c->command[0]], torque = fmax(column[c->command[1]], 0.0), power = fmax(column[c->command[2]], 0.0);
    fw_command command = {0, HUGE_VAL, HUGE_VAL};
    if (mode == MODE_NONE) return command;
    command.forced = mode != MODE_SET_POINT;
    if (mode == MODE_SET_POINT) command.power = power;
    if (speed <= 0.0) command.torque = 0.0;
    else command.torque = mode == MODE_TORQUE ? torque * gear_ratio : fmin(power / (c->efficiency * speed), c->torque_highest);
    return command;
}

/* The torque that results from a command and from the controller's own. */
static double fw_commanded_torque(fw_command command, double own) { return command.forced ? command.torque : fmin(own, command.torque); }

/* One call: rotor speed, wind over the rotor, velocity of the nacelle downwind, its pitch rate, and the command. */
static void fw_control(const fw_controller *c, double *state, double speed, double wind, double velocity, double rate, fw_command command)
{
    double *old = c->old, measured, estimate, slow, lowest = c->pitch_fine, extra = 0.0;
    int k;
    memcpy(old, state, (size_t)c->states * sizeof *old);
    old[C_SPEED] = state[C_SPEED] = speed;
    measured = fw_filtered(&c->speed_filter, old, state, speed);
    estimate = fw_estimate_wind(c, old, state, wind, measured);
    measured = fw_filtered(&c->notches_filter, old, state, measured);
    slow = c->estimator == NO_ESTIMATOR ? wind : fw_filtered(&c->slow_wind_filter, old, state, estimate);
    if (c->minimum_pitch.count) lowest = fmax(fw_lookup(&c->minimum_pitch, slow), c->pitch_fine);
    state[C_TORQUE] = fw_control_torque(c, old, state, measured, estimate, lowest, command.forced ? HUGE_VAL : command.torque);
    state[C_TORQUE] = fw_commanded_torque(command, state[C_TORQUE]); /* a command has no rate limit */
    if (command.forced) state[C_TORQUE_SUM] = command.torque;        /* the controller later resumes from this torque */
    for (k = 0; k < c->feedbacks; k++)
        extra += fw_lookup(&c->feedback[k].gain, slow)
                 * fw_filtered(&c->feedback[k].filter, old, state, c->feedback[k].rotational ? rate : velocity);
    state[C_PITCH] = fw_control_pitch(c, old, state, measured, lowest, extra);
    state[C_POWER] = state[C_TORQUE] * speed * c->efficiency;
    if (c->has_smoother) {
        /* As in ROSCO's derating, the power that counts as full is the set-point. */
        const double shortfall = (fmin(c->rated_power, command.power) - state[C_POWER]) / c->rated_power;
        const double shift = (state[C_PITCH] - lowest) / 0.5235987755982988 * c->smoother_torque - shortfall * c->smoother_pitch;
        state[C_SHIFT] = fw_filtered(&c->smoother_filter, old, state, shift * c->pitch_speed);
    }
}

#endif
