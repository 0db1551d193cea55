/* SPDX-License-Identifier: Apache-2.0 */
/* How the fields of an entry are spelled: as text, as JSON, and what they may be in words for
 * people. Each form (statemachine/record/field_type.h) has its spelling here alone. */
#ifndef KZ_JSON_FIELD_TEXT_H
#define KZ_JSON_FIELD_TEXT_H

#include "statemachine/record/schema.h"

/* Sets FIELD of ENTRY from TEXT, which has SIZE bytes and a closing zero. Numbers are decimal,
 * booleans are true or false, and field_type.h shows the other forms. A text is not copied: the
 * entry points to it. Returns: false if TEXT does not have the field's form; the field may have
 * changed then. A list can not be set from text. */
bool kz_field_parse(const struct kz_field *field, const char *text, size_t size,
                    struct kz_entry *entry);

/* Writes the value at MEMBER as JSON, as json_writer.h does. FIELD is no list. */
char *kz_field_put(char *out, const struct kz_field *field, const void *member);

#define KZ_ALLOWED_SIZE 384 /* of "one of …" with all entry types */

/* Writes what FIELD may be: "one of ordinary, correctional". */
void kz_field_describe(const struct kz_field *field, char out[static KZ_ALLOWED_SIZE]);

/* Writes what stands for a value of FIELD in a usage: "ordinary|correctional", "HEX". */
void kz_field_usage(const struct kz_field *field, char out[static KZ_ALLOWED_SIZE]);

/* Writes the words with BETWEEN between them. Returns: the place behind, where a zero is. */
char *kz_enum_names_join(char *out, const struct kz_enum_names *words, const char *between);

#endif
