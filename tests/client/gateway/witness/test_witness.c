/* SPDX-License-Identifier: Apache-2.0 */
/* The meaning of a witness's responses, the schedule of requests, and the state file. */
#include "tests/statemachine/base/testing.h"

#include "client/services/gateway/witness/state_file.h"
#include "statemachine/base/base64.h"

#include <inttypes.h>
#include <string.h>

#define NOW_S INT64_C(1798000000)

static struct kz_key *key;
static struct kz_witness witness;
static struct kz_witnessed_checkpoint checkpoint;
static struct kz_cosignature cosignature;
static uint64_t now_ms;
static int64_t retry_after_s;

static int set_up(void **state)
{
    (void)state;
    key = kz_key_create();
    witness = (struct kz_witness){.silent_since_s = NOW_S - 5};
    kz_verifier_key_init(&witness.key, "w", KZ_KEY_TYPE_COSIGNATURE, kz_key_public(key));
    checkpoint = (struct kz_witnessed_checkpoint){.origin = "log", .size = 100};
    now_ms = 1000;
    retry_after_s = 0;
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    kz_key_destroy(key);
    return 0;
}

/* Returns the witness's signature line for a tree of SIZE entries with an all-zero root. */
static const char *line_for(uint64_t size, int64_t time_s)
{
    static char line[200];
    char text[200];
    uint8_t value[KZ_KEY_ID_SIZE + 8 + KZ_SIGNATURE_SIZE];
    int text_size = sprintf(text, "cosignature/v1\ntime %" PRId64 "\nlog\n%" PRIu64 "\n%s\n",
                            time_s, size, "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=");

    memcpy(value, witness.key.id, KZ_KEY_ID_SIZE);
    for (unsigned i = 0; i < 8; i++)
        value[KZ_KEY_ID_SIZE + i] = (uint8_t)((uint64_t)time_s >> (56 - 8 * i));
    assert_true(kz_key_sign(key, text, (size_t)text_size, value + KZ_KEY_ID_SIZE + 8));
    (void)stpcpy(kz_base64_write(value, sizeof value, stpcpy(line, KZ_SIGNATURE_LINE "w ")), "\n");
    return line;
}

static enum kz_witness_outcome respond(unsigned status, const char *body)
{
    const struct kz_witness_response response = {
        .checkpoint = &checkpoint,
        .old_size = kz_witness_old_size(&witness, checkpoint.size),
        .may_repeat = true,
        .status = status,
        .failure = "timeout",
        .body = body,
        .body_size = strlen(body),
        .retry_after_s = retry_after_s,
    };
    return kz_witness_take_response(&witness, &response, (struct kz_witness_time){now_ms, NOW_S},
                                    &cosignature);
}

static void cosign(void)
{
    assert_int_equal(respond(200, line_for(checkpoint.size, NOW_S)), KZ_WITNESS_OUTCOME_COSIGNED);
    assert_int_equal(witness.state, KZ_WITNESS_COSIGNED);
    assert_string_equal(witness.problem, "");
}

static void expect_failure(unsigned status, const char *body, enum kz_witness_state expected)
{
    assert_int_equal(respond(status, body), KZ_WITNESS_OUTCOME_FAILED);
    assert_string_equal(kz_witness_state_names[witness.state], kz_witness_state_names[expected]);
    assert_true(witness.problem[0] != '\0');
}

static void each_status_has_its_state(void **state)
{
    (void)state;
    expect_failure(0, "", KZ_WITNESS_UNREACHABLE);
    expect_failure(400, "", KZ_WITNESS_INVALID);
    expect_failure(403, "", KZ_WITNESS_UNKNOWN_KEY);
    expect_failure(404, "", KZ_WITNESS_UNKNOWN_LOG);
    expect_failure(429, "", KZ_WITNESS_UNREACHABLE);
    expect_failure(407, "", KZ_WITNESS_UNREACHABLE);
    expect_failure(301, "", KZ_WITNESS_INVALID);
    expect_failure(503, "", KZ_WITNESS_UNREACHABLE);
    expect_failure(422, "", KZ_WITNESS_FORK);
}

static void only_a_valid_and_timely_cosignature_counts(void **state)
{
    char body[400];
    (void)state;

    expect_failure(200, "", KZ_WITNESS_INVALID);
    expect_failure(200, "<html>\n", KZ_WITNESS_INVALID);
    expect_failure(200, line_for(99, NOW_S), KZ_WITNESS_INVALID);
    expect_failure(200, line_for(100, 0), KZ_WITNESS_INVALID);
    expect_failure(200, line_for(100, NOW_S - 3601), KZ_WITNESS_INVALID);
    expect_failure(200, line_for(100, INT64_MAX), KZ_WITNESS_INVALID);
    assert_int_equal(witness.cosigned_size, 0);

    (void)sprintf(body, KZ_SIGNATURE_LINE "w b3RoZXIga2V5\n%s", line_for(100, NOW_S + 60));
    assert_int_equal(respond(200, body), KZ_WITNESS_OUTCOME_COSIGNED);
    assert_int_equal(cosignature.time_s, NOW_S + 60);
    assert_int_equal(witness.cosigned_size, 100);
}

static void a_conflict_corrects_the_old_size(void **state)
{
    (void)state;
    assert_int_equal(respond(409, "70\n"), KZ_WITNESS_OUTCOME_REPEAT);
    assert_int_equal(kz_witness_old_size(&witness, 100), 70);
    expect_failure(409, "70\n", KZ_WITNESS_INVALID);
    expect_failure(409, "-1\n", KZ_WITNESS_INVALID);
    expect_failure(409, "9223372036854775808\n", KZ_WITNESS_INVALID);
    assert_int_equal(respond(409, "0\n"), KZ_WITNESS_OUTCOME_REPEAT);
    assert_int_equal(kz_witness_old_size(&witness, 100), 0);
}

static void a_conflict_at_the_same_size_is_a_fork(void **state)
{
    (void)state;
    assert_int_equal(respond(409, "100\n"), KZ_WITNESS_OUTCOME_REPEAT);
    expect_failure(409, "<html>\n", KZ_WITNESS_INVALID);
    expect_failure(409, "100\n", KZ_WITNESS_FORK);
}

static void another_gateway_that_is_always_first_causes_no_fork(void **state)
{
    char body[30];
    (void)state;

    for (unsigned i = 0; i < 100; i++, now_ms += 5000, checkpoint.size += 10) {
        (void)sprintf(body, "%" PRIu64 "\n", checkpoint.size + 3);
        expect_failure(409, body, KZ_WITNESS_AHEAD);
        assert_int_equal(kz_witness_old_size(&witness, checkpoint.size), 0);
        assert_true(kz_witness_is_due(&witness, false, now_ms + 5000, 0));
    }
}

static void only_a_cosignature_ends_a_fork(void **state)
{
    (void)state;
    expect_failure(422, "", KZ_WITNESS_FORK);
    expect_failure(0, "", KZ_WITNESS_FORK);
    expect_failure(404, "", KZ_WITNESS_FORK);
    cosign();
}

static void retries_back_off_but_stay_within_a_minute(void **state)
{
    static const uint64_t pauses_ms[] = {5000, 10000, 20000, 40000, 40000};
    (void)state;

    assert_true(kz_witness_is_due(&witness, true, now_ms, 0));
    for (unsigned i = 0; i < sizeof pauses_ms / sizeof pauses_ms[0]; i++) {
        expect_failure(503, "", KZ_WITNESS_UNREACHABLE);
        now_ms += pauses_ms[i];
        assert_false(kz_witness_is_due(&witness, false, now_ms - 1, 0));
        assert_true(kz_witness_is_due(&witness, false, now_ms, 0));
    }
    cosign();
    assert_true(kz_witness_is_due(&witness, false, now_ms, 0));
    assert_false(kz_witness_is_due(&witness, true, now_ms + 3599999, 0));
    assert_true(kz_witness_is_due(&witness, true, now_ms + 3600000, 0));
}

static void a_witness_is_silent_after_a_day(void **state)
{
    (void)state;
    cosign();
    assert_false(kz_witness_is_silent(&witness, NOW_S + 86399));
    assert_true(kz_witness_is_silent(&witness, NOW_S + 86400));
    assert_false(kz_witness_is_silent(&witness, NOW_S - 10));
    assert_true(kz_witness_is_silent(&witness, NOW_S - 55 * 86400)); /* The clock was ahead. */
}

static void the_state_file_restores_the_configured_witnesses(void **state)
{
    char note[KZ_WITNESSED_NOTE_SIZE];
    char text[KZ_WITNESS_STATE_FILE_SIZE];
    struct kz_witness restored[2] = {{.key.name = "new", .silent_since_s = 7},
                                     {.key = witness.key}};
    struct kz_witnessed_checkpoint published = {.size = 0};
    (void)state;

    cosign();
    expect_failure(422, "", KZ_WITNESS_FORK);
    checkpoint.cosignatures[checkpoint.count++] = cosignature;
    assert_true(kz_witnessed_note_format(&checkpoint, key, note) > 0);
    size_t size = kz_witness_state_file_format(&witness, 1, note, text);

    assert_int_equal(kz_witness_state_file_parse(text, size - 1, "log", restored, 2, &published),
                     KZ_MALFORMED);
    assert_int_equal(kz_witness_state_file_parse(text, size, "other", restored, 2, &published),
                     KZ_MISMATCH);
    assert_int_equal(restored[1].state, KZ_WITNESS_WAITING);

    assert_int_equal(kz_witness_state_file_parse(text, size, "log", restored, 2, &published),
                     KZ_OK);
    assert_int_equal(published.count, 1);
    assert_int_equal(restored[0].silent_since_s, 7);
    assert_int_equal(restored[1].silent_since_s, NOW_S);
    assert_int_equal(restored[1].state, KZ_WITNESS_FORK);
    assert_int_equal(kz_witness_old_size(&restored[1], 200), 100);

    assert_int_equal(kz_witness_state_file_parse(text, size, "log", restored, 1, &published),
                     KZ_OK);
    assert_int_equal(published.count, 0);
}

static void expect_due_after(uint64_t delay_ms)
{
    assert_false(kz_witness_is_due(&witness, false, now_ms + delay_ms - 1, 0));
    assert_true(kz_witness_is_due(&witness, false, now_ms + delay_ms, 0));
}

/* Passes the witness through the state file, to a gateway that starts at WALL_S. */
static void restart_at(int64_t wall_s)
{
    char note[KZ_WITNESSED_NOTE_SIZE];
    char text[KZ_WITNESS_STATE_FILE_SIZE];

    assert_true(kz_witnessed_note_format(&checkpoint, key, note) > 0);
    size_t size = kz_witness_state_file_format(&witness, 1, note, text);
    witness = (struct kz_witness){.key = witness.key, .interval_ms = witness.interval_ms};
    assert_int_equal(kz_witness_state_file_parse(text, size, "log", &witness, 1, &checkpoint),
                     KZ_OK);
    kz_witness_resume(&witness, (struct kz_witness_time){now_ms, wall_s});
}

static void retry_after_is_honoured_for_up_to_a_day_also_across_a_restart(void **state)
{
    static const int64_t asked_s[] = {1, -7, INT64_MAX, 3600};
    static const uint64_t pauses_ms[] = {5000, 10000, 86400000, 3600000};
    (void)state;

    for (unsigned i = 0; i < sizeof asked_s / sizeof asked_s[0]; i++) {
        retry_after_s = asked_s[i];
        expect_failure(429, "", KZ_WITNESS_UNREACHABLE);
        expect_due_after(pauses_ms[i]);
    }
    restart_at(NOW_S + 600);
    assert_int_equal(witness.state, KZ_WITNESS_UNREACHABLE);
    expect_due_after(3000000);
    cosign();
    restart_at(NOW_S);
    assert_true(kz_witness_is_due(&witness, false, now_ms, 0));
}

static void the_interval_holds_after_a_failure_a_cosignature_and_a_restart(void **state)
{
    (void)state;
    witness.interval_ms = 7200000;
    kz_witness_begin_interval(&witness, now_ms);
    expect_failure(404, "", KZ_WITNESS_UNKNOWN_LOG);
    expect_due_after(7200000);
    assert_int_equal(kz_witnesses_joint_round_ms(&witness, 1), 0);
    restart_at(NOW_S);
    assert_true(kz_witness_is_due(&witness, false, now_ms, now_ms + 1));

    kz_witness_begin_interval(&witness, now_ms);
    cosign();
    expect_due_after(7200000);
    restart_at(NOW_S + 200);
    assert_int_equal(witness.state, KZ_WITNESS_COSIGNED);
    expect_due_after(7000000);
    restart_at(NOW_S - 999999); /* The clock was set back. */
    expect_due_after(7200000);
    restart_at(NOW_S + 7200);
    assert_int_equal(witness.state, KZ_WITNESS_WAITING);
}

static void witnesses_with_any_intervals_share_a_round_in_each_longest_interval(void **state)
{
    struct kz_witness all[] = {
        {.interval_ms = 0}, {.interval_ms = 1015000}, {.interval_ms = 3600000}};
    unsigned counts[3] = {0};
    unsigned joint_count = 0;
    (void)state;

    for (; now_ms < 86400000; now_ms += 5000) {
        uint64_t joint_ms = kz_witnesses_joint_round_ms(all, 3);
        unsigned due_count = 0;
        for (unsigned i = 0; i < 3; i++) {
            if (!kz_witness_is_due(&all[i], false, now_ms, joint_ms)) continue;
            kz_witness_begin_interval(&all[i], now_ms);
            all[i].state = KZ_WITNESS_COSIGNED;
            counts[i]++;
            due_count++;
        }
        assert_int_equal(due_count == 3, now_ms >= joint_ms);
        joint_count += due_count == 3;
    }
    assert_int_equal(joint_count, 24);
    assert_int_equal(counts[0], 17280);
    assert_int_equal(counts[1], 72);
    assert_int_equal(counts[2], 24);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(each_status_has_its_state),
        TEST(only_a_valid_and_timely_cosignature_counts),
        TEST(a_conflict_corrects_the_old_size),
        TEST(a_conflict_at_the_same_size_is_a_fork),
        TEST(another_gateway_that_is_always_first_causes_no_fork),
        TEST(only_a_cosignature_ends_a_fork),
        TEST(retries_back_off_but_stay_within_a_minute),
        TEST(a_witness_is_silent_after_a_day),
        TEST(the_state_file_restores_the_configured_witnesses),
        TEST(retry_after_is_honoured_for_up_to_a_day_also_across_a_restart),
        TEST(the_interval_holds_after_a_failure_a_cosignature_and_a_restart),
        TEST(witnesses_with_any_intervals_share_a_round_in_each_longest_interval),
    };
    return cmocka_run_group_tests_name("witness", tests, NULL, NULL);
}
