/* SPDX-License-Identifier: Apache-2.0 */
/* The leader appends a command only if its subject has the stated revision (G33). */
#include "client/common/replies/revision.h"
#include "tests/node/core/scripted/script.h"

#include <kezek/kezek.h>

static uint32_t revision_of(struct kz_entry entry)
{
    return kz_subject_revision(script.core->machine, kz_subject_of_entry(&entry));
}

static uint64_t submit_if(struct kz_entry entry, uint32_t revision)
{
    return submit_as(0, &entry, &(struct kz_command){.revision = revision}, 1);
}

static void release(void)
{
    hold_peers(false);
    acknowledge(2, metrics().last_index);
    confirm(2);
}

/* Creates a territory with an application, and returns that application's number. */
static uint64_t begin_town(uint32_t pending_max)
{
    start_with(&(struct script_options){.roles = "Vvv", .pending_max = pending_max});
    elect();
    submit(territory(1));
    return script.replies[submit(application(2))].index;
}

static struct kz_entry about(enum kz_entry_type type, uint64_t number, uint8_t request)
{
    return (struct kz_entry){.type = type, .request = {request}, .application_only = {number}};
}

static struct kz_entry secret(uint64_t number, uint8_t request)
{
    return (struct kz_entry){
        .type = KZ_SECRET, .request = {request}, .secret = {number, {request}}};
}

static void of_two_changes_of_one_subject_the_second_is_refused(void **state)
{
    (void)state;
    uint64_t number = begin_town(0);
    struct kz_entry policy = {.type = KZ_POLICY};
    struct kz_entry renamed = territory(0);
    assert_true(kz_machine_territory(script.core->machine, 1, &renamed.territory, &policy.policy));
    policy.policy.referral_days++;
    renamed.territory.name = (struct kz_text){"Qala", 4};
    struct kz_entry entries[] = {
        policy,
        renamed,
        {.type = KZ_KINDERGARTEN, .kindergarten = {7, 1, {"Balapan", 7}, true}},
        {.type = KZ_DETAILS, .details = {.territory = 1, .content = {"{}", 2}}},
        {.type = KZ_DETAILS, .details = {.territory = 1, .kindergarten = 7, .content = {"{}", 2}}},
        secret(number, 9),
        about(KZ_REST, number, 0),
    };
    for (size_t i = 0; i < COUNT_OF(entries); i++) {
        uint32_t seen = revision_of(entries[i]);
        uint64_t last = metrics().last_index;
        struct kz_entry other = entries[i];
        entries[i].request[0] = (uint8_t)(10 + i);
        other.request[0] = (uint8_t)(20 + i);
        hold_peers(true);
        uint64_t first = submit_if(entries[i], seen);
        uint64_t second = submit_if(other, seen);
        confirm(2);
        assert_waiting(second);
        release();
        assert_int_equal(script.replies[first].result, KZ_RESULT_OK);
        assert_reason(second, KZ_ANSWER_REFUSED, KZ_REASON_CHANGED);
        assert_int_equal(metrics().last_index, last + 1);
        assert_reply(submit_if(entries[i], seen), KZ_ANSWER_REPEATED);
        assert_reply(submit_if(other, revision_of(other)), KZ_ANSWER_APPLIED);
    }
}

static void changes_of_other_subjects_neither_delay_nor_refuse_a_command(void **state)
{
    (void)state;
    uint64_t number = begin_town(0);
    uint64_t behind = script.replies[submit(application(3))].index;
    const struct kz_entry rest = about(KZ_REST, behind, 4);
    uint32_t seen = revision_of(rest);
    submit(about(KZ_WITHDRAW, number, 5)); /* This changes the position of the other. */
    hold_peers(true);
    submit(secret(number, 6));
    uint64_t last = metrics().last_index;
    submit_if(rest, seen);
    assert_int_equal(metrics().last_index, last + 1);
}

static void a_refused_claim_does_not_wait_behind_a_command_with_a_revision(void **state)
{
    (void)state;
    uint64_t number = begin_town(0);
    hold_peers(true);
    submit(secret(number, 3));
    uint64_t waiting = submit_if(secret(number, 4), revision_of(secret(number, 4)));
    uint64_t claim = submit_independent(about(KZ_READY, number, 5));
    confirm(2);
    assert_reply(claim, KZ_ANSWER_REFUSED);
    assert_waiting(waiting);
}

static void a_command_waits_for_a_morning_in_flight(void **state)
{
    (void)state;
    const struct kz_entry rest = about(KZ_REST, begin_town(0), 3);
    const struct kz_entry morning = {.type = KZ_MORNING, .clock = {.territory = 1}};
    const struct kz_command command = {.revision = revision_of(rest)};
    assert_false(kz_preconditions_are_pending(script.core, &command, &rest));
    kz_preconditions_note(script.core, &morning, metrics().last_index + 1);
    assert_true(kz_preconditions_are_pending(script.core, &command, &rest));
    const struct kz_entry policy = {
        .type = KZ_POLICY, .policy = {.territory = (uint32_t)kz_record_application(&rest)}};
    assert_false(kz_preconditions_are_pending(script.core, &command, &policy));
}

static void a_command_waits_for_an_entry_about_its_twin(void **state)
{
    (void)state;
    uint64_t number = begin_town(0);
    uint64_t twin = script.replies[submit(application(3))].index;
    uint64_t linking = submit((struct kz_entry){.type = KZ_TWIN, .twin = {number, twin, {1}}});
    assert_int_equal(script.replies[linking].result, KZ_RESULT_OK);
    const struct kz_entry rest = about(KZ_REST, number, 4);
    hold_peers(true);
    submit(about(KZ_REST, twin, 5));
    assert_true(
        kz_preconditions_are_pending(script.core, &(struct kz_command){.revision = 2}, &rest));
}

static void a_shared_slot_delays_no_claim_and_no_new_application(void **state)
{
    (void)state;
    static const uint8_t code[KZ_CODE_SIZE] = {1};
    const struct kz_command coded = {.code = code};
    const struct kz_entry entries[] = {about(KZ_REST, begin_town(0), 3), application(4)};
    hold_peers(true);
    submit(application(5));
    /* An entry that a failed batch has left behind the last waiter does not count either. */
    struct kz_inflight *inflight = &script.core->inflight;
    inflight->ring[inflight->front + 1].recoded = (uint32_t)kz_record_application(entries);
    memset(&script.core->subjects, 0xff, sizeof script.core->subjects);
    for (size_t i = 0; i < COUNT_OF(entries); i++)
        assert_false(kz_preconditions_are_pending(script.core, &coded, &entries[i]));
    const struct kz_command absent = {.revision = KEZEK_REVISION_ABSENT};
    assert_false(kz_preconditions_are_pending(script.core, &absent, &entries[1]));
}

static void an_entry_that_was_lost_with_the_leadership_delays_nothing(void **state)
{
    (void)state;
    uint64_t number = begin_town(0);
    uint32_t seen = revision_of(secret(number, 3));
    hold_peers(true);
    for (uint8_t request = 10; request < 20; request++)
        submit(secret(number, request));
    take_over(2);
    hold_peers(false);
    commit(replicate((struct kz_entry){.type = KZ_BARRIER}, 1));
    elect();
    assert_reply(submit_if(secret(number, 3), seen), KZ_ANSWER_APPLIED);
}

static void only_the_commands_of_a_replaced_code_wait_for_its_replacement(void **state)
{
    (void)state;
    static const uint8_t code[KZ_CODE_SIZE] = {1};
    const struct kz_command coded = {.code = code};
    uint64_t number = begin_town(0);
    const struct kz_entry own = about(KZ_WITHDRAW, number, 4);
    const struct kz_entry other =
        about(KZ_WITHDRAW, script.replies[submit(application(3))].index, 5);
    hold_peers(true);
    submit(secret(number, 6));
    uint64_t last = metrics().last_index;
    submit_as(0, &own, &coded, 1);
    confirm(2);
    assert_int_equal(metrics().last_index, last);
    submit_as(0, &other, &coded, 1);
    assert_int_equal(metrics().last_index, last + 1);
}

static uint64_t submit_pair(uint64_t number, uint32_t revision)
{
    const struct kz_entry pair[] = {about(KZ_REST, number, 7), about(KZ_READY, number, 8)};
    const struct kz_command options[] = {{.revision = revision}, {.is_tied = true}};
    return submit_as(0, pair, options, 2);
}

static void a_tied_command_waits_and_is_refused_with_its_predecessor(void **state)
{
    (void)state;
    uint64_t number = begin_town(0);
    uint32_t seen = revision_of(secret(number, 3));
    hold_peers(true);
    submit(secret(number, 3));
    uint64_t last = metrics().last_index;
    uint64_t tag = submit_pair(number, seen);
    release();
    assert_reason(tag, KZ_ANSWER_REFUSED, KZ_REASON_CHANGED);
    assert_int_equal(script.answers[1].reason, KZ_REASON_CHANGED);
    assert_int_equal(metrics().last_index, last);
}

static void the_limit_in_flight_does_not_part_a_pair(void **state)
{
    (void)state;
    uint64_t number = begin_town(1);
    hold_peers(true);
    submit(application(3));
    assert_reply(submit_pair(number, 0), KZ_ANSWER_BUSY);
    assert_int_equal(script.answers[1].code, KZ_ANSWER_BUSY);
    hold_peers(false);
    acknowledge(2, metrics().last_index);
    assert_reply(submit_pair(number, 0), KZ_ANSWER_APPLIED);
    assert_int_equal(script.answers[1].index, script.answers[0].index + 1);

    const struct kz_entry pair[] = {about(KZ_READY, number, 9), about(KZ_REST, number, 10)};
    const struct kz_command options[] = {{.independent = true}, {.is_tied = true}};
    uint64_t deferred = submit_as(0, pair, options, 2);
    confirm(2);
    assert_reply(deferred, KZ_ANSWER_REFUSED);
}

static void a_wrong_number_is_not_reported_as_a_change(void **state)
{
    (void)state;
    lead("V");
    submit(territory(1));
    submit((struct kz_entry){.type = KZ_TERRITORY, .territory = {2, {"Qala", 4}, 300}});
    submit(
        (struct kz_entry){.type = KZ_KINDERGARTEN, .kindergarten = {7, 1, {"Balapan", 7}, true}});
    const struct {
        struct kz_entry entry;
        enum kz_result result;
    } cases[] = {
        {about(KZ_REST, 999, 3), KZ_RESULT_UNKNOWN_APPLICATION},
        {{.type = KZ_DETAILS, .details = {.territory = 2, .kindergarten = 7}},
         KZ_RESULT_WRONG_TERRITORY},
        {{.type = KZ_TERRITORY, .territory = {2, {"Qala", 4}, 300}}, KZ_RESULT_WRONG_STATE},
    };
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        uint64_t tag = submit_if(cases[i].entry, 1000);
        assert_reply(tag, KZ_ANSWER_REFUSED);
        assert_int_equal(script.replies[tag].result, cases[i].result);
    }
}

static void a_revision_needs_a_subject(void **state)
{
    (void)state;
    lead("V");
    assert_reply(submit_if(territory(1), KEZEK_REVISION_ABSENT), KZ_ANSWER_APPLIED);
    assert_reason(submit_if((struct kz_entry){.type = KZ_CALENDAR}, KEZEK_REVISION_ABSENT),
                  KZ_ANSWER_MALFORMED, KZ_REASON_NO_SUBJECT);
}

static void of_two_new_applications_of_a_child_the_second_is_refused_in_any_kind(void **state)
{
    (void)state;
    begin_town(0);
    for (uint8_t kinds = 0; kinds < 4; kinds++) {
        struct kz_entry first = application(10 + kinds), second = first;
        first.application.kind = kinds & 1 ? KZ_CORRECTIONAL : KZ_ORDINARY;
        second.application.kind = kinds & 2 ? KZ_CORRECTIONAL : KZ_ORDINARY;
        second.request[1]++;
        uint64_t last = metrics().last_index;
        hold_peers(true);
        uint64_t accepted = submit(first);
        uint64_t refused = submit_if(second, KEZEK_REVISION_ABSENT);
        submit_if(application(20 + kinds), KEZEK_REVISION_ABSENT);
        assert_int_equal(metrics().last_index, last + 2); /* The other child does not wait. */
        release();
        assert_int_equal(script.replies[accepted].result, KZ_RESULT_OK);
        assert_reason(refused, KZ_ANSWER_REFUSED, KZ_REASON_CHANGED);
        assert_int_equal(metrics().last_index, last + 2);
        assert_reply(submit_if(first, KEZEK_REVISION_ABSENT), KZ_ANSWER_REPEATED);
        submit(about(KZ_WITHDRAW, last + 1, 30 + kinds));
        assert_reply(submit_if(second, KEZEK_REVISION_ABSENT), KZ_ANSWER_APPLIED);
        uint32_t seen = revision_of(first);
        first.application.kind = kinds & 2 ? KZ_ORDINARY : KZ_CORRECTIONAL;
        first.request[2]++;
        assert_reply(submit_if(first, seen), KZ_ANSWER_APPLIED);
        assert_int_not_equal(revision_of(first), seen);
    }
}

static void a_new_application_does_not_wait_for_its_child_in_another_territory(void **state)
{
    (void)state;
    const struct kz_command absent = {.revision = KEZEK_REVISION_ABSENT};
    struct kz_entry entry = application(3);
    begin_town(0);
    hold_peers(true);
    submit(entry);
    assert_true(kz_preconditions_are_pending(script.core, &absent, &entry));
    entry.application.territory = 2;
    assert_false(kz_preconditions_are_pending(script.core, &absent, &entry));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(of_two_changes_of_one_subject_the_second_is_refused),
        SCRIPTED(changes_of_other_subjects_neither_delay_nor_refuse_a_command),
        SCRIPTED(a_refused_claim_does_not_wait_behind_a_command_with_a_revision),
        SCRIPTED(a_command_waits_for_an_entry_about_its_twin),
        SCRIPTED(a_shared_slot_delays_no_claim_and_no_new_application),
        SCRIPTED(a_command_waits_for_a_morning_in_flight),
        SCRIPTED(an_entry_that_was_lost_with_the_leadership_delays_nothing),
        SCRIPTED(only_the_commands_of_a_replaced_code_wait_for_its_replacement),
        SCRIPTED(a_tied_command_waits_and_is_refused_with_its_predecessor),
        SCRIPTED(the_limit_in_flight_does_not_part_a_pair),
        SCRIPTED(a_wrong_number_is_not_reported_as_a_change),
        SCRIPTED(a_revision_needs_a_subject),
        SCRIPTED(of_two_new_applications_of_a_child_the_second_is_refused_in_any_kind),
        SCRIPTED(a_new_application_does_not_wait_for_its_child_in_another_territory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
