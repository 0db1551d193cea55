/* SPDX-License-Identifier: Apache-2.0 */
/* An open log notices what an operator's commands do to its files. */
#include "tests/log/failing.h"
#include "tests/log/fixture.h"

#include "log/log_internal.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define LAST_INDEX 12

enum operation { PROBE, WAL_APPEND, LMDB_APPEND };

/* The commands run in the test's directory, where `d` is in use and `old` is an earlier copy. */
static const struct {
    const char *command;
    const char *message;
    bool affects_entries;
} accidents[] = {
    {"rm -r d", "data.mdb was removed", true},
    {"mv d moved", "data.mdb was moved", true},
    {"mv d moved && cp -a moved d", "data.mdb was replaced", true},
    {"rm -r d/ledger && touch d/ledger", "data.mdb was removed", true},
    {"truncate -s 0 d/ledger/data.mdb", "data.mdb was truncated", true},
    {"cp old/ledger/data.mdb d/ledger", "data.mdb was overwritten", true},
    {"rm d/journal", "journal was removed", true},
    {"cp d/journal new && mv new d/journal", "journal was replaced", true},
    {"truncate -s 0 d/journal", "journal was truncated", true},
    {"cp old/journal d", "journal was overwritten", true},
    {"rm d/ledger/lock.mdb", "lock.mdb was removed", false},
    {"cp old/ledger/lock.mdb d/ledger", "lock.mdb was overwritten", false},
    {"rm d/reached", "reached was removed", false},
    {"rm d/lock", "lock was removed", false},
    {"rm d/identity", "identity was removed", false},
    {"cp old/identity d", "identity was overwritten", false},
    {"echo second > d/key", "key was overwritten", false},
};

static char data[PATH_SIZE + 2];
static bool fails_to_read;

typeof(kz_transaction_begin_read) real_begin_read __asm__("__real_kz_transaction_begin_read");
typeof(kz_transaction_begin_read) fake_begin_read __asm__("__wrap_kz_transaction_begin_read");

enum kz_status fake_begin_read(struct kz_store *store, struct kz_error *error,
                               struct kz_transaction *out_transaction)
{
    return fails_to_read ? KZ_NO_MEMORY : real_begin_read(store, error, out_transaction);
}

static void run(const char *command)
{
    char line[2 * PATH_SIZE];
    snprintf(line, sizeof line, "cd '%s' && %s", directory, command);
    /* NOLINTNEXTLINE(cert-env33-c): the commands are constants that an operator would type. */
    assert_int_equal(system(line), 0);
}

static void vote(uint64_t term)
{
    const struct kz_identity identity = {.id = 1, .cluster = {1}, .incarnation = {1}};
    assert_int_equal(kz_identity_write(data, &identity, &(struct kz_vote){term, 0}, NULL), KZ_OK);
}

/* Opens a log with the files of a node. Its last entries are only in the WAL. */
static struct kz_log *open_as_node(void)
{
    struct kz_error error;
    run("rm -rf d old moved && mkdir d && echo first > d/key && touch d/lock");
    snprintf(data, sizeof data, "%s/d", directory);
    vote(1);
    struct kz_log *log = open_log(data);
    assert_int_equal(kz_log_enable_wal(log, data, &error), KZ_OK);
    for (int file = KZ_WATCHED_IDENTITY; file < KZ_WATCHED_END; file++)
        assert_int_equal(kz_log_watch(log, (enum kz_watched_file)file, &error), KZ_OK);
    run("cp -a d old");
    vote(2);
    while (kz_log_last_index(log) < LAST_INDEX)
        append(log, 4, 1);
    assert_int_equal(kz_log_probe(log, &error), KZ_OK);
    return log;
}

static enum kz_status perform(struct kz_log *log, enum operation operation, struct kz_error *error)
{
    if (operation == PROBE) return kz_log_probe(log, error);
    struct kz_batch *batch =
        make_batch(kz_log_last_index(log) + 1, operation == WAL_APPEND ? 1 : 2000, 1);
    const struct kz_batch *batches[] = {batch};
    enum kz_status status =
        kz_log_append(log, &(struct kz_log_write){.batches = batches, .batch_count = 1}, error);
    kz_batch_release(batch);
    return status;
}

static void expect_loss(const char *command, enum operation operation, const char *message)
{
    struct kz_error error = {.text = ""};
    struct kz_log *log = open_as_node();
    run(command);
    if (perform(log, operation, &error) != KZ_IO || strstr(error.text, message) == NULL)
        fail_msg("operation %d after `%s`: \"%s\"", operation, command, error.text);
    assert_string_equal(kz_log_loss(log), error.text);
    assert_int_equal(perform(log, WAL_APPEND, &error), KZ_POISONED);
    assert_int_equal(kz_log_last_index(log), LAST_INDEX);
    kz_log_close(log);
}

static void a_probe_notices_each_accident(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof accidents / sizeof accidents[0]; i++)
        expect_loss(accidents[i].command, PROBE, accidents[i].message);
}

static void no_entry_is_stored_into_a_lost_file(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof accidents / sizeof accidents[0]; i++) {
        if (!accidents[i].affects_entries) continue;
        expect_loss(accidents[i].command, WAL_APPEND, accidents[i].message);
        expect_loss(accidents[i].command, LMDB_APPEND, accidents[i].message);
    }
    expect_loss("cp old/ledger/lock.mdb d/ledger", LMDB_APPEND, "lock.mdb was overwritten");
}

static void assert_check_fails(struct kz_log *log, const char *message)
{
    struct kz_error error;
    assert_int_equal(kz_log_check_files(log, &error), KZ_IO);
    assert_non_null(strstr(error.text, message));
    assert_int_equal(perform(log, WAL_APPEND, NULL), KZ_POISONED);
}

static void the_loss_is_the_first_file_that_was_seen_to_change(void **state)
{
    (void)state;
    struct kz_log *log = open_as_node();
    run("mv d/key moved && ln -s key d/key");
    assert_check_fails(log, "cannot examine");
    assert_null(kz_log_loss(log));
    run("rm d/identity");
    assert_check_fails(log, "identity was removed");
    run("rm d/journal");
    assert_check_fails(log, "journal was removed");
    assert_non_null(strstr(kz_log_loss(log), "identity was removed"));
    kz_log_close(log);
}

static void another_ledger_with_as_many_commits_is_noticed(void **state)
{
    (void)state;
    char other[PATH_SIZE + 8];
    struct kz_log *log = open_as_node();
    run("mkdir other");
    snprintf(other, sizeof other, "%s/other", directory);
    struct kz_log *foreign = open_log(other);
    append(foreign, 4, 2);
    assert_int_equal(foreign->transaction, log->transaction);
    kz_log_close(foreign);
    run("dd if=other/ledger/data.mdb of=d/ledger/data.mdb bs=64k conv=notrunc status=none");
    assert_check_fails(log, "data.mdb was overwritten");
    kz_log_close(log);
}

static void damage_checksum_of_head(const struct kz_log *log)
{
    char path[PATH_SIZE + 32];
    size_t size = kz_log_used_bytes(log);
    uint8_t *bytes = test_malloc(size);
    snprintf(path, sizeof path, "%s/ledger/data.mdb", data);
    int file = open(path, O_RDWR);
    assert_int_equal(pread(file, bytes, size, 0), size);
    uint8_t *checksum = memmem(bytes, size, &log->head.checksum, sizeof log->head.checksum);
    assert_non_null(checksum);
    *checksum ^= 1;
    assert_int_equal(pwrite(file, checksum, 1, checksum - bytes), 1);
    assert_int_equal(close(file), 0);
    test_free(bytes);
}

static void a_head_that_cannot_be_read_is_no_loss(void **state)
{
    (void)state;
    struct kz_log *log = open_as_node();
    fails_to_read = true;
    enum kz_status status = kz_log_check_files(log, NULL);
    fails_to_read = false;
    assert_int_equal(status, KZ_OK);
    damage_checksum_of_head(log);
    assert_int_equal(kz_log_check_files(log, NULL), KZ_OK);
    assert_null(kz_log_loss(log));
    kz_log_close(log);
}

static void what_backup_tools_do_is_no_loss(void **state)
{
    (void)state;
    struct kz_log *log = open_as_node();
    run("cp -al d links && rm -r links && touch d/* d/ledger/* && chmod -R g+r d && "
        "mv d moved && ln -s moved d");
    for (int i = 0; i < 6; i++)
        assert_int_equal(perform(log, (enum operation)(i % 3), NULL), KZ_OK);
    assert_false(kz_log_needs_rescue(log));
    kz_log_close(log);
}

static void deleted_files_are_rescued_with_the_entries_of_the_wal(void **state)
{
    (void)state;
    char path[KZ_PATH_SIZE];
    struct kz_log *log = open_as_node();
    run("rm -r d/* && mkdir d/rescued-1");
    assert_true(kz_log_needs_rescue(log));
    assert_int_equal(kz_log_rescue(log, data, path, NULL), KZ_OK);
    kz_log_close(log);
    run("cmp old/key d/rescued-2/key");
    log = open_log(path);
    assert_entries(log, LAST_INDEX);
    kz_log_close(log);
}

static void a_probe_syncs_once_and_commits_only_after_an_io_error(void **state)
{
    (void)state;
    static const int errors[] = {0, ENOSPC, EIO};
    struct kz_log *log = open_as_node();
    uint64_t commits = kz_log_sync_count(log);
    for (size_t i = 0; i < sizeof errors / sizeof errors[0]; i++) {
        struct kz_log_warnings warnings;
        syncs = 0;
        call_errno = errors[i];
        calls_left = errors[i] == 0 ? -1 : 0;
        assert_int_equal(kz_log_probe(log, NULL), KZ_OK);
        kz_log_take_warnings(log, &warnings);
        assert_int_equal(warnings.count, errors[i] == EIO);
        assert_int_equal(kz_log_sync_count(log) - commits, errors[i] == EIO);
        if (errors[i] == 0) assert_int_equal(syncs, 1);
    }
    kz_log_close(log);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_probe_notices_each_accident),
        TEST(no_entry_is_stored_into_a_lost_file),
        TEST(the_loss_is_the_first_file_that_was_seen_to_change),
        TEST(another_ledger_with_as_many_commits_is_noticed),
        TEST(a_head_that_cannot_be_read_is_no_loss),
        TEST(what_backup_tools_do_is_no_loss),
        TEST(deleted_files_are_rescued_with_the_entries_of_the_wal),
        TEST(a_probe_syncs_once_and_commits_only_after_an_io_error),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
