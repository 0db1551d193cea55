/* SPDX-License-Identifier: Apache-2.0 */
/* The clock entries, which the leader appends when they become due (R4):
 * - `publish` publishes a territory's free places in the evening (R22).
 * - `morning` enforces deadlines and makes the published places available (R23).
 * - `grant` offers a place to the next application in a queue (R25).
 * This file validates and executes them, and computes which of them are due. It also computes the
 * `transfer` entries that are due, which transfers.c validates and executes. */
#include "statemachine/rules/internal.h"

#define PUBLISH_GRACE_MINUTES 30 /* A `publish` is late after so many whole minutes (R62). */

/* The time to apply a clock entry grows with the number of place records in its territory. For each
 * so many of them, the entry counts once more against the capacity of kz_machine_due(). */
#define DAILY_WEIGHT_PLACES 4
#define GRANT_WEIGHT_PLACES 1024

/* The daily entries `publish` and `morning` are accepted only if their time has come (R22, R23). */
enum kz_result kz_validate_clock(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_territory *territory = kz_territory_at(machine, context->territory);
    const struct kz_entry *entry = context->entry;
    if (!kz_daily_is_due(territory, entry->type, entry->time, entry->clock.date))
        return KZ_RESULT_NOT_DUE;
    return KZ_RESULT_OK;
}

/* ---- The evening publication ---- */

/* A `publish` entry collects the free places that the territory's kindergartens have reported into
 * bulletins, one for each queue. It publishes nothing if the policy sets `halted` (R22). */
void kz_execute_publish(struct kz_machine *machine, const struct kz_rule_context *context)
{
    struct kz_territory *territory = kz_territory_at(machine, context->territory);

    kz_digest_touch(machine, KZ_OBJECT_TERRITORY, context->territory, &territory->marks);
    int32_t minutes;
    territory->last_publish =
        kz_date_at(context->entry->time, territory->utc_offset_minutes, &minutes);
    territory->is_publish_late = machine->rules >= KZ_RULES_WITH_PROTECTION &&
                                 !territory->is_evening_moved &&
                                 minutes > territory->policy.evening + PUBLISH_GRACE_MINUTES;
    territory->is_evening_moved = false;
    if (territory->policy.halted == KZ_SETTING_ON) return;
    for (uint32_t rank = 0; rank < territory->places.count; rank++)
        kz_bulletin_publish(machine, kz_slot_at(machine, &territory->places, rank), context);
}

/* ---- The morning ---- */

/* Returns the slot of the first record in SET, which is sorted by date, if its date is before DATE.
 * Otherwise returns KZ_NO_SLOT. */
static uint32_t first_before(const struct kz_machine *machine, const struct kz_ranked *set,
                             int32_t date)
{
    if (set->count == 0) return KZ_NO_SLOT;
    struct kz_rank_key first = kz_ranked_at(machine->ranks, set, 0);
    return first.applied_at < date ? first.slot : KZ_NO_SLOT;
}

/* Cancels the referrals (reserved places) and the transfers whose last day is before DATE (R23 a).
 * They are processed in order of that day, but the order does not affect the outcome. */
static void lapse_offers(struct kz_machine *machine, const struct kz_territory *territory,
                         int32_t date)
{
    uint32_t slot;
    while ((slot = first_before(machine, &territory->referrals, date)) != KZ_NO_SLOT)
        kz_lapse_referral(machine, slot, date);
    while ((slot = first_before(machine, &territory->transfers, date)) != KZ_NO_SLOT)
        kz_transfer_cancel(machine, kz_transfer_at(machine, slot)->members[0], KZ_CANCEL_LAPSED);
}

/* Ends the pauses whose last day is before DATE (R23 b), and then the rests whose end date has come
 * (R51). An application is paused for some days after its family has missed the deadline for
 * enrolling. A pause that began this morning has a later last day, so it continues. */
static void end_pauses_and_rests(struct kz_machine *machine, const struct kz_territory *territory,
                                 int32_t date)
{
    bool rests = territory->policy.by_wishes == KZ_SETTING_ON;
    uint32_t slot;
    while ((slot = first_before(machine, &territory->pauses, date)) != KZ_NO_SLOT)
        kz_application_enter(machine, slot, rests ? KZ_RESTING : KZ_WAITING);
    while ((slot = first_before(machine, &territory->rests, date + 1)) != KZ_NO_SLOT)
        kz_application_ready(machine, slot);
}

/* Ends the queue's bulletins whose priority period ended before DATE. During that period, only
 * called applications could claim a bulletin's places. The remaining places now become open to
 * anybody (R23 c). */
static void end_bulletins(struct kz_machine *machine, const struct kz_queue *queue, int32_t date)
{
    for (uint32_t rank = queue->bulletins.count; rank > 0; rank--) {
        uint32_t slot = kz_slot_at(machine, &queue->bulletins, rank - 1);
        const struct kz_bulletin *bulletin = kz_bulletin_at(machine, slot);
        if (bulletin->stage == KZ_PRIORITY && bulletin->last_day < date)
            kz_bulletin_end(machine, slot);
    }
}

/* Starts offering the places of the queue's bulletins (batches of places) that were published
 * before the time MORNING (R23 d). The places are reserved until LAST_DAY for the applications
 * whose turn comes. One offer is planned for each free place, oldest bulletin first, until there
 * are as many offers as waiting applications. A bulletin for which nobody can be called ends at
 * once, and is never held (R58). */
static void open_bulletins(struct kz_machine *machine, const struct kz_queue *queue,
                           int64_t morning, int32_t last_day)
{
    uint64_t callable = kz_waiting_count(queue); /* The most offers that can still be planned. */
    for (uint32_t left = queue->bulletins.count; left > 0; left--) {
        uint32_t slot = kz_slot_at(machine, &queue->bulletins, queue->bulletins.count - left);
        struct kz_bulletin *bulletin = kz_bulletin_at(machine, slot);
        if (bulletin->stage == KZ_PUBLISHED && bulletin->published_at < morning) {
            uint64_t calls = kz_min_u64(bulletin->free, callable);
            kz_bulletin_set_calls_due(machine, slot, (uint32_t)calls);
            bulletin->stage = KZ_PRIORITY;
            bulletin->last_day = last_day;
            callable -= calls;
            if (calls == 0 || !kz_turns_are_possible(machine, queue, bulletin))
                kz_bulletin_end(machine, slot);
        }
    }
}

/* Returns the last day on which a published batch of places is reserved for the applications whose
 * turn has come (R26). DATE is the day on which that period starts. */
static int32_t access_last_day(const struct kz_machine *machine,
                               const struct kz_territory *territory, int32_t date)
{
    const struct kz_policy_fields *policy = &territory->policy;
    if (policy->access_unit == KZ_CALENDAR_DAYS) return date + policy->access_days - 1;
    return kz_calendar_working_day(machine, territory, date, policy->access_days);
}

/* A `morning` entry starts the day in a territory (R23). It ends everything that has expired, and
 * then starts offering the places that were published the evening before. */
void kz_execute_morning(struct kz_machine *machine, const struct kz_rule_context *context)
{
    int32_t date = context->entry->clock.date;
    struct kz_territory *territory = kz_territory_at(machine, context->territory);
    const struct kz_policy_fields *policy = &territory->policy;

    kz_digest_touch(machine, KZ_OBJECT_TERRITORY, context->territory, &territory->marks);
    territory->is_morning_lost = kz_last_days_skip_outage(machine, territory, context->entry->time);
    territory->last_morning = date;
    lapse_offers(machine, territory, date);
    end_pauses_and_rests(machine, territory, date);
    if (territory->bulletins.count == 0) return;

    int64_t morning = kz_local_instant(date, policy->morning, territory->utc_offset_minutes);
    int32_t last_day = access_last_day(machine, territory, date);
    uint32_t slot;
    for (uint32_t i = 0; (slot = kz_queue_in_order(machine, territory->number, i)) != KZ_NO_SLOT;
         i++) {
        const struct kz_queue *queue = kz_queue_at(machine, slot);
        end_bulletins(machine, queue, date);
        open_bulletins(machine, queue, morning, last_day);
    }
}

/* ---- Grants ---- */

/* A `grant` entry offers a place to an application (R25). The entry names the application and a
 * bulletin (a published batch of places). It is valid only if it is that application's turn, and
 * that bulletin is the one currently being offered. */
enum kz_result kz_validate_grant(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    struct kz_turns turns;

    if (!kz_turns_begin(&turns, machine, kz_queue_at(machine, application->queue)))
        return KZ_RESULT_NOT_DUE;
    if (kz_turns_bulletin(&turns) != context->entry->grant.bulletin) return KZ_RESULT_NOT_DUE;
    if (!kz_turns_next(&turns, &context->turn) || context->turn.application != context->application)
        return KZ_RESULT_NOT_NEXT;
    return KZ_RESULT_OK;
}

void kz_execute_grant(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    struct kz_queue *queue = kz_queue_at(machine, application->queue);
    const struct kz_turn *turn = &context->turn;
    uint32_t twins[KZ_TWINS_MAX];
    unsigned count = kz_preferences_twins(machine, context->application, twins);
    if ((application->flags & KZ_FLAG_OWED) != 0) count = 0;

    if (turn->cycle != queue->cycle)
        kz_digest_touch(machine, KZ_OBJECT_QUEUE, application->queue, &queue->marks);
    kz_queue_will_reorder(machine, application->queue);
    queue->cycle = turn->cycle;
    if (turn->bulletin != KZ_NO_SLOT)
        kz_bulletin_set_calls_due(machine, turn->bulletin,
                                  kz_bulletin_at(machine, turn->bulletin)->calls_due - 1);
    if (turn->place != KZ_NO_SLOT)
        kz_claim_take(machine, context, turn->place, turn->share);
    else
        kz_application_move(
            machine, context->application,
            (struct kz_transition){KZ_CALLED, .held = turn->bulletin, .since = context->index});
    for (unsigned i = 0; i < count; i++) {
        if (kz_application_at(machine, twins[i])->state == KZ_WAITING)
            kz_application_owe(machine, twins[i]);
    }
}

/* ---- Computing the entries that are due ---- */

/* Returns the time for a new entry: NOW, or the last entry's time if that is later (R1). */
static int64_t stamp(const struct kz_machine *machine, int64_t now)
{
    return now > machine->time ? now : machine->time;
}

/* Writes the territory's `morning` and `publish` entries that are due at TIME to OUT_ENTRIES, and
 * returns their count. Both can be due at once if the cluster had no leader for hours. In that case
 * `morning` comes first, because it frees places that `publish` must include. */
static uint32_t due_in_territory(const struct kz_territory *territory, int64_t time,
                                 struct kz_entry *out_entries, uint32_t capacity)
{
    int32_t date = kz_local_date(time, territory->utc_offset_minutes);
    struct kz_clock_fields fields = {territory->number, date};
    uint32_t count = 0;
    if (date < KZ_DATE_MIN || date > KZ_DATE_MAX) return 0;

    if (count < capacity && kz_daily_is_due(territory, KZ_MORNING, time, date))
        out_entries[count++] = (struct kz_entry){KZ_MORNING, .time = time, .clock = fields};
    if (count < capacity && kz_daily_is_due(territory, KZ_PUBLISH, time, date))
        out_entries[count++] = (struct kz_entry){KZ_PUBLISH, .time = time, .clock = fields};
    return count;
}

/* Does the same for all territories, in order of number. */
static uint32_t due_daily(const struct kz_machine *machine, int64_t time,
                          struct kz_entry *out_entries, uint32_t capacity)
{
    struct kz_ranked_cursor cursor;
    struct kz_rank_key key;
    uint32_t count = 0;
    uint32_t used = 0;

    kz_ranked_begin(&cursor, &machine->territory_order, 0);
    while (used < capacity && kz_ranked_next(machine->ranks, &cursor, &key)) {
        const struct kz_territory *territory = kz_territory_at(machine, key.slot);
        uint32_t added = due_in_territory(territory, time, out_entries + count, capacity - count);
        count += added;
        used += added * (1 + territory->places.count / DAILY_WEIGHT_PLACES);
    }
    return count;
}

/* Writes up to CAPACITY `grant` entries (offers of a place) that are due in QUEUE to OUT_ENTRIES,
 * and returns their count. */
static uint32_t due_in_queue(const struct kz_machine *machine, const struct kz_queue *queue,
                             int64_t time, struct kz_entry *out_entries, uint32_t capacity)
{
    struct kz_turns turns;
    struct kz_turn turn;
    uint32_t count = 0;

    (void)kz_turns_begin(&turns, machine, queue);
    while (count < capacity) {
        uint64_t bulletin = kz_turns_bulletin(&turns);
        if (!kz_turns_next(&turns, &turn)) break;
        uint64_t number = kz_application_at(machine, turn.application)->number;
        out_entries[count++] =
            (struct kz_entry){KZ_GRANT, .time = time, .grant = {number, bulletin}};
    }
    return count;
}

/* A transfer changes which one is next, so only one is computed for each queue. */
static struct kz_entry due_transfer(const struct kz_machine *machine, const struct kz_queue *queue,
                                    int64_t time)
{
    struct kz_transfer transfer = kz_movers_due_transfer(machine, queue);
    return (struct kz_entry){KZ_TRANSFER, .time = time,
                             .transfer = kz_transfer_fields_of(machine, &transfer)};
}

uint32_t kz_machine_due(const struct kz_machine *machine, int64_t now, struct kz_entry *out_entries,
                        uint32_t capacity)
{
    int64_t time = stamp(machine, now);
    uint32_t count = 0;
    if (kz_machine_next_due(machine, time) == time)
        count = due_daily(machine, time, out_entries, capacity);
    if (count > 0) return count;

    uint32_t used = 0;
    for (uint32_t rank = 0; rank < machine->calling.count && used < capacity; rank++) {
        const struct kz_queue *queue =
            kz_queue_at(machine, kz_slot_at(machine, &machine->calling, rank));
        uint32_t weight =
            1 + kz_territory_at(machine, queue->territory)->places.count / GRANT_WEIGHT_PLACES;
        uint32_t added = due_in_queue(machine, queue, time, out_entries + count,
                                      (capacity - used - 1) / weight + 1);
        count += added;
        used += added * weight;
    }
    for (uint32_t rank = 0; rank < machine->transferring.count && used + rank < capacity; rank++) {
        uint32_t slot = kz_slot_at(machine, &machine->transferring, rank);
        out_entries[count++] = due_transfer(machine, kz_queue_at(machine, slot), time);
    }
    return count;
}

/* Returns the queue at RANK among the queues of TERRITORY in SET, or NULL after the last one. */
static const struct kz_queue *queue_in(const struct kz_machine *machine,
                                       const struct kz_ranked *set, uint32_t territory,
                                       uint32_t rank)
{
    struct kz_rank_key key = {territory, 0, 0};
    uint32_t first = kz_ranked_rank(machine->ranks, set, key);

    if (kz_ranked_read(machine->ranks, set, first + rank, &key, 1) == 0) return NULL;
    const struct kz_queue *queue = kz_queue_at(machine, key.slot);
    return queue->id.territory == territory ? queue : NULL;
}

uint32_t kz_machine_due_in(const struct kz_machine *machine, uint32_t territory, int64_t now,
                           struct kz_entry *out_entries, uint32_t capacity)
{
    int64_t time = stamp(machine, now);
    uint32_t slot = kz_territory_find(machine, territory);
    if (slot == KZ_NO_SLOT) return 0;

    uint32_t count = due_in_territory(kz_territory_at(machine, slot), time, out_entries, capacity);
    if (count > 0) return count;

    for (uint32_t rank = 0; count < capacity; rank++) {
        const struct kz_queue *queue = queue_in(machine, &machine->calling, territory, rank);
        if (queue == NULL) break;
        count += due_in_queue(machine, queue, time, out_entries + count, capacity - count);
    }
    for (uint32_t rank = 0; count < capacity; rank++) {
        const struct kz_queue *queue = queue_in(machine, &machine->transferring, territory, rank);
        if (queue == NULL) break;
        out_entries[count++] = due_transfer(machine, queue, time);
    }
    return count;
}

bool kz_machine_is_calling(const struct kz_machine *machine)
{
    return machine->calling.count > 0 || machine->transferring.count > 0;
}

/* Returns the date of the next daily entry at TIME, if the last one had LAST_DATE. */
static int32_t next_date(const struct kz_territory *territory, int64_t time, int32_t last_date)
{
    int32_t date = kz_local_date(time, territory->utc_offset_minutes);
    if (last_date != KZ_DATE_NEVER && date <= last_date) date = last_date + 1;
    return date < KZ_DATE_MIN ? KZ_DATE_MIN : date;
}

struct kz_hours kz_machine_next_hours(const struct kz_machine *machine, uint32_t number,
                                      int64_t now)
{
    const struct kz_territory *territory =
        kz_territory_at(machine, kz_territory_find(machine, number));
    int32_t offset = territory->utc_offset_minutes;

    return (struct kz_hours){
        .morning = kz_local_instant(next_date(territory, now, territory->last_morning),
                                    territory->policy.morning, offset),
        .evening = kz_local_instant(next_date(territory, now, territory->last_publish),
                                    territory->policy.evening, offset),
    };
}

/* Returns the earliest time, not before TIME, at which a daily entry (`publish` or `morning`) is
 * due. The entry becomes due at MINUTES after local midnight, on any date after LAST_DATE. Returns
 * INT64_MAX if the date would be out of range. */
static int64_t next_instant(const struct kz_territory *territory, int64_t time, int32_t minutes,
                            int32_t last_date)
{
    int32_t date = next_date(territory, time, last_date);
    if (date > KZ_DATE_MAX) return INT64_MAX;

    int64_t instant = kz_local_instant(date, minutes, territory->utc_offset_minutes);
    return instant > time ? instant : time;
}

static int64_t next_daily(const struct kz_territory *territory, int64_t time)
{
    const struct kz_policy_fields *policy = &territory->policy;
    int64_t evening = next_instant(territory, time, policy->evening, territory->last_publish);
    int64_t morning = next_instant(territory, time, policy->morning, territory->last_morning);
    return evening < morning ? evening : morning;
}

int64_t kz_machine_next_due_in(const struct kz_machine *machine, uint32_t territory, int64_t now)
{
    uint32_t slot = kz_territory_find(machine, territory);
    if (slot == KZ_NO_SLOT) return INT64_MAX;
    return next_daily(kz_territory_at(machine, slot), stamp(machine, now));
}

int64_t kz_machine_next_due(const struct kz_machine *machine, int64_t now)
{
    struct kz_query_cache *cache = machine->cache;
    int64_t time = stamp(machine, now);
    if (time >= cache->quiet_from && time < cache->quiet_until) return cache->quiet_until;

    int64_t next = INT64_MAX;
    for (uint32_t slot = 0; slot < machine->territories.used && next > time; slot++) {
        int64_t instant = next_daily(kz_territory_at(machine, slot), time);
        if (instant < next) next = instant;
    }
    cache->quiet_from = time;
    cache->quiet_until = next;
    return next;
}
