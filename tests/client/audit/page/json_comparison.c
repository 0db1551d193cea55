/* SPDX-License-Identifier: Apache-2.0 */
/* The page's functions have jansson's names, so the real library is loaded at run time. */
#include "tests/client/audit/page/json_comparison.h"

#include "statemachine/base/assert.h"

#include <dlfcn.h>
#include <jansson.h>

#define REAL(name) (__extension__(typeof(name) *) find_real(#name))

static void *find_real(const char *name)
{
    static void *library;
    if (library == NULL) library = dlopen("libjansson.so.4", RTLD_NOW | RTLD_LOCAL);
    KZ_ASSERT(library != NULL);
    return dlsym(library, name);
}

/* Returns 0 if jansson reads TEXT as its value EXPECTED. */
static int compare_dump(const char *text, size_t size, void *expected)
{
    json_t *json = REAL(json_loadb)(text, size, JSON_DECODE_ANY, NULL);
    int is_equal = REAL(json_equal)(json, expected);
    REAL(json_delete)(json);
    return !is_equal;
}

static bool agree(const char *text, size_t size, size_t flags)
{
    json_error_t error, real_error;
    json_t *json = json_loadb(text, size, flags, &error);
    json_t *real = REAL(json_loadb)(text, size, flags, &real_error);
    bool is_same = (json == NULL) == (real == NULL);

    if (json != NULL && real != NULL)
        is_same = json_dump_callback(json, compare_dump, real, JSON_COMPACT | JSON_ENCODE_ANY) == 0;
    json_decref(json);
    REAL(json_delete)(real);
    return is_same;
}

bool kz_json_parsers_agree(const char *text, size_t size)
{
    return agree(text, size, JSON_REJECT_DUPLICATES | JSON_DECODE_ANY) &&
           agree(text, size, JSON_DISABLE_EOF_CHECK);
}
