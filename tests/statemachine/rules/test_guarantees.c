/* SPDX-License-Identifier: Apache-2.0 */
/* A seeded property test of the two guarantees of version 7 of the rules (R58, R59):
 *
 * 1. If an application has to claim after an entry, that entry opened no place in its queue. The
 *    only exceptions are a bulletin's first `morning`, and the first `morning` after its last day.
 * 2. While places go by wishes and the ratio stays f:g, exactly f of any f+g consecutive contested
 *    grants of a queue go to `first_priority` applications.
 *
 * The families of one queue act at random, even while grants are due. The test reads applications
 * and places through the public queries after each entry, and derives everything else itself. */
#include "tests/statemachine/base/testing.h"

#include "tests/statemachine/containers/support.h"
#include "tests/statemachine/rules/town.h"

#define SEEDS         12
#define DAYS          60
#define FAMILIES_MAX  20
#define KINDERGARTENS 2
#define BULLETINS_MAX 16

struct bulletin {
    struct kz_bulletin_view view;
    uint32_t free[KINDERGARTENS + 1]; /* Indexed by the kindergarten's number. */
};

struct snapshot {
    struct kz_application_view families[FAMILIES_MAX]; /* The number is 0 before one applies. */
    struct bulletin bulletins[BULLETINS_MAX];          /* The first one holds the open places. */
    uint32_t bulletin_count;
};

struct tally {
    uint32_t given_up; /* A bulletin lost its last grant early, while somebody had to claim. */
    uint32_t opened_on_time;
    uint32_t opened_without_claimers;
    uint32_t opened_early; /* These violate the first guarantee. */
    uint32_t uncontested;
    uint32_t windows;       /* The sequences of f+g contested grants. */
    uint32_t wrong_windows; /* These violate the second guarantee. */
};

struct run {
    struct town town;
    uint64_t random;
    struct kz_policy_fields policy;
    uint32_t family_count;
    uint64_t numbers[FAMILIES_MAX]; /* The latest application of each family. */
    struct snapshot now;
    int32_t contested;
    uint32_t winners; /* One bit for each recent contested grant, set for `first_priority`. */
    struct tally *tally;
};

/* ---- Observing ---- */

static uint32_t find_bulletin(const struct snapshot *snapshot, uint64_t index)
{
    uint32_t i = 0;
    while (snapshot->bulletins[i].view.index != index)
        assert_true(++i < snapshot->bulletin_count);
    return i;
}

static struct snapshot take_snapshot(const struct run *run)
{
    const struct kz_machine *machine = run->town.machine;
    struct snapshot snapshot = {.bulletin_count = 1};
    struct kz_bulletin_view bulletin;
    struct kz_places_view places;

    for (uint32_t i = 0; i < run->family_count; i++) {
        if (run->numbers[i] != 0)
            assert_true(kz_machine_application(machine, run->numbers[i], &snapshot.families[i]));
    }
    for (uint64_t cursor = 0; kz_machine_next_bulletin(machine, 1, &cursor, &bulletin);) {
        assert_true(snapshot.bulletin_count < BULLETINS_MAX);
        snapshot.bulletins[snapshot.bulletin_count++].view = bulletin;
    }
    for (uint64_t cursor = 0; kz_machine_next_places(machine, 1, &cursor, &places);) {
        struct bulletin *owner = &snapshot.bulletins[find_bulletin(&snapshot, places.bulletin)];
        if (!places.reported) owner->free[places.kindergarten] = places.free_places;
    }
    return snapshot;
}

static bool is_in(const struct kz_application_view *family, uint8_t state)
{
    return family->number != 0 && family->state == state;
}

/* ---- The first guarantee ---- */

static bool anybody_has_to_claim(const struct run *run)
{
    for (uint32_t i = 0; i < run->family_count; i++) {
        const struct kz_application_view *family = &run->now.families[i];
        bool is_placed = run->policy.by_wishes == KZ_SETTING_ON && family->wishes[0] != 0;
        if (is_in(family, KZ_CALLED) || (is_in(family, KZ_WAITING) && !is_placed)) return true;
    }
    return false;
}

/* Returns how many places the last entry opened in KINDERGARTEN. It may also have taken one. */
static uint32_t count_opened(const struct run *run, const struct snapshot *before,
                             uint32_t kindergarten)
{
    uint32_t count = run->now.bulletins[0].free[kindergarten];
    for (uint32_t i = 0; i < run->family_count; i++) {
        const struct kz_application_view *family = &run->now.families[i];
        count += family->referral == kz_machine_applied(run->town.machine) && !family->by_grant &&
                 family->kindergarten == kindergarten;
    }
    assert_true(count >= before->bulletins[0].free[kindergarten]);
    return count - before->bulletins[0].free[kindergarten];
}

/* Returns how many places of KINDERGARTEN the `morning` of DATE opened under the two exceptions. */
static uint32_t count_excepted(const struct run *run, const struct snapshot *before, int32_t date,
                               uint32_t kindergarten)
{
    uint32_t count = 0;
    for (uint32_t i = 1; i < before->bulletin_count; i++) {
        const struct kz_bulletin_view *view = &before->bulletins[i].view;
        bool has_ended = true;
        for (uint32_t j = 1; j < run->now.bulletin_count; j++)
            has_ended = has_ended && run->now.bulletins[j].view.index != view->index;
        if (has_ended && (!view->in_priority || view->last_day < date))
            count += before->bulletins[i].free[kindergarten];
    }
    return count;
}

static bool gave_up_last_grant(const struct run *run, const struct snapshot *before)
{
    for (uint32_t i = 0; i < run->family_count; i++) {
        const struct kz_application_view *was = &before->families[i];
        const struct kz_application_view *now = &run->now.families[i];
        if (!is_in(was, KZ_CALLED) || is_in(now, KZ_CALLED) || now->by_grant) continue;
        const struct bulletin *bulletin = &before->bulletins[find_bulletin(before, was->bulletin)];
        return bulletin->view.grants == 1 && bulletin->view.calls_due == 0;
    }
    return false;
}

static void check_openings(struct run *run, const struct snapshot *before,
                           const struct kz_entry *entry)
{
    bool is_morning = entry->type == KZ_MORNING;
    bool has_claimers = anybody_has_to_claim(run);

    run->tally->given_up += has_claimers && !is_morning && gave_up_last_grant(run, before);
    for (uint32_t kindergarten = 1; kindergarten <= KINDERGARTENS; kindergarten++) {
        uint32_t opened = count_opened(run, before, kindergarten);
        if (opened == 0) continue;
        if (is_morning && opened == count_excepted(run, before, entry->clock.date, kindergarten))
            run->tally->opened_on_time++;
        else if (has_claimers)
            run->tally->opened_early++;
        else
            run->tally->opened_without_claimers++;
    }
}

/* ---- The second guarantee ---- */

/* Returns true if R7 considers FAMILY for the places of BULLETIN (R25b, R25c). */
static bool is_considered(const struct kz_application_view *family, const struct bulletin *bulletin)
{
    if (!is_in(family, KZ_WAITING)) return false;
    for (int i = 0; i < KZ_WISHES_MAX; i++) {
        if (bulletin->free[family->wishes[i]] > 0) return true;
    }
    return family->wishes[0] == 0 && bulletin->view.index != 0;
}

static void check_ratio(struct run *run, const struct snapshot *before,
                        const struct kz_entry *entry)
{
    const struct bulletin *bulletin =
        &before->bulletins[find_bulletin(before, entry->grant.bulletin)];
    int32_t length = run->policy.first_priority + run->policy.general;
    unsigned sets = 0;
    bool is_privileged = false;

    for (uint32_t i = 0; i < run->family_count; i++) {
        const struct kz_application_view *family = &before->families[i];
        if (!is_considered(family, bulletin)) continue;
        sets |= 1U << (family->owed ? KZ_OWED : family->category);
        if (family->number == entry->grant.application)
            is_privileged = family->category == KZ_FIRST_PRIORITY;
    }
    if (sets != (1U << KZ_FIRST_PRIORITY | 1U << KZ_GENERAL)) {
        run->tally->uncontested++;
        return;
    }
    run->winners = (run->winners << 1 | is_privileged) & ((1U << length) - 1);
    if (++run->contested < length) return;
    run->tally->windows++;
    run->tally->wrong_windows += __builtin_popcount(run->winners) != run->policy.first_priority;
}

/* ---- Generating histories ---- */

/* Checks both guarantees for ENTRY, which has just been applied. */
static void check(struct run *run, const struct kz_entry *entry)
{
    struct snapshot before = run->now;
    run->now = take_snapshot(run);
    check_openings(run, &before, entry);
    if (entry->type == KZ_GRANT && run->policy.by_wishes == KZ_SETTING_ON)
        check_ratio(run, &before, entry);
}

static struct kz_entry random_action(struct run *run, uint64_t number)
{
    static const enum kz_entry_type types[] = {
        KZ_REST,  KZ_POSTPONE, KZ_READY, KZ_READY,   KZ_READY, KZ_WISH,  KZ_WISH,   KZ_WISH,
        KZ_CLAIM, KZ_CLAIM,    KZ_CLAIM, KZ_DECLINE, KZ_ENROL, KZ_ENROL, KZ_REVOKE, KZ_WITHDRAW};
    static const uint32_t wishes[][KINDERGARTENS] = {{0}, {1}, {1}, {2}, {1, 2}, {2, 1}};
    enum kz_entry_type type = types[random_below(&run->random, COUNT_OF(types))];
    const uint32_t *list = wishes[random_below(&run->random, COUNT_OF(wishes))];
    uint32_t kindergarten = 1 + random_below(&run->random, KINDERGARTENS);
    int32_t until = (int32_t)(run->town.time / DAY + 1 + random_below(&run->random, 3));

    if (type == KZ_WISH) return (struct kz_entry){type, .wish = {number, {list[0], list[1]}}};
    if (type == KZ_CLAIM) return (struct kz_entry){type, .claim = {number, kindergarten}};
    if (type == KZ_POSTPONE) return (struct kz_entry){type, .postpone = {number, until}};
    return (struct kz_entry){type, .application_only = {number}};
}

/* Lets a random family act. A family without a live application applies. */
static void act(struct run *run)
{
    uint32_t i = random_below(&run->random, run->family_count);
    const struct kz_application_view *family = &run->now.families[i];
    struct kz_entry entry = town_entry(KZ_APPLICATION);

    if (family->number == 0 || is_in(family, KZ_ENROLLED) || is_in(family, KZ_WITHDRAWN)) {
        uint8_t category = random_below(&run->random, 5) < 2 ? KZ_FIRST_PRIORITY : KZ_GENERAL;
        if (random_below(&run->random, 20) == 0) category = KZ_OUT_OF_TURN;
        run->numbers[i] = town_application(&run->town, category);
    } else {
        entry = random_action(run, family->number);
        (void)town_apply(&run->town, entry);
    }
    check(run, &entry);
}

/* Applies one batch of the clock entries that are due. More may be due afterwards. */
static void lead(struct run *run)
{
    static struct kz_entry due[8];
    uint32_t capacity = 1 + random_below(&run->random, COUNT_OF(due));
    uint32_t count = kz_machine_due(run->town.machine, run->town.time, due, capacity);

    for (uint32_t i = 0; i < count; i++) {
        assert_int_equal(town_apply(&run->town, due[i]), KZ_RESULT_OK);
        check(run, &due[i]);
    }
}

static void play_day(struct run *run, int day)
{
    for (int hour = 0; hour < 24; hour++) {
        town_set_hour(&run->town, day, hour);
        lead(run);
        if (random_below(&run->random, FAMILIES_MAX) < run->family_count) act(run);
        if (random_below(&run->random, 40 * FAMILIES_MAX) >= run->family_count) continue;
        uint32_t kindergarten = 1 + random_below(&run->random, KINDERGARTENS);
        town_vacancy(&run->town, kindergarten, 1 + (int32_t)random_below(&run->random, 2));
        check(run, &(struct kz_entry){.type = KZ_VACANCY});
    }
}

static void play(uint32_t rules, bool by_wishes, uint32_t seed, struct tally *tally)
{
    static const uint8_t ratios[][2] = {{1, 3}, {1, 1}, {2, 3}, {3, 1}};
    static const uint32_t family_counts[] = {4, 12, FAMILIES_MAX};
    struct run run = {.town = town_create(), .random = seed, .tally = tally};
    struct kz_territory_fields territory;

    run.family_count = family_counts[seed % COUNT_OF(family_counts)];
    assert_true(kz_machine_territory(run.town.machine, 1, &territory, &run.policy));
    run.policy.first_priority = ratios[seed % COUNT_OF(ratios)][0];
    run.policy.general = ratios[seed % COUNT_OF(ratios)][1];
    run.policy.by_wishes = by_wishes ? KZ_SETTING_ON : KZ_SETTING_OFF;
    assert_int_equal(town_apply(&run.town, (struct kz_entry){KZ_VERSION_ENTRY, .version = {rules}}),
                     KZ_RESULT_OK);
    assert_int_equal(town_apply(&run.town, (struct kz_entry){KZ_POLICY, .policy = run.policy}),
                     KZ_RESULT_OK);
    run.now = take_snapshot(&run);
    for (int day = 1; day <= DAYS; day++)
        play_day(&run, day);
    town_destroy(&run.town);
}

static struct tally play_all(uint32_t rules, bool by_wishes)
{
    struct tally tally = {0};
    for (uint32_t seed = 0; seed < SEEDS; seed++)
        play(rules, by_wishes, seed, &tally);
    print_message("Last grants given up: %u. Openings: %u on time, %u without claimers, %u early. "
                  "Uncontested grants: %u. Wrong windows: %u of %u.\n",
                  tally.given_up, tally.opened_on_time, tally.opened_without_claimers,
                  tally.opened_early, tally.uncontested, tally.wrong_windows, tally.windows);
    return tally;
}

/* ---- Tests ---- */

static void assert_no_early_opening(struct tally tally)
{
    assert_int_equal(tally.opened_early, 0);
    assert_true(tally.given_up >= 50);
    assert_true(tally.opened_on_time >= 100);
    assert_true(tally.opened_without_claimers >= 2);
}

static void no_place_opens_early_without_wishes(void **state)
{
    (void)state;
    assert_no_early_opening(play_all(KZ_RULES_WITH_HOLDING, false));
}

static void both_guarantees_hold_by_wishes(void **state)
{
    (void)state;
    struct tally tally = play_all(KZ_RULES_WITH_HOLDING, true);
    assert_no_early_opening(tally);
    assert_int_equal(tally.wrong_windows, 0);
    assert_true(tally.windows >= 200);
    assert_true(tally.uncontested >= 200);
}

static void version_6_violates_each_guarantee(void **state)
{
    (void)state;
    struct tally by_wishes = play_all(KZ_RULES_WITH_RENEWAL, true);
    assert_true(by_wishes.opened_early > 0);
    assert_true(by_wishes.wrong_windows > 0);
    assert_true(play_all(KZ_RULES_WITH_RENEWAL, false).opened_early > 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_place_opens_early_without_wishes),
        cmocka_unit_test(both_guarantees_hold_by_wishes),
        cmocka_unit_test(version_6_violates_each_guarantee),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
