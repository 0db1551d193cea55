/* SPDX-License-Identifier: Apache-2.0 */
/* The forms that values have, in records and in answers: all that depends on a form, but how it is
 * spelled (client/common/json/field_text.h). */
#ifndef KZ_RECORD_FIELD_TYPE_H
#define KZ_RECORD_FIELD_TYPE_H

#include "statemachine/base/bytes.h"
#include "statemachine/record/enums.h"

enum kz_field_form {
    KZ_FIELD_TYPE_U8,
    KZ_FIELD_TYPE_U16,
    KZ_FIELD_TYPE_U32,
    KZ_FIELD_TYPE_U64,
    KZ_FIELD_TYPE_I32,
    KZ_FIELD_TYPE_BOOL,       /* u8: 0 or 1; true or false */
    KZ_FIELD_TYPE_ENUM,       /* u8: a number of `words`; its spelling */
    KZ_FIELD_TYPE_DATE,       /* i32: days since 1970; "2026-11-23" */
    KZ_FIELD_TYPE_HOUR,       /* i32: minutes since midnight; "18:00" */
    KZ_FIELD_TYPE_TIME,       /* i64: milliseconds since 1970 UTC; a number. Optional: flag bit 0 */
    KZ_FIELD_TYPE_ID,         /* 16 bytes; 32 hex digits */
    KZ_FIELD_TYPE_HASH,       /* 32 bytes; 64 hex digits */
    KZ_FIELD_TYPE_TEXT,       /* u16 size and that many bytes of UTF-8; a string */
    KZ_FIELD_TYPE_SETTING,    /* u8: enum kz_setting; true, false or left out */
    KZ_FIELD_TYPE_ADDRESS,    /* u8 size and that many bytes without control characters; a string */
    KZ_FIELD_TYPE_MEMBERS,    /* u8 count, then each: u64 id, u8 role, peer and client as addresses,
                           and in    version 2 its key (32); [{id, peer, client, role, key}] */
    KZ_FIELD_TYPE_SIGNATURES, /* u8 count, then each: u64 node, its key (32), its signature (64);
                           [{node, key, signature}], the signature in base64 */
    KZ_FIELD_TYPE_END,
};

struct kz_field_type {
    const char *name; /* in docs/reference/ledger-format.md and docs/reference/protocol.md */
    uint8_t size;     /* of a value, as bytes and in memory; 0: not always the same */
    bool is_number;   /* and is spelled as one */
    int64_t min;      /* of a value of at most 8 bytes */
    int64_t max;
};

extern const struct kz_field_type kz_forms[KZ_FIELD_TYPE_END];

/* Read and write the value at MEMBER, of a form with a size of at most 8. */
int64_t kz_field_type_get(enum kz_field_form form, const void *member);
void kz_field_type_set(enum kz_field_form form, void *member, int64_t value);

/* Returns: whether the value at MEMBER is one of FORM. WORDS: of a word. */
bool kz_field_type_is_valid(enum kz_field_form form, const struct kz_enum_names *words,
                            const void *member);

/* Writes and reads the value at MEMBER as little-endian bytes. A text then points into what was
 * read. Lists (MEMBERS, SIGNATURES) have a codec of their own. */
void kz_field_type_write(enum kz_field_form form, const void *member, struct kz_writer *writer);
void kz_field_type_read(enum kz_field_form form, struct kz_reader *reader, void *member);

#endif
