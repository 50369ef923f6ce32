/* instances TOKEN COUNT URI: makes and frees instances of a model, with steps, parameters at their limits, and stored states.
   Prints by how many kilobytes the resident memory has grown since a tenth of them.

   instances TOKEN 0 URI...: does the same once for each folder of a damaged model, whose calls may fail but must return.
   Prints how many of them were loaded. The sea and the turbulence act where the name of the folder contains "series". */
#include "fmi2.c"

static int strict;

#define MUST(condition) do { if (!(condition) && strict) { printf("line %d: %s\n", __LINE__, #condition); exit(1); } } while (0)

static long resident(void)
{
    long all = 0, here = 0;
    FILE *f = fopen("/proc/self/statm", "r");
    MUST(f && fscanf(f, "%ld %ld", &all, &here) == 2);
    fclose(f);
    return here * 4;
}

/* Set all inputs to one, or all tunable parameters to a fraction of their range. */
static void set(fmi2Component c, int kind, double fraction)
{
    const fw_variables *v = &((fw_handle *)c)->body->model.d.variables;
    unsigned vr;
    for (vr = 0; vr < (unsigned)v->count; vr++) {
        const int i = v->index[vr];
        double x = 1.0;
        if (v->kind[vr] != kind || (kind == V_PARAMETER && !v->tunable[i])) continue;
        if (kind == V_PARAMETER) x = fw_blend(v->low[i], v->high[i], fraction);
        MUST(fmi2SetReal(c, &vr, 1, &x) == fmi2OK);
    }
}

/* Use one instance; without `series`, inputs replace its sea and turbulence from the start. Whether it was made. */
static int exercise(const char *token, const char *resources, int n, int series)
{
    fmi2Component c = fmi2Instantiate("one", fmi2CoSimulation, token, resources, NULL, 0, 0);
    const fw_variables *v;
    fmi2FMUstate state = NULL;
    unsigned vr;
    int k;
    MUST(c);
    if (!c) return 0;
    v = &((fw_handle *)c)->body->model.d.variables;
    MUST(fmi2SetupExperiment(c, 0, 0, 0, 0, 0) == fmi2OK);
    if (!series) set(c, V_INPUT, 0.0);
    else if (n % 3 == 1) set(c, V_PARAMETER, 0.55);
    MUST(fmi2EnterInitializationMode(c) == fmi2OK && fmi2ExitInitializationMode(c) == fmi2OK);
    for (k = 0; k < 10; k++) MUST(fmi2DoStep(c, 0.1 * k, 0.1, 1) == fmi2OK);
    MUST(fmi2GetFMUstate(c, &state) == fmi2OK);
    if (n % 3 == 2) set(c, V_PARAMETER, 0.0);
    set(c, V_INPUT, 0.0);
    MUST(fmi2DoStep(c, 1.0, 0.37, 1) == fmi2OK);
    for (vr = 0; vr < (unsigned)v->count; vr++) {
        double x;
        if (v->kind[vr] != V_INTEGER && (v->kind[vr] != V_DERIVATIVE || vr % 100 == 0)) MUST(fmi2GetReal(c, &vr, 1, &x) == fmi2OK && isfinite(x));
    }
    MUST(fmi2SetFMUstate(c, state) == fmi2OK);
    if (strict) MUST(fmi2DoStep(c, 1.0, 0.1, 1) == fmi2OK);
    if (n % 2) MUST(fmi2FreeFMUstate(c, &state) == fmi2OK);
    fmi2FreeInstance(c);
    return 1;
}

int main(int argc, char **argv)
{
    const int count = atoi(argv[2]);
    long before = 0, loaded = 0;
    int n;
    strict = count > 0;
    for (n = 0; n < count; n++) {
        exercise(argv[1], argv[3], n, n % 50 < 6); /* a synthesis takes as long as a hundred instances */
        if (n == count / 10) before = resident();
    }
    for (n = 3; n < argc && !strict; n++) loaded += exercise(argv[1], argv[n], 1, strstr(argv[n], "series") != NULL);
    printf("%ld\n", strict ? resident() - before : loaded);
    return 0;
}
