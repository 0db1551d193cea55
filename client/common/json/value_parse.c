/* SPDX-License-Identifier: Apache-2.0 */
/* Loads JSON documents, converts their values, and formats the error messages for invalid
 * values. */
#include "client/common/json/value_parse.h"

#include "client/common/json/field_text.h"
#include "client/common/json/text_encoding.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/utf8.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define FILE_SIZE_MAX (64 << 20)
#define SHOWN_SIZE    48 /* The most bytes of a value that an error shows. */
/* 2^53. A double represents every integer up to this. */
#define EXACT_INTEGER_MAX 9007199254740992.0

json_t *kz_value_load(const char *text, size_t size, json_error_t *out_reason)
{
    size_t skipped = kz_text_encoding_bom_size(text, size);
    json_t *json = json_loadb(text + skipped, size - skipped,
                              JSON_REJECT_DUPLICATES | JSON_DECODE_ANY, out_reason);
    struct kz_text_location fault;
    if (json != NULL || kz_text_encoding_check(text, size, &fault)) return json;
    *out_reason = (json_error_t){.line = fault.line,
                                 .column = fault.column,
                                 .position = fault.byte,
                                 .text = KZ_TEXT_ENCODING_FAULT};
    return NULL;
}

json_t *kz_value_load_file(const char *path, json_error_t *out_reason)
{
    char *text = malloc(FILE_SIZE_MAX + 1);
    FILE *file = text == NULL ? NULL : fopen(path, "re");
    size_t size = file == NULL ? 0 : fread(text, 1, FILE_SIZE_MAX + 1, file);
    json_t *json = NULL;

    if (file != NULL && ferror(file) == 0 && size <= FILE_SIZE_MAX) {
        json = kz_value_load(text, size, out_reason);
    } else {
        *out_reason = (json_error_t){.line = -1, .column = -1};
        (void)snprintf(out_reason->text, sizeof out_reason->text, "cannot read the file: %s",
                       size > FILE_SIZE_MAX ? "it exceeds the limit of 64 MiB" : strerror(errno));
    }
    if (file != NULL) (void)fclose(file);
    free(text);
    return json;
}

json_t *kz_value_message(const char *text)
{
    char copy[BUFSIZ];
    (void)snprintf(copy, sizeof copy, "%s", text);
    return json_string(kz_utf8_repair(copy));
}

/* ---- Errors ---- */

/* A value to show in an error message. It is truncated if it is too long. */
struct shown {
    char text[SHOWN_SIZE + sizeof "…"];
    size_t size;
};

/* Appends as many of the SIZE bytes as fit. Returns 0, or -1 if the value had to be truncated. */
static int show_part(const char *bytes, size_t size, void *context)
{
    struct shown *shown = context;
    size_t space = SHOWN_SIZE - shown->size;
    size_t count = size < space ? size : space;

    memcpy(shown->text + shown->size, bytes, count);
    shown->size += count;
    if (count == size) return 0;

    memcpy(shown->text + shown->size, "…", sizeof "…");
    return -1;
}

enum kz_status kz_value_fail(const char *name, const json_t *value, const char *allowed,
                             struct kz_error *error)
{
    struct shown shown = {.size = 0};
    (void)json_dump_callback(value, show_part, &shown, JSON_COMPACT | JSON_ENCODE_ANY);
    return kz_error_set(error, KZ_MALFORMED, "\"%s\": %s is not %s", name, shown.text, allowed);
}

enum kz_status kz_value_fail_missing(const char *name, struct kz_error *error)
{
    return kz_error_set(error, KZ_MALFORMED, "\"%s\" is missing", name);
}

enum kz_status kz_value_fail_unknown(const char *key, enum kz_entry_type type,
                                     struct kz_error *error)
{
    struct shown shown = {.size = 0};
    (void)show_part(key, strlen(key), &shown);
    return kz_error_set(error, KZ_MALFORMED, "\"%s\" is not a field of an entry of type \"%s\"",
                        shown.text, kz_enum_name(&kz_entry_type_names, type));
}

/* ---- Values ---- */

/* Reads an integer. It may also be written as a string ("3") or with a decimal point (3.0), as
 * spreadsheet exports do. Returns false for any other value. */
static bool read_number(const json_t *value, int64_t *out_number)
{
    if (json_is_integer(value)) {
        *out_number = json_integer_value(value);
        return true;
    }
    double real = json_real_value(value); /* 0 if VALUE is not a real. */
    if (json_is_real(value) && real >= -EXACT_INTEGER_MAX && real <= EXACT_INTEGER_MAX) {
        *out_number = (int64_t)real;
        return (double)*out_number == real;
    }
    const char *text = json_string_value(value); /* NULL if VALUE is not a string. */
    size_t digits = text == NULL ? 0 : strspn(text + (text[0] == '-'), "0123456789");
    if (digits == 0 || digits > 18 || digits + (text[0] == '-') != json_string_length(value))
        return false;
    *out_number = strtoll(text, NULL, 10);
    return true;
}

enum kz_status kz_value_number(const char *name, const json_t *value, int64_t min, int64_t max,
                               int64_t *out_number, struct kz_error *error)
{
    int64_t number = 0;

    if (!read_number(value, &number) || number < min || number > max) {
        char allowed[KZ_ALLOWED_SIZE];
        (void)snprintf(allowed, sizeof allowed, "a whole number from %" PRId64 " to %" PRId64, min,
                       max);
        return kz_value_fail(name, value, allowed, error);
    }
    *out_number = number;
    return KZ_OK;
}

enum kz_status kz_value_enum(const char *name, const json_t *value,
                             const struct kz_enum_names *words, uint8_t *out_number,
                             struct kz_error *error)
{
    char allowed[KZ_ALLOWED_SIZE];
    if (json_is_string(value) &&
        kz_enum_name_find(words, json_string_value(value), json_string_length(value), out_number))
        return KZ_OK;
    (void)kz_enum_names_join(stpcpy(allowed, "one of "), words, ", ");
    return kz_value_fail(name, value, allowed, error);
}

enum kz_status kz_value_field(const struct kz_field *field, const json_t *value,
                              struct kz_entry *entry, struct kz_error *error)
{
    char allowed[KZ_ALLOWED_SIZE];
    char digits[24];
    int64_t number = 0;
    const char *text = json_string_value(value); /* NULL if VALUE is not a string. */
    size_t size = json_string_length(value);

    if (kz_field_types[field->type].is_number && read_number(value, &number)) {
        size = (size_t)snprintf(digits, sizeof digits, "%" PRId64, number);
        text = digits;
    } else if (json_is_boolean(value)) {
        text = json_is_true(value) ? "true" : "false";
        size = strlen(text);
    }
    bool is_text = kz_field_types[field->type].text_size_max == 0 || json_is_string(value);
    if (text != NULL && is_text && kz_field_parse(field, text, size, entry)) return KZ_OK;
    kz_field_describe(field, allowed);
    return kz_value_fail(field->name, value, allowed, error);
}

enum kz_status kz_value_hex(const char *name, const json_t *value, size_t size, uint8_t *out,
                            struct kz_error *error)
{
    if (json_is_string(value) && kz_hex_read(json_string_value(value), out, size)) return KZ_OK;
    char allowed[KZ_ALLOWED_SIZE];
    (void)snprintf(allowed, sizeof allowed, "%zu hex digits", 2 * size);
    return kz_value_fail(name, value, allowed, error);
}

enum kz_status kz_value_base64(const char *name, const json_t *value, size_t size_min,
                               size_t size_max, uint8_t *out, size_t *out_size,
                               struct kz_error *error)
{
    const char *text = json_string_value(value); /* NULL if VALUE is not a string. */
    if (text != NULL && kz_base64_read(text, json_string_length(value), out, size_max, out_size) &&
        *out_size >= size_min)
        return KZ_OK;
    char allowed[KZ_ALLOWED_SIZE];
    if (size_min == size_max)
        (void)snprintf(allowed, sizeof allowed, "base64 of %zu bytes", size_min);
    else
        (void)snprintf(allowed, sizeof allowed, "base64 of %zu to %zu bytes", size_min, size_max);
    return kz_value_fail(name, value, allowed, error);
}

enum kz_status kz_value_address(const char *name, const json_t *value, struct kz_text *out_text,
                                struct kz_error *error)
{
    if (!json_is_string(value) || json_string_length(value) > KZ_ADDRESS_SIZE_MAX ||
        !kz_utf8_is_printable(json_string_value(value), json_string_length(value)))
        return kz_value_fail(name, value, "an address of at most 64 bytes", error);
    *out_text = (struct kz_text){json_string_value(value), (uint16_t)json_string_length(value)};
    return KZ_OK;
}

enum kz_status kz_value_check_names(json_t *json, const char *names, struct kz_error *error)
{
    const char *key;
    json_t *value;

    json_object_foreach(json, key, value)
    {
        const char *found = strstr(names, key);
        size_t size = strlen(key);
        bool is_listed = found != NULL && size > 0 && (found == names || found[-1] == ' ') &&
                         (found[size] == ' ' || found[size] == '\0');
        if (!is_listed)
            return kz_error_set(error, KZ_MALFORMED,
                                "unknown field \"%.48s\"; the valid fields are: %s", key, names);
    }
    return KZ_OK;
}
