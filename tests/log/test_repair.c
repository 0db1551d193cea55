/* SPDX-License-Identifier: Apache-2.0 */
/* Bits flipped in the rows of a ledger: the damaged entry and its place are named exactly, nothing
 * of it is read, and it is repaired by nothing but what stood there. */
#include "tests/log/written.h"

#include "log/ledger/summary_row.h"
#include "log/ledger/tables.h"
#include "log/log.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define ENTRY_COUNT  1100
#define RESULT_COUNT 1060
#define FIRST_TERM_2 60
#define HEADER_SIZE  16 /* of a row, before the record */

static void put_back(void)
{
    char path[PATH_SIZE + 32];
    write_at(0, image, image_size);
    (void)snprintf(path, sizeof path, "%s/reached", directory);
    (void)unlink(path); /* the file is an older one than some repairs left */
}

static int as_written(void **state)
{
    (void)state;
    put_back();
    return 0;
}

static int begin(void **state)
{
    return set_up_written(state, ENTRY_COUNT, FIRST_TERM_2, RESULT_COUNT);
}

/* ---- Finding rows in the file ---- */

static struct kz_log *open_as(enum kz_log_mode mode)
{
    struct kz_error error = {.text = ""};
    struct kz_log *log = NULL;
    enum kz_status status = kz_log_open(directory, mode, 0, &log, &error);
    if (status != KZ_OK) fail_msg("%s: %s", kz_status_text(status), error.text);
    return log;
}

static struct kz_fault examine(struct kz_log *log)
{
    struct kz_error error = {.text = ""};
    struct kz_fault fault;
    assert_int_equal(kz_log_examine(log, 1, ENTRY_COUNT, true, &fault, &error), KZ_OK);
    return fault;
}

/* Returns: where BYTES stand in the file, in the page that is in use: that of which a damaged byte
 * is found. */
static size_t find(const void *bytes, size_t size)
{
    const uint8_t *found = image;
    while ((found = memmem(found, (size_t)(image + image_size - found), bytes, size)) != NULL) {
        size_t offset = (size_t)(found - image);
        flip(offset);
        struct kz_log *log = open_as(KZ_LOG_READ_ONLY);
        bool is_used = examine(log).damage != KZ_DAMAGE_NONE;
        kz_log_close(log);
        write_at(offset, image + offset, 1);
        if (is_used) return offset;
        found++;
    }
    fail_msg("it is not there");
    return 0;
}

/* Returns: where the row of entry INDEX begins. */
static size_t find_row(uint64_t index, size_t *out_size)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    size_t size = make_record(index, record);
    *out_size = size + HEADER_SIZE;
    return find(record, size) - HEADER_SIZE;
}

/* ---- Damage ---- */

static void assert_named(enum kz_damage damage, uint64_t index)
{
    struct kz_log *log = open_as(KZ_LOG_READ_ONLY);
    struct kz_fault fault = examine(log);
    if (fault.damage != damage || fault.index != index) {
        fail_msg("damage %d of entry %llu was named, not %d of %llu", (int)fault.damage,
                 (unsigned long long)fault.index, (int)damage, (unsigned long long)index);
    }
    kz_log_close(log);
}

static void assert_unreadable(uint64_t index)
{
    struct kz_error error = {.text = ""};
    struct kz_batch *batch = NULL;
    struct kz_log *log = open_as(KZ_LOG_READ_ONLY);
    assert_int_equal(kz_log_read(log, index, 1, SIZE_MAX, &batch, &error), KZ_CORRUPT);
    kz_log_close(log);
}

static void assert_whole(struct kz_log *log)
{
    uint8_t results[RESULT_COUNT];
    struct kz_error error = {.text = ""};
    assert_int_equal(examine(log).damage, KZ_DAMAGE_NONE);
    assert_entries(log, ENTRY_COUNT);
    assert_int_equal(kz_log_applied_index(log), RESULT_COUNT);
    assert_int_equal(kz_log_read_results(log, 1, RESULT_COUNT, results, &error), KZ_OK);
    for (uint64_t i = 0; i < RESULT_COUNT; i++)
        assert_int_equal(results[i], result_of(i + 1));
}

static uint64_t term_of(uint64_t index)
{
    return index < FIRST_TERM_2 ? 1 : 2;
}

/* Repairs entry INDEX with what stood there, of TERM. */
static enum kz_status repair(struct kz_log *log, uint64_t index, uint64_t term)
{
    struct kz_error error = {.text = ""};
    const struct kz_log_repair order = {.index = index, .entry = make_batch(index, 1, term)};
    enum kz_status status = kz_log_repair(log, &order, &error);
    kz_batch_release(order.entry);
    return status;
}

/* ---- Cases ---- */

static void each_byte_of_a_row_names_its_entry(void **state)
{
    (void)state;
    for (uint64_t index = 57; index < 63; index++) {
        size_t size = 0;
        size_t row = find_row(index, &size);
        for (size_t i = 0; i < size; i++) {
            flip(row + i);
            assert_named(KZ_DAMAGE_ENTRY, index);
            if (i % 8 == 0) assert_unreadable(index);
            write_at(row + i, image + row + i, 1);
        }
    }
}

static size_t find_results(void)
{
    uint8_t results[64];
    for (size_t i = 0; i < sizeof results; i++)
        results[i] = result_of(i + 1);
    return find(results, sizeof results);
}

static void each_byte_of_results_names_their_block(void **state)
{
    (void)state;
    size_t block = find_results();
    for (size_t i = 0; i < 1024 + 8; i++) {
        flip(block + i);
        assert_named(KZ_DAMAGE_RESULTS, 1);
        write_at(block + i, image + block + i, 1);
    }
}

static void an_entry_is_repaired_by_one_of_its_term(void **state)
{
    (void)state;
    for (uint64_t index = 57; index < 63; index++) {
        size_t size = 0;
        size_t row = find_row(index, &size);
        flip(row + 8 + index % 38);
        struct kz_log *log = open_as(KZ_LOG_EXISTING);
        assert_int_equal(repair(log, index, 3), KZ_NOT_FOUND); /* that one was dropped */
        assert_int_equal(examine(log).index, index);
        assert_int_equal(repair(log, index, term_of(index)), KZ_OK);
        assert_whole(log);
        assert_int_equal(repair(log, index, term_of(index)), KZ_OK); /* again: nothing to do */
        append(log, 3, 2);                                           /* and the log goes on */
        kz_log_close(log);
        put_back();
    }
}

/* Writes ENTRY into its row, with a right checksum: as if the disk had lost the page that came
 * later. */
static void put_older(const struct kz_batch *entry)
{
    char path[PATH_SIZE + 32];
    struct kz_summary_row head;
    struct kz_store *store = NULL;
    struct kz_transaction transaction;
    struct kz_error error = {.text = ""};
    (void)snprintf(path, sizeof path, "%s/ledger", directory);
    assert_int_equal(kz_store_open(path, KZ_STORE_WRITE, 0, &store, &error), KZ_OK);
    assert_int_equal(kz_transaction_begin_read(store, &error, &transaction), KZ_OK);
    assert_int_equal(kz_summary_row_read(&transaction, &head), KZ_OK);
    kz_transaction_abort(&transaction);
    assert_int_equal(kz_transaction_begin_write(store, 0, &error, &transaction), KZ_OK);
    assert_int_equal(kz_entries_restore(&transaction, entry), KZ_OK);
    assert_int_equal(kz_summary_row_write(&transaction, &head), KZ_OK);
    assert_int_equal(kz_transaction_commit(&transaction), KZ_OK);
    kz_store_close(store);
}

/* Such an entry was never committed, and another one, here of another size, took its place. */
static void an_entry_of_a_dropped_term_is_damaged(void **state)
{
    (void)state;
    for (uint64_t index = FIRST_TERM_2; index < FIRST_TERM_2 + 2; index++) {
        uint8_t record[KZ_RECORD_SIZE_MAX];
        size_t size = make_record(2 * FIRST_TERM_2 + 1 - index, record);
        struct kz_batch *entry = kz_batch_create(index, 1, KZ_RECORD_SIZE_MAX);
        memcpy(kz_batch_add(entry, 1, (uint32_t)size), record, size);
        put_older(entry);
        kz_batch_release(entry);
        assert_named(KZ_DAMAGE_ENTRY, index);
        assert_unreadable(index);
        struct kz_log *log = open_as(KZ_LOG_EXISTING);
        assert_int_equal(repair(log, index, 2), KZ_OK);
        assert_whole(log);
        kz_log_close(log);
        put_back();
    }
}

static void results_are_taken_as_a_whole_block(void **state)
{
    (void)state;
    uint8_t results[1024];
    struct kz_error error = {.text = ""};
    for (size_t i = 0; i < sizeof results; i++)
        results[i] = result_of(i + 1);
    flip(find_results() + 300);
    struct kz_log *log = open_as(KZ_LOG_EXISTING);
    struct kz_fault fault = examine(log);
    assert_int_equal(fault.count, 1024);
    const struct kz_log_repair order = {.index = 1, .results = results};
    assert_int_equal(kz_log_repair(log, &order, &error), KZ_OK);
    assert_whole(log);
    kz_log_close(log);
}

/* Flips each bit of the size of the row that begins at ROW: 4 bytes of the node's 8 that stand
 * before the 8 of the key. ORDER repairs none of them, and changes nothing. */
static void assert_not_written_over(size_t row, const struct kz_log_repair *order)
{
    struct kz_error error = {.text = ""};
    for (unsigned bit = 0; bit < 32; bit++) {
        size_t offset = row - 16 + bit / 8;
        uint8_t byte = image[offset] ^ (uint8_t)(1 << bit % 8);
        write_at(offset, &byte, 1);
        struct kz_log *log = open_as(KZ_LOG_EXISTING);
        struct kz_fault fault = examine(log);
        assert_int_not_equal(fault.damage, KZ_DAMAGE_NONE);
        assert_int_equal(kz_log_repair(log, order, &error), KZ_CORRUPT);
        struct kz_fault left = examine(log);
        assert_int_equal(left.damage, fault.damage);
        assert_int_equal(left.index, fault.index);
        append(log, 1, 2); /* nothing is poisoned */
        kz_log_close(log);
        put_back();
    }
}

/* A reader must not follow the size of the head's row beyond the file. */
static void a_head_of_another_size_is_damaged(void **state)
{
    (void)state;
    struct kz_error error = {.text = ""};
    struct kz_log *log = NULL;
    unsigned found = 0;
    const uint8_t *row = image;
    while ((row = memmem(row, (size_t)(image + image_size - row), "KZLEDGER", 8)) != NULL) {
        for (unsigned bit = 0; bit < 32; bit++) {
            size_t offset = (size_t)(row - image) - 16 + bit / 8;
            uint8_t byte = image[offset] ^ (uint8_t)(1 << bit % 8);
            write_at(offset, &byte, 1);
            if (kz_log_open(directory, KZ_LOG_READ_ONLY, 0, &log, &error) == KZ_OK)
                kz_log_close(log); /* that page is not in use */
            else
                found++;
            write_at(offset, image + offset, 1);
        }
        row++;
    }
    assert_int_equal(found, 32);
}

/* A row of another size than it should have is LMDB's own: it is not written over. */
static void a_row_of_another_size_is_left_alone(void **state)
{
    (void)state;
    size_t size = 0;
    uint8_t results[1024];
    for (size_t i = 0; i < sizeof results; i++)
        results[i] = result_of(i + 1);
    struct kz_batch *entry = make_batch(61, 1, term_of(61));
    const struct kz_log_repair of_record = {.index = 61, .entry = entry};
    const struct kz_log_repair of_results = {.index = 1, .results = results};
    assert_not_written_over(find_row(61, &size), &of_record);
    assert_not_written_over(find_results(), &of_results);
    kz_batch_release(entry);
}

static void an_older_copy_of_the_file_is_refused(void **state)
{
    (void)state;
    struct kz_error error = {.text = ""};
    struct kz_log *log = open_as(KZ_LOG_EXISTING);
    append(log, 10, 2);
    kz_log_close(log);
    write_at(0, image, image_size);
    assert_int_equal(kz_log_open(directory, KZ_LOG_EXISTING, 0, &log, &error), KZ_MISMATCH);
    put_back();
    kz_log_close(open_as(KZ_LOG_EXISTING)); /* nothing is known any more */
}

/* Under an open ledger: its first pages are believed at each read. */
static void first_pages_that_lie_are_damage_to_the_pages(void **state)
{
    (void)state;
    uint8_t noise[2 * PAGE_SIZE];
    struct kz_fault fault;
    struct kz_error error = {.text = ""};
    struct kz_batch *batch = NULL;
    struct kz_log *log = open_as(KZ_LOG_READ_ONLY);
    memset(noise, 0xa5, sizeof noise);
    write_at(0, noise, sizeof noise);
    assert_int_equal(kz_log_read(log, 1, 10, SIZE_MAX, &batch, &error), KZ_CORRUPT);
    assert_int_equal(kz_log_examine(log, 1, 10, true, &fault, &error), KZ_OK);
    assert_int_equal(fault.damage, KZ_DAMAGE_PAGES);
    put_back();
    kz_log_close(log);
}

/* As above: a read looks whether others have committed meanwhile, and takes no lie for that. */
static void a_read_ends_where_a_first_page_lies_about_its_transaction(void **state)
{
    (void)state;
    struct kz_error error = {.text = ""};
    struct kz_batch *batch = NULL;
    struct kz_log *log = open_as(KZ_LOG_READ_ONLY);
    flip(150); /* of the number's 8 bytes */
    assert_int_equal(kz_log_read(log, 1, 10, SIZE_MAX, &batch, &error), KZ_OK);
    kz_batch_release(batch);
    put_back();
    kz_log_close(log);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(each_byte_of_a_row_names_its_entry, as_written),
        cmocka_unit_test_setup(each_byte_of_results_names_their_block, as_written),
        cmocka_unit_test_setup(an_entry_is_repaired_by_one_of_its_term, as_written),
        cmocka_unit_test_setup(an_entry_of_a_dropped_term_is_damaged, as_written),
        cmocka_unit_test_setup(results_are_taken_as_a_whole_block, as_written),
        cmocka_unit_test_setup(a_row_of_another_size_is_left_alone, as_written),
        cmocka_unit_test_setup(a_head_of_another_size_is_damaged, as_written),
        cmocka_unit_test_setup(first_pages_that_lie_are_damage_to_the_pages, as_written),
        cmocka_unit_test_setup(a_read_ends_where_a_first_page_lies_about_its_transaction,
                               as_written),
        cmocka_unit_test_setup(an_older_copy_of_the_file_is_refused, as_written),
    };
    return cmocka_run_group_tests_name("repair", tests, begin, tear_down_written);
}
