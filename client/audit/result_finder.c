/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a stored result, or replays the ledger up to an entry that has none. */
#include "client/audit/result_finder.h"

#include "client/audit/replay.h"
#include "statemachine/base/assert.h"

static enum kz_status keep_result(void *context, const struct kz_replay_step *step,
                                  struct kz_error *error)
{
    (void)error;
    *(uint8_t *)context = (uint8_t)step->result;
    return KZ_OK;
}

enum kz_status kz_result_finder_find(struct kz_result_finder *finder, struct kz_log *log,
                                     uint64_t index, bool *out_is_refused, struct kz_error *error)
{
    uint8_t result = KZ_RESULT_NONE;
    enum kz_status status = KZ_OK;
    if (index <= kz_log_applied_index(log))
        status = kz_log_read_results(log, index, 1, &result, error);
    if (status == KZ_OK && result == KZ_RESULT_NONE) {
        const struct kz_replay replay = {
            .log = log, .to = index, .verb = "read", .on_step = keep_result, .context = &result};
        if (finder->machine == NULL) finder->machine = kz_replay_machine();
        KZ_ASSERT(kz_machine_applied(finder->machine) < index);
        status = kz_replay_continue(&replay, finder->machine, error);
    }
    if (status == KZ_OK) *out_is_refused = result != KZ_RESULT_OK && result != KZ_RESULT_NONE;
    return status;
}

void kz_result_finder_finish(struct kz_result_finder *finder)
{
    kz_machine_destroy(finder->machine);
    finder->machine = NULL;
}
