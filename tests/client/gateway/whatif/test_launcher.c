/* SPDX-License-Identifier: Apache-2.0 */
/* Tests of the launcher of what-if simulations. The calls that would start and kill a process are
 * replaced. */
#include "client/services/gateway/whatif/launcher.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

int __real_uv_spawn(uv_loop_t *loop, uv_process_t *process, const uv_process_options_t *options);
int __wrap_uv_spawn(uv_loop_t *loop, uv_process_t *process, const uv_process_options_t *options);
int __wrap_uv_process_kill(uv_process_t *process, int signal);

static unsigned kill_count;

int __wrap_uv_spawn(uv_loop_t *loop, uv_process_t *process, const uv_process_options_t *options)
{
    uv_process_options_t missing = *options;
    missing.file = "/nonexistent";
    return __real_uv_spawn(loop, process, &missing);
}

int __wrap_uv_process_kill(uv_process_t *process, int signal)
{
    (void)process;
    (void)signal;
    kill_count++;
    return 0;
}

static void on_finished(void *out_code, int code, char *text, size_t size)
{
    (void)text;
    (void)size;
    *(int *)out_code = code;
}

/* After a failed start the process ID is 0, and kill(0) signals the caller's process group. */
static void a_stop_after_a_failed_start_kills_nothing(void **state)
{
    uv_loop_t loop;
    int code = 0;
    (void)state;

    assert_int_equal(uv_loop_init(&loop), 0);
    struct kz_whatif_launcher *launcher = kz_whatif_launcher_create(&loop, "data");
    assert_true(kz_whatif_launcher_begin(launcher, "{}\n", 3, on_finished, &code));
    kz_whatif_launcher_stop(launcher);
    assert_int_equal(uv_run(&loop, UV_RUN_DEFAULT), 0);
    kz_whatif_launcher_destroy(launcher);
    assert_int_equal(uv_loop_close(&loop), 0);
    assert_int_equal(code, -1);
    assert_int_equal(kill_count, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_stop_after_a_failed_start_kills_nothing)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
