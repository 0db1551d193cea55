/* SPDX-License-Identifier: Apache-2.0 */
/* Connects the mirror to the dispatcher. An entry about one application leads to a check at once.
 * Entries about a kindergarten or a whole territory are collected for a second, and then cost one
 * pass over its applications. */
#include "client/services/notifier/change_feed.h"

#include "client/replay/explain/passed_over.h"
#include "client/replay/explain/section_entry.h"
#include "client/services/notifier/territory_pass.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>

#define COLLECT_MS 1000
#define DAY_MS     INT64_C(86400000)
/* How far back a family's history is searched for a day on which it was passed over: each evening,
 * and after a start. */
#define EVENING_SEARCH_MS (4 * DAY_MS)
#define START_SEARCH_MS   (30 * DAY_MS)
/* The most applications, and the most searches, in one iteration of the event loop. */
#define APPLICATIONS_MAX 10000
#define SEARCHES_MAX     100

/* The work that is due for the subscriptions of a territory. Each kind includes the check. */
#define CHECK          1U
#define EVENING_SEARCH 2U
#define START_SEARCH   4U

struct searched_queue {
    struct kz_queue_id id;
    struct kz_passed_over_index *index;
};

struct kz_change_feed {
    uv_timer_t timer;
    struct kz_mirror *mirror;
    struct kz_subscription_store *store;
    struct kz_dispatcher *dispatcher;
    bool has_started;
    struct kz_territory_pass pass;
    struct kz_count_map kindergartens; /* Its keys are the kindergartens that have changed. */
    /* The queues that the running pass has searched in its current territory. */
    struct searched_queue *queues;
    uint32_t queue_count;
    uint32_t queue_capacity;
};

/* ---- Entries about one application ---- */

static void add_step(struct kz_change_feed *feed, const struct kz_step *step)
{
    struct kz_subscription *list[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count = kz_subscription_store_list(feed->store, step->application, list);

    for (unsigned i = 0; i < count; i++) {
        if (list[i]->last_step_index < step->index) list[i]->last_step_index = step->index;
        list[i]->overtaken |= kz_notified_add_step(&list[i]->notified, step);
        kz_dispatcher_check(feed->dispatcher, list[i]);
    }
}

static void check_application(void *context, uint64_t application)
{
    struct kz_change_feed *feed = context;
    struct kz_subscription *list[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count = kz_subscription_store_list(feed->store, application, list);

    for (unsigned i = 0; i < count; i++)
        kz_dispatcher_check(feed->dispatcher, list[i]);
}

/* Notes a `wish` entry that the family sent itself, so that it is not reported as the staff's. */
static void add_own_list(struct kz_change_feed *feed, const struct kz_mirror_entry *entry)
{
    const struct kz_machine *machine = kz_mirror_machine(feed->mirror);
    struct kz_subscription *list[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    struct kz_application_view application;
    struct kz_actor_fields actor;
    struct kz_error error;

    if (!kz_machine_actor(machine, entry->entry->actor, &actor) || actor.role != KZ_PORTAL ||
        !kz_machine_application(machine, entry->entry->wish.application, &application))
        return;
    unsigned count = kz_subscription_store_list(feed->store, application.number, list);
    for (unsigned i = 0; i < count; i++) {
        if (kz_notified_covers(&list[i]->notified, entry->index, entry->entry->time)) continue;
        list[i]->overtaken |= kz_notified_add_own_list(&list[i]->notified, &application);
        /* The store repeats a failed write, and the dispatcher reports the failure. */
        (void)kz_subscription_store_put_unsynced(feed->store, list[i], &error);
    }
}

/* ---- Entries about a kindergarten or a territory ---- */

static struct kz_queue_history history_of(const struct kz_change_feed *feed,
                                          struct kz_queue_id queue)
{
    return kz_change_index_history(kz_mirror_changes(feed->mirror), queue);
}

static void forget_queues(struct kz_change_feed *feed)
{
    while (feed->queue_count > 0)
        kz_passed_over_index_destroy(feed->queues[--feed->queue_count].index);
}

/* Returns the running pass's index of QUEUE. A new index begins at the time SINCE. */
static struct kz_passed_over_index *index_of(struct kz_change_feed *feed, struct kz_queue_id queue,
                                             int64_t since)
{
    if (feed->queue_count > 0 && feed->queues[0].id.territory != queue.territory)
        forget_queues(feed);
    for (uint32_t i = 0; i < feed->queue_count; i++) {
        const struct searched_queue *known = &feed->queues[i];
        if (known->id.birth_year == queue.birth_year && known->id.kind == queue.kind)
            return known->index;
    }
    struct kz_passed_over_index *index =
        kz_passed_over_index_create(history_of(feed, queue), since);
    feed->queues = kz_alloc_reserve(feed->queues, feed->queue_count, &feed->queue_capacity,
                                    sizeof *feed->queues);
    feed->queues[feed->queue_count++] = (struct searched_queue){queue, index};
    return index;
}

/* Notes if the family of SUBSCRIPTION was passed over in the last WINDOW_MS, after it subscribed.
 */
static void search_passed_over(struct kz_change_feed *feed, struct kz_subscription *subscription,
                               int64_t window_ms)
{
    const struct kz_machine *machine = kz_mirror_machine(feed->mirror);
    int64_t since = kz_machine_time(machine) - window_ms;
    struct kz_application_view application;
    struct kz_error error;

    if (!kz_machine_application(machine, subscription->application, &application)) return;
    struct kz_passed_over_index *index = index_of(feed, application.queue, since);
    if (since < subscription->requested_at) since = subscription->requested_at;
    if (!kz_passed_over_index_has(index, history_of(feed, application.queue), &application, since))
        return;
    uint64_t added = kz_notified_add_passed_over(&subscription->notified);
    subscription->overtaken |= added;
    if (added != 0) (void)kz_subscription_store_put_unsynced(feed->store, subscription, &error);
}

/* Does WORK for the subscriptions of APPLICATION. Returns the number of searches. */
static unsigned do_work(struct kz_change_feed *feed, uint64_t application, uint32_t work)
{
    struct kz_subscription *list[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count = kz_subscription_store_list(feed->store, application, list);
    int64_t window_ms = (work & START_SEARCH) != 0 ? START_SEARCH_MS : EVENING_SEARCH_MS;

    for (unsigned i = 0; i < count; i++) {
        if (work != CHECK) search_passed_over(feed, list[i], window_ms);
        kz_dispatcher_check(feed->dispatcher, list[i]);
    }
    return work == CHECK ? 0 : count;
}

static void check_kindergartens(struct kz_change_feed *feed)
{
    for (uint32_t i = 0; i < feed->kindergartens.capacity; i++) {
        uint32_t kindergarten = feed->kindergartens.cells[i].key;
        if (kindergarten != 0)
            kz_machine_visit_linked(kz_mirror_machine(feed->mirror), kindergarten,
                                    check_application, feed);
    }
    kz_count_map_finish(&feed->kindergartens);
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_change_feed *feed = timer->data;
    const struct kz_machine *machine = kz_mirror_machine(feed->mirror);
    unsigned searches = 0;
    uint32_t work = 0;

    kz_territory_pass_begin(&feed->pass);
    for (unsigned i = 0; i < APPLICATIONS_MAX && searches < SEARCHES_MAX; i++) {
        uint64_t application = kz_territory_pass_next(&feed->pass, machine, &work);
        if (application == 0) {
            forget_queues(feed);
            check_kindergartens(feed);
            if (feed->pass.collected.used != 0)
                (void)uv_timer_start(timer, on_timer, COLLECT_MS, 0);
            return;
        }
        searches += do_work(feed, application, work);
    }
    (void)uv_timer_start(timer, on_timer, 1, 0);
}

static void start_timer(struct kz_change_feed *feed)
{
    if (!uv_is_active((uv_handle_t *)&feed->timer))
        (void)uv_timer_start(&feed->timer, on_timer, COLLECT_MS, 0);
}

/* Schedules WORK for the subscriptions in TERRITORY, or for all subscriptions if it is 0. */
static void collect(struct kz_change_feed *feed, uint32_t territory, uint32_t work)
{
    kz_territory_pass_add(&feed->pass, kz_mirror_machine(feed->mirror), territory, work);
    start_timer(feed);
}

static void collect_kindergarten(struct kz_change_feed *feed, uint32_t kindergarten)
{
    uint32_t *work = kz_count_map_at(&feed->kindergartens, kindergarten);

    KZ_ASSERT(work != NULL);
    *work = CHECK;
    start_timer(feed);
}

void kz_change_feed_add_entry(struct kz_change_feed *feed, const struct kz_mirror_entry *entry)
{
    const struct kz_entry *fields = entry->entry;
    struct kz_details_section section;

    if (entry->result != KZ_RESULT_OK) return;
    if (fields->type == KZ_WISH) add_own_list(feed, entry);
    if (!feed->has_started) return;
    for (uint32_t i = 0; i < entry->step_count; i++)
        add_step(feed, &entry->steps[i]);
    switch (fields->type) {
    /* A family that was passed over can add the kindergartens whose places were just published. */
    case KZ_PUBLISH: collect(feed, fields->clock.territory, EVENING_SEARCH); break;
    case KZ_MORNING: collect(feed, fields->clock.territory, CHECK); break;
    case KZ_POLICY: collect(feed, fields->policy.territory, CHECK); break;
    case KZ_KINDERGARTEN: collect_kindergarten(feed, fields->kindergarten.kindergarten); break;
    case KZ_DETAILS:
        if (kz_section_entry_read(kz_mirror_machine(feed->mirror), fields, &section) &&
            section.parent != 0)
            collect(feed, fields->details.territory, CHECK);
        break;
    case KZ_VERSION_ENTRY: /* The notifications about sections wait for version 6. */
    case KZ_CALENDAR: collect(feed, 0, CHECK); break;
    case KZ_LOCAL_CALENDAR: collect(feed, fields->local_calendar.territory, CHECK); break;
    default: check_application(feed, kz_record_application(fields)); break;
    }
}

/* ---- Starting and closing ---- */

void kz_change_feed_start(struct kz_change_feed *feed)
{
    const struct kz_machine *machine = kz_mirror_machine(feed->mirror);
    const struct kz_view view = {.machine = machine,
                                 .now = kz_machine_time(machine),
                                 .changes = kz_mirror_changes(feed->mirror)};
    struct kz_subscription *subscription = NULL;
    struct kz_situation situation;
    const struct kz_step *oldest = NULL; /* The first step of any subscribed application. */
    struct kz_error error;

    feed->has_started = true;
    for (uint32_t at = 0; (subscription = kz_subscription_store_next(feed->store, &at)) != NULL;) {
        if (subscription->notified.index == 0 &&
            kz_situation_read(&view, subscription->application, &situation)) {
            kz_notified_upgrade(&subscription->notified, &situation, subscription->sent_at);
            /* Version 1 also gave up when the mail server refused the sender. */
            if (subscription->outcome == KZ_OUTCOME_FAILED) subscription->notified.turn = 0;
            (void)kz_subscription_store_put_unsynced(feed->store, subscription, &error);
        }
        kz_dispatcher_check(feed->dispatcher, subscription);
        if (oldest != NULL && oldest->application <= subscription->application) continue;
        const struct kz_step *first = kz_change_index_find(view.changes, subscription->application);
        if (first != NULL) oldest = first;
    }
    for (const struct kz_step *step = oldest; step != NULL;
         step = kz_change_index_next(view.changes, step))
        add_step(feed, step);
    collect(feed, 0, START_SEARCH);
}

struct kz_change_feed *kz_change_feed_create(uv_loop_t *loop, struct kz_mirror *mirror,
                                             struct kz_subscription_store *store,
                                             struct kz_dispatcher *dispatcher)
{
    struct kz_change_feed *feed = kz_allocator_system.allocate(NULL, sizeof *feed);

    *feed = (struct kz_change_feed){.mirror = mirror, .store = store, .dispatcher = dispatcher};
    (void)uv_timer_init(loop, &feed->timer);
    feed->timer.data = feed;
    return feed;
}

static void on_closed(uv_handle_t *handle)
{
    struct kz_change_feed *feed = handle->data;

    kz_territory_pass_finish(&feed->pass);
    kz_count_map_finish(&feed->kindergartens);
    forget_queues(feed);
    free(feed->queues);
    free(feed);
}

void kz_change_feed_close(struct kz_change_feed *feed)
{
    uv_close((uv_handle_t *)&feed->timer, on_closed);
}
