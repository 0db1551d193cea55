/* SPDX-License-Identifier: Apache-2.0 */
/* Opens a copy of the ledger, and replays it up to an index or a time. */
#include "client/audit/audit.h"
#include "client/audit/replay.h"
#include "client/audit/time_to_index.h"

int kz_replay_to(const char *data, const struct kz_when *when, uint32_t territory,
                 kz_replay_preview before_step, kz_replay_visit on_step, void *context,
                 struct kz_machine **out_machine)
{
    struct kz_ledger_access source;
    int exit_code = kz_audit_open(data, KZ_LOG_READ_ONLY, &source);
    if (exit_code != KZ_EXIT_OK) return exit_code;

    uint64_t at = 0;
    exit_code = kz_when_find_last(&source, when, territory, &at);
    if (exit_code == KZ_EXIT_OK) {
        struct kz_error error = {.text = ""};
        const struct kz_replay replay = {.log = source.log,
                                         .to = at,
                                         .verb = "replayed",
                                         .before_step = before_step,
                                         .on_step = on_step,
                                         .context = context};
        if (kz_replay_run(&replay, out_machine, &error) != KZ_OK)
            exit_code = kz_report_error(&error);
    }
    kz_ledger_access_close(&source);
    return exit_code;
}
