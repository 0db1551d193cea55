/* SPDX-License-Identifier: Apache-2.0 */
/* Images of the state beside a follower's ledger (log/files/image_files.h): one for every so many
 * entries. So an earlier state is an image and a short replay, and a follower starts from the
 * newest.
 *
 *   place | tiles of the Merkle tree | what the examiner noted | the machine's blocks
 *
 * Invariants:
 * 1. An image is never trusted over the ledger. It is opened only beside the file that it was made
 *    of (ledger_binding.h), if its last entry stands there, with that term and record, and if its
 * state has the digest that was noted.
 * 2. An image that is refused changes nothing: an earlier one is taken, or none. */
#ifndef KZ_HISTORY_STATE_IMAGES_H
#define KZ_HISTORY_STATE_IMAGES_H

#include "client/replay/history/ledger_binding.h"
#include "client/replay/proof/checkpoint_verifier.h"
#include "log/log.h"
#include "log/merkle/tiles.h"
#include "statemachine/base/arena.h"
#include "statemachine/base/checksum.h"
#include "statemachine/rules/machine.h"

/* Where the state stands, and all that a follower needs to go on from there. */
struct kz_history_image {
    struct kz_ledger_binding ledger;
    uint64_t index; /* the last entry; 0: the image is none */
    uint64_t term;
    struct kz_hash128 record; /* of that entry */
    uint64_t seed;            /* of the machine's tables */
    struct kz_machine *machine;
    struct kz_checkpoint_verifier *examiner;
    struct kz_tiles *tiles;
};

/* Writes IMAGE, as kz_fork_writer_save. */
enum kz_status kz_history_image_save(const void *image, void *context,
                                     enum kz_status (*write)(void *context, const void *bytes,
                                                             size_t size));

/* Opens the newest image of an entry up to AT beside the ledger LOG of DATA, in memory of ARENA,
 * which is empty. Returns: false when there is none. O(state): 0.05 s for a million applications.
 * An image or a directory that cannot be read is skipped and sets WARNING, which may be NULL. */
bool kz_history_image_open(const char *data, struct kz_log *log, uint64_t at,
                           struct kz_arena *arena, struct kz_history_image *out_image,
                           struct kz_error *warning);

#endif
