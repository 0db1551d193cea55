/* SPDX-License-Identifier: Apache-2.0 */
/* The state image in a node's data directory. It is a saved copy of the state machine, which spares
 * the node a replay of the whole ledger. The node opens it at startup and saves it at shutdown.
 * In between, the image builder replaces it (image_builder.h).
 *
 *   DIR/state/image-N   The durable state after entry N. Only the newest image is kept.
 *   DIR/state/new       An image that is being written, or one that a crash has left incomplete.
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

/* Opens the newest intact image that belongs to LOG. The image is read into ARENA and stored in
 * OPTIONS->image. Each image that is refused is logged with the reason. */
void kz_images_open(const char *directory, struct kz_log *log, struct kz_core_options *options,
                    struct kz_arena *arena, struct kz_images_opened *out_opened);

enum kz_image_occasion {
    KZ_IMAGE_AT_STOP,       /* The image is written as fast as possible, within a time limit. */
    KZ_IMAGE_WHILE_RUNNING, /* The image shares the disk with the ledger's writes. */
};

/* Saves the state machine of CORE, which runs no further steps, and removes the other images.
 * Errors: KZ_NO_SPACE, KZ_IO, and those of kz_log_read(). The previous image is then kept.
 *
 * Nothing is saved in these cases:
 * - No entry was applied since the image that the node started from, which OPENED describes.
 * - The node stopped before it had replayed the ledger LOG.
 * - LOG does not yet store the result of every applied entry.
 */
enum kz_status kz_images_save(const char *directory, struct kz_log *log, const struct kz_core *core,
                              const struct kz_images_opened *opened,
                              enum kz_image_occasion occasion, struct kz_error *error);

/* Logs that the image of entry INDEX was not saved. INDEX is 0 if it is not known. */
void kz_images_log_failure(uint64_t index, const char *reason);

#endif
