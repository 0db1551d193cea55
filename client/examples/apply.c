/* SPDX-License-Identifier: Apache-2.0 */
/* An example of the blocking API. It submits an application for one child and prints the child's
 * position in the queue.
 *
 *     apply HOST:PORT,… TERRITORY BIRTH_YEAR
 */
#include <kezek/kezek.h>
#include <stdio.h>
#include <stdlib.h>

static int apply(struct kezek_connection *connection, struct kezek_command *application)
{
    /* Retrying after KEZEK_UNKNOWN is safe, because the cluster executes a command only once. */
    const struct kezek_outcome *outcome = kezek_submit(connection, application);
    while (outcome->code == KEZEK_UNKNOWN)
        outcome = kezek_submit(connection, application);
    if (outcome->code != KEZEK_OK) {
        fprintf(stderr, "apply: %s\n", outcome->text[0] != '\0' ? outcome->text : outcome->result);
        return 1;
    }

    struct kezek_question question = {
        .size = sizeof question, .what = KEZEK_ASK_APPLICATION, .number = outcome->index};
    const struct kezek_answer *answer = kezek_ask(connection, &question);
    if (answer->code != KEZEK_OK) {
        fprintf(stderr, "apply: %s\n", answer->text);
        return 1;
    }
    printf("application %llu is %s, at position %u\n",
           (unsigned long long)answer->application->number, answer->application->state,
           (unsigned)answer->application->position);
    return 0;
}

int main(int argc, char **argv)
{
    if (argc != 4) {
        fputs("usage: apply HOST:PORT,... TERRITORY BIRTH_YEAR\n", stderr);
        return 2;
    }
    struct kezek_error error;
    struct kezek_options options = {.size = sizeof options, .endpoints = argv[1]};
    struct kezek_connection *connection = kezek_connect(&options, &error);
    if (connection == NULL) {
        fprintf(stderr, "apply: %s\n", error.text);
        return 2;
    }
    struct kezek_command application = {.size = sizeof application,
                                        .type = "application",
                                        .kind = "ordinary",
                                        .category = "general"};
    /* This example makes up a random pseudonym. A real program must get the child's pseudonym from
     * POST /api/v1/pseudonyms of the HTTP API, so that all programs use the same one. */
    int code = kezek_draw_request(application.child, &error);
    if (code == KEZEK_OK) code = kezek_command_set(&application, "territory", argv[2], &error);
    if (code == KEZEK_OK) code = kezek_command_set(&application, "birth_year", argv[3], &error);
    if (code == KEZEK_OK) {
        code = apply(connection, &application);
    } else {
        fprintf(stderr, "apply: %s\n", error.text);
    }
    kezek_disconnect(connection);
    return code;
}
