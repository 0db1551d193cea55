/* SPDX-License-Identifier: Apache-2.0 */
/* An entry of the ledger has two forms. It is decoded (struct kz_entry), or a record: the bytes
 * that are stored, sent, and hashed as a leaf of the Merkle tree. docs/reference/ledger-format.md
 * describes the format.
 *
 * Every record begins with the same 32 bytes:
 *
 *   OFFSET SIZE FIELD
 *        0    1 version (1 to 3)
 *        1    1 type (enum kz_entry_type)
 *        2    2 flags: bit 0: there is an applied_at; bit 1: there is a signature; else zero
 *        4    8 time, milliseconds since 1970 UTC
 *       12   16 request id; all zero: none
 *       28    4 actor, 0: the clock, the cluster or an import
 *       32    … the type's fields (schema.h): first those of a fixed size, in the order of
 *              docs/reference/rules.md, then its text or list
 *        …    … the signature, if there is one: signed_at (8), the key's size (1), the key, and the
 *              signature's 64 bytes
 *
 * Invariants:
 * 1. Decoding is strict: each entry has exactly one sequence of bytes. Reserved bits are zero, text
 *    is UTF-8, booleans are 0 or 1, words are known, and nothing follows the last field. The
 *    version is the lowest that can hold the entry. Version 2 is for signed entries, `secret`,
 *    `rest`, `checkpoint`, and a membership with the cluster's id or a member's key. Version 3 is
 *    for `wish`, `twin`, `extend`, `revoke`, `redate`, and a policy with by_wishes or halted.
 * 2. Decoding checks the form only; the rules check ranges (`invalid`). So counts, minutes and days
 *    are i32, wide enough for any import. A valid form is one that a line of JSON can hold
 *    (client/common/json): a u64 is at most 2^63 − 1, dates are in the years 1 to 9999, hours are
 * from 00:00 to 99:59, and `time` is not negative.
 * 3. Index, term and result are not part of a record. */
#ifndef KZ_RECORD_RECORD_H
#define KZ_RECORD_RECORD_H

#include "statemachine/base/status.h"
#include "statemachine/record/enums.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define KZ_RECORD_VERSION     3 /* the highest */
#define KZ_RECORD_HEADER_SIZE 32
#define KZ_APPLICATION_SIZE   112
#define KZ_ID_SIZE            16 /* request ids, children, evidence, digests */
#define KZ_HASH_SIZE          32 /* SHA-256 */
#define KZ_PUBLIC_KEY_SIZE    32 /* a node's, Ed25519 */
#define KZ_SIGNATURE_SIZE     64 /* Ed25519, or P-256 as r and s */
#define KZ_BIRTH_YEAR_MIN     2000
#define KZ_BIRTH_YEAR_MAX     2199
#define KZ_WISHES_MAX         5
#define KZ_NAME_SIZE_MAX      120 /* what the rules accept; a record carries up to … */
#define KZ_TEXT_SIZE_MAX      1024
#define KZ_MEMBERS_MAX        16
#define KZ_ADDRESS_SIZE_MAX   64
#define KZ_RECORD_SIZE_MAX    4096
#define KZ_TRAILER_SIZE_MAX   (8 + 1 + 255 + KZ_SIGNATURE_SIZE)

/* What is signed: a line, the cluster's id, and the record without its signature. */
#define KZ_SIGNED_LINE          "kezek command v1\n"
#define KZ_SIGNED_TEXT_SIZE_MAX (sizeof KZ_SIGNED_LINE - 1 + KZ_ID_SIZE + KZ_RECORD_SIZE_MAX)

/* SIZE bytes of UTF-8 without a closing zero, inside the record (or whoever made the entry). */
struct kz_text {
    const char *bytes;
    uint16_t size;
};

/* Addresses are "HOST:PORT", empty when unknown. */
struct kz_member {
    uint64_t id;
    uint8_t role; /* enum kz_member_role */
    struct kz_text peer;
    struct kz_text client;
    uint8_t key[KZ_PUBLIC_KEY_SIZE]; /* all zero: not known */
};

/* The fields of each type. Dates are days since 1970-01-01; hours are minutes since midnight. */
struct kz_territory_fields {
    uint32_t territory;
    struct kz_text name;
    int32_t utc_offset_minutes;
};

/* A setting that a `policy` may leave out, which leaves what is set. */
enum kz_setting { KZ_SETTING_LEFT = 0, KZ_SETTING_OFF = 1, KZ_SETTING_ON = 2, KZ_SETTING_END };

struct kz_policy_fields {
    uint32_t territory;
    int32_t evening;
    int32_t morning;
    int32_t first_priority;
    int32_t general;
    int32_t access_days;
    uint8_t access_unit;
    int32_t referral_days;
    int32_t stop_list_days;
    int32_t unused_limit;
    bool register_closed;
    uint8_t by_wishes; /* enum kz_setting, as the next */
    uint8_t halted;
};

struct kz_calendar_fields {
    int32_t date;
    bool working;
};

struct kz_kindergarten_fields {
    uint32_t kindergarten;
    uint32_t territory;
    struct kz_text name;
    bool open;
};

struct kz_actor_fields {
    uint32_t number;
    uint8_t role;
    uint32_t territory;
    uint32_t kindergarten;
    uint8_t key_hash[KZ_HASH_SIZE];
};

struct kz_application_fields {
    uint32_t territory;
    uint16_t birth_year;
    uint8_t kind;
    uint8_t category;
    uint8_t evidence[KZ_ID_SIZE];
    uint8_t child[KZ_ID_SIZE];
    uint8_t secret_hash[KZ_HASH_SIZE];
    bool has_applied_at;
    int64_t applied_at; /* 0 without has_applied_at */
};

struct kz_reclassify_fields {
    uint64_t application;
    uint8_t category;
    uint8_t evidence[KZ_ID_SIZE];
};

struct kz_correct_fields {
    uint64_t application;
    uint16_t birth_year;
    uint8_t kind;
};

struct kz_application_only_fields { /* withdraw, reinstate, decline, ready, enrol, rest, revoke */
    uint64_t application;
};

struct kz_claim_fields {
    uint64_t application;
    uint32_t kindergarten;
};

struct kz_places_fields { /* vacancy, retract */
    uint32_t kindergarten;
    uint16_t birth_year;
    uint8_t kind;
    int32_t places;
};

struct kz_clock_fields { /* publish, morning */
    uint32_t territory;
    int32_t date;
};

struct kz_grant_fields {
    uint64_t application;
    uint64_t bulletin;
};

struct kz_secret_fields {
    uint64_t application;
    uint8_t secret_hash[KZ_HASH_SIZE];
};

struct kz_wish_fields {
    uint64_t application;
    uint32_t kindergartens[KZ_WISHES_MAX]; /* the best first; 0: none */
};

struct kz_twin_fields {
    uint64_t application;
    uint64_t twin; /* 0: none any more */
    uint8_t evidence[KZ_ID_SIZE];
};

struct kz_extend_fields {
    uint64_t application;
    int32_t last_day;
};

struct kz_redate_fields {
    uint64_t application;
    int64_t applied_at;
    uint8_t evidence[KZ_ID_SIZE];
};

struct kz_membership_fields {
    uint8_t cluster[KZ_ID_SIZE]; /* all zero: not known */
    uint8_t count;
    struct kz_member members[KZ_MEMBERS_MAX];
};

struct kz_digest_fields {
    uint64_t at;
    uint32_t version;
    uint8_t state[KZ_ID_SIZE];
    uint8_t results[KZ_HASH_SIZE];
};

/* A node's signature of a checkpoint's text. */
struct kz_node_signature {
    uint64_t node;
    uint8_t key[KZ_PUBLIC_KEY_SIZE];
    uint8_t signature[KZ_SIGNATURE_SIZE];
};

struct kz_checkpoint_fields {
    uint64_t at;
    uint32_t version;
    uint8_t state[KZ_ID_SIZE];
    uint8_t results[KZ_HASH_SIZE];
    uint8_t root[KZ_HASH_SIZE];
    uint32_t queues;                 /* 0: the checkpoint has no positions … */
    uint8_t positions[KZ_HASH_SIZE]; /* … and this is all zero */
    uint8_t count;
    struct kz_node_signature signatures[KZ_MEMBERS_MAX];
};

struct kz_version_fields {
    uint32_t rules;
};

/* Proves who asked for an entry. The pointers are into the record (or whoever made the entry). */
struct kz_signature {
    int64_t signed_at;    /* milliseconds since 1970 UTC, not negative */
    const uint8_t *key;   /* SubjectPublicKeyInfo in DER */
    uint8_t key_size;     /* 0: the entry is not signed */
    const uint8_t *bytes; /* KZ_SIGNATURE_SIZE */
};

struct kz_entry {
    enum kz_entry_type type;
    int64_t time;
    uint8_t request[KZ_ID_SIZE];
    uint32_t actor;
    uint32_t record_size;
    const uint8_t *record; /* the record it was decoded from, or NULL; valid as long as its texts */
    struct kz_signature signature;
    union {
        struct kz_territory_fields territory;
        struct kz_policy_fields policy;
        struct kz_calendar_fields calendar;
        struct kz_kindergarten_fields kindergarten;
        struct kz_actor_fields actor_entry;
        struct kz_application_fields application;
        struct kz_reclassify_fields reclassify;
        struct kz_correct_fields correct;
        struct kz_application_only_fields application_only;
        struct kz_claim_fields claim;
        struct kz_places_fields places;
        struct kz_clock_fields clock;
        struct kz_grant_fields grant;
        struct kz_membership_fields membership;
        struct kz_digest_fields digest;
        struct kz_checkpoint_fields checkpoint;
        struct kz_version_fields version;
        struct kz_secret_fields secret;
        struct kz_wish_fields wish;
        struct kz_twin_fields twin;
        struct kz_extend_fields extend;
        struct kz_redate_fields redate;
    };
};

/* Encodes ENTRY into at most CAPACITY bytes at OUT.
 * Returns: the record's size; 0 if it does not fit, or if ENTRY can not be a record (an unknown
 * type, too many members, a text that is not UTF-8 or longer than KZ_TEXT_SIZE_MAX).
 * KZ_RECORD_SIZE_MAX is always enough.
 */
size_t kz_record_encode(const struct kz_entry *entry, uint8_t *out, size_t capacity);

/* Decodes the SIZE bytes at RECORD. Texts in OUT_ENTRY point into RECORD.
 * Returns: KZ_OK; KZ_NEWER for a version above KZ_RECORD_VERSION or an unknown type; KZ_MALFORMED
 * for anything else that is not exactly one record. OUT_ENTRY is untouched unless KZ_OK. */
enum kz_status kz_record_decode(const uint8_t *record, size_t size, struct kz_entry *out_entry);

/* Returns: how many bytes at the end of ENTRY's record are its signature; 0 without one. */
size_t kz_record_signature_size(const struct kz_entry *entry);

/* Writes what a signature made at SIGNED_AT signs: KZ_SIGNED_LINE, the id of the CLUSTER, and the
 * SIZE bytes at RECORD with SIGNED_AT as their time and marked as signed. RECORD has no signature,
 * or SIZE ends before it (kz_record_signature_size).
 * Returns: the text's size. */
size_t kz_record_signed_text(const uint8_t *record, size_t size,
                             const uint8_t cluster[static KZ_ID_SIZE], int64_t signed_at,
                             uint8_t out[static KZ_SIGNED_TEXT_SIZE_MAX]);

/* Appends SIGNATURE to the SIZE bytes at RECORD, which are not signed yet, and marks them as
 * signed. RECORD has room for KZ_TRAILER_SIZE_MAX more bytes. Returns: the new size. */
size_t kz_record_add_signature(uint8_t *record, size_t size, const struct kz_signature *signature);

/* Read and write the header of a record without decoding it. RECORD has at least
 * KZ_RECORD_HEADER_SIZE bytes. */
enum kz_entry_type kz_record_type(const uint8_t *record);
int64_t kz_record_time(const uint8_t *record);
void kz_record_set_time(uint8_t *record, int64_t time);
const uint8_t *kz_record_request(const uint8_t *record); /* KZ_ID_SIZE bytes */
uint32_t kz_record_actor(const uint8_t *record);
void kz_record_set_actor(uint8_t *record, uint32_t actor);
bool kz_record_is_signed(const uint8_t *record);

/* Returns: the version of the rules that brought what ENTRY says: 1, or 4 for a record of
 * version 3. A node that does not know these rules can not read the record. */
uint32_t kz_record_rules(const struct kz_entry *entry);

/* Returns: whether there is a request id: any of the 16 bytes is not zero. */
bool kz_has_request(const uint8_t request[static KZ_ID_SIZE]);

/* Returns: whether ACTOR gets a right and no key, so that nobody could use it. The rules allow
 * this, and it locks everybody out who had the right by this number. */
bool kz_actor_lacks_key(const struct kz_actor_fields *actor);

/* Returns: whether the type is the clock's (publish, morning, grant) or the cluster's. */
bool kz_type_is_clock(enum kz_entry_type type);
bool kz_type_is_cluster(enum kz_entry_type type);

/* Returns: the number of the application that ENTRY names; 0 for a type that names none. */
uint64_t kz_record_application(const struct kz_entry *entry);

#endif
