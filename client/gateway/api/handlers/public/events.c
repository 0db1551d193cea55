/* SPDX-License-Identifier: Apache-2.0 */
/* Handles GET /api/v1/events. A listener is a client with an open event stream. On each tick, a
 * timer sends every listener the new entries and any state that has changed. */
#include "client/gateway/api/handlers/public/events.h"

#include "client/common/process/logger.h"
#include "client/gateway/api/operations/application_details.h"
#include "client/gateway/api/state/territory_watch.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TICK_MS 100 /* The interval for sending entries. */
/* The interval for sending changed lists of free places and changed application states. */
#define STATE_MS 1000

/* Under heavy load, changes in free places and applications are sent only at this interval. */
#define BUSY_STATE_MS 5000
/* The load counts as heavy above this many milliseconds of CPU time per second. */
#define BUSY_MS       300
#define KEEP_ALIVE_MS 15000 /* The idle time before a keep-alive event. */
/* The number of ledger entries in a batch. Each listener gets one batch in each tick. */
#define BATCH_MAX 128
/* The number of further batches in each tick, which the listeners that are behind share equally. */
#define CATCH_UP_BATCHES 64

static const char alive[] = "event: alive\ndata:\n\n";

struct listener {
    struct kz_events *events;
    struct kz_exchange *exchange;
    /* The index of the next ledger entry to send to this client, or 0 if the client did not
     * subscribe to entries. The portal's pages, for example, subscribe only to free places and
     * queue positions. */
    uint64_t next_index;
    /* The territory to watch. If it is 0, the listener gets the entries of all territories, and no
     * lists of free places. */
    uint32_t territory;
    uint64_t list_hash;               /* The hash of the list of free places that was sent last. */
    uint64_t application;             /* The application to watch, or 0 for none. */
    struct kz_application_view known; /* The application's state as it was sent last. */
    /* The watches of `territory` and of the application's territory. Each is NULL until that
     * territory or application exists. */
    struct kz_territory_watch *watch;
    struct kz_territory_watch *application_watch;
    uint64_t known_version; /* The version of `application_watch` at which `known` was current. */
    uint64_t sent_ms;
    enum kz_language language;
    struct listener *next;
    struct listener *previous;
};

struct kz_events {
    struct kz_gateway *gateway;
    uv_timer_t timer; /* A timer that runs while any event stream is open. */
    struct listener *listeners;
    uint32_t count;
    /* Whether the mirror had diverged from the cluster's ledger at the last tick. */
    bool has_diverged;
    /* The time of the last check for changes in free places and application states. */
    uint64_t states_ms;
    struct kz_territory_watches watches;
    uint64_t update_count;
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
    kz_watch_leave(listener->watch);
    kz_watch_leave(listener->application_watch);
    free(listener);
}

/* Joins the watches that the listener needs and does not have yet. */
static void join_watches(struct listener *listener, const struct kz_machine *machine)
{
    struct kz_territory_watches *watches = &listener->events->watches;
    struct kz_application_view application;

    if (listener->watch == NULL && listener->territory != 0)
        listener->watch = kz_watch_join(watches, machine, listener->territory);
    if (listener->application_watch == NULL && listener->application != 0 &&
        kz_machine_application(machine, listener->application, &application))
        listener->application_watch = kz_watch_join(watches, machine, application.queue.territory);
}

/* Sends the server-sent event NAME with DATA. Returns false if the listener has disconnected.
 *
 * The event's id is the index of the last ledger entry that the listener has been sent. A client
 * that reconnects presents this id, and so resumes without missing an entry.
 */
static bool send_event(struct listener *listener, const char *name, const char *data)
{
    const struct kz_gateway *gateway = listener->events->gateway;
    uint64_t last =
        listener->next_index > 0 ? listener->next_index - 1 : kz_mirror_applied(gateway->mirror);
    size_t capacity = strlen(data) + 100;
    char *text = kz_allocator_system.allocate(NULL, capacity);
    int size =
        snprintf(text, capacity, "event: %s\nid: %" PRIu64 "\ndata: %s\n\n", name, last, data);

    listener->sent_ms = uv_now(gateway->loop);
    bool is_connected = kz_exchange_send(listener->exchange, text, (size_t)size);
    free(text);
    return is_connected;
}

/* ---- Entries ---- */

/* Returns true if the public must not learn which application the entry SUMMARY concerns. These are
 * a `transfer`, and every command with which an enrolled application can begin, confirm, extend or
 * end one. Close together, such entries would show who exchanges with whom. A refused command has
 * no step that says in which state the application was, so it is always private. */
static bool is_private(const struct kz_mirror *mirror, const struct kz_entry_summary *summary)
{
    switch (summary->type) {
    case KZ_TRANSFER:
    case KZ_LEAVE: return true;
    case KZ_WISH:
    case KZ_ENROL:
    case KZ_EXTEND:
    case KZ_DECLINE:
    case KZ_REVOKE: break;
    default: return false;
    }
    if (summary->application == 0) return false;
    const struct kz_change_index *changes = kz_mirror_changes(mirror);
    const struct kz_step *step =
        kz_change_index_step(changes, summary->index, summary->application);
    return step == NULL || step->state_before == KZ_ENROLLED;
}

/* Formats the event for an entry into OUT, and returns its length. */
static size_t write_entry(const struct kz_machine *machine, const struct kz_entry_summary *summary,
                          char *out, size_t capacity)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    char time[KZ_INSTANT_SIZE];
    char queue_json[120] = "";
    char application_json[40] = "";
    const struct kz_queue_id *queue = &summary->queue;
    bool is_local = queue->territory != 0 &&
                    kz_machine_territory(machine, queue->territory, &territory, &policy);

    if (queue->birth_year != 0) {
        (void)snprintf(queue_json, sizeof queue_json,
                       ",\"territory\":%" PRIu32 ",\"birth_year\":%u,\"kind\":\"%s\"",
                       queue->territory, queue->birth_year,
                       kz_enum_name(&kz_kind_names, queue->kind));
    } else if (queue->territory != 0) {
        (void)snprintf(queue_json, sizeof queue_json, ",\"territory\":%" PRIu32, queue->territory);
    }
    if (summary->application != 0)
        (void)snprintf(application_json, sizeof application_json, ",\"application\":%" PRIu64,
                       summary->application);
    return (size_t)snprintf(
        out, capacity,
        "event: entry\nid: %" PRIu64 "\ndata: {\"index\":%" PRIu64
        ",\"type\":\"%s\",\"time\":\"%s\",\"result\":\"%s\"%s%s}\n\n",
        summary->index, summary->index, kz_enum_name(&kz_entry_type_names, summary->type),
        kz_instant_write(summary->time, is_local ? territory.utc_offset_minutes : 0, time),
        summary->result == KZ_RESULT_NONE ? "ok" : kz_enum_name(&kz_result_names, summary->result),
        queue_json, application_json);
}

/* Reads the next entries that the listener may want into OUT, moves its `next_index` past them, and
 * returns their count. It skips the entries that its watch knows to be of other territories. */
static uint32_t read_entries(struct listener *listener,
                             struct kz_entry_summary out[static BATCH_MAX])
{
    const struct kz_gateway *gateway = listener->events->gateway;
    const struct kz_territory_watch *watch = listener->watch;
    uint64_t end = kz_mirror_applied(gateway->mirror) + 1;
    uint32_t count = 0;

    while (count < BATCH_MAX && listener->next_index < end) {
        bool can_skip = watch != NULL && listener->next_index >= watch->entries_from;
        if (can_skip) listener->next_index = kz_watch_next_entry(watch, listener->next_index, end);
        if (listener->next_index == end) break;
        uint32_t read = kz_recent_read(gateway->recent, gateway->mirror, listener->next_index,
                                       out + count, can_skip ? 1 : BATCH_MAX - count);
        if (read == 0) break;
        listener->next_index += read;
        count += read;
    }
    return count;
}

/* Sends the next batch of entries. Returns false if the listener has disconnected. */
static bool send_batch(struct listener *listener)
{
    struct kz_mirror *mirror = listener->events->gateway->mirror;
    const struct kz_view view = {.machine = kz_mirror_machine(mirror)};
    struct kz_entry_summary summary[BATCH_MAX];
    char text[BATCH_MAX * 400];
    size_t size = 0;
    uint32_t count = read_entries(listener, summary);

    for (uint32_t i = 0; i < count; i++) {
        bool is_wanted =
            listener->territory == 0 || summary[i].queue.territory == listener->territory;
        if (!is_wanted) continue;
        if (kz_view_has_attendance(&view) && is_private(mirror, &summary[i])) {
            summary[i].application = 0;
            summary[i].queue.birth_year = 0;
        }
        size += write_entry(view.machine, &summary[i], text + size, sizeof text - size);
    }
    if (size == 0) return true;
    listener->sent_ms = uv_now(listener->events->gateway->loop);
    return kz_exchange_send(listener->exchange, text, size);
}

static bool is_behind(const struct listener *listener)
{
    return listener->next_index > 0 &&
           listener->next_index <= kz_mirror_applied(listener->events->gateway->mirror);
}

/* Sends up to BATCH_COUNT batches. It stops when the connection is congested, because a client with
 * too many queued bytes is disconnected. */
static void catch_up(struct listener *listener, uint32_t batch_count)
{
    for (uint32_t i = 0; i < batch_count; i++) {
        uint64_t first = listener->next_index;
        if (!is_behind(listener) || !kz_exchange_is_drained(listener->exchange)) return;
        if (!send_batch(listener) || listener->next_index == first) return;
    }
}

static void send_entries(struct kz_events *events)
{
    uint32_t behind_count = 0;
    struct listener *next;

    for (struct listener *listener = events->listeners; listener != NULL; listener = next) {
        next = listener->next;
        if (is_behind(listener) && send_batch(listener)) behind_count += is_behind(listener);
    }
    if (behind_count == 0) return;
    for (struct listener *listener = events->listeners; listener != NULL; listener = next) {
        next = listener->next;
        catch_up(listener, CATCH_UP_BATCHES / behind_count);
    }
}

/* ---- Events about free places and queue positions ---- */

/* Returns the allocated text of kz_view_bulletins(), made from the cached lists of WATCH. */
static char *write_bulletins(const struct kz_territory_watch *watch, const struct kz_view *view)
{
    struct kz_local local;
    char head[512];
    char *text = NULL;

    bool exists = kz_local_read(view, watch->id.territory, &local);
    KZ_ASSERT(exists);
    json_t *members = kz_view_bulletins_without_lists(view, &local);
    size_t size = json_dumpb(members, head, sizeof head, JSON_COMPACT | JSON_EMBED);
    json_decref(members);
    KZ_ASSERT(size > 0 && size <= sizeof head);
    int length = asprintf(&text, "{%.*s,\"lists\":%s}", (int)size, head, watch->lists);
    KZ_ASSERT(length > 0);
    return text;
}

static bool send_list(struct listener *listener, const struct kz_view *view)
{
    struct kz_territory_watch *watch = listener->watch;

    if (watch == NULL) return true;
    listener->events->update_count += kz_watch_update_lists(watch, view);
    if (watch->lists_hash == listener->list_hash) return true;
    listener->list_hash = watch->lists_hash;
    char *text = write_bulletins(watch, view);
    bool is_connected = send_event(listener, "list", text);
    free(text);
    return is_connected;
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
    const struct kz_machine *machine = kz_mirror_machine(call.gateway->mirror);
    const struct kz_territory_watch *watch = listener->application_watch;
    struct kz_application_view now;

    if (watch == NULL || watch->version == listener->known_version) return true;
    listener->known_version = watch->version;
    listener->events->update_count++;
    bool exists = kz_machine_application(machine, listener->application, &now);
    KZ_ASSERT(exists);
    /* All members of a transfer get their last day together, so an event would link them. */
    if (now.state == KZ_ENROLLED) now.last_day = 0;
    if (is_same(&now, &listener->known)) return true;
    listener->known = now;
    char text[KZ_APPLICATION_TEXT_SIZE];
    return kz_application_write(&call, listener->application, false, text) == 0 ||
           send_event(listener, "position", text);
}

/* ---- The timer ---- */

/* Tells all open pages to reload their data, by sending the event `again`. This happens when the
 * mirror starts to differ from the cluster's ledger, and also when the two match once more. In both
 * cases, the data that the pages loaded earlier may be wrong. */
static void report_divergence(struct kz_events *events)
{
    bool has_diverged = kz_mirror_cluster_mismatch(events->gateway->mirror, NULL) != KZ_OK;
    struct listener *next;

    if (has_diverged == events->has_diverged) return;
    events->has_diverged = has_diverged;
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
    uint32_t pause_ms = kz_load_exceeds(load, BUSY_MS) ? BUSY_STATE_MS : STATE_MS;
    bool are_states_due = now - events->states_ms >= pause_ms;
    const struct kz_view view = kz_call_view(&(struct kz_call){.gateway = events->gateway});
    struct listener *next;

    if (are_states_due) events->states_ms = now;
    report_divergence(events);
    send_entries(events);
    for (struct listener *listener = events->listeners; listener != NULL; listener = next) {
        next = listener->next;
        if (are_states_due) join_watches(listener, view.machine);
        if (are_states_due && (!send_list(listener, &view) || !send_position(listener))) continue;
        if (now - listener->sent_ms < KEEP_ALIVE_MS) continue;
        listener->sent_ms = now;
        (void)kz_exchange_send(listener->exchange, alive, sizeof alive - 1);
    }
}

void kz_events_add_entry(struct kz_events *events, const struct kz_mirror_entry *entry)
{
    const struct kz_gateway *gateway = events->gateway;
    struct kz_entry_summary summary;

    if (events->count == 0) return;
    uint32_t count = kz_recent_read(gateway->recent, gateway->mirror, entry->index, &summary, 1);
    KZ_ASSERT(count == 1);
    kz_watches_add_entry(&events->watches, kz_mirror_machine(gateway->mirror), entry->entry,
                         &summary);
}

uint64_t kz_events_update_count(const struct kz_events *events)
{
    return events->update_count;
}

/* ---- The handler ---- */

/* Returns the value of the numeric query parameter NAME, or 0 if it is absent. */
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
    const struct kz_http_response head = {
        .status = 200,
        .type = "text/event-stream",
        .headers = "Cache-Control: no-store\r\nX-Accel-Buffering: no\r\n",
    };

    if (events->count == KZ_HTTP_LISTENERS_MAX) {
        kz_logger_write_untrusted("stream_refused address=%s reason=%d event streams are open",
                                  kz_exchange_address(call->exchange), KZ_HTTP_LISTENERS_MAX);
        kz_reply_error(call, "busy",
                       "too many event streams are open; poll every 10 to 20 seconds instead");
        return;
    }
    if (last != NULL && from > 0) {
        from = strtoull(last, NULL, 10) + 1;
        if (from > kz_mirror_applied(gateway->mirror) + 1) {
            kz_reply_error(call, "not_found",
                           "Last-Event-ID: the ledger ends before this entry, because it was "
                           "restored from a backup; discard your data and start again");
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
    join_watches(listener, kz_mirror_machine(gateway->mirror));
    if (events->count++ == 0) (void)uv_timer_start(&events->timer, on_timer, 0, TICK_MS);
    free(call);
    kz_exchange_stream(exchange, &head, on_gone, listener);
}

/* ---- Setup and teardown ---- */

struct kz_events *kz_events_create(struct kz_gateway *gateway)
{
    struct kz_events *events = kz_allocator_system.allocate(NULL, sizeof *events);

    events->gateway = gateway;
    kz_watches_init(&events->watches);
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
    kz_watches_finish(&events->watches);
    free(events);
}
