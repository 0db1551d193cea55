/* SPDX-License-Identifier: Apache-2.0 */
/* The benchmarks `nats` and `valkey`, which are the clients of these two peers in
 * ops/bench/compare. Each connection keeps a fixed number of writes in flight, and sends a new
 * request for each acknowledgment.
 *
 * Both protocols respond in lines. An acknowledgment is recognized by the start of its line, and
 * acknowledgments arrive in the order of the requests. Sockets block, which cannot deadlock,
 * because both servers buffer their responses while they read. */
#include "ops/bench/bench.h"
#include "ops/bench/clock.h"
#include "ops/bench/report.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#define VALUE_SIZE 128
#define TIMEOUT_S  30

struct peer_protocol {
    const char *name;
    const char *acknowledgment; /* The start of a line that acknowledges a request. */
    bool is_batched;            /* Whether one request has all of a connection's writes. */
    bool (*greet)(int socket, size_t client); /* Optional. It sets errno if it returns false. */
    void (*print_request)(FILE *out, size_t client, const struct bench_options *options,
                          const char *value);
};

struct peer_client {
    int socket;
    char *requests; /* As many equal requests as may be in flight. */
    size_t request_size;
    uint64_t *sent_ns; /* A ring with the start of each request in flight. */
    uint64_t sent_count;
    uint64_t acknowledged_count;
    char line[256]; /* The start of the line that is being received. */
    size_t line_size;
};

struct peer_load {
    const struct peer_protocol *protocol;
    const struct bench_options *options;
    uint64_t window; /* The number of requests in flight on each connection. */
    uint64_t writes_per_request;
    uint64_t begin_ns; /* The end of the warm-up. */
    uint64_t end_ns;
    uint64_t pending_count;
    uint64_t acknowledged_count;
    struct histogram latency; /* The requests that were acknowledged in the measured period. */
    int epoll;
};

static bool greet_nats(int socket, size_t client)
{
    return dprintf(socket, "CONNECT {\"verbose\":false}\r\nSUB inbox.%zu 1\r\n", client) > 0;
}

static void print_nats_request(FILE *out, size_t client, const struct bench_options *,
                               const char *value)
{
    (void)fprintf(out, "PUB bench inbox.%zu %d\r\n%s\r\n", client, VALUE_SIZE, value);
}

/* WAITAOF blocks its connection until the primary and one replica have synced all earlier writes,
 * so one serves the whole batch. Without a timeout, it responds only on success.
 *
 * It asks the replicas for their offsets only once. A replica that reads this question together
 * with the write reports the offset from before its sync, and the client then waits for up to a
 * second, unless another client asks again. WAIT prevents that at the cost of a round trip, because
 * it holds the question back until a replica has the write. */
static void print_valkey_request(FILE *out, size_t, const struct bench_options *options,
                                 const char *value)
{
    for (uint64_t i = 0; i < options->outstanding; i++)
        (void)fprintf(out, "*3\r\n$5\r\nRPUSH\r\n$5\r\nbench\r\n$%d\r\n%s\r\n", VALUE_SIZE, value);
    if (options->wait_first) (void)fputs("*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$1\r\n0\r\n", out);
    (void)fputs("*4\r\n$7\r\nWAITAOF\r\n$1\r\n1\r\n$1\r\n1\r\n$1\r\n0\r\n", out);
}

/* Prints that ACTION failed with errno, and returns false. */
static bool fail_to(const struct peer_load *load, const char *action)
{
    (void)bench_fail("%s: cannot %s: %s", load->protocol->name, action, strerror(errno));
    return false;
}

static bool send_all(const struct peer_load *load, int socket, const char *bytes, size_t size)
{
    for (size_t done = 0; done < size;) {
        ssize_t sent = send(socket, bytes + done, size - done, MSG_NOSIGNAL);
        if (sent < 0) return fail_to(load, "send");
        done += (size_t)sent;
    }
    return true;
}

static bool prepare_requests(const struct peer_load *load, struct peer_client *client,
                             size_t number)
{
    char value[VALUE_SIZE + 1] = {};
    size_t size = 0;
    FILE *out = open_memstream(&client->requests, &size);
    if (out == nullptr) return fail_to(load, "allocate memory");

    memset(value, 'v', VALUE_SIZE);
    for (uint64_t i = 0; i < load->window; i++)
        load->protocol->print_request(out, number, load->options, value);
    bool has_failed = ferror(out) != 0;
    client->sent_ns = calloc(load->window, sizeof *client->sent_ns);
    if (fclose(out) != 0 || has_failed || client->sent_ns == nullptr)
        return fail_to(load, "allocate memory");
    client->request_size = size / load->window;
    return true;
}

static bool connect_client(const struct peer_load *load, struct peer_client *client, size_t number)
{
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons((uint16_t)load->options->port),
                                        .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const struct timeval timeout = {.tv_sec = TIMEOUT_S};
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = client};

    client->socket = socket(AF_INET, SOCK_STREAM, 0);
    if (client->socket < 0 ||
        setsockopt(client->socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)) != 0 ||
        setsockopt(client->socket, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout) != 0 ||
        connect(client->socket, (const struct sockaddr *)&address, sizeof address) != 0 ||
        epoll_ctl(load->epoll, EPOLL_CTL_ADD, client->socket, &event) != 0 ||
        (load->protocol->greet != nullptr && !load->protocol->greet(client->socket, number)))
        return fail_to(load, "connect");
    return true;
}

/* Sends as many requests as fit into the client's window. */
static bool refill(struct peer_load *load, struct peer_client *client, uint64_t now_ns)
{
    uint64_t count = load->window - (client->sent_count - client->acknowledged_count);
    for (uint64_t i = 0; i < count; i++)
        client->sent_ns[client->sent_count++ % load->window] = now_ns;
    load->pending_count += count;
    return send_all(load, client->socket, client->requests, count * client->request_size);
}

static bool starts_with(const char *line, const char *start)
{
    return strncmp(line, start, strlen(start)) == 0;
}

static bool handle_line(struct peer_load *load, struct peer_client *client, uint64_t now_ns)
{
    const char *line = client->line;
    bool is_acknowledgment = starts_with(line, load->protocol->acknowledgment);

    if (line[0] == '-' || starts_with(line, "{\"error\"") ||
        (is_acknowledgment && client->acknowledged_count == client->sent_count)) {
        (void)bench_fail("%s: unexpected response: %s", load->protocol->name, line);
        return false;
    }
    if (!is_acknowledgment) return true;

    uint64_t sent_ns = client->sent_ns[client->acknowledged_count++ % load->window];
    if (now_ns >= load->begin_ns && now_ns < load->end_ns)
        histogram_add(&load->latency, now_ns - sent_ns);
    load->pending_count--;
    load->acknowledged_count++;
    return true;
}

static bool receive(struct peer_load *load, struct peer_client *client)
{
    char bytes[1 << 16];
    ssize_t size = recv(client->socket, bytes, sizeof bytes, 0);
    if (size == 0) errno = ECONNRESET;
    if (size <= 0) return fail_to(load, "receive");

    uint64_t now_ns = clock_now_ns();
    for (ssize_t i = 0; i < size; i++) {
        if (bytes[i] == '\n') {
            client->line[client->line_size] = '\0';
            client->line_size = 0;
            if (!handle_line(load, client, now_ns)) return false;
        } else if (client->line_size + 1 < sizeof client->line) {
            client->line[client->line_size++] = bytes[i];
        }
    }
    return now_ns >= load->end_ns || refill(load, client, now_ns);
}

/* Runs the load, and then waits for the last requests, so that the caller can count all writes. */
static bool drive(struct peer_load *load, struct peer_client *clients)
{
    const struct bench_options *options = load->options;
    load->begin_ns = clock_now_ns() + options->warmup_ms * 1'000'000;
    load->end_ns = load->begin_ns + options->seconds * 1'000'000'000;
    for (size_t i = 0; i < options->connections; i++)
        if (!refill(load, &clients[i], clock_now_ns())) return false;

    while (load->pending_count > 0) {
        struct epoll_event events[256];
        int count =
            epoll_wait(load->epoll, events, sizeof events / sizeof *events, TIMEOUT_S * 1000);
        if (count == 0) errno = ETIMEDOUT;
        if (count <= 0) return fail_to(load, "get an acknowledgment");
        for (int i = 0; i < count; i++)
            if (!receive(load, events[i].data.ptr)) return false;
    }
    return true;
}

static int print_result(const struct peer_load *load)
{
    json_t *report = report_create(load->protocol->name);
    report_number(report, "writes_per_second",
                  (double)(load->latency.count * load->writes_per_request) /
                      (double)load->options->seconds);
    report_count(report, "acknowledged", load->acknowledged_count * load->writes_per_request);
    report_latency(report, &load->latency);
    return report_print(report);
}

static int run(const struct peer_protocol *protocol, const struct bench_options *options)
{
    struct peer_load load = {
        .protocol = protocol,
        .options = options,
        .window = protocol->is_batched ? 1 : options->outstanding,
        .writes_per_request = protocol->is_batched ? options->outstanding : 1,
        .epoll = epoll_create1(0),
    };
    struct peer_client *clients = calloc(options->connections, sizeof *clients);
    bool good = (load.epoll >= 0 && clients != nullptr) || fail_to(&load, "start");
    size_t count = 0;

    for (; good && count < options->connections; count++)
        good = connect_client(&load, &clients[count], count) &&
               prepare_requests(&load, &clients[count], count);
    good = good && drive(&load, clients);

    for (size_t i = 0; i < count; i++) {
        if (clients[i].socket >= 0) (void)close(clients[i].socket);
        free(clients[i].requests);
        free(clients[i].sent_ns);
    }
    free(clients);
    if (load.epoll >= 0) (void)close(load.epoll);
    return good ? print_result(&load) : 1;
}

int bench_nats(const struct bench_options *options)
{
    static const struct peer_protocol nats = {.name = "nats",
                                              .acknowledgment = "{\"stream\"",
                                              .greet = greet_nats,
                                              .print_request = print_nats_request};
    return run(&nats, options);
}

int bench_valkey(const struct bench_options *options)
{
    static const struct peer_protocol valkey = {.name = "valkey",
                                                .acknowledgment = "*2",
                                                .is_batched = true,
                                                .print_request = print_valkey_request};
    return run(&valkey, options);
}
