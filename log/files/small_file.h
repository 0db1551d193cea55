/* SPDX-License-Identifier: Apache-2.0 */
/* The one format of the small files beside a ledger: DIR/identity and DIR/reached.
 *
 * A small file is two equal copies, one after the other. A copy:
 *
 *   OFFSET SIZE FIELD
 *        0    8 the file's name, then zeros
 *        8    4 format version (1)
 *       12    4 zero
 *       16 4072 the content, then zeros
 *     4088    8 XXH3-64 of the 4088 bytes before
 *
 * The content of `identity`:
 *
 *        0   16 cluster id; all zero: none yet (an import)
 *       16    8 raft id; 0: not a node's yet
 *       24   16 incarnation
 *       40    8 term
 *       48    8 voted for in that term: a raft id; 0: nobody
 *       56    8 number of pinned peers, n ≤ 16
 *       64 24·n each peer: raft id (8), incarnation (16)
 *      448 32·n the public key of each, zero: not known
 *
 * The content of `reached`: log/files/append_files.h. */
#ifndef KZ_FILES_SMALL_FILE_H
#define KZ_FILES_SMALL_FILE_H

#include "statemachine/base/status.h"
#include "statemachine/record/record.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define KZ_COPY_SIZE       4096
#define KZ_SMALL_FILE_SIZE (2 * KZ_COPY_SIZE)
#define KZ_CONTENT_OFFSET  16
#define KZ_CONTENT_SIZE    (KZ_COPY_SIZE - KZ_CONTENT_OFFSET - 8)

/* Makes one copy of the file NAME (at most 8 characters). */
void kz_small_file_encode(const char *name, const uint8_t content[static KZ_CONTENT_SIZE],
                          uint8_t out_copy[static KZ_COPY_SIZE]);

/* Checks one copy of the file NAME. Errors: KZ_CORRUPT, KZ_NEWER (a later format). */
enum kz_status kz_small_file_check(const char *name, const uint8_t copy[static KZ_COPY_SIZE]);

/* Finds the content of the file NAME in its BYTES: that of the first copy, or of the second if the
 * first is damaged. OUT_CONTENT, KZ_CONTENT_SIZE bytes, points into BYTES. Errors: KZ_CORRUPT (both
 * are damaged), KZ_NEWER. */
enum kz_status kz_small_file_decode(const char *name,
                                    const uint8_t bytes[static KZ_SMALL_FILE_SIZE],
                                    const uint8_t **out_content);

struct kz_pinned_peer {
    uint64_t id;
    uint8_t incarnation[KZ_ID_SIZE];
    uint8_t key[KZ_PUBLIC_KEY_SIZE]; /* all zero: not known */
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
    uint64_t voted_for; /* 0: nobody */
};

void kz_identity_encode(const struct kz_identity *identity, const struct kz_vote *vote,
                        uint8_t out_content[static KZ_CONTENT_SIZE]);

/* Returns: false when CONTENT is not what the encoder writes. */
bool kz_identity_decode(const uint8_t content[static KZ_CONTENT_SIZE],
                        struct kz_identity *out_identity, struct kz_vote *out_vote);

#endif
