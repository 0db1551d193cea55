/* SPDX-License-Identifier: Apache-2.0 */
/* A power cut at any sync of a ledger's life loses no acknowledged write (G1), leaves no half of
 * one, and never makes the ledger look like an older copy. */
#include "tests/log/durable_operation.h"

#include "log/files/wal_and_mark_io.h"
#include "log/log_internal.h"

#include <stdio.h>
#include <sys/stat.h>

static const struct {
    uint64_t drop_from;
    uint32_t count;
    uint64_t term;
} writes[] = {
    {0, 1, 1},    /* The first write goes to LMDB, which then knows of the WAL. */
    {0, 2, 1},    /* A record of one block. */
    {0, 100, 1},  /* A record of several blocks. */
    {90, 14, 2},  /* A replacement of equal length, whose old entries are only in the WAL. */
    {0, 1, 2},    /* A record that overwrites an old one. */
    {0, 1500, 2}, /* Too large for a record. */
    {0, 1, 3},    /* This one moves to LMDB when the ledger is closed. */
};

/* The last entry of a ledger. */
struct ledger_end {
    uint64_t index;
    uint64_t term;
};

static struct kz_log *ledger;
static struct ledger_end acknowledged;
static struct ledger_end attempted;
static unsigned cut_count;

static bool ends_at(const struct kz_log *log, struct ledger_end end)
{
    return kz_log_last_index(log) == end.index && kz_log_last_term(log) == end.term;
}

static void cut_power(enum crash_kind kind)
{
    char path[32];

    (void)snprintf(path, sizeof path, "cut-%u", ++cut_count);
    faulty_disk_crash(path, kind, cut_count);
    struct kz_log *log = open_log(path);
    if (!ends_at(log, acknowledged) && !ends_at(log, attempted))
        fail_msg("%s ends at entry %u", path, (unsigned)kz_log_last_index(log));
    assert_entries(log, kz_log_last_index(log));
    kz_log_close(log);
}

/* The mark can reach the disk at any time, so it may count only what is already durable. */
static void assert_mark_is_not_ahead(void)
{
    struct kz_high_water_mark mark;

    assert_int_equal(kz_high_water_mark_read("node", &mark, NULL), KZ_OK);
    assert_int_equal(mark.transaction, ledger->transaction);
    assert_int_equal(mark.records, ledger->wal.count);
}

static int cut_power_before_sync(enum disk_call call)
{
    if (call != DISK_SYNC) return 0;
    if (ledger != NULL) assert_mark_is_not_ahead();
    cut_power(CRASH_LOSES_UNSYNCED);
    cut_power(CRASH_LOSES_SOME);
    return 0;
}

static void a_power_cut_loses_no_acknowledged_write(void **state)
{
    struct kz_error error;

    (void)state;
    assert_int_equal(mkdir("node", 0700), 0);
    faulty_disk_start("node", cut_power_before_sync);
    ledger = open_log("node");
    assert_int_equal(kz_log_enable_wal(ledger, "node", &error), KZ_OK);
    for (size_t i = 0; i < sizeof writes / sizeof writes[0]; i++) {
        uint64_t kept = writes[i].drop_from == 0 ? acknowledged.index : writes[i].drop_from - 1;
        attempted = (struct ledger_end){kept + writes[i].count, writes[i].term};
        assert_int_equal(
            try_write(ledger, writes[i].drop_from, writes[i].count, writes[i].term, &error), KZ_OK);
        acknowledged = attempted;
    }
    struct kz_log *closing = ledger;
    ledger = NULL;
    kz_log_close(closing);
    cut_power(CRASH_LOSES_UNSYNCED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {DISK_TEST(a_power_cut_loses_no_acknowledged_write)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
