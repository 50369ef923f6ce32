/* What FMI 2 and FMI 3 share: instances, the order of calls, access to variables, stored states. */
#ifndef FOWTIO_INSTANCE_H
#define FOWTIO_INSTANCE_H

#include <stddef.h>

#include "core.h"

#if defined(_WIN32)
#define FW_EXPORT __declspec(dllexport)
#elif defined(__GNUC__)
#define FW_EXPORT __attribute__((visibility("default")))
#else
#define FW_EXPORT
#endif

enum { FW_INSTANTIATED = 1, FW_INITIALISING = 2, FW_EVENT = 4, FW_CONTINUOUS = 8, FW_STEPPING = 16, FW_TERMINATED = 32 };
#define FW_RUNNING (FW_EVENT | FW_CONTINUOUS | FW_STEPPING)
#define FW_ANY (FW_INSTANTIATED | FW_INITIALISING | FW_RUNNING | FW_TERMINATED)

#define FW_ALIVE 0x464F5754u

/* A stored state; a copy of the model's values follows it. */
typedef struct fw_saved {
    struct fw_saved *next;
} fw_saved;

struct fw_instance;
typedef void (*fw_logger)(const struct fw_instance *, int warning, const char *text);

typedef struct fw_instance {
    fw_model model;
    int co_simulation, logging;
    char name[128];
    fw_saved *saved;
    fw_logger report;
    void *environment, *callback; /* of the importer */
    void (*log3)(void);
} fw_instance;

/* What the importer holds. It outlives the instance (16 bytes), so that a call after the instance was freed, or a second
   freeing, is recognised without a table of instances that all of them would share. */
typedef struct {
    uint32_t alive;
    fw_instance *body;
} fw_handle;

/* Say why a call is refused. Logging need not be on: an error without its reason helps nobody. */
static void fw_error(const fw_instance *s, const char *format, ...)
{
    char text[640], *p;
    va_list arguments;
    if (!s->report) return;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    for (p = text; *p; p++)
        if (*p == '%' || *p == '#') *p = '_'; /* importers may print it as a format, and # marks a value reference */
    s->report(s, 0, text);
}

/* Find whether waves and wind come from outside; whether that has changed. An importer may try a value and take it back,
   so only the present inputs count, and those with which the initialisation or a step has ended. */
static int fw_find_origins(fw_model *m)
{
    const fw_variables *v = &m->d.variables;
    int outside[INPUT_ROLES], changed, k;
    memcpy(outside, m->v->supplied, sizeof outside);
    for (k = 0; k < v->inputs; k++) {
        const int role = v->input_role[k];
        if (role == INPUT_WAVE || role == INPUT_ELEVATION || role == INPUT_WIND) outside[role] |= m->input[k] != v->input_start[k];
    }
    changed = memcmp(outside, m->v->outside, sizeof outside) != 0;
    memcpy(m->v->outside, outside, sizeof outside);
    return changed;
}

static void fw_keep_origins(fw_model *m) { memcpy(m->v->supplied, m->v->outside, sizeof m->v->supplied); }

/* After a completed step: sample wind and rotations. Say once when the model leaves its range, and once again after it
   has been back. */
static void fw_complete_step(fw_instance *s)
{
    fw_model *m = &s->model;
    const char *text;
    if (m->d.turbulence) fw_sample_gusts(&m->v->gusts, m->d.gust_interval, m->v->time, fw_given_wind(m));
    fw_sample_rotations(m);
    if (!s->logging || !s->report) return;
    text = fw_outside(&s->model);
    if (text && !s->model.v->warned) s->report(s, 1, text);
    s->model.v->warned = text != NULL;
}

/* The status is discrete: in Model Exchange, it keeps its value from one event to the next. */
static int fw_in_range(fw_model *m) { return m->v->phase == FW_CONTINUOUS ? m->v->in_range : fw_outside(m) == NULL; }

static void fw_enter_continuous_time(fw_model *m)
{
    fw_keep_origins(m);
    m->v->in_range = fw_in_range(m);
    m->v->phase = FW_CONTINUOUS;
}

/* After a completed step in Model Exchange: whether the status, or the origin of waves or wind, needs an event to change. */
static int fw_needs_event(fw_instance *s)
{
    const fw_values *v = s->model.v;
    fw_complete_step(s);
    return v->in_range != (fw_outside(&s->model) == NULL) || memcmp(v->supplied, v->outside, sizeof v->supplied) != 0;
}

/* Whether all series that were needed could be made. */
static int fw_enough_memory(fw_instance *s)
{
    if (s->model.short_of_memory) fw_error(s, "There is not enough memory for the internal sea and wind.");
    return !s->model.short_of_memory;
}

/* The instance behind a handle when a function may be called now; NULL, and a message, otherwise. */
static fw_instance *fw_enter(void *c, const char *function, int phases)
{
    fw_handle *h = c;
    if (!h || h->alive != FW_ALIVE || !h->body) return NULL;
    if (!(h->body->model.v->phase & phases)) {
        fw_error(h->body, "%s cannot be called now: see the order of calls in the FMI standard.", function);
        return NULL;
    }
    return h->body;
}

/* Make an instance with the name, kind and logger of `settings`; NULL, and a message, when that is not possible. */
static fw_handle *fw_create(fw_instance *settings, const char *name, const char *token, const char *resources)
{
    fw_handle *h = calloc(1, sizeof *h);
    fw_instance *s = malloc(sizeof *s);
    snprintf(settings->name, sizeof settings->name, "%s", name ? name : "");
    if (!h || !s || !name || !*name || !token) {
        fw_error(settings, "No instance was made: its name or the GUID or instantiation token is missing, or memory is short.");
    } else {
        *s = *settings;
        if (fw_build(&s->model, resources, token)) {
            s->model.all_points = !s->co_simulation;
            fw_defaults(&s->model);
            s->model.v->phase = FW_INSTANTIATED;
            h->alive = FW_ALIVE;
            h->body = s;
            return h;
        }
        fw_error(s, "The model in resources/" FW_FILE_NAME " was not loaded: %s. Unpack or export the FMU again.", s->model.file.problem);
        fw_release(&s->model);
    }
    free(s);
    free(h);
    return NULL;
}

static void fw_destroy(void *c)
{
    fw_handle *h = c;
    if (!h || h->alive != FW_ALIVE || !h->body) return;
    while (h->body->saved) {
        fw_saved *next = h->body->saved->next;
        free(h->body->saved);
        h->body->saved = next;
    }
    fw_release(&h->body->model);
    free(h->body);
    h->body = NULL;
    h->alive = 0;
}

static int fw_reset(fw_instance *s)
{
    fw_defaults(&s->model);
    s->model.v->phase = FW_INSTANTIATED;
    return 1;
}

static int fw_initialise(fw_instance *s, double start, int stop_defined, double stop)
{
    if (!isfinite(start) || (stop_defined && !(stop > start))) {
        fw_error(s, "The start time %g and the stop time %g are not in order.", start, stop);
        return 0;
    }
    s->model.v->time = start;
    s->model.v->stop_defined = stop_defined;
    s->model.v->stop = stop_defined ? stop : 0.0;
    s->model.v->phase = FW_INITIALISING;
    fw_start_state(&s->model);
    return 1;
}

/* After inputs or (changed) parameters were set: what follows from them. */
static void fw_refresh(fw_model *m, int changed)
{
    m->now_known = 0;
    if (m->v->phase == FW_INITIALISING) fw_start_state(m);
    else if (changed) fw_renew_signal(m);
}

/* The kind of a variable; V_KINDS for a value reference that the model does not have. */
static int fw_kind(const fw_instance *s, uint32_t vr)
{
    return vr < (uint32_t)s->model.d.variables.count ? s->model.d.variables.kind[vr] : V_KINDS;
}

/* Its position among the values of its kind. */
static int fw_position(const fw_instance *s, uint32_t vr) { return s->model.d.variables.index[vr]; }

/* Whether a real variable has a value now. Before the initialisation, only those with a start value have one, which FMI 3
   lets the importer read (FMI 3.0, "State: Instantiated"). */
static int fw_may_get(fw_instance *s, uint32_t vr)
{
    const int kind = fw_kind(s, vr), has_start = kind == V_INPUT || kind == V_PARAMETER || kind == V_CONSTANT;
    if (kind == V_KINDS || kind == V_INTEGER) fw_error(s, "There is no real variable with value reference %lu.", (unsigned long)vr);
    else if (s->model.v->phase == FW_INSTANTIATED && !has_start)
        fw_error(s, "The variable with value reference %lu has no start value: read it after the initialisation has begun.", (unsigned long)vr);
    else return 1;
    return 0;
}

static int fw_get_real(fw_instance *s, const uint32_t *vr, size_t n, double *value)
{
    fw_model *m = &s->model;
    int known = 0;
    size_t i;
    if (n && (!vr || !value)) {
        fw_error(s, "A null pointer was given for %lu values.", (unsigned long)n);
        return 0;
    }
    for (i = 0; i < n; i++) {
        int k;
        if (!fw_may_get(s, vr[i])) return 0;
        k = fw_position(s, vr[i]);
        switch (fw_kind(s, vr[i])) {
        case V_TIME: value[i] = m->v->time; break;
        case V_INPUT: value[i] = m->input[k]; break;
        case V_PARAMETER: value[i] = m->parameter[k]; break;
        case V_CONSTANT: value[i] = m->d.variables.constant[k]; break;
        case V_STATE: value[i] = m->state[k]; break;
        case V_OUTPUT: value[i] = k == m->d.range.row ? fw_in_range(m) : fw_output(m, k); break;
        default:
            if (!known) fw_derivatives(m, m->work);
            known = 1;
            value[i] = m->work[k];
        }
    }
    return fw_enough_memory(s);
}

/* A fixed parameter may be set to its present value at any time, as OpenModelica does after the initialisation. */
static int fw_may_set(fw_instance *s, uint32_t vr, double value)
{
    const fw_variables *v = &s->model.d.variables;
    const int kind = fw_kind(s, vr), phase = s->model.v->phase, k = kind == V_KINDS ? 0 : fw_position(s, vr);
    if (kind == V_KINDS) fw_error(s, "There is no variable with value reference %lu.", (unsigned long)vr);
    else if (kind != V_INPUT && !(kind == V_PARAMETER && (phase & (FW_INSTANTIATED | FW_INITIALISING) || v->tunable[k] || value == s->model.parameter[k]))
             && !(kind == V_STATE && phase == FW_CONTINUOUS))
        fw_error(s, "The variable with value reference %lu cannot be set now.", (unsigned long)vr);
    else if (!isfinite(value)) fw_error(s, "The value %g for value reference %lu is not a finite number.", value, (unsigned long)vr);
    else if (kind == V_PARAMETER && (value < v->low[k] || value > v->high[k]))
        fw_error(s, "The value %g for value reference %lu lies outside %g to %g.", value, (unsigned long)vr, v->low[k], v->high[k]);
    else if (kind == V_INPUT && v->input_role[k] == INPUT_MODE && !(value >= 0.0 && value < MODES && value == floor(value)))
        fw_error(s, "Generator.CommandMode cannot be %g; expected 0 (controller), 1 (torque), 2 (set-point) or 3 (forced power).", value);
    else if (kind == V_INPUT && v->input_role[k] == INPUT_FAILURE && value != 0.0 && value != 1.0)
        fw_error(s, "Mooring.Failed cannot be %g; expected 0 (the line holds) or 1 (it has failed).", value);
    else return 1;
    return 0;
}

static int fw_set_real(fw_instance *s, const uint32_t *vr, size_t n, const double *value)
{
    fw_model *m = &s->model;
    int changed = 0;
    size_t i;
    if (n && (!vr || !value)) {
        fw_error(s, "A null pointer was given for %lu values.", (unsigned long)n);
        return 0;
    }
    for (i = 0; i < n; i++) /* all are checked before any is set */
        if (!fw_may_set(s, vr[i], value[i])) return 0;
    for (i = 0; i < n; i++) {
        const int k = fw_position(s, vr[i]), kind = fw_kind(s, vr[i]);
        if (kind == V_INPUT) m->input[k] = value[i], m->given[k] = 1.0;
        else if (kind == V_STATE) m->state[k] = value[i];
        else if (m->parameter[k] != value[i]) m->parameter[k] = value[i], changed = 1;
    }
    fw_refresh(m, fw_find_origins(m) || changed);
    return 1;
}

static int fw_get_integer(fw_instance *s, const uint32_t *vr, size_t n, int32_t *value)
{
    size_t i;
    for (i = 0; i < n; i++) {
        if (!vr || !value || fw_kind(s, vr[i]) != V_INTEGER) {
            fw_error(s, "There is no integer variable with the value reference given.");
            return 0;
        }
        value[i] = (int32_t)fw_seed(s->model.parameter[fw_position(s, vr[i])]);
    }
    return 1;
}

static int fw_set_integer(fw_instance *s, const uint32_t *vr, size_t n, const int32_t *value)
{
    const fw_variables *v = &s->model.d.variables;
    size_t i;
    for (i = 0; i < n; i++) {
        int k;
        if (!vr || !value || fw_kind(s, vr[i]) != V_INTEGER) {
            fw_error(s, "There is no integer variable with the value reference given.");
            return 0;
        }
        k = fw_position(s, vr[i]);
        if (value[i] == s->model.parameter[k]) continue;
        if (!(s->model.v->phase & (FW_INSTANTIATED | FW_INITIALISING)) || value[i] < v->low[k] || value[i] > v->high[k]) {
            fw_error(s, "The integer with value reference %lu cannot be set now, or not to %ld.", (unsigned long)vr[i], (long)value[i]);
            return 0;
        }
    }
    for (i = 0; i < n; i++) s->model.parameter[fw_position(s, vr[i])] = value[i];
    if (n) fw_refresh(&s->model, 1);
    return 1;
}

/* Whether an array of the importer has one value for each state. */
static int fw_fits_states(fw_instance *s, const double *array, size_t n)
{
    if (n == fw_states(&s->model) && (array || !n)) return 1;
    fw_error(s, "An array of %lu values was given, but there are %lu states.", (unsigned long)n, (unsigned long)fw_states(&s->model));
    return 0;
}

static int fw_set_states(fw_instance *s, const double *x, size_t n)
{
    size_t i;
    if (!fw_fits_states(s, x, n)) return 0;
    for (i = 0; i < n; i++)
        if (!isfinite(x[i])) {
            fw_error(s, "State %lu is not a finite number.", (unsigned long)i + 1);
            return 0;
        }
    if (n) memcpy(s->model.state, x, n * sizeof *x);
    s->model.now_known = 0;
    return 1;
}

static int fw_get_states(fw_instance *s, double *x, size_t n)
{
    if (!fw_fits_states(s, x, n)) return 0;
    if (n) memcpy(x, s->model.state, n * sizeof *x);
    return 1;
}

static int fw_get_derivatives(fw_instance *s, double *out, size_t n)
{
    if (!fw_fits_states(s, out, n)) return 0;
    if (n) fw_derivatives(&s->model, out);
    return fw_enough_memory(s);
}

static int fw_do_step(fw_instance *s, double t, double h)
{
    fw_values *v = s->model.v;
    if (!isfinite(t) || !isfinite(h) || !(h > 0.0)) {
        fw_error(s, "A step of %g s from %g s is not possible: the step must be positive.", h, t);
        return 0;
    }
    if (fabs(t - v->time) > 1e-6 * (h + 1.0) + 1e-12 * fabs(t)) {
        fw_error(s, "The step starts at %g s, but the instance is at %g s.", t, v->time);
        return 0;
    }
    if (v->stop_defined && t + h > v->stop + 1e-6 * (h + 1.0)) {
        fw_error(s, "The step ends at %g s, after the stop time of %g s.", t + h, v->stop);
        return 0;
    }
    if (fw_moving(&s->model) && h > s->model.d.period) { /* its substeps would block the importer */
        fw_error(s, "A step of %g s is too long; the longest is %g s.", h, s->model.d.period);
        return 0;
    }
    v->time = t;
    fw_step(&s->model, h);
    if (!fw_finite(&s->model)) {
        fw_error(s, "The simulation has diverged by %g s.", v->time);
        return 0;
    }
    fw_keep_origins(&s->model);
    fw_complete_step(s);
    return fw_enough_memory(s);
}

static int fw_check_jacobian(fw_instance *s, const uint32_t *unknown, size_t n, const uint32_t *known, size_t m)
{
    size_t i;
    if (!s->model.d.linear) {
        fw_error(s, "This model is not linear and provides no directional derivatives.");
        return 0;
    }
    for (i = 0; i < n; i++)
        if (fw_kind(s, unknown[i]) != V_OUTPUT && fw_kind(s, unknown[i]) != V_DERIVATIVE) {
            fw_error(s, "Value reference %lu is no output and no derivative of a state.", (unsigned long)unknown[i]);
            return 0;
        }
    for (i = 0; i < m; i++)
        if (fw_kind(s, known[i]) != V_INPUT && fw_kind(s, known[i]) != V_STATE) {
            fw_error(s, "Value reference %lu is no input and no state.", (unsigned long)known[i]);
            return 0;
        }
    return 1;
}

/* Sensitivities of unknowns to knowns: forward (adjoint 0) or transposed (1). */
static int fw_jacobian(fw_instance *s, const uint32_t *unknown, size_t n, const uint32_t *known, size_t m, const double *seed,
                              double *out, int adjoint)
{
    const size_t states = fw_states(&s->model), knowns = states + (size_t)s->model.d.variables.inputs, rounds = adjoint ? m : 1;
    double *state, *derivative;
    size_t i, j, k;
    if ((n && !unknown) || (m && !known) || ((n || m) && (!seed || !out)) || !fw_check_jacobian(s, unknown, n, known, m)) return 0;
    state = calloc(knowns + states + (size_t)s->model.d.rows + 1, sizeof *state); /* states, inputs, derivatives, outputs */
    if (!state) return 0;
    derivative = state + knowns;
    for (k = 0; k < rounds; k++) { /* all knowns at once, or one after another */
        double sum = 0.0;
        memset(state, 0, knowns * sizeof *state);
        for (j = adjoint ? k : 0; j < (adjoint ? k + 1 : m); j++)
            (fw_kind(s, known[j]) == V_INPUT ? state + states : state)[fw_position(s, known[j])] += adjoint ? 1.0 : seed[j];
        fw_change(&s->model, state, state + states, derivative, derivative + states);
        for (i = 0; i < n; i++) {
            const double d = (fw_kind(s, unknown[i]) == V_OUTPUT ? derivative + states : derivative)[fw_position(s, unknown[i])];
            if (adjoint) sum += d * seed[i];
            else out[i] = d;
        }
        if (adjoint) out[k] = sum;
    }
    free(state);
    return 1;
}

/* --- stored states: kept in a list, so that what was freed or never made is recognised */

static fw_saved *fw_find(const fw_instance *s, const void *saved)
{
    fw_saved *p = s->saved;
    while (p && p != saved) p = p->next;
    return p;
}

static fw_saved *fw_save(fw_instance *s, void *old)
{
    fw_saved *p = fw_find(s, old);
    if (!p) {
        p = calloc(1, sizeof *p + s->model.size);
        if (!p) return NULL;
        p->next = s->saved;
        s->saved = p;
    }
    memcpy(p + 1, s->model.v, s->model.size);
    return p;
}

static int fw_restore(fw_instance *s, const void *saved)
{
    fw_saved *p = fw_find(s, saved);
    if (!p) {
        fw_error(s, "This state was not stored by this instance, or was freed.");
        return 0;
    }
    memcpy(s->model.v, p + 1, s->model.size);
    fw_check_series(&s->model);
    s->model.now_known = 0;
    return 1;
}

static int fw_forget(fw_instance *s, void *saved)
{
    fw_saved **p = &s->saved;
    if (!saved) return 1;
    while (*p && *p != saved) p = &(*p)->next;
    if (!*p) {
        fw_error(s, "This state was not stored by this instance, or was freed.");
        return 0;
    }
    saved = *p;
    *p = (*p)->next;
    free(saved);
    return 1;
}

/* A serialised state is the header of the model's file, the values, and their checksum. */
static size_t fw_serial_size(const fw_instance *s) { return sizeof(fw_header) + s->model.size + sizeof(uint32_t); }

static int fw_serialise(fw_instance *s, const void *saved, void *bytes, size_t size)
{
    const fw_saved *p = fw_find(s, saved);
    unsigned char *to = bytes;
    uint32_t checksum;
    if (!p || !bytes || size < fw_serial_size(s)) {
        fw_error(s, "The state is not known, or the memory for it is too small.");
        return 0;
    }
    memcpy(to, fw_head(&s->model.file), sizeof(fw_header));
    memcpy(to + sizeof(fw_header), p + 1, s->model.size);
    checksum = fw_checksum(to + sizeof(fw_header), s->model.size);
    memcpy(to + sizeof(fw_header) + s->model.size, &checksum, sizeof checksum);
    return 1;
}

static int fw_is_state(const fw_instance *s, const unsigned char *bytes, size_t size)
{
    uint32_t checksum;
    double weight;
    int point;
    if (!bytes || size < fw_serial_size(s) || memcmp(bytes, fw_head(&s->model.file), sizeof(fw_header)) != 0) return 0;
    bytes += sizeof(fw_header);
    memcpy(&checksum, bytes + s->model.size, sizeof checksum);
    memcpy(&point, bytes + offsetof(fw_values, point), sizeof point);
    memcpy(&weight, bytes + offsetof(fw_values, weight), sizeof weight);
    return checksum == fw_checksum(bytes, s->model.size) && point >= 0 && point < s->model.d.points - (weight > 0.0);
}

static fw_saved *fw_deserialise(fw_instance *s, const void *bytes, size_t size, void *old)
{
    fw_saved *p = fw_is_state(s, bytes, size) ? fw_save(s, old) : NULL;
    if (p) memcpy(p + 1, (const unsigned char *)bytes + sizeof(fw_header), s->model.size);
    else fw_error(s, "These bytes are not a state of this model.");
    return p;
}

#endif
