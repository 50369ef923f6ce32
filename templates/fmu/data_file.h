/* The data file of a model: named arrays of doubles or floats behind a header with a checksum. fowtio/export/fmu/runtime/arrays.py writes it.

   Nothing in the file is trusted. Every accessor checks the shape and range of what it returns; after the first failure `problem`
   holds the reason, and the caller must not use the arrays. Licence: see LICENSE beside this file. */
#ifndef FOWTIO_DATA_FILE_H
#define FOWTIO_DATA_FILE_H

#include <math.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#if defined(_WIN32)
#define WIN32_LEAN_AND_MEAN
#include <windows.h>
#endif

#define FW_FILE_NAME "model.bin"
#define FW_MAGIC "fowtio\0\3" /* the last byte is the version of the format */
#define FW_MAX_BYTES (1L << 30)
#define FW_MAX_LENGTH (1 << 24) /* of an axis; sums of a few lengths then fit an int */
#define FW_RANK 5

typedef struct {
    char magic[8];
    uint32_t checksum; /* Adler-32 of all bytes after it */
    uint32_t count;    /* arrays */
    char token[48];
} fw_header;

/* Precedes the values of an array, which are in row-major order once fw_interleave has run. Unused axes have the length 1. */
typedef struct {
    char name[43];
    unsigned char width; /* bytes per value */
    uint32_t length[FW_RANK];
} fw_record;

/* Memory that is freed together. */
typedef union fw_block {
    union fw_block *next;
    double alignment[2];
} fw_block;

typedef struct {
    unsigned char *bytes;
    size_t size;
    fw_block *memory;
    char problem[400];
} fw_file;

static int fw_fail(fw_file *f, const char *format, ...)
{
    va_list arguments;
    if (f->problem[0]) return 0;
    va_start(arguments, format);
    vsnprintf(f->problem, sizeof f->problem, format, arguments);
    va_end(arguments);
    return 0;
}

/* Zeroed memory that lives as long as the file. */
static void *fw_allocate(fw_file *f, size_t count, size_t size)
{
    fw_block *block = count < (size_t)FW_MAX_BYTES / size ? calloc(1, sizeof *block + (count + 1) * size) : NULL;
    if (!block) {
        fw_fail(f, "there is not enough memory");
        return NULL;
    }
    block->next = f->memory;
    f->memory = block;
    return block + 1;
}

static void fw_close(fw_file *f)
{
    while (f->memory) {
        fw_block *next = f->memory->next;
        free(f->memory);
        f->memory = next;
    }
}

/* Adler-32 (RFC 1950). */
static uint32_t fw_checksum(const unsigned char *bytes, size_t size)
{
    uint64_t a = 1, b = 0;
    while (size) {
        size_t run = size < 65536 ? size : 65536;
        for (size -= run; run; run--) b += a += *bytes++;
        a %= 65521;
        b %= 65521;
    }
    return (uint32_t)(b << 16 | a);
}

static int fw_hex(char c)
{
    return c >= '0' && c <= '9' ? c - '0' : c >= 'a' && c <= 'f' ? c - 'a' + 10 : c >= 'A' && c <= 'F' ? c - 'A' + 10 : -1;
}

/* Path of the data file in a folder that is given as a file URI (FMI 2, RFC 8089) or as a path (FMI 3). */
static char *fw_path(fw_file *f, const char *folder)
{
    char *path = fw_allocate(f, strlen(folder) + sizeof FW_FILE_NAME + 1, 1), *end = path;
    int uri = strncmp(folder, "file:", 5) == 0;
    if (!path) return NULL;
    if (uri) {
        folder += strncmp(folder, "file://localhost/", 17) == 0 ? 16 : strncmp(folder, "file:///", 8) == 0 ? 7 : 5;
#if defined(_WIN32)
        if (folder[strspn(folder, "/")] && folder[strspn(folder, "/") + 1] == ':') folder += strspn(folder, "/"); /* a drive */
#endif
    }
    for (; *folder; folder++) {
        int escaped = uri && *folder == '%' && fw_hex(folder[1]) >= 0 && fw_hex(folder[2]) >= 0;
        *end++ = escaped ? (char)(16 * fw_hex(folder[1]) + fw_hex(folder[2])) : *folder;
        folder += 2 * escaped;
    }
    if (end > path && end[-1] != '/' && end[-1] != '\\') *end++ = '/';
    memcpy(end, FW_FILE_NAME, sizeof FW_FILE_NAME);
    return path;
}

static FILE *fw_stream(fw_file *f, const char *path)
{
#if defined(_WIN32) /* the standard's strings are UTF-8; an importer that uses the system's code page is served by fopen */
    int size = (int)strlen(path) + 1;
    wchar_t *wide = fw_allocate(f, (size_t)size, sizeof *wide);
    if (wide && MultiByteToWideChar(CP_UTF8, MB_ERR_INVALID_CHARS, path, -1, wide, size)) return _wfopen(wide, L"rb");
#endif
    (void)f;
    return fopen(path, "rb");
}

static int fw_read(fw_file *f, const char *folder)
{
    const char *path = fw_path(f, folder);
    FILE *stream = path ? fw_stream(f, path) : NULL;
    unsigned char *bytes = NULL;
    long size;
    if (!stream) return fw_fail(f, "it cannot be opened as %s", path ? path : folder);
    size = fseek(stream, 0, SEEK_END) == 0 ? ftell(stream) : -1;
    if (size >= (long)sizeof(fw_header) && size < FW_MAX_BYTES && fseek(stream, 0, SEEK_SET) == 0)
        bytes = fw_allocate(f, (size_t)size, 1);
    if (bytes && fread(bytes, 1, (size_t)size, stream) == (size_t)size) {
        f->bytes = bytes;
        f->size = (size_t)size;
    }
    fclose(stream);
    return f->bytes ? 1 : fw_fail(f, "it cannot be read, or its size is not that of a model");
}

static const fw_header *fw_head(const fw_file *f) { return (const fw_header *)(const void *)f->bytes; }

/* Number of values of an array; a product of lengths cannot overflow a double. */
static double fw_values_of(const fw_record *r)
{
    double count = 1.0;
    int k;
    for (k = 0; k < FW_RANK; k++) count *= r->length[k];
    return count;
}

/* Bytes of the values of an array, with the padding that aligns the next one. */
static double fw_bytes_of(const fw_record *r) { return sizeof(double) * ceil(fw_values_of(r) * r->width / sizeof(double)); }

static double fw_stored(const fw_record *r, size_t i)
{
    const void *body = r + 1;
    return r->width == sizeof(float) ? (double)((const float *)body)[i] : ((const double *)body)[i];
}

/* The values of an array as doubles, in which all is computed. */
static const double *fw_body(fw_file *f, const fw_record *r)
{
    const size_t count = (size_t)fw_values_of(r);
    double *out;
    size_t i;
    if (r->width == sizeof(double)) return (const double *)(const void *)(r + 1);
    out = fw_allocate(f, count, sizeof *out);
    for (i = 0; out && i < count; i++) out[i] = fw_stored(r, i);
    return out;
}

/* The file stores the first byte of every value, then the second, and so on. Reorder them in place into whole values. */
static int fw_interleave(fw_file *f, unsigned char *body, size_t count, size_t width)
{
    unsigned char *copy;
    size_t byte, i;
    if (count == 0) return 1;
    copy = (unsigned char *)malloc(count * width);
    if (!copy) return fw_fail(f, "there is not enough memory");
    memcpy(copy, body, count * width);
    for (byte = 0; byte < width; byte++)
        for (i = 0; i < count; i++) body[i * width + byte] = copy[byte * count + i];
    free(copy);
    return 1;
}

/* Check that the arrays fill the file exactly and that all values are finite. */
static int fw_check_records(fw_file *f)
{
    size_t at = sizeof(fw_header), i, count;
    uint32_t k;
    for (k = 0; k < fw_head(f)->count; k++) {
        const fw_record *r = (const fw_record *)(const void *)(f->bytes + at);
        if (f->size - at < sizeof *r || r->name[sizeof r->name - 1]) return fw_fail(f, "its list of arrays is damaged");
        at += sizeof *r;
        if (r->width != sizeof(float) && r->width != sizeof(double)) return fw_fail(f, "%s has an unknown precision", r->name);
        if (fw_bytes_of(r) > (double)(f->size - at)) return fw_fail(f, "it ends within %s", r->name);
        for (i = 0; i < FW_RANK; i++)
            if (r->length[i] > FW_MAX_LENGTH) return fw_fail(f, "%s is too large", r->name);
        count = (size_t)fw_values_of(r);
        if (!fw_interleave(f, f->bytes + at, count, r->width)) return 0;
        for (i = 0; i < count; i++)
            if (!isfinite(fw_stored(r, i))) return fw_fail(f, "%s holds a number that is not finite", r->name);
        at += (size_t)fw_bytes_of(r);
    }
    return at == f->size ? 1 : fw_fail(f, "it has bytes after its last array");
}

/* Read and verify the file of the model with this token. */
static int fw_open(fw_file *f, const char *folder, const char *token)
{
    const size_t summed = sizeof fw_head(f)->magic + sizeof fw_head(f)->checksum;
    const fw_header *head;
    if (!folder || !*folder) return fw_fail(f, "the importer gave no location of the resources");
    if (!fw_read(f, folder)) return 0;
    head = fw_head(f);
    if (memcmp(head->magic, FW_MAGIC, sizeof head->magic) != 0) return fw_fail(f, "it is not a model for this binary");
    if (head->checksum != fw_checksum(f->bytes + summed, f->size - summed)) return fw_fail(f, "it is damaged: the checksum is wrong");
    if (head->token[sizeof head->token - 1] || strcmp(head->token, token) != 0)
        return fw_fail(f, "it belongs to another model than the GUID or instantiation token");
    return fw_check_records(f);
}

static const fw_record *fw_find_record(const fw_file *f, const char *name)
{
    const fw_record *r = (const fw_record *)(const void *)(fw_head(f) + 1);
    uint32_t k;
    for (k = 0; k < fw_head(f)->count; k++) {
        if (strcmp(r->name, name) == 0) return r;
        r = (const fw_record *)(const void *)((const unsigned char *)(r + 1) + (size_t)fw_bytes_of(r));
    }
    return NULL;
}

/* Length of an axis of an array, which must be at least `least`. */
static int fw_length(fw_file *f, const char *name, int axis, int least)
{
    const fw_record *r = fw_find_record(f, name);
    if (r && (int)r->length[axis] >= least) return (int)r->length[axis];
    fw_fail(f, "%s is missing or too short", name);
    return least;
}

/* The array of that name; `rank` lengths follow. */
static const double *fw_array(fw_file *f, const char *name, int rank, ...)
{
    const fw_record *r = fw_find_record(f, name);
    va_list lengths;
    int k, fits = r != NULL;
    va_start(lengths, rank);
    for (k = 0; k < FW_RANK && fits; k++) fits = (int)r->length[k] == (k < rank ? va_arg(lengths, int) : 1);
    va_end(lengths);
    if (fits) return fw_body(f, r);
    fw_fail(f, "%s is missing or has another shape than the other arrays require", name);
    return NULL;
}

/* A single number from low to high. */
static double fw_number(fw_file *f, const char *name, double low, double high)
{
    const double *value = fw_array(f, name, 0);
    if (value && *value >= low && *value <= high) return *value;
    fw_fail(f, "%s lies outside %g to %g", name, low, high);
    return low;
}

static double fw_real(fw_file *f, const char *name) { return fw_number(f, name, -HUGE_VAL, HUGE_VAL); }

/* `count` integers from `low` up to but not including `end`. */
static const int *fw_indices(fw_file *f, const char *name, int count, int low, int end)
{
    const double *value = fw_array(f, name, 1, count);
    int *out = value ? fw_allocate(f, (size_t)count, sizeof *out) : NULL, k;
    for (k = 0; out && k < count; k++) {
        if (value[k] < low || value[k] >= end || value[k] != floor(value[k])) {
            fw_fail(f, "%s holds %g; expected an integer from %d to %d", name, value[k], low, end - 1);
            return NULL;
        }
        out[k] = (int)value[k];
    }
    return out;
}

static int fw_index(fw_file *f, const char *name, int low, int end)
{
    const int *value = fw_indices(f, name, 1, low, end);
    return value ? *value : low;
}

/* The name of an array that belongs to a group; `text` has the size of a record's name. */
static const char *fw_name(char *text, const char *group, const char *member)
{
    snprintf(text, sizeof((fw_record *)0)->name, "%.29s.%.12s", group, member);
    return text;
}

/* The name of one of several groups; `text` has 24 characters. */
static const char *fw_numbered(char *text, const char *group, int number)
{
    snprintf(text, 24, "%s%d", group, number);
    return text;
}

#endif
