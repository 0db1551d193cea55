/* SPDX-License-Identifier: Apache-2.0 */
/* A stand-in for the HTTP server, without sockets. It asserts that the router keeps the contract of
 * client/services/gateway/http/server.h, and frees each exchange as early as that contract allows.
 */
#include "tests/fuzz/router/harness.h"

enum server_condition {
    SERVER_IDLE,
    SERVER_DELAYED,
    SERVER_OVERLOADED,
    SERVER_EVICTING,
    SERVER_FULL,
    SERVER_ADDRESS_FULL,
    SERVER_SLOW_READER,
    SERVER_LOST_READER,
    SERVER_OTHER_ADDRESS,
    SERVER_END
};

enum exchange_state { EXCHANGE_QUEUED, EXCHANGE_HANDLED, EXCHANGE_STREAMING, EXCHANGE_ENDED };

struct kz_exchange {
    struct kz_exchange *next_stream;
    enum exchange_state state;
    enum server_condition condition;
    bool has_turn;
    struct kz_exchange_turn turn;
    void (*on_continue)(void *data);
    void *continue_data;
    struct kz_stream_callbacks stream;
    struct kz_http_request request;
};

static struct kz_http_server {
    struct kz_http_options options;
    struct kz_http_metrics metrics;
    struct kz_exchange *streams;
    unsigned unanswered_count;
    bool is_stopping;
} instance;

static void defer(struct kz_exchange *exchange, void (*run)(void *task))
{
    *(struct kz_exchange **)schedule(CHANNEL_SERVER, 0, run, sizeof exchange) = exchange;
}

static void destroy(void *task)
{
    struct kz_exchange *exchange = *(struct kz_exchange **)task;

    kz_http_request_finish(&exchange->request);
    free(exchange);
    instance.metrics.open--;
}

static void end(struct kz_exchange *exchange)
{
    exchange->state = EXCHANGE_ENDED;
    defer(exchange, destroy);
}

static void close_stream(struct kz_exchange *exchange)
{
    struct kz_exchange **link = &instance.streams;

    while (*link != exchange)
        link = &(*link)->next_stream;
    *link = exchange->next_stream;
    end(exchange);
    exchange->stream.on_end(exchange->stream.data);
}

static void run_turn(void *task)
{
    struct kz_exchange *exchange = *(struct kz_exchange **)task;

    exchange->has_turn = false;
    if (exchange->state == EXCHANGE_STREAMING) {
        exchange->stream.on_turn(exchange->stream.data);
    } else if (exchange->state == EXCHANGE_HANDLED) {
        exchange->on_continue(exchange->continue_data);
    } else if (exchange->state == EXCHANGE_QUEUED) {
        exchange->state = EXCHANGE_HANDLED;
        instance.options.on_request(instance.options.context, exchange);
    }
}

static void enqueue(struct kz_exchange *exchange)
{
    if (exchange->turn.request_class == KZ_CLASS_CLAIM) {
        run_turn(&exchange);
    } else if (!exchange->has_turn) {
        if (exchange->condition == SERVER_DELAYED) exchange->turn.waited_ms = KZ_HTTP_DELAYED_MS;
        if (exchange->condition == SERVER_OVERLOADED) exchange->turn.waited_ms = 60000;
        exchange->has_turn = true;
        defer(exchange, run_turn);
    }
}

void server_receive(const char *text)
{
    struct kz_exchange *exchange = kz_alloc_zeroed(sizeof *exchange);
    size_t used;
    unsigned status = kz_http_request_feed(&exchange->request, text, strlen(text), &used);

    instance.metrics.open++;
    if (status == 0) {
        end(exchange);
        return;
    }
    instance.unanswered_count++;
    exchange->condition = settings[SETTING_SERVER] % SERVER_END;
    if (status == 200 && exchange->condition != SERVER_EVICTING) {
        struct kz_request_priority priority =
            instance.options.classify(instance.options.context, exchange);
        exchange->turn.request_class = priority.request_class;
        exchange->turn.route = priority.route;
        enqueue(exchange);
    } else {
        exchange->state = EXCHANGE_HANDLED;
        instance.options.on_refused(instance.options.context, exchange,
                                    status == 200 ? 503 : status);
        KZ_ASSERT(exchange->state == EXCHANGE_ENDED);
    }
}

void server_close_streams(void)
{
    while (instance.streams != NULL)
        close_stream(instance.streams);
}

unsigned server_unanswered_count(void)
{
    return instance.unanswered_count;
}

uint64_t server_success_count(void)
{
    return instance.metrics.responses[2];
}

/* The state of kz_serve() is static. Its pointers would also hide leaks from the sanitizer. */
void server_reset_gateway(void)
{
    memset(instance.options.context, 0, sizeof(struct kz_gateway));
}

static void take_response(struct kz_exchange *exchange, const struct kz_http_response *response)
{
    size_t size;

    if (process_is_verbose())
        (void)fprintf(stderr, "%u %s %.*s\n", response->status,
                      exchange->request.path == NULL ? "-" : exchange->request.path,
                      (int)response->size, response->size == 0 ? "" : response->body);
    KZ_ASSERT(exchange->state == EXCHANGE_HANDLED && !exchange->has_turn);
    KZ_ASSERT(response->status >= 200 && response->status <= 505 && response->status != 500);
    for (const char *line = response->headers; line != NULL && *line != '\0'; line += size + 2) {
        size = strcspn(line, "\r\n");
        KZ_ASSERT(memchr(line, ':', size) != NULL && strncmp(line + size, "\r\n", 2) == 0);
    }
    free(kz_http_response_write(response, "", false, false, &size));
    instance.metrics.responses[response->status / 100]++;
    instance.unanswered_count--;
}

/* ---- client/services/gateway/http/server.h ---- */

struct kz_http_server *kz_http_server_create(const struct kz_http_options *options)
{
    instance = (struct kz_http_server){.options = *options};
    return &instance;
}

int kz_http_server_listen(struct kz_http_server *server, const struct sockaddr *address)
{
    (void)server, (void)address;
    return 0;
}

uint16_t kz_http_server_port(const struct kz_http_server *server)
{
    (void)server;
    return 0;
}

void kz_http_server_stop(struct kz_http_server *server, bool is_overdue)
{
    (void)is_overdue;
    server->is_stopping = true;
    server_close_streams();
}

bool kz_http_server_is_empty(const struct kz_http_server *server)
{
    return server->metrics.open == 0;
}

void kz_http_server_close(struct kz_http_server *server)
{
    KZ_ASSERT(server->is_stopping && server->unanswered_count == 0);
}

void kz_http_server_destroy(struct kz_http_server *server)
{
    KZ_ASSERT(kz_http_server_is_empty(server));
}

const struct kz_http_metrics *kz_http_server_metrics(const struct kz_http_server *server)
{
    return &server->metrics;
}

uint64_t kz_http_server_waiting_count(const struct kz_http_server *server)
{
    return server->unanswered_count;
}

const struct kz_http_request *kz_exchange_request(const struct kz_exchange *exchange)
{
    return &exchange->request;
}

const char *kz_exchange_address(const struct kz_exchange *exchange)
{
    return exchange->condition == SERVER_OTHER_ADDRESS ? "192.0.2.2" : "192.0.2.1";
}

const char *kz_exchange_network(const struct kz_exchange *exchange)
{
    return kz_exchange_address(exchange);
}

struct kz_exchange_turn kz_exchange_turn_of(const struct kz_exchange *exchange)
{
    return exchange->turn;
}

void kz_exchange_requeue(struct kz_exchange *exchange)
{
    KZ_ASSERT(exchange->state == EXCHANGE_HANDLED && !exchange->turn.was_requeued);
    exchange->state = EXCHANGE_QUEUED;
    exchange->turn.was_requeued = true;
    enqueue(exchange);
}

void kz_exchange_continue(struct kz_exchange *exchange, void (*on_turn)(void *data), void *data)
{
    KZ_ASSERT(exchange->state == EXCHANGE_HANDLED &&
              exchange->turn.request_class != KZ_CLASS_CLAIM);
    exchange->on_continue = on_turn;
    exchange->continue_data = data;
    enqueue(exchange);
}

bool kz_exchange_reserve_memory(struct kz_exchange *exchange, size_t size)
{
    (void)size;
    return exchange->condition != SERVER_FULL;
}

void kz_exchange_stop_timing(struct kz_exchange *exchange)
{
    KZ_ASSERT(exchange->state == EXCHANGE_HANDLED);
}

void kz_exchange_respond(struct kz_exchange *exchange, const struct kz_http_response *response)
{
    take_response(exchange, response);
    end(exchange);
}

enum kz_stream_admission kz_exchange_admit_stream(struct kz_exchange *exchange)
{
    if (instance.is_stopping) return KZ_STREAM_STOPPING;
    if (exchange->condition == SERVER_ADDRESS_FULL) return KZ_STREAM_ADDRESS_FULL;
    return exchange->condition == SERVER_FULL ? KZ_STREAM_FULL : KZ_STREAM_ADMITTED;
}

void kz_exchange_stream(struct kz_exchange *exchange, const struct kz_http_response *head,
                        const struct kz_stream_callbacks *callbacks)
{
    KZ_ASSERT(exchange->turn.request_class == KZ_CLASS_STREAM && !instance.is_stopping);
    take_response(exchange, head);
    exchange->state = EXCHANGE_STREAMING;
    exchange->stream = *callbacks;
    exchange->next_stream = instance.streams;
    instance.streams = exchange;
    enqueue(exchange);
    if (exchange->request.method == KZ_HTTP_HEAD) close_stream(exchange);
}

void kz_exchange_request_turn(struct kz_exchange *exchange)
{
    KZ_ASSERT(exchange->state == EXCHANGE_STREAMING);
    enqueue(exchange);
}

bool kz_exchange_send(struct kz_exchange *exchange, const char *bytes, size_t size)
{
    KZ_ASSERT(exchange->state == EXCHANGE_STREAMING && memchr(bytes, '\0', size) == NULL);
    if (settings[SETTING_SERVER] != SERVER_LOST_READER) return true;
    close_stream(exchange);
    return false;
}

void kz_exchange_end_stream(struct kz_exchange *exchange)
{
    KZ_ASSERT(exchange->state == EXCHANGE_STREAMING);
    close_stream(exchange);
}

bool kz_exchange_is_drained(const struct kz_exchange *exchange)
{
    KZ_ASSERT(exchange->state == EXCHANGE_STREAMING);
    return settings[SETTING_SERVER] != SERVER_SLOW_READER;
}
