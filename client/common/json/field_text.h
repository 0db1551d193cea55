/* SPDX-License-Identifier: Apache-2.0 */
/* The text forms of entry fields. These functions parse a field from a string, write it as JSON,
 * and describe its valid values. The text form of each field type
 * (statemachine/record/field_type.h) is defined only here. */
#ifndef KZ_JSON_FIELD_TEXT_H
#define KZ_JSON_FIELD_TEXT_H

#include "statemachine/record/schema.h"

/* Sets FIELD of ENTRY from TEXT, which has SIZE bytes. Unless FIELD is a text, a NUL must follow
 * them. Numbers are decimal, booleans are true or false, and field_type.h describes the other
 * types. A string is not copied, so the entry points into TEXT. List fields cannot be set in this
 * way. Returns false if TEXT is not valid for the field's type, in which case the field may still
 * have been modified. */
bool kz_field_parse(const struct kz_field *field, const char *text, size_t size,
                    struct kz_entry *entry);

/* Writes the value of FIELD, which is stored at the address MEMBER, to OUT as JSON. Returns a
 * pointer to the end of the output. FIELD must not be a list. */
char *kz_field_put(char *out, const struct kz_field *field, const void *member);

#define KZ_ALLOWED_SIZE 512 /* The longest description, a list of all entry types, fits. */

/* Writes a description of the valid values of FIELD, such as "one of ordinary, correctional". */
void kz_field_describe(const struct kz_field *field, char out[static KZ_ALLOWED_SIZE]);

/* Writes the placeholder for FIELD in a usage line, such as "ordinary|correctional" or "HEX". */
void kz_field_usage(const struct kz_field *field, char out[static KZ_ALLOWED_SIZE]);

/* Writes all enum names in WORDS, separated by BETWEEN. Returns a pointer to the terminating
 * NUL. */
char *kz_enum_names_join(char *out, const struct kz_enum_names *words, const char *between);

#endif
