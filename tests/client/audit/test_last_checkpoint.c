/* SPDX-License-Identifier: Apache-2.0 */
/* The signed part of a ledger ends where its last checkpoint says, and the unsigned tail after it
 * may span at most a day (G8). */
#include "client/audit/verification/signed_part.h"
#include "log/merkle/tile_path.h"
#include "tests/client/audit/memory_log.h"
#include "tests/statemachine/base/testing.h"

#define START_MS INT64_C(1796101200000)
#define DAY_MS   INT64_C(86400000)
#define FRAGMENT 0xf0 /* The first byte of a record that is shorter than a header. */

static struct memory_log copy;
static struct kz_signed_part part;
static struct kz_error error;

typeof(kz_record_type) real_type __asm__("__real_kz_record_type");
typeof(kz_record_type) checked_type __asm__("__wrap_kz_record_type");

/* Checks the function's precondition, which is a complete header. */
enum kz_entry_type checked_type(const uint8_t *record)
{
    assert_int_not_equal(record[0], FRAGMENT);
    return real_type(record);
}

static int tear_down(void **state)
{
    (void)state;
    memory_log_finish(&copy);
    return 0;
}

/* Appends an entry without its last CUT bytes. AT matters for a checkpoint or a digest. */
static void add(enum kz_entry_type type, int64_t time, uint64_t at, size_t cut)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    const struct kz_entry entry = {
        .type = type, .time = time, .checkpoint = {.at = at, .root = {(uint8_t)at}}};
    size_t size = kz_record_encode(&entry, record, sizeof record);
    assert_true(size > cut);
    memory_log_add(&copy, record, size - cut);
}

/* Builds LAST entries, whose times are their indexes. EARLIER and LATER, unless they are 0, are
 * checkpoints of the preceding entry. */
static void build(uint64_t last, uint64_t earlier, uint64_t later)
{
    memory_log_reset(&copy);
    for (uint64_t i = 1; i <= last; i++)
        add(i == earlier || i == later ? KZ_CHECKPOINT : KZ_BARRIER, (int64_t)i, i - 1, 0);
}

static void expect_checkpoint(uint64_t index)
{
    uint64_t at = index == 0 ? 0 : index - 1;
    assert_int_equal(kz_signed_part_find(as_log(&copy), &part, &error), KZ_OK);
    assert_int_equal(part.checkpoint_index, index);
    assert_int_equal(part.last, at);
    assert_int_equal(part.time, at);
    assert_int_equal(part.root[0], (uint8_t)at);
}

static void the_last_checkpoint_is_found_wherever_it_is(void **state)
{
    enum { TILE = KZ_TILE_WIDTH };
    static const uint64_t indexes[] = {0, 2, 4, TILE, TILE + 1, 2 * TILE, 2 * TILE + 1};
    (void)state;
    for (size_t last = 0; last < COUNT_OF(indexes); last++) {
        for (size_t later = 0; later <= last; later++) {
            build(indexes[last], later == 0 ? 0 : indexes[later - 1], indexes[later]);
            expect_checkpoint(indexes[later]);
            copy.read_count_max = 3;
            expect_checkpoint(indexes[later]);
        }
    }
}

static void only_a_well_formed_checkpoint_of_an_earlier_entry_counts(void **state)
{
    static const struct {
        enum kz_entry_type type;
        uint64_t at;
        size_t cut;
        uint64_t found;
    } fifth[] = {
        {KZ_CHECKPOINT, 4, 0, 5}, {KZ_CHECKPOINT, 5, 0, 3}, {KZ_CHECKPOINT, 6, 0, 3},
        {KZ_CHECKPOINT, 4, 1, 3}, {KZ_DIGEST, 4, 0, 3},
    };
    static const uint8_t fragment[KZ_RECORD_HEADER_SIZE - 1] = {FRAGMENT, KZ_CHECKPOINT};
    (void)state;
    for (size_t i = 0; i < COUNT_OF(fifth); i++) {
        build(4, 0, 3);
        add(fifth[i].type, 5, fifth[i].at, fifth[i].cut);
        memory_log_add(&copy, fragment, sizeof fragment);
        expect_checkpoint(fifth[i].found);
    }
}

static void a_failed_read_does_not_pass_for_a_ledger_without_a_checkpoint(void **state)
{
    (void)state;
    build(KZ_TILE_WIDTH + 1, 0, 3);
    expect_checkpoint(3);
    for (unsigned read = copy.reads; read > 0; read--) {
        copy.reads = 0;
        copy.failing_read = read;
        assert_int_equal(kz_signed_part_find(as_log(&copy), &part, &error), KZ_IO);
    }
}

static void the_tail_may_span_a_day_but_no_more(void **state)
{
    /* Each ledger has 5 entries, and its checkpoint signs the first 2. */
    static const struct {
        int64_t times[5];
        uint64_t checkpoint_index;
        enum kz_status status;
    } cases[] = {
        {{1, START_MS, START_MS + 1, START_MS + 2, START_MS + DAY_MS}, 3, KZ_OK},
        {{1, START_MS, START_MS + 1, START_MS + 2, START_MS + DAY_MS + 1}, 3, KZ_CORRUPT},
        /* A checkpoint at the very end may be late, but the entries before it may not. */
        {{1, START_MS, START_MS + 1, START_MS + DAY_MS, START_MS + 9 * DAY_MS}, 5, KZ_OK},
        {{1, START_MS, START_MS + 1, START_MS + DAY_MS + 1, START_MS + 9 * DAY_MS}, 5, KZ_CORRUPT},
        /* If the signed entries have no time, the day begins with the first entry that has one. */
        {{0, 0, START_MS, START_MS + 1, START_MS + DAY_MS}, 3, KZ_OK},
        {{0, 0, START_MS, START_MS + 1, START_MS + DAY_MS + 1}, 3, KZ_CORRUPT},
        {{0, 0, 0, START_MS, START_MS + DAY_MS + 1}, 3, KZ_CORRUPT},
        {{0, 0, 0, 0, START_MS}, 3, KZ_OK},
        {{0, 0, 0, 0, 0}, 3, KZ_OK},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        memory_log_reset(&copy);
        for (uint64_t index = 1; index <= COUNT_OF(cases[i].times); index++)
            add(index == cases[i].checkpoint_index ? KZ_CHECKPOINT : KZ_BARRIER,
                cases[i].times[index - 1], 2, 0);
        assert_int_equal(kz_signed_part_find(as_log(&copy), &part, &error), KZ_OK);
        copy.reads = 0;
        assert_int_equal(kz_signed_part_check_tail(&part, as_log(&copy), &error), cases[i].status);
        for (unsigned read = copy.reads; read > 0; read--) {
            copy.reads = 0;
            copy.failing_read = read;
            assert_int_equal(kz_signed_part_check_tail(&part, as_log(&copy), &error), KZ_IO);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_last_checkpoint_is_found_wherever_it_is),
        cmocka_unit_test(only_a_well_formed_checkpoint_of_an_earlier_entry_counts),
        cmocka_unit_test(a_failed_read_does_not_pass_for_a_ledger_without_a_checkpoint),
        cmocka_unit_test(the_tail_may_span_a_day_but_no_more),
    };
    return cmocka_run_group_tests(tests, NULL, tear_down);
}
