/* SPDX-License-Identifier: Apache-2.0 */
/* A node reports a vote, a start or a rescue only when it is durable (durable_operation.h). */
#include "tests/log/durable_operation.h"

#include "node/shell/disk/lost_files.h"
#include "node/shell/disk/vote_writer.h"

#include <string.h>
#include <unistd.h>

static const struct kz_identity identity = {.id = 1, .cluster = {1}, .incarnation = {1}};

static void assert_vote(const char *path, uint64_t term, uint64_t voted_for)
{
    struct kz_identity found;
    struct kz_vote vote;

    assert_int_equal(kz_identity_read(path, &found, &vote, NULL), KZ_OK);
    assert_memory_equal(found.incarnation, identity.incarnation, KZ_ID_SIZE);
    assert_int_equal(vote.term, term);
    assert_int_equal(vote.voted_for, voted_for);
}

/* ---- Votes ---- */

static void vote_first(void)
{
    assert_int_equal(kz_identity_write(".", &identity, &(struct kz_vote){4, 0}, NULL), KZ_OK);
}

static bool vote_on_thread(void)
{
    struct kz_disk_metrics metrics = {.election_timeout_ms = UINT64_MAX};
    struct kz_inbox inbox = {.count = 0};
    struct kz_vote_writer writer;
    uv_loop_t loop;

    assert_int_equal(uv_loop_init(&loop), 0);
    kz_vote_writer_start(&writer, &loop, ".", &inbox, &metrics);
    kz_vote_writer_submit(&writer, &identity, &(struct kz_vote){5, 2});
    assert_int_equal(inbox.count, 0);
    kz_worker_finish(&writer.worker);
    (void)uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&loop), 0);

    assert_int_equal(inbox.count, 1);
    bool is_stored = inbox.events[0].type == KZ_EVENT_VOTE_STORED;
    if (is_stored) {
        assert_vote(".", 5, 2);
    } else {
        assert_int_equal(inbox.events[0].type, KZ_EVENT_DISK_FAILED);
        assert_non_null(strstr(inbox.events[0].error->text, "identity"));
    }
    kz_inbox_finish(&inbox);
    return is_stored;
}

static void a_vote_is_reported_as_stored_only_if_it_is_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = vote_first, .run = vote_on_thread, .durable = {"identity"});
}

/* ---- The start ---- */

static struct kz_directory node;

static bool start(void)
{
    static const struct kz_node_options options = {.data = "."};
    struct kz_error error;

    node = (struct kz_directory){.lock = -1};
    return kz_directory_open(&options, &node, &error) == KZ_OK;
}

static void stop(void)
{
    kz_directory_close(&node);
}

static void make_node(void)
{
    struct kz_log *log = open_log(".");

    append(log, 1, 1);
    kz_log_close(log);
    vote_first();
}

/* The node will repeat a vote that it finds, without writing it again. */
static void a_start_syncs_the_vote_that_a_killed_process_wrote(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = make_node, .unsynced = "identity", .run = start, .finish = stop,
                   .durable = {"identity", "key"}, .has_fallback = true);
}

/* ---- Lost files ---- */

static struct kz_error verdict;

/* The node's last vote is only in memory, and its second entry only in the WAL. */
static void start_node(void)
{
    make_node();
    assert_true(start());
    append(node.log, 1, 1);
    append(node.log, 1, 1);
    node.vote = (struct kz_vote){6, 3};
}

static void start_and_remove_files(void)
{
    start_node();
    assert_int_equal(unlink("ledger/data.mdb") | unlink("identity") | unlink("reached"), 0);
}

static bool is_rescued(void)
{
    assert_true(kz_lost_files_handle(".", &node, &verdict));
    assert_int_equal(verdict.status, KZ_MISMATCH);
    bool has_saved = strstr(verdict.text, "cp -a ./rescued-1/. .") != NULL;
    assert_true(has_saved != (strstr(verdict.text, "Put the original files back") != NULL));
    if (has_saved) assert_vote("rescued-1", 6, 3);
    return has_saved;
}

/* No node may start on an incomplete copy. */
static bool identity_comes_last(void)
{
    return !path_exists("rescued-1/identity") ||
           (faulty_disk_is_durable("rescued-1/ledger/data.mdb") &&
            faulty_disk_is_durable("rescued-1/journal") &&
            faulty_disk_is_durable("rescued-1/reached"));
}

static void removed_files_are_reported_as_saved_only_if_they_are_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = start_and_remove_files, .run = is_rescued, .finish = stop,
                   .durable = {"reached", "rescued-1/identity", "rescued-1/key"},
                   .is_safe = identity_comes_last);
}

static void intact_files_are_no_loss(void **state)
{
    (void)state;
    start_node();
    assert_false(kz_lost_files_handle(".", &node, &verdict));
    stop();
}

static void files_that_still_have_a_name_leave_only_a_mark(void **state)
{
    (void)state;
    start_node();
    assert_int_equal(rename("ledger", "moved") | unlink("reached"), 0);
    assert_false(is_rescued());
    assert_true(path_exists("reached"));
    assert_false(path_exists("rescued-1"));
    stop();
}

static void a_directory_that_another_process_has_taken_is_not_written(void **state)
{
    int lock = -1;

    (void)state;
    start_and_remove_files();
    assert_int_equal(unlink("lock"), 0);
    assert_int_equal(kz_directory_lock(".", true, &lock, NULL), KZ_OK);
    assert_false(is_rescued());
    assert_false(path_exists("reached") || path_exists("rescued-1"));
    kz_directory_unlock(lock);
    stop();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_vote_is_reported_as_stored_only_if_it_is_durable),
        cmocka_unit_test(a_start_syncs_the_vote_that_a_killed_process_wrote),
        cmocka_unit_test(removed_files_are_reported_as_saved_only_if_they_are_durable),
        DISK_TEST(intact_files_are_no_loss),
        DISK_TEST(files_that_still_have_a_name_leave_only_a_mark),
        DISK_TEST(a_directory_that_another_process_has_taken_is_not_written),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
