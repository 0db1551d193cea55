/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes and validates the checksummed format of a node's small files, and the content of the file
 * DIR/identity. */
#include "log/files/metadata_file_format.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"

#include <string.h>

#define VERSION      1
#define NAME_SIZE    8
#define SUM_OFFSET   (KZ_COPY_SIZE - 8)
#define PEERS_OFFSET 64
#define PEER_SIZE    24
#define KEYS_OFFSET  (PEERS_OFFSET + KZ_MEMBERS_MAX * PEER_SIZE)

static void encode_header(const char *name, uint8_t out[static KZ_CONTENT_OFFSET])
{
    KZ_ASSERT(strlen(name) <= NAME_SIZE);
    memset(out, 0, KZ_CONTENT_OFFSET);
    for (size_t i = 0; name[i] != '\0'; i++)
        out[i] = (uint8_t)name[i];
    kz_put_u32(out + NAME_SIZE, VERSION);
}

void kz_metadata_file_encode(const char *name, const uint8_t content[static KZ_CONTENT_SIZE],
                             uint8_t out_copy[static KZ_COPY_SIZE])
{
    encode_header(name, out_copy);
    memcpy(out_copy + KZ_CONTENT_OFFSET, content, KZ_CONTENT_SIZE);
    kz_put_u64(out_copy + SUM_OFFSET, kz_checksum(out_copy, SUM_OFFSET));
}

enum kz_status kz_metadata_file_check(const char *name, const uint8_t copy[static KZ_COPY_SIZE])
{
    uint8_t header[KZ_CONTENT_OFFSET];
    encode_header(name, header);
    if (kz_get_u64(copy + SUM_OFFSET) != kz_checksum(copy, SUM_OFFSET)) return KZ_CORRUPT;
    if (memcmp(copy, header, NAME_SIZE) != 0) return KZ_CORRUPT;
    if (kz_get_u32(copy + NAME_SIZE) > VERSION) return KZ_NEWER;
    return memcmp(copy, header, sizeof header) == 0 ? KZ_OK : KZ_CORRUPT;
}

enum kz_status kz_metadata_file_decode(const char *name,
                                       const uint8_t bytes[static KZ_METADATA_FILE_SIZE],
                                       const uint8_t **out_content)
{
    const uint8_t *copy = bytes;
    enum kz_status status = kz_metadata_file_check(name, copy);
    if (status == KZ_CORRUPT) {
        copy += KZ_COPY_SIZE;
        status = kz_metadata_file_check(name, copy);
    }
    if (status == KZ_OK) *out_content = copy + KZ_CONTENT_OFFSET;
    return status;
}

void kz_identity_encode(const struct kz_identity *identity, const struct kz_vote *vote,
                        uint8_t out_content[static KZ_CONTENT_SIZE])
{
    KZ_ASSERT(identity->peer_count <= KZ_MEMBERS_MAX);
    memset(out_content, 0, KZ_CONTENT_SIZE);
    memcpy(out_content, identity->cluster, KZ_ID_SIZE);
    kz_put_u64(out_content + 16, identity->id);
    memcpy(out_content + 24, identity->incarnation, KZ_ID_SIZE);
    kz_put_u64(out_content + 40, vote->term);
    kz_put_u64(out_content + 48, vote->voted_for);
    kz_put_u64(out_content + 56, identity->peer_count);
    for (size_t i = 0; i < identity->peer_count; i++) {
        uint8_t *peer = out_content + PEERS_OFFSET + i * PEER_SIZE;
        kz_put_u64(peer, identity->peers[i].id);
        memcpy(peer + 8, identity->peers[i].incarnation, KZ_ID_SIZE);
        memcpy(out_content + KEYS_OFFSET + i * KZ_PUBLIC_KEY_SIZE, identity->peers[i].key,
               KZ_PUBLIC_KEY_SIZE);
    }
}

bool kz_identity_decode(const uint8_t content[static KZ_CONTENT_SIZE],
                        struct kz_identity *out_identity, struct kz_vote *out_vote)
{
    uint8_t reencoded[KZ_CONTENT_SIZE];
    uint64_t peer_count = kz_get_u64(content + 56);
    if (peer_count > KZ_MEMBERS_MAX) return false;

    struct kz_vote vote = {.term = kz_get_u64(content + 40), .voted_for = kz_get_u64(content + 48)};
    struct kz_identity identity = {.id = kz_get_u64(content + 16),
                                   .peer_count = (uint8_t)peer_count};
    memcpy(identity.cluster, content, KZ_ID_SIZE);
    memcpy(identity.incarnation, content + 24, KZ_ID_SIZE);
    for (size_t i = 0; i < peer_count; i++) {
        const uint8_t *peer = content + PEERS_OFFSET + i * PEER_SIZE;
        identity.peers[i].id = kz_get_u64(peer);
        memcpy(identity.peers[i].incarnation, peer + 8, KZ_ID_SIZE);
        memcpy(identity.peers[i].key, content + KEYS_OFFSET + i * KZ_PUBLIC_KEY_SIZE,
               KZ_PUBLIC_KEY_SIZE);
    }
    kz_identity_encode(&identity, &vote, reencoded);
    if (memcmp(reencoded, content, sizeof reencoded) != 0) return false;
    *out_identity = identity;
    *out_vote = vote;
    return true;
}
