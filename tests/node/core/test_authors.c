/* SPDX-License-Identifier: Apache-2.0 */
/* A command must prove its author: by a signature, or by a portal's connection and the family code.
 * The expectations are those of "Authentication and authorization" in docs/reference/protocol.md.
 */
#include "log/merkle/sha256.h"
#include "node/core/ledger/apply.h"
#include "tests/node/core/city.h"
#include "tests/statemachine/base/testing.h"

enum { PARTNER = 20, SECOND_CLERK = 21, FORMER_PORTAL = 22, NEWCOMER = 23 };

static const uint8_t other_code[KZ_CODE_SIZE] = {5, 6, 7, [KZ_CODE_SIZE - 1] = 1};

/* Returns ENTRY as a command of AUTHOR with the family code. It is unsigned if SIGNER is 0. */
static struct message command_of(struct kz_entry entry, uint32_t author, uint32_t signer)
{
    struct message message = {.code = code};
    entry.actor = author;
    message.size = kz_record_encode(&entry, message.record, sizeof message.record);
    assert_int_not_equal(message.size, 0);
    if (signer != 0) sign_message(&message, signer, RIGHTLY);
    return message;
}

/* Sends COUNT commands in one SUBMIT, and returns its tag. */
static uint64_t submit(const struct message *messages, size_t count, bool independent)
{
    static uint8_t bytes[KZ_CLIENT_FRAME_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    struct kz_message_writer frame;

    kz_submit_begin(&frame, &writer);
    for (const struct message *message = messages; message < messages + count; message++)
        assert_true(
            kz_submit_add(&frame, &(struct kz_command){message->record, (uint16_t)message->size,
                                                       independent, message->code, .revision = 0}));
    kz_message_finish(&frame, client.next_tag);
    kz_sim_send(&client, &writer);
    return client.next_tag++;
}

static void await_all(struct kz_answer *out_answers, uint16_t count)
{
    struct kz_frame frame;
    uint16_t answered;

    kz_sim_run(&sim, 100);
    assert_true(kz_sim_take(&client, KZ_MESSAGE_RESULTS, &frame));
    assert_int_equal(kz_results_decode(&frame, out_answers, count, &answered), KZ_OK);
    assert_int_equal(answered, count);
}

/* Returns why MESSAGE was denied, or KZ_REASON_NONE if it was appended. */
static enum kz_reason denial_of(struct message message, bool independent)
{
    const struct kz_core_metrics before = kz_sim_figures(&sim, leader);
    struct kz_answer answer;

    assert_true(kz_sim_await(&client, submit(&message, 1, independent), 1000, &answer));
    bool is_denied = answer.reason != KZ_REASON_NONE;
    assert_int_equal(answer.code, is_denied ? KZ_ANSWER_REFUSED : KZ_ANSWER_APPLIED);
    const struct kz_core_metrics after = kz_sim_figures(&sim, leader);
    assert_int_equal(after.proposals, before.proposals + !is_denied);
    assert_int_equal(after.authorization_failures[answer.reason],
                     before.authorization_failures[answer.reason] + is_denied);
    if (is_denied) assert_int_equal(answer.result, KZ_RESULT_NOT_ALLOWED);
    return answer.reason;
}

static enum kz_reason denial_as(enum kz_entry_type type, uint32_t author, uint32_t signer)
{
    return denial_of(command_of(entry_of(type), author, signer), false);
}

static void connect_as(uint32_t key, bool is_remote)
{
    kz_sim_disconnect(&client);
    kz_sim_connect_as(&sim, &client, leader, key, is_remote);
}

/* ---- Connections, authors and signers ---- */

/* Each actor has the key with its own number. */
static const struct actor {
    uint32_t number;
    enum kz_role role; /* KZ_ROLE_END if there is no such actor. */
} actors[] = {
    {KZ_ADMINISTRATOR, KZ_ADMINISTRATOR},
    {KZ_CLERK, KZ_CLERK},
    {SECOND_CLERK, KZ_CLERK},
    {KZ_ROLE_KINDERGARTEN, KZ_ROLE_KINDERGARTEN},
    {KZ_PORTAL, KZ_PORTAL},
    {PARTNER, KZ_PORTAL},
    {KZ_AUDITOR, KZ_AUDITOR},
    {KZ_OPERATOR, KZ_OPERATOR},
    {FORMER_PORTAL, KZ_ROLE_NONE},
    {STRANGER, KZ_ROLE_END},
    {0, KZ_ROLE_END},
};

static enum kz_reason expected(const struct actor *sender, const struct actor *author,
                               uint32_t signer)
{
    if (sender->role == KZ_ROLE_END) return KZ_REASON_NO_ACTOR;
    if (author->role == KZ_ROLE_END) return KZ_REASON_OTHER_KEY;
    if (signer != 0 && signer != author->number) return KZ_REASON_OTHER_KEY;
    if (author->role == KZ_PORTAL) return sender == author ? KZ_REASON_NONE : KZ_REASON_OTHER_KEY;
    if (author->role == KZ_ADMINISTRATOR || author->role == KZ_CLERK ||
        author->role == KZ_ROLE_KINDERGARTEN)
        return signer != 0 ? KZ_REASON_NONE : KZ_REASON_NOT_SIGNED;
    return KZ_REASON_ROLE;
}

static void check_author(const struct actor *sender, const struct actor *author, bool independent)
{
    const uint32_t signers[] = {0, author->number, sender->number};
    enum kz_entry_type type = author->role == KZ_ROLE_KINDERGARTEN ? KZ_VACANCY : KZ_APPLICATION;

    for (size_t i = 0; i < COUNT_OF(signers); i++) {
        enum kz_reason reason =
            denial_of(command_of(entry_of(type), author->number, signers[i]), independent);
        if (reason != expected(sender, author, signers[i]))
            fail_msg("sender %u, author %u, signer %u: reason %d", sender->number, author->number,
                     signers[i], reason);
    }
}

static void nobody_submits_as_an_actor_whose_key_it_lacks(void **state)
{
    (void)state;
    add_actor(SECOND_CLERK, KZ_CLERK);
    add_actor(PARTNER, KZ_PORTAL);
    add_actor(FORMER_PORTAL, KZ_PORTAL);
    add_actor(FORMER_PORTAL, KZ_ROLE_NONE);
    for (unsigned variant = 0; variant < 4; variant++) {
        for (const struct actor *sender = actors; sender < actors + COUNT_OF(actors); sender++) {
            connect_as(sender->number, variant % 2 == 1);
            for (const struct actor *author = actors; author < actors + COUNT_OF(actors); author++)
                check_author(sender, author, variant >= 2);
        }
    }
}

static void a_key_with_two_roles_has_the_duties_of_the_role_that_it_uses(void **state)
{
    struct message without_code = command_of(entry_of(KZ_REST), PARTNER, KZ_CLERK);
    (void)state;

    without_code.code = NULL;
    define_actor(PARTNER, KZ_PORTAL, KZ_CLERK);
    connect_as(KZ_CLERK, false);
    assert_int_equal(denial_as(KZ_REST, PARTNER, 0), KZ_REASON_NONE);
    assert_int_equal(denial_of(without_code, false), KZ_REASON_CODE);
    assert_int_equal(denial_as(KZ_SECRET, PARTNER, KZ_CLERK), KZ_REASON_ROLE);
    assert_int_equal(denial_as(KZ_SECRET, KZ_CLERK, 0), KZ_REASON_NOT_SIGNED);
    assert_int_equal(denial_as(KZ_SECRET, KZ_CLERK, KZ_CLERK), KZ_REASON_NONE);
    assert_int_equal(denial_as(KZ_REST, KZ_PORTAL, 0), KZ_REASON_OTHER_KEY);
}

static void define_with_altered_key(uint32_t number, enum kz_role role, uint32_t key, size_t byte)
{
    struct kz_entry entry = kz_sim_actor(++requests, key, role);
    entry.actor_entry.number = number;
    entry.actor_entry.key_hash[byte] ^= 1;
    administer(entry);
}

static void every_byte_of_a_key_hash_counts(void **state)
{
    (void)state;
    for (size_t byte = 0; byte < KZ_HASH_SIZE; byte++) {
        define_with_altered_key(SECOND_CLERK, KZ_CLERK, KZ_CLERK, byte);
        define_with_altered_key(PARTNER, KZ_PORTAL, KZ_PORTAL, byte);
        define_with_altered_key(NEWCOMER, KZ_AUDITOR, STRANGER, byte);
        connect_as(KZ_PORTAL, false);
        assert_int_equal(denial_as(KZ_APPLICATION, SECOND_CLERK, KZ_CLERK), KZ_REASON_OTHER_KEY);
        assert_int_equal(denial_as(KZ_APPLICATION, PARTNER, 0), KZ_REASON_OTHER_KEY);
        connect_as(STRANGER, false);
        assert_int_equal(denial_as(KZ_APPLICATION, KZ_CLERK, KZ_CLERK), KZ_REASON_NO_ACTOR);
    }
}

/* ---- Family codes ---- */

static void a_code_opens_only_its_own_application_until_it_is_replaced(void **state)
{
    const uint64_t first = application;
    struct kz_entry other = entry_of(KZ_APPLICATION);
    struct kz_entry replacement = entry_of(KZ_SECRET);
    (void)state;

    kz_sha256(other_code, KZ_CODE_SIZE, other.application.secret_hash);
    application = administer(other);
    connect_as(KZ_PORTAL, false);
    assert_int_equal(denial_as(KZ_REST, KZ_PORTAL, 0), KZ_REASON_CODE);
    assert_int_equal(denial_as(KZ_REST, KZ_PORTAL, KZ_PORTAL), KZ_REASON_CODE);
    application = first;
    assert_int_equal(denial_as(KZ_REST, KZ_PORTAL, 0), KZ_REASON_NONE);

    kz_sha256(other_code, KZ_CODE_SIZE, replacement.secret.secret_hash);
    administer(replacement);
    struct message message = command_of(entry_of(KZ_READY), KZ_PORTAL, 0);
    assert_int_equal(denial_of(message, false), KZ_REASON_CODE);
    assert_int_equal(denial_of(message, true), KZ_REASON_CODE);
    message.code = other_code;
    assert_int_equal(denial_of(message, false), KZ_REASON_NONE);
}

/* The state keeps the first KZ_ID_SIZE bytes of the hash. */
static void every_stored_byte_of_the_hash_of_a_code_counts(void **state)
{
    (void)state;
    connect_as(KZ_PORTAL, false);
    for (size_t byte = 0; byte < KZ_ID_SIZE; byte++) {
        struct kz_entry replacement = entry_of(KZ_SECRET);
        replacement.secret.secret_hash[byte] ^= 1;
        administer(replacement);
        assert_int_equal(denial_as(KZ_REST, KZ_PORTAL, 0), KZ_REASON_CODE);
    }
}

/* ---- Several commands at once ---- */

static void each_command_of_a_submit_has_its_own_signature_and_code(void **state)
{
    static const enum kz_reason reasons[] = {KZ_REASON_NONE, KZ_REASON_SIGNATURE, KZ_REASON_NONE,
                                             KZ_REASON_CODE, KZ_REASON_SIGNED_AT};
    static struct message messages[KZ_DECODE_AHEAD * COUNT_OF(reasons)];
    struct kz_answer answers[COUNT_OF(messages)];
    (void)state;

    for (struct message *next = messages; next < messages + COUNT_OF(messages); next += 5) {
        next[0] = message_of(KZ_CLERK, KZ_REST, RIGHTLY);
        next[1] = message_of(KZ_CLERK, KZ_REST, FOR_ANOTHER_CLUSTER);
        next[2] = message_of(KZ_PORTAL, KZ_REST, UNSIGNED);
        next[3] = message_of(KZ_PORTAL, KZ_REST, UNSIGNED);
        next[3].code = NULL;
        next[4] = message_of(KZ_CLERK, KZ_REST, SIX_MINUTES_OLD);
    }
    connect_as(KZ_PORTAL, false);
    submit(messages, COUNT_OF(messages), false);
    await_all(answers, COUNT_OF(messages));
    for (size_t i = 0; i < COUNT_OF(messages); i++)
        assert_int_equal(answers[i].reason, reasons[i % COUNT_OF(reasons)]);
}

static struct message change_of(uint32_t number, enum kz_role role)
{
    return command_of(kz_sim_actor(++requests, number, role), SAFE, SAFE);
}

static void a_command_behind_an_actor_entry_is_checked_after_that_entry(void **state)
{
    add_actor(PARTNER, KZ_PORTAL);
    struct message messages[] = {
        change_of(KZ_CLERK, KZ_ROLE_NONE),
        change_of(NEWCOMER, KZ_CLERK),
        change_of(KZ_PORTAL, KZ_PORTAL),
        command_of(entry_of(KZ_REST), KZ_CLERK, KZ_CLERK),
        command_of(entry_of(KZ_REST), NEWCOMER, NEWCOMER),
        command_of(entry_of(KZ_REST), NEWCOMER, 0),
        command_of(entry_of(KZ_REST), KZ_PORTAL, 0),
        command_of(entry_of(KZ_REST), KZ_PORTAL, 0),
        command_of(entry_of(KZ_REST), PARTNER, 0),
    };
    const enum kz_reason reasons[COUNT_OF(messages)] = {[3] = KZ_REASON_ROLE,
                                                        [5] = KZ_REASON_SIGNATURE,
                                                        [7] = KZ_REASON_CODE,
                                                        [8] = KZ_REASON_OTHER_KEY};
    struct kz_answer answers[COUNT_OF(messages)];
    (void)state;

    sign_message(&messages[5], NEWCOMER, FOR_ANOTHER_CLUSTER);
    messages[7].code = other_code;
    connect_as(KZ_PORTAL, false);
    submit(messages, COUNT_OF(messages), false);
    await_all(answers, COUNT_OF(messages));
    for (size_t i = 0; i < COUNT_OF(messages); i++) {
        assert_int_equal(answers[i].reason, reasons[i]);
        assert_int_equal(answers[i].code == KZ_ANSWER_APPLIED, reasons[i] == KZ_REASON_NONE);
    }
}

/* ---- What the leader cannot know yet ---- */

/* The shell verifies no signature from a key that is still unknown when the command arrives. */
static void a_signature_that_was_not_verified_is_not_accepted(void **state)
{
    const struct message messages[] = {message_of(KZ_CLERK, KZ_REST, RIGHTLY),
                                       message_of(KZ_CLERK, KZ_REST, UNSIGNED)};
    struct kz_entry registration = kz_sim_actor(++requests, NEWCOMER, KZ_PORTAL);
    struct kz_sim_client safe;
    struct kz_answer answers[COUNT_OF(messages)];
    (void)state;

    connect_as(NEWCOMER, false);
    kz_sim_connect_as(&sim, &safe, leader, SAFE, false);
    safe.portal = UINT32_MAX;
    registration.actor = SAFE;
    sim.nodes[leader].disk.slow_ms = 40;
    kz_sim_submit(&safe, &registration);
    kz_sim_run(&sim, 10);
    submit(messages, COUNT_OF(messages), false);
    await_all(answers, COUNT_OF(messages));
    assert_int_equal(answers[0].code, KZ_ANSWER_BUSY);
    assert_int_equal(answers[1].reason, KZ_REASON_NOT_SIGNED);
    assert_int_equal(denial_of(messages[0], false), KZ_REASON_NONE);
    kz_sim_disconnect(&safe);
}

/* A newer leader may have changed keys, codes and applications, but no signature. */
static void a_leader_without_a_quorum_refuses_only_bad_signatures(void **state)
{
    struct kz_entry without_id, about_nothing;
    struct kz_answer answer;
    (void)state;

    found_city(3);
    without_id = about_nothing = entry_of(KZ_REST);
    memset(without_id.request, 0, KZ_ID_SIZE);
    about_nothing.application_only.application = 9999;
    const struct {
        struct message message;
        enum kz_reason reason; /* KZ_REASON_NONE if the answer must wait. */
    } cases[] = {
        {message_of(KZ_CLERK, KZ_REST, FOR_ANOTHER_CLUSTER), KZ_REASON_SIGNATURE},
        {message_of(KZ_CLERK, KZ_REST, SIX_MINUTES_OLD), KZ_REASON_SIGNED_AT},
        {command_of(without_id, KZ_CLERK, KZ_CLERK), KZ_REASON_NO_REQUEST},
        {message_of(KZ_CLERK, KZ_REST, WITH_ANOTHER_KEY), KZ_REASON_NONE},
        {message_of(KZ_CLERK, KZ_REST, UNSIGNED), KZ_REASON_NONE},
        {message_of(KZ_AUDITOR, KZ_REST, RIGHTLY), KZ_REASON_NONE},
        {command_of(about_nothing, KZ_PORTAL, 0), KZ_REASON_NONE},
    };
    connect_as(KZ_PORTAL, false);
    kz_sim_run(&sim, 10);
    kz_sim_isolate(&sim, leader);
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        bool is_answered = kz_sim_await(&client, submit(&cases[i].message, 1, false), 8, &answer);
        assert_int_equal(is_answered, cases[i].reason != KZ_REASON_NONE);
        if (is_answered) assert_int_equal(answer.reason, cases[i].reason);
    }
}

/* ---- Retries ---- */

static struct kz_answer answer_to(struct kz_entry entry, uint32_t author, uint32_t signer)
{
    const struct message message = command_of(entry, author, signer);
    return send_message(&message);
}

static void a_retry_without_the_right_learns_only_results_that_concern_nobody(void **state)
{
    struct {
        struct kz_entry entry;
        enum kz_result result;
    } cases[] = {
        {{KZ_POLICY, .policy = {.territory = 9}}, KZ_RESULT_UNKNOWN_TERRITORY},
        {{KZ_VACANCY, .places = {.kindergarten = 9}}, KZ_RESULT_UNKNOWN_KINDERGARTEN},
        {{KZ_ENROL, .application_only = {9999}}, KZ_RESULT_UNKNOWN_APPLICATION},
        {{KZ_VACANCY, .places = {.kindergarten = CITY}}, KZ_RESULT_INVALID},
        {{KZ_ENROL, .application_only = {application}}, KZ_RESULT_WRONG_STATE},
    };
    (void)state;

    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        kz_sim_set_request(&cases[i].entry, ++requests);
        assert_int_equal(answer_to(cases[i].entry, SAFE, SAFE).result, cases[i].result);
        assert_int_equal(answer_to(cases[i].entry, SAFE, SAFE).code, KZ_ANSWER_REPEATED);
        assert_int_equal(answer_to(cases[i].entry, KZ_CLERK, KZ_CLERK).result,
                         i < 3 ? cases[i].result : KZ_RESULT_NOT_ALLOWED);
    }
    struct kz_entry other_command = entry_of(KZ_CALENDAR);
    kz_sim_set_request(&other_command, 1);
    assert_int_equal(answer_to(other_command, KZ_CLERK, KZ_CLERK).result, KZ_RESULT_CONFLICT);
}

static void a_retry_that_names_an_actor_must_prove_it(void **state)
{
    const struct kz_entry entry = entry_of(KZ_REST);
    (void)state;

    add_actor(PARTNER, KZ_PORTAL);
    connect_as(KZ_PORTAL, false);
    assert_int_equal(answer_to(entry, KZ_PORTAL, 0).result, KZ_RESULT_OK);
    assert_int_equal(answer_to(entry, KZ_CLERK, 0).reason, KZ_REASON_NOT_SIGNED);
    assert_int_equal(answer_to(entry, PARTNER, 0).reason, KZ_REASON_OTHER_KEY);
    assert_int_equal(answer_to(entry, KZ_PORTAL, 0).code, KZ_ANSWER_REPEATED);
}

/* A local client that creates the first actor with another key loses its own rights by that. */
static void a_local_stranger_may_retry_only_the_creation_of_the_first_actor(void **state)
{
    const struct kz_entry first = kz_sim_actor(1, SAFE, KZ_ADMINISTRATOR);
    /* In memory, the fields of the vacancy look like those of a global administrator. */
    struct kz_entry others[] = {kz_sim_actor(1, SAFE, KZ_CLERK),
                                first,
                                {KZ_VACANCY, .places = {CITY, 0x800 + KZ_ADMINISTRATOR, 0, 0}}};
    (void)state;

    others[1].actor_entry.territory = CITY;
    kz_sim_set_request(&others[2], 1);
    serve(&(struct kz_sim_options){.seed = 4, .nodes = 1});
    assert_int_equal(answer_to(first, 0, 0).code, KZ_ANSWER_APPLIED);
    assert_int_equal(answer_to(first, 0, 0).code, KZ_ANSWER_REPEATED);
    assert_int_equal(answer_to(first, SAFE, 0).reason, KZ_REASON_NO_ACTOR);
    for (size_t i = 0; i < COUNT_OF(others); i++)
        assert_int_equal(answer_to(others[i], 0, 0).reason, KZ_REASON_NO_ACTOR);
    connect_as(STRANGER, true);
    assert_int_equal(answer_to(first, 0, 0).reason, KZ_REASON_NO_ACTOR);
}

/* ---- Before the first actor ---- */

static void before_the_first_actor_only_signatures_and_the_machine_count(void **state)
{
    const struct kz_entry entry = entry_of(KZ_TERRITORY);
    (void)state;

    serve(&(struct kz_sim_options){.seed = 4, .nodes = 1});
    assert_true(kz_sim_converge(&sim, 5000));
    assert_int_equal(denial_of(message_of(KZ_CLERK, KZ_TERRITORY, FOR_ANOTHER_CLUSTER), false),
                     KZ_REASON_SIGNATURE);
    assert_int_equal(denial_as(KZ_TERRITORY, KZ_CLERK, KZ_CLERK), KZ_REASON_NONE);
    assert_int_equal(answer_to(entry, KZ_CLERK, 0).code, KZ_ANSWER_APPLIED);
    assert_int_equal(answer_to(entry, KZ_CLERK, 0).code, KZ_ANSWER_REPEATED);
    assert_int_equal(answer_to(entry, 0, 0).code, KZ_ANSWER_REPEATED);
    connect_as(KZ_CLERK, true);
    assert_int_equal(answer_to(entry, 0, 0).reason, KZ_REASON_NOT_LOCAL);
    assert_int_equal(denial_as(KZ_TERRITORY, KZ_CLERK, KZ_CLERK), KZ_REASON_NOT_LOCAL);
}

#define ALONE(name) cmocka_unit_test_teardown(name, end)

/* Otherwise a revision would reveal whether an object in another territory has changed. */
static void an_author_outside_its_scope_learns_nothing_from_a_revision(void **state)
{
    (void)state;
    const struct kz_entry other = {
        .type = KZ_TERRITORY, .request = {0xff}, .territory = {CITY + 1, {"Qala", 4}, 300}};
    const struct message message = command_of(other, LOCAL, LOCAL);
    uint8_t bytes[2 * KZ_RECORD_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    struct kz_message_writer frame;
    struct kz_answer answer;

    struct kz_entry local = kz_sim_actor(++requests, LOCAL, KZ_ADMINISTRATOR);
    local.actor_entry.territory = CITY;
    administer(local);
    connect_as(LOCAL, false);
    kz_submit_begin(&frame, &writer);
    kz_submit_add(&frame,
                  &(struct kz_command){message.record, (uint16_t)message.size, .revision = 7});
    kz_message_finish(&frame, client.next_tag);
    kz_sim_send(&client, &writer);
    assert_true(kz_sim_await(&client, client.next_tag++, 1000, &answer));
    assert_int_equal(answer.result, KZ_RESULT_NOT_ALLOWED);
    assert_int_equal(answer.reason, KZ_REASON_NONE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_CITY(nobody_submits_as_an_actor_whose_key_it_lacks),
        IN_CITY(a_key_with_two_roles_has_the_duties_of_the_role_that_it_uses),
        IN_CITY(every_byte_of_a_key_hash_counts),
        IN_CITY(a_code_opens_only_its_own_application_until_it_is_replaced),
        IN_CITY(every_stored_byte_of_the_hash_of_a_code_counts),
        IN_CITY(each_command_of_a_submit_has_its_own_signature_and_code),
        IN_CITY(a_command_behind_an_actor_entry_is_checked_after_that_entry),
        IN_CITY(a_signature_that_was_not_verified_is_not_accepted),
        ALONE(a_leader_without_a_quorum_refuses_only_bad_signatures),
        IN_CITY(a_retry_without_the_right_learns_only_results_that_concern_nobody),
        IN_CITY(a_retry_that_names_an_actor_must_prove_it),
        IN_CITY(an_author_outside_its_scope_learns_nothing_from_a_revision),
        ALONE(a_local_stranger_may_retry_only_the_creation_of_the_first_actor),
        ALONE(before_the_first_actor_only_signatures_and_the_machine_count),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
