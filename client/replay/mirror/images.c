/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a mirror's state may be saved, and which older images the mirror needs. */
#include "client/replay/mirror/images.h"

#include "client/replay/mirror/mirror_internal.h"

#define DEFAULT_INTERVAL ((uint64_t)500000)
#define RESERVE_SIZE     ((uint64_t)256 << 20)

void kz_mirror_images_init(struct kz_mirror *mirror, kz_image_callback *on_outcome)
{
    uint64_t interval = mirror->options.image_every;
    const struct kz_image_saver_options options = {
        .directory = mirror->options.data,
        .interval = interval == 0 ? DEFAULT_INTERVAL : interval,
        .opened_index = kz_mirror_applied(mirror),
        .stored_index = mirror->writer.stored,
        .on_outcome = on_outcome,
        .context = mirror,
    };

    kz_image_saver_init(&mirror->saver, &options);
}

/* Seals the queue change index, and describes the state. Returns false if it cannot be saved. */
static bool prepare(struct kz_mirror *mirror, const struct kz_batch *batch,
                    struct kz_history_image *out_image, struct kz_image_request *out_request)
{
    struct kz_error error;

    if (mirror->stopped.status != KZ_OK || batch == NULL || batch->count == 0 ||
        kz_batch_end(batch) - 1 != kz_mirror_applied(mirror))
        return false;
    /* An index that cannot grow stops the mirror at its next row, which reports the cause. */
    if (kz_change_index_seal(&mirror->directory.changes, batch, &error) != KZ_OK) return false;
    mirror->image_row_count = mirror->directory.changes.sealed;
    *out_image = kz_replica_image(&mirror->replica, batch);
    *out_request = (struct kz_image_request){
        .index = out_image->index,
        .size = kz_machine_bytes(out_image->machine),
        .reserve_size = RESERVE_SIZE,
        .save = kz_history_image_save,
        .state = out_image,
        .history_interval = mirror->saver.options.interval,
        /* The next start rebuilds this state, to prove positions. */
        .needed_index = kz_mirror_positions_checkpoint(mirror)->checkpoint.at,
    };
    return true;
}

void kz_mirror_images_run(struct kz_mirror *mirror, const struct kz_batch *batch)
{
    const struct kz_change_index *changes = &mirror->directory.changes;
    bool has_rows = !changes->is_writable || changes->saved >= mirror->image_row_count;
    struct kz_history_image image;
    struct kz_image_request request;

    kz_image_saver_poll(&mirror->saver, has_rows ? mirror->writer.stored : 0);
    if (kz_image_saver_is_due(&mirror->saver, kz_mirror_applied(mirror),
                              mirror->receiver.is_current) &&
        mirror->writer.error.status == KZ_OK && prepare(mirror, batch, &image, &request))
        kz_image_saver_begin(&mirror->saver, &request);
}

void kz_mirror_images_finish(struct kz_mirror *mirror)
{
    struct kz_history_image image;
    struct kz_image_request request;
    bool can_save = prepare(mirror, mirror->receiver.last, &image, &request) &&
                    request.index <= mirror->writer.stored;

    kz_image_saver_finish(&mirror->saver, can_save ? &request : NULL);
}
