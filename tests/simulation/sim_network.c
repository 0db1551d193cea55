/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/simulation/sim_network.h"

#include "node/core/limits.h"
#include "statemachine/base/infallible_allocation.h"
#include "tests/simulation/sim_keys.h"

#include <string.h>

#define DIAL_EVERY_MS 20
#define TRIPS_TO_DIAL 2 /* TCP's handshake, then that of TLS */
#define HALF_OPEN_MS  300
#define LATE_MS       800           /* what is late, by at most */
#define QUEUED_MAX    (640u * 1024) /* for a client that reads */
#define POOL_MS       20            /* The longest time that a slow pool needs for a SUBMIT. */
#define STUCK_POOL_MS \
    1000             /* The same in rare cases. A node can lose and win an election meanwhile. */
#define POOLED_MAX 2 /* The SUBMITs of one connection that fit into a pool. */

struct kz_sim_message {
    struct kz_sim_message *next;
    uint64_t arrives_ms;
    int to;
    bool tell_drained;
    size_t size;
    bool is_pooled;   /* It has arrived, and leaves the signature pool at `arrives_ms`. */
    bool is_rejected; /* It found the signature pool full. */
    uint8_t bytes[];
};

/* ---- Making and breaking ---- */

/* Returns: what the way from A to B and back takes more. */
static uint32_t trip(const struct kz_sim *sim, uint64_t a, uint64_t b)
{
    return sim->out_ms[a] + sim->in_ms[b] + sim->out_ms[b] + sim->in_ms[a];
}

struct kz_sim_connection *kz_sim_network_connect(struct kz_sim *sim, uint64_t from, uint64_t to,
                                                 struct kz_sim_client *client)
{
    struct kz_sim_connection *connection = kz_alloc_resize(NULL, sizeof(*connection));
    *connection = (struct kz_sim_connection){
        .ends = {{.node = from, .link = sim->next_link}, {.node = to, .link = sim->next_link + 1}},
        .stands_ms = sim->now_ms + 1 + kz_sim_random(sim, sim->options.latency_ms) +
                     TRIPS_TO_DIAL * trip(sim, from, to),
        .client = client,
    };
    sim->next_link += 2;
    struct kz_sim_connection **last = &sim->connections;
    while (*last != NULL)
        last = &(*last)->next;
    *last = connection;
    return connection;
}

static void drop_messages(struct kz_sim_connection *connection)
{
    while (connection->messages != NULL) {
        struct kz_sim_message *message = connection->messages;
        connection->messages = message->next;
        free(message);
    }
}

void kz_sim_network_break(struct kz_sim *sim, struct kz_sim_connection *connection)
{
    for (int i = 0; i < 2; i++) {
        const struct kz_sim_end *end = &connection->ends[i];
        if (!end->told || end->node == 0) continue;
        kz_sim_event(&sim->nodes[end->node],
                     &(struct kz_event){.type = KZ_EVENT_CLOSED, .link = end->link}, NULL);
    }
    if (connection->client != NULL) connection->client->connection = NULL;
    drop_messages(connection);
    struct kz_sim_connection **at = &sim->connections;
    while (*at != connection)
        at = &(*at)->next;
    *at = connection->next;
    free(connection);
}

void kz_sim_network_drop(struct kz_sim *sim, uint64_t node)
{
    struct kz_sim_connection *next;
    for (struct kz_sim_connection *c = sim->connections; c != NULL; c = next) {
        next = c->next;
        for (int i = 0; i < 2; i++)
            if (c->ends[i].node == node) c->ends[i].told = false;
        if (c->ends[0].node == node || c->ends[1].node == node) kz_sim_network_break(sim, c);
    }
}

void kz_sim_network_finish(struct kz_sim *sim)
{
    while (sim->connections != NULL)
        kz_sim_network_break(sim, sim->connections);
}

static bool joins(const struct kz_sim_connection *connection, uint64_t a, uint64_t b)
{
    uint64_t x = connection->ends[0].node;
    uint64_t y = connection->ends[1].node;
    return (x == a && y == b) || (x == b && y == a);
}

void kz_sim_cut(struct kz_sim *sim, uint64_t a, uint64_t b)
{
    sim->cut[a][b] = sim->cut[b][a] = true;
    struct kz_sim_connection *next;
    for (struct kz_sim_connection *c = sim->connections; c != NULL; c = next) {
        next = c->next;
        if (joins(c, a, b)) kz_sim_network_break(sim, c);
    }
}

void kz_sim_isolate(struct kz_sim *sim, uint64_t id)
{
    for (unsigned other = 1; other <= sim->options.nodes; other++)
        if (other != id) kz_sim_cut(sim, id, other);
}

void kz_sim_join(struct kz_sim *sim, uint64_t a, uint64_t b)
{
    sim->cut[a][b] = sim->cut[b][a] = false;
}

void kz_sim_heal(struct kz_sim *sim)
{
    memset(sim->cut, 0, sizeof(sim->cut));
    memset(sim->held, 0, sizeof(sim->held));
    memset(sim->blocked_until_ms, 0, sizeof(sim->blocked_until_ms));
    for (struct kz_sim_connection *c = sim->connections; c != NULL; c = c->next)
        if (c->dead_ms > sim->now_ms + HALF_OPEN_MS) c->dead_ms = sim->now_ms + 1;
}

void kz_sim_block(struct kz_sim *sim, uint64_t from, uint64_t to, uint64_t ms)
{
    sim->blocked_until_ms[from][to] = sim->now_ms + ms;
    for (struct kz_sim_connection *c = sim->connections; c != NULL; c = c->next) {
        if (c->ends[0].node != from || c->ends[1].node != to || c->dead_ms != 0) continue;
        drop_messages(c);
        c->dead_ms = sim->now_ms + KZ_PEER_UNACKNOWLEDGED_MS;
    }
}

bool kz_sim_reaches(const struct kz_sim *sim, uint64_t from, uint64_t to)
{
    return !sim->cut[from][to] && !sim->held[from][to] &&
           sim->now_ms >= sim->blocked_until_ms[from][to];
}

void kz_sim_place(struct kz_sim *sim, uint64_t id, uint32_t out_ms, uint32_t in_ms)
{
    sim->out_ms[id] = out_ms;
    sim->in_ms[id] = in_ms;
}

uint32_t kz_sim_longest_trip(const struct kz_sim *sim)
{
    uint32_t longest = 0;
    for (unsigned a = 1; a <= sim->options.nodes; a++) {
        for (unsigned b = 1; b < a; b++)
            if (trip(sim, a, b) > longest) longest = trip(sim, a, b);
    }
    return longest;
}

/* Who dialed finds the connection broken and dials again; who accepted does not know yet. */
static void half_open(struct kz_sim *sim, struct kz_sim_connection *connection)
{
    struct kz_sim_end *dialed = &connection->ends[0];
    if (dialed->told) {
        kz_sim_event(&sim->nodes[dialed->node],
                     &(struct kz_event){.type = KZ_EVENT_CLOSED, .link = dialed->link}, NULL);
    }
    dialed->told = false;
    if (kz_sim_random(sim, 2) == 0) drop_messages(connection); /* else they come late */
    connection->dead_ms = sim->now_ms + 1 + kz_sim_random(sim, HALF_OPEN_MS);
}

void kz_sim_break_one(struct kz_sim *sim)
{
    uint64_t count = 0;
    for (struct kz_sim_connection *c = sim->connections; c != NULL; c = c->next)
        count += c->client == NULL && c->dead_ms == 0;
    if (count == 0) return;
    uint64_t chosen = kz_sim_random(sim, count);
    for (struct kz_sim_connection *c = sim->connections; c != NULL; c = c->next) {
        if (c->client != NULL || c->dead_ms != 0 || chosen-- > 0) continue;
        half_open(sim, c);
        return;
    }
}

/* ---- Sending ---- */

void kz_sim_network_post(struct kz_sim *sim, struct kz_sim_connection *connection, int which,
                         const uint8_t *bytes, size_t size, bool tell_drained)
{
    struct kz_sim_message *message = kz_alloc_resize(NULL, sizeof(*message) + size);
    uint64_t arrives = sim->now_ms + 1 + kz_sim_random(sim, sim->options.latency_ms) +
                       sim->out_ms[connection->ends[1 - which].node] +
                       sim->in_ms[connection->ends[which].node];
    if (arrives < connection->stands_ms) arrives = connection->stands_ms;
    if (arrives < connection->arrival_ms[which]) arrives = connection->arrival_ms[which];
    connection->arrival_ms[which] = arrives;
    *message = (struct kz_sim_message){NULL, arrives, which, tell_drained, .size = size};
    memcpy(message->bytes, bytes, size);
    if (connection->ends[which].node == 0) connection->queued += size;
    KZ_ASSERT(connection->queued <=
              (sim->options.queued_max > 0 ? sim->options.queued_max : QUEUED_MAX));
    struct kz_sim_message **last = &connection->messages;
    while (*last != NULL)
        last = &(*last)->next;
    *last = message;
}

/* Lets the message that was sent last come late, behind later ones, or come once more. */
static void disturb(struct kz_sim *sim, struct kz_sim_connection *connection)
{
    struct kz_sim_message **last = &connection->messages;
    if (*last == NULL || kz_sim_random(sim, sim->options.late_one_in) != 0) return;
    while ((*last)->next != NULL)
        last = &(*last)->next;
    uint64_t late_ms = 1 + kz_sim_random(sim, LATE_MS);
    if (kz_sim_random(sim, 2) == 0) {
        (*last)->arrives_ms += late_ms;
        return;
    }
    size_t size = sizeof(**last) + (*last)->size;
    struct kz_sim_message *copy = kz_alloc_resize(NULL, size);
    memcpy(copy, *last, size);
    copy->arrives_ms += late_ms;
    copy->tell_drained = false;
    (*last)->next = copy;
}

static struct kz_sim_connection *find(struct kz_sim *sim, uint64_t node, kz_link link, int *out_end)
{
    for (struct kz_sim_connection *c = sim->connections; c != NULL; c = c->next) {
        for (int i = 0; i < 2; i++) {
            if (c->ends[i].node != node || c->ends[i].link != link) continue;
            *out_end = i;
            return c;
        }
    }
    return NULL;
}

static bool is_too_large(const struct kz_sim *sim, const struct kz_sim_connection *connection,
                         size_t size)
{
    for (int i = 0; i < 2 && connection->client == NULL; i++) {
        size_t size_max = sim->packet_size_max[connection->ends[i].node];
        if (size_max != 0 && size > size_max) return true;
    }
    return false;
}

void kz_sim_network_send(struct kz_sim *sim, uint64_t node, const struct kz_outgoing *outgoing)
{
    int end;
    struct kz_sim_connection *connection = find(sim, node, outgoing->link, &end);
    if (connection != NULL && connection->dead_ms == 0 &&
        is_too_large(sim, connection, outgoing->size))
        connection->dead_ms = sim->now_ms + KZ_PEER_UNACKNOWLEDGED_MS;
    if (connection != NULL && !connection->closing && connection->dead_ms == 0) {
        kz_sim_network_post(sim, connection, 1 - end, outgoing->bytes, outgoing->size,
                            outgoing->report_drained);
        if (sim->options.late_one_in > 0 && connection->client == NULL) disturb(sim, connection);
    }
    free(outgoing->bytes);
}

void kz_sim_network_close(struct kz_sim *sim, uint64_t node, kz_link link)
{
    int end;
    struct kz_sim_connection *connection = find(sim, node, link, &end);
    if (connection == NULL) return;
    connection->closing = true;
    connection->ends[end].told = false;
}

/* ---- Arriving ---- */

/* Adds what the signatures in a SUBMIT are worth, as kezekd's shell does. Returns: BODY, its bytes,
 * with the verdicts behind them. */
static uint8_t *check(const struct kz_sim *sim, const struct kz_sim_node *node,
                      const struct kz_sim_client *client, struct kz_event *event, uint8_t *body)
{
    struct kz_command_reader commands;
    struct kz_command command;
    const size_t size = event->frame.body_size;
    if (kz_submit_decode(&event->frame, &commands) != KZ_OK) return body;
    if (!kz_core_verifies_signatures_for(node->core, kz_sim_actor_key(client->actor),
                                         !client->is_remote))
        return body;
    body = kz_alloc_resize(body, size + commands.count);
    uint8_t *verdict = body + size;
    event->signature_checks = verdict;
    event->frame.body = body;
    (void)kz_submit_decode(&event->frame, &commands);
    while (kz_command_next(&commands, &command))
        *verdict++ =
            (uint8_t)kz_sim_check(command.record, command.size, node->disk.identity.cluster,
                                  KZ_SIM_WALL_MS + (int64_t)sim->now_ms);
    return body;
}

static void deliver_to_node(struct kz_sim *sim, const struct kz_sim_connection *connection,
                            const struct kz_sim_end *end, const struct kz_sim_message *message)
{
    struct kz_sim_node *node = &sim->nodes[end->node];
    for (size_t at = 0; at < message->size;) {
        struct kz_event event = {.type = KZ_EVENT_FRAME, .link = end->link};
        size_t taken = 0;
        enum kz_status status = kz_frame_parse(message->bytes + at, message->size - at,
                                               KZ_PEER_FRAME_SIZE_MAX, &event.frame, &taken);
        if (status != KZ_OK) {
            event.type = KZ_EVENT_BAD_FRAME;
            event.status = status;
            kz_sim_event(node, &event, NULL);
            return;
        }
        uint8_t *body = kz_alloc_resize(NULL, event.frame.body_size + 1);
        memcpy(body, event.frame.body, event.frame.body_size);
        event.frame.body = body;
        if (message->is_rejected)
            event.status = KZ_UNAVAILABLE;
        else if (connection->client != NULL && node->core != NULL)
            body = check(sim, node, connection->client, &event, body);
        kz_sim_event(node, &event, body);
        at += taken;
    }
}

static void deliver_to_client(struct kz_sim_client *client, const struct kz_sim_message *message)
{
    client->inbox = kz_alloc_resize(client->inbox, client->inbox_size + message->size);
    memcpy(client->inbox + client->inbox_size, message->bytes, message->size);
    client->inbox_size += message->size;
}

static void tell_standing(struct kz_sim *sim, struct kz_sim_connection *connection)
{
    struct kz_sim_end *dialed = &connection->ends[0];
    struct kz_sim_end *accepted = &connection->ends[1];
    if (dialed->told || accepted->told || connection->closing) return;
    dialed->told = accepted->told = true;
    struct kz_event event = {.type = KZ_EVENT_CLIENT_ACCEPTED, .link = accepted->link};
    if (connection->client == NULL) {
        event.type = KZ_EVENT_PEER_ACCEPTED;
        event.key = sim->nodes[dialed->node].key;
    } else {
        event.key = kz_sim_actor_key(connection->client->actor);
        event.is_local = !connection->client->is_remote;
    }
    kz_sim_event(&sim->nodes[accepted->node], &event, NULL);
    if (connection->client != NULL) return;
    struct kz_event peer = {.type = KZ_EVENT_PEER_DIALED,
                            .link = dialed->link,
                            .peer = accepted->node,
                            .key = sim->nodes[accepted->node].key};
    kz_sim_event(&sim->nodes[dialed->node], &peer, NULL);
}

/* Plays the shell's signature pool, and returns true if MESSAGE now waits in it. If the pool is
 * full, the core gets the rejected SUBMIT before the earlier ones of its connection. */
static bool enter_pool(struct kz_sim *sim, struct kz_sim_connection *connection,
                       struct kz_sim_message *message)
{
    struct kz_frame frame;
    size_t size;
    if (message->is_pooled) {
        connection->pooled_count--;
        return false;
    }
    if (sim->now_ms >= sim->slow_pools_until_ms && connection->pooled_count == 0) return false;
    if (connection->client == NULL || connection->ends[message->to].node == 0) return false;
    enum kz_status status =
        kz_frame_parse(message->bytes, message->size, KZ_CLIENT_FRAME_SIZE_MAX, &frame, &size);
    if (status != KZ_OK || frame.type != KZ_MESSAGE_SUBMIT) return false;
    if (connection->pooled_count == POOLED_MAX) {
        message->is_rejected = true;
        sim->pool_rejection_count++;
        return false;
    }
    bool is_stuck = kz_sim_random(sim, 32) == 0;
    if (connection->pooled_count == 0) connection->pool_done_ms = sim->now_ms;
    connection->pool_done_ms += 1 + kz_sim_random(sim, is_stuck ? STUCK_POOL_MS : POOL_MS);
    connection->pooled_count++;
    message->is_pooled = true;
    message->arrives_ms = connection->pool_done_ms;
    return true;
}

static void deliver(struct kz_sim *sim, struct kz_sim_connection *connection)
{
    struct kz_sim_message **at = &connection->messages;
    while (*at != NULL) {
        struct kz_sim_message *message = *at;
        bool waits =
            sim->held[connection->ends[1 - message->to].node][connection->ends[message->to].node];
        if (waits && message->arrives_ms + LATE_MS < sim->now_ms) break; /* The list grows long. */
        if (message->arrives_ms > sim->now_ms || waits || enter_pool(sim, connection, message)) {
            at = &message->next;
            continue;
        }
        *at = message->next;
        const struct kz_sim_end *to = &connection->ends[message->to];
        const struct kz_sim_end *from = &connection->ends[1 - message->to];
        if (to->node == 0) {
            deliver_to_client(connection->client, message);
            connection->queued -= message->size;
        } else if (to->told) {
            deliver_to_node(sim, connection, to, message);
        }
        if (message->tell_drained && from->told) {
            kz_sim_event(&sim->nodes[from->node],
                         &(struct kz_event){.type = KZ_EVENT_DRAINED, .link = from->link}, NULL);
        }
        free(message);
    }
}

static void dial(struct kz_sim *sim, const struct kz_sim_node *node, uint64_t other)
{
    if (sim->nodes[other].core == NULL || !kz_sim_reaches(sim, node->id, other)) return;
    if (sim->held[other][node->id]) return;
    for (struct kz_sim_connection *c = sim->connections; c != NULL; c = c->next)
        if (c->ends[0].node == node->id && c->ends[1].node == other &&
            (c->dead_ms == 0 || c->ends[0].told))
            return;
    kz_sim_network_connect(sim, node->id, other, NULL);
}

void kz_sim_network_tick(struct kz_sim *sim)
{
    struct kz_sim_connection *next;
    for (struct kz_sim_connection *c = sim->connections; c != NULL; c = next) {
        next = c->next;
        if (c->stands_ms <= sim->now_ms && c->dead_ms == 0) tell_standing(sim, c);
        deliver(sim, c);
        bool is_dead = c->dead_ms != 0 && c->dead_ms <= sim->now_ms;
        if (is_dead || (c->closing && c->messages == NULL)) kz_sim_network_break(sim, c);
    }
    if (sim->now_ms % DIAL_EVERY_MS != 0) return;
    for (unsigned id = 1; id <= sim->options.nodes; id++) {
        const struct kz_sim_node *node = &sim->nodes[id];
        for (uint32_t i = 0; node->core != NULL && i < node->dial_count; i++)
            dial(sim, node, node->dial[i]);
    }
}
