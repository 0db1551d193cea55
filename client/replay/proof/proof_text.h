/* SPDX-License-Identifier: Apache-2.0 */
/* The text format of proofs. A family can keep a proof, and anybody can verify it with only a
 * cluster file. The proof of an entry is a C2SP tlog-proof:
 *
 *   c2sp.org/tlog-proof@v1
 *   extra <the record, base64>
 *   index <the entry's index − 1>
 *   <hashes from the record up to the root, base64, one per line>
 *   <empty line>
 *   <the signed checkpoint>
 *
 * The proof of a position has this format (see log/merkle/queue_position_tree.h):
 *
 *   kezek position v1
 *   <application> <position>
 *   <number of the queue's leaf, from 0> <the leaf, base64>
 *   <hashes from the application up to the root of its queue's Merkle tree>
 *   <empty line>
 *   <hashes from the queue's leaf up to the root of the Merkle tree of all queues>
 *   <empty line>
 *   <the signed checkpoint>
 *
 * A signed checkpoint by itself is a proof of the whole ledger up to the entry that the checkpoint
 * refers to.
 */
#ifndef KZ_PROOF_PROOF_TEXT_H
#define KZ_PROOF_PROOF_TEXT_H

#include "client/replay/proof/signed_checkpoint.h"
#include "log/merkle/queue_position_tree.h"

/* A buffer size that is enough for any proof, including the terminating zero. */
#define KZ_PROOF_TEXT_SIZE 16384

enum kz_proof_kind {
    KZ_PROOF_OF_CHECKPOINT,
    KZ_PROOF_OF_ENTRY,
    KZ_PROOF_OF_POSITION,
};

struct kz_entry_proof {
    uint64_t index; /* The entry's index, starting at 1. */
    uint32_t record_size;
    uint8_t record[KZ_RECORD_SIZE_MAX];
    struct kz_proof path;
};

struct kz_proof_text {
    enum kz_proof_kind kind;
    struct kz_entry_proof entry;       /* Set if `kind` is KZ_PROOF_OF_ENTRY. */
    struct kz_position_proof position; /* Set if `kind` is KZ_PROOF_OF_POSITION. */
    struct kz_signed_checkpoint checkpoint;
};

/* These two functions format PROOF, together with the CHECKPOINT of CLUSTER, as a zero-terminated
 * text. They return its size without the zero. */
size_t kz_proof_text_of_entry(const uint8_t cluster[static KZ_ID_SIZE],
                              const struct kz_checkpoint_fields *checkpoint,
                              const struct kz_entry_proof *proof,
                              char out[static KZ_PROOF_TEXT_SIZE]);
size_t kz_proof_text_of_position(const uint8_t cluster[static KZ_ID_SIZE],
                                 const struct kz_checkpoint_fields *checkpoint,
                                 const struct kz_position_proof *proof,
                                 char out[static KZ_PROOF_TEXT_SIZE]);

/* Parses the SIZE characters at TEXT as a proof.
 * Errors: KZ_MALFORMED (ERROR says whether the text is not a Kezek proof, is truncated, or has an
 * invalid line). */
enum kz_status kz_proof_text_parse(const char *text, size_t size, struct kz_proof_text *out_proof,
                                   struct kz_error *error);

/* Verifies PROOF. A majority of the nodes in CLUSTER_FILE must have signed the checkpoint that
 * PROOF contains, and the hashes in PROOF must lead to the Merkle root in that checkpoint.
 * OUT_SIGNERS receives the number of nodes that signed.
 * Errors: KZ_MISMATCH if the proof belongs to another cluster, KZ_CORRUPT if a signature is
 * invalid, there are too few signatures or the hashes lead to another root, and KZ_NO_MEMORY. */
enum kz_status kz_proof_text_check(const struct kz_proof_text *proof,
                                   const struct kz_trusted_cluster *cluster_file,
                                   struct kz_signers *out_signers, struct kz_error *error);

#endif
