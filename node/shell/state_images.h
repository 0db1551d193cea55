/* SPDX-License-Identifier: Apache-2.0 */
/* The state image in a node's data directory. It is a saved copy of the state machine, which spares
 * the node a replay of the whole ledger. The node opens it at startup, and replaces it while it
 * runs and when it stops (log/files/image_saver.h).
 *
 *   DIR/state/image-N   The durable state after entry N. Only the newest image is kept.
 *   DIR/state/new       An image that is being written, or one that a crash has left incomplete.
 */
#ifndef KZ_SHELL_STATE_IMAGES_H
#define KZ_SHELL_STATE_IMAGES_H

#include "log/files/image_saver.h"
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

struct kz_images {
    struct kz_image_saver saver;
    uint64_t failure_count;
    bool is_state_damaged; /* True once a save has failed the state check. */
};

/* Prepares to save an image every INTERVAL entries and daily, or only at the stop if it is 0. */
void kz_images_init(struct kz_images *images, const char *directory, uint64_t interval,
                    uint64_t opened_index, uint64_t stored_index);

/* Supervises the running save, and begins one if it is due. The ledger durably has the results up
 * to STORED_INDEX. Call this between two steps of CORE. It does not access the disk. */
void kz_images_run(struct kz_images *images, const struct kz_core *core, uint64_t stored_index);

/* Cancels the running save. Then saves CORE, unless it is NULL, or its last applied entry is not
 * STORED_INDEX, as during the replay. IMAGES may be all zeros if CORE is NULL. */
void kz_images_finish(struct kz_images *images, const struct kz_core *core, uint64_t stored_index);

#endif
