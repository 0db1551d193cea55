/* SPDX-License-Identifier: Apache-2.0 */
/* The text format of a checkpoint with the nodes' signatures, which is a C2SP signed note:
 *
 *   <the checkpoint text; see log/checkpoint.h>
 *   <empty line>
 *   — kezek/<cluster id> <base64 of a key id (4 bytes) and a signature (64)>    one line per node
 *
 * The key ids are those of verifier keys with the name "kezek/<cluster id>". Verification requires
 * only a cluster file. A witness link may follow the signatures (witnessed_checkpoint.h).
 */
#ifndef KZ_PROOF_SIGNED_CHECKPOINT_H
#define KZ_PROOF_SIGNED_CHECKPOINT_H

#include "client/lib/trust/cluster_file.h"
#include "client/replay/proof/witnessed_checkpoint.h"
#include "log/checkpoint.h"

/* A buffer size that is enough for any signed checkpoint, including the terminating zero. */
#define KZ_SIGNED_CHECKPOINT_SIZE 4096

struct kz_note_signature {
    uint8_t key_id[KZ_KEY_ID_SIZE];
    uint8_t bytes[KZ_SIGNATURE_SIZE];
};

struct kz_signed_checkpoint {
    uint8_t cluster[KZ_ID_SIZE];
    /* The content of the checkpoint, without its signatures (`fields.count` is 0). The signatures
     * are in the array `signatures` below. */
    struct kz_checkpoint_fields fields;
    unsigned count;
    struct kz_note_signature signatures[KZ_MEMBERS_MAX];
    struct kz_witness_link link; /* Its checkpoint has the size 0 if the text has no link. */
};

/* The number of nodes that signed a checkpoint, and the number that could have signed. */
struct kz_signers {
    unsigned signers;
    /* The number of nodes that are entitled to sign, which excludes nodes with a retired key. A
     * checkpoint needs signatures from more than half of this number. */
    unsigned nodes;
};

bool kz_signers_are_majority(const struct kz_signers *signers);

/* Sets the id and the nodes of OUT_VOTERS to the voters that CLUSTER had at entry AT. Returns false
 * if HISTORY does not have them. */
bool kz_signers_in_history(const struct kz_voter_history *history,
                           const uint8_t cluster[static KZ_ID_SIZE], uint64_t at,
                           struct kz_trusted_cluster *out_voters);

/* Counts the nodes in CLUSTER_FILE whose keys appear among the signatures of CHECKPOINT. The
 * signatures must already be verified. A retired key counts only for checkpoints up to the ledger
 * index at which it was retired. */
struct kz_signers kz_signers_count(const struct kz_checkpoint_fields *checkpoint,
                                   const struct kz_trusted_cluster *cluster_file);

/* Formats the CHECKPOINT of CLUSTER as a zero-terminated text. Returns its size without the
 * zero. */
size_t kz_signed_checkpoint_format(const uint8_t cluster[static KZ_ID_SIZE],
                                   const struct kz_checkpoint_fields *checkpoint,
                                   char out[static KZ_SIGNED_CHECKPOINT_SIZE]);

/* Parses a signed checkpoint. READER is marked as failed if the checkpoint is malformed or does not
 * extend to the end of the input. Signature lines whose signer name is not this cluster's are
 * ignored. */
void kz_signed_checkpoint_read(struct kz_proof_reader *reader,
                               struct kz_signed_checkpoint *out_checkpoint);

/* Verifies that a majority of the nodes in CLUSTER_FILE signed CHECKPOINT. A retired key counts
 * only for checkpoints up to the ledger index at which it was retired. OUT_SIGNERS is set on
 * success, and also if there are too few signatures.
 *
 * If the file's history has the voters at the checkpoint, a majority of those must have signed
 * instead. A checkpoint that a restore lost is verified with its cluster's last known voters, so
 * the caller must also compare it with kz_cluster_file_kept().
 *
 * Errors: KZ_MISMATCH (the checkpoint belongs to another cluster), KZ_CORRUPT (a signature is
 * invalid, or there are too few; ERROR says why a signature does not count). */
enum kz_status kz_signed_checkpoint_check(const struct kz_signed_checkpoint *checkpoint,
                                          const struct kz_trusted_cluster *cluster_file,
                                          struct kz_signers *out_signers, struct kz_error *error);

#endif
