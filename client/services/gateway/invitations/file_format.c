/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes and decodes the file of invitations. */
#include "client/services/gateway/invitations/file_format.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"

#define MAGIC         "kezekinv"
#define MAGIC_SIZE    8
#define VERSION       1
#define CHECKSUM_SIZE 8
#define TIME_MAX      (INT64_C(1) << 47) /* In the year 6429. */

static void write_invitation(struct kz_writer *writer, const struct kz_invitation *invitation)
{
    kz_write_u32(writer, invitation->kindergarten);
    kz_write_u32(writer, invitation->issuer);
    kz_write_bytes(writer, invitation->issuer_key_hash, KZ_HASH_SIZE);
    kz_write_bytes(writer, invitation->secret_hash, KZ_HASH_SIZE);
    kz_write_u64(writer, (uint64_t)invitation->expires_at);
    kz_write_u64(writer, (uint64_t)invitation->used_at);
    kz_write_bytes(writer, invitation->key_hash, KZ_HASH_SIZE);
    kz_write_u64(writer, (uint64_t)invitation->tried_again_at);
    kz_write_u32(writer, invitation->other_link_count);
    kz_write_u32(writer, invitation->removed_count);
    kz_write_u32(writer, invitation->actor);
}

void kz_invitation_file_encode(const struct kz_invitations *invitations, uint8_t *out)
{
    size_t size = KZ_INVITATION_FILE_SIZE(invitations->count);
    struct kz_writer writer = kz_writer_init(out, size);

    kz_write_bytes(&writer, MAGIC, MAGIC_SIZE);
    kz_write_u32(&writer, VERSION);
    kz_write_u32(&writer, invitations->count);
    for (uint32_t i = 0; i < invitations->count; i++)
        write_invitation(&writer, &invitations->items[i]);
    kz_write_u64(&writer, kz_checksum(out, size - CHECKSUM_SIZE));
    KZ_ASSERT(!writer.failed && kz_writer_size(&writer) == size);
}

static int64_t read_time(struct kz_reader *reader)
{
    uint64_t time = kz_read_u64(reader);

    if (time <= TIME_MAX) return (int64_t)time;
    reader->failed = true;
    return 0;
}

static void read_invitation(struct kz_reader *reader, struct kz_invitation *out)
{
    out->kindergarten = kz_read_u32(reader);
    out->issuer = kz_read_u32(reader);
    kz_read_array(reader, out->issuer_key_hash, KZ_HASH_SIZE);
    kz_read_array(reader, out->secret_hash, KZ_HASH_SIZE);
    out->expires_at = read_time(reader);
    out->used_at = read_time(reader);
    kz_read_array(reader, out->key_hash, KZ_HASH_SIZE);
    out->tried_again_at = read_time(reader);
    out->other_link_count = kz_read_u32(reader);
    out->removed_count = kz_read_u32(reader);
    out->actor = kz_read_u32(reader);
}

enum kz_status kz_invitation_file_decode(const uint8_t *bytes, size_t size,
                                         struct kz_invitations *out_invitations)
{
    struct kz_reader reader = kz_reader_init(bytes, size);
    const uint8_t *magic = kz_read_bytes(&reader, MAGIC_SIZE);
    uint32_t version = kz_read_u32(&reader);
    uint32_t count = kz_read_u32(&reader);
    uint32_t previous = 0;

    out_invitations->count = 0;
    if (reader.failed || memcmp(magic, MAGIC, MAGIC_SIZE) != 0) return KZ_CORRUPT;
    if (version > VERSION) return KZ_NEWER;
    if (version == 0 || count > KZ_INVITATIONS_MAX || size != KZ_INVITATION_FILE_SIZE(count))
        return KZ_CORRUPT;
    for (uint32_t i = 0; i < count; i++) {
        read_invitation(&reader, &out_invitations->items[i]);
        if (reader.failed || out_invitations->items[i].kindergarten <= previous) return KZ_CORRUPT;
        previous = out_invitations->items[i].kindergarten;
    }
    if (kz_read_u64(&reader) != kz_checksum(bytes, size - CHECKSUM_SIZE)) return KZ_CORRUPT;
    KZ_ASSERT(kz_reader_done(&reader));
    out_invitations->count = count;
    return KZ_OK;
}
