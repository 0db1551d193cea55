/* SPDX-License-Identifier: Apache-2.0 */
/* An open log notices what an operator's commands do to its files. */
#include "tests/log/failing.h"
#include "tests/log/fixture.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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
        TEST(what_backup_tools_do_is_no_loss),
        TEST(deleted_files_are_rescued_with_the_entries_of_the_wal),
        TEST(a_probe_syncs_once_and_commits_only_after_an_io_error),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
