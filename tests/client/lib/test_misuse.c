/* SPDX-License-Identifier: Apache-2.0 */
/* A forbidden use returns KEZEK_USAGE with its reason, and harms no permitted use. */
#include "tests/client/lib/mock_cluster.h"
#include "tests/statemachine/base/testing.h"

#include <pthread.h>
#include <sys/wait.h>
#include <unistd.h>

static struct mock_cluster cluster;
static struct kezek_connection *connection;
static struct kezek_client *client;

static const struct kezek_answer *ask(uint64_t number)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_APPLICATION,
                                            .number = number};
    return kezek_ask(connection, &question);
}

static bool works(void)
{
    const struct kezek_answer *answer = ask(7);
    return answer->code == KEZEK_OK && answer->application->number == 7;
}

static bool is_usage(enum kezek_code code, const char *text, const char *reason)
{
    return code == KEZEK_USAGE && strstr(text, reason) != NULL;
}

static bool blocking_calls_are_forbidden(const char *reason)
{
    struct kezek_command command = {sizeof command, .type = "ready", .application = 1};
    const struct kezek_change change = {sizeof change, .what = KEZEK_LEADER_MOVE, .node = 1};
    const struct kezek_answer *answer = ask(7);
    const struct kezek_outcome *outcome = kezek_submit(connection, &command);
    const struct kezek_changed *changed = kezek_change_cluster(connection, &change);

    return is_usage(answer->code, answer->text, reason) &&
           is_usage(outcome->code, outcome->text, reason) &&
           is_usage(changed->code, changed->text, reason) && !command.submitted;
}

static bool has_misuse(const char *reason)
{
    struct kezek_error error;
    return is_usage(kezek_client_misuse(client, &error), error.text, reason) &&
           kezek_client_misuse(client, NULL) == KEZEK_OK;
}

static int begin(void **state)
{
    (void)state;
    mock_cluster_start(&cluster, 0);
    const struct kezek_options options = {sizeof options, .endpoints = cluster.endpoints,
                                          .key_file = "", .timeout_ms = 120000};
    connection = kezek_connect(&options, NULL);
    client = kezek_connection_client(connection);
    return works() ? 0 : 1;
}

static int finish(void **state)
{
    (void)state;
    kezek_disconnect(connection);
    mock_cluster_stop(&cluster);
    return 0;
}

/* ---- Callbacks and threads ---- */

static void misbehave_in_watch(void *data, const struct kezek_entry *entries, uint32_t count)
{
    uint64_t *next_index = data;

    assert_true(blocking_calls_are_forbidden("callback"));
    assert_true(has_misuse("callback"));
    kezek_connection_turn(connection, 0);
    assert_true(has_misuse("callback"));
    kezek_disconnect(connection);
    assert_true(has_misuse("callback"));
    for (uint32_t i = 0; i < count; i++)
        assert_int_equal(entries[i].index, (*next_index)++);
}

static void a_watch_stays_in_sequence_when_its_callback_makes_forbidden_calls(void **state)
{
    uint64_t next_index = 1;
    (void)state;

    assert_int_equal(kezek_client_watch(client, 1, misbehave_in_watch, &next_index, NULL),
                     KEZEK_OK);
    while (next_index <= MOCK_ENTRY_COUNT)
        kezek_connection_turn(connection, 1000);
    kezek_client_cancel(client, &next_index);
    assert_true(works());
}

static void ask_from_callback(void *data, const struct kezek_answer *answer)
{
    assert_int_equal(answer->code, KEZEK_CLOSED);
    *(bool *)data = blocking_calls_are_forbidden("callback");
}

static void a_blocking_call_during_the_disconnection_is_forbidden(void **state)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS};
    bool was_forbidden = false;
    (void)state;

    (void)kezek_client_ask(client, &question, ask_from_callback, &was_forbidden, NULL);
    kezek_disconnect(connection);
    connection = NULL;
    assert_true(was_forbidden);
}

static void the_client_of_a_connection_cannot_be_destroyed(void **state)
{
    (void)state;
    kezek_client_destroy(client);
    assert_true(has_misuse("kezek_disconnect()"));
    assert_true(works());
}

static void cancel_with_the_connection(void *data, const struct kezek_answer *answer)
{
    (void)answer;
    kezek_client_cancel(client, data);
}

static void cancelling_does_not_strand_a_blocking_call(void **state)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS};
    struct kezek_command command = {sizeof command, .type = "ready", .application = 5};
    (void)state;

    (void)kezek_client_ask(client, &question, cancel_with_the_connection, connection, NULL);
    assert_int_equal(kezek_submit(connection, &command)->index, 5);
}

static void *intrude(void *out_was_forbidden)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS};
    struct kezek_error error;
    enum kezek_code code = kezek_client_ask(client, &question, ask_from_callback, NULL, &error);

    *(bool *)out_was_forbidden =
        is_usage(code, error.text, "thread") && blocking_calls_are_forbidden("thread");
    return NULL;
}

static void run_intruder(void *data, const struct kezek_answer *answer)
{
    pthread_t thread;
    (void)answer;
    assert_int_equal(pthread_create(&thread, NULL, intrude, data), 0);
    assert_int_equal(pthread_join(thread, NULL), 0);
}

static void *take_over(void *out_works)
{
    *(bool *)out_works = works();
    return NULL;
}

static void threads_may_take_turns_but_not_overlap(void **state)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS};
    bool was_forbidden = false;
    bool has_worked = false;
    pthread_t thread;
    (void)state;

    (void)kezek_client_ask(client, &question, run_intruder, &was_forbidden, NULL);
    assert_true(works());
    assert_true(was_forbidden);
    assert_int_equal(pthread_create(&thread, NULL, take_over, &has_worked), 0);
    assert_int_equal(pthread_join(thread, NULL), 0);
    assert_true(has_worked);
}

static void *ask_with_pending_cancellation(void *unused)
{
    (void)pthread_cancel(pthread_self());
    (void)ask(8);
    return unused;
}

static void a_cancelled_thread_leaves_the_connection_usable(void **state)
{
    pthread_t thread;
    void *result;
    (void)state;

#ifdef __SANITIZE_ADDRESS__
    skip(); /* The sanitizer does not see a cancellation unwind the stack, and reports false errors.
             */
#endif
    assert_int_equal(pthread_create(&thread, NULL, ask_with_pending_cancellation, NULL), 0);
    assert_int_equal(pthread_join(thread, &result), 0);
    assert_ptr_equal(result, PTHREAD_CANCELED);
    assert_true(works());
}

/* ---- fork() ---- */

struct child {
    pid_t process;
    int signal; /* Closing this descriptor lets the child continue. */
};

static struct child fork_child(bool (*check)(void))
{
    int ends[2];
    char byte;

    assert_int_equal(pipe(ends), 0);
    pid_t process = fork();
    if (process == 0) {
        (void)close(ends[1]);
        _exit(read(ends[0], &byte, 1) == 0 && check() ? 0 : 1);
    }
    (void)close(ends[0]);
    return (struct child){process, ends[1]};
}

static void expect_success(struct child child)
{
    int status;

    (void)close(child.signal);
    assert_int_equal(waitpid(child.process, &status, 0), child.process);
    assert_int_equal(status, 0);
}

static bool is_forbidden_after_fork(void)
{
    return blocking_calls_are_forbidden("fork()");
}

static void only_the_first_of_two_workers_gets_an_inherited_connection(void **state)
{
    (void)state;
    struct child second = fork_child(is_forbidden_after_fork);
    expect_success(fork_child(works));
    expect_success(second);
    assert_true(is_forbidden_after_fork());
}

static bool disconnects(void)
{
    kezek_disconnect(connection);
    return true;
}

static void a_child_that_disconnects_leaves_the_connection_to_its_parent(void **state)
{
    (void)state;
    expect_success(fork_child(disconnects));
    assert_true(works());
}

static struct {
    enum kezek_code answer, outcome, watch;
} ends;

static void note_answer(void *data, const struct kezek_answer *answer)
{
    (void)data;
    ends.answer = answer->code;
}

static void note_outcome(void *data, const struct kezek_outcome *outcome)
{
    (void)data;
    ends.outcome = outcome->code;
}

static void note_watch(void *data, const struct kezek_entry *entries, uint32_t count)
{
    (void)data;
    (void)count;
    if (entries == NULL) ends.watch = kezek_client_watch_end(client)->code;
}

static bool ends_its_requests(void)
{
    struct pollfd polled;

    (void)kezek_connection_pollfd(connection, &polled);
    return polled.fd == -1 && kezek_connection_run(connection, 0, 0) == 0 &&
           ends.answer == KEZEK_USAGE && ends.outcome == KEZEK_UNKNOWN && ends.watch == KEZEK_USAGE;
}

static void requests_end_in_the_process_that_lost_the_connection(void **state)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_APPLICATION,
                                            .number = 1};
    struct kezek_command command = {sizeof command, .type = "ready", .application = 4};
    (void)state;

    (void)kezek_client_ask(client, &question, note_answer, NULL, NULL);
    (void)kezek_client_submit(client, &command, note_outcome, NULL, NULL);
    (void)kezek_client_watch(client, 1, note_watch, NULL, NULL);
    struct child child = fork_child(ends_its_requests);
    assert_int_equal(kezek_connection_run(connection, 0, 0), 0);
    expect_success(child);
    assert_int_equal(ends.outcome, KEZEK_REFUSED);
    assert_true(works());
}

static bool does_nothing(void)
{
    return true;
}

/* The closed socket must leave the epoll instance, although the child keeps it open. */
static void the_parent_survives_a_lost_node_while_a_child_holds_the_socket(void **state)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS,
                                            .timeout_ms = 100};
    (void)state;

    struct child child = fork_child(does_nothing);
    mock_cluster_stop(&cluster);
    assert_int_equal(kezek_ask(connection, &question)->code, KEZEK_UNAVAILABLE);
    expect_success(child);
    mock_cluster_start(&cluster, 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, finish)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_watch_stays_in_sequence_when_its_callback_makes_forbidden_calls),
        TEST(a_blocking_call_during_the_disconnection_is_forbidden),
        TEST(the_client_of_a_connection_cannot_be_destroyed),
        TEST(cancelling_does_not_strand_a_blocking_call),
        TEST(threads_may_take_turns_but_not_overlap),
        TEST(a_cancelled_thread_leaves_the_connection_usable),
        TEST(only_the_first_of_two_workers_gets_an_inherited_connection),
        TEST(a_child_that_disconnects_leaves_the_connection_to_its_parent),
        TEST(requests_end_in_the_process_that_lost_the_connection),
        TEST(the_parent_survives_a_lost_node_while_a_child_holds_the_socket),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
