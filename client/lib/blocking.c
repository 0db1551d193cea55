/* SPDX-License-Identifier: Apache-2.0 */
/* The blocking API. A connection combines a client with a socket. The socket is registered in an
 * epoll instance, so the descriptor that callers poll stays the same across reconnections.
 *
 * Invariant: only a blocking call's own response writes the memory of its result. Other requests
 * may complete between that response and the call's return.
 */
#include "client/lib/client.h"
#include "client/lib/dial.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define READ_SIZE (256 * 1024)
#define TURN_MS   1000
#define IDLE_MS   50

#define NO_CONNECTION "the connection is NULL"
#define IN_CALLBACK   "a blocking function was called from a callback; use kezek_client.h there"
/* The placeholder result code of a request that has not completed yet. KEZEK_CLOSED is free for
 * this purpose, because no blocking function ever returns it. */
#define WAITING KEZEK_CLOSED

struct kezek_connection {
    struct kezek_client *client;
    int socket;            /* The connected socket, or -1 if there is none. */
    bool is_full;          /* True while waiting for the socket to become writable. */
    bool is_blocked;       /* True while a blocking call waits for its result. */
    struct kz_dials dials; /* The connection attempts in progress. */
    /* The results of the most recent command, query and cluster change are stored in `outcome`,
     * `answer` and `changed`, respectively. */
    struct kezek_outcome outcome;
    uint8_t record[KZ_RECORD_SIZE_MAX]; /* The record that `outcome` points to. */
    struct kezek_answer answer;
    struct kz_answer_storage storage; /* The memory that `answer` points to. */
    struct kezek_changed changed;
    /* The function that answers queries in this process, or NULL if queries are sent to the
     * nodes. */
    kz_local_query_handler local_handler;
    void *local_handler_data;
    uint8_t input[READ_SIZE];
};

uint64_t kezek_now_ms(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

struct kezek_connection *kezek_connect(const struct kezek_options *options,
                                       struct kezek_error *error)
{
    struct kezek_connection *connection = calloc(1, sizeof *connection);
    if (connection == NULL) {
        (void)kz_fail(error, KEZEK_NO_MEMORY, "out of memory for a connection");
        return NULL;
    }
    connection->socket = -1;
    connection->dials.events = epoll_create1(EPOLL_CLOEXEC);
    if (connection->dials.events < 0)
        (void)kz_fail(error, KEZEK_UNAVAILABLE, "cannot create an epoll descriptor: %s",
                      strerror(errno));
    else
        connection->client = kezek_client_create(options, error);
    if (connection->client == NULL) {
        kezek_disconnect(connection);
        return NULL;
    }
    kezek_client_race(connection->client);
    return connection;
}

struct kezek_connection *kz_local_connect(kz_local_query_handler answering, void *data)
{
    struct kezek_connection *connection = calloc(1, sizeof *connection);
    if (connection == NULL) return NULL;
    connection->socket = -1;
    connection->dials.events = -1;
    connection->local_handler = answering;
    connection->local_handler_data = data;
    return connection;
}

static void close_socket(struct kezek_connection *connection)
{
    if (connection->socket >= 0) (void)close(connection->socket);
    connection->socket = -1;
    kz_dials_end(&connection->dials);
}

void kezek_disconnect(struct kezek_connection *connection)
{
    if (connection == NULL) return;
    close_socket(connection);
    if (connection->dials.events >= 0) (void)close(connection->dials.events);
    kezek_client_destroy(connection->client);
    kz_answer_storage_finish(&connection->storage);
    free(connection);
}

struct kezek_client *kezek_connection_client(struct kezek_connection *connection)
{
    return connection == NULL ? NULL : connection->client;
}

/* Closes the socket and reports the REASON to the client. */
static void drop_connection(struct kezek_connection *connection, const char *reason)
{
    close_socket(connection);
    kezek_client_on_closed(connection->client, kezek_now_ms(), reason);
}

/* Reads from the socket once. Returns true if it received data, the end of the stream or an
 * error. */
static bool receive(struct kezek_connection *connection)
{
    ssize_t got = recv(connection->socket, connection->input, READ_SIZE, MSG_DONTWAIT);

    if (got < 0 && (errno == EAGAIN || errno == EINTR)) return false;
    if (got > 0) {
        kezek_client_on_bytes(connection->client, kezek_now_ms(), connection->input, (size_t)got);
    } else {
        drop_connection(connection, got == 0 ? "the node closed the connection" : strerror(errno));
    }
    return true;
}

/* Passes the current time to the client, which then fails the requests that have timed out. If the
 * program has not called the library for a while, this function reads the socket first. Without
 * that read, a request could time out although its response has already arrived. Returns true if
 * anything was received. */
static bool tick(struct kezek_connection *connection)
{
    uint64_t now_ms = kezek_now_ms();
    bool was_idle = connection->socket >= 0 && now_ms >= connection->client->now_ms + IDLE_MS;
    bool has_received = was_idle && receive(connection);

    kezek_client_on_tick(connection->client, now_ms);
    return has_received;
}

/* Performs the connect and close actions that the client requests, until there are none left. */
static void perform_actions(struct kezek_connection *connection)
{
    char address[KEZEK_ADDRESS_SIZE];

    for (;;) {
        switch (kezek_client_want(connection->client, address)) {
        case KEZEK_WANT_NOTHING: return;
        case KEZEK_WANT_CLOSE:
            connection->dials.turn += connection->dials.count > 0;
            drop_connection(connection, "closed");
            break;
        case KEZEK_WANT_CONNECT: {
            const char *reason = kz_dials_begin(&connection->dials, address);
            if (reason != NULL)
                kezek_client_on_refused(connection->client, kezek_now_ms(), address, reason);
            break;
        }
        }
    }
}

/* Makes epoll report when the socket is readable. If IS_FULL is true, because the socket's send
 * buffer is full, epoll also reports when the socket becomes writable. */
static void set_events(struct kezek_connection *connection, bool is_full)
{
    struct epoll_event event = {.events = EPOLLIN | (is_full ? EPOLLOUT : 0)};

    connection->is_full = is_full;
    (void)epoll_ctl(connection->dials.events, EPOLL_CTL_MOD, connection->socket, &event);
}

/* Handles finished connection attempts. The first one that succeeds is kept, because the node that
 * responds fastest is probably the nearest. */
static void on_dialed(struct kezek_connection *connection)
{
    struct kz_dial dialed;

    while (connection->socket < 0 && kz_dials_take(&connection->dials, &dialed)) {
        if (dialed.reason != NULL) {
            kezek_client_on_refused(connection->client, kezek_now_ms(), dialed.address,
                                    dialed.reason);
            continue;
        }
        connection->socket = dialed.handle;
        kz_dials_end(&connection->dials);
        set_events(connection, false);
        kezek_client_on_connected_to(connection->client, kezek_now_ms(), dialed.address);
    }
}

static void send_output(struct kezek_connection *connection)
{
    const uint8_t *bytes;
    size_t size;

    while (connection->socket >= 0 &&
           (size = kezek_client_output(connection->client, &bytes)) > 0) {
        ssize_t sent = send(connection->socket, bytes, size, MSG_NOSIGNAL | MSG_DONTWAIT);
        if (sent >= 0) {
            kezek_client_on_sent(connection->client, (size_t)sent);
        } else if (errno == EAGAIN) {
            if (!connection->is_full) set_events(connection, true);
            return;
        } else if (errno != EINTR) {
            drop_connection(connection, strerror(errno));
        }
    }
    if (connection->socket >= 0 && connection->is_full) set_events(connection, false);
}

int kezek_connection_pollfd(struct kezek_connection *connection, struct pollfd *out_polled)
{
    if (connection == NULL || out_polled == NULL) return TURN_MS;
    bool has_received = tick(connection);
    perform_actions(connection);
    send_output(connection);
    *out_polled = (struct pollfd){.fd = connection->dials.events, .events = POLLIN};
    uint64_t deadline = kezek_client_deadline(connection->client);
    uint64_t now = kezek_now_ms();
    if (has_received || deadline <= now) return 0;
    return deadline - now < TURN_MS ? (int)(deadline - now) : TURN_MS;
}

void kezek_connection_turn(struct kezek_connection *connection, uint32_t timeout_ms)
{
    struct pollfd polled;
    if (connection == NULL) return;

    int wait_ms = kezek_connection_pollfd(connection, &polled);
    if (timeout_ms < (uint32_t)wait_ms) wait_ms = (int)timeout_ms;
    if (wait_ms == 0 || poll(&polled, 1, wait_ms) > 0) {
        if (connection->socket < 0)
            on_dialed(connection);
        else
            (void)receive(connection);
    }
    (void)tick(connection);
}

uint32_t kezek_connection_run(struct kezek_connection *connection, uint32_t waiting_max,
                              uint32_t timeout_ms)
{
    struct kezek_client *client = kezek_connection_client(connection);
    uint64_t until = timeout_ms == 0 ? UINT64_MAX : kezek_now_ms() + timeout_ms;

    while (kezek_client_waiting(client) > waiting_max) {
        uint64_t now = kezek_now_ms();
        if (now >= until) break;
        kezek_connection_turn(connection,
                              until - now < TURN_MS ? (uint32_t)(until - now) : TURN_MS);
    }
    return kezek_client_waiting(client);
}

/* ---- Blocking functions ---- */

/* Waits for the result of a request. ERROR is the result of starting that request. If it is a
 * failure, it is copied to CODE, RETRY_MS and TEXT, and the function returns at once. If it is
 * KEZEK_OK, the function performs I/O until the request's callback sets *CODE, at the latest when
 * the request times out. */
static void wait_for_result(struct kezek_connection *connection, const struct kezek_error *error,
                            enum kezek_code *code, uint32_t *retry_ms, char *text)
{
    if (error->code != KEZEK_OK) {
        *code = error->code;
        *retry_ms = error->retry_ms;
        memcpy(text, error->text, sizeof error->text);
    }
    connection->is_blocked = true;
    while (*code == WAITING)
        kezek_connection_turn(connection, TURN_MS);
    connection->is_blocked = false;
}

static void store_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct kezek_connection *connection = data;

    connection->outcome = *outcome;
    if (outcome->record == NULL) return;
    memcpy(connection->record, outcome->record, outcome->record_size);
    connection->outcome.record = connection->record;
}

const struct kezek_outcome *kezek_submit(struct kezek_connection *connection,
                                         struct kezek_command *command)
{
    static const struct kezek_outcome none = {.code = KEZEK_USAGE, .text = NO_CONNECTION};
    static const struct kezek_outcome nested = {.code = KEZEK_USAGE, .text = IN_CALLBACK};
    struct kezek_error error = {.code = KEZEK_OK};
    if (connection == NULL) return &none;
    if (connection->is_blocked) return &nested;

    struct kezek_outcome *outcome = &connection->outcome;
    *outcome = (struct kezek_outcome){.code = WAITING};
    (void)kezek_client_submit(connection->client, command, store_outcome, connection, &error);
    wait_for_result(connection, &error, &outcome->code, &outcome->retry_ms, outcome->text);
    if (error.code == KEZEK_OK) command->submitted = outcome->code == KEZEK_UNKNOWN;
    return outcome;
}

static void store_answer(void *data, const struct kezek_answer *answer)
{
    *(struct kezek_answer *)data = *answer;
}

const struct kezek_answer *kezek_ask(struct kezek_connection *connection,
                                     const struct kezek_question *question)
{
    static const struct kezek_answer none = {.code = KEZEK_USAGE, .text = NO_CONNECTION};
    static const struct kezek_answer nested = {.code = KEZEK_USAGE, .text = IN_CALLBACK};
    struct kezek_error error = {.code = KEZEK_OK};
    if (connection == NULL) return &none;
    if (connection->is_blocked) return &nested;
    if (connection->local_handler != NULL)
        return connection->local_handler(connection->local_handler_data, question);

    struct kezek_answer *answer = &connection->answer;
    *answer = (struct kezek_answer){.code = WAITING};
    (void)kz_queries_start(connection->client, question, &connection->storage, store_answer, answer,
                           &error);
    wait_for_result(connection, &error, &answer->code, &answer->retry_ms, answer->text);
    return answer;
}

static void store_changed(void *data, const struct kezek_changed *changed)
{
    *(struct kezek_changed *)data = *changed;
}

const struct kezek_changed *kezek_change_cluster(struct kezek_connection *connection,
                                                 const struct kezek_change *change)
{
    static const struct kezek_changed none = {.code = KEZEK_USAGE, .text = NO_CONNECTION};
    static const struct kezek_changed nested = {.code = KEZEK_USAGE, .text = IN_CALLBACK};
    struct kezek_error error = {.code = KEZEK_OK};
    if (connection == NULL) return &none;
    if (connection->is_blocked) return &nested;

    struct kezek_changed *changed = &connection->changed;
    *changed = (struct kezek_changed){.code = WAITING};
    (void)kezek_client_change(connection->client, change, store_changed, changed, &error);
    wait_for_result(connection, &error, &changed->code, &changed->retry_ms, changed->text);
    return changed;
}
