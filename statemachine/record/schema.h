/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the fields of every entry type. The record codec, the JSON lines, the options of the
 * command line and the tables of docs/reference/ledger-format.md all use it, so each field is
 * described once. */
#ifndef KZ_RECORD_SCHEMA_H
#define KZ_RECORD_SCHEMA_H

#include "statemachine/record/field_type.h"
#include "statemachine/record/record.h"

#include <stddef.h>
#include <stdint.h>

struct kz_field {
    const char *name; /* as in docs/reference/rules.md's braces */
    enum kz_field_form form;
    uint16_t offset; /* of the member in struct kz_entry */
    const struct kz_enum_names *words;
    int64_t min;   /* its range in docs/reference/rules.md; for a text, of its size in bytes */
    int64_t max;   /* 0: any value */
    bool optional; /* a command may leave it out; it is zero then */
    uint8_t since; /* the version of records that brought it, when its type was there already. It
                      stands among the texts, and is left out while it is zero */
    bool is_application; /* the number of the one that the entry is about; it is the first member */
};

struct kz_schema {
    const struct kz_field *fields; /* in the order of docs/reference/rules.md's braces */
    uint8_t count;
    uint8_t version;      /* of records, which brought the type */
    uint16_t record_size; /* of the header and the fields of a fixed size */
    uint16_t entry_size;  /* the bytes of struct kz_entry that the type uses */
};

/* Returns: how many bytes a record always has for FIELD; 0 if that is not always the same. */
uint16_t kz_field_size(const struct kz_field *field);

/* Returns: whether ENTRY has a value for FIELD. An application's applied_at and what a later
 * version brought may be left out. */
bool kz_field_is_given(const struct kz_field *field, const struct kz_entry *entry);

/* Returns: whether FIELD of ENTRY, or every field of ENTRY, is a known word or in its range. */
bool kz_field_in_range(const struct kz_field *field, const struct kz_entry *entry);
bool kz_entry_in_range(const struct kz_entry *entry);

/* Returns: the fields of TYPE, which is one of enum kz_entry_type. */
const struct kz_schema *kz_schema_of(enum kz_entry_type type);

#endif
