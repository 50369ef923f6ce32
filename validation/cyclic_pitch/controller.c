/* A controller with a Bladed interface that holds collective pitch and torque, and adds a cyclic pitch in two stages.
 *
 * validation/scripts/cyclic_pitch.py defines STAGE and RAMP [s] and AMPLITUDE [rad], and has the same schedule.
 */
#include <math.h>

#define PI 3.14159265358979323846

enum { /* records of avrSWAP, counted from 0 */
    STATUS = 0, TIME = 1, MEASURED_PITCH = 3, MEASURED_TORQUE = 22, CONTACTOR = 34,
    FIRST_PITCH_DEMAND = 41, COLLECTIVE_PITCH_DEMAND = 44, TORQUE_DEMAND = 46, AZIMUTH = 59
};

static double rise(double time) { return 0.5 - 0.5 * cos(PI * fmin(fmax(time / RAMP, 0.0), 1.0)); }

void DISCON(float *swap, int *failed, const char *input, const char *output, char *message)
{
    static float collective, torque;
    const double sine = rise(swap[TIME] - 2 * STAGE), cosine = rise(swap[TIME] - STAGE) - sine;
    int k;
    (void)input, (void)output, (void)message;
    if (swap[STATUS] == 0.0f) collective = swap[MEASURED_PITCH], torque = swap[MEASURED_TORQUE];
    for (k = 0; k < 3; k++) {
        const double angle = swap[AZIMUTH] + 2 * PI * k / 3;
        swap[FIRST_PITCH_DEMAND + k] = (float)(collective + AMPLITUDE * (cosine * cos(angle) + sine * sin(angle)));
    }
    swap[COLLECTIVE_PITCH_DEMAND] = collective;
    swap[TORQUE_DEMAND] = torque;
    swap[CONTACTOR] = 1.0f;
    *failed = 0;
}
