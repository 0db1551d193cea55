/* SPDX-License-Identifier: Apache-2.0 */
/* A node answers a repeated command only if its sender still has the right to it. */
#include "tests/node/core/city.h"
#include "tests/simulation/sim_keys.h"

/* Sends ENTRY as a command of ACTOR, signed in the given WAY. */
static struct kz_answer send_as(struct kz_entry entry, uint32_t actor, enum way way)
{
    struct message message = {.code = code};
    entry.actor = actor;
    message.size = kz_record_encode(&entry, message.record, sizeof(message.record));
    if (way != UNSIGNED) sign_message(&message, actor, way);
    return send_message(&message);
}

static void assert_denied(struct kz_answer answer, enum kz_reason reason)
{
    assert_int_equal(answer.code, KZ_ANSWER_REFUSED);
    assert_int_equal(answer.result, KZ_RESULT_NOT_ALLOWED);
    assert_int_equal(answer.reason, reason);
}

static void a_retry_needs_the_present_right_of_its_actor(void **state)
{
    (void)state;
    const struct kz_entry vacancy = entry_of(KZ_VACANCY);
    struct kz_entry other = entry_of(KZ_KINDERGARTEN);
    other.kindergarten.kindergarten = CITY + 1;
    struct kz_entry move = kz_sim_actor(++requests, KZ_ROLE_KINDERGARTEN, KZ_ROLE_KINDERGARTEN);
    move.actor_entry.kindergarten = CITY + 1;

    go_as(KZ_PORTAL, true, leader);
    const struct kz_answer first = send_as(vacancy, KZ_ROLE_KINDERGARTEN, RIGHTLY);
    assert_int_equal(first.result, KZ_RESULT_OK);
    assert_denied(send_as(vacancy, KZ_ROLE_KINDERGARTEN, WITH_ANOTHER_KEY), KZ_REASON_OTHER_KEY);
    assert_denied(send_as(vacancy, 0, WITH_ANOTHER_KEY), KZ_REASON_OTHER_KEY);
    assert_denied(send_as(vacancy, KZ_ROLE_KINDERGARTEN, FOR_ANOTHER_CLUSTER), KZ_REASON_SIGNATURE);
    assert_denied(send_as(vacancy, KZ_CLERK, RIGHTLY), KZ_REASON_ROLE);

    assert_int_equal(send_as(other, SAFE, RIGHTLY).result, KZ_RESULT_OK);
    assert_int_equal(send_as(move, SAFE, RIGHTLY).result, KZ_RESULT_OK);
    assert_denied(send_as(vacancy, KZ_ROLE_KINDERGARTEN, RIGHTLY), KZ_REASON_ROLE);
    assert_denied(send_as(vacancy, KZ_ROLE_KINDERGARTEN, SIX_MINUTES_OLD), KZ_REASON_ROLE);
    add_actor(KZ_ROLE_KINDERGARTEN, KZ_ROLE_NONE);
    assert_denied(send_as(vacancy, KZ_ROLE_KINDERGARTEN, RIGHTLY), KZ_REASON_ROLE);

    const struct kz_answer again = send_as(vacancy, SAFE, RIGHTLY);
    assert_int_equal(again.code, KZ_ANSWER_REPEATED);
    assert_int_equal(again.index, first.index);
}

static void a_retry_needs_the_family_code(void **state)
{
    (void)state;
    struct message message = message_of(KZ_PORTAL, KZ_WITHDRAW, UNSIGNED);
    go_as(KZ_PORTAL, true, leader);
    assert_int_equal(send_message(&message).result, KZ_RESULT_OK);
    message.code = NULL;
    assert_denied(send_message(&message), KZ_REASON_CODE);
}

static void a_stranger_does_not_learn_that_a_request_id_is_used(void **state)
{
    (void)state;
    struct kz_entry entry = entry_of(KZ_APPLICATION);
    assert_int_equal(send_as(entry, SAFE, RIGHTLY).result, KZ_RESULT_OK);
    go_as(STRANGER, true, leader);
    assert_denied(send_as(entry, 0, UNSIGNED), KZ_REASON_NO_ACTOR);
    entry.application.birth_year--;
    assert_denied(send_as(entry, 0, UNSIGNED), KZ_REASON_NO_ACTOR);
}

static void a_late_retry_is_answered_only_on_a_connection_that_may_read(void **state)
{
    (void)state;
    const struct kz_entry entry = entry_of(KZ_APPLICATION);
    struct kz_entry before_actors = entry_of(KZ_TERRITORY);
    kz_sim_set_request(&before_actors, 1);

    go_as(KZ_PORTAL, true, leader);
    assert_int_equal(send_as(entry, KZ_CLERK, RIGHTLY).result, KZ_RESULT_OK);
    assert_int_equal(send_as(entry, KZ_CLERK, SIX_MINUTES_OLD).code, KZ_ANSWER_REPEATED);
    assert_int_equal(send_as(before_actors, 0, UNSIGNED).code, KZ_ANSWER_REPEATED);
    go_as(actor_of(KZ_ROLE_NONE), true, leader);
    assert_denied(send_as(entry, KZ_CLERK, SIX_MINUTES_OLD), KZ_REASON_SIGNED_AT);
    assert_denied(send_as(before_actors, 0, UNSIGNED), KZ_REASON_OTHER_KEY);
}

static void an_import_can_be_repeated_after_the_register_is_closed(void **state)
{
    (void)state;
    struct kz_entry imported = entry_of(KZ_APPLICATION);
    struct kz_entry closure = entry_of(KZ_POLICY);
    imported.application.has_applied_at = true;
    imported.application.applied_at = KZ_SIM_WALL_MS - 1000;
    closure.policy.register_closed = true;

    assert_int_equal(send_as(imported, SAFE, RIGHTLY).result, KZ_RESULT_OK);
    assert_int_equal(send_as(closure, SAFE, RIGHTLY).result, KZ_RESULT_OK);
    assert_int_equal(send_as(imported, SAFE, RIGHTLY).code, KZ_ANSWER_REPEATED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_CITY(a_retry_needs_the_present_right_of_its_actor),
        IN_CITY(a_retry_needs_the_family_code),
        IN_CITY(a_stranger_does_not_learn_that_a_request_id_is_used),
        IN_CITY(a_late_retry_is_answered_only_on_a_connection_that_may_read),
        IN_CITY(an_import_can_be_repeated_after_the_register_is_closed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
