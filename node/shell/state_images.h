/* SPDX-License-Identifier: Apache-2.0 */
/* The state image in a node's data directory. It is a saved copy of the state machine, which spares
 * the node a replay of the whole ledger. The node saves it at shutdown and opens it at startup.
 *
 *   DIR/state/image-N   The durable state after entry N. Only the newest image is kept.
 *   DIR/state/new       An image that is being written. The next start removes a leftover one.
 */
#ifndef KZ_SHELL_STATE_IMAGES_H
#define KZ_SHELL_STATE_IMAGES_H

#include "log/log.h"
#include "node/core/ledger/state_image.h"
#include "statemachine/base/arena.h"

/* A description of the state image that the node opened at startup. */
struct kz_images_opened {
    uint64_t index; /* The index of the last entry in the image, or 0 if no image was opened. */
    uint64_t bytes;
    double seconds;      /* The time spent opening images, including those that were refused. */
    double time_seconds; /* The time at which the image was saved, in seconds since 1970 UTC. */
};

/* Removes any unfinished state image, and then opens the newest intact image that belongs to LOG.
 * The image is read into ARENA and stored in OPTIONS->image. Each image that is refused is logged
 * with the reason. */
void kz_images_open(const char *directory, struct kz_log *log, struct kz_core_options *options,
                    struct kz_arena *arena, struct kz_images_opened *out_opened);

/* Saves the state machine of the stopped CORE to a file (a state image), and logs the outcome. A
 * failure is harmless, because without an image the next start replays the ledger.
 *
 * Nothing is saved in these cases:
 * - No entry was applied since the image that the node started from, which OPENED describes.
 * - The node stopped before it had replayed the ledger LOG.
 * - LOG does not yet store the result of every applied entry.
 */
void kz_images_save(const char *directory, struct kz_log *log, const struct kz_core *core,
                    const struct kz_images_opened *opened);

#endif
