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

void kz_section_report_details(const struct kezek_command *command,
                               struct kz_details_section before)
{
    const struct kz_details_section after = section_in(command->content);
    char text[DESCRIPTION_SIZE];
    bool is_same = before.parent == after.parent && strcmp(before.language, after.language) == 0;

    if (command->kindergarten == 0 || (before.parent == 0 && after.parent == 0)) return;
    (void)fflush(stdout);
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

void kz_section_report_closure(struct kezek_connection *connection, uint32_t territory,
                               uint32_t kindergarten)
{
    const struct kz_details_section own =
        kz_section_report_read(connection, territory, kindergarten);
    uint32_t open[KZ_CLI_PAGE]; /* A copy, because the next query overwrites the answer. */
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_KINDERGARTENS,
                                      .territory = territory, .first = 1, .count = KZ_CLI_PAGE};

    if (own.parent == kindergarten)
        (void)fputs("  its special groups are closed too, because they have this number\n", stderr);
    while (own.parent != 0 && question.first != 0) {
        const struct kezek_answer *answer = kezek_ask(connection, &question);
        uint32_t count = 0;
        if (answer->code != KEZEK_OK) return;
        question.first = answer->next;
        for (uint32_t i = 0; i < answer->count; i++)
            if (answer->kindergartens[i].open)
                open[count++] = answer->kindergartens[i].kindergarten;
        for (uint32_t i = 0; i < count; i++) {
            struct kz_details_section other =
                kz_section_report_read(connection, territory, open[i]);
            if (other.parent == own.parent)
                (void)fprintf(stderr,
                              "  its section \"%s\" stays open; to close it too, run: kezek "
                              "kindergarten set %" PRIu32 " --open false\n",
                              other.language, open[i]);
        }
    }
}
