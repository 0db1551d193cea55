/* SPDX-License-Identifier: Apache-2.0 */
#include "log/merkle/tiles.h"
#include "log/merkle/tree.h"
#include "statemachine/base/bytes.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#define HASH KZ_LEAF_HASH_SIZE
#define SIZE 70000 /* the example of C2SP tlog-tiles */

static uint8_t leaves[SIZE][HASH];
static struct kz_tiles *tiles;

static enum kz_status read_leaves(void *data, uint64_t first, uint32_t count, uint8_t (*out)[HASH])
{
    (void)data;
    memcpy(out, leaves[first], (size_t)count * HASH);
    return KZ_OK;
}

static int set_up(void **state)
{
    (void)state;
    tiles = kz_tiles_create(read_leaves, NULL);
    for (uint32_t i = 0; i < SIZE; i++) {
        uint8_t record[4];
        kz_put_u32(record, i);
        kz_hash_leaf(record, sizeof record, leaves[i]);
        kz_tiles_add(tiles, leaves[i]);
    }
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    kz_tiles_destroy(tiles);
    return 0;
}

static void root_of(uint64_t first, uint64_t count, uint8_t *out)
{
    struct kz_tree tree = {0};
    for (uint64_t i = first; i < first + count; i++)
        kz_tree_add(&tree, leaves[i]);
    kz_tree_root(&tree, out);
}

/* 273 full tiles of leaves and one of 112; one full tile above them and one of 17; one of 1. */
static void a_tree_of_70000_has_the_tiles_of_the_specification(void **state)
{
    static const struct kz_tile there[] = {
        {.level = 0, .number = 272, .width = 256}, {.level = 0, .number = 273, .width = 112},
        {.level = 1, .number = 0, .width = 256},   {.level = 1, .number = 1, .width = 17},
        {.level = 2, .number = 0, .width = 1},
    };
    static const struct kz_tile missing[] = {
        {.level = 0, .number = 273, .width = 113},
        {.level = 0, .number = 274, .width = 1},
        {.level = 1, .number = 1, .width = 18},
        {.level = 2, .number = 0, .width = 2},
        {.level = 3, .number = 0, .width = 1},
        {.level = 63, .number = 0, .width = 1},
        {.level = 0, .number = UINT64_MAX / 9, .width = 1},
    };
    uint8_t hashes[KZ_TILE_WIDTH][HASH];
    (void)state;

    assert_int_equal(kz_tiles_size(tiles), SIZE);
    for (size_t i = 0; i < sizeof there / sizeof there[0]; i++) {
        uint64_t leaves_each = UINT64_C(1) << 8 * there[i].level;
        assert_int_equal(kz_tiles_read(tiles, &there[i], hashes), KZ_OK);
        for (uint32_t j = 0; j < there[i].width; j += 15) {
            uint8_t expected[HASH];
            uint64_t place = there[i].number * KZ_TILE_WIDTH + j;
            root_of(place * leaves_each, leaves_each, expected);
            assert_memory_equal(hashes[j], expected, HASH);
        }
    }
    for (size_t i = 0; i < sizeof missing / sizeof missing[0]; i++)
        assert_int_equal(kz_tiles_read(tiles, &missing[i], hashes), KZ_NOT_FOUND);
}

static void proofs_are_built_from_tiles(void **state)
{
    static const uint64_t sizes[] = {1, 2, 255, 256, 257, 65535, 65536, 65537, 69999, SIZE};
    struct kz_subtrees subtrees = kz_tiles_subtrees(tiles);
    (void)state;

    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        uint64_t size = sizes[i];
        uint8_t root[HASH];
        uint8_t expected[HASH];
        struct kz_proof proof;
        root_of(0, size, expected);
        assert_int_equal(kz_proof_root(&subtrees, size, root), KZ_OK);
        assert_memory_equal(root, expected, HASH);
        for (uint64_t leaf = 0; leaf < size; leaf += 1 + size / 17) {
            assert_int_equal(kz_proof_include(&subtrees, leaf, size, &proof), KZ_OK);
            assert_true(kz_proof_includes(&proof, leaf, size, leaves[leaf], root));
        }
    }
}

static void a_tree_goes_on_from_its_full_tiles(void **state)
{
    static const uint64_t sizes[] = {1, 255, 256, 257, 65536, 65537, 69999, SIZE};
    (void)state;
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        uint8_t root[HASH];
        uint8_t expected[HASH];
        uint64_t full = sizes[i] / KZ_TILE_WIDTH;
        struct kz_tiles *again = kz_tiles_create(read_leaves, NULL);
        for (uint64_t n = 0; n < full; n++) {
            const struct kz_tile tile = {.level = 1,
                                         .number = n / KZ_TILE_WIDTH,
                                         .width = (uint32_t)(n % KZ_TILE_WIDTH) + 1};
            uint8_t hashes[KZ_TILE_WIDTH][HASH];
            assert_int_equal(kz_tiles_read(tiles, &tile, hashes), KZ_OK);
            kz_tiles_add_full(again, hashes[n % KZ_TILE_WIDTH]);
        }
        for (uint64_t leaf = full * KZ_TILE_WIDTH; leaf < sizes[i]; leaf++)
            kz_tiles_add(again, leaves[leaf]);
        assert_int_equal(kz_tiles_size(again), sizes[i]);
        kz_tiles_root(again, root);
        root_of(0, sizes[i], expected);
        assert_memory_equal(root, expected, HASH);
        kz_tiles_destroy(again);
    }
}

static void paths_are_read_and_written_alike(void **state)
{
    static const struct {
        const char *path;
        struct kz_tile tile;
    } cases[] = {
        {"0/000", {.width = 256}},
        {"0/x001/x234/067", {.number = 1234067, .width = 256}},
        {"63/999.p/255", {.level = 63, .number = 999, .width = 255}},
        {"1/x001/000.p/1", {.level = 1, .number = 1000, .width = 1}},
        {"entries/x273/112.p/17", {.is_bundle = true, .number = 273112, .width = 17}},
        {"0/x999/x999/x999/x999/x999/999", {.number = 999999999999999999, .width = 256}},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct kz_tile tile;
        assert_true(kz_tile_parse(cases[i].path, strlen(cases[i].path), &tile));
        assert_int_equal(tile.is_bundle, cases[i].tile.is_bundle);
        assert_int_equal(tile.level, cases[i].tile.level);
        assert_int_equal(tile.number, cases[i].tile.number);
        assert_int_equal(tile.width, cases[i].tile.width);
    }
}

static void other_paths_name_no_tile(void **state)
{
    static const char *const paths[] = {"",
                                        "0",
                                        "0/",
                                        "/000",
                                        "64/000",
                                        "00/000",
                                        "a/000",
                                        "0/0",
                                        "0/00",
                                        "0/0000",
                                        "0/x000",
                                        "0/x000/001",
                                        "0/x001",
                                        "0/x001/",
                                        "0/x01/000",
                                        "0/001/002",
                                        "0/000.p",
                                        "0/000.p/",
                                        "0/000.p/0",
                                        "0/000.p/256",
                                        "0/000.p/01",
                                        "0/000.p/1x",
                                        "0/000/",
                                        "0/000.p/1/",
                                        "entries",
                                        "entries/",
                                        "entries/1/000",
                                        "4294967296/000",
                                        "0/x999/x999/x999/x999/x999/x999/999"};
    (void)state;
    for (size_t i = 0; i < sizeof paths / sizeof paths[0]; i++) {
        struct kz_tile tile;
        if (kz_tile_parse(paths[i], strlen(paths[i]), &tile)) fail_msg("\"%s\"", paths[i]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_tree_of_70000_has_the_tiles_of_the_specification),
        cmocka_unit_test(proofs_are_built_from_tiles),
        cmocka_unit_test(a_tree_goes_on_from_its_full_tiles),
        cmocka_unit_test(paths_are_read_and_written_alike),
        cmocka_unit_test(other_paths_name_no_tile),
    };
    return cmocka_run_group_tests_name("tiles", tests, set_up, tear_down);
}
