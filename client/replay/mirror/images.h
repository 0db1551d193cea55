/* SPDX-License-Identifier: Apache-2.0 */
/* Passes a mirror's state to its image saver (log/files/image_saver.h).
 *
 * Invariants:
 * 1. A mirror that has stopped at an error saves nothing, because its state may be unverified.
 * 2. The queue change index is sealed at each image's entry, because a start ignores an image that
 *    is ahead of the index.
 */
#ifndef KZ_MIRROR_IMAGES_H
#define KZ_MIRROR_IMAGES_H

#include "client/replay/mirror/mirror.h"
#include "log/files/image_saver.h"

/* Call this after the replica has opened its image, and before it applies an entry. ON_OUTCOME
 * receives MIRROR as its context. */
void kz_mirror_images_init(struct kz_mirror *mirror, kz_image_callback *on_outcome);

/* Supervises the running save. It also begins one that is due, if BATCH ends with the last applied
 * entry. BATCH may be NULL. */
void kz_mirror_images_run(struct kz_mirror *mirror, const struct kz_batch *batch);

/* Saves the final state, after the mirror's last write. */
void kz_mirror_images_finish(struct kz_mirror *mirror);

#endif
