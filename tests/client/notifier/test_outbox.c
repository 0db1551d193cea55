/* SPDX-License-Identifier: Apache-2.0 */
/* Tests an outbox's order, pauses and limits on a simulated clock. */
#include "tests/statemachine/base/testing.h"

#include "client/services/notifier/pacing/outbox.h"
#include "client/services/notifier/store/database_schema.h"

#define HOUR_S    3600
#define ITEMS_MAX 1000

static const struct kz_delivery ACCEPTED = {.result = KZ_DELIVERY_ACCEPTED};
static const struct kz_delivery UNCLEAR = {.result = KZ_DELIVERY_RETRY};
static const struct kz_delivery FULL = {.result = KZ_DELIVERY_RETRY, .fault = KZ_FAULT_RECIPIENT};
static const struct kz_delivery DOWN = {.result = KZ_DELIVERY_RETRY, .fault = KZ_FAULT_SERVICE};

static struct kz_database *database;
static struct kz_outbox outbox;
static struct kz_outbox_item items[ITEMS_MAX];
static const struct kz_delivery *answers[ITEMS_MAX];
static unsigned item_count;
static unsigned accepted[KZ_URGENCY_END];
static int64_t now;

/* Begins as a new process does, with only the database. */
static void restart(const char *service, uint64_t per_minute, uint64_t per_day)
{
    const struct kz_sender sender = {.limits = {per_minute, per_day}};

    kz_outbox_init(&outbox, KZ_CHANNEL_MAIL, service, &sender, database);
    outbox.in_flight_max = 8;
    assert_int_equal(kz_allowance_load(&outbox.allowance, NULL), KZ_OK);
    memset(items, 0, sizeof items);
    memset(accepted, 0, sizeof accepted);
    item_count = 0;
}

static void add(unsigned count, enum kz_urgency urgency, const struct kz_delivery *answer)
{
    for (; count > 0; count--, item_count++) {
        answers[item_count] = answer;
        kz_outbox_put(&outbox, &items[item_count], urgency);
    }
}

/* Lets time pass, with attempts that take a second each. Returns the number of attempts. */
static unsigned run(unsigned seconds)
{
    unsigned attempts = 0;

    for (; seconds > 0; seconds--) {
        struct kz_outbox_item *flying[9];
        unsigned count = 0;
        while ((flying[count] = kz_outbox_next(&outbox, now, (uint64_t)now)) != NULL)
            assert_int_equal(kz_outbox_begin(flying[count++], now, (uint64_t)now, NULL), KZ_OK);
        now += 1000;
        attempts += count;
        for (unsigned i = 0; i < count; i++) {
            const struct kz_delivery *answer = answers[flying[i] - items];
            assert_int_equal(kz_outbox_end(flying[i], answer, now, (uint64_t)now, NULL), KZ_OK);
            kz_outbox_release(flying[i]);
            accepted[flying[i]->urgency] += answer->result == KZ_DELIVERY_ACCEPTED;
            if (answer->result == KZ_DELIVERY_RETRY)
                kz_outbox_put(&outbox, flying[i], flying[i]->urgency);
        }
    }
    return attempts;
}

static struct kz_outbox_condition condition(void)
{
    struct kz_outbox_condition result = {0};

    kz_outbox_describe(&outbox, now, &result);
    return result;
}

static int set_up(void **state)
{
    (void)state;
    assert_int_equal(kz_database_connect(NULL, false, &database, NULL), KZ_OK);
    for (const struct kz_schema_object *object = kz_database_schema; object->sql != NULL; object++)
        assert_int_equal(kz_database_execute(database, object->sql, NULL, NULL, NULL), KZ_OK);
    now = INT64_C(1800000000000);
    restart("a", 0, 0);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    kz_database_disconnect(database);
    return 0;
}

static void a_failing_service_gets_single_probes_until_it_works(void **state)
{
    (void)state;
    for (unsigned is_clear = 0; is_clear <= 1; is_clear++) {
        struct kz_delivery answer = is_clear ? DOWN : UNCLEAR;
        restart("a", 0, 0);
        add(40, KZ_URGENT, &answer);
        assert_int_equal(run(25), 8 + 4);
        (void)run(HOUR_S);
        assert_in_range(run(HOUR_S), 5, 6);
        assert_true(condition().is_paused);
        answer = ACCEPTED;
        assert_int_equal(run(610), 40);
        assert_false(condition().is_paused);
    }
}

static void a_refused_login_is_repeated_after_a_minute_and_then_hourly(void **state)
{
    struct kz_delivery answer = {.result = KZ_DELIVERY_RETRY, .fault = KZ_FAULT_LOGIN};
    (void)state;
    add(1, KZ_URGENT, &answer);
    assert_int_equal(run(60), 1);
    add(39, KZ_URGENT, &answer);
    assert_int_equal(run(HOUR_S), 1);
    assert_int_equal(run(HOUR_S), 1);
    answer = ACCEPTED;
    assert_int_equal(run(60), 40);
}

static void bad_recipients_neither_pause_the_service_nor_use_up_its_limits(void **state)
{
    (void)state;
    restart("a", 1, 10);
    add(1, KZ_URGENT, &UNCLEAR);
    add(5, KZ_URGENT, &FULL);
    add(1, KZ_ROUTINE, &ACCEPTED);
    (void)run(HOUR_S);
    assert_int_equal(accepted[KZ_ROUTINE], 1);
    assert_int_equal(condition().used_count, 1);
    assert_false(condition().is_paused);
}

static void a_pause_that_bad_recipients_caused_does_not_delay_a_new_message(void **state)
{
    (void)state;
    add(30, KZ_URGENT, &UNCLEAR);
    (void)run(HOUR_S);
    while (run(1) == 0) { /* The new message comes just after a failed probe. */
    }
    add(1, KZ_URGENT, &ACCEPTED);
    (void)run(1);
    assert_int_equal(accepted[KZ_URGENT], 1);
}

static void a_hung_probe_is_followed_by_another(void **state)
{
    (void)state;
    add(2, KZ_URGENT, &DOWN);
    (void)run(2);
    assert_int_equal(kz_outbox_begin(&items[0], now, (uint64_t)now, NULL), KZ_OK);
    assert_int_equal(run(30), 0);
    assert_int_equal(run(1), 1);
}

static void urgent_messages_go_first_within_the_rate(void **state)
{
    (void)state;
    restart("a", 10, 0);
    add(20, KZ_ROUTINE, &ACCEPTED);
    add(15, KZ_URGENT, &ACCEPTED);
    assert_int_equal(run(61), 10);
    assert_int_equal(run(61), 10);
    assert_int_equal(accepted[KZ_URGENT], 15);
}

static void half_of_the_day_is_kept_for_urgent_messages_across_restarts(void **state)
{
    static const unsigned expected[] = {
        [KZ_ROUTINE] = 40, [KZ_CONFIRMATION] = 10, [KZ_URGENT] = 50};
    (void)state;
    for (unsigned urgency = KZ_URGENCY_END; urgency-- > 0;) {
        restart("a", 0, 100);
        add(200, urgency, &ACCEPTED);
        assert_int_equal(run(HOUR_S), expected[urgency]);
        assert_true(condition().is_limited);
    }
    assert_int_equal(run(21 * HOUR_S), 0);
    assert_int_equal(run(HOUR_S / 2), 40);
}

static void a_loss_passes_the_news_of_a_bulk_operation(void **state)
{
    (void)state;
    restart("a", 0, 10);
    add(40, KZ_ROUTINE, &ACCEPTED);
    struct kz_outbox_item *last = &items[item_count - 1];
    last->is_loss = true;
    kz_outbox_put(&outbox, last, KZ_ROUTINE);
    assert_ptr_equal(kz_outbox_next(&outbox, now, (uint64_t)now), last);
    assert_int_equal(run(60), 4);
    assert_true(condition().is_limited);
}

static void a_flood_of_confirmations_leaves_room_for_all_other_messages(void **state)
{
    (void)state;
    restart("a", 0, 100);
    add(500, KZ_CONFIRMATION, &ACCEPTED);
    (void)run(HOUR_S);
    add(100, KZ_ROUTINE, &ACCEPTED);
    add(50, KZ_URGENT, &ACCEPTED);
    (void)run(HOUR_S);
    assert_int_equal(accepted[KZ_ROUTINE], 10);
    assert_int_equal(accepted[KZ_URGENT], 50);
}

static void a_providers_block_survives_a_restart_and_ends_with_one_probe(void **state)
{
    const struct kz_delivery answer = {
        .result = KZ_DELIVERY_RETRY, .fault = KZ_FAULT_SERVICE, .retry_after_s = HOUR_S};
    (void)state;
    add(1, KZ_URGENT, &answer);
    assert_int_equal(run(1), 1);
    restart("another", 0, 0);
    assert_false(condition().is_paused);
    restart("a", 0, 0);
    assert_int_equal(condition().blocked_s, HOUR_S);
    add(20, KZ_URGENT, &ACCEPTED);
    assert_int_equal(run(HOUR_S), 0);
    assert_int_equal(run(1), 1);
    assert_int_equal(run(1), 8);
}

static void a_clock_that_was_ahead_blocks_nothing(void **state)
{
    const struct kz_delivery answer = {.result = KZ_DELIVERY_RETRY, .fault = KZ_FAULT_DAILY_LIMIT};
    (void)state;
    restart("a", 0, 2);
    add(1, KZ_URGENT, &ACCEPTED);
    add(1, KZ_URGENT, &answer);
    assert_int_equal(run(HOUR_S), 2);
    now -= INT64_C(365) * 24 * HOUR_S * 1000;
    restart("a", 0, 2);
    add(3, KZ_URGENT, &ACCEPTED);
    assert_int_equal(run(10), 2);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_failing_service_gets_single_probes_until_it_works),
        TEST(a_refused_login_is_repeated_after_a_minute_and_then_hourly),
        TEST(bad_recipients_neither_pause_the_service_nor_use_up_its_limits),
        TEST(a_pause_that_bad_recipients_caused_does_not_delay_a_new_message),
        TEST(a_hung_probe_is_followed_by_another),
        TEST(urgent_messages_go_first_within_the_rate),
        TEST(half_of_the_day_is_kept_for_urgent_messages_across_restarts),
        TEST(a_loss_passes_the_news_of_a_bulk_operation),
        TEST(a_flood_of_confirmations_leaves_room_for_all_other_messages),
        TEST(a_providers_block_survives_a_restart_and_ends_with_one_probe),
        TEST(a_clock_that_was_ahead_blocks_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
