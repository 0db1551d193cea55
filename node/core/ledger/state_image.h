/* SPDX-License-Identifier: Apache-2.0 */
/* A node's state image: a saved copy of its state, so that a restart applies only the later
 * entries. It corresponds to a snapshot in Raft (Raft thesis, section 5.1), but the ledger is never
 * truncated.
 *
 * An image consists of these blocks, in order:
 * 1. The header, which identifies the ledger and the entry, and the last membership.
 * 2. The digest tracker (log/state_digest_tracker.h).
 * 3. The state machine (statemachine/rules/machine_lifecycle.c).
 * 4. The closing block.
 *
 * Invariants:
 * 1. An image never overrides the ledger. It is used only if its last entry is in this node's
 *    ledger with the same term and record, and has a stored result. By Raft's Log Matching
 *    Property, all earlier entries are then equal too (Raft thesis, section 3.5).
 * 2. Every byte of an image is covered by a checksum that is verified before the byte is used.
 * 3. A refused image changes nothing, and the node replays the ledger instead.
 */
#ifndef KZ_LEDGER_STATE_IMAGE_H
#define KZ_LEDGER_STATE_IMAGE_H

#include "node/core/core.h"

/* An opened state image: the restored state machine, and the index and term of the last entry that
 * was applied to it. */
struct kz_core_image;

/* Opens the image in the SIZE bytes at AREA. The state machine uses and modifies AREA, so AREA must
 * outlive the core that is created from the image. OPTIONS are the options of that core. ENTRY is
 * the entry after which the image was saved, as read from the ledger. The cost is proportional to
 * SIZE.
 *
 * Errors, each with a reason in ERROR:
 *   KZ_NEWER     the image is from a newer program, or from an older one with another layout
 *   KZ_CORRUPT   the image is corrupted
 *   KZ_MISMATCH  the image belongs to another ledger, or is ahead of the stored results
 */
enum kz_status kz_core_image_open(void *area, size_t size, const struct kz_core_options *options,
                                  const struct kz_batch *entry, struct kz_core_image **out_image,
                                  struct kz_error *error);

/* Frees an image that was not used to create a core. IMAGE may be NULL. */
void kz_core_image_close(struct kz_core_image *image);

/* Returns the index of the last entry that the image's state reflects. */
uint64_t kz_core_image_index(const struct kz_core_image *image);

/* Moves the state from IMAGE into CORE, and frees IMAGE. */
void kz_core_image_take(struct kz_core *core, struct kz_core_image *image);

/* Returns the state machine of CORE, for the state check between two steps. */
struct kz_machine *kz_core_machine(struct kz_core *core);

#endif
