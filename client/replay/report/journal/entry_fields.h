/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the fields of an entry as its author wrote them, whether or not it was accepted. */
#ifndef KZ_JOURNAL_ENTRY_FIELDS_H
#define KZ_JOURNAL_ENTRY_FIELDS_H

#include "client/replay/report/phrase.h"
#include "statemachine/record/schema.h"

/* Appends the fields of ENTRY as "label: value; label: value". Entries that differ in a field get
 * different texts, except that the hash of a family code is never written. */
void kz_entry_fields_describe(struct kz_phrase *phrase, const struct kz_entry *entry);

/* Appends the size and a checksum of the CONTENT of a `details` entry. */
void kz_entry_fields_describe_content(struct kz_phrase *phrase, struct kz_text content);

/* Returns the format of FIELD, whose value must be an integer (kz_field_type_get()). */
enum kz_value_format kz_entry_fields_format(const struct kz_field *field);

#endif
