/* SPDX-License-Identifier: Apache-2.0 */
/* Parses JSON values of the individual field types. Each parsing function reads VALUE, whose key in
 * the line is NAME. It returns KZ_OK, or KZ_MALFORMED with a message that contains the name, the
 * value (truncated if it is long) and a description of the valid values. The output may be modified
 * even if parsing fails. */
#ifndef KZ_JSON_VALUE_PARSE_H
#define KZ_JSON_VALUE_PARSE_H

#include "statemachine/base/status.h"
#include "statemachine/record/schema.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* Parses a JSON document with jansson, and ignores a leading byte order mark. If parsing fails
 * because TEXT has the wrong encoding, OUT_REASON says so (text_encoding.h). */
json_t *kz_value_load(const char *text, size_t size, json_error_t *out_reason);

/* Parses the JSON document in the file PATH, and ignores a leading byte order mark. On failure,
 * returns NULL and describes the problem in OUT_REASON. */
json_t *kz_value_load_file(const char *path, json_error_t *out_reason);

/* Returns a message or a path as a JSON string, even if it is not valid UTF-8. */
json_t *kz_value_message(const char *text);

enum kz_status kz_value_number(const char *name, const json_t *value, int64_t min, int64_t max,
                               int64_t *out_number, struct kz_error *error);
enum kz_status kz_value_enum(const char *name, const json_t *value,
                             const struct kz_enum_names *words, uint8_t *out_number,
                             struct kz_error *error);

/* Parses the JSON VALUE and stores it in FIELD of ENTRY. FIELD must not be a list. "3" and 3.0 are
 * accepted for 3, and "true" for true, because spreadsheets write values like that. A string is not
 * copied, so the entry then points into VALUE. */
enum kz_status kz_value_field(const struct kz_field *field, const json_t *value,
                              struct kz_entry *entry, struct kz_error *error);

/* Decodes a base64 string into between SIZE_MIN and SIZE_MAX bytes. */
enum kz_status kz_value_base64(const char *name, const json_t *value, size_t size_min,
                               size_t size_max, uint8_t *out, size_t *out_size,
                               struct kz_error *error);

/* Decodes a string of hex digits into exactly SIZE bytes. */
enum kz_status kz_value_hex(const char *name, const json_t *value, size_t size, uint8_t *out,
                            struct kz_error *error);

/* Reads a network address. OUT_TEXT points into VALUE. */
enum kz_status kz_value_address(const char *name, const json_t *value, struct kz_text *out_text,
                                struct kz_error *error);

/* These functions write an error message to ERROR and return KZ_MALFORMED.
 * - kz_value_fail() reports that VALUE does not match the description ALLOWED.
 * - kz_value_fail_missing() reports that the key NAME is missing.
 * - kz_value_fail_unknown() reports that KEY is not a field of the entry type TYPE. */
enum kz_status kz_value_fail(const char *name, const json_t *value, const char *allowed,
                             struct kz_error *error);
enum kz_status kz_value_fail_missing(const char *name, struct kz_error *error);
enum kz_status kz_value_fail_unknown(const char *key, enum kz_entry_type type,
                                     struct kz_error *error);

/* Checks that the object JSON has only keys from the space-separated list NAMES. Several
 * consecutive names count as a key too, which the cluster file's member "cluster nodes" relies on.
 * Errors: KZ_MALFORMED, with a message that names the first unknown key. */
enum kz_status kz_value_check_names(json_t *json, const char *names, struct kz_error *error);

#endif
