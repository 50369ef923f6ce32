/* How turbulent a supplied wind is; see gust_shares in model/fowtio_model/state_space/wind_filter.py. */
#ifndef FOWTIO_GUSTS_H
#define FOWTIO_GUSTS_H

#include "series.h"

/* Memories in samples; wind_filter.py has the first one too */
#define FW_GUST_MEAN 30.0
#define FW_GUST_VARIANCE 300.0
#define FW_GUST_SHARE 40.0
/* Shares of irregular samples. A gust of the standard reaches a third, and turbulence two thirds or more. */
#define FW_GUSTS_BEGIN 0.45
#define FW_GUSTS_FULL 0.6
/* What a regular wind may deviate by, because it is given in steps or with few digits */
#define FW_GUST_TOLERANCE 0.05 /* of the squared second differences */
#define FW_GUST_ROUNDING 5e-4  /* of the wind speed */
#define FW_GUST_RIPPLE 2e-3    /* of its recent variance */

typedef struct {
    double time, wind;  /* at the end of the last step */
    double sample_time; /* of the last sample */
    double sample[6];   /* the latest first */
    double mean, spread;    /* running mean and variance of all samples */
    double variance, count; /* of the irregular ones */
    double irregular;   /* share of the samples */
} fw_gusts;

static void fw_start_gusts(fw_gusts *g, double time, double wind)
{
    int k;
    memset(g, 0, sizeof *g);
    g->time = g->sample_time = time;
    g->wind = g->mean = wind;
    for (k = 0; k < 6; k++) g->sample[k] = wind;
}

/* Whether the last samples are neither a straight line nor a sinusoid about one. The second differences d of these
   have a constant energy d[k]^2 - d[k - 1] d[k + 1], because d[k - 1] + d[k + 1] = 2 cos(w) d[k]. */
static int fw_is_irregular(const fw_gusts *g)
{
    const double *u = g->sample;
    double d[4], size = 0.0;
    int k;
    for (k = 0; k < 4; k++) d[k] = u[k] - 2.0 * u[k + 1] + u[k + 2], size += d[k] * d[k];
    return fabs(d[1] * d[1] - d[0] * d[2] - d[2] * d[2] + d[1] * d[3])
           > FW_GUST_TOLERANCE * size + FW_GUST_ROUNDING * fabs(u[0]) * sqrt(size) + FW_GUST_RIPPLE * g->spread;
}

static void fw_add_gust_sample(fw_gusts *g, double wind)
{
    double square;
    int irregular;
    memmove(g->sample + 1, g->sample, 5 * sizeof *g->sample);
    g->sample[0] = wind;
    g->mean += (wind - g->mean) / FW_GUST_MEAN;
    square = (wind - g->mean) * (wind - g->mean);
    g->spread += (square - g->spread) / FW_GUST_MEAN;
    irregular = fw_is_irregular(g);
    g->irregular += (irregular - g->irregular) / FW_GUST_SHARE;
    if (!irregular) return;
    g->count = fmin(g->count + 1.0, FW_GUST_VARIANCE);
    g->variance += (square - g->variance) / g->count;
}

/* After a completed step: take the samples that lie in it, at a constant interval. */
static void fw_sample_gusts(fw_gusts *g, double interval, double time, double wind)
{
    if (!(time > g->time)) return;
    g->sample_time = fmax(g->sample_time, time - 10.0 * FW_GUST_VARIANCE * interval); /* older ones would be forgotten */
    while (g->sample_time + interval <= time) {
        g->sample_time += interval;
        fw_add_gust_sample(g, fw_blend(g->wind, wind, (g->sample_time - g->time) / (time - g->time)));
    }
    g->time = time, g->wind = wind;
}

/* The standard deviation about the running mean; 0 unless the wind is turbulent. */
static double fw_gust_std(const fw_gusts *g)
{
    return fw_clip((g->irregular - FW_GUSTS_BEGIN) / (FW_GUSTS_FULL - FW_GUSTS_BEGIN), 0.0, 1.0) * sqrt(g->variance);
}

#endif
