/* The pitch of each blade in multi-blade coordinates; see BladePitchTable in fowtio/export/fmu/blade_pitch.py. */
#ifndef FOWTIO_BLADE_PITCH_H
#define FOWTIO_BLADE_PITCH_H

#include "rotor.h"

#define FW_PITCH_DEVIATION 0.105 /* rad; about the margin to stall below rated wind speed, where the lift ceases to be linear */

enum { CYCLIC_COSINE, CYCLIC_SINE, CYCLIC_PARTS };
enum { ROOT_MOMENTS = 2, MULTI_BLADE_PARTS = 3 }; /* BLADE_EDGE and BLADE_FLAP; the collective, cosine and sine part */

typedef struct {
    const int *offset;  /* (FW_BLADES) columns of the inputs */
    const int *cyclic;  /* (CYCLIC_PARTS) columns of the linear models */
    const int *row;     /* (FW_BLADES, ROOT_MOMENTS) outputs */
    const int *part;    /* (ROOT_MOMENTS, MULTI_BLADE_PARTS) rows of which they consist */
    const double *wind; /* (CYCLIC_PARTS, points) */
} fw_blade_pitch;

static void fw_load_blade_pitch(fw_file *f, int columns, int rows, int points, fw_blade_pitch *b)
{
    b->offset = fw_indices(f, "blade_pitch.offset", FW_BLADES, 0, columns);
    b->cyclic = fw_indices(f, "blade_pitch.cyclic", CYCLIC_PARTS, 0, columns);
    b->row = fw_indices(f, "blade_pitch.row", FW_BLADES * ROOT_MOMENTS, 0, rows);
    b->part = fw_indices(f, "blade_pitch.part", ROOT_MOMENTS * MULTI_BLADE_PARTS, 0, rows);
    b->wind = fw_array(f, "blade_pitch.wind", 2, CYCLIC_PARTS, points);
}

/* The azimuth of a blade, counted from 0, given that of the first. */
static double fw_blade_azimuth(double azimuth, int blade) { return azimuth + FW_TURN * blade / FW_BLADES; }

/* Split the offsets of the blades into their mean, which is returned, and the cyclic columns. `deviation` takes each less the mean. */
static double fw_split_pitch(const fw_blade_pitch *b, double azimuth, double *column, double *deviation)
{
    double mean = 0.0, cosine = 0.0, sine = 0.0;
    int k;
    for (k = 0; k < FW_BLADES; k++) mean += column[b->offset[k]] / FW_BLADES;
    for (k = 0; k < FW_BLADES; k++) {
        deviation[k] = column[b->offset[k]] - mean;
        cosine += deviation[k] * cos(fw_blade_azimuth(azimuth, k));
        sine += deviation[k] * sin(fw_blade_azimuth(azimuth, k));
    }
    column[b->cyclic[CYCLIC_COSINE]] = 2.0 * cosine / FW_BLADES;
    column[b->cyclic[CYCLIC_SINE]] = 2.0 * sine / FW_BLADES;
    return mean;
}

#endif
