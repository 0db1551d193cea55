/* SPDX-License-Identifier: Apache-2.0 */
/* Commands and queries that are retried after temporary failures. The library itself retries until
 * a request's timeout, so these loops matter only in a longer outage. */
#include "family.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CHECK_CODE    "please check the code on your receipt"
#define TELL_OPERATOR "the portal's own key was refused; alert its operator"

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

/* Returns true if the node has refused the family's code, as opposed to the portal's own key. */
static bool is_wrong_code(const struct kezek_outcome *outcome)
{
    return outcome->reason != NULL && strcmp(outcome->reason, "code") == 0;
}

uint64_t submit(struct kezek_connection *connection, struct kezek_command *command)
{
    uint8_t hash[32];

    /* The check digits reveal a mistyped code before anything is sent. */
    if (command->code != NULL && kezek_hash_code(command->code, hash, NULL) != KEZEK_OK)
        fail(command->type, CHECK_CODE);
    const struct kezek_outcome *outcome = kezek_submit(connection, command);

    /* COMMAND keeps its request id, so the cluster executes it only once. */
    while (outcome->retry_ms > 0) {
        wait_before_retry(outcome->text, outcome->retry_ms);
        outcome = kezek_submit(connection, command);
    }
    if (outcome->code == KEZEK_REFUSED && strcmp(outcome->result, "conflict") == 0)
        fail(command->type, "the file holds another application; use a new file for each child");
    if (is_wrong_code(outcome)) fail(command->type, CHECK_CODE);
    if (outcome->code == KEZEK_REFUSED && strcmp(outcome->result, "not_allowed") == 0)
        fail(TELL_OPERATOR, outcome->text);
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
    if (answer->code == KEZEK_REFUSED) fail(TELL_OPERATOR, answer->text);
    if (answer->code != KEZEK_OK && answer->code != KEZEK_NOT_FOUND) fail("query", answer->text);
    return answer;
}
