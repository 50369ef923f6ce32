/* The static loads of the moorings over the position of the platform; see MooringTable in model/fowtio_model/state_space/mooring_table.py. */
#ifndef FOWTIO_MOORING_H
#define FOWTIO_MOORING_H

#include "series.h"

#define FW_TERMS 6 /* of each load: its factors on 1, heave, roll, pitch, yaw and the square of yaw */

typedef struct {
    int outputs, lines, cells; /* the loads are the six forces on the platform, and then the outputs */
    const int *column;         /* of the six forces */
    const int *row;            /* of the outputs, which begin with the fairlead tensions of the lines */
    const int *linear_row;     /* the linearised part of each load, which the modes contain */
    const double *first, *step, *table; /* table: (cells + 3, cells + 3, loads, FW_TERMS) coefficients of cubic B-splines */
} fw_mooring;

static void fw_load_mooring(fw_file *f, int columns, int rows, fw_mooring *t)
{
    t->cells = fw_length(f, "mooring.table", 0, 4) - 3;
    t->outputs = fw_length(f, "mooring.table", 2, 7) - 6;
    t->table = fw_array(f, "mooring.table", 4, t->cells + 3, t->cells + 3, 6 + t->outputs, FW_TERMS);
    t->lines = fw_index(f, "mooring.lines", 0, t->outputs + 1);
    t->column = fw_indices(f, "mooring.column", 6, 0, columns);
    t->row = fw_indices(f, "mooring.row", t->outputs, 0, rows);
    t->linear_row = fw_indices(f, "mooring.linear_row", 6 + t->outputs, 0, rows);
    t->first = fw_array(f, "mooring.first", 1, 2);
    t->step = fw_array(f, "mooring.step", 1, 2);
}

/* The position along one axis of the table, in cells. */
static double fw_cell(const fw_mooring *t, const double *coordinate, int axis) { return (coordinate[axis] - t->first[axis]) / t->step[axis]; }

/* The first of the four B-splines that act at a position in cells, and their weights. Beyond the table, they go on straight. */
static size_t fw_b_splines(double position, int cells, double *weight)
{
    const double inside = fw_clip(position, 0.0, cells), beyond = position - inside;
    const size_t cell = inside < cells ? (size_t)inside : (size_t)cells - 1;
    const double s = inside - (double)cell, r = 1.0 - s;
    weight[0] = r * r * r / 6.0 - 0.5 * r * r * beyond;
    weight[1] = (3.0 * s - 6.0) * s * s / 6.0 + 2.0 / 3.0 + (1.5 * s - 2.0) * s * beyond;
    weight[2] = (3.0 * r - 6.0) * r * r / 6.0 + 2.0 / 3.0 + (2.0 - 1.5 * r) * r * beyond;
    weight[3] = s * s * s / 6.0 + 0.5 * s * s * beyond;
    return cell;
}

/* `count` loads from the load `first` on, at the six coordinates of the table. */
static void fw_mooring_loads(const fw_mooring *t, const double *coordinate, int first, int count, double *load)
{
    double along_x[4], along_y[4];
    const size_t x = fw_b_splines(fw_cell(t, coordinate, 0), t->cells, along_x), y = fw_b_splines(fw_cell(t, coordinate, 1), t->cells, along_y);
    size_t i, j;
    int k;
    memset(load, 0, (size_t)count * sizeof *load);
    for (i = 0; i < 4; i++)
        for (j = 0; j < 4; j++) {
            const size_t node = (x + i) * (size_t)(t->cells + 3) + y + j;
            const double *term = t->table + (node * (size_t)(6 + t->outputs) + (size_t)first) * FW_TERMS, weight = along_x[i] * along_y[j];
            for (k = 0; k < count; k++, term += FW_TERMS)
                load[k] += weight * (term[0] + term[1] * coordinate[2] + term[2] * coordinate[3] + term[3] * coordinate[4] + (term[4] + term[5] * coordinate[5]) * coordinate[5]);
        }
}

static double fw_mooring_load(const fw_mooring *t, const double *coordinate, int k)
{
    double load;
    fw_mooring_loads(t, coordinate, k, 1, &load);
    return load;
}

/* The derivative of load k along a change (6) of the coordinates, by central differences over a ten-thousandth of a cell. */
static double fw_mooring_change(const fw_mooring *t, const double *coordinate, const double *change, int k)
{
    double size = 0.0, ahead[6], behind[6], step;
    int i;
    for (i = 0; i < 6; i++) size = fmax(size, fabs(change[i]));
    if (size == 0.0) return 0.0;
    step = 1e-4 * t->step[0] / size;
    for (i = 0; i < 6; i++) ahead[i] = coordinate[i] + step * change[i], behind[i] = coordinate[i] - step * change[i];
    return (fw_mooring_load(t, ahead, k) - fw_mooring_load(t, behind, k)) / (2.0 * step);
}

#endif
