/* SPDX-License-Identifier: Apache-2.0 */
/* The image in a node's directory: saved when the node stops, opened when it starts.
 *
 *   DIR/state/image-N   the state after entry N, durable; the newest is kept
 *   DIR/state/new       one that is being written; what an earlier process left is removed */
#ifndef KZ_SHELL_STATE_IMAGES_H
#define KZ_SHELL_STATE_IMAGES_H

#include "log/log.h"
#include "node/core/ledger/state_image.h"
#include "statemachine/base/arena.h"

/* What was opened at the start. */
struct kz_images_opened {
    uint64_t index; /* 0: none */
    uint64_t bytes;
    double seconds;      /* that it took, refused ones included */
    double time_seconds; /* when it was saved, since 1970 UTC */
};

/* Removes what is left of an unfinished image, then opens the newest one that belongs to LOG and is
 * whole, in memory of ARENA, as the `image` of OPTIONS. The journal is told of each that is
 * refused, and why. */
void kz_images_open(const char *directory, struct kz_log *log, struct kz_core_options *options,
                    struct kz_arena *arena, struct kz_images_opened *out_opened);

/* Saves the state of CORE, which has stopped, unless it is still the one that was OPENED. A node
 * that did not get LOG applied, or its results stored, in time saves nothing. The journal says what
 * came of it. Nothing depends on it: without an image the next start replays the ledger. */
void kz_images_save(const char *directory, struct kz_log *log, const struct kz_core *core,
                    const struct kz_images_opened *opened);

#endif
