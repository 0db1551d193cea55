/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit findings`, which lists the entries that an auditor should review, with
 * their authors. */
#include "client/replay/report/findings.h"
#include "client/audit/audit.h"
#include "client/audit/replay.h"
#include "client/audit/time_to_index.h"
#include "client/replay/report/action_text.h"
#include "client/replay/report/attendance_findings.h"

#include <inttypes.h>
#include <stdio.h>

#define HEADING_SIZE 200

struct collector {
    struct kz_findings findings;
    uint64_t from;
};

static enum kz_status take_step(void *context, const struct kz_replay_step *step,
                                struct kz_error *error)
{
    struct collector *collector = context;
    struct kz_action action;
    uint32_t kinds = 0;
    if (step->index == collector->from) kz_findings_clear(&collector->findings);
    if (kz_findings_take(&collector->findings, step->machine, step->entry, step->result,
                         step->writer, &action, &kinds))
        return KZ_OK;
    return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for the findings");
}

static void print_finding(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                          const struct kz_finding *finding)
{
    char text[HEADING_SIZE];
    for (uint64_t i = 0; i < finding->count && i < KZ_FINDING_ACTIONS_MAX; i++) {
        struct kz_action action = finding->actions[i];
        action.is_over = kz_attendance_finding_is_over(machine, finding->kind, &action);
        kz_action_text_line(catalogue, machine, &action, stdout);
    }
    if (finding->count <= KZ_FINDING_ACTIONS_MAX) return;

    char number[24];
    (void)snprintf(number, sizeof number, "%" PRIu64, finding->count - KZ_FINDING_ACTIONS_MAX);
    const struct kz_placeholder filling = {"n", number};
    kz_catalogue_format(catalogue, "notice", "more", &filling, 1, text, sizeof text);
    (void)printf("            %s\n", text);
}

/* Prints all findings of KIND under one heading. */
static void print_kind(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                       const struct kz_findings *notices, enum kz_finding_kind kind)
{
    uint64_t count = kz_findings_count(notices, kind);
    char text[HEADING_SIZE];
    if (count == 0) return;

    kz_catalogue_format(catalogue, "notice", kz_finding_name(kind), NULL, 0, text, sizeof text);
    (void)printf("%s: %" PRIu64 "\n", text, count);
    for (size_t i = 0; i < notices->count; i++)
        if (notices->list[i].kind == kind) print_finding(catalogue, machine, &notices->list[i]);
    (void)printf("\n");
}

static int find(const struct kz_ledger_access *source, const struct kz_catalogue *catalogue,
                const struct kz_when *from, const struct kz_when *to, struct collector *collector)
{
    uint64_t last = 0;
    uint32_t territory = collector->findings.territory;
    char text[HEADING_SIZE];
    struct kz_machine *machine = NULL;
    struct kz_error error = {.text = ""};
    int exit_code = kz_when_find_first(source, from, territory, &collector->from);
    if (exit_code == KZ_EXIT_OK) exit_code = kz_when_find_last(source, to, territory, &last);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    const struct kz_replay replay = {
        .log = source->log, .to = last, .verb = "read", .on_step = take_step, .context = collector};
    if (kz_replay_run(&replay, &machine, &error) != KZ_OK) return kz_report_error(&error);
    (void)kz_replay_check_territory(machine, territory);

    const char *end = collector->findings.count == 0 ? "nothing" : "note";
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++)
        print_kind(catalogue, machine, &collector->findings, kind);
    kz_catalogue_format(catalogue, "notice", end, NULL, 0, text, sizeof text);
    (void)puts(text);
    kz_machine_destroy(machine);
    return KZ_EXIT_OK;
}

int kz_audit_findings(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *data = NULL;
    const char *language = "en";
    struct kz_when from = {0};
    struct kz_when to = {0};
    uint64_t territory = 0;
    const struct kz_option options[] = {
        {"--data", kz_option_text, .out = &data, .flags = KZ_OPTION_REQUIRED},
        {"--from", kz_option_when, .out = &from},
        {"--to", kz_option_when, .out = &to},
        {"--territory", kz_option_number, .out = &territory, .min = 1, .max = UINT32_MAX},
        {"--lang", kz_option_text, .out = &language},
    };
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_audit_read_options(self, options, option_count, count, arguments, &exit_code))
        return exit_code;

    struct kz_catalogue *catalogue = kz_audit_open_language(&language);
    if (catalogue == NULL) return KZ_EXIT_USAGE;
    struct kz_ledger_access source;
    exit_code = kz_audit_open(data, KZ_LOG_READ_ONLY, &source);
    if (exit_code == KZ_EXIT_OK) {
        struct collector collector = {.findings.territory = (uint32_t)territory};
        exit_code = find(&source, catalogue, &from, &to, &collector);
        kz_findings_finish(&collector.findings);
        kz_ledger_access_close(&source);
    }
    kz_catalogue_close(catalogue);
    return exit_code;
}
