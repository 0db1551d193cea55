/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/api/handlers/events.h"

#include "client/gateway/api/application_details.h"
#include "client/gateway/api/recent_entries.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/checksum.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TURN_MS  100  /* entries are sent so often, … */
#define STATE_MS 1000 /* … and states, … */

#define BUSY_STATE_MS 5000  /* … but seldom, … */
#define BUSY_MS       300   /* … when the gateway worked more than this of a second */
#define QUIET_MS      15000 /* after so long `alive` tells pages and proxies that the stream lives */
#define PIECE_MAX     128   /* entries for a listener in one turn */

static const char alive[] = "event: alive\ndata:\n\n";

struct listener {
    struct kz_events *events;
    struct kz_exchange *exchange;
    uint64_t next_index;  /* of the entries; 0: it wants states alone, as the portal's pages do */
    uint32_t territory;   /* 0: all, and no lists */
    uint64_t list_hash;   /* of the list that it knows */
    uint64_t application; /* 0: none */
    struct kz_application_view known; /* as it knows it */
    uint64_t sent_ms;
    enum kz_language language;
    struct listener *next;
    struct listener *previous;
};

struct kz_events {
    struct kz_gateway *gateway;
    struct kz_recent *recent;
    uv_timer_t timer; /* runs while somebody listens */
    struct listener *listeners;
    uint32_t count;
    bool is_apart;           /* the gateway's copy is not the nodes' ledger, as listeners know */
    uint64_t states_ms;      /* when states were told last */
    uint32_t list_territory; /* the list that was made last in this turn */
    uint64_t list_hash;
    char *list;
};

/* ---- Listeners ---- */

static void on_gone(void *data)
{
    struct listener *listener = data;
    struct kz_events *events = listener->events;

    if (listener->next != NULL) listener->next->previous = listener->previous;
    if (listener->previous != NULL) {
        listener->previous->next = listener->next;
    } else {
        events->listeners = listener->next;
    }
    if (--events->count == 0) (void)uv_timer_stop(&events->timer);
    free(listener);
}

/* Sends one event. Its id is that of the last entry that was told, so that whoever comes back with
 * it misses none. Returns: false when the listener has gone. */
static bool send_event(struct listener *listener, const char *name, const char *data)
{
    const struct kz_gateway *gateway = listener->events->gateway;
    uint64_t last =
        listener->next_index > 0 ? listener->next_index - 1 : kz_mirror_applied(gateway->follower);
    size_t capacity = strlen(data) + 100;
    char *text = kz_allocator_system.allocate(NULL, capacity);
    int size =
        snprintf(text, capacity, "event: %s\nid: %" PRIu64 "\ndata: %s\n\n", name, last, data);

    listener->sent_ms = uv_now(gateway->loop);
    bool is_there = kz_exchange_send(listener->exchange, text, (size_t)size);
    free(text);
    return is_there;
}

/* ---- Entries ---- */

/* Writes an entry's event. Returns: its size. */
static size_t write_entry(const struct kz_machine *machine, const struct kz_told *told, char *out,
                          size_t capacity)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    char time[KZ_INSTANT_SIZE];
    char where[120] = "";
    char who[40] = "";
    const struct kz_queue_id *queue = &told->queue;
    bool is_local = queue->territory != 0 &&
                    kz_machine_territory(machine, queue->territory, &territory, &policy);

    if (queue->birth_year != 0) {
        (void)snprintf(
            where, sizeof where, ",\"territory\":%" PRIu32 ",\"birth_year\":%u,\"kind\":\"%s\"",
            queue->territory, queue->birth_year, kz_enum_name(&kz_kind_words, queue->kind));
    } else if (queue->territory != 0) {
        (void)snprintf(where, sizeof where, ",\"territory\":%" PRIu32, queue->territory);
    }
    if (told->application != 0)
        (void)snprintf(who, sizeof who, ",\"application\":%" PRIu64, told->application);
    return (size_t)snprintf(
        out, capacity,
        "event: entry\nid: %" PRIu64 "\ndata: {\"index\":%" PRIu64
        ",\"type\":\"%s\",\"time\":\"%s\",\"result\":\"%s\"%s%s}\n\n",
        told->index, told->index, kz_enum_name(&kz_entry_type_words, told->type),
        kz_instant_write(told->time, is_local ? territory.utc_offset_minutes : 0, time),
        told->result == KZ_RESULT_NONE ? "ok" : kz_enum_name(&kz_result_words, told->result), where,
        who);
}

/* Sends the entries that came since the last turn. Returns: false when the listener has gone. */
static bool send_entries(struct listener *listener)
{
    struct kz_mirror *follower = listener->events->gateway->follower;
    const struct kz_machine *machine = kz_mirror_machine(follower);
    struct kz_told told[PIECE_MAX];
    char text[PIECE_MAX * 400];
    size_t size = 0;
    uint32_t count =
        kz_recent_read(listener->events->recent, follower, listener->next_index, told, PIECE_MAX);

    for (uint32_t i = 0; i < count; i++) {
        bool is_wanted = listener->territory == 0 || told[i].queue.territory == listener->territory;
        if (is_wanted) size += write_entry(machine, &told[i], text + size, sizeof text - size);
    }
    listener->next_index += count;
    if (size == 0) return true;
    listener->sent_ms = uv_now(listener->events->gateway->loop);
    return kz_exchange_send(listener->exchange, text, size);
}

/* ---- States ---- */

static struct kz_view view_for(const struct listener *listener)
{
    const struct kz_call call = {.gateway = listener->events->gateway,
                                 .language = listener->language};
    return kz_call_view(&call);
}

/* Makes the list of TERRITORY, unless it is the one made last. */
static void make_list(struct listener *listener)
{
    struct kz_events *events = listener->events;
    const struct kz_view view = view_for(listener);

    if (events->list != NULL && events->list_territory == listener->territory) return;
    free(events->list);
    json_t *json = kz_view_bulletins(&view, listener->territory);
    char *lists = json_dumps(json_object_get(json, "lists"), JSON_COMPACT);
    events->list = json_dumps(json, JSON_COMPACT);
    events->list_hash = lists == NULL ? 0 : kz_hash64(lists, strlen(lists), 1);
    events->list_territory = listener->territory;
    free(lists);
    json_decref(json);
}

static bool send_list(struct listener *listener)
{
    struct kz_events *events = listener->events;

    if (listener->territory == 0) return true;
    make_list(listener);
    if (events->list == NULL || events->list_hash == listener->list_hash) return true;
    listener->list_hash = events->list_hash;
    return send_event(listener, "list", events->list);
}

static bool is_same(const struct kz_application_view *a, const struct kz_application_view *b)
{
    return a->position == b->position && a->state == b->state && a->owed == b->owed &&
           a->category == b->category && a->last_day == b->last_day &&
           a->queue.birth_year == b->queue.birth_year && a->queue.kind == b->queue.kind;
}

static bool send_position(struct listener *listener)
{
    const struct kz_call call = {.gateway = listener->events->gateway,
                                 .language = listener->language};
    const struct kz_machine *machine = kz_mirror_machine(call.gateway->follower);
    struct kz_application_view now;

    if (listener->application == 0 ||
        !kz_machine_application(machine, listener->application, &now) ||
        is_same(&now, &listener->known))
        return true;
    listener->known = now;
    char text[KZ_APPLICATION_TEXT_SIZE];
    return kz_application_write(&call, listener->application, false, text) == 0 ||
           send_event(listener, "position", text);
}

/* ---- Turns ---- */

/* When the gateway's copy turns out not to be the nodes' ledger, and when it is again, nothing that
 * a page shows may be right. */
static void tell_again(struct kz_events *events)
{
    bool is_apart = kz_mirror_apart(events->gateway->follower, NULL) != KZ_OK;
    struct listener *next;

    if (is_apart == events->is_apart) return;
    events->is_apart = is_apart;
    for (struct listener *listener = events->listeners; listener != NULL; listener = next) {
        next = listener->next;
        (void)send_event(listener, "again", "{}");
    }
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_events *events = timer->data;
    uint64_t now = uv_now(timer->loop);
    struct kz_load *load = &events->gateway->load;
    uint32_t pause_ms = kz_load_is_over(load, BUSY_MS) ? BUSY_STATE_MS : STATE_MS;
    bool is_time = now - events->states_ms >= pause_ms;
    struct listener *next;

    if (is_time) {
        events->states_ms = now;
        free(events->list);
        events->list = NULL;
    }
    tell_again(events);
    for (struct listener *listener = events->listeners; listener != NULL; listener = next) {
        next = listener->next;
        if (listener->next_index > 0 && !send_entries(listener)) continue;
        if (is_time && (!send_list(listener) || !send_position(listener))) continue;
        if (now - listener->sent_ms < QUIET_MS) continue;
        listener->sent_ms = now;
        (void)kz_exchange_send(listener->exchange, alive, sizeof alive - 1);
    }
}

void kz_events_take(struct kz_events *events, const struct kz_mirror_entry *entry)
{
    kz_recent_take(events->recent, kz_mirror_machine(events->gateway->follower), entry);
}

bool kz_events_find(const struct kz_events *events, uint64_t index, struct kz_told *out_told)
{
    return kz_recent_read(events->recent, events->gateway->follower, index, out_told, 1) == 1;
}

/* ---- The call ---- */

/* Reads a number of the query. Returns: 0 without one. */
static uint64_t read_number(const struct kz_call *call, const char *name)
{
    char text[24];
    return kz_http_request_field(call->request, name, text, sizeof text) ? strtoull(text, NULL, 10)
                                                                         : 0;
}

void kz_get_events(struct kz_call *call)
{
    struct kz_gateway *gateway = call->gateway;
    struct kz_events *events = gateway->events;
    struct kz_exchange *exchange = call->exchange;
    const char *last = kz_http_request_header(call->request, "Last-Event-ID");
    uint64_t from = read_number(call, "from");
    const struct kz_http_answer head = {
        .status = 200,
        .type = "text/event-stream",
        .headers = "Cache-Control: no-store\r\nX-Accel-Buffering: no\r\n",
    };

    if (events->count == KZ_HTTP_LISTENERS_MAX) {
        kz_reply_word(call, "busy", "too many listen; ask every 10 to 20 seconds instead");
        return;
    }
    if (last != NULL && from > 0) {
        from = strtoull(last, NULL, 10) + 1;
        if (from > kz_mirror_applied(gateway->follower) + 1) {
            kz_reply_word(call, "not_found",
                          "Last-Event-ID: the ledger ends before it. It was put back from a "
                          "backup, so forget what you have, and begin again");
            return;
        }
    }
    struct listener *listener = kz_allocator_system.allocate(NULL, sizeof *listener);
    *listener = (struct listener){
        .events = events,
        .exchange = exchange,
        .next_index = from,
        .territory = (uint32_t)read_number(call, "territory"),
        .application = read_number(call, "application"),
        .sent_ms = uv_now(gateway->loop),
        .language = call->language,
        .next = events->listeners,
    };
    if (listener->next != NULL) listener->next->previous = listener;
    events->listeners = listener;
    if (events->count++ == 0) (void)uv_timer_start(&events->timer, on_timer, 0, TURN_MS);
    free(call);
    kz_exchange_stream(exchange, &head, on_gone, listener);
}

/* ---- All of it ---- */

struct kz_events *kz_events_create(struct kz_gateway *gateway)
{
    struct kz_events *events = kz_allocator_system.allocate(NULL, sizeof *events);

    events->gateway = gateway;
    events->recent = kz_recent_create();
    (void)uv_timer_init(gateway->loop, &events->timer);
    events->timer.data = events;
    return events;
}

void kz_events_close(struct kz_events *events)
{
    uv_close((uv_handle_t *)&events->timer, NULL);
}

void kz_events_destroy(struct kz_events *events)
{
    free(events->list);
    kz_recent_destroy(events->recent);
    free(events);
}
