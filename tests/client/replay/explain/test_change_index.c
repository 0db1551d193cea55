/* SPDX-License-Identifier: Apache-2.0 */
/* The queue change index keeps its rows while they move from ordinary memory to its file. */
#include "client/replay/history/change_index.h"
#include "tests/log/fixture.h"

#include <stdio.h>

#define ENTRIES         8
#define STEPS_PER_ENTRY 50000

static struct kz_change_index changes;

static void add_and_save(uint32_t index, uint64_t term)
{
    struct kz_change_index_save save;
    struct kz_batch *batch = make_batch(index, 1, term);
    for (uint32_t i = 1; i <= STEPS_PER_ENTRY; i++) {
        const struct kz_step step = {.index = index, .application = i, .territory = 1};
        assert_int_equal(kz_change_index_add(&changes, &step, 1, NULL), KZ_OK);
    }
    const struct kz_step other_row = {.index = index, .territory = 1, .kind = KZ_KIND_END};
    assert_int_equal(kz_change_index_add(&changes, &other_row, 1, NULL), KZ_OK);
    assert_int_equal(kz_change_index_seal(&changes, batch, NULL), KZ_OK);
    kz_batch_release(batch);
    kz_change_index_save_begin(&changes, &save);
    kz_change_index_save_write(&save);
    assert_int_equal(kz_change_index_save_end(&changes, &save), KZ_OK);
}

static void assert_complete(void)
{
    struct kz_queue_history history =
        kz_change_index_history(&changes, (struct kz_queue_id){.territory = 1});
    assert_int_equal(history.count, ENTRIES * STEPS_PER_ENTRY);
    for (uint32_t index = 1; index <= ENTRIES; index++)
        assert_non_null(kz_change_index_step(&changes, index, STEPS_PER_ENTRY));
    for (uint32_t i = 1; i <= history.count; i++)
        assert_ptr_equal(kz_change_index_next(&changes, kz_queue_history_at(history, i - 1)),
                         i < history.count ? kz_queue_history_at(history, i) : NULL);
}

/* Returns the number of leading rows that are a read-only mapping, which the kernel can evict. */
static size_t evictable_rows(void)
{
    FILE *maps = fopen("/proc/self/maps", "r");
    unsigned long begin;
    unsigned long end;
    char rights[5];
    size_t count = 0;
    while (fscanf(maps, "%lx-%lx %4s%*[^\n]", &begin, &end, rights) == 3) {
        if (begin == (uintptr_t)changes.rows && rights[1] == '-')
            count = (end - begin) / sizeof(struct kz_step);
    }
    (void)fclose(maps);
    return count;
}

static void saved_rows_are_evictable_and_invalid_ones_can_be_replaced(void **state)
{
    (void)state;
    struct kz_log *log = open_log(directory);
    append(log, ENTRIES, 1);
    assert_int_equal(kz_change_index_open(directory, log, &changes, NULL), KZ_OK);
    for (uint32_t index = 1; index <= ENTRIES; index++)
        add_and_save(index, index < ENTRIES ? 1 : 2); /* The last seal has a wrong term. */
    assert_complete();
    assert_true(evictable_rows() > changes.count / 2);
    kz_change_index_close(&changes);

    assert_int_equal(kz_change_index_open(directory, log, &changes, NULL), KZ_OK);
    assert_int_equal(changes.end, ENTRIES - 1);
    add_and_save(ENTRIES, 1);
    assert_complete();
    assert_true(evictable_rows() > changes.count / 2);
    kz_change_index_close(&changes);
    kz_log_close(log);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(saved_rows_are_evictable_and_invalid_ones_can_be_replaced,
                                        set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
