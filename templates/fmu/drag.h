/* Quadratic drag of the hull, less the damping that the modes contain. model/fowtio_model/state_space/hull_drag.py explains the equations. */
#ifndef FOWTIO_DRAG_H
#define FOWTIO_DRAG_H

#include "series.h"

/* One element in given waves and turbulence. */
typedef struct {
    double square[3];               /* b^2 of both directions, and L^2 */
    double at_rest[2], slope[2][2]; /* of its drag over the flow, in the current alone */
} fw_element;

/* The drag of one operating point, which is prepared again when waves or turbulence change. */
typedef struct {
    double waves, turbulence; /* their sizes over those of the load case */
    double mean[6];           /* force of the random velocities */
    double damping[36];       /* of small motions, less that of the modes */
    fw_element *element;
} fw_drag_point;

typedef struct {
    int elements;
    int flow_row; /* the first of the rows of model/fowtio_model/state_space/wave_flow.py, or -1 */
    const int *column;
    const double *position, *direction, *motion, *force, *current, *one_sided, *squares, *damping, *mean, *intensity; /* see HullDrag */
    double height;
    fw_drag_point *point;
} fw_drag;

static void fw_load_drag(fw_file *f, int columns, int rows, int points, fw_drag *g)
{
    int k;
    g->elements = fw_length(f, "drag.motion", 0, 1);
    g->position = fw_array(f, "drag.position", 2, g->elements, 3);
    g->direction = fw_array(f, "drag.direction", 3, g->elements, 2, 3);
    g->motion = fw_array(f, "drag.motion", 3, g->elements, 2, 6);
    g->force = fw_array(f, "drag.force", 3, g->elements, 2, 6);
    g->current = fw_array(f, "drag.current", 2, g->elements, 2);
    g->one_sided = fw_array(f, "drag.one_sided", 1, g->elements);
    g->squares = fw_array(f, "drag.squares", 4, points, g->elements, 3, 2);
    g->damping = fw_array(f, "drag.damping", 3, points, 6, 6);
    g->mean = fw_array(f, "drag.mean", 2, points, 6);
    g->intensity = fw_array(f, "drag.intensity", 1, points);
    g->height = fw_real(f, "drag.height");
    g->column = fw_indices(f, "drag.column", 6, 0, columns);
    g->flow_row = fw_index(f, "drag.flow_row", -1, rows);
    if (g->flow_row >= 0 && g->flow_row + 6 + 2 * g->elements > rows) fw_fail(f, "it lacks rows of the wave velocities");
    g->point = fw_allocate(f, (size_t)points, sizeof *g->point);
    for (k = 0; k < points && !f->problem[0]; k++) {
        g->point[k].waves = NAN;
        g->point[k].element = fw_allocate(f, (size_t)g->elements, sizeof(fw_element));
    }
}

static double fw_dot6(const double *a, const double *b)
{
    return (a[0] * b[0] + a[2] * b[2] + a[4] * b[4]) + (a[1] * b[1] + a[3] * b[3] + a[5] * b[5]);
}

/* Set the elements of a point to sizes of waves and turbulence, and add their damping (6, 6) of small motions.
   Return the sum of b over the elements, weighted by their drag. */
static double fw_set_elements(const fw_drag *g, int point, double waves, double turbulence, double *damping)
{
    const double *squares = g->squares + 6 * (size_t)point * (size_t)g->elements;
    double sum = 0.0;
    int k, a, i;
    for (k = 0; k < g->elements; k++, squares += 6) {
        const double *motion = g->motion + 12 * k, *force = g->force + 12 * k, *current = g->current + 2 * k;
        fw_element *e = g->point[point].element + k;
        for (a = 0; a < 3; a++) e->square[a] = waves * waves * squares[2 * a] + turbulence * turbulence * squares[2 * a + 1];
        for (a = 0; a < 2; a++) {
            const double speed = sqrt(e->square[a] + current[0] * current[0] + current[1] * current[1]);
            const double coefficient = speed + g->one_sided[k] * current[0];
            e->at_rest[a] = coefficient * current[a];
            for (i = 0; i < 2; i++) e->slope[a][i] = speed > 0.0 ? current[a] * current[i] / speed : 0.0;
            e->slope[a][0] += g->one_sided[k] * current[a];
            e->slope[a][a] += coefficient;
            for (i = 0; i < 36; i++) damping[i] += force[6 * a + i / 6] * (e->slope[a][0] * motion[i % 6] + e->slope[a][1] * motion[6 + i % 6]);
            sum += fabs(fw_dot6(force + 6 * a, motion + 6 * a)) * sqrt(e->square[a]);
        }
    }
    return sum;
}

/* The damping of the modes differs a little from that of the elements in the load case, for example by third-order drag.
   This difference is kept in the load case, and fades towards still water. */
static void fw_prepare_drag(const fw_drag *g, int point, double waves, double turbulence)
{
    fw_drag_point *p = g->point + point;
    if (p->waves != waves || p->turbulence != turbulence) {
        double exported[36] = {0}, present[36] = {0};
        const double exported_size = fw_set_elements(g, point, 1.0, 1.0, exported);
        const double size = fw_set_elements(g, point, waves, turbulence, present);
        const double faded = size < exported_size ? 1.0 - size / exported_size : 0.0;
        int i;
        for (i = 0; i < 36; i++) p->damping[i] = present[i] - fw_blend(exported[i], g->damping[36 * point + i], faded);
        for (i = 0; i < 6; i++) p->mean[i] = exported_size > 0.0 ? g->mean[6 * point + i] * size / exported_size : 0.0;
        p->waves = waves, p->turbulence = turbulence;
    }
}

/* Add weight times the force (6) of a prepared point at the platform velocities (6) and the wave velocities (elements, 2). */
static void fw_add_point_drag(const fw_drag *g, int point, double weight, const double *velocity, const double *water, double *out)
{
    const fw_drag_point *p = g->point + point;
    double sum[6];
    int k, a, i;
    for (i = 0; i < 6; i++) sum[i] = p->mean[i] - fw_dot6(p->damping + 6 * i, velocity);
    for (k = 0; k < g->elements; k++) {
        const fw_element *e = p->element + k;
        const double *motion = g->motion + 12 * k, *force = g->force + 12 * k;
        const double w[2] = {fw_dot6(motion, velocity), fw_dot6(motion + 6, velocity)}, square = w[0] * w[0] + w[1] * w[1];
        const double flow[2] = {water[2 * k] + g->current[2 * k] - w[0], water[2 * k + 1] + g->current[2 * k + 1] - w[1]};
        double share, nonlinear[2];
        if (square < e->square[2]) continue;
        share = square > 0.0 ? 1.0 - e->square[2] / square : 1.0;
        for (a = 0; a < 2; a++) {
            const double coefficient = sqrt(e->square[a] + flow[0] * flow[0] + flow[1] * flow[1]) + g->one_sided[k] * flow[0];
            const double linear = e->at_rest[a] - e->slope[a][0] * w[0] - e->slope[a][1] * w[1];
            nonlinear[a] = share * (coefficient * flow[a] - linear);
        }
        for (i = 0; i < 6; i++) sum[i] += force[i] * nonlinear[0] + force[6 + i] * nonlinear[1];
    }
    for (i = 0; i < 6; i++) out[i] += weight * sum[i];
}

#endif
