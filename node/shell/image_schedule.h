/* SPDX-License-Identifier: Apache-2.0 */
/* The schedule of a running node's state images. It starts one image builder at a time
 * (image_builder.h). A failure is logged and counted, and the next interval brings a new attempt.
 */
#ifndef KZ_SHELL_IMAGE_SCHEDULE_H
#define KZ_SHELL_IMAGE_SCHEDULE_H

#include "node/core/core.h"

#include <sys/types.h>

struct kz_image_schedule {
    const char *directory;
    uint64_t interval;        /* The number of entries between two attempts, or 0 for none. */
    uint64_t state_bytes_max; /* The limit for the node's state and the builder's copy together. */
    /* The applied index at the last attempt, or that of the image from which the node started. */
    uint64_t attempted_index;
    uint64_t failure_count;
    pid_t builder; /* The running builder, or 0. */
};

/* Removes an incomplete image when the node starts with results up to APPLIED_INDEX. That can take
 * seconds, so it is left to the builder if one is due, as it is after a crash during a save. */
void kz_image_schedule_start(const struct kz_image_schedule *schedule, uint64_t applied_index);

/* Collects a builder that has exited, and starts one if an image is due. It does not access the
 * data directory, so a stalled disk cannot block it. */
void kz_image_schedule_run(struct kz_image_schedule *schedule, const struct kz_core_metrics *core);

/* Kills any builder, waits for its exit, and removes any incomplete image. SCHEDULE may be all
 * zeros. */
void kz_image_schedule_finish(struct kz_image_schedule *schedule);

#endif
