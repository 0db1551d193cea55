/* SPDX-License-Identifier: Apache-2.0 */
/* Handles GET /api/v1/events. A listener is a client with an open event stream. A timer finds the
 * listeners that have something due. Each gets it in its turn of the server's fair queue. */
#include "client/services/gateway/api/handlers/public/events.h"

#include "client/services/gateway/api/handlers/public/entry_events.h"
#include "client/services/gateway/api/handlers/public/event_query.h"
#include "client/services/gateway/api/operations/application_details.h"
#include "client/services/gateway/api/services/write_probe.h"
#include "client/services/gateway/api/state/territory_watch.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/xxh3_hash.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TICK_MS 100 /* The interval for sending entries. */
/* The interval for sending changed lists of free places and changed application states. */
#define STATE_MS 1000

/* That interval for a listener that had to wait for its turn. */
#define DELAYED_STATE_MS 5000
#define KEEP_ALIVE_MS    15000 /* The idle time before a keep-alive event. */
/* The number of ledger entries in a batch. Each listener gets one batch in each turn. */
#define BATCH_MAX 128
/* The most applications whose state one turn reads. */
#define POSITIONS_MAX 16
#define ID_SIZE       48

static const char alive[] = "event: alive\ndata:\n\n";

struct followed_territory {
    uint32_t number;
    struct kz_territory_watch *watch; /* It is NULL until the territory exists. */
    uint64_t list_hash;               /* The hash of the list of free places that was sent last. */
};

struct followed_application {
    uint32_t number;
    /* The watch of the application's territory. It is NULL until the application exists. */
    struct kz_territory_watch *watch;
    uint64_t version;    /* The version of `watch` at which `state_hash` was current. */
    uint64_t state_hash; /* The hash of the state that was sent last. */
};

struct listener {
    struct kz_events *events;
    struct kz_exchange *exchange;
    /* The index of the next ledger entry to send to this client, or 0 if the client did not
     * subscribe to entries. The portal's pages, for example, subscribe only to free places and
     * queue positions. */
    uint64_t next_index;
    /* Without a territory, the listener gets the entries of all, and no lists of free places. */
    struct followed_territory *territories;
    size_t territory_count;
    struct followed_application *applications;
    size_t application_count;
    /* How many of each the present check of states has covered. A check can take several turns. */
    size_t checked_territory_count;
    size_t checked_application_count;
    uint64_t sent_ms;
    uint64_t states_due_ms; /* Its states are checked in the first round from this time on. */
    enum kz_language language;
    bool has_timed_ids;
    bool began_outdated;
    bool is_again_due; /* True if the client must be told to reload its data. */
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
    /* The time of the last round of checks for changes in free places and application states. */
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
    for (size_t i = 0; i < listener->territory_count; i++)
        kz_watch_leave(listener->territories[i].watch);
    for (size_t i = 0; i < listener->application_count; i++)
        kz_watch_leave(listener->applications[i].watch);
    free(listener->territories);
    free(listener->applications);
    free(listener);
}

/* Joins the watches that the listener needs and does not have yet. */
static void join_watches(struct listener *listener, const struct kz_machine *machine)
{
    struct kz_territory_watches *watches = &listener->events->watches;
    struct kz_application_view application;

    for (size_t i = 0; i < listener->territory_count; i++) {
        struct followed_territory *followed = &listener->territories[i];
        if (followed->watch == NULL)
            followed->watch = kz_watch_join(watches, machine, followed->number);
    }
    for (size_t i = 0; i < listener->application_count; i++) {
        struct followed_application *followed = &listener->applications[i];
        if (followed->watch == NULL &&
            kz_machine_application(machine, followed->number, &application))
            followed->watch = kz_watch_join(watches, machine, application.queue.territory);
    }
}

/* The time tells an entry from one that took its index after a restore. It is in seconds, because
 * only those are public. It is optional until the first restore, because released clients parse the
 * id as a number. */
static const char *write_id(const struct listener *listener, const struct kz_entry_summary *entry,
                            char out[static ID_SIZE])
{
    int size = snprintf(out, ID_SIZE, "%" PRIu64, entry->index);

    if (listener->has_timed_ids && entry->time != 0)
        (void)snprintf(out + size, ID_SIZE - (size_t)size, "@%" PRId64, entry->time / 1000);
    return out;
}

/* Sends the server-sent event NAME with DATA. Returns false if the listener has disconnected.
 *
 * The event's id names the last ledger entry that the listener has been sent. A client
 * that reconnects presents this id, and so resumes without missing an entry.
 */
static bool send_event(struct listener *listener, const char *name, const char *data)
{
    const struct kz_gateway *gateway = listener->events->gateway;
    uint64_t last =
        listener->next_index > 0 ? listener->next_index - 1 : kz_mirror_applied(gateway->mirror);
    struct kz_entry_summary entry = {.index = last};
    char id[ID_SIZE];

    if (listener->has_timed_ids && last > 0)
        (void)kz_recent_read(gateway->recent, gateway->mirror, last, &entry, 1);
    size_t capacity = strlen(data) + 100;
    char *text = kz_allocator_system.allocate(NULL, capacity);
    int size = snprintf(text, capacity, "event: %s\nid: %s\ndata: %s\n\n", name,
                        write_id(listener, &entry, id), data);

    listener->sent_ms = uv_now(gateway->loop);
    bool is_connected = kz_exchange_send(listener->exchange, text, (size_t)size);
    free(text);
    return is_connected;
}

/* ---- Entries ---- */

/* Moves the listener's `next_index` to the next entry of one of its territories, or to END. Returns
 * false, and moves nothing, unless the watches of all its territories know that entry. */
static bool skip_other_territories(struct listener *listener, uint64_t end)
{
    uint64_t nearest = end;

    if (listener->territory_count == 0) return false;
    for (size_t i = 0; i < listener->territory_count; i++) {
        const struct kz_territory_watch *watch = listener->territories[i].watch;
        if (watch == NULL || listener->next_index < watch->entries_from) return false;
        uint64_t next = kz_watch_next_entry(watch, listener->next_index, end);
        if (next < nearest) nearest = next;
    }
    listener->next_index = nearest;
    return true;
}

static bool wants_entry(const struct listener *listener, const struct kz_entry_summary *entry)
{
    for (size_t i = 0; i < listener->territory_count; i++)
        if (listener->territories[i].number == entry->queue.territory) return true;
    return listener->territory_count == 0 || kz_entry_summary_is_national(entry);
}

/* Reads the next entries that the listener may want into OUT, moves its `next_index` past them, and
 * returns their count. It skips the entries that its watches know to be of other territories. */
static uint32_t read_entries(struct listener *listener,
                             struct kz_entry_summary out[static BATCH_MAX])
{
    const struct kz_gateway *gateway = listener->events->gateway;
    uint64_t end = kz_mirror_applied(gateway->mirror) + 1;
    uint32_t count = 0;

    while (count < BATCH_MAX && listener->next_index < end) {
        bool can_skip = skip_other_territories(listener, end);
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
    struct kz_entry_summary summary[BATCH_MAX];
    char text[BATCH_MAX * KZ_ENTRY_EVENT_SIZE];
    char id[ID_SIZE];
    size_t size = 0;
    uint32_t count = read_entries(listener, summary);

    for (uint32_t i = 0; i < count; i++) {
        if (wants_entry(listener, &summary[i]))
            size += kz_entry_event_write(mirror, summary[i], write_id(listener, &summary[i], id),
                                         text + size);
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

/* Entries arrive between the turns of a round, but its listeners still share one text. */
static bool send_list(struct listener *listener, struct followed_territory *followed)
{
    struct kz_events *events = listener->events;
    struct kz_territory_watch *watch = followed->watch;

    if (watch == NULL) return true;
    if (watch->event_round_ms != events->states_ms) {
        free(watch->event);
        watch->event = NULL;
        watch->event_round_ms = events->states_ms;
    }
    if (watch->event == NULL) {
        const struct kz_view view = kz_call_view(&(struct kz_call){.gateway = events->gateway});
        events->update_count += kz_watch_update_lists(watch, &view);
        if (watch->lists_hash != followed->list_hash) watch->event = write_bulletins(watch, &view);
    }
    if (watch->event == NULL || watch->lists_hash == followed->list_hash) return true;
    followed->list_hash = watch->lists_hash;
    return send_event(listener, "list", watch->event);
}

/* Returns the hash of the facts whose change causes the event `position`. */
static uint64_t hash_state(const struct kz_application_view *application)
{
    /* All members of a transfer get their last day together, so an event would link them. */
    int32_t last_day = application->state == KZ_ENROLLED ? 0 : application->last_day;
    const int64_t facts[] = {application->position,
                             application->state,
                             application->owed,
                             application->category,
                             last_day,
                             application->queue.birth_year,
                             application->queue.kind,
                             (int64_t)application->referral,
                             (int64_t)application->bulletin};

    return kz_hash64(facts, sizeof facts, 0);
}

static bool may_have_changed(const struct followed_application *followed)
{
    return followed->watch != NULL && followed->watch->version != followed->version;
}

static bool send_position(struct listener *listener, struct followed_application *followed)
{
    const struct kz_call call = {.gateway = listener->events->gateway,
                                 .language = listener->language};
    const struct kz_machine *machine = kz_mirror_machine(call.gateway->mirror);
    struct kz_application_view now;

    followed->version = followed->watch->version;
    listener->events->update_count++;
    bool exists = kz_machine_application(machine, followed->number, &now);
    KZ_ASSERT(exists);
    uint64_t state_hash = hash_state(&now);
    if (state_hash == followed->state_hash) return true;
    followed->state_hash = state_hash;
    char text[KZ_APPLICATION_TEXT_SIZE];
    return kz_application_write(&call, followed->number, false, text) == 0 ||
           send_event(listener, "position", text);
}

/* Continues the check of states with one territory and, after the last one, with up to
 * POSITIONS_MAX applications. Returns false if the listener has disconnected. */
static bool check_states(struct listener *listener)
{
    unsigned read_count = 0;

    if (listener->checked_territory_count < listener->territory_count &&
        !send_list(listener, &listener->territories[listener->checked_territory_count++]))
        return false;
    if (listener->checked_territory_count < listener->territory_count) return true;
    while (listener->checked_application_count < listener->application_count &&
           read_count < POSITIONS_MAX) {
        struct followed_application *followed =
            &listener->applications[listener->checked_application_count++];
        if (!may_have_changed(followed)) continue;
        read_count++;
        if (!send_position(listener, followed)) return false;
    }
    return true;
}

/* ---- The timer ---- */

/* Tells all open pages to reload their data, by sending the event `again`. This happens when the
 * mirror starts to differ from the cluster's ledger, and also when the two match once more. In both
 * cases, the data that the pages loaded earlier may be wrong. */
static void report_divergence(struct kz_events *events)
{
    bool has_diverged = kz_mirror_cluster_mismatch(events->gateway->mirror, NULL) != KZ_OK;
    bool has_changed = has_diverged != events->has_diverged;
    struct listener *next;

    events->has_diverged = has_diverged;
    for (struct listener *listener = events->listeners; listener != NULL; listener = next) {
        next = listener->next;
        if (!has_changed && !listener->is_again_due) continue;
        listener->is_again_due = false;
        (void)send_event(listener, "again", "{}");
    }
}

static bool are_states_due(const struct listener *listener)
{
    return listener->states_due_ms <= listener->events->states_ms;
}

static void send_states(struct listener *listener)
{
    const struct kz_events *events = listener->events;
    bool is_delayed = kz_exchange_turn_of(listener->exchange).waited_ms >= KZ_HTTP_DELAYED_MS;
    uint64_t now_ms = uv_now(events->gateway->loop);
    bool has_begun = listener->checked_territory_count + listener->checked_application_count > 0;

    /* A check that has begun waits for a slow client, because too many queued bytes would close the
     * connection. */
    if (has_begun && !kz_exchange_is_drained(listener->exchange)) return;
    if (!has_begun) join_watches(listener, kz_mirror_machine(events->gateway->mirror));
    if (!check_states(listener)) return;
    if (listener->checked_territory_count < listener->territory_count ||
        listener->checked_application_count < listener->application_count) {
        kz_exchange_request_turn(listener->exchange);
        return;
    }
    listener->checked_territory_count = 0;
    listener->checked_application_count = 0;
    listener->states_due_ms = events->states_ms + (is_delayed ? DELAYED_STATE_MS : STATE_MS);
    if (now_ms - listener->sent_ms < KEEP_ALIVE_MS) return;
    listener->sent_ms = now_ms;
    (void)kz_exchange_send(listener->exchange, alive, sizeof alive - 1);
}

static void on_turn(void *data)
{
    struct listener *listener = data;
    const struct kz_events *events = listener->events;
    bool is_outdated = kz_mirror_outdated_ms(events->gateway->mirror) > 0 && !events->has_diverged;
    uint64_t first = listener->next_index;

    /* The client must look for a better gateway, or learn that this one has recovered. */
    if (kz_write_probe_is_revoked(events->gateway->write_probe) ||
        is_outdated != listener->began_outdated ||
        (is_outdated && uv_now(events->timer.loop) - listener->sent_ms >= KEEP_ALIVE_MS)) {
        kz_exchange_end_stream(listener->exchange);
        return;
    }
    if (is_behind(listener) && !send_batch(listener)) return;
    /* A congested connection waits for the next tick, because too many queued bytes would close it.
     */
    if (listener->next_index > first && is_behind(listener) &&
        kz_exchange_is_drained(listener->exchange)) {
        kz_exchange_request_turn(listener->exchange);
    } else if (are_states_due(listener)) {
        send_states(listener);
    }
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_events *events = timer->data;
    uint64_t now_ms = uv_now(timer->loop);

    if (now_ms - events->states_ms >= STATE_MS) events->states_ms = now_ms;
    report_divergence(events);
    for (const struct listener *next = events->listeners; next != NULL; next = next->next)
        if (is_behind(next) || are_states_due(next)) kz_exchange_request_turn(next->exchange);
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

static void follow(struct listener *listener, const struct kz_event_query *query)
{
    listener->territory_count = query->territory_count;
    if (query->territory_count > 0)
        listener->territories =
            kz_alloc_zeroed(query->territory_count * sizeof *listener->territories);
    for (size_t i = 0; i < query->territory_count; i++)
        listener->territories[i].number = query->territories[i];

    listener->application_count = query->application_count;
    if (query->application_count > 0)
        listener->applications =
            kz_alloc_zeroed(query->application_count * sizeof *listener->applications);
    for (size_t i = 0; i < query->application_count; i++)
        listener->applications[i].number = query->applications[i];
}

void kz_get_events(struct kz_call *call)
{
    struct kz_gateway *gateway = call->gateway;
    struct kz_events *events = gateway->events;
    struct kz_event_query query;

    if (!kz_event_query_read(call, &query)) return;
    struct listener *listener = kz_allocator_system.allocate(NULL, sizeof *listener);
    *listener = (struct listener){
        .events = events,
        .exchange = call->exchange,
        .next_index = query.from,
        .states_due_ms = events->states_ms + 1,
        .sent_ms = uv_now(gateway->loop),
        .language = call->language,
        .has_timed_ids = query.has_timed_ids,
        .began_outdated = kz_mirror_outdated_ms(gateway->mirror) > 0,
        .is_again_due = query.from > kz_mirror_applied(gateway->mirror) + 1,
        .next = events->listeners,
    };
    follow(listener, &query);
    if (listener->next != NULL) listener->next->previous = listener;
    events->listeners = listener;
    join_watches(listener, kz_mirror_machine(gateway->mirror));
    if (events->count++ == 0) (void)uv_timer_start(&events->timer, on_timer, 0, TICK_MS);
    kz_reply_stream(call, &(struct kz_stream_callbacks){on_turn, on_gone, listener});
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
