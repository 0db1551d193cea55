/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/node/core/raft/records.h"
#include "tests/statemachine/base/testing.h"

#include "node/core/raft/membership_history.h"

typeof(raft_configuration_encode) real_encode __asm__("__real_raft_configuration_encode");
typeof(raft_configuration_encode) checked_encode __asm__("__wrap_raft_configuration_encode");

/* libraft's encoder requires at least one server, but not every build of libraft asserts that. */
int checked_encode(const struct raft_configuration *configuration, struct raft_buffer *out_payload)
{
    assert_true(configuration->n > 0);
    return real_encode(configuration, out_payload);
}

static struct kz_membership_fields fields_of(const char *roles, uint8_t *record)
{
    size_t size = kz_test_membership(roles, record, KZ_RECORD_SIZE_MAX);
    struct kz_entry entry;
    assert_int_equal(kz_record_decode(record, size, &entry), KZ_OK);
    return entry.membership;
}

static void a_payload_is_what_libraft_decodes_to_the_same_members(void **state)
{
    (void)state;
    static const char *const memberships[] = {"", "v", "vsp", "vvvvv", "vvvvvvvvvvvvvvvs"};
    for (unsigned i = 0; i < COUNT_OF(memberships); i++) {
        uint8_t record[KZ_RECORD_SIZE_MAX];
        struct kz_membership_fields fields = fields_of(memberships[i], record);
        struct raft_buffer payload = kz_membership_payload(&fields);
        struct raft_configuration configuration;
        assert_int_equal(raft_configuration_decode(&payload, &configuration), 0);
        assert_int_equal(configuration.n, fields.count);
        for (unsigned j = 0; j < configuration.n; j++) {
            assert_int_equal(configuration.servers[j].id, fields.members[j].id);
            assert_int_equal(configuration.servers[j].role, fields.members[j].role);
            assert_int_equal(strlen(configuration.servers[j].address), fields.members[j].peer.size);
        }
        raft_configuration_close(&configuration);
        raft_free(payload.base);
    }
}

static void committed_ones_come_out_once_and_in_order(void **state)
{
    (void)state;
    struct kz_memberships memberships = {0};
    assert_int_equal(kz_memberships_last(&memberships)->count, 0);
    static const char *const roles[] = {"v", "vs", "vv", "vvs", "vvv", "vvvs"};
    for (unsigned i = 0; i < COUNT_OF(roles); i++) {
        uint8_t record[KZ_RECORD_SIZE_MAX];
        size_t size = kz_test_membership(roles[i], record, sizeof record);
        assert_true(kz_memberships_append(&memberships, 10 * (i + 1), record, size));
    }
    assert_null(kz_memberships_commit(&memberships, 9));
    assert_int_equal(kz_memberships_commit(&memberships, 35)->index, 10);
    assert_int_equal(kz_memberships_commit(&memberships, 35)->index, 20);
    assert_int_equal(kz_memberships_commit(&memberships, 35)->index, 30);
    assert_null(kz_memberships_commit(&memberships, 35));
    assert_int_equal(kz_memberships_last(&memberships)->count, 4);
    kz_memberships_truncate(&memberships, 40);
    assert_int_equal(kz_memberships_last(&memberships)->count, 2);
    assert_null(kz_memberships_commit(&memberships, 100));
    uint8_t record[KZ_RECORD_SIZE_MAX] = {0};
    assert_false(kz_memberships_append(&memberships, 40, record, 50));
    kz_memberships_finish(&memberships);
}

static void append(struct kz_memberships *memberships, uint64_t index, const char *roles)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    size_t size = kz_test_membership(roles, record, sizeof record);
    assert_true(kz_memberships_append(memberships, index, record, size));
}

static void a_commit_and_a_truncation_each_include_their_index(void **state)
{
    (void)state;
    struct kz_memberships memberships = {0};
    assert_null(kz_memberships_commit(&memberships, 100));
    append(&memberships, 10, "v");
    kz_memberships_truncate(&memberships, 11);
    assert_non_null(memberships.last);
    kz_memberships_truncate(&memberships, 10);
    assert_null(memberships.last);

    append(&memberships, 10, "v");
    for (uint64_t index = 11; index <= 13; index++)
        append(&memberships, index, "vs");
    for (uint64_t index = 10; index <= 11; index++) {
        assert_null(kz_memberships_commit(&memberships, index - 1));
        assert_int_equal(kz_memberships_commit(&memberships, index)->index, index);
    }
    kz_memberships_truncate(&memberships, 12);
    assert_int_equal(memberships.last->index, 11);
    assert_null(memberships.last->older);
    kz_memberships_finish(&memberships);
}

static void only_the_memberships_among_the_first_entries_of_a_batch_are_taken(void **state)
{
    (void)state;
    uint8_t record[KZ_RECORD_SIZE_MAX];
    uint32_t size = (uint32_t)kz_test_membership("vv", record, sizeof record);
    struct kz_batch *batch = kz_batch_create(10, 4, 2000);
    kz_test_application(batch, 1, 0, 0);
    kz_batch_put(batch, 1, record, size);
    kz_batch_put(batch, 1, record, size);
    kz_batch_put(batch, 1, record, size - 1);

    static const uint64_t last_indexes[] = {0, 0, 11, 12, 12};
    for (uint32_t count = 0; count <= 4; count++) {
        struct kz_memberships memberships = {0};
        assert_int_equal(kz_memberships_take(&memberships, batch, count), count < 4);
        const uint8_t *application = kz_batch_record(batch, 0, &size);
        assert_false(kz_memberships_append(&memberships, 20, application, size));
        assert_int_equal(memberships.last != NULL ? memberships.last->index : 0,
                         last_indexes[count]);
        kz_memberships_finish(&memberships);
    }
    kz_batch_release(batch);
}

static void a_lone_voter_is_the_only_voter(void **state)
{
    (void)state;
    static const struct {
        const char *roles;
        uint64_t lone_voter;
    } cases[] = {{"", 0}, {"s", 0}, {"v", 1}, {"svp", 2}, {"--v", 3}, {"vv", 0}, {"vsvv", 0}};
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        uint8_t record[KZ_RECORD_SIZE_MAX];
        struct kz_membership_fields fields = fields_of(cases[i].roles, record);
        for (uint64_t id = 1; id <= 4; id++)
            assert_int_equal(kz_membership_is_lone_voter(&fields, id), id == cases[i].lone_voter);
    }
}

static void an_unusable_membership_has_no_configuration_and_no_lone_voter(void **state)
{
    (void)state;
    enum { NO_ID, NO_ADDRESS, SAME_ID, SAME_ADDRESS, NO_VOTER, FLAWS };
    for (unsigned flaw = 0; flaw < FLAWS; flaw++) {
        for (unsigned i = 0; i < 3; i++) {
            uint8_t record[KZ_RECORD_SIZE_MAX];
            struct kz_membership_fields fields = fields_of("svs", record);
            struct kz_member *member = &fields.members[i];
            const struct kz_member *other = &fields.members[(i + 1) % 3];
            if (flaw == NO_ID) member->id = 0;
            if (flaw == NO_ADDRESS) member->peer.size = 0;
            if (flaw == SAME_ID) member->id = other->id;
            if (flaw == SAME_ADDRESS) member->peer = other->peer;
            if (flaw == NO_VOTER) fields.members[1].role = KZ_STANDBY;
            assert_int_equal(kz_membership_configuration(&fields).n, 0);
            assert_false(kz_membership_is_lone_voter(&fields, fields.members[1].id));
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_payload_is_what_libraft_decodes_to_the_same_members),
        cmocka_unit_test(committed_ones_come_out_once_and_in_order),
        cmocka_unit_test(a_commit_and_a_truncation_each_include_their_index),
        cmocka_unit_test(only_the_memberships_among_the_first_entries_of_a_batch_are_taken),
        cmocka_unit_test(a_lone_voter_is_the_only_voter),
        cmocka_unit_test(an_unusable_membership_has_no_configuration_and_no_lone_voter),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
