/* SPDX-License-Identifier: Apache-2.0 */
/* The encoder and decoder of records.
 *
 * Both iterate over the fields of the entry's type (schema.h) with two cursors. The cursor `fixed`
 * covers the fixed-size fields, which come first and therefore have fixed offsets. The cursor
 * `tail` covers the variable-size fields that follow. The encoder and the decoder share their
 * checks, so they accept the same entries.
 */
#include "statemachine/record/record.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/uninitialized.h"
#include "statemachine/record/schema.h"

#include <assert.h>

#define VERSION_OFFSET 0
#define TYPE_OFFSET    1
#define FLAGS_OFFSET   2
#define TIME_OFFSET    4
#define REQUEST_OFFSET 12
#define ACTOR_OFFSET   28

#define FLAG_APPLIED_AT 1
#define FLAG_SIGNED     2

#define MEMBER_SIZE_MAX     (8 + 1 + 2 * (1 + KZ_ADDRESS_SIZE_MAX) + KZ_PUBLIC_KEY_SIZE)
#define MEMBERSHIP_SIZE_MAX (KZ_ID_SIZE + 1 + KZ_MEMBERS_MAX * MEMBER_SIZE_MAX)

static_assert(KZ_APPLICATION_SIZE ==
                  KZ_RECORD_HEADER_SIZE + 4 + 2 + 1 + 1 + 2 * KZ_ID_SIZE + KZ_HASH_SIZE + 8,
              "an application's record must fit into 128 bytes with its leaf prefix and padding");
static_assert(KZ_RECORD_HEADER_SIZE + MEMBERSHIP_SIZE_MAX + KZ_TRAILER_SIZE_MAX <=
                  KZ_RECORD_SIZE_MAX,
              "the largest membership must fit into a record");
static_assert(KZ_APPLICATION_SIZE + 2 + KZ_LONG_TEXT_SIZE_MAX + KZ_TRAILER_SIZE_MAX <=
                  KZ_RECORD_SIZE_MAX,
              "the largest text must fit into a record");

/* ---- Checks shared by the encoder and the decoder ---- */

static bool is_valid_member(const struct kz_member *member)
{
    return kz_field_type_is_valid(KZ_FIELD_TYPE_U64, NULL, &member->id) &&
           kz_field_type_is_valid(KZ_FIELD_TYPE_ENUM, &kz_member_role_names, &member->role) &&
           kz_field_type_is_valid(KZ_FIELD_TYPE_ADDRESS, NULL, &member->peer) &&
           kz_field_type_is_valid(KZ_FIELD_TYPE_ADDRESS, NULL, &member->client);
}

/* Returns true if FIELD of ENTRY has a value that can be encoded. An omitted field must be zero.
 * For many field types every value is valid, so the function skips the checks for those. */
static inline bool is_valid(const struct kz_field *field, const struct kz_entry *entry)
{
    const unsigned always_valid = 1U << KZ_FIELD_TYPE_U16 | 1U << KZ_FIELD_TYPE_U32 |
                                  1U << KZ_FIELD_TYPE_I32 | 1U << KZ_FIELD_TYPE_ID |
                                  1U << KZ_FIELD_TYPE_HASH;
    const void *member = (const uint8_t *)entry + field->offset;

    if ((always_valid >> field->type & 1) != 0) return true;
    if (kz_field_is_given(field, entry))
        return kz_field_type_is_valid(field->type, field->names, member);
    return field->since > 0 || *(const int64_t *)member == 0;
}

static bool has_keys(const struct kz_membership_fields *membership)
{
    static const uint8_t none[KZ_PUBLIC_KEY_SIZE];

    for (unsigned i = 0; i < membership->count; i++) {
        if (memcmp(membership->members[i].key, none, KZ_PUBLIC_KEY_SIZE) != 0) return true;
    }
    return false;
}

/* Returns the lowest record version that can represent ENTRY. Fields that newer versions added are
 * listed last in a schema, so the loop runs backwards and stops at the first older field. The one
 * exception is the cluster id of a `membership` entry, which is checked before the loop. */
static uint8_t version_of(const struct kz_entry *entry)
{
    const struct kz_schema *schema = kz_schema_of(entry->type);
    const struct kz_membership_fields *membership = &entry->membership;
    bool needs_version_2 = entry->signature.key_size > 0 ||
                           (entry->type == KZ_MEMBERSHIP &&
                            (kz_has_request(membership->cluster) || has_keys(membership)));
    uint8_t version = schema->version < 2 && needs_version_2 ? 2 : schema->version;

    for (unsigned i = schema->count; i > 0 && schema->fields[i - 1].since > version; i--) {
        if (kz_field_is_given(&schema->fields[i - 1], entry)) version = schema->fields[i - 1].since;
    }
    return version;
}

/* ---- Encoding ---- */

static bool encode_members(const struct kz_membership_fields *membership, uint8_t version,
                           struct kz_writer *tail)
{
    kz_write_u8(tail, membership->count);
    for (unsigned i = 0; i < membership->count; i++) {
        const struct kz_member *member = &membership->members[i];
        if (!is_valid_member(member)) return false;
        kz_write_u64(tail, member->id);
        kz_write_u8(tail, member->role);
        kz_field_type_write(KZ_FIELD_TYPE_ADDRESS, &member->peer, tail);
        kz_field_type_write(KZ_FIELD_TYPE_ADDRESS, &member->client, tail);
        if (version > 1) kz_write_bytes(tail, member->key, KZ_PUBLIC_KEY_SIZE);
    }
    return true;
}

static bool encode_signatures(const struct kz_checkpoint_fields *checkpoint, struct kz_writer *tail)
{
    kz_write_u8(tail, checkpoint->count);
    for (unsigned i = 0; i < checkpoint->count; i++) {
        const struct kz_node_signature *signature = &checkpoint->signatures[i];
        if (!kz_field_type_is_valid(KZ_FIELD_TYPE_U64, NULL, &signature->node)) return false;
        kz_write_u64(tail, signature->node);
        kz_write_bytes(tail, signature->key, KZ_PUBLIC_KEY_SIZE);
        kz_write_bytes(tail, signature->signature, KZ_SIGNATURE_SIZE);
    }
    return true;
}

/* Encodes one field of ENTRY. Returns false if its value cannot be encoded. */
static bool encode_field(const struct kz_field *field, const struct kz_entry *entry,
                         uint8_t version, struct kz_writer *fixed, struct kz_writer *tail)
{
    if (field->type == KZ_FIELD_TYPE_MEMBERS)
        return encode_members(&entry->membership, version, tail);
    if (field->type == KZ_FIELD_TYPE_SIGNATURES) return encode_signatures(&entry->checkpoint, tail);
    if (version < field->since) return true;
    kz_field_type_write(field->type, (const uint8_t *)entry + field->offset,
                        kz_field_size(field) > 0 ? fixed : tail);
    return is_valid(field, entry);
}

static uint16_t flags_of(const struct kz_entry *entry)
{
    bool has_applied_at = entry->type == KZ_APPLICATION && entry->application.has_applied_at;
    bool is_signed = entry->signature.key_size > 0;
    return (uint16_t)((has_applied_at ? FLAG_APPLIED_AT : 0) | (is_signed ? FLAG_SIGNED : 0));
}

static void encode_header(const struct kz_entry *entry, uint8_t version, struct kz_writer *fixed)
{
    kz_write_u8(fixed, version);
    kz_write_u8(fixed, (uint8_t)entry->type);
    kz_write_u16(fixed, flags_of(entry));
    kz_write_u64(fixed, (uint64_t)entry->time);
    kz_write_bytes(fixed, entry->request, KZ_ID_SIZE);
    kz_write_u32(fixed, entry->actor);
}

static void write_signature(struct kz_writer *tail, const struct kz_signature *signature)
{
    kz_write_u64(tail, (uint64_t)signature->signed_at);
    kz_write_u8(tail, signature->key_size);
    kz_write_bytes(tail, signature->key, signature->key_size);
    kz_write_bytes(tail, signature->bytes, KZ_SIGNATURE_SIZE);
}

size_t kz_record_encode(const struct kz_entry *entry, uint8_t *out, size_t capacity)
{
    if (!kz_enum_name_exists(&kz_entry_type_names, entry->type) || entry->time < 0) return 0;
    if (entry->type == KZ_MEMBERSHIP && entry->membership.count > KZ_MEMBERS_MAX) return 0;
    if (entry->type == KZ_CHECKPOINT && entry->checkpoint.count > KZ_MEMBERS_MAX) return 0;
    if (entry->signature.key_size > 0 && entry->signature.signed_at < 0) return 0;

    const struct kz_schema *schema = kz_schema_of(entry->type);
    if (capacity < schema->record_size) return 0;

    struct kz_writer fixed = kz_writer_init(out, schema->record_size);
    struct kz_writer tail =
        kz_writer_init(out + schema->record_size, capacity - schema->record_size);
    uint8_t version = version_of(entry);
    encode_header(entry, version, &fixed);
    for (unsigned i = 0; i < schema->count; i++) {
        if (!encode_field(&schema->fields[i], entry, version, &fixed, &tail)) return 0;
    }
    if (entry->signature.key_size > 0) write_signature(&tail, &entry->signature);
    return tail.failed ? 0 : schema->record_size + kz_writer_size(&tail);
}

/* ---- Decoding ---- */

static bool decode_members(struct kz_reader *tail, uint8_t version,
                           struct kz_membership_fields *membership)
{
    membership->count = kz_read_u8(tail);
    if (membership->count > KZ_MEMBERS_MAX) return false;

    for (unsigned i = 0; i < membership->count; i++) {
        struct kz_member *member = &membership->members[i];
        member->id = kz_read_u64(tail);
        member->role = kz_read_u8(tail);
        kz_field_type_read(KZ_FIELD_TYPE_ADDRESS, tail, &member->peer);
        kz_field_type_read(KZ_FIELD_TYPE_ADDRESS, tail, &member->client);
        if (version > 1) kz_read_array(tail, member->key, KZ_PUBLIC_KEY_SIZE);
        if (tail->failed || !is_valid_member(member)) return false;
    }
    return true;
}

static bool decode_signatures(struct kz_reader *tail, struct kz_checkpoint_fields *checkpoint)
{
    checkpoint->count = kz_read_u8(tail);
    if (checkpoint->count > KZ_MEMBERS_MAX) return false;

    for (unsigned i = 0; i < checkpoint->count; i++) {
        struct kz_node_signature *signature = &checkpoint->signatures[i];
        signature->node = kz_read_u64(tail);
        kz_read_array(tail, signature->key, KZ_PUBLIC_KEY_SIZE);
        kz_read_array(tail, signature->signature, KZ_SIGNATURE_SIZE);
        if (tail->failed || !kz_field_type_is_valid(KZ_FIELD_TYPE_U64, NULL, &signature->node))
            return false;
    }
    return !tail->failed;
}

/* Decodes one field into ENTRY. Returns false if the field is malformed. */
static bool decode_field(const struct kz_field *field, struct kz_reader *fixed,
                         struct kz_reader *tail, struct kz_entry *entry)
{
    uint8_t version = entry->record[VERSION_OFFSET];

    if (field->type == KZ_FIELD_TYPE_MEMBERS)
        return decode_members(tail, version, &entry->membership);
    if (field->type == KZ_FIELD_TYPE_SIGNATURES) return decode_signatures(tail, &entry->checkpoint);
    if (version < field->since) return true;
    kz_field_type_read(field->type, kz_field_size(field) > 0 ? fixed : tail,
                       (uint8_t *)entry + field->offset);
    return !tail->failed && is_valid(field, entry);
}

static bool decode_signature(struct kz_reader *tail, struct kz_signature *signature)
{
    signature->signed_at = (int64_t)kz_read_u64(tail);
    signature->key_size = kz_read_u8(tail);
    signature->key = kz_read_bytes(tail, signature->key_size);
    signature->bytes = kz_read_bytes(tail, KZ_SIGNATURE_SIZE);
    return !tail->failed && signature->key_size > 0 && signature->signed_at >= 0;
}

enum kz_status kz_record_decode(const uint8_t *record, size_t size, struct kz_entry *out_entry)
{
    if (size <= TYPE_OFFSET || record[VERSION_OFFSET] == 0) return KZ_MALFORMED;
    if (record[VERSION_OFFSET] > KZ_RECORD_VERSION) return KZ_NEWER;
    if (!kz_enum_name_exists(&kz_entry_type_names, record[TYPE_OFFSET])) return KZ_NEWER;

    enum kz_entry_type type = kz_record_type(record);
    const struct kz_schema *schema = kz_schema_of(type);
    if (size < schema->record_size) return KZ_MALFORMED;

    /* The record is long enough for all fixed-size fields, so only the reader of the variable-size
     * fields, `tail`, can run out of bytes. */
    struct kz_reader fixed =
        kz_reader_init(record + KZ_RECORD_HEADER_SIZE, schema->record_size - KZ_RECORD_HEADER_SIZE);
    struct kz_reader tail =
        kz_reader_init(record + schema->record_size, size - schema->record_size);
    KZ_UNINITIALIZED struct kz_entry entry;
    memset(&entry, 0, schema->entry_size);
    entry.type = type;
    entry.record = record;
    entry.record_size = (uint32_t)size;
    entry.time = kz_record_time(record);
    memcpy(entry.request, kz_record_request(record), KZ_ID_SIZE);
    entry.actor = kz_record_actor(record);
    uint16_t flags = kz_get_u16(record + FLAGS_OFFSET);
    if (type == KZ_APPLICATION) entry.application.has_applied_at = (flags & FLAG_APPLIED_AT) != 0;
    for (unsigned i = 0; i < schema->count; i++) {
        if (!decode_field(&schema->fields[i], &fixed, &tail, &entry)) return KZ_MALFORMED;
    }
    if ((flags & FLAG_SIGNED) != 0 && !decode_signature(&tail, &entry.signature))
        return KZ_MALFORMED;
    if (!kz_reader_done(&fixed) || !kz_reader_done(&tail)) return KZ_MALFORMED;
    if (record[VERSION_OFFSET] != version_of(&entry)) return KZ_MALFORMED;
    if (flags != flags_of(&entry) || entry.time < 0) return KZ_MALFORMED;

    memcpy(out_entry, &entry, schema->entry_size);
    return KZ_OK;
}

/* ---- Signatures ---- */

size_t kz_record_signature_size(const struct kz_entry *entry)
{
    uint8_t key_size = entry->signature.key_size;
    return key_size == 0 ? 0 : 8 + 1 + (size_t)key_size + KZ_SIGNATURE_SIZE;
}

static void mark_as_signed(uint8_t *record)
{
    if (record[VERSION_OFFSET] < 2) record[VERSION_OFFSET] = 2;
    record[FLAGS_OFFSET] |= FLAG_SIGNED;
}

size_t kz_record_signed_text(const uint8_t *record, size_t size,
                             const uint8_t cluster[static KZ_ID_SIZE], int64_t signed_at,
                             uint8_t out[static KZ_SIGNED_TEXT_SIZE_MAX])
{
    KZ_ASSERT(size >= KZ_RECORD_HEADER_SIZE && size <= KZ_RECORD_SIZE_MAX);
    size_t line_size = sizeof KZ_SIGNED_LINE - 1;
    uint8_t *copy = out + line_size + KZ_ID_SIZE;

    memcpy(out, KZ_SIGNED_LINE, line_size);
    memcpy(out + line_size, cluster, KZ_ID_SIZE);
    memcpy(copy, record, size);
    mark_as_signed(copy);
    kz_record_set_time(copy, signed_at);
    return line_size + KZ_ID_SIZE + size;
}

size_t kz_record_add_signature(uint8_t *record, size_t size, const struct kz_signature *signature)
{
    KZ_ASSERT(!kz_record_is_signed(record));
    KZ_ASSERT(signature->key_size > 0 && signature->signed_at >= 0);
    struct kz_writer tail = kz_writer_init(record + size, KZ_TRAILER_SIZE_MAX);

    write_signature(&tail, signature);
    mark_as_signed(record);
    return size + kz_writer_size(&tail);
}

/* ---- Header accessors ---- */

enum kz_entry_type kz_record_type(const uint8_t *record)
{
    return (enum kz_entry_type)record[TYPE_OFFSET];
}

int64_t kz_record_time(const uint8_t *record)
{
    return (int64_t)kz_get_u64(record + TIME_OFFSET);
}

void kz_record_set_time(uint8_t *record, int64_t time)
{
    kz_put_u64(record + TIME_OFFSET, (uint64_t)time);
}

const uint8_t *kz_record_request(const uint8_t *record)
{
    return record + REQUEST_OFFSET;
}

uint32_t kz_record_actor(const uint8_t *record)
{
    return kz_get_u32(record + ACTOR_OFFSET);
}

void kz_record_set_actor(uint8_t *record, uint32_t actor)
{
    kz_put_u32(record + ACTOR_OFFSET, actor);
}

bool kz_record_is_signed(const uint8_t *record)
{
    return (record[FLAGS_OFFSET] & FLAG_SIGNED) != 0;
}

uint32_t kz_record_rules(const struct kz_entry *entry)
{
    uint8_t version = version_of(entry);
    return version <= 2 ? 1 : kz_version_rules(version);
}

bool kz_has_request(const uint8_t request[static KZ_ID_SIZE])
{
    static const uint8_t none[KZ_ID_SIZE];
    return memcmp(request, none, KZ_ID_SIZE) != 0;
}

bool kz_actor_lacks_key(const struct kz_actor_fields *actor)
{
    static const uint8_t none[KZ_HASH_SIZE];
    return actor->role != KZ_ROLE_NONE && memcmp(actor->key_hash, none, sizeof none) == 0;
}

bool kz_type_is_clock(enum kz_entry_type type)
{
    return kz_type_has(type, KZ_TYPE_CLOCK);
}

bool kz_type_is_cluster(enum kz_entry_type type)
{
    return kz_type_has(type, KZ_TYPE_CLUSTER);
}
