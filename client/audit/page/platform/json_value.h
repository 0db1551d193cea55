/* SPDX-License-Identifier: Apache-2.0 */
/* The values behind jansson's interface. Debian has no jansson for WebAssembly, so the module
 * implements the functions with which the catalogue and the cluster file are read. */
#ifndef KZ_PAGE_PLATFORM_JSON_VALUE_H
#define KZ_PAGE_PLATFORM_JSON_VALUE_H

#include <jansson.h>
#include <stdint.h>

/* The letters that may follow a backslash, except `u`, and the characters that they stand for. */
#define KZ_JSON_ESCAPES "\"\\/bfnrt"
#define KZ_JSON_ESCAPED "\"\\/\b\f\n\r\t"

/* A member of an object, or an element of an array, which has an empty key. */
struct kz_json_member {
    struct kz_json_member *next;
    json_t *value;
    char key[];
};

struct kz_json_value {
    json_t json;
    json_int_t integer;
    double real;
    char *string;
    struct kz_json_member *first;
    struct kz_json_member *last;
    size_t count;
};

struct kz_json_value *kz_json_value_create(json_type type);

/* Appends VALUE to an object or an array, which takes over the reference. KEY is copied. */
void kz_json_value_append(struct kz_json_value *parent, const char *key, json_t *value);

#endif
