/* SPDX-License-Identifier: Apache-2.0 */
/* The checkpoints that witnesses cosign (C2SP tlog-checkpoint and tlog-cosignature). Unlike the
 * nodes' checkpoint, such a note has no extension lines, and its origin survives a restore:
 *
 *   <origin>
 *   <tree size>
 *   <root, base64>
 *   <empty line>
 *   — <origin> <base64 of the log key's id (4 bytes) and its signature (64)>
 *   — <witness> <base64 of the key id (4), the time (8, big-endian) and the signature (64)>
 *
 * A proof carries such a checkpoint as a *witness link*, which shows that the tree of the nodes'
 * checkpoint is a prefix of the witnessed tree. The link has the syntax of signature lines under
 * names that no key has, so that programs which do not know it ignore it:
 *
 *   — kezek/witnessed/<origin> <base64 of the size (8, big-endian), the root and a consistency
 * proof> — kezek/cosignature/<witness> <the same base64 as in the note>
 */
#ifndef KZ_PROOF_WITNESSED_CHECKPOINT_H
#define KZ_PROOF_WITNESSED_CHECKPOINT_H

#include "client/common/crypto/verifier_key.h"
#include "client/replay/proof/proof_reader.h"

#define KZ_SIGNATURE_LINE "\xe2\x80\x94 " /* Each begins with an em dash (U+2014) and a space. */

#define KZ_COSIGNATURES_MAX 16 /* C2SP signed-note requires verifiers to accept this many. */

/* Buffer sizes that are enough for any note and for any link, including the terminating zero. */
#define KZ_WITNESSED_NOTE_SIZE 4352
#define KZ_WITNESS_LINK_SIZE   6656

struct kz_cosignature {
    char name[KZ_KEY_NAME_SIZE_MAX + 1];
    uint8_t key_id[KZ_KEY_ID_SIZE];
    int64_t time_s; /* The witness's time, in seconds since 1970. It is positive. */
    uint8_t bytes[KZ_SIGNATURE_SIZE];
};

/* A checkpoint and its cosignatures, which parsing does not verify. The log's own signature is not
 * kept: it matters only to the witnesses, because the log's operator can sign anything. */
struct kz_witnessed_checkpoint {
    char origin[KZ_KEY_NAME_SIZE_MAX + 1];
    uint64_t size; /* The number of entries in the tree, or 0 if there is no checkpoint. */
    uint8_t root[KZ_LEAF_HASH_SIZE];
    unsigned count;
    struct kz_cosignature cosignatures[KZ_COSIGNATURES_MAX];
};

struct kz_witness_link {
    struct kz_witnessed_checkpoint checkpoint;
    struct kz_proof consistency; /* From the nodes' checkpoint to the witnessed one. */
};

/* ---- Notes ---- */

/* Formats CHECKPOINT as a zero-terminated note, with a signature by LOG_KEY and the cosignatures.
 * Returns its size without the zero, or 0 if memory runs out. */
size_t kz_witnessed_note_format(const struct kz_witnessed_checkpoint *checkpoint,
                                const struct kz_key *log_key,
                                char out[static KZ_WITNESSED_NOTE_SIZE]);

/* Parses the SIZE bytes at TEXT as a note. Signatures that are not Ed25519 cosignatures are
 * ignored. Errors: KZ_MALFORMED. */
enum kz_status kz_witnessed_note_parse(const char *text, size_t size,
                                       struct kz_witnessed_checkpoint *out_checkpoint,
                                       struct kz_error *error);

/* Returns WITNESS's cosignature in CHECKPOINT, or NULL if it has none that is valid. */
const struct kz_cosignature *kz_cosignature_find(const struct kz_witnessed_checkpoint *checkpoint,
                                                 const struct kz_verifier_key *witness);

/* Searches a witness's response, the SIZE bytes at TEXT, for WITNESS's valid cosignature of
 * CHECKPOINT. Other signature lines are ignored. Returns false if there is none. */
bool kz_cosignature_read_response(const char *text, size_t size,
                                  const struct kz_witnessed_checkpoint *checkpoint,
                                  const struct kz_verifier_key *witness,
                                  struct kz_cosignature *out_cosignature);

/* ---- Links ---- */

/* Builds the link from the tree of the first AT entries to CHECKPOINT. AT must be between 1 and
 * CHECKPOINT's size, and SUBTREES must have all of CHECKPOINT's entries.
 * Errors: those of SUBTREES. */
enum kz_status kz_witness_link_build(const struct kz_subtrees *subtrees, uint64_t at,
                                     const struct kz_witnessed_checkpoint *checkpoint,
                                     struct kz_witness_link *out_link);

/* Formats LINK as zero-terminated lines. Returns their size without the zero. */
size_t kz_witness_link_format(const struct kz_witness_link *link,
                              char out[static KZ_WITNESS_LINK_SIZE]);

/* If the next line belongs to a link, consumes it, adds it to LINK and returns true. The first line
 * of a link replaces an earlier link, so a proof is renewed by appending a link to it. READER is
 * marked as failed if the line is malformed. */
bool kz_witness_link_read_line(struct kz_proof_reader *reader, struct kz_witness_link *link);

/* Returns true if LINK shows that the tree of AT entries with this ROOT is a prefix of the
 * witnessed tree. It does not verify the cosignatures. */
bool kz_witness_link_is_valid(const struct kz_witness_link *link, uint64_t at,
                              const uint8_t root[static KZ_LEAF_HASH_SIZE]);

/* ---- Restarted histories ---- */

/* After a restore that lost entries, the log continues under an origin that ends with "/restart-N".
 * Returns N, the last entry that the restore kept, or 0 if ORIGIN has no such ending. */
uint64_t kz_origin_last_kept(const char *origin);

#endif
