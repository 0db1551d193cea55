/* SPDX-License-Identifier: Apache-2.0 */
/* Jansson's accessors and its compact output. Members are searched linearly, because the largest
 * object is a group of the catalogue. Recursion is bounded by JSON_PARSER_MAX_DEPTH. */
#include "client/audit/page/platform/json_value.h"

#include "statemachine/base/infallible_allocation.h"

#include <stddef.h>

/* Returns the content of JSON, or an empty value if JSON is NULL or does not have TYPE. */
static const struct kz_json_value *as(const json_t *json, json_type type)
{
    static const struct kz_json_value empty;
    return json != NULL && json->type == type ? (const struct kz_json_value *)json : &empty;
}

struct kz_json_value *kz_json_value_create(json_type type)
{
    struct kz_json_value *value = kz_alloc_zeroed(sizeof *value);
    value->json = (json_t){type, 1};
    return value;
}

void kz_json_value_append(struct kz_json_value *parent, const char *key, json_t *value)
{
    size_t size = strlen(key) + 1;
    struct kz_json_member *member = kz_alloc_zeroed(sizeof *member + size);

    member->value = value;
    memcpy(member->key, key, size);
    *(parent->last == NULL ? &parent->first : &parent->last->next) = member;
    parent->last = member;
    parent->count++;
}

void json_delete(json_t *json)
{
    struct kz_json_value *value = (struct kz_json_value *)json;
    while (value->first != NULL) {
        struct kz_json_member *member = value->first;
        value->first = member->next;
        json_decref(member->value);
        free(member);
    }
    free(value->string);
    free(value);
}

/* ---- Scalars and arrays ---- */

json_int_t json_integer_value(const json_t *integer)
{
    return as(integer, JSON_INTEGER)->integer;
}

double json_real_value(const json_t *real)
{
    return as(real, JSON_REAL)->real;
}

const char *json_string_value(const json_t *string)
{
    return as(string, JSON_STRING)->string;
}

size_t json_string_length(const json_t *string)
{
    const char *text = json_string_value(string);
    return text == NULL ? 0 : strlen(text);
}

size_t json_array_size(const json_t *array)
{
    return as(array, JSON_ARRAY)->count;
}

json_t *json_array_get(const json_t *array, size_t index)
{
    struct kz_json_member *member = as(array, JSON_ARRAY)->first;
    for (; member != NULL && index > 0; index--)
        member = member->next;
    return json_object_iter_value(member);
}

/* ---- Objects ---- */

json_t *json_object(void)
{
    return &kz_json_value_create(JSON_OBJECT)->json;
}

static struct kz_json_member *find(const json_t *object, const char *key)
{
    struct kz_json_member *member = as(object, JSON_OBJECT)->first;
    while (member != NULL && (member->key[0] != key[0] || strcmp(member->key, key) != 0))
        member = member->next;
    return member;
}

json_t *json_object_get(const json_t *object, const char *key)
{
    return key == NULL ? NULL : json_object_iter_value(find(object, key));
}

int json_object_set_new(json_t *object, const char *key, json_t *value)
{
    KZ_ASSERT(json_is_object(object) && value != NULL);
    struct kz_json_member *member = find(object, key);
    if (member == NULL) {
        kz_json_value_append((struct kz_json_value *)object, key, value);
    } else {
        json_decref(member->value);
        member->value = value;
    }
    return 0;
}

int json_object_update(json_t *object, json_t *other)
{
    for (struct kz_json_member *member = json_object_iter(other); member != NULL;
         member = member->next)
        (void)json_object_set(object, member->key, member->value);
    return 0;
}

void *json_object_iter(json_t *object)
{
    return as(object, JSON_OBJECT)->first;
}

void *json_object_iter_next(json_t *object, void *iter)
{
    (void)object;
    return ((struct kz_json_member *)iter)->next;
}

const char *json_object_iter_key(void *iter)
{
    return iter == NULL ? NULL : ((struct kz_json_member *)iter)->key;
}

json_t *json_object_iter_value(void *iter)
{
    return iter == NULL ? NULL : ((struct kz_json_member *)iter)->value;
}

void *json_object_key_to_iter(const char *key)
{
    return (void *)((uintptr_t)key - offsetof(struct kz_json_member, key));
}

/* ---- Output, with which error messages quote a value ---- */

static void dump_string(const char *text, FILE *out)
{
    static const char escaped[] = KZ_JSON_ESCAPED;

    (void)fputc('"', out);
    for (; *text != '\0'; text++) {
        const char *found = *text == '/' ? NULL : strchr(escaped, *text);
        if (found != NULL)
            (void)fprintf(out, "\\%c", KZ_JSON_ESCAPES[found - escaped]);
        else
            (void)fprintf(out, (uint8_t)*text < ' ' ? "\\u%04X" : "%c", *text);
    }
    (void)fputc('"', out);
}

static void dump_real(double real, FILE *out)
{
    char text[32];
    (void)snprintf(text, sizeof text, "%.17g", real);
    (void)fprintf(out, "%s%s", text, strpbrk(text, ".e") == NULL ? ".0" : "");
}

static void dump(const json_t *json, FILE *out)
{
    const struct kz_json_value *value = (const struct kz_json_value *)json;
    bool is_object = json->type == JSON_OBJECT;

    switch (json->type) {
    case JSON_STRING: dump_string(value->string, out); return;
    case JSON_INTEGER: (void)fprintf(out, "%" JSON_INTEGER_FORMAT, value->integer); return;
    case JSON_REAL: dump_real(value->real, out); return;
    case JSON_TRUE: (void)fputs("true", out); return;
    case JSON_FALSE: (void)fputs("false", out); return;
    case JSON_NULL: (void)fputs("null", out); return;
    case JSON_OBJECT:
    case JSON_ARRAY: break;
    }
    (void)fputc(is_object ? '{' : '[', out);
    for (const struct kz_json_member *member = value->first; member != NULL;
         member = member->next) {
        if (is_object) {
            dump_string(member->key, out);
            (void)fputc(':', out);
        }
        dump(member->value, out);
        if (member->next != NULL) (void)fputc(',', out);
    }
    (void)fputc(is_object ? '}' : ']', out);
}

int json_dump_callback(const json_t *json, json_dump_callback_t callback, void *data, size_t flags)
{
    char *text = NULL;
    size_t size = 0;

    KZ_ASSERT(flags == (JSON_COMPACT | JSON_ENCODE_ANY));
    FILE *out = json == NULL ? NULL : open_memstream(&text, &size);
    if (out == NULL) return -1;
    dump(json, out);
    int result = fclose(out) == 0 ? callback(text, size, data) : -1;
    free(text);
    return result;
}
