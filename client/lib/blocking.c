/* SPDX-License-Identifier: Apache-2.0 */
/* The blocking API. Each call starts a request, and performs the connection's I/O until that
 * request has completed.
 *
 * Invariants:
 * 1. Only a blocking call's own response writes the memory of its result. Other requests may
 *    complete between that response and the call's return.
 * 2. A forbidden call returns a static result, so it does not change the result of another call.
 */
#include "client/lib/connection.h"

#include <string.h>

#define USAGE(literal) {.code = KEZEK_USAGE, .text = "" literal}
#define NO_CONNECTION  USAGE("the connection is NULL")

/* Returns the callback data for a new blocking call. The program does not know this address, so
 * kezek_client_cancel() cannot leave the call without a response. */
static struct kz_blocking_call *new_waiter(struct kezek_connection *connection)
{
    struct kz_blocking_call *waiter = &connection->waiter;

    /* An earlier call is still pending if its thread was cancelled. */
    if (waiter->is_waiting) kezek_client_cancel(connection->client, waiter);
    *waiter = (struct kz_blocking_call){.connection = connection};
    return waiter;
}

static void wait_for(struct kz_blocking_call *waiter)
{
    waiter->is_waiting = true;
    while (waiter->is_waiting)
        kezek_connection_turn(waiter->connection, TURN_MS);
}

static void store_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct kz_blocking_call *waiter = data;
    struct kezek_connection *connection = waiter->connection;

    waiter->is_waiting = false;
    connection->outcome = *outcome;
    if (outcome->record == NULL) return;
    memcpy(connection->record, outcome->record, outcome->record_size);
    connection->outcome.record = connection->record;
}

const struct kezek_outcome *kezek_submit(struct kezek_connection *connection,
                                         struct kezek_command *command)
{
    static const struct kezek_outcome none = NO_CONNECTION;
    static const struct kezek_outcome forbidden[KZ_MISUSE_END] = KZ_MISUSE_TEXTS(USAGE);
    struct kezek_client *client = kezek_connection_client(connection);
    struct kezek_error error;

    if (client == NULL) return &none;
    enum kz_misuse misuse = kz_guard_enter(&client->guard, KZ_NEED_ALL);
    if (misuse != KZ_MISUSE_NONE) return &forbidden[misuse];

    struct kz_blocking_call *waiter = new_waiter(connection);
    struct kezek_outcome *outcome = &connection->outcome;
    if (kezek_client_submit(client, command, store_outcome, waiter, &error) == KEZEK_OK) {
        wait_for(waiter);
        command->submitted = outcome->code == KEZEK_UNKNOWN;
    } else {
        *outcome = (struct kezek_outcome){.code = error.code, .retry_ms = error.retry_ms};
        memcpy(outcome->text, error.text, sizeof error.text);
    }
    kz_guard_leave(&client->guard);
    return outcome;
}

static void store_answer(void *data, const struct kezek_answer *answer)
{
    struct kz_blocking_call *waiter = data;

    waiter->is_waiting = false;
    waiter->connection->answer = *answer;
}

const struct kezek_answer *kezek_ask(struct kezek_connection *connection,
                                     const struct kezek_question *question)
{
    static const struct kezek_answer none = NO_CONNECTION;
    static const struct kezek_answer forbidden[KZ_MISUSE_END] = KZ_MISUSE_TEXTS(USAGE);
    struct kezek_error error;

    if (connection == NULL) return &none;
    if (connection->local_handler != NULL)
        return connection->local_handler(connection->local_handler_data, question);
    struct kezek_client *client = connection->client;
    enum kz_misuse misuse = kz_guard_enter(&client->guard, KZ_NEED_ALL);
    if (misuse != KZ_MISUSE_NONE) return &forbidden[misuse];

    struct kz_blocking_call *waiter = new_waiter(connection);
    struct kezek_answer *answer = &connection->answer;
    if (kz_queries_start(client, question, &connection->storage, store_answer, waiter, &error) ==
        KEZEK_OK) {
        wait_for(waiter);
    } else {
        *answer = (struct kezek_answer){.code = error.code, .retry_ms = error.retry_ms};
        memcpy(answer->text, error.text, sizeof error.text);
    }
    kz_guard_leave(&client->guard);
    return answer;
}

static void store_changed(void *data, const struct kezek_changed *changed)
{
    struct kz_blocking_call *waiter = data;

    waiter->is_waiting = false;
    waiter->connection->changed = *changed;
}

const struct kezek_changed *kezek_change_cluster(struct kezek_connection *connection,
                                                 const struct kezek_change *change)
{
    static const struct kezek_changed none = NO_CONNECTION;
    static const struct kezek_changed forbidden[KZ_MISUSE_END] = KZ_MISUSE_TEXTS(USAGE);
    struct kezek_client *client = kezek_connection_client(connection);
    struct kezek_error error;

    if (client == NULL) return &none;
    enum kz_misuse misuse = kz_guard_enter(&client->guard, KZ_NEED_ALL);
    if (misuse != KZ_MISUSE_NONE) return &forbidden[misuse];

    struct kz_blocking_call *waiter = new_waiter(connection);
    struct kezek_changed *changed = &connection->changed;
    if (kezek_client_change(client, change, store_changed, waiter, &error) == KEZEK_OK) {
        wait_for(waiter);
    } else {
        *changed = (struct kezek_changed){.code = error.code, .retry_ms = error.retry_ms};
        memcpy(changed->text, error.text, sizeof error.text);
    }
    kz_guard_leave(&client->guard);
    return changed;
}
