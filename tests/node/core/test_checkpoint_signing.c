/* SPDX-License-Identifier: Apache-2.0 */
/* The conditions under which a node reports and signs a checkpoint's hashes, counts the reports and
 * signatures of its peers, and appends the checkpoint (G7, G8). */
#include "tests/node/core/lone_core.h"

static const uint8_t no_signature[KZ_SIGNATURE_SIZE];

/* ---- Quorums ---- */

enum stance {
    SIGNS,
    AGREES,        /* It reports the same hashes, with a signature of other ones. */
    DIFFERS,       /* It reports another state, with a signature of this node's hashes. */
    DIFFERS_ALONE, /* It reports positions that no other node has. */
    LAGS,          /* It reports another range of entries, with a signature of this node's. */
    IS_UNKNOWN,    /* It has never connected. */
    STANCES
};

static void take_stance(uint64_t id, enum stance stance, const struct kz_digest_value *own)
{
    struct kz_digest_value other = *own;
    other.state[KZ_ID_SIZE - 1] ^= stance == DIFFERS || stance == AGREES;
    if (stance == DIFFERS_ALONE) other.positions[1] = (uint8_t)id;
    if (stance == LAGS && id % 2 == 0) other.at--;
    if (stance == LAGS && id % 2 == 1) other.since++;

    if (stance == AGREES)
        report(id, own, &other);
    else if (stance != IS_UNKNOWN)
        report(id, &other, own);
}

/* Checks that the due checkpoint has OWN hashes, and the signatures of just the SIGNERS, which is a
 * set with one bit for each node id. */
static void check_checkpoint(const struct kz_digest_value *own, unsigned signers)
{
    struct kz_entry entry;
    uint8_t expected[KZ_SIGNATURE_SIZE];
    const struct kz_entry bare = checkpoint_of(own);
    assert_true(kz_agreement_due(&core, &entry));
    assert_int_equal(entry.type, KZ_CHECKPOINT);
    assert_memory_equal(&entry.checkpoint, &bare.checkpoint,
                        offsetof(struct kz_checkpoint_fields, count));
    for (unsigned i = 0; i < entry.checkpoint.count; i++) {
        const struct kz_node_signature *signature = &entry.checkpoint.signatures[i];
        sign_as(signature->node, own, expected);
        assert_memory_equal(signature->signature, expected, KZ_SIGNATURE_SIZE);
        assert_memory_equal(signature->key, around.members.members[signature->node - 1].key,
                            KZ_PUBLIC_KEY_SIZE);
        signers ^= 1U << signature->node;
    }
    assert_int_equal(signers, 0);
}

/* Each digit of CHOICE, in base STANCES, is the stance of one other voter. Standbys all sign. */
static void check_votes(unsigned voters, unsigned standbys, unsigned choice)
{
    uint64_t self = 1 + choice % voters;
    unsigned quorum = voters / 2 + 1;
    unsigned counts[STANCES] = {[SIGNS] = 1};
    unsigned signers = 1U << self;
    begin_with(self, voters, standbys, kz_rules_known());
    const struct kz_digest_value own = hash_barrier();
    for (uint64_t id = 1; id <= voters + standbys; id++) {
        if (id == self) continue;
        take_stance(id, id > voters ? SIGNS : choice % STANCES, &own);
        if (id > voters) continue;
        counts[choice % STANCES]++;
        signers |= (unsigned)(choice % STANCES == SIGNS) << id;
        choice /= STANCES;
    }
    step();

    bool is_agreed = counts[SIGNS] + counts[AGREES] >= quorum;
    bool is_outvoted = counts[DIFFERS] >= quorum;
    bool have_all_reported = counts[LAGS] + counts[IS_UNKNOWN] == 0;
    assert_int_equal(around.signed_count, is_agreed);
    assert_int_equal(around.verified_count > 0, is_agreed);
    assert_int_equal(core.halted, is_outvoted || (!is_agreed && have_all_reported));
    if (core.halted) {
        assert_int_equal(core.halt.status, KZ_CORRUPT);
        assert_non_null(strstr(core.halt.text, is_outvoted ? "but a majority" : "no majority"));
        assert_true(core.halt_due_ms > core.now_ms);
        return;
    }
    core.now_ms += KZ_SIGNATURES_MS - 1;
    assert_int_equal(due(), counts[SIGNS] == voters ? KZ_CHECKPOINT : NOTHING_DUE);
    core.now_ms++;
    if (counts[SIGNS] >= quorum)
        check_checkpoint(&own, signers);
    else
        assert_int_equal(due(), NOTHING_DUE);
}

static void only_a_majority_of_the_voters_signs_appends_or_halts(void **state)
{
    (void)state;
    for (unsigned voters = 1, choices = 1; voters <= 5; voters++, choices *= STANCES) {
        for (unsigned choice = 0; choice < choices; choice++) {
            if (voters < 5 || choice % 2 == 0) check_votes(voters, 0, choice);
            if (voters < 5 || choice % 2 == 1) check_votes(voters, 1 + choice % 3, choice);
        }
    }
}

/* ---- Signing ---- */

static void a_node_signs_only_after_the_result_of_the_barrier_is_stored(void **state)
{
    (void)state;
    begin(1, 0);
    const struct kz_digest_value own = hash_barrier();
    core.results.stored = own.at - 1;
    step();
    assert_int_equal(around.signed_count, 0);
    assert_int_equal(due(), NOTHING_DUE);

    core.results.stored = own.at;
    step();
    check_checkpoint(&own, 1U << 1);
}

static void a_node_signs_each_barrier_once_and_in_order(void **state)
{
    (void)state;
    begin(1, 0);
    core.results.stored = 100;
    assert_true(kz_checkpoints_sign(&core, &(struct kz_digest_value){.at = 10}));
    assert_false(kz_checkpoints_sign(&core, &(struct kz_digest_value){.at = 10, .root = {1}}));
    assert_false(kz_checkpoints_sign(&core, &(struct kz_digest_value){.at = 9}));
    assert_true(kz_checkpoints_sign(&core, &(struct kz_digest_value){.at = 11}));
    assert_int_equal(around.signed_count, 2);
}

static void nothing_is_begun_or_signed_until_the_ledger_names_the_cluster_and_the_key(void **state)
{
    enum { NO_CLUSTER, NO_MEMBER, OTHER_KEY, COMPLETE };
    (void)state;
    for (int kind = 0; kind <= COMPLETE; kind++) {
        begin(3, 0);
        core.results.stored = core.applied;
        if (kind == NO_CLUSTER) memset(around.members.cluster, 0, KZ_ID_SIZE);
        if (kind == NO_MEMBER) around.members.members[0].id = 4;
        if (kind == OTHER_KEY) around.members.members[0].key[KZ_PUBLIC_KEY_SIZE - 1] ^= 1;
        assert_int_equal(due(), kind == COMPLETE ? KZ_BARRIER : NOTHING_DUE);
        assert_int_equal(kz_checkpoints_sign(&core, &(struct kz_digest_value){.at = 1}),
                         kind == COMPLETE);
        assert_int_equal(around.signed_count, kind == COMPLETE);
    }
}

static void a_node_without_the_roots_of_the_newest_barrier_takes_no_part(void **state)
{
    (void)state;
    assert_false(kz_checkpoints_add_roots(&core, &(struct kz_digest_value){.at = 0}));
    for (int offset = -1; offset <= 1; offset++) {
        struct kz_core_metrics metrics = {0};
        begin(5, 0);
        for (uint64_t id = 2; id <= 5; id++)
            connect_peer(id);
        core.results.stored = apply(KZ_BARRIER);
        deliver_roots(core.applied + (uint64_t)offset);
        step();
        report(2, &(struct kz_digest_value){.at = 1, .version = 3}, NULL);
        step();
        kz_agreement_metrics(&core, &metrics);
        assert_false(core.halted);
        assert_int_equal(metrics.digest_differs, 0);
        assert_int_equal(around.sent[2].count, offset == 0);
    }
}

static void a_node_that_no_longer_votes_neither_reports_nor_signs_nor_halts(void **state)
{
    (void)state;
    for (uint8_t difference = 0; difference <= 1; difference++) {
        begin(3, 0);
        struct kz_digest_value hashes = hash_barrier();
        hashes.root[0] ^= difference;
        report(2, &hashes, &hashes);
        report(3, &hashes, &hashes);
        if (difference == 0) kz_agreement_evaluate(&core);
        around.members.members[0].role = KZ_STANDBY;
        step();
        assert_false(core.halted);
        assert_int_equal(around.signed_count + around.sent[2].count, 0);
    }
}

/* ---- Reports ---- */

static void a_report_has_a_signature_only_of_the_hashes_that_it_carries(void **state)
{
    uint8_t signature[KZ_SIGNATURE_SIZE];
    (void)state;
    begin(3, 0);
    connect_peer(2);
    for (unsigned round = 0; round < 3; round++) {
        const struct kz_digest_value own = hash_barrier();
        step();
        assert_true(kz_digest_values_equal(&around.sent[2].hashes, &own));
        assert_memory_equal(around.sent[2].signature, no_signature, KZ_SIGNATURE_SIZE);

        around.fails_to_sign = round == 2;
        report(2, &own, NULL);
        step();
        sign_as(1, &own, signature);
        assert_memory_equal(around.sent[2].signature, round == 2 ? no_signature : signature,
                            KZ_SIGNATURE_SIZE);
    }
}

static void each_connected_voter_gets_a_report_once_on_each_link(void **state)
{
    (void)state;
    begin(4, 1);
    for (uint64_t id = 2; id <= 5; id++)
        connect_peer(id);
    kz_peers_find(&core, 3)->dialed = NULL;
    around.fails_to_send = true;
    hash_barrier();
    around.fails_to_send = false;
    step();
    for (uint64_t id = 0; id <= 5; id++)
        assert_int_equal(around.sent[id].count, id == 2 || id == 4);

    around.links[2] = (struct kz_link_state){0};
    step();
    assert_int_equal(around.sent[2].count, 2);
    assert_int_equal(around.sent[4].count, 1);
}

static void a_malformed_report_closes_the_link_and_is_not_counted(void **state)
{
    (void)state;
    begin(3, 0);
    const struct kz_digest_value own = hash_barrier();
    report(2, &own, NULL);
    assert_int_equal(around.refused_count, 0);
    report(2, &(struct kz_digest_value){.at = own.at, .since = own.at, .version = 3}, NULL);
    assert_int_equal(around.refused_count, 1);
    assert_true(kz_digest_values_equal(&kz_peers_find(&core, 2)->reported, &own));
}

static void a_peer_that_differs_is_logged_before_and_after_the_checkpoint(void **state)
{
    (void)state;
    for (unsigned kind = 0; kind < 4; kind++) {
        bool differs = kind % 2 == 1;
        struct kz_core_metrics metrics = {0};
        begin(3, 0);
        struct kz_digest_value hashes = hash_barrier();
        const struct kz_entry checkpoint = checkpoint_of(&hashes);
        if (kind >= 2) apply_entry(&checkpoint);
        step();
        hashes.results[0] ^= differs;
        report(2, &hashes, NULL);
        kz_agreement_metrics(&core, &metrics);
        assert_int_equal(has_logged("digest_differs"), differs);
        assert_int_equal(metrics.digest_differs, differs);
    }
}

/* ---- Appending ---- */

/* Begins a cluster of three voters that have all signed a checkpoint, and returns its hashes. */
static struct kz_digest_value begin_signed(void)
{
    begin(3, 0);
    const struct kz_digest_value own = hash_barrier();
    report(2, &own, &own);
    report(3, &own, &own);
    step();
    assert_int_equal(due(), KZ_CHECKPOINT);
    return own;
}

static void nothing_is_appended_until_the_last_such_entry_and_membership_are_applied(void **state)
{
    uint64_t *const indexes[] = {&core.comparison.appended_index, &around.members_index};
    (void)state;
    for (size_t i = 0; i < COUNT_OF(indexes); i++) {
        begin_signed();
        *indexes[i] = core.applied + 1;
        assert_int_equal(due(), NOTHING_DUE);
        apply(KZ_CLAIM);
        assert_int_equal(due(), KZ_CHECKPOINT);
    }
}

static void a_checkpoint_is_not_appended_after_itself_or_a_newer_barrier(void **state)
{
    (void)state;
    for (int is_barrier = 0; is_barrier <= 1; is_barrier++) {
        const struct kz_digest_value own = begin_signed();
        const struct kz_entry next =
            is_barrier ? (struct kz_entry){.type = KZ_BARRIER} : checkpoint_of(&own);
        apply_entry(&next);
        assert_int_equal(due(), NOTHING_DUE);
        step();
        assert_int_equal(due(), NOTHING_DUE);
    }
}

static void a_checkpoint_is_not_appended_after_its_majority_has_moved_on(void **state)
{
    (void)state;
    struct kz_digest_value later = begin_signed();
    later.at++;
    report(2, &later, NULL);
    report(3, &later, NULL);
    step();
    assert_int_equal(due(), NOTHING_DUE);
}

static void a_new_leader_does_not_append_what_it_collected_for_an_earlier_barrier(void **state)
{
    (void)state;
    begin_signed();
    core.role = KZ_FOLLOWER;
    around.verified_count = 0;
    const struct kz_digest_value own = hash_barrier();
    report(2, &own, &own);
    step();
    assert_int_equal(around.signed_count, 2);
    assert_int_equal(around.verified_count, 0);
    core.role = KZ_LEADER;
    assert_int_equal(due(), NOTHING_DUE);
}

static void after_a_membership_change_the_signatures_are_counted_again(void **state)
{
    (void)state;
    const struct kz_digest_value own = begin_signed();
    around.verified_count = 0;
    apply(KZ_CLAIM);
    step();
    assert_int_equal(around.verified_count, 0);

    core.now_ms += KZ_SIGNATURES_MS;
    around.members.count = 2;
    around.members_index = apply(KZ_MEMBERSHIP);
    assert_int_equal(due(), KZ_BARRIER);
    step();
    check_checkpoint(&own, 1U << 1 | 1U << 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(only_a_majority_of_the_voters_signs_appends_or_halts, end),
        cmocka_unit_test_teardown(a_node_signs_only_after_the_result_of_the_barrier_is_stored, end),
        cmocka_unit_test_teardown(a_node_signs_each_barrier_once_and_in_order, end),
        cmocka_unit_test_teardown(
            nothing_is_begun_or_signed_until_the_ledger_names_the_cluster_and_the_key, end),
        cmocka_unit_test_teardown(a_node_without_the_roots_of_the_newest_barrier_takes_no_part,
                                  end),
        cmocka_unit_test_teardown(a_node_that_no_longer_votes_neither_reports_nor_signs_nor_halts,
                                  end),
        cmocka_unit_test_teardown(a_report_has_a_signature_only_of_the_hashes_that_it_carries, end),
        cmocka_unit_test_teardown(each_connected_voter_gets_a_report_once_on_each_link, end),
        cmocka_unit_test_teardown(a_malformed_report_closes_the_link_and_is_not_counted, end),
        cmocka_unit_test_teardown(a_peer_that_differs_is_logged_before_and_after_the_checkpoint,
                                  end),
        cmocka_unit_test_teardown(
            nothing_is_appended_until_the_last_such_entry_and_membership_are_applied, end),
        cmocka_unit_test_teardown(a_checkpoint_is_not_appended_after_itself_or_a_newer_barrier,
                                  end),
        cmocka_unit_test_teardown(a_checkpoint_is_not_appended_after_its_majority_has_moved_on,
                                  end),
        cmocka_unit_test_teardown(
            a_new_leader_does_not_append_what_it_collected_for_an_earlier_barrier, end),
        cmocka_unit_test_teardown(after_a_membership_change_the_signatures_are_counted_again, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
