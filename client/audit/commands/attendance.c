/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit attendance`, which lists every application that attends a kindergarten
 * after a given entry, with its wishes and its transfer, as CSV. */
#include "client/audit/audit.h"
#include "client/audit/replay.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdio.h>

static void print_row(const struct kz_application_view *view)
{
    char last_day[KZ_DATE_TEXT_SIZE] = "";
    if (view->transfer != 0) kz_date_format(view->last_day, last_day);

    (void)printf("%" PRIu64 ",%" PRIu32 ",", view->number, view->attends);
    for (unsigned i = 0; i < KZ_WISHES_MAX && view->wishes[i] != 0; i++)
        (void)printf("%s%" PRIu32, i == 0 ? "" : " ", view->wishes[i]);
    (void)printf(",%" PRIu64 ",%" PRIu32 ",%s,%s\n", view->transfer, view->destination,
                 view->confirmed ? "true" : "false", last_day);
}

/* Prints the attending applications of TERRITORY, or of all territories if it is 0. */
static void print(const struct kz_machine *machine, uint64_t territory)
{
    uint64_t number = 0;
    (void)puts("application,attends,wishes,transfer,destination,confirmed,last_day");
    while ((number = kz_machine_next_application(machine, number)) != 0) {
        struct kz_application_view view;
        if (!kz_machine_application(machine, number, &view) || view.attends == 0) continue;
        if (territory == 0 || territory == view.queue.territory) print_row(&view);
    }
}

int kz_audit_attendance(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *data = NULL;
    struct kz_when at = {0};
    uint64_t territory = 0;
    const struct kz_option options[] = {
        kz_audit_option_data(&data),
        kz_audit_option_at(&at),
        kz_audit_option_territory(&territory),
    };
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_audit_read_options(self, options, option_count, count, arguments, &exit_code))
        return exit_code;

    struct kz_machine *machine = NULL;
    exit_code = kz_replay_to(data, &at, (uint32_t)territory, NULL, NULL, NULL, &machine);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    bool is_known = kz_replay_check_territory(machine, (uint32_t)territory);
    if (is_known) print(machine, territory);
    kz_machine_destroy(machine);
    return is_known ? KZ_EXIT_OK : KZ_EXIT_NOT_FOUND;
}
