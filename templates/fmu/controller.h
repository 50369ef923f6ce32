/* The controller of the deck: PI control of blade pitch and generator torque with its filters and wind estimate, every
   CONTROL_STEP seconds. Speeds and torques hold on the slow shaft. After Abbas et al., Wind Energy Science 7 (2022), 53-73. */
#ifndef FOWTIO_CONTROLLER_H
#define FOWTIO_CONTROLLER_H

enum { C_SPEED, C_PITCH, C_TORQUE, C_POWER, C_PITCH_SUM, C_TORQUE_SUM, C_LOW_SUM, C_SHIFT, C_ROTOR, C_GUST, C_MEAN, C_LAST, C_FILTERS };
enum { OPTIMAL, WIND_ESTIMATE, POWER, TORQUE, CURVE, NO_TORQUE }; /* laws of the torque */
enum { KALMAN, IMMERSION, FILTER, NO_ESTIMATOR };         /* estimators of the wind */

typedef struct {
    double next; /* time of the next call */
    double state[N_CONTROL + 1];
} fw_controller;

static inline void fw_coefficients(double ratio, double pitch, double *coefficient);

static inline double fw_clip(double x, double low, double high) { return fmin(fmax(x, low), high); }

/* y at x, linear between n points and constant beyond them. */
static inline double fw_lookup(double x, int n, const double *xs, const double *ys)
{
    int k = 0;
    if (n < 2 || x <= xs[0]) return ys[0];
    if (x >= xs[n - 1]) return ys[n - 1];
    while (x >= xs[k + 1]) k++;
    return ys[k] + (ys[k + 1] - ys[k]) * (x - xs[k]) / (xs[k + 1] - xs[k]);
}

/* A filter's output; its states go from `old` to `new`. */
static inline double fw_filtered(const fw_filter *f, const double *old, double *new, double value)
{
    double out = f->d * value;
    int i, j;
    for (i = 0; i < f->order; i++) {
        double sum = f->b[i] * value;
        for (j = 0; j < f->order; j++) sum += f->a[i][j] * old[f->first + j];
        new[f->first + i] = sum;
        out += f->c[i] * old[f->first + i];
    }
    return out;
}

/* Torque of the rotor in a wind, as the estimators see it. */
static inline double fw_rotor_torque(double wind, double speed, double pitch)
{
    double coefficient[3];
    fw_coefficients(speed * ASSUMED_RADIUS / wind, pitch, coefficient);
    return fmax(coefficient[2], 0.0) * ASSUMED_PRESSURE * ASSUMED_RADIUS * wind * wind;
}

static inline double fw_estimate_wind(const double *old, double *new, double wind, double speed)
{
    double mean = old[C_MEAN], seen = fmax(old[C_GUST] + mean, 0.5), moment, torque;
    if (ESTIMATOR == NO_ESTIMATOR) return wind;
    wind = fw_filtered(&filter_measured_wind, old, new, wind);
    torque = fw_filtered(&filter_known_torque, old, new, old[C_TORQUE]);
    if (ESTIMATOR == FILTER) return wind;
    moment = fw_rotor_torque(seen, speed, old[C_PITCH]);
    if (ESTIMATOR == IMMERSION) {
        new[C_ROTOR] = speed;
        new[C_GUST] = 0.0;
        new[C_MEAN] = seen + ESTIMATOR_GAIN * (speed - old[C_ROTOR] + CONTROL_STEP / ASSUMED_INERTIA * (old[C_TORQUE] - moment));
    } else {
        double change = CONTROL_STEP * (moment - torque) / ASSUMED_INERTIA, error;
        double decay = CONTROL_STEP * 3.141592653589793 * mean / (12.0 * ASSUMED_RADIUS);
        /* ROSCO compares the measured speed with the estimate of its step before */
        error = speed - old[C_ROTOR] - (1.0 - ESTIMATOR_STEP / CONTROL_STEP) * change;
        new[C_ROTOR] = old[C_ROTOR] + change + fw_lookup(seen, N_KALMAN, kalman_wind, kalman_gain[0]) * error;
        new[C_GUST] = old[C_GUST] * (1.0 - decay) + fw_lookup(seen, N_KALMAN, kalman_wind, kalman_gain[1]) * error;
        new[C_MEAN] = mean + fw_lookup(seen, N_KALMAN, kalman_wind, kalman_gain[2]) * error;
    }
    return fmax(new[C_GUST] + new[C_MEAN], 0.5);
}

static inline double fw_pi_torque(const double *old, double *new, int sum, double error, double low, double high)
{
    double change = CONTROL_STEP * TORQUE_INTEGRAL * error;
    new[sum] = fw_clip(old[sum] + change, low, high);
    return fw_clip(TORQUE_PROPORTIONAL * error - change / 2 + new[sum], low, high);
}

/* The next torque on the slow shaft. */
static inline double fw_control_torque(const double *old, double *new, double speed, double wind, double lowest)
{
    double top = CONSTANT_POWER ? fmin(RATED_POWER / GENERATOR_EFFICIENCY / speed, TORQUE_HIGHEST) : RATED_TORQUE, asked = RATED_SPEED, wanted;
    if (TORQUE_LAW == NO_TORQUE) return 0.0;
    if (TORQUE_LAW == CURVE) return old[C_PITCH] >= lowest + SWITCH_PITCH ? top : fw_lookup(speed, N_CURVE, curve_speed, curve_torque);
    if (TORQUE_LAW == WIND_ESTIMATE) asked = BEST_RATIO * wind / ASSUMED_RADIUS;
    if (TORQUE_LAW == POWER) asked = cbrt(fmax(old[C_POWER], 0.0) / GENERATOR_EFFICIENCY / OPTIMAL_GAIN);
    if (TORQUE_LAW == TORQUE) asked = sqrt(fmax(old[C_TORQUE], 0.0) / OPTIMAL_GAIN);
    asked = fmin(fw_filtered(&filter_reference, old, new, asked), RATED_SPEED);
    asked = fmax(asked - fmax(old[C_SHIFT], 0.0), MINIMUM_SPEED);
    if (TORQUE_LAW == OPTIMAL) {
        double least = OPTIMAL_GAIN * MINIMUM_SPEED * MINIMUM_SPEED, most = OPTIMAL_GAIN * RATED_SPEED * RATED_SPEED;
        double high = fw_pi_torque(old, new, C_TORQUE_SUM, asked - speed, most, TORQUE_TRANSITION);
        double low = fw_pi_torque(old, new, C_LOW_SUM, MINIMUM_SPEED - speed, TORQUE_LOWEST, least);
        wanted = high >= 1.01 * most ? high : low < least ? low : OPTIMAL_GAIN * speed * speed;
        if (old[C_PITCH] >= lowest + SWITCH_PITCH) wanted = top;
    } else wanted = fw_pi_torque(old, new, C_TORQUE_SUM, asked - speed, TORQUE_LOWEST, top);
    wanted = fw_clip(wanted, TORQUE_LOWEST, fmin(top, TORQUE_HIGHEST));
    return fw_clip(wanted, old[C_TORQUE] - CONTROL_STEP * TORQUE_RATE, old[C_TORQUE] + CONTROL_STEP * TORQUE_RATE);
}

/* The next blade pitch; `extra` follows the motion of the nacelle. */
static inline double fw_control_pitch(const double *old, double *new, double speed, double lowest, double extra)
{
    double selected, error, wanted, change;
    if (!HAS_PITCH_CONTROL) return old[C_PITCH];
    selected = fw_filtered(&filter_schedule, old, new, old[C_PITCH]);
    error = PITCH_SPEED - fmin(old[C_SHIFT], 0.0) - speed;
    change = CONTROL_STEP * fw_lookup(selected, N_SCHEDULE, schedule_pitch, schedule_integral) * error;
    new[C_PITCH_SUM] = fw_clip(old[C_PITCH_SUM] + change, lowest, PITCH_HIGHEST);
    wanted = fw_lookup(selected, N_SCHEDULE, schedule_pitch, schedule_proportional) * error - change / 2 + new[C_PITCH_SUM];
    wanted = fw_clip(fw_clip(wanted, lowest, PITCH_HIGHEST) + extra, lowest, PITCH_HIGHEST);
    wanted = fw_filtered(&filter_actuator, old, new, wanted);
    return fw_clip(wanted, old[C_PITCH] - CONTROL_STEP * PITCH_RATE, old[C_PITCH] + CONTROL_STEP * PITCH_RATE);
}

/* One call: rotor speed, wind over the rotor, velocity of the nacelle downwind and its pitch rate. */
static inline void fw_control(double *state, double speed, double wind, double velocity, double rate)
{
    double old[N_CONTROL + 1], measured, estimate, slow, lowest = PITCH_FINE, extra = 0.0;
    int k;
    memcpy(old, state, sizeof old);
    old[C_SPEED] = state[C_SPEED] = speed;
    measured = fw_filtered(&filter_speed, old, state, speed);
    estimate = fw_estimate_wind(old, state, wind, measured);
    measured = fw_filtered(&filter_notches, old, state, measured);
    slow = ESTIMATOR == NO_ESTIMATOR ? wind : fw_filtered(&filter_slow_wind, old, state, estimate);
    if (N_MINIMUM > 0) lowest = fmax(fw_lookup(slow, N_MINIMUM, minimum_wind, minimum_pitch), PITCH_FINE);
    state[C_TORQUE] = fw_control_torque(old, state, measured, estimate, lowest);
    for (k = 0; k < N_FEEDBACK; k++)
        extra += fw_lookup(slow, N_FEEDBACK_WIND, feedback_wind[k], feedback_gain[k])
                 * fw_filtered(&filter_feedback[k], old, state, feedback_rotational[k] ? rate : velocity);
    state[C_PITCH] = fw_control_pitch(old, state, measured, lowest, extra);
    state[C_POWER] = state[C_TORQUE] * speed * GENERATOR_EFFICIENCY;
    if (HAS_SMOOTHER) {
        double shift = (state[C_PITCH] - lowest) / 0.5235987755982988 * SMOOTHER_TORQUE - (1.0 - state[C_POWER] / RATED_POWER) * SMOOTHER_PITCH;
        state[C_SHIFT] = fw_filtered(&filter_smoother, old, state, shift * PITCH_SPEED);
    }
}

#endif
