/* SPDX-License-Identifier: Apache-2.0 */
#include "node/shell/base/clocks_and_memory.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

static char root[] = "/tmp/kezek-test-XXXXXX";
static char path[128];

static const char *at(const char *name)
{
    (void)snprintf(path, sizeof path, "%s/%s", root, name);
    return path;
}

static void put(const char *name, const char *text)
{
    FILE *file = fopen(at(name), "w");
    assert_non_null(file);
    assert_true(fputs(text, file) >= 0);
    assert_int_equal(fclose(file), 0);
}

static uint64_t limit(void)
{
    char membership[128];
    (void)snprintf(membership, sizeof membership, "%s/cgroup", root);
    return kz_system_memory_limit(membership, root);
}

static void the_least_limit_of_all_groups_around_the_process_counts(void **state)
{
    (void)state;
    assert_non_null(mkdtemp(root));
    assert_true(limit() == UINT64_MAX); /* no file */
    assert_int_equal(mkdir(at("a"), 0700), 0);
    assert_int_equal(mkdir(at("a/b"), 0700), 0);
    put("cgroup", "1:name=systemd:/x\n0::/a/b\n");
    assert_true(limit() == UINT64_MAX);
    put("a/b/memory.max", "max\n");
    assert_true(limit() == UINT64_MAX);
    put("a/memory.max", "5000000000\n");
    assert_int_equal(limit(), 5000000000);
    put("a/b/memory.max", "4096\n");
    assert_int_equal(limit(), 4096);
    put("memory.max", "1024\n");
    assert_int_equal(limit(), 1024);
    put("cgroup", "0::/\n"); /* as in a container */
    assert_int_equal(limit(), 1024);

    static const char *const names[] = {
        "cgroup", "memory.max", "a/b/memory.max", "a/memory.max", "a/b", "a", ""};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        assert_int_equal(remove(at(names[i])), 0);
}

static void a_limit_that_cannot_be_read_is_logged(void **state)
{
    char logged[1024] = "";
    int ends[2];
    int saved = dup(STDERR_FILENO);
    (void)state;

    assert_int_equal(pipe2(ends, O_NONBLOCK), 0);
    assert_int_equal(dup2(ends[1], STDERR_FILENO), STDERR_FILENO);
    (void)kz_system_memory_limit("/nowhere/at/all", "/");
    (void)kz_system_memory_limit("/", "/");
    assert_int_equal(dup2(saved, STDERR_FILENO), STDERR_FILENO);
    assert_true(read(ends[0], logged, sizeof logged - 1) > 0);
    assert_non_null(strstr(logged, "warning memory_limit_unknown reason=\"cannot read /: Is a"));
    assert_null(strstr(logged, "nowhere"));
    assert_int_equal(close(ends[0]) | close(ends[1]) | close(saved), 0);
}

static void the_machine_has_memory(void **state)
{
    (void)state;
    assert_true(kz_system_memory() > 1 << 20);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_least_limit_of_all_groups_around_the_process_counts),
        cmocka_unit_test(a_limit_that_cannot_be_read_is_logged),
        cmocka_unit_test(the_machine_has_memory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
