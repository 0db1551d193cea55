/* SPDX-License-Identifier: Apache-2.0 */
/* The warning that a head's actor covers only one section of a kindergarten.
 *
 * A head can write any details for its own kindergarten, and only a mirror knows who wrote them.
 * The warning therefore grants nothing, and does not repeat the parent that the details name. */
#include "client/cli/actors/actors.h"

#include "client/common/json/details_content.h"

#include <string.h>

void kz_actors_warn_of_section(struct kezek_connection *connection,
                               const struct kezek_command *command)
{
    struct kezek_kindergarten kindergarten = {.territory = command->territory};
    struct kezek_error error;
    char problem[KZ_DETAILS_PROBLEM_SIZE];

    if (strcmp(command->role, "kindergarten") != 0) return;
    if (command->territory == 0)
        (void)kz_cli_fetch_kindergarten(connection, command->kindergarten, &kindergarten, &error);
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_DETAILS,
                                            .territory = kindergarten.territory,
                                            .kindergarten = command->kindergarten};
    const struct kezek_answer *answer = kezek_ask(connection, &question);
    if (answer->code != KEZEK_OK) return;

    const char *text = answer->details->content;
    json_t *content =
        kz_details_parse((struct kz_text){.bytes = text, .size = (uint16_t)strlen(text)}, problem);
    if (kz_details_section_of(content).parent != 0) {
        (void)kz_cli_fail(
            EXIT_OK,
            "warning: the details of kindergarten %u describe it as a section, and "
            "this actor covers no other section. Open the portal's page /staff/allow, "
            "which lists a key that lacks a section, and can grant it. Do not rely on "
            "the details for that, because a head can write them",
            command->kindergarten);
    }
    json_decref(content);
}
