/* SPDX-License-Identifier: Apache-2.0 */
/* A connection, which combines a client with a socket. The socket is registered in an epoll
 * instance, so the descriptor that callers poll stays the same across reconnections. */
#include "client/lib/connection.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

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
    connection->client->has_connection = true;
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

void kezek_disconnect(struct kezek_connection *connection)
{
    if (connection == NULL) return;
    if (connection->client != NULL && !kz_client_release(connection->client)) return;

    /* After fork(), the epoll instance may serve another process, so it must not be changed. */
    if (connection->socket >= 0) (void)close(connection->socket);
    kz_dials_finish(&connection->dials);
    kz_answer_storage_finish(&connection->storage);
    free(connection);
}

struct kezek_client *kezek_connection_client(struct kezek_connection *connection)
{
    return connection == NULL ? NULL : connection->client;
}

static void report_address(struct kezek_connection *connection, bool has_worked)
{
    struct kz_dial *dialed = &connection->dialed;

    if (dialed->address[0] == '\0') return;
    kz_resolver_report(dialed->address, &dialed->resolved.address, has_worked, kezek_now_ms());
    dialed->address[0] = '\0';
}

/* Closes the socket and reports the REASON to the client. */
static void drop_connection(struct kezek_connection *connection, const char *reason)
{
    report_address(connection, false);
    kz_dials_close(&connection->dials, connection->socket);
    connection->socket = -1;
    kz_dials_end(&connection->dials);
    kezek_client_on_closed(connection->client, kezek_now_ms(), reason);
}

/* Reads from the socket once. Returns true if it received data, the end of the stream or an
 * error. */
static bool receive(struct kezek_connection *connection)
{
    const struct kezek_client *client = connection->client;
    uint64_t now_ms = kezek_now_ms();
    size_t size = kz_connection_read_size(now_ms - connection->received_ms);
    ssize_t got = recv(connection->socket, connection->input, size, MSG_DONTWAIT);

    if (got < 0 && (errno == EAGAIN || errno == EINTR)) return false;
    if (got > 0) {
        kezek_client_on_bytes(connection->client, now_ms, connection->input, (size_t)got);
        connection->received_ms = kezek_now_ms();
        /* If the leader's name leads to a follower, its address may have passed to that node. */
        if (client->welcome.node != 0)
            report_address(connection, !client->was_redirected || client->redirect[0] == '\0');
    } else if (client->phase == PHASE_HANDSHAKE) {
        drop_connection(connection, "the node closed the connection during the handshake; it may "
                                    "be overloaded or stopping");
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
            kz_dials_time_out(&connection->dials, kezek_now_ms());
            drop_connection(connection, "closed");
            break;
        case KEZEK_WANT_CONNECT:
            kz_dials_begin(&connection->dials, address, kezek_now_ms(),
                           connection->client->until_ms);
            break;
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

/* A busy program notices late that it is connected, so the kernel knows the distance better. */
static void correct_distance(struct kezek_connection *connection)
{
    struct tcp_info info;
    socklen_t size = sizeof info;

    if (getsockopt(connection->socket, IPPROTO_TCP, TCP_INFO, &info, &size) == 0 &&
        info.tcpi_rtt > 0)
        connection->client->distance_ms = info.tcpi_rtt / 1000;
}

/* Handles finished connection attempts. The first one that succeeds is kept, because the node that
 * responds fastest is probably the nearest. */
static void on_dialed(struct kezek_connection *connection)
{
    struct kz_dial dialed;

    while (connection->socket < 0 && kz_dials_take(&connection->dials, kezek_now_ms(), &dialed)) {
        if (dialed.handle < 0) {
            kezek_client_on_refused(connection->client, kezek_now_ms(), dialed.address,
                                    connection->dials.reason);
            continue;
        }
        connection->socket = dialed.handle;
        connection->dialed = dialed;
        kz_dials_end(&connection->dials);
        set_events(connection, false);
        kezek_client_on_connected_to(connection->client, kezek_now_ms(), dialed.address);
        correct_distance(connection);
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

/* Does the work that precedes a wait. Returns the longest time to wait, in milliseconds. */
static int prepare(struct kezek_connection *connection)
{
    bool has_received = tick(connection);
    perform_actions(connection);
    on_dialed(connection);
    send_output(connection);
    uint64_t deadline = kezek_client_deadline(connection->client);
    uint64_t now = kezek_now_ms();
    uint64_t lookups = kz_dials_deadline(&connection->dials, now);
    if (lookups < deadline) deadline = lookups;
    if (has_received || deadline <= now) return 0;
    return deadline - now < TURN_MS ? (int)(deadline - now) : TURN_MS;
}

/* Returns the time for which prepare() will have no work, unless the client is called or the socket
 * has an event. A loop with many connections asks each of them in every iteration. */
static int idle_ms(const struct kezek_client *client)
{
    uint64_t until_ms = atomic_load_explicit(&client->guard.idle_until_ms, memory_order_relaxed);
    uint64_t now_ms = until_ms == 0 ? 0 : kezek_now_ms();

    return now_ms < until_ms && !kz_guard_is_taken(&client->guard) ? (int)(until_ms - now_ms) : 0;
}

int kezek_connection_pollfd(struct kezek_connection *connection, struct pollfd *out_polled)
{
    struct kezek_client *client = kezek_connection_client(connection);
    if (client == NULL || out_polled == NULL) return TURN_MS;

    *out_polled = (struct pollfd){.fd = connection->dials.events, .events = POLLIN};
    volatile int wait_ms = idle_ms(client); /* The cleanup macros use setjmp(). */
    if (wait_ms > 0) return wait_ms;

    enum kz_misuse misuse = kz_client_enter_io(client);
    if (misuse == KZ_MISUSE_PROCESS) out_polled->fd = -1; /* The events are the other process's. */
    if (misuse != KZ_MISUSE_NONE) return misuse == KZ_MISUSE_PROCESS ? TURN_MS : 0;
    pthread_cleanup_push(kz_guard_release_all, &client->guard);
    wait_ms = prepare(connection);
    pthread_cleanup_pop(false);
    if (connection->socket >= 0)
        atomic_store_explicit(&client->guard.idle_until_ms, client->now_ms + (uint64_t)wait_ms,
                              memory_order_relaxed);
    kz_guard_leave(&client->guard);
    return wait_ms;
}

static void turn(struct kezek_connection *connection, int wait_ms, uint32_t timeout_ms)
{
    struct pollfd polled = {.fd = connection->dials.events, .events = POLLIN};
    if (wait_ms == 0) wait_ms = prepare(connection);
    if (timeout_ms < (uint32_t)wait_ms) wait_ms = (int)timeout_ms;
    if (wait_ms == 0 || poll(&polled, 1, wait_ms) > 0) {
        if (connection->socket < 0)
            on_dialed(connection);
        else
            (void)receive(connection);
    }
    (void)tick(connection);
}

void kezek_connection_turn(struct kezek_connection *connection, uint32_t timeout_ms)
{
    if (kezek_connection_client(connection) == NULL) return;
    volatile int wait_ms = idle_ms(connection->client);
    if (kz_client_enter_io(connection->client) != KZ_MISUSE_NONE) return;
    pthread_cleanup_push(kz_guard_release_all, &connection->client->guard);
    turn(connection, wait_ms, timeout_ms);
    pthread_cleanup_pop(false);
    kz_guard_leave(&connection->client->guard);
}

uint32_t kezek_connection_run(struct kezek_connection *connection, uint32_t waiting_max,
                              uint32_t timeout_ms)
{
    struct kezek_client *client = kezek_connection_client(connection);
    uint64_t until = timeout_ms == 0 ? UINT64_MAX : kezek_now_ms() + timeout_ms;

    if (client == NULL || kz_client_enter_io(client) != KZ_MISUSE_NONE)
        return kezek_client_waiting(client);
    while (kezek_client_waiting(client) > waiting_max) {
        uint64_t now = kezek_now_ms();
        if (now >= until) break;
        kezek_connection_turn(connection,
                              until - now < TURN_MS ? (uint32_t)(until - now) : TURN_MS);
    }
    uint32_t waiting = kezek_client_waiting(client);
    kz_guard_leave(&client->guard);
    return waiting;
}
