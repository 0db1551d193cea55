/* SPDX-License-Identifier: Apache-2.0 */
#include "log/merkle/proof.h"
#include "log/merkle/queue_position_tree.h"
#include "log/merkle/tree.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/hex.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>
#include <string.h>

#define SIZE_MAX_TRIED 130
#define HASH           KZ_LEAF_HASH_SIZE

static uint8_t leaves[SIZE_MAX_TRIED][HASH];
static uint8_t roots[SIZE_MAX_TRIED + 1][HASH];

static int set_up(void **state)
{
    struct kz_tree tree = {0};
    (void)state;
    for (uint8_t i = 0; i < SIZE_MAX_TRIED; i++) {
        kz_tree_root(&tree, roots[i]);
        kz_hash_leaf(&i, 1, leaves[i]);
        kz_tree_add(&tree, leaves[i]);
    }
    kz_tree_root(&tree, roots[SIZE_MAX_TRIED]);
    return 0;
}

static enum kz_status read_subtree(void *data, unsigned level, uint64_t number, uint8_t *out)
{
    const uint8_t (*from)[HASH] = data;
    struct kz_tree tree = {0};
    for (uint64_t i = number << level; i < (number + 1) << level; i++)
        kz_tree_add(&tree, from[i]);
    kz_tree_root(&tree, out);
    return KZ_OK;
}

static enum kz_status read_nothing(void *data, unsigned level, uint64_t number, uint8_t *out)
{
    (void)data, (void)level, (void)number, (void)out;
    return KZ_CORRUPT;
}

static const struct kz_subtrees subtrees = {read_subtree, leaves};

/* ---- What others have published ---- */

#define MAX_KNOWN 3

static void check_known(const struct kz_proof *proof, const char *const *expected)
{
    unsigned count = 0;
    for (; count < MAX_KNOWN && expected[count] != NULL; count++) {
        char text[2 * HASH + 1];
        kz_hex_write(proof->hashes[count], HASH, text);
        assert_string_equal(text, expected[count]);
    }
    assert_int_equal(proof->count, count);
}

#define L0   "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d"
#define L1   "96a296d224f285c67bee93c30f8a309157f0daa35dc5b87e410b78630a09cfc7"
#define L4   "bc1a0643b12e4d2d7c77918f44e0f4f79a838b6cf9ec5b5c283e1f4d88599e6b"
#define N01  "fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125"
#define N23  "5f083f0a1a33ca076a95279832580db3e0ef4584bdff1f54c8a360f50de3031e"
#define N67  "ca854ea128ed050b41b35ffc1b87b8eb2bde461e9e3b5596ece6b9d5975a0ae0"
#define N0_3 "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7"
#define N4_7 "6b47aaf29ee3c2af9af889bc1fb9254dabd31177f16232dd6aab035ca39bf6e4"

/* The tree and the proofs that implementations of RFC 6962 have tested with since the first one. */
static void the_proofs_of_certificate_transparency_come_out(void **state)
{
    static const char *const records[] = {"",
                                          "\x00",
                                          "\x10",
                                          "\x20\x21",
                                          "\x30\x31",
                                          "\x40\x41\x42\x43",
                                          "\x50\x51\x52\x53\x54\x55\x56\x57",
                                          "\x60\x61\x62\x63\x64\x65\x66\x67"
                                          "\x68\x69\x6a\x6b\x6c\x6d\x6e\x6f"};
    static const size_t sizes[] = {0, 1, 1, 2, 2, 4, 8, 16};
    static const struct {
        unsigned leaf;
        unsigned size;
        const char *hashes[MAX_KNOWN];
    } including[] = {{0, 1, {NULL}},
                     {0, 8, {L1, N23, N4_7}},
                     {5, 8, {L4, N67, N0_3}},
                     {2, 3, {N01}},
                     {1, 5, {L0, N23, L4}}};
    uint8_t known[8][HASH];
    const struct kz_subtrees source = {read_subtree, known};
    struct kz_proof proof;
    (void)state;

    for (unsigned i = 0; i < 8; i++)
        kz_hash_leaf((const uint8_t *)records[i], sizes[i], known[i]);
    for (size_t i = 0; i < sizeof including / sizeof including[0]; i++) {
        assert_int_equal(kz_proof_include(&source, including[i].leaf, including[i].size, &proof),
                         KZ_OK);
        check_known(&proof, including[i].hashes);
    }
}

/* ---- Every tree, every proof ---- */

static bool includes(const struct kz_proof *proof, uint64_t leaf, uint64_t size)
{
    return kz_proof_includes(proof, leaf, size, leaves[leaf % SIZE_MAX_TRIED], roots[size]);
}

/* Another hash, one less, one more, another leaf, another size. */
static void check_changed_inclusions(const struct kz_proof *proof, uint64_t leaf, uint64_t size)
{
    struct kz_proof changed = *proof;
    for (unsigned i = 0; i < proof->count; i++) {
        changed.hashes[i][leaf % HASH] ^= 1;
        assert_false(includes(&changed, leaf, size));
        changed.hashes[i][leaf % HASH] ^= 1;
    }
    changed.count = proof->count + 1;
    memset(changed.hashes[proof->count], 0, HASH);
    assert_false(includes(&changed, leaf, size));
    if (proof->count > 0) {
        changed.count = proof->count - 1;
        assert_false(includes(&changed, leaf, size));
    }
    assert_false(includes(proof, leaf + 1, size));
    assert_false(includes(proof, size, size));
    if (leaf > 0) assert_false(includes(proof, leaf - 1, size));
    assert_false(kz_proof_includes(proof, leaf, size, leaves[leaf], roots[size - 1]));
}

static void every_leaf_of_every_tree_is_proved(void **state)
{
    (void)state;
    for (uint64_t size = 1; size <= SIZE_MAX_TRIED; size++) {
        uint8_t root[HASH];
        assert_int_equal(kz_proof_root(&subtrees, size, root), KZ_OK);
        assert_memory_equal(root, roots[size], HASH);
        for (uint64_t leaf = 0; leaf < size; leaf++) {
            struct kz_proof proof;
            assert_int_equal(kz_proof_include(&subtrees, leaf, size, &proof), KZ_OK);
            assert_true(includes(&proof, leaf, size));
            check_changed_inclusions(&proof, leaf, size);
        }
    }
}

static void a_subtree_that_can_not_be_read_gives_its_status(void **state)
{
    static const struct kz_subtrees broken = {read_nothing, NULL};
    struct kz_proof proof = {.count = 7};
    uint8_t root[HASH];
    (void)state;
    assert_int_equal(kz_proof_root(&broken, 5, root), KZ_CORRUPT);
    assert_int_equal(kz_proof_include(&broken, 3, 5, &proof), KZ_CORRUPT);
    assert_int_equal(proof.count, 7);
}

/* ---- Positions ---- */

#define QUEUES 9

/* Queue i has 3·i + 1 applications, whose numbers say where they stand. */
static uint32_t make_queues(uint64_t (*numbers)[3 * QUEUES], struct kz_positions_queue *out_queues)
{
    for (uint32_t i = 0; i < QUEUES; i++) {
        out_queues[i] = (struct kz_positions_queue){7, (uint16_t)(2018 + i / 2), (i + 1) % 2,
                                                    3 * i + 1, numbers[i]};
        for (uint64_t place = 0; place < out_queues[i].count; place++)
            numbers[i][place] = 1000 * (i + 1) + 500 - place;
    }
    return QUEUES;
}

static void every_position_is_proved_and_no_other(void **state)
{
    uint64_t numbers[QUEUES][3 * QUEUES];
    struct kz_positions_queue queues[QUEUES];
    struct kz_positions_queue named;
    uint8_t root[HASH];
    uint32_t count = make_queues(numbers, queues);
    struct kz_position_tree *kept = kz_position_tree_create(queues, count);
    (void)state;

    assert_non_null(kept);
    kz_positions_root(queues, count, root);
    for (uint32_t i = 0; i < count; i++) {
        for (uint64_t position = 1; position <= queues[i].count; position++) {
            struct kz_position_proof proof;
            kz_position_tree_prove(kept, i, position, &proof);
            assert_int_equal(proof.application, numbers[i][position - 1]);
            assert_true(kz_position_proof_is_valid(&proof, count, root));
            assert_true(kz_position_proof_queue(&proof, &named));
            assert_int_equal(named.birth_year, queues[i].birth_year);
            assert_int_equal(named.count, queues[i].count);

            proof.position--;
            assert_false(kz_position_proof_is_valid(&proof, count, root));
            proof.position++;
            proof.application++;
            assert_false(kz_position_proof_is_valid(&proof, count, root));
            proof.application--;
            for (size_t byte = 0; byte < sizeof proof.leaf; byte++) {
                proof.leaf[byte] ^= 1;
                assert_false(kz_position_proof_is_valid(&proof, count, root));
                proof.leaf[byte] ^= 1;
            }
            assert_false(kz_position_proof_is_valid(&proof, count + 8, root));
        }
    }
    kz_position_tree_destroy(kept);
}

/* The hash of a known city: whoever hashes positions in another language compares with it. */
static void the_root_of_positions_stays(void **state)
{
    uint64_t numbers[QUEUES][3 * QUEUES];
    struct kz_positions_queue queues[QUEUES];
    uint8_t root[HASH];
    char text[2 * HASH + 1];
    (void)state;

    kz_positions_root(queues, make_queues(numbers, queues), root);
    assert_string_equal(kz_hex_write(root, sizeof root, text),
                        "b4d9c418b447feaf6af49d58160b4eae05f1650c675e384719bef7229d35e0d0");
    kz_positions_root(queues, 0, root);
    assert_string_equal(kz_hex_write(root, sizeof root, text),
                        "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
}

static void check_update(struct kz_positions_cache *cache, struct kz_positions_memo *memo,
                         const uint64_t *numbers, uint64_t count)
{
    const struct kz_positions_queue queue = {7, 2020, 0, count, numbers};
    uint8_t root[HASH];
    kz_positions_root(&queue, 1, root); /* The root of a single queue is the hash of its leaf. */
    (void)kz_positions_cache_update(cache, memo, &queue);
    assert_memory_equal(cache->hash, root, HASH);
}

/* The ends of a run select its slot, so a change between them finds the slot of the old run. */
static void a_remembered_root_is_used_only_for_the_same_applications(void **state)
{
    struct kz_positions_memo *memo = kz_positions_memo_create();
    struct kz_positions_cache cache = {0};
    uint64_t numbers[16];
    (void)state;

    for (uint64_t i = 0; i < 16; i++)
        numbers[i] = i + 1;
    for (unsigned i = 0; i < 16 * 64; i++) {
        check_update(&cache, memo, numbers, 16);
        numbers[i / 64] ^= UINT64_C(1) << i % 64;
        if (numbers[i / 64] != 0) check_update(&cache, memo, numbers, 16);
        numbers[i / 64] ^= UINT64_C(1) << i % 64;
    }
    kz_positions_cache_finish(&cache);
    free(memo);
}

static void a_shifting_queue_has_the_same_hash_with_and_without_a_memo(void **state)
{
    struct kz_positions_memo *memo = kz_positions_memo_create();
    struct kz_positions_cache cache = {0};
    uint64_t numbers[300];
    (void)state;

    for (uint64_t i = 0; i < 300; i++)
        numbers[i] = 1000 + i * 7 % 300;
    for (unsigned left = 0; left < 300; left++) {
        /* With scattered newcomers, known and unknown runs alternate. */
        numbers[left * 37 % 300] += 300;
        check_update(&cache, left % 5 == 4 ? NULL : memo, numbers + left, 300 - left);
    }
    kz_positions_cache_finish(&cache);
    free(memo);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_proofs_of_certificate_transparency_come_out),
        cmocka_unit_test(every_leaf_of_every_tree_is_proved),
        cmocka_unit_test(a_subtree_that_can_not_be_read_gives_its_status),
        cmocka_unit_test(every_position_is_proved_and_no_other),
        cmocka_unit_test(the_root_of_positions_stays),
        cmocka_unit_test(a_remembered_root_is_used_only_for_the_same_applications),
        cmocka_unit_test(a_shifting_queue_has_the_same_hash_with_and_without_a_memo),
    };
    return cmocka_run_group_tests_name("proof", tests, set_up, NULL);
}
