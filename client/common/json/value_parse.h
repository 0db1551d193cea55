/* SPDX-License-Identifier: Apache-2.0 */
/* Values inside a line: each function reads VALUE, which the line calls NAME, by one form.
 * Returns: KZ_OK; else KZ_MALFORMED with one sentence made from the name, the value as it stands in
 * the line (cut when it is long), and what the form allows. The output may have changed then. */
#ifndef KZ_JSON_VALUE_PARSE_H
#define KZ_JSON_VALUE_PARSE_H

#include "statemachine/base/status.h"
#include "statemachine/record/schema.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* Reads JSON as jansson does. A byte order mark before it, as Windows writes it, is passed over; if
 * TEXT was saved in a way that nobody can read, OUT_REASON says so (text_encoding.h). */
json_t *kz_value_load(const char *text, size_t size, json_error_t *out_reason);

/* The same for the file PATH. */
json_t *kz_value_load_file(const char *path, json_error_t *out_reason);

enum kz_status kz_value_number(const char *name, const json_t *value, int64_t min, int64_t max,
                               int64_t *out_number, struct kz_error *error);
enum kz_status kz_value_word(const char *name, const json_t *value,
                             const struct kz_enum_names *words, uint8_t *out_number,
                             struct kz_error *error);

/* Reads FIELD of ENTRY, which is no list. "3", 3.0 and "true" count as 3 and true, as spreadsheets
 * write them. A text lives as long as VALUE. */
enum kz_status kz_value_field(const struct kz_field *field, const json_t *value,
                              struct kz_entry *entry, struct kz_error *error);

/* Reads base64 of SIZE_MIN to SIZE_MAX bytes. */
enum kz_status kz_value_base64(const char *name, const json_t *value, size_t size_min,
                               size_t size_max, uint8_t *out, size_t *out_size,
                               struct kz_error *error);

/* Reads SIZE bytes as hex digits. */
enum kz_status kz_value_hex(const char *name, const json_t *value, size_t size, uint8_t *out,
                            struct kz_error *error);

/* The text lives as long as VALUE. */
enum kz_status kz_value_address(const char *name, const json_t *value, struct kz_text *out_text,
                                struct kz_error *error);

/* Fill ERROR and return KZ_MALFORMED: VALUE is not what is ALLOWED; it is not there; the line has a
 * key that an entry of TYPE has not. */
enum kz_status kz_value_fail(const char *name, const json_t *value, const char *allowed,
                             struct kz_error *error);
enum kz_status kz_value_fail_missing(const char *name, struct kz_error *error);
enum kz_status kz_value_fail_unknown(const char *key, enum kz_entry_type type,
                                     struct kz_error *error);

#endif
