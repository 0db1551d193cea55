/* SPDX-License-Identifier: Apache-2.0 */
/* The boundaries of the write-ahead log's records and of its two files. */
#include "tests/log/durable_operation.h"

#include "log/ledger/wal.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define BLOCK       ((size_t)4096)
#define HEADER_SIZE ((size_t)32)
#define SEED        7

static struct kz_wal wal;
static uint8_t bytes[KZ_WAL_RECORD_MAX + BLOCK];

/* Opens a new WAL of BLOCK_COUNT blocks for writing. */
static void create_wal(size_t block_count)
{
    write_text("journal", "");
    assert_int_equal(truncate("journal", (off_t)(block_count * BLOCK)), 0);
    assert_int_equal(kz_wal_open(".", false, &wal, NULL), KZ_OK);
    kz_wal_close(&wal);
    wal.file.descriptor = open("journal", O_RDWR | O_CLOEXEC);
}

/* Appends a record of SIZE bytes, which has only results. */
static enum kz_status append_record(size_t size)
{
    const struct kz_log_write write = {.results = bytes,
                                       .result_count = (uint32_t)(size - HEADER_SIZE)};

    memset(bytes, (int)(size % 250 + 1), sizeof bytes);
    return kz_wal_append(&wal, SEED, &write, NULL);
}

static enum kz_status read_record(struct kz_wal_record *out_record)
{
    *out_record = (struct kz_wal_record){.entries = NULL};
    memset(wal.buffer, 0, sizeof wal.buffer);
    enum kz_status status = kz_wal_next(&wal, SEED, out_record, NULL);
    kz_batch_release(out_record->entries);
    return status;
}

/* Reads the WAL from its beginning, and closes it. Returns the status after its last record. */
static enum kz_status read_all_and_close(uint32_t expected_count)
{
    struct kz_wal_record record;
    enum kz_status status = KZ_OK;

    kz_wal_rewind(&wal);
    for (uint32_t i = 0; i <= expected_count && status == KZ_OK; i++)
        status = read_record(&record);
    kz_wal_close(&wal);
    assert_int_equal(wal.count, expected_count);
    return status;
}

static void a_record_that_fills_the_rest_of_the_file_is_read_back(void **state)
{
    static const size_t sizes[] = {HEADER_SIZE, HEADER_SIZE + 1, BLOCK - 1,        BLOCK,
                                   BLOCK + 1,   2 * BLOCK,       KZ_WAL_RECORD_MAX};
    struct kz_wal_record record;

    (void)state;
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        size_t block_count = (sizes[i] + BLOCK - 1) / BLOCK;
        create_wal(1 + block_count);
        assert_int_equal(append_record(BLOCK), KZ_OK);
        assert_int_equal(append_record(block_count * BLOCK + 1), KZ_TOO_LARGE);
        assert_int_equal(append_record(sizes[i]), KZ_OK);
        assert_int_equal(append_record(HEADER_SIZE), KZ_TOO_LARGE);

        kz_wal_rewind(&wal);
        assert_int_equal(read_record(&record), KZ_OK);
        assert_int_equal(read_record(&record), KZ_OK);
        assert_int_equal(record.result_count, sizes[i] - HEADER_SIZE);
        for (uint32_t result = 0; result < record.result_count; result++)
            assert_int_equal(record.results[result], sizes[i] % 250 + 1);
        assert_int_equal(read_all_and_close(2), KZ_NOT_FOUND);
    }
}

static void a_record_has_a_maximum_size(void **state)
{
    (void)state;
    create_wal(20);
    assert_int_equal(append_record(KZ_WAL_RECORD_MAX + 1), KZ_TOO_LARGE);
    assert_int_equal(read_all_and_close(0), KZ_NOT_FOUND);
}

static void a_record_joins_batches_and_is_padded_with_zeros(void **state)
{
    struct kz_batch *first = make_batch(5, 2, 1);
    struct kz_batch *second = make_batch(7, 1, 2);
    const struct kz_batch *batches[] = {first, second};
    struct kz_wal_record record;

    (void)state;
    create_wal(2);
    assert_int_equal(append_record(BLOCK), KZ_OK);
    const struct kz_log_write write = {.batches = batches, .batch_count = 2};
    assert_int_equal(kz_wal_append(&wal, SEED, &write, NULL), KZ_OK);
    assert_int_equal(kz_wal_file_read(&wal.file, BLOCK, BLOCK, bytes, NULL), KZ_OK);
    for (size_t at = HEADER_SIZE + first->size + second->size; at < BLOCK; at++)
        assert_int_equal(bytes[at], 0);

    kz_wal_rewind(&wal);
    assert_int_equal(read_record(&record), KZ_OK);
    assert_int_equal(kz_wal_next(&wal, SEED, &record, NULL), KZ_OK);
    assert_int_equal(record.entries->first_index, 5);
    assert_int_equal(record.entries->count, 3);
    assert_int_equal(kz_batch_term(record.entries, 2), 2);
    kz_wal_close(&wal);
    kz_batch_release(record.entries);
    kz_batch_release(first);
    kz_batch_release(second);
}

/* Each of these records has a correct checksum. */
static void a_record_with_a_wrong_header_is_refused(void **state)
{
    static const struct {
        uint32_t block_count, size, number, first, count, result_count;
        enum kz_status expected;
    } cases[] = {
        {1, HEADER_SIZE - 1, .expected = KZ_NOT_FOUND},
        {1, BLOCK + 1, .result_count = BLOCK + 1 - HEADER_SIZE, .expected = KZ_NOT_FOUND},
        {17, KZ_WAL_RECORD_MAX + 1, .expected = KZ_NOT_FOUND},
        {1, HEADER_SIZE, .number = 1, .expected = KZ_CORRUPT},
        {1, HEADER_SIZE, .first = 1, .expected = KZ_CORRUPT},
        {1, HEADER_SIZE, .result_count = 1, .expected = KZ_CORRUPT},
        {1, HEADER_SIZE + 1, .expected = KZ_CORRUPT},
        {1, HEADER_SIZE + 1, .first = 1, .count = 1, .expected = KZ_CORRUPT},
        {1, HEADER_SIZE, .first = 1, .count = 1, .result_count = 1, .expected = KZ_CORRUPT},
    };

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        create_wal(cases[i].block_count);
        memset(bytes, 0, sizeof bytes);
        kz_put_u32(bytes + 8, cases[i].size);
        kz_put_u32(bytes + 12, cases[i].number);
        kz_put_u64(bytes + 16, cases[i].first);
        kz_put_u32(bytes + 24, cases[i].count);
        kz_put_u32(bytes + 28, cases[i].result_count);
        kz_put_u64(bytes, kz_hash64(bytes + 8, cases[i].size - 8, SEED));
        assert_int_equal(kz_wal_file_write(&wal.file, 0, bytes, wal.file.size, NULL), KZ_OK);
        assert_int_equal(read_all_and_close(0), cases[i].expected);
    }
}

static void entries_without_an_index_are_corruption(void **state)
{
    struct kz_batch *batch = make_batch(1, 1, 1);
    const struct kz_batch *batches[] = {batch};
    const struct kz_log_write write = {.batches = batches, .batch_count = 1};

    (void)state;
    create_wal(1);
    batch->first_index = 0;
    assert_int_equal(kz_wal_append(&wal, SEED, &write, NULL), KZ_OK);
    assert_int_equal(read_all_and_close(0), KZ_CORRUPT);
    kz_batch_release(batch);
}

/* The file has four records, of which the bits of DAMAGED select the damaged ones. */
static void damage_is_the_end_only_if_no_valid_record_follows(void **state)
{
    (void)state;
    for (unsigned damaged = 1; damaged < 16; damaged++) {
        uint32_t first = (uint32_t)__builtin_ctz(damaged);
        create_wal(4);
        for (size_t i = 0; i < 4; i++) {
            assert_int_equal(append_record(BLOCK), KZ_OK);
            if ((damaged >> i & 1) == 0) continue;
            assert_int_equal(kz_wal_file_write(&wal.file, wal.end - 1, "", 1, NULL), KZ_OK);
        }
        bool is_tail = damaged == 16 - (1U << first);
        assert_int_equal(read_all_and_close(first), is_tail ? KZ_NOT_FOUND : KZ_CORRUPT);
    }
}

static void a_file_that_shrinks_while_it_is_read_is_an_error_and_not_the_end(void **state)
{
    static const off_t sizes[] = {0, BLOCK - 1, 2 * BLOCK - 1};

    (void)state;
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        create_wal(2);
        assert_int_equal(append_record(2 * BLOCK), KZ_OK);
        assert_int_equal(truncate("journal", sizes[i]), 0);
        assert_int_equal(read_all_and_close(0), KZ_IO);
    }
}

/* ---- Failures ---- */

static unsigned calls_left;

static int fail_one_call(enum disk_call call)
{
    (void)call;
    return calls_left-- == 0 ? ENOSPC : 0;
}

static void a_record_whose_write_or_sync_fails_does_not_count(void **state)
{
    (void)state;
    create_wal(2);
    faulty_disk_start(".", fail_one_call);
    for (unsigned call = 0; call < 2; call++) {
        calls_left = call;
        assert_int_equal(append_record(BLOCK), KZ_NO_SPACE);
        assert_int_equal(wal.count, 0);
        assert_int_equal(wal.end, 0);
    }
    kz_wal_close(&wal);
}

static off_t size_of_wal(void)
{
    struct stat file;

    assert_int_equal(stat("journal", &file), 0);
    return file.st_size;
}

/* The file is filled by 64 writes, which one sync follows. */
static void a_wal_that_cannot_be_allocated_is_closed_and_takes_no_space(void **state)
{
    static const unsigned calls[] = {0, 1, 63, 64};

    (void)state;
    faulty_disk_start(".", fail_one_call);
    for (size_t i = 0; i < sizeof calls / sizeof calls[0]; i++) {
        uint64_t sync_count = faulty_disk_syncs();
        calls_left = calls[i];
        assert_int_equal(kz_wal_open(".", true, &wal, NULL), KZ_NO_SPACE);
        assert_int_equal(wal.file.descriptor, -1);
        assert_int_equal(size_of_wal(), 0);
        assert_int_equal(faulty_disk_syncs() - sync_count, calls[i] == 64);
    }
    assert_int_equal(kz_wal_open("missing", true, &wal, NULL), KZ_NOT_FOUND);
    assert_int_equal(kz_wal_open(".", true, &wal, NULL), KZ_OK);
    assert_int_equal(wal.file.size, 4 << 20);
    assert_int_equal(size_of_wal(), 4 << 20);
    kz_wal_close(&wal);
}

static void reading_a_wal_neither_creates_nor_syncs_anything(void **state)
{
    uint64_t sync_count = faulty_disk_syncs();

    (void)state;
    assert_int_equal(kz_wal_open(".", false, &wal, NULL), KZ_NOT_FOUND);
    write_text("journal", "short");
    assert_int_equal(kz_wal_open(".", false, &wal, NULL), KZ_OK);
    assert_int_equal(read_all_and_close(0), KZ_NOT_FOUND);
    assert_int_equal(size_of_wal(), 5);
    assert_int_equal(faulty_disk_syncs(), sync_count);
}

/* A process without standard input gets the descriptor 0. */
static void closing_releases_any_descriptor(void **state)
{
    (void)state;
    write_text("journal", "");
    (void)close(STDIN_FILENO);
    assert_int_equal(kz_wal_open(".", false, &wal, NULL), KZ_OK);
    assert_int_equal(wal.file.descriptor, STDIN_FILENO);
    kz_wal_close(&wal);
    assert_int_equal(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
}

/* ---- The high-water mark ---- */

static void assert_mark(uint64_t transaction, uint64_t records)
{
    struct kz_high_water_mark mark = {9, 9};

    assert_int_equal(kz_high_water_mark_read(".", &mark, NULL), KZ_OK);
    assert_int_equal(mark.transaction, transaction);
    assert_int_equal(mark.records, records);
}

static void a_mark_that_a_power_cut_lost_or_tore_is_zero(void **state)
{
    struct kz_append_file file = {.descriptor = -1};

    (void)state;
    assert_mark(0, 0);
    assert_int_equal(kz_high_water_mark_open(&file, ".", NULL), KZ_OK);
    assert_int_equal(kz_high_water_mark_write(&file, (struct kz_high_water_mark){5, 3}, NULL),
                     KZ_OK);
    kz_append_file_close(&file);
    assert_mark(5, 3);
    assert_int_equal(truncate("reached", 512), 0);
    assert_mark(0, 0);
    for (int i = 0; i < 2; i++)
        assert_int_equal(kz_high_water_mark_remove(".", NULL), KZ_OK);
    assert_false(path_exists("reached"));
}

static void a_mark_that_cannot_be_accessed_is_an_error(void **state)
{
    struct kz_append_file file = {.descriptor = -1};
    struct kz_high_water_mark mark;

    (void)state;
    assert_int_equal(mkdir("reached", 0700), 0);
    assert_int_equal(kz_high_water_mark_read(".", &mark, NULL), KZ_IO);
    assert_int_equal(kz_high_water_mark_open(&file, ".", NULL), KZ_IO);
    assert_int_equal(kz_high_water_mark_remove(".", NULL), KZ_IO);
}

/* A truncated path could name another file. */
static void a_path_that_is_too_long_is_refused(void **state)
{
    static const uint8_t content[KZ_CONTENT_SIZE];
    char path[KZ_PATH_SIZE] = ".";

    (void)state;
    memset(path + 1, '/', sizeof path - 4);
    write_text("j", "");
    write_text("r", "");
    assert_int_equal(kz_metadata_file_write(".", "vote", content, NULL), KZ_OK);
    assert_int_equal(rename("vote", "v"), 0);
    assert_int_equal(kz_wal_open(path, false, &wal, NULL), KZ_IO);
    assert_int_equal(kz_high_water_mark_remove(path, NULL), KZ_IO);
    assert_true(path_exists("r"));
    assert_int_equal(kz_metadata_file_read(path, "vote", bytes, NULL), KZ_IO);
    assert_int_equal(kz_metadata_file_write(path, "vote", content, NULL), KZ_IO);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        DISK_TEST(a_record_that_fills_the_rest_of_the_file_is_read_back),
        DISK_TEST(a_record_has_a_maximum_size),
        DISK_TEST(a_record_joins_batches_and_is_padded_with_zeros),
        DISK_TEST(a_record_with_a_wrong_header_is_refused),
        DISK_TEST(entries_without_an_index_are_corruption),
        DISK_TEST(damage_is_the_end_only_if_no_valid_record_follows),
        DISK_TEST(a_file_that_shrinks_while_it_is_read_is_an_error_and_not_the_end),
        DISK_TEST(a_record_whose_write_or_sync_fails_does_not_count),
        DISK_TEST(a_wal_that_cannot_be_allocated_is_closed_and_takes_no_space),
        DISK_TEST(reading_a_wal_neither_creates_nor_syncs_anything),
        DISK_TEST(closing_releases_any_descriptor),
        DISK_TEST(a_mark_that_a_power_cut_lost_or_tore_is_zero),
        DISK_TEST(a_mark_that_cannot_be_accessed_is_an_error),
        DISK_TEST(a_path_that_is_too_long_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
