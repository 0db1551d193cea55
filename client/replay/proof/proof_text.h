/* SPDX-License-Identifier: Apache-2.0 */
/* A proof as a text that families keep, and that anybody checks with a cluster file alone. Of an
 * entry (C2SP tlog-proof):
 *
 *   c2sp.org/tlog-proof@v1
 *   extra <the record, base64>
 *   index <the entry's index − 1>
 *   <hashes from the record up to the root, base64, one a line>
 *   <empty line>
 *   <the signed checkpoint>
 *
 * Of a position (log/merkle/positions.h):
 *
 *   kezek position v1
 *   <application> <position>
 *   <number of the queue's leaf, from 0> <the leaf, base64>
 *   <hashes from the application up to the list's root>
 *   <empty line>
 *   <hashes from the queue's leaf up to positions>
 *   <empty line>
 *   <the signed checkpoint>
 *
 * A signed checkpoint alone is a proof of the whole ledger up to its entry. */
#ifndef KZ_PROOF_PROOF_TEXT_H
#define KZ_PROOF_PROOF_TEXT_H

#include "client/replay/proof/signed_checkpoint.h"
#include "log/merkle/positions.h"

#define KZ_PROOF_TEXT_SIZE 16384 /* always enough, the closing zero included */

enum kz_proof_kind {
    KZ_PROOF_OF_CHECKPOINT,
    KZ_PROOF_OF_ENTRY,
    KZ_PROOF_OF_POSITION,
};

struct kz_entry_proof {
    uint64_t index; /* from 1 */
    uint32_t record_size;
    uint8_t record[KZ_RECORD_SIZE_MAX];
    struct kz_proof path;
};

struct kz_proof_text {
    enum kz_proof_kind kind;
    struct kz_entry_proof entry;       /* KZ_PROOF_OF_ENTRY */
    struct kz_position_proof position; /* KZ_PROOF_OF_POSITION */
    struct kz_signed_checkpoint checkpoint;
};

/* Write a proof for the CHECKPOINT of CLUSTER, and a closing zero. Return: the size without it. */
size_t kz_proof_text_of_entry(const uint8_t cluster[static KZ_ID_SIZE],
                              const struct kz_checkpoint_fields *checkpoint,
                              const struct kz_entry_proof *proof,
                              char out[static KZ_PROOF_TEXT_SIZE]);
size_t kz_proof_text_of_position(const uint8_t cluster[static KZ_ID_SIZE],
                                 const struct kz_checkpoint_fields *checkpoint,
                                 const struct kz_position_proof *proof,
                                 char out[static KZ_PROOF_TEXT_SIZE]);

/* Reads the SIZE characters at TEXT. Errors: KZ_MALFORMED, with a sentence that says whether it is
 * no proof at all, one of another log, or one that is not whole. */
enum kz_status kz_proof_text_parse(const char *text, size_t size, struct kz_proof_text *out_proof,
                                   struct kz_error *error);

/* Checks all that PROOF says, by the keys of KNOWN. Errors: those of kz_signed_checkpoint_check();
 * KZ_CORRUPT when the hashes do not lead to what was signed; KZ_NO_MEMORY. */
enum kz_status kz_proof_text_check(const struct kz_proof_text *proof,
                                   const struct kz_trusted_cluster *known,
                                   struct kz_signers *out_signers, struct kz_error *error);

#endif
