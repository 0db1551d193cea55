/* SPDX-License-Identifier: Apache-2.0 */
/* The format of the small files next to a ledger, such as DIR/identity and DIR/reached.
 *
 * A small file consists of two equal copies, one after the other. Each copy has this layout:
 *
 *   OFFSET SIZE FIELD
 *        0    8 the file's name, padded with zeros
 *        8    4 format version (1)
 *       12    4 zero
 *       16 4072 the content, padded with zeros
 *     4088    8 XXH3-64 of the preceding 4088 bytes
 *
 * The content of `identity` is:
 *
 *        0   16 cluster id; all zero if the ledger has no cluster yet (an import)
 *       16    8 Raft id; 0 if the ledger does not belong to a node yet
 *       24   16 incarnation, a random id of this data directory
 *       40    8 term
 *       48    8 Raft id that the node voted for in this term; 0 if it has not voted
 *       56    8 number of peers whose incarnation and key are remembered, n ≤ 16
 *       64 24·n for each peer: Raft id (8), incarnation (16)
 *      448 32·n for each peer: public key; all zero if it is unknown
 *
 * The content of `reached` is described in log/files/wal_and_mark_io.h.
 */
#ifndef KZ_FILES_METADATA_FILE_FORMAT_H
#define KZ_FILES_METADATA_FILE_FORMAT_H

#include "statemachine/base/status.h"
#include "statemachine/record/record.h"

#include <stddef.h>
#include <stdint.h>

#define KZ_COPY_SIZE          4096
#define KZ_METADATA_FILE_SIZE (2 * KZ_COPY_SIZE)
#define KZ_CONTENT_OFFSET     16
#define KZ_CONTENT_SIZE       (KZ_COPY_SIZE - KZ_CONTENT_OFFSET - 8)

/* Encodes CONTENT for the file NAME, adding a header and a checksum. The file stores OUT_COPY
 * twice, for redundancy. NAME has at most 8 characters. */
void kz_metadata_file_encode(const char *name, const uint8_t content[static KZ_CONTENT_SIZE],
                             uint8_t out_copy[static KZ_COPY_SIZE]);

/* Validates the header and the checksum of one of the two copies in the file NAME.
 * Errors: KZ_CORRUPT, KZ_NEWER (a newer format). */
enum kz_status kz_metadata_file_check(const char *name, const uint8_t copy[static KZ_COPY_SIZE]);

/* Validates BYTES, the whole file NAME, which stores its content twice. OUT_CONTENT receives a
 * pointer to the KZ_CONTENT_SIZE bytes of content in the first copy, or in the second if the first
 * is corrupted.
 * Errors: KZ_CORRUPT (both copies are corrupted), KZ_NEWER. */
enum kz_status kz_metadata_file_decode(const char *name,
                                       const uint8_t bytes[static KZ_METADATA_FILE_SIZE],
                                       const uint8_t **out_content);

struct kz_pinned_peer {
    uint64_t id;
    uint8_t incarnation[KZ_ID_SIZE];
    uint8_t key[KZ_PUBLIC_KEY_SIZE]; /* The peer's public key, or all zero if it is unknown. */
};

struct kz_identity {
    uint8_t cluster[KZ_ID_SIZE];
    uint64_t id;
    uint8_t incarnation[KZ_ID_SIZE];
    uint8_t peer_count;
    struct kz_pinned_peer peers[KZ_MEMBERS_MAX];
};

struct kz_vote {
    uint64_t term;
    uint64_t voted_for; /* The id of the node that received the vote, or 0 if none has. */
};

void kz_identity_encode(const struct kz_identity *identity, const struct kz_vote *vote,
                        uint8_t out_content[static KZ_CONTENT_SIZE]);

/* Decodes the content of the identity file. Returns false if CONTENT is not a valid encoding of an
 * identity and a vote. */
bool kz_identity_decode(const uint8_t content[static KZ_CONTENT_SIZE],
                        struct kz_identity *out_identity, struct kz_vote *out_vote);

#endif
