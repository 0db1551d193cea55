/* SPDX-License-Identifier: Apache-2.0 */
#include "log/merkle/tree.h"
#include "statemachine/base/hex.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#define SIZE_MAX_TRIED 130

static void check_root(const struct kz_tree *tree, const char *expected)
{
    uint8_t root[KZ_LEAF_HASH_SIZE];
    char text[2 * KZ_LEAF_HASH_SIZE + 1];
    kz_tree_root(tree, root);
    kz_hex_write(root, sizeof root, text);
    assert_string_equal(text, expected);
}

/* The leaves and roots that implementations of RFC 6962 have tested with since the first one. */
static void the_roots_of_certificate_transparency_come_out(void **state)
{
    static const struct {
        const char *leaf;
        size_t size;
        const char *root;
    } known[] = {
        {"", 0, "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d"},
        {"\x00", 1, "fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125"},
        {"\x10", 1, "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77"},
        {"\x20\x21", 2, "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7"},
        {"\x30\x31", 2, "4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4"},
        {"\x40\x41\x42\x43", 4, "76e67dadbcdf1e10e1b74ddc608abd2f98dfb16fbce75277b5232a127f2087ef"},
        {"\x50\x51\x52\x53\x54\x55\x56\x57", 8,
         "ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c"},
        {"\x60\x61\x62\x63\x64\x65\x66\x67\x68\x69\x6a\x6b\x6c\x6d\x6e\x6f", 16,
         "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328"},
    };
    struct kz_tree tree = {0};
    (void)state;
    check_root(&tree, "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
    for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
        uint8_t leaf[KZ_LEAF_HASH_SIZE];
        kz_hash_leaf((const uint8_t *)known[i].leaf, known[i].size, leaf);
        kz_tree_add(&tree, leaf);
        check_root(&tree, known[i].root);
    }
}

/* The definition: MTH(D[n]) = SHA-256(0x01 || MTH(D[0:k]) || MTH(D[k:n])), k the largest power of
 * two smaller than n. */
static void hash_naively(uint8_t (*leaves)[KZ_LEAF_HASH_SIZE], size_t count, uint8_t *out)
{
    if (count == 1) {
        memcpy(out, leaves[0], KZ_LEAF_HASH_SIZE);
        return;
    }
    size_t k = 1;
    while (2 * k < count)
        k *= 2;
    uint8_t left[KZ_LEAF_HASH_SIZE];
    uint8_t right[KZ_LEAF_HASH_SIZE];
    hash_naively(leaves, k, left);
    hash_naively(leaves + k, count - k, right);
    kz_hash_node(left, right, out);
}

static void every_size_has_the_root_of_the_definition(void **state)
{
    static uint8_t leaves[SIZE_MAX_TRIED][KZ_LEAF_HASH_SIZE];
    struct kz_tree tree = {0};
    (void)state;
    for (uint8_t i = 0; i < SIZE_MAX_TRIED; i++) {
        uint8_t expected[KZ_LEAF_HASH_SIZE];
        uint8_t root[KZ_LEAF_HASH_SIZE];
        kz_hash_leaf(&i, 1, leaves[i]);
        kz_tree_add(&tree, leaves[i]);
        hash_naively(leaves, i + 1U, expected);
        kz_tree_root(&tree, root);
        assert_int_equal(tree.size, i + 1);
        assert_memory_equal(root, expected, sizeof root);
    }
}

/* Sizes on both sides of each end of a block meet in one group. */
static void a_group_has_the_hashes_of_its_leaves(void **state)
{
    uint8_t bytes[200 + KZ_HASH_GROUP];
    (void)state;
    for (size_t i = 0; i < sizeof bytes; i++)
        bytes[i] = (uint8_t)(i * 37 + 11);
    for (uint32_t size = 0; size < 200; size++) {
        for (uint32_t count = 0; count <= KZ_HASH_GROUP; count++) {
            struct kz_hash_input inputs[KZ_HASH_GROUP];
            uint8_t hashes[KZ_HASH_GROUP][KZ_LEAF_HASH_SIZE];
            for (uint32_t i = 0; i < count; i++)
                inputs[i] = (struct kz_hash_input){bytes + i, (size + 29 * i) % 200};
            kz_hash_group(KZ_HASH_LEAF, inputs, count, hashes);
            for (uint32_t i = 0; i < count; i++) {
                uint8_t expected[KZ_LEAF_HASH_SIZE];
                kz_hash_leaf(inputs[i].bytes, inputs[i].size, expected);
                assert_memory_equal(hashes[i], expected, sizeof expected);
            }
        }
    }
}

static void leaves_that_come_together_make_the_same_tree(void **state)
{
    uint8_t leaves[SIZE_MAX_TRIED][KZ_LEAF_HASH_SIZE];
    (void)state;
    for (uint8_t i = 0; i < SIZE_MAX_TRIED; i++)
        kz_hash_leaf(&i, 1, leaves[i]);
    for (size_t size = 1; size <= SIZE_MAX_TRIED; size++) {
        uint8_t expected[KZ_LEAF_HASH_SIZE];
        hash_naively(leaves, size, expected);
        for (size_t first = 0; first <= size; first++) {
            struct kz_tree tree = {0};
            uint8_t given[SIZE_MAX_TRIED][KZ_LEAF_HASH_SIZE];
            uint8_t root[KZ_LEAF_HASH_SIZE];
            memcpy(given, leaves, sizeof given);
            kz_tree_add_all(&tree, given, first);
            kz_tree_add_all(&tree, given + first, size - first);
            kz_tree_root(&tree, root);
            assert_int_equal(tree.size, size);
            assert_memory_equal(root, expected, sizeof root);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_roots_of_certificate_transparency_come_out),
        cmocka_unit_test(every_size_has_the_root_of_the_definition),
        cmocka_unit_test(a_group_has_the_hashes_of_its_leaves),
        cmocka_unit_test(leaves_that_come_together_make_the_same_tree),
    };
    return cmocka_run_group_tests_name("tree", tests, NULL, NULL);
}
