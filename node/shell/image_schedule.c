/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a state image is due, and supervises the process that builds it. */
#include "node/shell/image_schedule.h"

#include "log/files/image_files.h"
#include "node/shell/image_builder.h"
#include "node/shell/state_images.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>

static bool is_due(const struct kz_image_schedule *schedule, uint64_t index)
{
    return schedule->interval != 0 && index >= schedule->attempted_index + schedule->interval;
}

void kz_image_schedule_start(const struct kz_image_schedule *schedule, uint64_t applied_index)
{
    if (!is_due(schedule, applied_index)) kz_image_files_remove_new(schedule->directory);
}

static void collect_builder(struct kz_image_schedule *schedule)
{
    struct kz_error error;
    int result = 0;

    if (waitpid(schedule->builder, &result, WNOHANG) == 0) return;
    schedule->builder = 0;
    if (result != 0) schedule->failure_count++;
    if (!WIFSIGNALED(result)) return; /* The builder has logged its own outcome. */
    (void)kz_error_set(&error, KZ_IO, "the process that builds it was ended by signal %d",
                       WTERMSIG(result));
    kz_images_log_failure(schedule->attempted_index, error.text);
}

static enum kz_status start_builder(struct kz_image_schedule *schedule, uint64_t state_bytes,
                                    struct kz_error *error)
{
    if (2 * state_bytes > schedule->state_bytes_max)
        return kz_error_set(error, KZ_NO_MEMORY,
                            "a second copy of the state's %" PRIu64 " bytes does not fit: give "
                            "this machine more memory, or raise --state-memory",
                            state_bytes);
    int code = kz_image_builder_spawn(schedule->directory, &schedule->builder);
    if (code == 0) return KZ_OK;
    return kz_error_set(error, KZ_IO, "cannot start a process to build it: %s", strerror(code));
}

void kz_image_schedule_run(struct kz_image_schedule *schedule, const struct kz_core_metrics *core)
{
    struct kz_error error;

    if (schedule->builder != 0) collect_builder(schedule);
    if (schedule->builder != 0 || core->applied_index < core->replay_target ||
        !is_due(schedule, core->applied_index))
        return;
    schedule->attempted_index = core->applied_index;
    if (start_builder(schedule, core->machine.bytes, &error) == KZ_OK) return;
    schedule->failure_count++;
    kz_images_log_failure(schedule->attempted_index, error.text);
}

void kz_image_schedule_finish(struct kz_image_schedule *schedule)
{
    if (schedule->builder != 0) {
        (void)kill(schedule->builder, SIGKILL);
        (void)TEMP_FAILURE_RETRY(waitpid(schedule->builder, NULL, 0));
        schedule->builder = 0;
    }
    if (schedule->interval != 0) kz_image_files_remove_new(schedule->directory);
}
