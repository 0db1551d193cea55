/* SPDX-License-Identifier: Apache-2.0 */
/* Adds up one kindergarten's rows in a territory's list of free places. */
#include "client/cli/commands/free_places.h"

#include <string.h>

const struct kezek_answer *kz_free_places_count(struct kezek_connection *connection,
                                                struct kz_free_places *places)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_PLACES,
                                            .territory = places->territory};
    const struct kezek_answer *answer = kezek_ask(connection, &question);

    places->count = 0;
    places->published_count = 0;
    for (uint32_t i = 0; answer->code == KEZEK_OK && i < answer->count; i++) {
        const struct kezek_places *row = &answer->places[i];
        if (row->kindergarten != places->kindergarten) continue;
        if (places->birth_year != 0 &&
            (row->birth_year != places->birth_year || strcmp(row->kind, places->kind) != 0))
            continue;
        places->count += row->free_places;
        if (strcmp(row->state, "reported") != 0) places->published_count += row->free_places;
    }
    return answer;
}

void kz_free_places_warn_of_attend(struct kezek_connection *connection,
                                   const struct kezek_command *command)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_APPLICATION,
                                            .number = command->application};

    if (strcmp(command->type, "attend") != 0) return;
    const struct kezek_answer *answer = kezek_ask(connection, &question);
    if (answer->code != KEZEK_OK) return;
    struct kz_free_places places = {
        .territory = answer->application->territory,
        .kindergarten = command->kindergarten,
        .birth_year = answer->application->birth_year,
        .kind = strcmp(answer->application->kind, "ordinary") == 0 ? "ordinary" : "correctional"};
    if (kz_free_places_count(connection, &places)->code != KEZEK_OK || places.count == 0) return;
    (void)kz_cli_fail(
        EXIT_OK,
        "no free place was taken. If the child has one of those that are still listed, as after a "
        "lapse, the head or an administrator must run: kezek retract %u %u %s 1",
        places.kindergarten, places.birth_year, places.kind);
}
