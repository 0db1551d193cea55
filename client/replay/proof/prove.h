/* SPDX-License-Identifier: Apache-2.0 */
/* Makes proofs from a ledger and a state, for auditors, followers and gateways. */
#ifndef KZ_PROOF_PROVE_H
#define KZ_PROOF_PROVE_H

#include "client/replay/proof/proof_text.h"
#include "log/tlog_tiles.h"
#include "statemachine/positions/waiting_list.h"

/* Proves the entry INDEX of LOG, which is at most CHECKPOINT->at. TILES are LOG's, and reach at
 * least as far. Writes the text and a closing zero. 20 µs.
 * Errors: KZ_NOT_FOUND (INDEX is past the checkpoint), KZ_CORRUPT, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_prove_entry(struct kz_log *log, struct kz_tiles *tiles,
                              const uint8_t cluster[static KZ_ID_SIZE],
                              const struct kz_checkpoint_fields *checkpoint, uint64_t index,
                              char out_text[static KZ_PROOF_TEXT_SIZE], struct kz_error *error);

/* All positions of one checkpoint, for many proofs. */
struct kz_proved_positions;

/* Takes the positions of STATE over: who waited where after the entry CHECKPOINT->at. CHECKPOINT is
 * copied. Hashes them all: 0.4 µs for each application, and 5 bytes of memory. Any thread may do
 * it, and one at a time may prove. Errors: KZ_MISMATCH (they are not the checkpoint's positions, or
 * it has none), KZ_NO_MEMORY; STATE is then still the caller's. */
enum kz_status kz_proved_positions_create(const uint8_t cluster[static KZ_ID_SIZE],
                                          const struct kz_checkpoint_fields *checkpoint,
                                          struct kz_waiting_copy *state,
                                          const struct kz_allocator *allocator,
                                          struct kz_proved_positions **out_positions,
                                          struct kz_error *error);
void kz_proved_positions_destroy(struct kz_proved_positions *positions); /* NULL is fine */

/* Proves the position of APPLICATION. Writes the text and a closing zero. 70 µs.
 * Errors: KZ_NOT_FOUND (it was not waiting then). */
enum kz_status kz_prove_position(const struct kz_proved_positions *positions, uint64_t application,
                                 char out_text[static KZ_PROOF_TEXT_SIZE], struct kz_error *error);

#endif
