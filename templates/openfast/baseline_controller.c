/* Baseline controller of the NREL 5 MW turbine, with a Bladed interface.
 *
 * Written from J. Jonkman et al., NREL/TP-500-38060, 2009, section 7. The constants in capitals are
 * macros that fowtio.formats.deck.turbine.baseline_control.baseline_constants supplies, in SI units on the
 * high-speed shaft.
 */
#include <math.h>

enum { /* records of avrSWAP, counted from 0 */
    STATUS = 0, TIME = 1, MEASURED_PITCH = 3, MEASURED_SPEED = 19, CONTACTOR = 34,
    FIRST_PITCH_DEMAND = 41, COLLECTIVE_PITCH_DEMAND = 44, TORQUE_DEMAND = 46
};

static double limited(double value, double low, double high)
{
    return fmin(fmax(value, low), high);
}

/* Static torque curve: regions 3, 1 and 1 1/2, and the larger of regions 2 and 2 1/2. */
static double torque_law(double speed, double pitch)
{
    const double synchronous = RATED_SPEED / (1 + SLIP);
    const double top = POWER / (CONSTANT_POWER ? RATED_SPEED : REFERENCE_SPEED);
    const double ramp = (speed - RAMP_START) / (RAMP_END - RAMP_START);

    if (speed >= RATED_SPEED || pitch >= SWITCH_PITCH)
        return fmin(POWER / (CONSTANT_POWER ? speed : REFERENCE_SPEED), MAX_TORQUE);
    if (ramp < 1)
        return fmax(ramp, 0) * OPTIMAL_GAIN * RAMP_END * RAMP_END;
    return fmax(OPTIMAL_GAIN * speed * speed,
                top * (speed - synchronous) / (RATED_SPEED - synchronous));
}

#ifdef _WIN32
__declspec(dllexport)
#endif
void DISCON(float *swap, int *failed, const char *input, const char *output, char *message)
{
    static double previous, speed, pitch, torque, integral;
    double step, gain, error, demand;

    (void)input, (void)output;
    *failed = 0;
    *message = '\0';
    if (swap[STATUS] == 0) {
        previous = swap[TIME];
        speed = swap[MEASURED_SPEED];
        pitch = swap[MEASURED_PITCH];
        torque = torque_law(speed, pitch);
        integral = pitch * (1 + pitch / DOUBLING_PITCH) / KI;
    }
    step = fmax(swap[TIME] - previous, 0);
    previous = swap[TIME];

    speed += (1 - exp(-CORNER * step)) * (swap[MEASURED_SPEED] - speed);
    torque += limited(torque_law(speed, pitch) - torque, -TORQUE_RATE * step, TORQUE_RATE * step);

    gain = 1 / (1 + pitch / DOUBLING_PITCH);
    error = speed - REFERENCE_SPEED;
    integral = limited(integral + error * step, 0, MAX_PITCH / (gain * KI));
    demand = limited(gain * (KP * error + KI * integral), 0, MAX_PITCH);
    pitch += limited(demand - pitch, -PITCH_RATE * step, PITCH_RATE * step);

    swap[CONTACTOR] = 1;
    swap[TORQUE_DEMAND] = (float)torque;
    for (int k = FIRST_PITCH_DEMAND; k <= COLLECTIVE_PITCH_DEMAND; k++)
        swap[k] = (float)pitch;
}
