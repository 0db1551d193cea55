/* SPDX-License-Identifier: Apache-2.0 */
/* A checkpoint's Merkle root covers exactly the entries up to its barrier (G8). */
#include "log/log.h"
#include "node/core/ledger/checkpoint_merkle_roots.h"
#include "node/core/limits.h"
#include "statemachine/base/bytes.h"
#include "tests/statemachine/base/testing.h"

static uint64_t unreadable_index;

static void leaf_of(uint64_t index, uint8_t out_leaf[static KZ_HASH_SIZE])
{
    memset(out_leaf, 0, KZ_HASH_SIZE);
    kz_put_u64(out_leaf, index);
}

typeof(kz_log_read_leaves) fake_read_leaves __asm__("__wrap_kz_log_read_leaves");

enum kz_status fake_read_leaves(struct kz_log *log, uint64_t first, uint32_t count,
                                uint8_t (*out)[KZ_HASH_SIZE], struct kz_error *error)
{
    (void)log, (void)error;
    assert_in_range(count, 1, KZ_HASHED_AT_ONCE);
    for (uint32_t i = 0; i < count; i++) {
        if (first + i == unreadable_index) return KZ_CORRUPT;
        leaf_of(first + i, out[i]);
    }
    return KZ_OK;
}

static void the_root_covers_the_entries_up_to_the_barrier(void **state)
{
    static const uint64_t gaps[] = {1, 2, KZ_HASHED_AT_ONCE, KZ_HASHED_AT_ONCE + 1};
    static const uint8_t zeros[KZ_HASH_SIZE];
    struct kz_tree tree = {.size = 0};
    struct kz_tree naive = {.size = 0};
    struct kz_hashes hashes;
    uint8_t hash[KZ_HASH_SIZE];
    (void)state;
    for (size_t i = 0; i < COUNT_OF(gaps); i++) {
        struct kz_hash_request request = {.at = tree.size + gaps[i]};
        for (uint64_t done = 0; done < gaps[i]; done += KZ_HASHED_AT_ONCE)
            assert_int_equal(kz_checkpoint_tree_extend(&tree, NULL, request.at, NULL), KZ_OK);
        while (naive.size < request.at) {
            leaf_of(naive.size + 1, hash);
            kz_tree_add(&naive, hash);
        }
        kz_checkpoint_roots_compute(&request, &tree, &hashes);
        kz_tree_root(&naive, hash);
        assert_int_equal(hashes.at, naive.size);
        assert_int_equal(hashes.failed_index, 0);
        assert_memory_equal(hashes.root, hash, KZ_HASH_SIZE);
        assert_memory_equal(hashes.positions, zeros, KZ_HASH_SIZE);
    }
}

static void an_unreadable_entry_gives_its_index_instead_of_a_root(void **state)
{
    struct kz_tree tree = {.size = 0};
    struct kz_hash_request request = {.at = 5};
    struct kz_hashes hashes;
    (void)state;
    unreadable_index = 5;
    assert_int_equal(kz_checkpoint_tree_extend(&tree, NULL, 4, NULL), KZ_OK);
    assert_int_equal(kz_checkpoint_tree_extend(&tree, NULL, 5, NULL), KZ_CORRUPT);
    kz_checkpoint_roots_compute(&request, &tree, &hashes);
    assert_int_equal(hashes.failed_index, 5);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_root_covers_the_entries_up_to_the_barrier),
        cmocka_unit_test(an_unreadable_entry_gives_its_index_instead_of_a_root),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
