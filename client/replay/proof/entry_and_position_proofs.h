/* SPDX-License-Identifier: Apache-2.0 */
/* Creates proofs of entries and of positions from a ledger and its state. Auditors, mirrors and
 * gateways use it. */
#ifndef KZ_PROOF_ENTRY_AND_POSITION_PROOFS_H
#define KZ_PROOF_ENTRY_AND_POSITION_PROOFS_H

#include "client/replay/proof/proof_text.h"
#include "log/tlog_tiles.h"
#include "statemachine/positions/waiting_list_copy.h"

/* Creates a proof that the entry INDEX of LOG is among the entries that CHECKPOINT signs, which are
 * those up to CHECKPOINT->at. The proof is written to OUT_TEXT as a zero-terminated text. TILES is
 * the Merkle tree of LOG, and must include all the signed entries. Takes about 20 µs.
 * Errors: KZ_NOT_FOUND (the checkpoint does not cover INDEX), KZ_CORRUPT, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_prove_entry(struct kz_log *log, struct kz_tiles *tiles,
                              const uint8_t cluster[static KZ_ID_SIZE],
                              const struct kz_checkpoint_fields *checkpoint, uint64_t index,
                              char out_text[static KZ_PROOF_TEXT_SIZE], struct kz_error *error);

/* The queue positions at one checkpoint and their Merkle tree, from which any number of proofs can
 * be created. */
struct kz_proved_positions;

/* Builds the Merkle tree of the queue positions in WAITING, and checks that CHECKPOINT signs its
 * root. WAITING must list the waiting applications as of the ledger index CHECKPOINT->at. On
 * success, OUT_POSITIONS receives the tree, which takes ownership of WAITING and keeps a copy of
 * CHECKPOINT.
 *
 * Each application costs 0.4 µs and 5 bytes of memory. Any thread can call this function, but only
 * one thread at a time may create proofs from the tree.
 *
 * Errors: KZ_MISMATCH (the checkpoint signs different positions, or none), KZ_NO_MEMORY. After an
 * error the caller still owns WAITING.
 */
enum kz_status kz_proved_positions_create(const uint8_t cluster[static KZ_ID_SIZE],
                                          const struct kz_checkpoint_fields *checkpoint,
                                          struct kz_waiting_copy *waiting,
                                          const struct kz_allocator *allocator,
                                          struct kz_proved_positions **out_positions,
                                          struct kz_error *error);
/* Frees POSITIONS, which may be NULL. */
void kz_proved_positions_destroy(struct kz_proved_positions *positions);

/* Writes a proof of the position of APPLICATION to OUT_TEXT, as a zero-terminated text. Takes about
 * 70 µs.
 * Errors: KZ_NOT_FOUND (the application was not waiting at the checkpoint). */
enum kz_status kz_prove_position(const struct kz_proved_positions *positions, uint64_t application,
                                 char out_text[static KZ_PROOF_TEXT_SIZE], struct kz_error *error);

#endif
