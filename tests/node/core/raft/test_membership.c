/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/node/core/raft/records.h"
#include "tests/statemachine/base/testing.h"

#include "node/core/raft/membership_history.h"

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

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_payload_is_what_libraft_decodes_to_the_same_members),
        cmocka_unit_test(committed_ones_come_out_once_and_in_order),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
