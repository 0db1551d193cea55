/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the common history of two applications in one replay, and prints it. */
#include "client/audit/overtaking_explanation.h"

#include "client/audit/audit.h"
#include "client/audit/replay.h"
#include "client/replay/report/passing/passing_text.h"

#include <inttypes.h>

struct pair_replay {
    struct kz_actions actions;
    struct kz_pair_history history;
};

static enum kz_status take_step(void *context, const struct kz_replay_step *step,
                                struct kz_error *error)
{
    struct pair_replay *pair = context;
    struct kz_action action;
    if (!kz_actions_read(&pair->actions, step->machine, step->entry, step->result, step->writer,
                         &action))
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for the explanation");
    kz_pair_history_take(&pair->history, step->machine, &action);
    return KZ_OK;
}

static int check_application(const struct kz_machine *machine, uint64_t number)
{
    if (kz_machine_application_territory(machine, number) != 0) return KZ_EXIT_OK;
    kz_report("application %" PRIu64 " does not exist as of entry %" PRIu64 ", or was refused",
              number, kz_machine_applied(machine));
    return KZ_EXIT_NOT_FOUND;
}

int kz_overtaking_explain(struct kz_log *log, uint32_t territory, uint64_t application,
                          uint64_t passing, uint64_t from, uint64_t to,
                          const struct kz_catalogue *catalogue)
{
    struct pair_replay pair = {
        .history = {.applications = {[KZ_PAIR_PASSED] = application, [KZ_PAIR_PASSING] = passing},
                    .territory = territory}};
    const struct kz_replay replay = {
        .log = log, .to = to, .verb = "read", .on_step = take_step, .context = &pair};
    struct kz_error error = {.text = ""};
    struct kz_machine *machine = NULL;
    int exit_code = KZ_EXIT_OK;

    if (kz_replay_run(&replay, &machine, &error) != KZ_OK) exit_code = kz_report_error(&error);
    for (int i = 0; i < 2 && exit_code == KZ_EXIT_OK; i++)
        exit_code = check_application(machine, pair.history.applications[i]);
    if (exit_code == KZ_EXIT_OK)
        kz_passing_text_print(catalogue, machine, &pair.history, from, stdout);
    kz_machine_destroy(machine);
    kz_actions_finish(&pair.actions);
    kz_pair_history_finish(&pair.history);
    return exit_code;
}
