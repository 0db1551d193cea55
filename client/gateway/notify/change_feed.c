/* SPDX-License-Identifier: Apache-2.0 */
/* Connects the mirror to the dispatcher. An entry about one application leads to a check at once.
 * Entries about a whole territory are collected for a second, so that the evenings of many
 * territories cost one pass over the subscriptions. */
#include "client/gateway/notify/change_feed.h"

#include "client/replay/report/count_map.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>

#define COLLECT_MS 1000

struct kz_change_feed {
    uv_timer_t timer;
    struct kz_mirror *mirror;
    struct kz_subscription_store *store;
    struct kz_dispatcher *dispatcher;
    bool has_started;
    /* The territories whose subscriptions are to be checked. They have a count other than 0. */
    struct kz_count_map territories;
    bool has_all_territories;
};

/* ---- Entries about one application ---- */

static void add_step(struct kz_change_feed *feed, const struct kz_step *step)
{
    struct kz_subscription *list[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count = kz_subscription_store_list(feed->store, step->application, list);

    for (unsigned i = 0; i < count; i++) {
        list[i]->recurred |= kz_notified_add_step(&list[i]->notified, step);
        kz_dispatcher_check(feed->dispatcher, list[i]);
    }
}

static void check_application(struct kz_change_feed *feed, uint64_t application)
{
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
        kz_notified_add_own_list(&list[i]->notified, &application);
        /* The store repeats a failed write, and the dispatcher reports the failure. */
        (void)kz_subscription_store_put_unsynced(feed->store, list[i], &error);
    }
}

/* ---- Entries about a territory ---- */

static uint32_t *mark_of(struct kz_change_feed *feed, uint32_t territory)
{
    uint32_t *mark = kz_count_map_at(&feed->territories, territory);

    KZ_ASSERT(mark != NULL);
    return mark;
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_change_feed *feed = timer->data;
    struct kz_subscription *subscription = NULL;

    for (uint32_t at = 0; (subscription = kz_subscription_store_next(feed->store, &at)) != NULL;) {
        if (feed->has_all_territories || subscription->territory == 0 ||
            *mark_of(feed, subscription->territory) != 0)
            kz_dispatcher_check(feed->dispatcher, subscription);
    }
    feed->has_all_territories = false;
    kz_count_map_finish(&feed->territories);
}

/* Schedules a check of the subscriptions in TERRITORY, or of all subscriptions if it is 0. */
static void check_territory(struct kz_change_feed *feed, uint32_t territory)
{
    if (territory == 0) {
        feed->has_all_territories = true;
    } else {
        *mark_of(feed, territory) = 1;
    }
    if (!uv_is_active((uv_handle_t *)&feed->timer))
        (void)uv_timer_start(&feed->timer, on_timer, COLLECT_MS, 0);
}

void kz_change_feed_add_entry(struct kz_change_feed *feed, const struct kz_mirror_entry *entry)
{
    const struct kz_entry *fields = entry->entry;

    if (entry->result != KZ_RESULT_OK) return;
    if (fields->type == KZ_WISH) add_own_list(feed, entry);
    if (!feed->has_started) return;
    for (uint32_t i = 0; i < entry->step_count; i++)
        add_step(feed, &entry->steps[i]);
    switch (fields->type) {
    case KZ_PUBLISH:
    case KZ_MORNING: check_territory(feed, fields->clock.territory); break;
    case KZ_POLICY: check_territory(feed, fields->policy.territory); break;
    case KZ_KINDERGARTEN: check_territory(feed, fields->kindergarten.territory); break;
    case KZ_CALENDAR: check_territory(feed, 0); break;
    default: check_application(feed, kz_record_application(fields)); break;
    }
}

/* ---- Starting and closing ---- */

void kz_change_feed_start(struct kz_change_feed *feed)
{
    const struct kz_machine *machine = kz_mirror_machine(feed->mirror);
    struct kz_subscription *subscription = NULL;
    struct kz_situation situation;
    struct kz_queue_view queue;
    struct kz_error error;

    feed->has_started = true;
    for (uint32_t at = 0; (subscription = kz_subscription_store_next(feed->store, &at)) != NULL;) {
        if (subscription->notified.index == 0 &&
            kz_situation_read(machine, kz_machine_time(machine), subscription->application,
                              &situation)) {
            kz_notified_upgrade(&subscription->notified, &situation, subscription->sent_at);
            (void)kz_subscription_store_put_unsynced(feed->store, subscription, &error);
        }
        kz_dispatcher_check(feed->dispatcher, subscription);
    }
    for (uint32_t ordinal = 1; kz_machine_queue_at(machine, ordinal, &queue); ordinal++) {
        const struct kz_step *steps = NULL;
        uint32_t count = 0;
        if (!kz_mirror_steps(feed->mirror, queue.id, &steps, &count)) continue;
        for (uint32_t i = 0; i < count; i++)
            add_step(feed, &steps[i]);
    }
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

    kz_count_map_finish(&feed->territories);
    free(feed);
}

void kz_change_feed_close(struct kz_change_feed *feed)
{
    uv_close((uv_handle_t *)&feed->timer, on_closed);
}
