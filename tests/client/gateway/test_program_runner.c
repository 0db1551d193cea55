/* SPDX-License-Identifier: Apache-2.0 */
/* Tests of the runner of operators' programs and of the text message channel, with real scripts. */
#include "client/services/notifier/channels/external_program.h"
#include "client/services/shared/ipc/program_runner.h"

#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#define HOUR_MS 3600000

static char directory[] = "/tmp/kezek-runner-XXXXXX";
static uv_loop_t loop;

static int set_up(void **state)
{
    (void)state;
    return mkdtemp(directory) == NULL || chdir(directory) != 0 || mkfifo("fifo", 0600) != 0 ||
           uv_loop_init(&loop) != 0 || signal(SIGPIPE, SIG_IGN) == SIG_ERR;
}

static int tear_down(void **state)
{
    (void)state;
    return unlink("program") != 0 || unlink("fifo") != 0 || rmdir(directory) != 0 ||
           uv_loop_close(&loop) != 0;
}

static void write_program(const char *text)
{
    FILE *file = fopen("program", "w");

    assert_non_null(file);
    assert_true(fputs(text, file) >= 0);
    assert_int_equal(fclose(file), 0);
    assert_int_equal(chmod("program", 0700), 0);
}

static void on_ended(void *out_result, const struct kz_run_result *result)
{
    *(struct kz_run_result *)out_result = *result;
}

static struct kz_runner *begin(const char *path, uint64_t timeout_ms, struct kz_run_result *out)
{
    struct kz_runner *runner = kz_runner_create(&loop, path, false);
    json_t *input = json_pack("{ss}", "text", "a\n$(b)");

    *out = (struct kz_run_result){.exit_code = -2};
    kz_runner_run(runner, input, timeout_ms, on_ended, out);
    json_decref(input);
    assert_int_equal(out->exit_code, -2);
    return runner;
}

static void end(struct kz_runner *runner)
{
    assert_int_equal(uv_run(&loop, UV_RUN_DEFAULT), 0);
    kz_runner_destroy(runner);
}

static struct kz_run_result run(const char *text)
{
    struct kz_run_result result;

    write_program(text);
    end(begin("./program", HOUR_MS, &result));
    return result;
}

static void the_input_is_one_line_and_nothing_else_is_passed(void **state)
{
    (void)state;
    assert_int_equal(dup2(STDERR_FILENO, 77), 77);
    assert_int_equal(run("#!/bin/sh\n"
                         "read -r line && ! read -r more || exit 1\n"
                         "[ \"$line\" = '{\"text\":\"a\\n$(b)\"}' ] || exit 2\n"
                         "[ $# = 0 ] && ! env | grep -qF '$(b)' || exit 3\n"
                         "[ ! -e /proc/self/fd/77 ] || exit 4\n")
                         .exit_code,
                     0);
    assert_int_equal(close(77), 0);
}

static void each_end_has_its_reason(void **state)
{
    struct kz_run_result result;
    (void)state;

    assert_string_equal(run("#!/bin/sh\nexit 75").reason, "the program exited with code 75");
    assert_string_equal(run("#!/bin/sh\nkill -PIPE $$").reason,
                        "the program was killed by signal 13");
    end(begin("./missing", HOUR_MS, &result));
    assert_int_equal(result.exit_code, -1);
    assert_string_equal(result.reason, "the program cannot be started: No such file or directory");
}

static void a_script_needs_no_interpreter_line(void **state)
{
    (void)state;
    assert_int_equal(run("exit 65").exit_code, 65);
}

static void a_program_may_ignore_its_input_and_flood_its_output(void **state)
{
    (void)state;
    assert_int_equal(
        run("#!/bin/sh\nhead -c 9000000 /dev/zero && head -c 9000000 /dev/zero >&2").exit_code, 0);
}

static void the_timeout_kills_the_children_of_the_program(void **state)
{
    struct kz_run_result result;
    char byte;
    (void)state;

    write_program("#!/bin/sh\ntrap '' TERM\n(echo; exec sleep 600) >fifo &\nwait");
    struct kz_runner *runner = begin("./program", 1, &result);
    /* The timeout cannot fire before the loop runs, so the child is known to exist by then. */
    int fifo = open("fifo", O_RDONLY | O_CLOEXEC);
    assert_int_equal(read(fifo, &byte, 1), 1);
    end(runner);
    assert_int_equal(read(fifo, &byte, 1), 0);
    assert_int_equal(close(fifo), 0);
    assert_int_equal(result.exit_code, -1);
    assert_non_null(strstr(result.reason, "timed out"));
}

/* ---- The text message channel ---- */

struct sent_message {
    bool has_ended;
    enum kz_delivery_result result;
    char reason[100];
};

static void on_sent(void *data, const struct kz_delivery *delivery)
{
    struct sent_message *sent = data;

    sent->has_ended = true;
    sent->result = delivery->result;
    if (delivery->reason != NULL)
        (void)snprintf(sent->reason, sizeof sent->reason, "%s", delivery->reason);
}

static void send_to(struct kz_program *program, const char *number, struct sent_message *out)
{
    const struct kz_sender sender = kz_program_sender(program);
    char address[16];
    const struct kz_subscription to = {.address = address};
    const struct kz_notification_text message = {.to = &to, .short_text = "text"};

    (void)snprintf(address, sizeof address, "%s", number);
    sender.send(sender.context, &message, on_sent, out);
}

static void a_hanging_message_holds_neither_the_others_nor_the_stop(void **state)
{
    static const char *const numbers[] = {"+77010000000", "+77020000000", "+77050000000",
                                          "+77070000000"};
    struct kz_program *program = kz_program_create(&loop, "./program");
    struct sent_message sent[5] = {{0}};
    (void)state;

    write_program("#!/bin/sh\ncase $(cat) in *7701*) sleep 600;; *7702*) exit 65;; "
                  "*7705*) exit 1;; esac");
    for (unsigned i = 0; i < 4; i++)
        send_to(program, numbers[i], &sent[i]);
    while (!sent[1].has_ended || !sent[2].has_ended || !sent[3].has_ended)
        (void)uv_run(&loop, UV_RUN_ONCE);
    assert_false(sent[0].has_ended);
    assert_int_equal(sent[1].result, KZ_DELIVERY_REJECTED);
    assert_int_equal(sent[2].result, KZ_DELIVERY_RETRY);
    assert_string_equal(sent[2].reason, "the program exited with code 1");
    assert_int_equal(sent[3].result, KZ_DELIVERY_ACCEPTED);

    kz_program_stop(program);
    send_to(program, numbers[3], &sent[4]);
    assert_int_equal(uv_run(&loop, UV_RUN_DEFAULT), 0);
    assert_int_equal(sent[0].result, KZ_DELIVERY_RETRY);
    assert_in_range(strtoul(sent[0].reason + strlen("the program timed out after "), NULL, 10),
                    2000, 59999);
    assert_int_equal(sent[4].result, KZ_DELIVERY_RETRY);
    kz_program_destroy(program);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_input_is_one_line_and_nothing_else_is_passed),
        cmocka_unit_test(each_end_has_its_reason),
        cmocka_unit_test(a_script_needs_no_interpreter_line),
        cmocka_unit_test(a_program_may_ignore_its_input_and_flood_its_output),
        cmocka_unit_test(the_timeout_kills_the_children_of_the_program),
        cmocka_unit_test(a_hanging_message_holds_neither_the_others_nor_the_stop),
    };
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
