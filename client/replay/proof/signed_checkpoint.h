/* SPDX-License-Identifier: Apache-2.0 */
/* A checkpoint with its nodes' signatures, as text (C2SP signed-note):
 *
 *   the text of log/checkpoint.h
 *   <empty line>
 *   — kezek/<cluster id> <base64 of a key's id (4 bytes) and its signature (64)>      for each node
 *
 * A key's id is the beginning of the SHA-256 of the name, a newline, the byte 1 and the public key.
 * Whoever checks needs a cluster file and nothing else. */
#ifndef KZ_PROOF_SIGNED_CHECKPOINT_H
#define KZ_PROOF_SIGNED_CHECKPOINT_H

#include "client/lib/trust/cluster_file.h"
#include "client/replay/proof/proof_reader.h"
#include "log/checkpoint.h"

#define KZ_SIGNED_CHECKPOINT_SIZE 4096 /* always enough, the closing zero included */
#define KZ_KEY_ID_SIZE            4

struct kz_note_signature {
    uint8_t key_id[KZ_KEY_ID_SIZE];
    uint8_t bytes[KZ_SIGNATURE_SIZE];
};

struct kz_signed_checkpoint {
    uint8_t cluster[KZ_ID_SIZE];
    struct kz_checkpoint_fields fields; /* `count` is 0: the signatures are those below */
    unsigned count;
    struct kz_note_signature signatures[KZ_MEMBERS_MAX];
};

/* Who signed, of the nodes that a cluster file names. */
struct kz_signers {
    unsigned signers;
    unsigned nodes; /* with a present key; more than half of them are a majority */
};

bool kz_signers_are_majority(const struct kz_signers *signers);

/* Counts the nodes of KNOWN whose keys stand among CHECKPOINT's signatures, which are right. A
 * retired key counts up to its last index. */
struct kz_signers kz_signers_count(const struct kz_checkpoint_fields *checkpoint,
                                   const struct kz_trusted_cluster *known);

/* Writes CHECKPOINT of CLUSTER, and a closing zero. Returns: the size without the zero. */
size_t kz_signed_checkpoint_format(const uint8_t cluster[static KZ_ID_SIZE],
                                   const struct kz_checkpoint_fields *checkpoint,
                                   char out[static KZ_SIGNED_CHECKPOINT_SIZE]);

/* Reads a signed checkpoint, to the end of READER, which fails if there is anything else. Lines of
 * other signers are passed over. */
void kz_signed_checkpoint_read(struct kz_proof_reader *reader,
                               struct kz_signed_checkpoint *out_checkpoint);

/* Checks that a majority of the nodes of KNOWN signed CHECKPOINT. A retired key counts up to its
 * last index. Errors, with a sentence that says who did not sign, or why a signature does not
 * count: KZ_MISMATCH (it is of another cluster), KZ_CORRUPT (a signature is wrong, or there are too
 * few). OUT_SIGNERS is filled in unless there is a mismatch. */
enum kz_status kz_signed_checkpoint_check(const struct kz_signed_checkpoint *checkpoint,
                                          const struct kz_trusted_cluster *known,
                                          struct kz_signers *out_signers, struct kz_error *error);

#endif
