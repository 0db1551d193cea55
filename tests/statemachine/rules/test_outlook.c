/* SPDX-License-Identifier: Apache-2.0 */
/* A seeded differential test of kz_machine_outlook() against the rules.
 *
 * The families and the staff of one queue act at random. In each hour, the test asks for an
 * outlook, and applies its entries to a clone of the machine. It compares the outlook with the
 * clone once nothing is due, and again after the next morning. */
#include "tests/statemachine/base/testing.h"

#include "statemachine/rules/outlook.h"
#include "tests/statemachine/containers/support.h"
#include "tests/statemachine/rules/clone.h"
#include "tests/statemachine/rules/town.h"

#define SEEDS         60
#define DAYS          20
#define FAMILIES_MAX  8
#define KINDERGARTENS 3
#define CASES_MIN     3

/* The kinds of claim, and the situations, that the histories must reach. */
#define CASES(X)                          \
    X(REFERRED)                           \
    X(REFERRED_ANEW)                      \
    X(TRIPLET_REFERRED)                   \
    X(POSSIBLE_REFERRAL_CAME)             \
    X(POSSIBLE_REFERRAL_DID_NOT_COME)     \
    X(HELD_PLACE_TAKEN)                   \
    X(WAITS)                              \
    X(RESTS_AT_UNUSED_LIMIT)              \
    X(RESTS_UNTIL_A_DATE)                 \
    X(WARNED_AND_CALLED)                  \
    X(NOT_WARNED_WHILE_ANOTHER_IS_CALLED) \
    X(TWINS_UNPLACED)                     \
    X(TWINS_TOGETHER)                     \
    X(TWINS_APART)                        \
    X(TWINS_UNCERTAIN)                    \
    X(OWED)                               \
    X(PRIVILEGED)                         \
    X(GRANTS_DUE)                         \
    X(HALTED)                             \
    X(CLOSED_KINDERGARTEN_DECLINED)
#define AS_ENUMERATOR(name) name,
#define AS_TEXT(name)       #name,

enum outlook_case { CASES(AS_ENUMERATOR) CASE_END };

struct outlook_family {
    uint64_t children[KZ_SIBLINGS_MAX];
    unsigned count;
};

struct outlook_run {
    struct town town;
    uint32_t seed;
    uint64_t random;
    struct kz_policy_fields policy;
    struct outlook_family families[FAMILIES_MAX];
    uint32_t family_count;
    struct kz_clone clone;
    uint32_t *cases;
};

#define EXPECT(run, claim)                                                       \
    do {                                                                         \
        if (!(claim))                                                            \
            fail_msg("seed %u, after entry %u: %s", (run)->seed,                 \
                     (unsigned)kz_machine_applied((run)->town.machine), #claim); \
    } while (0)

static uint32_t draw(struct outlook_run *run, uint32_t end)
{
    return random_below(&run->random, end);
}

static struct kz_application_view view_of(const struct town *town, uint64_t number)
{
    struct kz_application_view view;
    assert_true(kz_machine_application(town->machine, number, &view));
    return view;
}

static bool is_open(const struct town *town, uint32_t kindergarten)
{
    struct kz_kindergarten_fields fields;
    assert_true(kz_machine_kindergarten(town->machine, kindergarten, &fields));
    return fields.open;
}

static bool has_ended(struct kz_application_view child)
{
    return child.state == KZ_WITHDRAWN || (child.state == KZ_ENROLLED && child.attends == 0);
}

/* ---- Comparing ---- */

static bool contains(const uint32_t list[static KZ_WISHES_MAX], uint32_t kindergarten)
{
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++)
        if (list[i] == kindergarten) return true;
    return false;
}

static bool has_open_place(const struct town *town, uint32_t kindergarten)
{
    struct kz_place_totals totals;
    for (uint32_t cursor = 0; kz_machine_next_totals(town->machine, 1, &cursor, &totals);)
        if (totals.kindergarten == kindergarten) return totals.open > 0;
    return false;
}

static void compare_child(struct outlook_run *run, const struct town *after,
                          const struct kz_child_outlook *said)
{
    struct kz_application_view was = view_of(&run->town, said->application);
    struct kz_application_view child = view_of(after, said->application);
    bool is_referred = child.state == KZ_REFERRED;

    EXPECT(run, child.unused == said->unused);
    if (said->state == KZ_REFERRED) {
        EXPECT(run, child.kindergarten == said->kindergartens[0] && said->kindergartens[1] == 0);
        run->cases[was.state == KZ_REFERRED ? REFERRED_ANEW : REFERRED]++;
    } else if (is_referred) {
        EXPECT(run, contains(said->kindergartens, child.kindergarten));
        run->cases[POSSIBLE_REFERRAL_CAME]++;
        run->cases[HELD_PLACE_TAKEN] += !kz_machine_is_calling(run->town.machine) &&
                                        !has_open_place(&run->town, child.kindergarten);
    } else {
        EXPECT(run,
               child.state == said->state || (child.state == KZ_CALLED && said->may_be_called));
        run->cases[said->kindergartens[0] != 0 ? POSSIBLE_REFERRAL_DID_NOT_COME : WAITS] +=
            child.state == KZ_WAITING;
    }
    run->cases[RESTS_AT_UNUSED_LIMIT] += was.state == KZ_REFERRED && child.state == KZ_RESTING;
    run->cases[RESTS_UNTIL_A_DATE] += child.state == KZ_RESTING && child.until != 0;
    run->cases[OWED] += was.owed;
    run->cases[PRIVILEGED] += was.category != KZ_GENERAL;
    run->cases[CLOSED_KINDERGARTEN_DECLINED] +=
        was.state == KZ_REFERRED && !is_open(after, was.kindergarten);
}

static uint32_t place_of(struct kz_application_view child)
{
    if (child.kindergarten != 0) return child.kindergarten;
    return child.destination != 0 ? child.destination : child.attends;
}

static void compare_twins(struct outlook_run *run, const struct town *after,
                          const struct outlook_family *family, const struct kz_outlook *outlook)
{
    static const enum outlook_case cases[] = {
        [KZ_TWINS_UNPLACED] = TWINS_UNPLACED,
        [KZ_TWINS_TOGETHER] = TWINS_TOGETHER,
        [KZ_TWINS_APART] = TWINS_APART,
        [KZ_TWINS_UNCERTAIN] = TWINS_UNCERTAIN,
    };
    uint64_t own = outlook->children[0].application;
    uint32_t place = place_of(view_of(after, own));
    unsigned count = 0;
    bool are_apart = false;

    for (unsigned i = 0; i < family->count; i++) {
        struct kz_application_view twin = view_of(after, family->children[i]);
        if (twin.number == own || has_ended(twin)) continue;
        count++;
        are_apart |= place_of(twin) != place;
    }
    enum kz_togetherness found = place != 0 && count > 0 ? KZ_TWINS_TOGETHER : KZ_TWINS_UNPLACED;
    if (are_apart) found = KZ_TWINS_APART;
    EXPECT(run, outlook->twins == found || (outlook->twins == KZ_TWINS_UNCERTAIN && count > 0));
    run->cases[cases[outlook->twins]] += count > 0;
}

/* Lets the next morning come, and the evening before it if that is still ahead. */
static void compare_morning(struct outlook_run *run, struct town *after,
                            const struct kz_outlook *outlook)
{
    struct kz_hours hours = kz_machine_next_hours(after->machine, 1, after->time);
    bool is_anybody_called = false;

    if (hours.evening < hours.morning) after->time = hours.evening;
    town_do_what_is_due(after);
    after->time = hours.morning;
    town_do_what_is_due(after);
    for (uint64_t number = 0; (number = kz_machine_next_application(after->machine, number)) != 0;)
        is_anybody_called |= view_of(after, number).state == KZ_CALLED;
    for (unsigned i = 0; i < outlook->count; i++) {
        const struct kz_child_outlook *said = &outlook->children[i];
        struct kz_application_view child = view_of(after, said->application);
        EXPECT(run, child.state != KZ_CALLED || said->may_be_called);
        run->cases[WARNED_AND_CALLED] += child.state == KZ_CALLED;
        run->cases[NOT_WARNED_WHILE_ANOTHER_IS_CALLED] +=
            is_anybody_called && !said->may_be_called && child.state == KZ_WAITING &&
            child.wishes[0] == 0;
    }
}

/* ---- Asking ---- */

static void draw_list(struct outlook_run *run, uint32_t out_list[static KZ_WISHES_MAX])
{
    uint32_t first = draw(run, KINDERGARTENS);
    uint32_t step = 1 + draw(run, KINDERGARTENS - 1);
    uint32_t count = draw(run, KINDERGARTENS + 1);

    for (uint32_t i = 0; i < KZ_WISHES_MAX; i++)
        out_list[i] = i < count ? 1 + (first + i * step) % KINDERGARTENS : 0;
}

static struct kz_intention draw_intention(struct outlook_run *run,
                                          const struct outlook_family *family)
{
    static const enum kz_entry_type types[] = {KZ_DECLINE, KZ_READY, KZ_WISH};
    struct kz_intention intention = {.type = types[draw(run, COUNT_OF(types))]};
    uint32_t first = draw(run, family->count);

    intention.has_list =
        intention.type == KZ_WISH || (intention.type == KZ_DECLINE && draw(run, 2) == 0);
    if (intention.has_list) draw_list(run, intention.wishes);
    for (unsigned i = 0; i < family->count; i++) {
        if (i > 0 && draw(run, 4) == 0) continue;
        intention.applications[intention.count++] = family->children[(first + i) % family->count];
    }
    return intention;
}

/* Applies the entries of INTENTION as the gateway submits them, with nothing between them. */
static void carry_out(struct outlook_run *run, struct town *town,
                      const struct kz_intention *intention, const struct kz_outlook *outlook)
{
    for (unsigned i = 0; i < outlook->count; i++) {
        uint64_t number = outlook->children[i].application;
        struct kz_entry entry = {intention->type, .application_only = {number}};
        struct kz_entry wish = {KZ_WISH, .wish = {.application = number}};

        memcpy(wish.wish.kindergartens, intention->wishes, sizeof intention->wishes);
        if (intention->type != KZ_WISH) EXPECT(run, town_apply(town, entry) == KZ_RESULT_OK);
        if (intention->has_list) EXPECT(run, town_apply(town, wish) == KZ_RESULT_OK);
    }
    town_do_what_is_due(town);
}

static void ask(struct outlook_run *run)
{
    const struct outlook_family *family = &run->families[draw(run, run->family_count)];
    struct kz_intention intention = draw_intention(run, family);
    struct town after = {.time = run->town.time};
    struct kz_outlook outlook;

    if (!kz_machine_outlook(run->town.machine, &intention, &outlook)) return;
    kz_clone_save(&run->clone, run->town.machine, TOWN_SEED);
    assert_int_equal(kz_clone_open(&run->clone, &after.machine), KZ_OK);
    carry_out(run, &after, &intention, &outlook);
    for (unsigned i = 0; i < outlook.count; i++)
        compare_child(run, &after, &outlook.children[i]);
    compare_twins(run, &after, family, &outlook);
    compare_morning(run, &after, &outlook);
    town_destroy(&after);
    run->cases[TRIPLET_REFERRED] += outlook.count == 3 && outlook.children[2].state == KZ_REFERRED;
    run->cases[GRANTS_DUE] += kz_machine_is_calling(run->town.machine);
    run->cases[HALTED] += run->policy.halted == KZ_SETTING_ON;
}

/* ---- Generating histories ---- */

/* Withdraws the family's children, and applies for new ones, which it links in a ring (R35). */
static void renew_family(struct outlook_run *run, struct outlook_family *family)
{
    static const uint8_t categories[] = {KZ_GENERAL,        KZ_GENERAL,        KZ_GENERAL,
                                         KZ_FIRST_PRIORITY, KZ_FIRST_PRIORITY, KZ_OUT_OF_TURN};
    uint64_t *children = family->children;

    for (unsigned i = 0; i < family->count; i++)
        (void)town_apply(&run->town,
                         (struct kz_entry){KZ_WITHDRAW, .application_only = {children[i]}});
    family->count = 1 + draw(run, KZ_SIBLINGS_MAX);
    for (unsigned i = 0; i < family->count; i++)
        children[i] = town_application(&run->town, categories[draw(run, COUNT_OF(categories))]);
    for (unsigned i = 0; family->count > 1 && i < family->count; i++) {
        struct kz_entry link = {KZ_TWIN,
                                .twin = {children[i], children[(i + 1) % family->count], {1}}};
        assert_int_equal(town_apply(&run->town, link), KZ_RESULT_OK);
    }
}

/* Writes a random entry for a child, or for all children of its family. The rules may refuse it. */
static void act_as_family(struct outlook_run *run)
{
    static const enum kz_entry_type types[] = {
        KZ_REST,  KZ_REST,  KZ_REST,  KZ_POSTPONE, KZ_READY, KZ_WISH,   KZ_WISH,    KZ_WISH,
        KZ_CLAIM, KZ_CLAIM, KZ_CLAIM, KZ_DECLINE,  KZ_ENROL, KZ_REVOKE, KZ_WITHDRAW};
    struct outlook_family *family = &run->families[draw(run, run->family_count)];
    enum kz_entry_type type = types[draw(run, COUNT_OF(types))];
    bool is_for_all = type != KZ_WITHDRAW && draw(run, 2) == 0;
    uint32_t chosen = draw(run, family->count);
    struct kz_entry entry = town_entry(type);

    if (type == KZ_WISH) draw_list(run, entry.wish.kindergartens);
    if (type == KZ_CLAIM) entry.claim.kindergarten = 1 + draw(run, KINDERGARTENS);
    if (type == KZ_POSTPONE)
        entry.postpone.until = (int32_t)(run->town.time / DAY + 1 + draw(run, 3));
    for (unsigned i = 0; i < family->count; i++) {
        entry.application_only.application = family->children[i];
        if (is_for_all || i == chosen) (void)town_apply(&run->town, entry);
    }
    if (draw(run, 30) == 0) renew_family(run, family);
}

static void save_kindergarten(struct outlook_run *run, uint32_t number, bool open)
{
    struct kz_kindergarten_fields fields = {
        .kindergarten = number, .territory = 1, .name = {"Garden", 6}, .open = open};
    struct kz_entry entry = {KZ_KINDERGARTEN, .kindergarten = fields};
    assert_int_equal(town_apply(&run->town, entry), KZ_RESULT_OK);
}

static uint8_t draw_setting(struct outlook_run *run, uint32_t percent)
{
    return draw(run, 100) < percent ? KZ_SETTING_ON : KZ_SETTING_OFF;
}

static void change_policy(struct outlook_run *run)
{
    struct kz_policy_fields *policy = &run->policy;

    policy->first_priority = 1 + (int32_t)draw(run, 3);
    policy->general = 1 + (int32_t)draw(run, 3);
    policy->unused_limit = (int32_t)draw(run, 4);
    policy->referral_days = 1 + (int32_t)draw(run, 5);
    policy->stop_list_days = (int32_t)draw(run, 3);
    policy->by_wishes = draw_setting(run, 65);
    policy->halted = draw_setting(run, 15);
    policy->transfers = draw_setting(run, policy->by_wishes == KZ_SETTING_ON ? 50 : 0);
    assert_int_equal(town_apply(&run->town, (struct kz_entry){KZ_POLICY, .policy = *policy}),
                     KZ_RESULT_OK);
}

static void act_as_staff(struct outlook_run *run)
{
    uint32_t kindergarten = 1 + draw(run, KINDERGARTENS);
    uint32_t choice = draw(run, 100);

    if (choice == 0) change_policy(run);
    if (choice == 1) save_kindergarten(run, kindergarten, false);
    if (choice >= 2 && choice < 10) save_kindergarten(run, kindergarten, true);
    if (choice >= 100 - run->family_count && is_open(&run->town, kindergarten))
        town_vacancy(&run->town, kindergarten, 1 + (int32_t)draw(run, 1 + run->seed % 3));
}

/* Applies the daily entry that is due. An outlook does not know the time, so it cannot foresee
 * that entry. Grants may stay due. */
static void lead(struct outlook_run *run)
{
    struct kz_entry due;

    if (kz_machine_due(run->town.machine, run->town.time, &due, 1) > 0)
        assert_int_equal(town_apply(&run->town, due), KZ_RESULT_OK);
    if (draw(run, 3) > 0) town_do_what_is_due(&run->town);
}

static void play(uint32_t seed, uint32_t cases[static CASE_END])
{
    struct outlook_run run = {.town = town_create(), .seed = seed, .random = seed, .cases = cases};
    struct kz_entry version = {KZ_VERSION_ENTRY, .version = {kz_rules_known()}};
    struct kz_territory_fields territory;

    assert_int_equal(town_apply(&run.town, version), KZ_RESULT_OK);
    assert_true(kz_machine_territory(run.town.machine, 1, &territory, &run.policy));
    change_policy(&run);
    save_kindergarten(&run, KINDERGARTENS, true);
    town_do_what_is_due(&run.town);
    run.family_count = 2 + seed % (FAMILIES_MAX - 1);
    for (uint32_t i = 0; i < run.family_count; i++)
        renew_family(&run, &run.families[i]);
    for (int hour = 10; hour < 24 * DAYS; hour++) {
        town_set_hour(&run.town, 0, hour);
        act_as_staff(&run);
        act_as_family(&run);
        lead(&run);
        ask(&run);
    }
    kz_clone_finish(&run.clone);
    town_destroy(&run.town);
}

static void the_rules_do_what_the_outlook_says(void **state)
{
    static const char *const names[] = {CASES(AS_TEXT)};
    uint32_t cases[CASE_END] = {};

    (void)state;
    for (uint32_t seed = 0; seed < SEEDS; seed++)
        play(seed, cases);
    for (unsigned i = 0; i < CASE_END; i++)
        print_message("%s: %u\n", names[i], cases[i]);
    for (unsigned i = 0; i < CASE_END; i++)
        if (cases[i] < CASES_MIN) fail_msg("the histories must reach %s more often", names[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(the_rules_do_what_the_outlook_says)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
