/* SPDX-License-Identifier: Apache-2.0 */
/* Visits arrive one at a time, at random from 08:00 to 20:00 on working days. For every 450 waiting
 * children, a day has about two applications, two reported places and one visit to a clerk. On each
 * day, half of the families with an offer respond, so some offers lapse. The number of waiting
 * children stays about the same. */
#include "ops/bench/generator/daily_work.h"

#include "ops/bench/generators.h"
#include "statemachine/base/infallible_allocation.h"

#include <math.h>

#define HOUR_MS            INT64_C(3600000)
#define DAY_MS             (24 * HOUR_MS)
#define OPENING_MS         (3 * HOUR_MS) /* This is 08:00 in Kazakhstan. */
#define OPEN_MS            (12 * HOUR_MS)
#define CHILDREN_PER_VISIT 90.0
#define AGES               5

struct application_list {
    uint64_t *numbers;
    uint32_t count;
    uint32_t capacity;
};

struct daily_work {
    struct generated_ledger *ledger;
    struct generated_staff *staff;
    const struct kz_machine *machine;
    uint64_t random;
    uint64_t usual_waiting;
    int32_t date;
    struct application_list waiting;    /* The children who were waiting when the day began. */
    struct application_list responding; /* The families that will still respond today. */
};

static void push(struct application_list *list, uint64_t number)
{
    list->numbers = kz_alloc_reserve(list->numbers, list->count, &list->capacity, sizeof number);
    list->numbers[list->count++] = number;
}

/* Removes a random application from LIST, which must not be empty. */
static struct kz_application_view take(struct daily_work *work, struct application_list *list)
{
    struct kz_application_view child;
    uint64_t *number = &list->numbers[random_below(&work->random, list->count)];
    (void)kz_machine_application(work->machine, *number, &child);
    *number = list->numbers[--list->count];
    return child;
}

static bool is_one_in(struct daily_work *work, uint32_t count)
{
    return random_below(&work->random, count) == 0;
}

static void write_about(struct daily_work *work, uint32_t actor, enum kz_entry_type type,
                        uint64_t application)
{
    (void)staff_write(work->staff, actor,
                      &(struct kz_entry){.type = type, .application_only = {application}});
}

static void wish(struct daily_work *work, uint32_t actor, const struct kz_application_view *child)
{
    struct kz_entry entry = {.type = KZ_WISH, .wish = {.application = child->number}};
    uint32_t *wishes = entry.wish.kindergartens;
    for (unsigned drawn = 0; drawn < KZ_WISHES_MAX; drawn++) {
        uint32_t kindergarten = staff_kindergarten(work->staff, child->queue.territory);
        unsigned i = 0;
        while (wishes[i] != 0 && wishes[i] != kindergarten)
            i++;
        wishes[i] = kindergarten;
    }
    (void)staff_write(work->staff, actor, &entry);
}

/* Claims a place of the child's bulletin or, if it was not called, one that is open to all. */
static void claim(struct daily_work *work, const struct kz_application_view *child)
{
    struct kz_places_view places;
    uint64_t cursor = 0;
    while (kz_machine_next_places_for(work->machine, child->queue, &cursor, &places)) {
        if (places.reported || places.bulletin != child->bulletin) continue;
        struct kz_entry entry = {.type = KZ_CLAIM, .claim = {child->number, places.kindergarten}};
        (void)staff_write(work->staff, STAFF_PORTAL, &entry);
        return;
    }
}

/* Adds a family of the territory and the kind of QUEUE. It has wishes, or looks for open places. */
static void apply(struct daily_work *work, struct kz_queue_id queue)
{
    uint32_t year = 1970 + (uint32_t)work->date * 4 / 1461;
    queue.birth_year = (uint16_t)(year - 1 - random_below(&work->random, AGES));
    struct kz_entry entry = {
        .type = KZ_APPLICATION,
        .application = {queue.territory, queue.birth_year, queue.kind, .category = KZ_GENERAL}};
    random_bytes(&work->random, entry.application.child, KZ_ID_SIZE);
    const struct kz_application_view child = {
        .number = staff_write(work->staff, STAFF_PORTAL, &entry), .queue = queue};
    KZ_ASSERT(child.number > 0);
    if (is_one_in(work, 2))
        wish(work, STAFF_PORTAL, &child);
    else
        claim(work, &child);
}

static void report_place(struct daily_work *work, struct kz_queue_id queue)
{
    uint32_t kindergarten = staff_kindergarten(work->staff, queue.territory);
    struct kz_entry entry = {.type = KZ_VACANCY,
                             .places = {kindergarten, queue.birth_year, queue.kind, 1}};
    (void)staff_write(work->staff, staff_head(kindergarten), &entry);
}

static void serve_at_desk(struct daily_work *work, const struct kz_application_view *child)
{
    uint32_t clerk = staff_clerk(work->staff, child->queue.territory);
    uint32_t tenth = random_below(&work->random, 10);
    struct kz_entry entry = {.type = KZ_RECLASSIFY,
                             .reclassify = {child->number, .category = KZ_FIRST_PRIORITY}};
    if (tenth < 3) {
        write_about(work, clerk, KZ_WITHDRAW, child->number);
    } else if (tenth < 7 && child->category == KZ_GENERAL) {
        random_bytes(&work->random, entry.reclassify.evidence, KZ_ID_SIZE);
        (void)staff_write(work->staff, clerk, &entry);
    } else {
        wish(work, clerk, child);
    }
}

static void respond(struct daily_work *work)
{
    const struct kz_application_view child = take(work, &work->responding);
    if (child.state == KZ_CALLED)
        claim(work, &child);
    else if (is_one_in(work, 10))
        write_about(work, STAFF_PORTAL, KZ_DECLINE, child.number);
    else
        write_about(work, staff_head(child.kindergarten), KZ_ENROL, child.number);
}

/* A waiting child is drawn for every visit, so each territory gets its share of them. */
static void visit(struct daily_work *work)
{
    const struct kz_application_view child = take(work, &work->waiting);
    uint32_t applying_percent = kz_machine_waiting(work->machine) < work->usual_waiting ? 60 : 50;
    if (is_one_in(work, 5))
        serve_at_desk(work, &child);
    else if (random_below(&work->random, 100) < applying_percent)
        apply(work, child.queue);
    else
        report_place(work, child.queue);
}

static void list_children(struct daily_work *work)
{
    struct kz_application_view child = {0};
    work->waiting.count = work->responding.count = 0;
    while (kz_machine_application(
        work->machine, kz_machine_next_application(work->machine, child.number), &child)) {
        if (child.state == KZ_WAITING) push(&work->waiting, child.number);
        if ((child.state == KZ_CALLED || child.state == KZ_REFERRED) && is_one_in(work, 2))
            push(&work->responding, child.number);
    }
}

/* Returns a random number above 0 and up to 1. */
static double draw_fraction(struct daily_work *work)
{
    return (random_below(&work->random, UINT32_MAX) + 1.0) / UINT32_MAX;
}

static void run_day(struct daily_work *work)
{
    int64_t closing = leader_time(work->ledger) + OPEN_MS;
    list_children(work);
    double responses = work->responding.count;
    double events = responses + (double)work->usual_waiting / CHILDREN_PER_VISIT;
    while (work->waiting.count > 0) {
        double pause_ms = -log(draw_fraction(work)) * (double)OPEN_MS / events;
        int64_t time = leader_time(work->ledger) + (int64_t)pause_ms;
        if (time >= closing) return;
        leader_advance(work->ledger, time);
        if (draw_fraction(work) * events > responses)
            visit(work);
        else if (work->responding.count > 0)
            respond(work);
    }
}

void daily_work_run(struct generated_ledger *ledger, struct generated_staff *staff, uint32_t days)
{
    struct daily_work work = {.ledger = ledger,
                              .staff = staff,
                              .machine = leader_machine(ledger),
                              .random = 1,
                              .usual_waiting = kz_machine_waiting(leader_machine(ledger)),
                              .date = (int32_t)(leader_time(ledger) / DAY_MS)};
    for (uint32_t i = 0; i < days; i++) {
        leader_advance(ledger, ++work.date * DAY_MS + OPENING_MS);
        if (kz_machine_is_working_day(work.machine, 0, work.date)) run_day(&work);
    }
    free(work.waiting.numbers);
    free(work.responding.numbers);
}
