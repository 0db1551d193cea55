/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the image saver with real processes and files, and a clock that only the tests advance. */
#include "log/files/directory.h"
#include "log/files/image_files.h"
#include "log/files/image_saver.h"
#include "tests/log/fixture.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define INTERVAL 100
#define HOUR_S   3600
#define DAY_S    86400

static struct kz_image_saver saver;
static struct kz_image_outcome outcome;
static time_t now_s;
static time_t step_s; /* Each reading of the clock advances it by this much. */
static bool is_fork_failing;
static bool is_kill_ignored;

pid_t real_fork(void) __asm__("__real_fork");
pid_t fake_fork(void) __asm__("__wrap_fork");
int real_kill(pid_t process, int number) __asm__("__real_kill");
int fake_kill(pid_t process, int number) __asm__("__wrap_kill");
int fake_clock(clockid_t clock, struct timespec *out_time) __asm__("__wrap_clock_gettime");

pid_t fake_fork(void)
{
    errno = ENOMEM;
    return is_fork_failing ? -1 : real_fork();
}

int fake_kill(pid_t process, int number)
{
    return is_kill_ignored ? 0 : real_kill(process, number);
}

int fake_clock(clockid_t clock, struct timespec *out_time)
{
    (void)clock;
    now_s += step_s;
    *out_time = (struct timespec){.tv_sec = now_s};
    return 0;
}

static void on_outcome(void *context, const struct kz_image_outcome *reported)
{
    (void)context;
    outcome = *reported;
}

static int start(void **state)
{
    int code = set_up(state);

    step_s = 0;
    outcome = (struct kz_image_outcome){.index = 0};
    kz_image_saver_init(&saver, &(struct kz_image_saver_options){.directory = directory,
                                                                 .interval = INTERVAL,
                                                                 .on_outcome = on_outcome});
    return code;
}

/* Writes TEXT, or stops the process if it is NULL. */
static enum kz_status save_text(const void *text, void *context,
                                enum kz_status (*write)(void *context, const void *bytes,
                                                        size_t size))
{
    if (text != NULL) return write(context, text, strlen(text));
    (void)raise(SIGSTOP);
    return KZ_IO;
}

static void wait_for_exit(uint64_t stored_index)
{
    for (; saver.process != 0; (void)usleep(200))
        kz_image_saver_poll(&saver, stored_index);
}

static void save(struct kz_image_request request)
{
    request.save = save_text;
    request.state = "state";
    kz_image_saver_begin(&saver, &request);
    wait_for_exit(request.index);
}

static void hang(uint64_t index)
{
    kz_image_saver_begin(&saver, &(struct kz_image_request){.index = index, .save = save_text});
    assert_int_equal(waitpid(saver.process, NULL, WUNTRACED), saver.process);
    kz_image_saver_poll(&saver, index);
}

/* EXPECTED lists the images, newest first, and ends with 0. */
static void assert_images(const uint64_t *expected)
{
    uint64_t indexes[KZ_IMAGE_FILES_MAX];
    unsigned count = kz_image_files_list(directory, indexes, NULL);
    unsigned expected_count = 0;

    while (expected[expected_count] != 0)
        expected_count++;
    assert_int_equal(count, expected_count);
    assert_memory_equal(indexes, expected, count * sizeof indexes[0]);
}

static void an_image_is_due_after_the_interval_or_a_day_with_new_entries(void **state)
{
    (void)state;
    assert_false(kz_image_saver_is_due(&saver, 5, true));
    now_s += HOUR_S;
    assert_true(kz_image_saver_is_due(&saver, 5, true));
    save((struct kz_image_request){.index = 5});
    now_s += DAY_S - 1;
    assert_false(kz_image_saver_is_due(&saver, 4 + INTERVAL, true));
    assert_true(kz_image_saver_is_due(&saver, 5 + INTERVAL, false));
    now_s++;
    assert_int_equal(kz_image_saver_age_seconds(&saver), DAY_S);
    assert_true(kz_image_saver_is_due(&saver, 6, true));
    assert_false(kz_image_saver_is_due(&saver, 6, false));
    assert_false(kz_image_saver_is_due(&saver, 5, true));
    saver.options.interval = 0;
    assert_false(kz_image_saver_is_due(&saver, UINT32_MAX, true));
}

static void a_failed_fork_is_reported_and_retried_after_an_hour(void **state)
{
    (void)state;
    now_s += DAY_S;
    is_fork_failing = true;
    save((struct kz_image_request){.index = INTERVAL});
    is_fork_failing = false;
    assert_non_null(strstr(outcome.error.text, strerror(ENOMEM)));
    assert_int_equal(kz_image_saver_age_seconds(&saver), DAY_S);
    assert_false(kz_image_saver_is_due(&saver, INTERVAL, true));
    now_s += HOUR_S;
    assert_true(kz_image_saver_is_due(&saver, INTERVAL, true));
}

static void a_process_is_ended_only_when_it_makes_no_progress(void **state)
{
    (void)state;
    hang(5);
    now_s += HOUR_S;
    saver.job->progress++;
    kz_image_saver_poll(&saver, 5);
    now_s += 29;
    kz_image_saver_poll(&saver, 5);
    assert_int_equal(outcome.index, 0);
    now_s++;
    kz_image_saver_poll(&saver, 5);
    assert_non_null(strstr(outcome.error.text, "no progress"));
    wait_for_exit(5);
    save((struct kz_image_request){.index = 6});
    assert_images((uint64_t[]){6, 0});
}

static void a_stop_replaces_the_running_save(void **state)
{
    (void)state;
    hang(5);
    kz_image_saver_finish(
        &saver, &(struct kz_image_request){.index = 6, .save = save_text, .state = "last"});
    assert_int_equal(outcome.size, 4);
    assert_images((uint64_t[]){6, 0});
}

static void a_stop_ends_its_own_save_if_that_hangs(void **state)
{
    (void)state;
    step_s = 1;
    kz_image_saver_finish(&saver, &(struct kz_image_request){.index = 5, .save = save_text});
    assert_true(outcome.is_final);
    assert_int_equal(outcome.error.status, KZ_IO);
    wait_for_exit(5);
}

static void an_unkillable_process_holds_no_lock_and_does_not_block_the_stop(void **state)
{
    int lock = -1;

    (void)state;
    assert_int_equal(kz_directory_lock(directory, true, &lock, NULL), KZ_OK);
    hang(5);
    step_s = 1;
    is_kill_ignored = true;
    kz_image_saver_finish(&saver, &(struct kz_image_request){.index = 6});
    is_kill_ignored = false;
    assert_non_null(strstr(outcome.error.text, "did not exit"));
    assert_false(kz_image_saver_is_due(&saver, UINT32_MAX, true));
    kz_directory_unlock(lock);
    assert_int_equal(kz_directory_lock(directory, true, &lock, NULL), KZ_OK);
    kz_directory_unlock(lock);
    assert_int_equal(real_kill(saver.process, SIGKILL), 0);
    wait_for_exit(5);
}

static void an_image_is_never_ahead_of_the_ledger(void **state)
{
    (void)state;
    save((struct kz_image_request){.index = 4});
    kz_image_saver_begin(
        &saver, &(struct kz_image_request){.index = 5, .save = save_text, .state = "ahead"});
    /* The pauses give a faulty process the time to rename its file. */
    for (step_s = 1; saver.process != 0; (void)usleep(10000))
        kz_image_saver_poll(&saver, 4);
    assert_non_null(strstr(outcome.error.text, "the ledger did not store"));
    assert_images((uint64_t[]){4, 0});
}

static void frequent_images_neither_accumulate_nor_displace_older_ones(void **state)
{
    struct kz_image_request request = {.history_interval = INTERVAL, .needed_index = 275};

    (void)state;
    for (request.index = 30; request.index <= 390; request.index += 30)
        save(request);
    assert_images((uint64_t[]){390, 300, 270, 210, 120, 0});
    request.index = request.needed_index = (uint64_t)INTERVAL * (KZ_IMAGE_HISTORY_MAX + 1);
    save(request);
    assert_images((uint64_t[]){request.index, 210, 0});
}

static void a_full_disk_costs_the_older_images_but_not_the_newest(void **state)
{
    (void)state;
    for (uint64_t index = 1; index <= 5; index++)
        save((struct kz_image_request){.index = index, .history_interval = 1});
    save((struct kz_image_request){.index = 6, .size = UINT64_MAX / 4});
    assert_int_equal(outcome.error.status, KZ_NO_SPACE);
    assert_images((uint64_t[]){5, 0});
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, start, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(an_image_is_due_after_the_interval_or_a_day_with_new_entries),
        TEST(a_failed_fork_is_reported_and_retried_after_an_hour),
        TEST(a_process_is_ended_only_when_it_makes_no_progress),
        TEST(a_stop_replaces_the_running_save),
        TEST(a_stop_ends_its_own_save_if_that_hangs),
        TEST(an_unkillable_process_holds_no_lock_and_does_not_block_the_stop),
        TEST(an_image_is_never_ahead_of_the_ledger),
        TEST(frequent_images_neither_accumulate_nor_displace_older_ones),
        TEST(a_full_disk_costs_the_older_images_but_not_the_newest),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
