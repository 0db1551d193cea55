/* SPDX-License-Identifier: Apache-2.0 */
/* Parses, formats and describes entry fields, with one case for each field type. */
#include "client/common/json/field_text.h"

#include "client/common/json/json_writer.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/utf8.h"
#include "statemachine/record/date.h"

#include <assert.h>
#include <inttypes.h>
#include <stdckdint.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

/* ---- Parsing ---- */

/* Parses a decimal integer between MIN and MAX. */
static bool parse_number(const char *text, size_t size, int64_t min, int64_t max, int64_t *out)
{
    bool negative = size > 0 && text[0] == '-';
    int64_t value = 0; /* Accumulated as a negative number, because −INT64_MIN would overflow. */

    if (size == negative) return false;
    for (size_t i = negative; i < size; i++) {
        if (text[i] < '0' || text[i] > '9') return false;
        if (ckd_mul(&value, value, 10)) return false;
        if (ckd_sub(&value, value, text[i] - '0')) return false;
    }
    if (!negative && ckd_sub(&value, 0, value)) return false;
    if (value < min || value > max) return false;
    *out = value;
    return true;
}

/* Parses true or false. Case is ignored, because spreadsheets write these words in capitals. */
static bool parse_bool(const char *text, size_t size, bool *out)
{
    bool is_true = size == 4 && strncasecmp(text, "true", 4) == 0;
    if (!is_true && !(size == 5 && strncasecmp(text, "false", 5) == 0)) return false;
    *out = is_true;
    return true;
}

bool kz_field_parse(const struct kz_field *field, const char *text, size_t size,
                    struct kz_entry *entry)
{
    const struct kz_field_type *form = &kz_field_types[field->type];
    void *member = (uint8_t *)entry + field->offset;
    int64_t number;
    bool is_on;

    if (form->is_number) {
        if (!parse_number(text, size, form->min, form->max, &number)) return false;
        kz_field_type_set(field->type, member, number);
        if (field->type == KZ_FIELD_TYPE_TIME && field->optional)
            entry->application.has_applied_at = true;
        return true;
    }
    switch (field->type) {
    case KZ_FIELD_TYPE_BOOL: return parse_bool(text, size, member);
    case KZ_FIELD_TYPE_SETTING:
        if (!parse_bool(text, size, &is_on)) return false;
        *(uint8_t *)member = is_on ? KZ_SETTING_ON : KZ_SETTING_OFF;
        return true;
    case KZ_FIELD_TYPE_ENUM: return kz_enum_name_find(field->names, text, size, member);
    case KZ_FIELD_TYPE_DATE: return kz_date_parse(text, size, member);
    case KZ_FIELD_TYPE_HOUR: return kz_hour_parse(text, size, member);
    case KZ_FIELD_TYPE_ID:
    case KZ_FIELD_TYPE_HASH: return kz_hex_read(text, member, form->size);
    case KZ_FIELD_TYPE_TEXT:
    case KZ_FIELD_TYPE_LONG_TEXT:
        if (size > form->text_size_max || !kz_utf8_is_text(text, size)) return false;
        *(struct kz_text *)member = (struct kz_text){text, (uint16_t)size};
        return true;
    default: return false;
    }
}

/* ---- Writing JSON ---- */

char *kz_field_put(char *out, const struct kz_field *field, const void *member)
{
    static_assert(KZ_DATE_TEXT_SIZE >= KZ_HOUR_TEXT_SIZE,
                  "the buffer for a date must also fit a time of day");
    const struct kz_field_type *form = &kz_field_types[field->type];
    char text[KZ_DATE_TEXT_SIZE];

    if (form->is_number) return kz_put_signed(out, kz_field_type_get(field->type, member));
    switch (field->type) {
    case KZ_FIELD_TYPE_BOOL: return stpcpy(out, *(const bool *)member ? "true" : "false");
    case KZ_FIELD_TYPE_SETTING:
        return stpcpy(out, *(const uint8_t *)member == KZ_SETTING_ON ? "true" : "false");
    case KZ_FIELD_TYPE_ENUM:
        return kz_put_quoted(out, kz_enum_name(field->names, *(const uint8_t *)member));
    case KZ_FIELD_TYPE_DATE: kz_date_format(*(const int32_t *)member, text); break;
    case KZ_FIELD_TYPE_HOUR: kz_hour_format(*(const int32_t *)member, text); break;
    case KZ_FIELD_TYPE_ID:
    case KZ_FIELD_TYPE_HASH: return kz_put_hex(out, member, form->size);
    default: return kz_put_text(out, *(const struct kz_text *)member);
    }
    return kz_put_quoted(out, text);
}

/* ---- Descriptions for help and error messages ---- */

char *kz_enum_names_join(char *out, const struct kz_enum_names *words, const char *between)
{
    char *first = out;
    for (unsigned number = 0; number < words->count; number++) {
        if (!kz_enum_name_exists(words, number)) continue;
        if (out != first) out = stpcpy(out, between);
        out = stpcpy(out, kz_enum_name(words, number));
    }
    return out;
}

void kz_field_describe(const struct kz_field *field, char out[static KZ_ALLOWED_SIZE])
{
    const struct kz_field_type *form = &kz_field_types[field->type];
    char min[KZ_DATE_TEXT_SIZE];
    char max[KZ_DATE_TEXT_SIZE];

    switch (field->type) {
    case KZ_FIELD_TYPE_BOOL:
    case KZ_FIELD_TYPE_SETTING: (void)stpcpy(out, "true or false"); break;
    case KZ_FIELD_TYPE_ENUM:
        (void)kz_enum_names_join(stpcpy(out, "one of "), field->names, ", ");
        break;
    case KZ_FIELD_TYPE_DATE:
        kz_date_format((int32_t)field->min, min);
        kz_date_format((int32_t)field->max, max);
        (void)snprintf(out, KZ_ALLOWED_SIZE, "a valid date from %s to %s", min, max);
        break;
    case KZ_FIELD_TYPE_HOUR: (void)stpcpy(out, "a time of day from 00:00 to 23:59"); break;
    case KZ_FIELD_TYPE_ID:
    case KZ_FIELD_TYPE_HASH:
        (void)snprintf(out, KZ_ALLOWED_SIZE, "%d hex digits", 2 * form->size);
        break;
    case KZ_FIELD_TYPE_TEXT:
    case KZ_FIELD_TYPE_LONG_TEXT:
        (void)snprintf(out, KZ_ALLOWED_SIZE,
                       "a text of %" PRId64 " to %" PRId64 " bytes of UTF-8 (about %" PRId64
                       " Cyrillic letters)",
                       field->min, field->max, field->max / 2);
        break;
    default:
        if (field->max == 0 || field->max == INT64_MAX)
            (void)stpcpy(out, "a whole number");
        else
            (void)snprintf(out, KZ_ALLOWED_SIZE, "a whole number from %" PRId64 " to %" PRId64,
                           field->min, field->max);
        break;
    }
}

void kz_field_usage(const struct kz_field *field, char out[static KZ_ALLOWED_SIZE])
{
    static const char *const usages[KZ_FIELD_TYPE_END] = {
        [KZ_FIELD_TYPE_BOOL] = "true|false", [KZ_FIELD_TYPE_SETTING] = "true|false",
        [KZ_FIELD_TYPE_DATE] = "YYYY-MM-DD", [KZ_FIELD_TYPE_HOUR] = "HH:MM",
        [KZ_FIELD_TYPE_ID] = "HEX",          [KZ_FIELD_TYPE_HASH] = "HEX",
        [KZ_FIELD_TYPE_TEXT] = "TEXT",       [KZ_FIELD_TYPE_LONG_TEXT] = "TEXT",
    };
    const char *usage = usages[field->type];
    if (field->type == KZ_FIELD_TYPE_ENUM)
        (void)kz_enum_names_join(out, field->names, "|");
    else
        (void)stpcpy(out, usage == NULL ? "NUMBER" : usage);
}
