/* SPDX-License-Identifier: Apache-2.0 */
/* The warnings of `kezek twin` and `kezek wish` about twins who may not be placed together. Each
 * child needs its own link (R35) and its own list of kindergartens (R32). */
#include "client/cli/cli.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define TWINS_MAX      2
#define LIST_TEXT_SIZE (KZ_WISHES_MAX * sizeof " 4294967295")

static bool fetch(struct kezek_connection *connection, uint64_t number,
                  struct kezek_application *out)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_APPLICATION,
                                            .number = number};
    const struct kezek_answer *answer = kezek_ask(connection, &question);

    if (answer->code == KEZEK_OK) *out = *answer->application;
    return answer->code == KEZEK_OK;
}

static bool can_wish(const struct kezek_application *application)
{
    return strcmp(application->state, "waiting") == 0 || strcmp(application->state, "resting") == 0;
}

/* Warns if the list of TARGET could be set to that of SOURCE, and differs from it. Returns true if
 * it printed the warning. */
static bool warn_of_list(const struct kezek_application *source,
                         const struct kezek_application *target)
{
    char list[LIST_TEXT_SIZE] = "";
    size_t size = 0;

    if (source->wishes[0] == 0 || source->attends != 0 || !can_wish(target) ||
        source->birth_year != target->birth_year || strcmp(source->kind, target->kind) != 0 ||
        memcmp(source->wishes, target->wishes, sizeof source->wishes) == 0)
        return false;
    for (unsigned i = 0; i < KZ_WISHES_MAX && source->wishes[i] != 0; i++)
        size += (size_t)snprintf(list + size, sizeof list - size, " %" PRIu32, source->wishes[i]);
    (void)kz_cli_fail(EXIT_OK,
                      "%" PRIu64 " has a list of kindergartens, but its twin %" PRIu64
                      " has %s, so they may be parted; to give both the same list, run: kezek wish "
                      "%" PRIu64 "%s",
                      source->number, target->number,
                      target->wishes[0] == 0 ? "none" : "a different one", target->number, list);
    return true;
}

void kz_cli_warn_of_twin(struct kezek_connection *connection, const struct kezek_command *command)
{
    struct kezek_application child;
    struct kezek_application twin;
    bool is_link = strcmp(command->type, "twin") == 0 && command->twin != 0;

    if (!is_link && strcmp(command->type, "wish") != 0) return;
    if (!fetch(connection, command->application, &child)) return;
    uint64_t next = is_link ? command->twin : child.twin;
    for (unsigned i = 0; i < TWINS_MAX && next != 0 && next != command->application; i++) {
        if (!fetch(connection, next, &twin)) return;
        if (is_link && i == 0 && twin.twin == 0) {
            (void)kz_cli_fail(EXIT_OK,
                              "%" PRIu64 " is now linked to %" PRIu64
                              ", but there is no link back yet; run: kezek twin %" PRIu64
                              " %" PRIu64,
                              command->application, next, next, command->application);
        }
        if (!warn_of_list(&child, &twin)) (void)warn_of_list(&twin, &child);
        next = twin.twin;
    }
}
