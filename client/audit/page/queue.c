/* SPDX-License-Identifier: Apache-2.0 */
/* The page's view of one queue. It lists the waiting applications in order of position, and then
 * the other live ones, whose position is 0. */
#include "client/audit/page/page.h"
#include "client/audit/replay.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define GROUP_COUNT 1024

static void print_row(const struct kz_application_view *view, bool is_first)
{
    (void)printf("%s{\"position\":%" PRIu32 ",\"application\":%" PRIu64
                 ",\"category\":\"%s\",\"state\":\"%s\",\"applied_at\":%" PRId64
                 ",\"kindergarten\":%" PRIu32 ",\"wishes\":[",
                 is_first ? "" : ",", view->position, view->number,
                 kz_enum_name(&kz_category_names, view->category),
                 kz_enum_name(&kz_application_state_names, view->state), view->applied_at,
                 view->kindergarten);
    for (unsigned i = 0; i < KZ_WISHES_MAX && view->wishes[i] != 0; i++)
        (void)printf("%s%" PRIu32, i == 0 ? "" : ",", view->wishes[i]);
    (void)fputs("]}", stdout);
}

static bool is_live_without_position(const struct kz_application_view *view)
{
    return view->state == KZ_CALLED || view->state == KZ_REFERRED || view->state == KZ_PAUSED ||
           view->state == KZ_RESTING;
}

static void print_queue(const struct kz_machine *machine, struct kz_queue_id queue)
{
    struct kz_application_view view;
    uint64_t numbers[GROUP_COUNT];
    uint64_t number = 0;
    uint32_t printed = 0;
    uint32_t count = 0;

    (void)printf("{\"index\":%" PRIu64 ",\"time\":%" PRId64 ",\"rows\":[",
                 kz_machine_applied(machine), kz_machine_time(machine));
    while ((count = kz_machine_queue_order(machine, queue, printed + 1, numbers, GROUP_COUNT)) > 0)
        for (uint32_t i = 0; i < count; i++, printed++)
            if (kz_machine_application(machine, numbers[i], &view)) print_row(&view, printed == 0);
    while ((number = kz_machine_next_application_in(machine, queue.territory, number)) != 0) {
        if (kz_machine_application(machine, number, &view) && is_live_without_position(&view) &&
            view.queue.birth_year == queue.birth_year && view.queue.kind == queue.kind)
            print_row(&view, printed++ == 0);
    }
    (void)fputs("]}", stdout);
}

/* Advances MACHINE to WHEN, and prints PREFIX and the queue. Returns an exit code. */
static int print_at(const struct kz_ledger_access *source, struct kz_machine *machine,
                    struct kz_queue_id queue, const struct kz_when *when, const char *prefix)
{
    struct kz_error error = {.text = ""};
    struct kz_replay replay = {.log = source->log, .verb = "replayed"};
    int exit_code = kz_when_find_last(source, when, queue.territory, &replay.to);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    if (replay.to < kz_machine_applied(machine)) {
        kz_report("--then must not be earlier than --at");
        return KZ_EXIT_USAGE;
    }
    if (kz_replay_continue(&replay, machine, &error) != KZ_OK) return kz_report_error(&error);
    (void)fputs(prefix, stdout);
    print_queue(machine, queue);
    return KZ_EXIT_OK;
}

int kz_page_queue(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *data = NULL;
    const char *kind = "ordinary";
    uint64_t territory = 0;
    uint64_t birth_year = 0;
    struct kz_when at = {0};
    struct kz_when then = {0};
    const struct kz_option options[] = {
        {"--data", kz_option_text, .out = &data, .flags = KZ_OPTION_REQUIRED},
        {"--territory", kz_option_number, .out = &territory, .min = 1, .max = UINT32_MAX},
        {"--birth-year", kz_option_number, .out = &birth_year, .min = 1, .max = UINT16_MAX},
        {"--kind", kz_option_text, .out = &kind},
        {"--at", kz_option_when, .out = &at},
        {"--then", kz_option_when, .out = &then},
    };
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_audit_read_options(self, options, option_count, count, arguments, &exit_code))
        return exit_code;

    const struct kz_queue_id queue = {(uint32_t)territory, (uint16_t)birth_year,
                                      strcmp(kind, "ordinary") == 0 ? KZ_ORDINARY
                                                                    : KZ_CORRECTIONAL};
    struct kz_ledger_access source;
    exit_code = kz_audit_open(data, KZ_LOG_READ_ONLY, &source);
    if (exit_code != KZ_EXIT_OK) return exit_code;

    struct kz_machine *machine = kz_replay_machine();
    exit_code = print_at(&source, machine, queue, &at, "[");
    if (exit_code == KZ_EXIT_OK && then.text != NULL)
        exit_code = print_at(&source, machine, queue, &then, ",");
    if (exit_code == KZ_EXIT_OK) (void)puts("]");
    kz_machine_destroy(machine);
    kz_ledger_access_close(&source);
    return exit_code;
}
