/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that the gateway's work for one territory does not depend on the others. */
#include "tests/statemachine/base/testing.h"

#include "client/replay/history/sections.h"
#include "client/replay/history/wish_and_place_rows.h"
#include "client/replay/report/overview/area.h"
#include "client/services/gateway/api/operations/place_availability_times.h"
#include "client/services/gateway/api/state/territory_watch.h"
#include "client/services/gateway/whatif/rerun.h"
#include "client/services/notifier/territory_pass.h"
#include "client/services/shared/details/directory.h"
#include "tests/statemachine/rules/town.h"

/* The town of town.h is territory 1, and territory 2 is OFFSET_MINUTES ahead of it. */
static struct town two_towns(int32_t offset_minutes)
{
    struct town town = town_create();
    struct kz_entry second = {KZ_TERRITORY, .territory = {2, {"Other", 5}, offset_minutes}};

    assert_int_equal(town_apply(&town, second), KZ_RESULT_OK);
    (void)town_do_what_is_due(&town);
    return town;
}

static struct kz_view view_of(const struct town *town)
{
    return (struct kz_view){.machine = town->machine, .now = town->time};
}

/* ---- The map of queues ---- */

static unsigned finished_count;

static void count_finished(void *record)
{
    (void)record;
    finished_count++;
}

static void each_queue_of_a_country_keeps_its_own_record(void **state)
{
    (void)state;
    struct numbered {
        struct kz_queue_id id;
        uint32_t number;
    };
    struct kz_queue_map map;
    const uint32_t count = 60000;

    kz_queue_map_init(&map, sizeof(struct numbered));
    for (uint32_t i = 0; i < 2 * count; i++) {
        uint32_t n = i % count;
        struct kz_queue_id id = {n / 10 + 1, (uint16_t)(2021 + n % 5), (uint8_t)(n / 5 % 2)};
        assert_int_equal(kz_queue_map_find(&map, id) != NULL, i >= count);
        struct numbered *record = kz_queue_map_find_or_add(&map, id);
        assert_int_equal(record->number, i < count ? 0 : n);
        record->number = n;
    }
    kz_queue_map_finish(&map, count_finished);
    assert_int_equal(finished_count, count);
}

/* ---- Kindergartens ---- */

/* The linker substitutes this for the only function that iterates over all kindergartens. */
bool __wrap_kz_machine_kindergarten_at(const struct kz_machine *machine, uint32_t ordinal,
                                       struct kz_kindergarten_fields *out_kindergarten);

bool __wrap_kz_machine_kindergarten_at(const struct kz_machine *machine, uint32_t ordinal,
                                       struct kz_kindergarten_fields *out_kindergarten)
{
    (void)machine;
    (void)ordinal;
    (void)out_kindergarten;
    fail_msg("the kindergartens of all territories are read");
    return false;
}

static void add_kindergarten(struct town *town, uint32_t number, uint32_t territory, bool is_open)
{
    struct kz_entry entry = {KZ_KINDERGARTEN, .kindergarten = {.kindergarten = number,
                                                               .territory = territory,
                                                               .name = {"Name", 4},
                                                               .open = is_open}};

    assert_int_equal(town_apply(town, entry), KZ_RESULT_OK);
}

static void the_list_of_kindergartens_reads_only_its_own_territory(void **state)
{
    (void)state;
    struct town town = two_towns(0);

    add_kindergarten(&town, 9, 2, false);
    add_kindergarten(&town, 8, 1, true);
    add_kindergarten(&town, 7, 2, true);
    struct kz_view view = view_of(&town);
    view.language = "en";
    view.changes = &(struct kz_change_index){.file = -1};
    view.directory = kz_directory_create();
    json_t *body = kz_view_kindergartens(&view, 2);
    json_t *expected = json_pack("[{si ss sb} {si ss sb}]", "kindergarten", 9, "name", "Name",
                                 "open", 0, "kindergarten", 7, "name", "Name", "open", 1);
    assert_true(json_equal(json_object_get(body, "kindergartens"), expected));
    assert_null(kz_view_kindergartens(&view, 3));
    json_decref(expected);
    json_decref(body);
    kz_directory_destroy(view.directory);
    town_destroy(&town);
}

static unsigned listed_count;

bool __real_kz_machine_next_kindergarten(const struct kz_machine *machine, uint32_t territory,
                                         uint32_t *cursor, struct kz_kindergarten_fields *out);
bool __wrap_kz_machine_next_kindergarten(const struct kz_machine *machine, uint32_t territory,
                                         uint32_t *cursor, struct kz_kindergarten_fields *out);

bool __wrap_kz_machine_next_kindergarten(const struct kz_machine *machine, uint32_t territory,
                                         uint32_t *cursor, struct kz_kindergarten_fields *out)
{
    listed_count++;
    return __real_kz_machine_next_kindergarten(machine, territory, cursor, out);
}

/* Creates the kindergarten NUMBER if necessary, and makes it a section of PARENT. */
static void set_parent(struct town *town, struct kz_change_index *changes, uint32_t number,
                       uint32_t parent)
{
    char text[80];
    struct kz_steps rows = {.count = 0};
    uint32_t step_count = 0;
    int size =
        snprintf(text, sizeof text, "{\"section\":{\"parent\":%u,\"language\":\"kk\"}}", parent);
    const struct kz_entry entry = {
        KZ_DETAILS,
        .details = {.territory = 1, .kindergarten = number, .content = {text, (uint16_t)size}}};

    add_kindergarten(town, number, 1, true);
    assert_int_equal(town_apply(town, entry), KZ_RESULT_OK);
    assert_true(kz_index_rows_read(&rows, town->machine, &entry, &step_count));
    assert_int_equal(kz_change_index_add(changes, rows.items, rows.count, NULL), KZ_OK);
    kz_steps_finish(&rows);
}

static void the_sections_of_a_kindergarten_are_found_without_listing_the_others(void **state)
{
    (void)state;
    /* The numbers 9, 65545 and 131081 share a list of rows. Section 7 changes its parent. */
    const uint32_t written[][2] = {{9, 9}, {65545, 9},       {7, 9},      {8, 9},
                                   {8, 9}, {131081, 131081}, {7, 131081}, {6, 8}};
    /* A number, the parts of its kindergarten, and 0. */
    const uint32_t cases[][5] = {
        {9, 8, 9, 65545}, {65545, 8, 9, 65545}, {7, 7, 131081}, {6, 6}, {1, 1}, {99}};
    struct town town = town_create();
    struct kz_change_index changes = {.file = -1};
    struct kz_kindergarten_fields part;

    assert_int_equal(
        town_apply(&town, (struct kz_entry){KZ_VERSION_ENTRY, .version = {KZ_RULES_WITH_RENEWAL}}),
        KZ_RESULT_OK);
    for (size_t i = 0; i < sizeof written / sizeof written[0]; i++)
        set_parent(&town, &changes, written[i][0], written[i][1]);
    listed_count = 0;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const uint32_t *expected = &cases[i][1];
        uint32_t cursor = 0;
        while (kz_sections_next_part(&changes, town.machine, cases[i][0], &cursor, &part))
            assert_int_equal(part.kindergarten, *expected++);
        assert_int_equal(*expected, 0);
    }
    assert_int_equal(listed_count, 0);
    kz_change_index_close(&changes);
    town_destroy(&town);
}

/* ---- Areas ---- */

struct recording_source {
    json_t *details[2]; /* Of territories 1 and 2. */
    char log[100];      /* Each request in Russian, as "TERRITORY/KINDERGARTEN ". */
};

static json_t *record_details(const struct kz_overview_source *source, uint32_t territory,
                              uint32_t kindergarten, const char *language)
{
    struct recording_source *recording = source->context;
    size_t size = strlen(recording->log);

    if (strcmp(language, "ru") == 0)
        (void)snprintf(recording->log + size, sizeof recording->log - size, "%u/%u ", territory,
                       kindergarten);
    return recording->details[territory - 1];
}

static void an_area_preloads_only_its_own_territories_and_kindergartens(void **state)
{
    (void)state;
    struct town town = two_towns(0);
    struct recording_source recording = {
        .details = {json_pack("{ss}", "district", "A"), json_pack("{ss}", "district", "B")}};
    const struct kz_overview_source source = {town.machine, NULL, "ru", record_details, &recording};
    const struct {
        enum kz_area_level level;
        uint32_t territory;
        const char *log;
    } cases[] = {{KZ_AREA_DISTRICT, 1, "1/0 1/1 1/2 "},
                 {KZ_AREA_DISTRICT, 2, "2/0 2/9 "},
                 {KZ_AREA_REGION, 2, "1/0 1/1 1/2 2/0 2/9 "}};

    add_kindergarten(&town, 9, 2, true);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct kz_area_preload preload = {.ordinal = 0};
        unsigned slice_count = 1;
        recording.log[0] = '\0';
        while (!kz_area_preload(&source, cases[i].level, cases[i].territory, &preload, 2))
            slice_count++;
        assert_string_equal(recording.log, cases[i].log);
        assert_true(slice_count > 1);
    }
    json_decref(recording.details[0]);
    json_decref(recording.details[1]);
    town_destroy(&town);
}

/* ---- Watches ---- */

static void apply_watched(struct town *town, struct kz_territory_watches *watches,
                          struct kz_entry entry)
{
    struct kz_entry_summary summary = {.result = (uint8_t)town_apply(town, entry)};

    summary.index = kz_machine_applied(town->machine);
    summary.type = (uint8_t)entry.type;
    summary.queue.territory = kz_machine_territory_of(town->machine, &entry);
    kz_watches_add_entry(watches, town->machine, &entry, &summary);
}

static void run_clock(struct town *town, struct kz_territory_watches *watches, int days, int hour)
{
    struct kz_entry due;

    town_set_hour(town, days, hour);
    while (kz_machine_due(town->machine, town->time, &due, 1) == 1)
        apply_watched(town, watches, due);
}

/* Checks that the cached lists are current, and returns true if they had to be built. */
static bool update_lists(const struct town *town, struct kz_territory_watch *watch)
{
    const struct kz_view view = view_of(town);
    bool was_built = kz_watch_update_lists(watch, &view);
    json_t *expected = kz_view_bulletins(&view, watch->id.territory);
    json_t *cached = json_loads(watch->lists, 0, NULL);

    assert_true(json_equal(json_object_get(expected, "lists"), cached));
    json_decref(expected);
    json_decref(cached);
    return was_built;
}

static void lists_are_built_again_only_after_a_change_of_their_own(void **state)
{
    (void)state;
    struct town town = two_towns(0);
    struct kz_territory_watches watches;
    struct kz_entry application = {KZ_APPLICATION,
                                   .application = {.territory = 1, .birth_year = 2021}};

    kz_watches_init(&watches);
    assert_null(kz_watch_join(&watches, town.machine, 3));
    struct kz_territory_watch *one = kz_watch_join(&watches, town.machine, 1);
    struct kz_territory_watch *two = kz_watch_join(&watches, town.machine, 2);
    assert_true(update_lists(&town, one) && update_lists(&town, two));
    assert_false(update_lists(&town, one) || update_lists(&town, two));

    application.application.child[0] = 1;
    apply_watched(&town, &watches, application);
    assert_true(one->version == 2 && two->version == 1);
    assert_false(update_lists(&town, one));
    apply_watched(&town, &watches, application); /* It is refused as a duplicate. */
    assert_int_equal(one->version, 2);

    apply_watched(&town, &watches,
                  (struct kz_entry){KZ_VACANCY, .places = {1, 2021, KZ_ORDINARY, 2}});
    assert_true(update_lists(&town, one));
    assert_false(update_lists(&town, two));
    kz_watches_finish(&watches);
    town_destroy(&town);
}

static void lists_follow_the_clock_and_the_general_calendar(void **state)
{
    (void)state;
    struct town town = two_towns(0);
    struct kz_territory_watches watches;
    struct kz_entry version = {KZ_VERSION_ENTRY, .version = {5}};
    struct kz_entry day_off = {KZ_CALENDAR, .calendar = {.date = MONDAY + 2}};

    assert_int_equal(town_apply(&town, version), KZ_RESULT_OK);
    (void)town_application(&town, KZ_GENERAL);
    town_vacancy(&town, 1, 2);
    kz_watches_init(&watches);
    struct kz_territory_watch *watch = kz_watch_join(&watches, town.machine, 1);
    run_clock(&town, &watches, 0, 18);
    assert_true(update_lists(&town, watch));
    town_set_hour(&town, 1, 7); /* The hour has come, but its entry has not. */
    assert_true(update_lists(&town, watch));
    town_set_hour(&town, 1, 6); /* A clock was set back. */
    assert_true(update_lists(&town, watch));

    run_clock(&town, &watches, 1, 7);
    assert_true(update_lists(&town, watch));
    uint64_t hash = watch->lists_hash;
    apply_watched(&town, &watches, day_off);
    assert_true(update_lists(&town, watch));
    assert_true(watch->lists_hash != hash);
    kz_watch_leave(watch);
    assert_null(watch->lists);
    kz_watches_finish(&watches);
    town_destroy(&town);
}

static void a_watch_skips_other_territories_and_forgets_old_entries(void **state)
{
    (void)state;
    struct town town = two_towns(0);
    struct kz_territory_watches watches;
    const struct kz_entry refused = {.type = KZ_MORNING};

    kz_watches_init(&watches);
    struct kz_territory_watch *city = kz_watch_join(&watches, town.machine, 1);
    struct kz_territory_watch *village = kz_watch_join(&watches, town.machine, 2);
    const uint64_t first = kz_machine_applied(town.machine) + 1;
    const uint64_t end = first + 100000;
    for (uint64_t index = first; index < end; index++) {
        struct kz_entry_summary summary = {.index = index, .result = KZ_RESULT_NOT_DUE};
        summary.queue.territory = index == 90000 ? 2 : 1;
        kz_watches_add_entry(&watches, town.machine, &refused, &summary);
    }
    assert_int_equal(kz_watch_next_entry(village, first, end), 90000);
    assert_int_equal(kz_watch_next_entry(village, 90001, end), end);
    assert_true(city->entries_from > first && city->entry_count <= KZ_WATCH_ENTRIES_MAX);
    for (uint64_t index = city->entries_from; index < end; index++)
        assert_int_equal(kz_watch_next_entry(city, index, end), index == 90000 ? 90001 : index);
    kz_watches_finish(&watches);
    town_destroy(&town);
}

/* ---- Claims and what-if ---- */

static void claims_wait_only_for_the_morning_of_their_own_territory(void **state)
{
    (void)state;
    struct town town = two_towns(60);

    town_set_hour(&town, 1, 6);
    struct kz_view view = view_of(&town);
    assert_false(kz_availability_is_opening_due(&view, 1));
    assert_true(kz_availability_is_opening_due(&view, 2));
    (void)town_do_what_is_due(&town);
    assert_false(kz_availability_is_opening_due(&view, 2));
    town_destroy(&town);
}

static void a_rerun_simulates_the_days_of_its_own_territory_only(void **state)
{
    (void)state;
    struct town town = two_towns(0);
    struct kz_timelines timelines = {.territory = 1};
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_rerun rerun;

    assert_true(kz_machine_territory(town.machine, 1, &territory, &policy));
    assert_int_equal(kz_rerun_begin(&rerun, town.machine, &timelines, &policy), KZ_RESULT_OK);
    uint64_t before = kz_machine_applied(town.machine);
    for (int day = 1; day <= 10; day++) {
        const struct kz_entry real = {KZ_MORNING, .time = town.time + day * DAY,
                                      .clock = {2, MONDAY + day}};
        kz_rerun_take(&rerun, before + (uint64_t)day, &real);
    }
    assert_int_equal(kz_machine_applied(town.machine) - before, 2 * 10);
    kz_rerun_finish(&rerun);
    town_destroy(&town);
}

/* ---- The notifier ---- */

static uint64_t join_second_town(struct town *town, uint8_t child)
{
    struct kz_entry entry = {KZ_APPLICATION,
                             .application = {.territory = 2, .birth_year = 2021, .child = {child}}};

    assert_int_equal(town_apply(town, entry), KZ_RESULT_OK);
    return kz_machine_applied(town->machine);
}

static void a_pass_visits_only_the_territories_that_have_work(void **state)
{
    (void)state;
    struct town town = two_towns(0);
    struct kz_territory_pass pass = {.cell = 0};
    uint32_t work = 0;
    uint32_t counts[8] = {0};

    uint64_t first = join_second_town(&town, 1);
    for (int i = 0; i < 50; i++)
        (void)town_application(&town, KZ_GENERAL);
    kz_territory_pass_add(&pass, town.machine, 2, 1);
    kz_territory_pass_add(&pass, town.machine, 2, 2);
    kz_territory_pass_begin(&pass);
    assert_int_equal(kz_territory_pass_next(&pass, town.machine, &work), first);

    /* The pass continues after an interruption, and new work waits for the next one. */
    uint64_t second = join_second_town(&town, 2);
    kz_territory_pass_add(&pass, town.machine, 0, 4);
    kz_territory_pass_add(&pass, town.machine, 2, 1);
    kz_territory_pass_begin(&pass);
    assert_int_equal(kz_territory_pass_next(&pass, town.machine, &work), second);
    assert_int_equal(work, 3);
    assert_int_equal(kz_territory_pass_next(&pass, town.machine, &work), 0);

    for (int round = 0; round < 2; round++) {
        kz_territory_pass_begin(&pass);
        while (kz_territory_pass_next(&pass, town.machine, &work) != 0)
            counts[work]++;
        assert_true(counts[4] == 50 && counts[5] == 2);
    }
    kz_territory_pass_finish(&pass);
    town_destroy(&town);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_queue_of_a_country_keeps_its_own_record),
        cmocka_unit_test(the_list_of_kindergartens_reads_only_its_own_territory),
        cmocka_unit_test(the_sections_of_a_kindergarten_are_found_without_listing_the_others),
        cmocka_unit_test(an_area_preloads_only_its_own_territories_and_kindergartens),
        cmocka_unit_test(lists_are_built_again_only_after_a_change_of_their_own),
        cmocka_unit_test(lists_follow_the_clock_and_the_general_calendar),
        cmocka_unit_test(a_watch_skips_other_territories_and_forgets_old_entries),
        cmocka_unit_test(claims_wait_only_for_the_morning_of_their_own_territory),
        cmocka_unit_test(a_rerun_simulates_the_days_of_its_own_territory_only),
        cmocka_unit_test(a_pass_visits_only_the_territories_that_have_work),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
