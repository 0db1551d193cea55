/* SPDX-License-Identifier: Apache-2.0 */
/* Commands and queries that are retried after temporary failures. The library itself retries until
 * a request's timeout, so these loops matter only in a longer outage. */
#include "family.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

_Noreturn void fail(const char *what, const char *reason)
{
    (void)fprintf(stderr, "portal: %s: %s\n", what, reason);
    exit(1);
}

static void wait_before_retry(const char *reason, uint32_t delay_ms)
{
    (void)fprintf(stderr, "portal: will retry: %s\n", reason);
    (void)poll(NULL, 0, (int)delay_ms);
}

uint64_t submit(struct kezek_connection *connection, struct kezek_command *command)
{
    const struct kezek_outcome *outcome = kezek_submit(connection, command);

    /* COMMAND keeps its request id, so the cluster executes it only once. */
    while (outcome->retry_ms > 0) {
        wait_before_retry(outcome->text, outcome->retry_ms);
        outcome = kezek_submit(connection, command);
    }
    if (outcome->code == KEZEK_REFUSED && strcmp(outcome->result, "conflict") == 0)
        fail(command->type, "the file holds another application; use a new file for each child");
    if (outcome->code != KEZEK_OK) fail(command->type, outcome->text);
    return outcome->index;
}

const struct kezek_answer *ask(struct kezek_connection *connection, struct kezek_question question)
{
    question.size = sizeof question;
    const struct kezek_answer *answer = kezek_ask(connection, &question);

    while (answer->retry_ms > 0) {
        wait_before_retry(answer->text, answer->retry_ms);
        answer = kezek_ask(connection, &question);
    }
    if (answer->code != KEZEK_OK && answer->code != KEZEK_NOT_FOUND) fail("query", answer->text);
    return answer;
}
