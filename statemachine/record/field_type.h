/* SPDX-License-Identifier: Apache-2.0 */
/* The types of the fields in records and query results, with each type's size, valid range and
 * binary encoding. The text representation of the types is implemented in
 * client/common/json/field_text.h. */
#ifndef KZ_RECORD_FIELD_TYPE_H
#define KZ_RECORD_FIELD_TYPE_H

#include "statemachine/base/bytes.h"
#include "statemachine/record/enums.h"

enum kz_field_type_id {
    KZ_FIELD_TYPE_U8,
    KZ_FIELD_TYPE_U16,
    KZ_FIELD_TYPE_U32,
    KZ_FIELD_TYPE_U64,
    KZ_FIELD_TYPE_I32,
    KZ_FIELD_TYPE_BOOL, /* A u8, 0 or 1. In JSON, false or true. */
    KZ_FIELD_TYPE_ENUM, /* A u8 that holds an enum value. In JSON, the value's name. */
    KZ_FIELD_TYPE_DATE, /* An i32 of days since 1970. In JSON, "2026-11-23". */
    KZ_FIELD_TYPE_HOUR, /* An i32 of minutes since midnight. In JSON, "18:00". */
    /* An i64 of milliseconds since 1970 UTC. In JSON, a number. The only optional time field is an
     * application's `applied_at`, and bit 0 of the flags in the record's header says whether it is
     * present. */
    KZ_FIELD_TYPE_TIME,
    KZ_FIELD_TYPE_ID,      /* 16 bytes. In JSON, 32 hexadecimal digits. */
    KZ_FIELD_TYPE_HASH,    /* 32 bytes. In JSON, 64 hexadecimal digits. */
    KZ_FIELD_TYPE_TEXT,    /* A u16 size and that many bytes of UTF-8. In JSON, a string. */
    KZ_FIELD_TYPE_SETTING, /* A u8 (enum kz_setting). In JSON, true, false or omitted. */
    /* A u8 size and that many bytes of UTF-8 without control characters. In JSON, a string. */
    KZ_FIELD_TYPE_ADDRESS,
    /* A list of cluster members, preceded by a u8 count. Each member has a u64 id, a u8 role, a
     * peer address, a client address and, in a version 2 record, a 32-byte key. In JSON, [{id,
     * peer, client, role, key}]. */
    KZ_FIELD_TYPE_MEMBERS,
    /* A list of node signatures, preceded by a u8 count. Each has a u64 node id, a 32-byte key and
     * a 64-byte signature. In JSON, [{node, key, signature}], with the signature in base64. */
    KZ_FIELD_TYPE_SIGNATURES,
    /* Like KZ_FIELD_TYPE_TEXT, but with up to KZ_LONG_TEXT_SIZE_MAX bytes. */
    KZ_FIELD_TYPE_LONG_TEXT,
    KZ_FIELD_TYPE_END,
};

struct kz_field_type {
    /* The name used in docs/reference/ledger-format.md and docs/reference/protocol.md. */
    const char *name;
    uint8_t size;   /* A value's size in bytes, encoded and in memory, or 0 if it varies. */
    bool is_number; /* True if values are written as numbers in text and JSON. */
    int64_t min;    /* MIN and MAX are the range of valid values, for types of at most 8 bytes. */
    int64_t max;
    /* For `text` and `long text`, the largest size in bytes that can be encoded. Otherwise 0. */
    uint16_t text_size_max;
};

extern const struct kz_field_type kz_field_types[KZ_FIELD_TYPE_END];

/* These functions get and set the field at the address MEMBER as an integer. TYPE must have a fixed
 * size of at most 8 bytes. */
int64_t kz_field_type_get(enum kz_field_type_id type, const void *member);
void kz_field_type_set(enum kz_field_type_id type, void *member, int64_t value);

/* Returns true if the field at the address MEMBER has a valid value for TYPE. NAMES lists the valid
 * values of an enum field, and is ignored for other types. */
bool kz_field_type_is_valid(enum kz_field_type_id type, const struct kz_enum_names *names,
                            const void *member);

/* These functions encode and decode the field at the address MEMBER in the little-endian binary
 * format. A decoded text points into the reader's buffer. They do not handle the two list types,
 * KZ_FIELD_TYPE_MEMBERS and KZ_FIELD_TYPE_SIGNATURES, which are encoded in record.c. */
void kz_field_type_write(enum kz_field_type_id type, const void *member, struct kz_writer *writer);
void kz_field_type_read(enum kz_field_type_id type, struct kz_reader *reader, void *member);

#endif
