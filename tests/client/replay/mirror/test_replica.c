/* SPDX-License-Identifier: Apache-2.0 */
/* A forged batch reaches neither the state that a mirror serves nor the callback that notifies. */
#include "client/replay/mirror/replica.h"
#include "tests/statemachine/base/testing.h"

static void count_entry(void *data, const struct kz_mirror_entry *entry)
{
    unsigned *count = data;
    (void)entry;
    (*count)++;
}

static void a_batch_with_a_forged_checkpoint_is_not_applied(void **state)
{
    static const struct kz_entry entries[] = {
        {.type = KZ_VERSION_ENTRY, .version = {.rules = 3}},
        {.type = KZ_BARRIER},
        {.type = KZ_CHECKPOINT, .checkpoint = {.at = 2, .version = 3, .count = 1}}};
    const uint8_t results[COUNT_OF(entries)] = {KZ_RESULT_OK};
    const uint8_t leaves[COUNT_OF(entries)][KZ_LEAF_HASH_SIZE] = {{0}};
    uint8_t record[KZ_RECORD_SIZE_MAX];
    unsigned reported = 0;
    uint32_t taken = 0;
    struct kz_error error;
    struct kz_batch *batch = kz_batch_create(1, COUNT_OF(entries), sizeof record);
    struct kz_change_index changes = {.end = COUNT_OF(entries)};
    struct kz_replica replica = {.state = {.arena = kz_arena_create()},
                                 .changes = &changes,
                                 .tiles = kz_tiles_create(NULL, NULL),
                                 .verifier = kz_checkpoint_verifier_create(NULL),
                                 .on_entry = count_entry,
                                 .data = &reported};
    (void)state;
    replica.state.machine = kz_machine_create(&replica.state.arena->allocator, 1);
    for (size_t i = 0; i < COUNT_OF(entries); i++)
        kz_batch_put(batch, 1, record,
                     (uint32_t)kz_record_encode(&entries[i], record, sizeof record));

    assert_int_equal(kz_replica_take(&replica, batch, results, leaves, &taken, &error),
                     KZ_MISMATCH);
    assert_int_equal(reported, 0);
    assert_int_equal(taken, 0);
    assert_int_equal(kz_machine_applied(replica.state.machine), 0);
    assert_int_equal(kz_tiles_size(replica.tiles), 0);
    assert_int_equal(replica.forged_index, 3);
    kz_replica_finish(&replica);
    kz_batch_release(batch);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_batch_with_a_forged_checkpoint_is_not_applied)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
