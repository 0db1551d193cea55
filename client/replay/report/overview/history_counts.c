/* SPDX-License-Identifier: Apache-2.0 */
/* Computes an overview's figures from the queue change index, one queue after another. For each
 * queue it counts the steps, then the place rows, and then the applications that remain. */
#include "client/replay/history/classifier.h"
#include "client/replay/history/wish_and_place_rows.h"
#include "client/replay/report/overview/figures.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"

#define GROUPS 4 /* Each child is in one territory, category, queue and district. */

static uint32_t slot_of(const struct kz_overview *overview, int32_t date)
{
    uint32_t slot = KZ_OVERVIEW_MONTHS;
    while (date < overview->months[slot].first_date)
        slot--;
    return slot;
}

static struct kz_overview_child describe(const struct kz_overview *overview,
                                         const struct kz_queue_member *member)
{
    struct kz_overview_child child = {.district = overview->district_count - 1,
                                      .queue = (uint16_t)overview->queue,
                                      .category = member->category};
    if (member->wishes[0] != 0) {
        uint32_t place = kz_overview_find_kindergarten(overview, member->wishes[0]);
        child.district = overview->kindergartens[place].district;
    }
    return child;
}

static void find_groups(struct kz_overview *overview, struct kz_overview_child child,
                        struct kz_waiting_figures *out_groups[static GROUPS])
{
    out_groups[0] = &overview->waiting;
    out_groups[1] = &overview->categories[child.category];
    out_groups[2] = &overview->queues[child.queue]->waiting;
    out_groups[3] = &overview->districts[child.district].waiting;
}

/* ---- The steps ---- */

static void count_change(struct kz_overview *overview, const struct kz_queue_member *member,
                         uint32_t slot, int32_t change)
{
    struct kz_waiting_figures *groups[GROUPS];

    if (member->state != KZ_WAITING) return;
    find_groups(overview, describe(overview, member), groups);
    for (int i = 0; i < GROUPS; i++)
        groups[i]->changes[slot] += change;
}

static enum kz_referral_event referral_event_of(const struct kz_step *step)
{
    if (step->state_after == KZ_REFERRED) return KZ_REFERRAL_MADE;
    switch (step->type) {
    case KZ_ENROL: return KZ_REFERRAL_ENROLLED;
    case KZ_DECLINE: return KZ_REFERRAL_DECLINED;
    case KZ_MORNING: return KZ_REFERRAL_LAPSED;
    case KZ_CORRECT:
    case KZ_RECLASSIFY:
    case KZ_REVOKE: return KZ_REFERRAL_REVOKED;
    default: KZ_ASSERT(step->type == KZ_WITHDRAW); return KZ_REFERRAL_WITHDRAWN;
    }
}

/* Where there are sections, an `attend` after a `leave` moves a child that was recorded before. It
 * is no sign that the territory records the children that had their places already. */
static void note_attendance(struct kz_overview *overview, const struct kz_walked_step *walked)
{
    if (walked->step->type == KZ_LEAVE && overview->section_count > 0) walked->after->mark = 1;
    overview->has_attend_entry |= walked->step->type == KZ_ATTEND && walked->after->mark == 0;
}

static void count_event(struct kz_overview_month *month, const struct kz_step *step,
                        enum kz_operation operation)
{
    bool is_new = operation == KZ_OPERATION_ORDINARY && step->applied_at == step->time;

    month->applied += step->type == KZ_APPLICATION && is_new;
    month->imported += step->type == KZ_APPLICATION && !is_new;
    month->reinstated += step->type == KZ_REINSTATE;
    month->placed_outside += step->type == KZ_ATTEND;
    month->withdrawn += step->type == KZ_WITHDRAW && operation != KZ_OPERATION_MOVE;
    month->moved_out += step->type == KZ_WITHDRAW && operation == KZ_OPERATION_MOVE;
}

/* An application of an undone import counts in no month, as if it had never been entered. */
static void count_step(struct kz_overview *overview, const struct kz_change_index *changes,
                       const struct kz_walked_step *walked)
{
    const struct kz_step *step = walked->step;
    uint32_t slot = slot_of(overview, walked->date);
    struct kz_overview_month *month = &overview->months[slot];

    if (kz_classify_is_undone(changes, overview->index, step->application)) return;
    count_change(overview, &walked->before, slot, -1);
    count_change(overview, walked->after, slot, 1);
    note_attendance(overview, walked);
    if (slot == 0 || step->state_before == step->state_after) return;

    count_event(month, step, kz_classify_at(changes, overview->index, step));
    if (step->state_before != KZ_REFERRED && step->state_after != KZ_REFERRED) return;

    enum kz_referral_event event = referral_event_of(step);
    uint32_t place = kz_overview_find_kindergarten(overview, walked->after->referred_to);
    month->referrals[event]++;
    overview->kindergartens[place].referrals[event]++;
}

/* ---- The places ---- */

static void note_free_places(struct kz_overview_cell *cell, bool has_any, int32_t date)
{
    if (!has_any) cell->free_since = 0;
    if (has_any && cell->free_since == 0) cell->free_since = date;
}

static void count_place_row(struct kz_overview *overview, const struct kz_place_row *row)
{
    uint32_t place = kz_overview_find_kindergarten(overview, row->kindergarten);
    struct kz_overview_kindergarten *kindergarten = &overview->kindergartens[place];
    struct kz_overview_cell *cells[2];
    uint32_t cell_count = kz_overview_find_cells(overview, overview->queues[overview->queue],
                                                 row->kindergarten, cells);
    uint32_t slot = slot_of(overview, row->date);

    if (cell_count > 1) {
        cells[0]->sections_with_places -= cells[1]->free_since != 0;
        cells[0]->sections_with_places += row->free > 0;
        note_free_places(cells[1], row->free > 0, row->date);
    }
    note_free_places(cells[0], row->free > 0 || cells[0]->sections_with_places > 0, row->date);
    if (row->reported != 0 && row->date > kindergarten->last_report)
        kindergarten->last_report = row->date;
    if (slot == 0) return;
    for (uint32_t i = 0; i < cell_count; i++)
        cells[i]->supply.reported += row->reported;
    overview->months[slot].reported += row->reported;
}

/* ---- The applications that remain ---- */

static void count_wishes(struct kz_overview *overview, const struct kz_queue_member *member)
{
    struct kz_overview_queue *queue = overview->queues[overview->queue];
    struct kz_overview_cell *cells[2];
    uint32_t places[KZ_WISHES_MAX];

    for (int i = 0; i < KZ_WISHES_MAX && member->wishes[i] != 0; i++) {
        places[i] = kz_overview_find_kindergarten(overview, member->wishes[i]);
        uint32_t district = overview->kindergartens[places[i]].district;
        bool is_new_kindergarten = true;
        bool is_new_district = true;
        for (int earlier = 0; earlier < i; earlier++) {
            is_new_kindergarten &= places[earlier] != places[i];
            is_new_district &= overview->kindergartens[places[earlier]].district != district;
        }
        for (uint32_t j = kz_overview_find_cells(overview, queue, member->wishes[i], cells);
             j-- > 0;) {
            cells[j]->supply.first += i == 0;
            cells[j]->supply.any += j > 0 || is_new_kindergarten;
        }
        queue->districts[district].first += i == 0;
        queue->districts[district].any += is_new_district;
    }
}

void kz_overview_remember_wait(struct kz_overview *overview, struct kz_overview_child child)
{
    while (overview->day_count <= child.days) {
        overview->first_child = kz_alloc_reserve(overview->first_child, overview->day_count,
                                                 &overview->day_capacity, sizeof(uint32_t));
        overview->first_child[overview->day_count++] = 0;
    }
    overview->children = kz_alloc_reserve(overview->children, overview->child_count,
                                          &overview->child_capacity, sizeof child);
    child.next = overview->first_child[child.days];
    overview->children[overview->child_count++] = child;
    overview->first_child[child.days] = overview->child_count;
}

/* A called child's place is still free. A referred child's place is neither free nor attended. */
static void count_holder(struct kz_overview *overview, const struct kz_queue_member *member)
{
    struct kz_overview_queue *queue = overview->queues[overview->queue];
    struct kz_overview_cell *cells[2];

    if (member->state != KZ_REFERRED && member->state != KZ_CALLED) return;
    uint32_t number = member->state == KZ_REFERRED ? member->referred_to : member->wishes[0];
    if (number == 0) {
        queue->supply.called++;
        return;
    }
    for (uint32_t i = kz_overview_find_cells(overview, queue, number, cells); i-- > 0;) {
        cells[i]->expected += member->state == KZ_REFERRED;
        cells[i]->supply.called += member->state == KZ_CALLED;
    }
}

static void count_member(struct kz_overview *overview, const struct kz_queue_member *member)
{
    struct kz_waiting_figures *groups[GROUPS];
    int32_t minutes = 0;

    if (member->state == KZ_NOT_HERE) return;
    overview->states[member->state]++;
    count_holder(overview, member);
    if (member->state != KZ_WAITING) return;

    struct kz_overview_child child = describe(overview, member);
    int32_t date = kz_date_at(member->applied_at, overview->utc_offset_minutes, &minutes);
    int bucket = KZ_OVERVIEW_WAITS - 1;
    while (bucket > 0 && date > overview->wait_dates[bucket])
        bucket--;
    find_groups(overview, child, groups);
    for (int i = 0; i < GROUPS; i++) {
        groups[i]->count++;
        groups[i]->categories[child.category]++;
        groups[i]->without_wishes += member->wishes[0] == 0;
        groups[i]->waits[bucket]++;
    }
    overview->queues[child.queue]->districts[child.district].waiting++;
    count_wishes(overview, member);

    int32_t days = overview->date - date;
    if (days < 0) days = 0; /* The UTC offset may have changed. */
    child.days = (uint16_t)(days < KZ_OVERVIEW_DAYS ? days : KZ_OVERVIEW_DAYS - 1);
    kz_overview_remember_wait(overview, child);
}

/* Takes the children from their lists in the order of their waiting times, and so finds the middle
 * of each group. */
bool kz_overview_find_medians(struct kz_overview *overview, uint32_t *budget)
{
    struct kz_waiting_figures *groups[GROUPS];

    for (; overview->median_day < overview->day_count; overview->median_day++) {
        for (uint32_t *head = &overview->first_child[overview->median_day]; *head != 0; --*budget) {
            if (*budget == 0) return false;
            struct kz_overview_child child = overview->children[*head - 1];
            find_groups(overview, child, groups);
            for (int i = 0; i < GROUPS; i++)
                if (++groups[i]->ranked == (groups[i]->count + 1) / 2)
                    groups[i]->median_days = child.days;
            *head = child.next;
        }
    }
    KZ_ASSERT(overview->waiting.ranked == overview->waiting.count);
    return true;
}

/* ---- The totals ---- */

void kz_overview_add_supply(struct kz_supply_figures *sum, const struct kz_supply_figures *part)
{
    sum->first += part->first;
    sum->any += part->any;
    sum->called += part->called;
    sum->free += part->free;
    sum->open += part->open;
    sum->reported += part->reported > 0 ? part->reported : 0;
    sum->capacity += part->capacity;
    sum->attending += part->attending;
    sum->unreported += part->unreported;
}

/* Returns false if most of the children of KINDERGARTEN are probably not in the ledger. Otherwise
 * a town that records only its new enrolments would seem to have nearly empty kindergartens. */
static bool is_attendance_known(const struct kz_overview *overview,
                                const struct kz_overview_kindergarten *kindergarten)
{
    return overview->has_attend_entry && kindergarten->capacity > 0 &&
           2 * kindergarten->attending >= kindergarten->capacity;
}

static int64_t room_of(const struct kz_overview_cell *cell)
{
    return cell->supply.capacity - cell->supply.attending - cell->expected - cell->supply.free;
}

/* Compares one capacity in QUEUE with the children and the free places of that kindergarten. */
static void count_room(struct kz_overview *overview, struct kz_overview_queue *queue,
                       uint32_t place)
{
    struct kz_overview_kindergarten *kindergarten = &overview->kindergartens[place];
    struct kz_overview_cell *cell = &queue->cells[place];
    uint8_t kind = queue->id.kind;
    int64_t room = room_of(cell);

    if (room > 0 && is_attendance_known(overview, kindergarten)) cell->supply.unreported = room;
    if (room >= 0) return;
    kindergarten->mixed_room[kind] += room;
    if (cell->supply.capacity == 0 && !kindergarten->has_mixed_group[kind])
        kindergarten->has_unknown_capacity = true;
}

/* Divides each kindergarten's unreported room in QUEUE among those of its sections that have room.
 * A section's own room can be greater, while its children are still recorded in another one. */
static void divide_room(const struct kz_overview *overview, struct kz_overview_queue *queue)
{
    int64_t *divided = kz_alloc_zeroed((overview->kindergarten_count + 1) * sizeof *divided);

    for (uint32_t i = 0; i < overview->section_count; i++) {
        uint32_t place = overview->sections[i].place;
        int64_t left = queue->cells[place].supply.unreported - divided[place];
        int64_t room = room_of(&queue->sections[i]);
        if (room <= 0) continue;
        queue->sections[i].supply.unreported = room < left ? room : left;
        divided[place] += queue->sections[i].supply.unreported;
    }
    free(divided);
}

static void sum_queue(struct kz_overview *overview, struct kz_overview_queue *queue)
{
    for (uint32_t place = 0; place < overview->kindergarten_count; place++) {
        count_room(overview, queue, place);
        kz_overview_add_supply(&queue->supply, &queue->cells[place].supply);
    }
    divide_room(overview, queue);
    KZ_ASSERT(queue->supply.first == queue->waiting.count - queue->waiting.without_wishes);
    queue->supply.any = queue->supply.first;
    kz_overview_add_supply(&overview->supply, &queue->supply);
}

static void sum_kindergartens(struct kz_overview *overview)
{
    for (uint32_t place = 0; place < overview->kindergarten_count; place++) {
        struct kz_overview_kindergarten *one = &overview->kindergartens[place];
        bool is_known = is_attendance_known(overview, one);
        for (unsigned kind = 0; kind < KZ_KIND_END && is_known; kind++)
            one->mixed_unreported += one->mixed_room[kind] > 0 ? one->mixed_room[kind] : 0;
        overview->supply.capacity += one->mixed_capacity;
        overview->supply.unreported += one->mixed_unreported;
        overview->room_unknown += one->is_open && (one->has_unknown_capacity || !is_known);
        for (unsigned i = 0; i < KZ_REFERRAL_EVENT_END; i++)
            overview->referrals[i] += one->referrals[i];
    }
}

/* ---- The progress ---- */

/* Counts up to *BUDGET rows and applications of the current queue, and subtracts their number.
 * Returns true when the queue is complete. */
static bool advance_queue(struct kz_overview *overview, const struct kz_change_index *changes,
                          uint32_t *budget)
{
    struct kz_overview_queue *queue = overview->queues[overview->queue];
    struct kz_queue_walk *walk = &overview->walk;
    struct kz_walked_step walked;
    struct kz_place_row row;

    if (queue->districts == NULL) {
        queue->districts = kz_alloc_zeroed(overview->district_count * sizeof *queue->districts);
        *walk = (struct kz_queue_walk){.queue = queue->id, .to = overview->index};
        overview->place_row_count = 0;
        overview->member_count = 0;
    }
    for (; *budget > 0 && kz_queue_walk_next(walk, changes, &walked); --*budget)
        count_step(overview, changes, &walked);
    for (; *budget > 0 &&
           kz_index_rows_place_at(changes, queue->id, overview->place_row_count, walk->to, &row);
         --*budget, overview->place_row_count++)
        count_place_row(overview, &row);
    for (; *budget > 0 && overview->member_count < walk->member_count; --*budget)
        count_member(overview, &walk->members[overview->member_count++]);
    if (*budget == 0) return false;
    kz_queue_walk_finish(walk);
    return true;
}

bool kz_overview_count_history(struct kz_overview *overview, const struct kz_change_index *changes,
                               uint32_t *budget)
{
    KZ_ASSERT(overview->queue < KZ_OVERVIEW_QUEUES);
    for (; overview->queue < KZ_OVERVIEW_QUEUES; overview->queue++)
        if (overview->queues[overview->queue] != NULL && !advance_queue(overview, changes, budget))
            return false;
    for (uint32_t i = 0; i < KZ_OVERVIEW_QUEUES; i++)
        if (overview->queues[i] != NULL) sum_queue(overview, overview->queues[i]);
    sum_kindergartens(overview);
    return true;
}

bool kz_overview_advance(struct kz_overview *overview, const struct kz_change_index *changes,
                         uint32_t row_count_max)
{
    KZ_ASSERT(row_count_max > 0);
    if (overview->queue < KZ_OVERVIEW_QUEUES &&
        !kz_overview_count_history(overview, changes, &row_count_max))
        return false;
    return kz_overview_find_medians(overview, &row_count_max);
}
