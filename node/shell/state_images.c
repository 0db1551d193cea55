/* SPDX-License-Identifier: Apache-2.0 */
/* Selects and opens the newest usable state image, and replaces it with a newer one. */
#include "node/shell/state_images.h"

#include "client/common/process/logger.h"
#include "log/files/image_files.h"
#include "node/core/limits.h"
#include "node/shell/disk/failure_marker.h"

#include <inttypes.h>
#include <uv.h>

/* Lists the indexes of the images in DIRECTORY, and returns their number. A failure is logged. */
static unsigned list_images(const char *directory, uint64_t out_indexes[static KZ_IMAGE_FILES_MAX])
{
    struct kz_error error = {.status = KZ_OK};
    unsigned count = kz_image_files_list(directory, out_indexes, &error);

    if (error.status != KZ_OK) {
        kz_logger_write(
            KZ_LEVEL_WARNING,
            "image_failed reason=\"%s\" hint=\"no entry is lost, but the node may replay "
            "more of the ledger: check the disk\"",
            error.text);
        kz_failure_marker_create(directory);
    }
    return count;
}

/* ---- Opening ---- */

static enum kz_status open_image(const char *directory, uint64_t index, struct kz_log *log,
                                 struct kz_core_options *options, struct kz_arena *arena,
                                 struct kz_images_opened *opened, struct kz_error *error)
{
    struct kz_batch *entry;
    struct kz_image_file file;

    if (index > kz_log_applied_index(log))
        return kz_error_set(error, KZ_MISMATCH, "it is ahead of the results in the ledger");
    enum kz_status status = kz_log_read(log, index, 1, KZ_RECORD_SIZE_MAX, &entry, error);
    if (status != KZ_OK) return status;
    status = kz_image_files_read(directory, index, arena, &file, error);
    if (status == KZ_OK)
        status = kz_core_image_open(file.area, file.size, options, entry, &options->image, error);
    kz_batch_release(entry);
    if (status != KZ_OK) {
        kz_arena_reset(arena);
        return status;
    }
    opened->bytes = file.size;
    opened->time_seconds = file.time_seconds;
    return KZ_OK;
}

void kz_images_open(const char *directory, struct kz_log *log, struct kz_core_options *options,
                    struct kz_arena *arena, struct kz_images_opened *out_opened)
{
    uint64_t begin_ns = uv_hrtime();
    uint64_t indexes[KZ_IMAGE_FILES_MAX];
    unsigned count = list_images(directory, indexes);

    *out_opened = (struct kz_images_opened){.index = 0};
    for (unsigned i = 0; i < count && options->image == NULL; i++) {
        struct kz_error error;
        enum kz_status status =
            open_image(directory, indexes[i], log, options, arena, out_opened, &error);
        if (status == KZ_OK) continue;
        if (status == KZ_IO) kz_failure_marker_create(directory);
        /* An image is saved only after its entry, so one that does not match is evidence. */
        kz_logger_write(KZ_LEVEL_WARNING,
                        "image_refused index=%" PRIu64 " reason=\"%s\" hint=\"%s\"", indexes[i],
                        error.text,
                        status == KZ_MISMATCH
                            ? "this directory had a longer or different ledger, so entries may be "
                              "lost: compare it with the other nodes and the backup"
                            : "the node replays the ledger instead");
    }
    out_opened->seconds = (double)(uv_hrtime() - begin_ns) / 1e9;
    if (options->image == NULL) return;
    out_opened->index = kz_core_image_index(options->image);
    kz_logger_write(KZ_LEVEL_INFO, "image_opened index=%" PRIu64 " bytes=%" PRIu64 " ms=%.0f",
                    out_opened->index, out_opened->bytes, out_opened->seconds * 1000);
}

/* ---- Saving ---- */

static void on_outcome(void *context, const struct kz_image_outcome *outcome)
{
    struct kz_images *images = context;

    if (outcome->error.status == KZ_OK) {
        kz_logger_write(KZ_LEVEL_INFO,
                        "image_saved index=%" PRIu64 " bytes=%" PRIu64 " ms=%" PRIu64
                        " pause_ms=%" PRIu64,
                        outcome->index, outcome->size, outcome->duration_ms, outcome->pause_ms);
        return;
    }
    if (outcome->error.status == KZ_CORRUPT) {
        images->is_state_damaged = true;
        return;
    }
    images->failure_count++;
    kz_logger_write(KZ_LEVEL_WARNING,
                    "image_failed index=%" PRIu64
                    " reason=\"%s\" hint=\"the next start replays more of the ledger\"",
                    outcome->index, outcome->error.text);
    /* A running node reports the failure in its own metrics. */
    if (outcome->is_final && outcome->error.status == KZ_IO)
        kz_failure_marker_create(images->saver.options.directory);
}

void kz_images_init(struct kz_images *images, const char *directory, uint64_t interval,
                    uint64_t opened_index, uint64_t stored_index)
{
    const struct kz_image_saver_options options = {.directory = directory,
                                                   .interval = interval,
                                                   .opened_index = opened_index,
                                                   .stored_index = stored_index,
                                                   .on_outcome = on_outcome,
                                                   .context = images};

    images->failure_count = 0;
    kz_image_saver_init(&images->saver, &options);
}

static enum kz_status save_core(const void *core, void *context,
                                enum kz_status (*write)(void *context, const void *bytes,
                                                        size_t size))
{
    return kz_core_save(core, context, write);
}

/* Describes the state of CORE for the saver. Returns false while the ledger is being replayed. */
static bool describe(const struct kz_core *core, struct kz_image_request *out_request)
{
    struct kz_core_metrics metrics;

    kz_core_metrics(core, &metrics);
    if (metrics.applied_index < metrics.replay_target) return false;
    *out_request = (struct kz_image_request){.index = metrics.applied_index,
                                             .size = metrics.machine.bytes,
                                             .reserve_size = KZ_DISK_RESERVE_SIZE,
                                             .save = save_core,
                                             .state = core};
    return true;
}

void kz_images_run(struct kz_images *images, const struct kz_core *core, uint64_t stored_index)
{
    struct kz_image_request request;

    kz_image_saver_poll(&images->saver, stored_index);
    if (images->is_state_damaged) return;
    if (describe(core, &request) && kz_image_saver_is_due(&images->saver, request.index, true))
        kz_image_saver_begin(&images->saver, &request);
}

void kz_images_finish(struct kz_images *images, const struct kz_core *core, uint64_t stored_index)
{
    struct kz_image_request request;
    bool can_save = core != NULL && describe(core, &request) && request.index == stored_index;

    kz_image_saver_finish(&images->saver, can_save ? &request : NULL);
}
