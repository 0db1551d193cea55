/* SPDX-License-Identifier: Apache-2.0 */
/* Each operation on a ledger's directory is durable when it succeeds (durable_operation.h). */
#include "tests/log/durable_operation.h"

#include "log/backup/move_aside.h"
#include "log/backup/staging_directory.h"
#include "log/files/atomic_file.h"
#include "log/ledger_file/writer.h"
#include "log/store/store.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/* ---- Whole files and directories ---- */

static bool write_file(const char *path, bool create_only)
{
    const struct kz_atomic_file file = {
        .bytes = "new", .size = 3, .mode = 0600, .create_only = create_only};
    return kz_atomic_file_write(path, &file, NULL) == KZ_OK;
}

static void make_folder(void)
{
    assert_int_equal(mkdir("folder", 0700), 0);
    write_text("folder/old", "old");
}

static bool replace_file(void)
{
    return write_file("folder/old", false);
}

static bool create_file(void)
{
    return write_file("folder/new", true);
}

static void a_whole_file_is_synced_before_it_gets_its_name(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = make_folder, .run = replace_file, .durable = {"folder/old"},
                   .atomic = "folder/old");
    ASSERT_DURABLE(.prepare = make_folder, .run = create_file, .durable = {"folder/new"},
                   .atomic = "folder/new");
}

/* Switches off, or on again, the capabilities with which root ignores a directory's mode. */
static void use_privileges(bool is_on)
{
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3];

    assert_int_equal(syscall(SYS_capget, &header, sets), 0);
    sets[0].effective = is_on ? sets[0].permitted : 0;
    assert_int_equal(syscall(SYS_capset, &header, sets), 0);
}

static bool create_file_in_unreadable_folder(void)
{
    assert_int_equal(chmod("folder", 0300), 0);
    use_privileges(false);
    bool is_created = create_file();
    use_privileges(true);
    assert_int_equal(chmod("folder", 0700), 0);
    return is_created;
}

static void a_file_is_durable_in_a_directory_that_cannot_be_read(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = make_folder, .run = create_file_in_unreadable_folder,
                   .durable = {"folder/new"});
}

/* A directory that stayed after a failed sync would be taken for a durable one. */
static bool make_directory(void)
{
    bool is_made = kz_directory_make("folder/new", NULL) == KZ_OK;

    assert_int_equal(path_exists("folder/new"), is_made);
    return is_made;
}

static void a_new_directory_is_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = make_folder, .run = make_directory, .durable = {"folder/new"});
}

/* ---- The identity and the vote ---- */

static bool vote_in(uint64_t term)
{
    const struct kz_identity identity = {.id = 1, .cluster = {1}};
    return kz_identity_write(".", &identity, &(struct kz_vote){term, 1}, NULL) == KZ_OK;
}

static void vote_first(void)
{
    assert_true(vote_in(1));
}

static bool vote_again(void)
{
    return vote_in(2);
}

static void vote_and_tear_second_copy(void)
{
    vote_first();
    int file = open("identity", O_WRONLY | O_CLOEXEC);
    assert_int_equal(pwrite(file, "torn", 4, KZ_COPY_SIZE + 1000), 4);
    assert_int_equal(close(file), 0);
}

static bool one_copy_is_synced(void)
{
    return faulty_disk_unsynced_size("identity") <= KZ_COPY_SIZE;
}

static void a_vote_is_durable_and_never_risks_both_copies(void **state)
{
    (void)state;
    ASSERT_DURABLE(.run = vote_again, .durable = {"identity"}, .atomic = "identity");
    ASSERT_DURABLE(.prepare = vote_first, .run = vote_again, .durable = {"identity"},
                   .is_safe = one_copy_is_synced);
    ASSERT_DURABLE(.prepare = vote_and_tear_second_copy, .run = vote_again, .durable = {"identity"},
                   .is_safe = one_copy_is_synced);
}

/* ---- The ledger ---- */

static struct kz_log *ledger;

static void open_ledger(void)
{
    ledger = open_log(".");
}

static void close_ledger(void)
{
    kz_log_close(ledger);
    ledger = NULL;
}

static bool enable_wal(void)
{
    struct kz_error error;
    return kz_log_enable_wal(ledger, ".", &error) == KZ_OK;
}

/* The second entry is only in the WAL. */
static void open_as_node(void)
{
    write_text("key", "key");
    open_ledger();
    assert_true(enable_wal());
    assert_int_equal(kz_log_watch(ledger, KZ_WATCHED_KEY, NULL), KZ_OK);
    append(ledger, 1, 1);
    append(ledger, 1, 1);
}

static bool create_ledger(void)
{
    return kz_log_open(".", KZ_LOG_CREATE, 0, &ledger, NULL) == KZ_OK;
}

static void a_new_ledger_is_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.run = create_ledger, .finish = close_ledger, .durable = {"ledger/data.mdb"});
}

static void open_beside_old_wal(void)
{
    write_text("journal", "the records of another ledger");
    open_ledger();
}

static void a_new_or_erased_wal_is_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = open_ledger, .run = enable_wal, .finish = close_ledger,
                   .durable = {"journal"});
    ASSERT_DURABLE(.prepare = open_beside_old_wal, .run = enable_wal, .finish = close_ledger,
                   .durable = {"journal"});
}

static bool append_entry(void)
{
    return try_write(ledger, 0, 1, 1, NULL) == KZ_OK;
}

static void an_append_is_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = open_ledger, .run = append_entry, .finish = close_ledger,
                   .durable = {"ledger/data.mdb"});
    ASSERT_DURABLE(.prepare = open_as_node, .run = append_entry, .finish = close_ledger,
                   .durable = {"journal"}, .has_fallback = true);
}

/* Leaves the files of a killed node in the directory `killed`. */
static void kill_node(void)
{
    assert_int_equal(mkdir("node", 0700), 0);
    assert_int_equal(chdir("node"), 0);
    open_as_node();
    faulty_disk_start(".", NULL);
    faulty_disk_crash("../killed", CRASH_KILL, 0);
    faulty_disk_stop();
    close_ledger();
    assert_int_equal(chdir(".."), 0);
}

static bool reopen_ledger(void)
{
    return kz_log_open("killed", KZ_LOG_EXISTING, 0, &ledger, NULL) == KZ_OK;
}

static bool reopen_store(void)
{
    struct kz_store *store = NULL;
    enum kz_status status = kz_store_open("killed/ledger", KZ_STORE_WRITE, 0, &store, NULL);

    kz_store_close(store);
    return status == KZ_OK;
}

/* The node will acknowledge whatever it finds, even if a full disk allows no further commit. */
static void opening_syncs_what_a_killed_process_wrote(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = kill_node, .unsynced = "killed/journal", .run = reopen_ledger,
                   .finish = close_ledger, .durable = {"killed/journal"});
    ASSERT_DURABLE(.prepare = kill_node, .unsynced = "killed/ledger/data.mdb", .run = reopen_store,
                   .durable = {"killed/ledger/data.mdb"});
}

static bool probe(void)
{
    return kz_log_probe(ledger, NULL) == KZ_OK;
}

static void a_probe_makes_the_mark_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = open_ledger, .unsynced = "reached", .run = probe,
                   .finish = close_ledger, .durable = {"reached"}, .has_fallback = true);
}

/* ---- Lost files ---- */

static bool leave_mark(void)
{
    assert_int_equal(unlink("reached"), 0);
    return kz_log_leave_mark(ledger, ".", NULL) == KZ_OK;
}

static void the_mark_of_a_lost_ledger_is_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = open_ledger, .run = leave_mark, .finish = close_ledger,
                   .durable = {"reached"});
}

static bool rescue(void)
{
    char path[KZ_PATH_SIZE];
    return kz_log_rescue(ledger, ".", path, NULL) == KZ_OK;
}

static void rescued_files_are_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = open_as_node, .run = rescue, .finish = close_ledger,
                   .durable = {"rescued-1/key", "rescued-1/journal", "rescued-1/ledger/data.mdb",
                               "rescued-1/reached"});
}

/* ---- Backups and restores ---- */

static void make_closed_node(void)
{
    vote_first();
    kz_log_close(open_log("."));
}

static bool move_aside(void)
{
    char path[KZ_PATH_SIZE];
    return kz_move_aside(".", path, NULL) == KZ_OK;
}

/* No node may start with its old identity on a directory that has lost its ledger. */
static bool identity_moves_first(void)
{
    return path_exists("ledger") || (faulty_disk_is_durable("before-restore-1/identity") &&
                                     faulty_disk_is_durable("identity"));
}

static void files_that_are_moved_aside_are_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = make_closed_node, .run = move_aside, .removed = "reached",
                   .durable = {"identity", "before-restore-1/identity", "before-restore-1/reached",
                               "before-restore-1/ledger/data.mdb"},
                   .is_safe = identity_moves_first);
}

static bool install_draft(void)
{
    struct kz_staging staging;
    struct kz_log *draft = NULL;

    if (kz_staging_open("new", false, &staging, NULL) != KZ_OK) return false;
    enum kz_status status = kz_log_open(staging.draft_path, KZ_LOG_CREATE, 0, &draft, NULL);
    kz_log_close(draft);
    if (status == KZ_OK) status = kz_staging_commit(&staging, NULL);
    kz_staging_close(&staging);
    return status == KZ_OK;
}

static bool identity_comes_last(void)
{
    return !path_exists("new/identity") || faulty_disk_is_durable("new/ledger/data.mdb");
}

static void an_installed_ledger_is_durable_before_its_identity(void **state)
{
    (void)state;
    ASSERT_DURABLE(.run = install_draft, .durable = {"new/ledger/data.mdb", "new/identity"},
                   .is_safe = identity_comes_last);
}

static enum kz_status provide_entry(void *context, struct kz_ledger_file_block *block,
                                    struct kz_error *error)
{
    size_t size = make_record(1, block->bundle + 2);

    (void)context;
    (void)error;
    block->bundle[0] = (uint8_t)(size >> 8);
    block->bundle[1] = (uint8_t)size;
    block->bundle_size = 2 + size;
    return KZ_OK;
}

static bool write_ledger_file(void)
{
    const struct kz_ledger_file_header header = {.entry_count = 1};
    return kz_ledger_file_write("folder/copy", &header, provide_entry, NULL, NULL) == KZ_OK;
}

static void a_ledger_file_is_synced_before_it_gets_its_name(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = make_folder, .run = write_ledger_file, .durable = {"folder/copy"},
                   .atomic = "folder/copy");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_whole_file_is_synced_before_it_gets_its_name),
        cmocka_unit_test(a_file_is_durable_in_a_directory_that_cannot_be_read),
        cmocka_unit_test(a_new_directory_is_durable),
        cmocka_unit_test(a_vote_is_durable_and_never_risks_both_copies),
        cmocka_unit_test(a_new_ledger_is_durable),
        cmocka_unit_test(a_new_or_erased_wal_is_durable),
        cmocka_unit_test(an_append_is_durable),
        cmocka_unit_test(opening_syncs_what_a_killed_process_wrote),
        cmocka_unit_test(a_probe_makes_the_mark_durable),
        cmocka_unit_test(the_mark_of_a_lost_ledger_is_durable),
        cmocka_unit_test(rescued_files_are_durable),
        cmocka_unit_test(files_that_are_moved_aside_are_durable),
        cmocka_unit_test(an_installed_ledger_is_durable_before_its_identity),
        cmocka_unit_test(a_ledger_file_is_synced_before_it_gets_its_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
