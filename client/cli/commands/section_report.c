/* SPDX-License-Identifier: Apache-2.0 */
/* Reads sections from the stored details, and prints the notes about them. */
#include "client/cli/commands/section_report.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define DESCRIPTION_SIZE 64

static struct kz_details_section section_in(const char *text)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    json_t *content = kz_details_parse((struct kz_text){text, (uint16_t)strlen(text)}, problem);
    const struct kz_details_section section = kz_details_section_of(content);

    json_decref(content);
    return section;
}

struct kz_details_section kz_section_report_read(struct kezek_connection *connection,
                                                 uint32_t territory, uint32_t kindergarten)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_DETAILS,
                                            .territory = territory, .kindergarten = kindergarten};
    const struct kezek_answer *answer = kezek_ask(connection, &question);

    return section_in(answer->code == KEZEK_OK ? answer->details->content : "");
}

static const char *describe(struct kz_details_section section, char out[static DESCRIPTION_SIZE])
{
    (void)snprintf(out, DESCRIPTION_SIZE, "the section \"%s\" of kindergarten %" PRIu32,
                   section.language, section.parent);
    return out;
}

typedef void section_fn(uint32_t kindergarten, struct kz_details_section section);

/* Calls REPORT for each open kindergarten of TERRITORY whose name begins with PREFIX, and whose
 * stored details name PARENT. */
static void find_sections(struct kezek_connection *connection, uint32_t territory, uint32_t parent,
                          const char *prefix, section_fn *report)
{
    uint32_t open[KZ_CLI_PAGE]; /* A copy, because the next query overwrites the answer. */
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_KINDERGARTENS,
                                      .territory = territory, .first = 1, .count = KZ_CLI_PAGE};

    while (question.first != 0) {
        const struct kezek_answer *answer = kezek_ask(connection, &question);
        uint32_t count = 0;
        if (answer->code != KEZEK_OK) return;
        question.first = answer->next;
        for (uint32_t i = 0; i < answer->count; i++) {
            const struct kezek_kindergarten *one = &answer->kindergartens[i];
            if (one->open && strncmp(one->name, prefix, strlen(prefix)) == 0)
                open[count++] = one->kindergarten;
        }
        for (uint32_t i = 0; i < count; i++) {
            struct kz_details_section section =
                kz_section_report_read(connection, territory, open[i]);
            if (section.parent == parent) report(open[i], section);
        }
    }
}

static void report_orphan(uint32_t kindergarten, struct kz_details_section section)
{
    char text[DESCRIPTION_SIZE];

    (void)kz_cli_fail(
        EXIT_OK,
        "warning: kindergarten %" PRIu32 " is stored as %s, but these details have no "
        "`section`. If an administrator wrote them, neither is a section now; to keep "
        "the sections, write them again with that key",
        kindergarten, describe(section, text));
}

/* A head's details can omit a section that still counts, so only the added sections reveal that
 * COMMAND has dropped it. They are looked for by their name, which saves a query for each other
 * kindergarten. */
static void report_orphans(struct kezek_connection *connection, const struct kezek_command *command)
{
    struct kezek_kindergarten own;
    struct kezek_error error;
    char prefix[sizeof own.name + 2];

    if (kz_cli_fetch_kindergarten_in(connection, command->territory, command->kindergarten, &own,
                                     &error) != KEZEK_OK)
        return;
    (void)snprintf(prefix, sizeof prefix, "%s (", own.name);
    find_sections(connection, command->territory, command->kindergarten, prefix, report_orphan);
}

void kz_section_report_details(struct kezek_connection *connection,
                               const struct kezek_command *command,
                               struct kz_details_section before)
{
    const struct kz_details_section after = section_in(command->content);
    char text[DESCRIPTION_SIZE];
    bool is_same = before.parent == after.parent && strcmp(before.language, after.language) == 0;

    if (command->kindergarten == 0) return;
    (void)fflush(stdout);
    if (before.parent == 0 && after.parent == 0) {
        report_orphans(connection, command);
        return;
    }
    (void)kz_cli_fail(EXIT_OK, "these details %s kindergarten %" PRIu32 " as %s",
                      after.parent == 0 ? "drop"
                      : is_same         ? "confirm"
                                        : "record",
                      command->kindergarten, describe(after.parent == 0 ? before : after, text));
    if (!is_same && before.parent != 0 && after.parent != 0)
        (void)fprintf(stderr, "  the previous details named %s\n", describe(before, text));
    (void)fputs("  a section counts as an administrator last wrote it, and the previous details "
                "may be a head's;\n  check the result on the portal's page of kindergartens\n",
                stderr);
}

static void report_still_open(uint32_t kindergarten, struct kz_details_section section)
{
    (void)fprintf(stderr,
                  "  its section \"%s\" stays open; to close it too, run: kezek "
                  "kindergarten set %" PRIu32 " --open false\n",
                  section.language, kindergarten);
}

void kz_section_report_closure(struct kezek_connection *connection, uint32_t territory,
                               uint32_t kindergarten)
{
    uint32_t parent = kz_section_report_read(connection, territory, kindergarten).parent;

    if (parent == kindergarten)
        (void)fputs("  its special groups are closed too, because they have this number\n", stderr);
    if (parent != 0) find_sections(connection, territory, parent, "", report_still_open);
}
