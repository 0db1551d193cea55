/* SPDX-License-Identifier: Apache-2.0 */
/* The benchmark `transfers`, which measures what the movers of one queue cost the state machine.
 * Every mover attends a random kindergarten and wishes for five others.
 *
 * 1. While the territory is halted, every mover replaces its wishes. No transfer removes a mover,
 *    so the graph has all the pairs and rings that random wishes can form. This is the most
 *    expensive case for a `wish`.
 * 2. The most wanted kindergarten closes and reopens.
 * 3. The halt ends, and all possible transfers begin. A day off then moves all their last days.
 * 4. All members but one of each exchange are confirmed, and all transfers lapse on one morning.
 *    The confirmed members return to the graph in that entry, and are matched again.
 *
 * For comparison, it also reports the longest step of the benchmark `morning`, which has no movers.
 */
#include "ops/bench/bench.h"
#include "ops/bench/city.h"
#include "ops/bench/clock.h"
#include "ops/bench/generators.h"
#include "ops/bench/report.h"

#define DAY_OFF     (CITY_MONDAY + 1)
#define LAPSED_HOUR (14 * 24 + 7) /* A morning after the last day of every transfer. */

static double milliseconds(uint64_t time_ns)
{
    return (double)time_ns / 1e6;
}

/* Applies ENTRY, and returns the time that it took. */
static uint64_t time_entry(struct city *city, struct kz_entry *entry)
{
    uint64_t begun_ns = clock_thread_ns();
    (void)city_append(city, entry);
    return clock_thread_ns() - begun_ns;
}

static void set_halted(struct city *city, enum kz_setting halted)
{
    struct kz_entry entry = city_policy(city);
    entry.policy.transfers = KZ_SETTING_ON;
    entry.policy.halted = (uint8_t)halted;
    (void)city_append(city, &entry);
}

/* Returns a `wish` for five distinct kindergartens, none of which is the one that the child
 * attends. */
static struct kz_entry random_wish(struct city *city, uint64_t application)
{
    struct kz_application_view view;
    struct kz_entry entry;
    (void)kz_machine_application(city->machine, application, &view);
    generate_entry(&city->random, KZ_WISH, &entry);
    entry.wish.application = application;

    for (uint32_t count = 0; count < KZ_WISHES_MAX;) {
        uint32_t wish = 1 + random_below(&city->random, city->kindergartens);
        bool is_new = wish != view.attends;
        for (uint32_t i = 0; i < count; i++)
            is_new = is_new && wish != entry.wish.kindergartens[i];
        if (is_new) entry.wish.kindergartens[count++] = wish;
    }
    return entry;
}

static void add_mover(struct city *city)
{
    struct kz_entry entry;
    generate_application(&city->random, CITY_TERRITORY, &entry);
    entry.application.birth_year = BENCH_FIRST_YEAR;
    entry.application.kind = KZ_ORDINARY;
    uint64_t application = city_append(city, &entry);

    generate_entry(&city->random, KZ_ATTEND, &entry);
    entry.attend = (struct kz_attend_fields){
        application, 1 + random_below(&city->random, city->kindergartens), .evidence = {1}};
    (void)city_append(city, &entry);
    entry = random_wish(city, application);
    (void)city_append(city, &entry);
}

/* The time of a `wish` includes the leader's question which entries are due after it. */
static void report_wishes(struct city *city, uint64_t movers, json_t *report)
{
    uint64_t total_ns = 0;
    uint64_t longest_ns = 0;
    for (uint64_t n = 0; (n = kz_machine_next_application(city->machine, n)) != 0;) {
        struct kz_entry entry = random_wish(city, n);
        uint64_t time_ns = time_entry(city, &entry) + city_apply_due(city).finding_ns;
        total_ns += time_ns;
        if (time_ns > longest_ns) longest_ns = time_ns;
    }
    report_number(report, "wish_mean_ms", milliseconds(total_ns) / (double)movers);
    report_number(report, "wish_longest_ms", milliseconds(longest_ns));
}

static void report_closure(struct city *city, json_t *report)
{
    uint32_t most_wanted = 1;
    uint32_t most = 0;
    for (uint32_t number = 1; number <= city->kindergartens; number++) {
        uint32_t count =
            kz_machine_children(city->machine, number, KZ_CHILDREN_WISHING, 0, NULL, 0);
        if (count > most) most_wanted = number;
        if (count > most) most = count;
    }
    struct kz_entry entry = {KZ_KINDERGARTEN,
                             .kindergarten = {most_wanted, CITY_TERRITORY, {"Balapan", 7}, false}};
    report_number(report, "closure_ms", milliseconds(time_entry(city, &entry)));
    entry.kindergarten.open = true;
    (void)city_append(city, &entry);
}

static void confirm_partners(struct city *city)
{
    struct kz_transfer_fields members;
    for (uint64_t n = 0; (n = kz_machine_next_application(city->machine, n)) != 0;) {
        if (!kz_machine_transfer(city->machine, n, &members) || members.application == n) continue;
        struct kz_entry entry = {KZ_ENROL, .application_only = {n}};
        (void)city_append(city, &entry);
    }
}

static void report_transfers(struct city *city, json_t *report)
{
    set_halted(city, KZ_SETTING_OFF);
    struct city_costs costs = city_apply_due(city);
    report_count(report, "transfers", costs.transfers);
    report_number(report, "transfers_total_ms", milliseconds(costs.finding_ns + costs.applying_ns));
    report_number(report, "transfer_longest_ms", milliseconds(costs.longest_step_ns));

    struct kz_entry entry = {KZ_LOCAL_CALENDAR, .local_calendar = {CITY_TERRITORY, DAY_OFF, false}};
    report_number(report, "day_off_ms", milliseconds(time_entry(city, &entry)));
    confirm_partners(city);
    report_number(report, "lapse_ms",
                  milliseconds(city_advance(city, LAPSED_HOUR).longest_step_ns));
}

int bench_transfers(const struct bench_options *options)
{
    json_t *report = report_create("transfers");
    struct city *city = city_create(options);
    set_halted(city, KZ_SETTING_ON);
    for (uint64_t i = 0; i < options->movers; i++)
        add_mover(city);
    report_count(report, "movers", options->movers);
    report_wishes(city, options->movers, report);
    report_closure(city, report);
    report_transfers(city, report);
    city_destroy(city);

    city = city_create(options);
    report_number(report, "longest_step_without_movers_ms",
                  milliseconds(city_assign_places(city).longest_step_ns));
    city_destroy(city);
    return report_print(report);
}
