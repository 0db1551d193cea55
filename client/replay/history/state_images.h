/* SPDX-License-Identifier: Apache-2.0 */
/* The state images (saved copies of the state machine) that a mirror writes next to its ledger at
 * regular intervals (log/files/image_files.h). An earlier state can be rebuilt from an image with
 * only a short replay. A mirror also starts from its newest image. An image has these parts:
 *
 *     header | Merkle tree tiles | checkpoint verifier's state | state machine's blocks
 *
 * Invariants:
 * 1. An image is never trusted more than the ledger, so it must pass three checks. It must be next
 *    to the ledger file from which it was made (ledger_binding.h). The ledger must have the image's
 *    last entry, with the same term and record. The hash of the restored state must equal the hash
 *    in the image's header.
 * 2. An image that fails these checks has no effect. An earlier image is used instead, if there is
 *    one.
 */
#ifndef KZ_HISTORY_STATE_IMAGES_H
#define KZ_HISTORY_STATE_IMAGES_H

#include "client/replay/history/ledger_binding.h"
#include "client/replay/proof/checkpoint_verifier.h"
#include "log/log.h"
#include "log/merkle/tiles.h"
#include "statemachine/base/arena.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/rules/machine.h"

/* The content of a state image: the entry to which it belongs, and everything that a mirror needs
 * to continue from there. */
struct kz_history_image {
    struct kz_ledger_binding ledger;
    uint64_t index; /* The index of the last applied entry, or 0 if there is no image. */
    uint64_t term;
    struct kz_hash128 record; /* The hash of that entry's record. */
    uint64_t seed;            /* The seed of the state machine's hash tables. */
    struct kz_machine *machine;
    struct kz_checkpoint_verifier *verifier;
    struct kz_tiles *tiles;
};

/* Serializes IMAGE, which must point to a struct kz_history_image. Each piece of the output is
 * passed to WRITE, together with CONTEXT. IMAGE is a void pointer so that this function can be the
 * callback of the forked child that writes the file. */
enum kz_status kz_history_image_save(const void *image, void *context,
                                     enum kz_status (*write)(void *context, const void *bytes,
                                                             size_t size));

/* Loads the newest usable image of the ledger LOG at or before the entry AT. DIRECTORY holds the
 * ledger and its images. The image is read into ARENA, which must be empty. Returns false if there
 * is no such image.
 *
 * If an image or DIRECTORY cannot be read, it is skipped and WARNING, which may be NULL, receives
 * the reason. An unusable image gives KZ_CORRUPT there, unless WARNING already has KZ_IO. The cost
 * is linear in the size of the state, about 0.05 s for a million applications.
 */
bool kz_history_image_open(const char *directory, struct kz_log *log, uint64_t at,
                           struct kz_arena *arena, struct kz_history_image *out_image,
                           struct kz_error *warning);

#endif
