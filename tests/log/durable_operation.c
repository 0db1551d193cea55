/* SPDX-License-Identifier: Apache-2.0 */
/* Runs an operation on a healthy disk, and then again with a failure at each of its syncs. */
#include "tests/log/durable_operation.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

static struct {
    const struct durable_operation *operation;
    unsigned sync_count;
    unsigned first_failure; /* The syncs from this number to `last_failure` fail. */
    unsigned last_failure;
    bool was_unsafe;
} current;

int enter_directory(void **state)
{
    faulty_disk_stop();
    return set_up(state) != 0 || chdir(directory) != 0;
}

int leave_directory(void **state)
{
    faulty_disk_stop();
    return chdir("/") != 0 || tear_down(state) != 0;
}

void write_text(const char *path, const char *text)
{
    FILE *file = fopen(path, "we");

    assert_non_null(file);
    assert_true(fputs(text, file) >= 0);
    assert_int_equal(fclose(file), 0);
}

bool path_exists(const char *path)
{
    return access(path, F_OK) == 0;
}

static void check_order(void)
{
    const struct durable_operation *operation = current.operation;

    if ((operation->atomic != NULL && faulty_disk_unsynced_size(operation->atomic) > 0) ||
        (operation->is_safe != NULL && !operation->is_safe()))
        current.was_unsafe = true;
}

static int before_call(enum disk_call call)
{
    if (call != DISK_SYNC) return 0;
    check_order();
    current.sync_count++;
    return current.sync_count >= current.first_failure && current.sync_count <= current.last_failure
               ? EIO
               : 0;
}

/* Returns a path whose state a power cut could change, or NULL. */
static const char *find_volatile_path(void)
{
    const struct durable_operation *operation = current.operation;

    for (size_t i = 0; i < DURABLE_PATHS_MAX && operation->durable[i] != NULL; i++)
        if (!faulty_disk_is_durable(operation->durable[i])) return operation->durable[i];
    if (operation->removed != NULL && !faulty_disk_is_gone(operation->removed))
        return operation->removed;
    return NULL;
}

/* Runs the operation while its syncs FIRST to LAST fail, counted from 1. Returns its verdict. */
static bool run_round(unsigned first, unsigned last)
{
    const struct durable_operation *operation = current.operation;

    current.sync_count = 0;
    current.first_failure = first;
    current.last_failure = last;
    current.was_unsafe = false;
    assert_int_equal(enter_directory(NULL), 0);
    if (operation->prepare != NULL) operation->prepare();
    faulty_disk_start(".", before_call);
    if (operation->unsynced != NULL) faulty_disk_forget(operation->unsynced);
    bool has_succeeded = operation->run();
    check_order();
    const char *path = has_succeeded ? find_volatile_path() : NULL;
    faulty_disk_stop();
    if (operation->finish != NULL) operation->finish();
    assert_int_equal(leave_directory(NULL), 0);

    if (path != NULL) fail_msg("a power cut after the success could change %s", path);
    if (current.was_unsafe) fail_msg("the order is unsafe (failing sync: %u)", first);
    return has_succeeded;
}

void assert_durable(const struct durable_operation *operation)
{
    current.operation = operation;
    if (!run_round(0, 0)) fail_msg("the operation fails on a healthy disk");
    unsigned sync_count = operation->has_fallback ? 0 : current.sync_count;
    for (unsigned number = 1; number <= sync_count; number++)
        if (run_round(number, number)) fail_msg("the failure of sync %u is not reported", number);
    if (run_round(1, UINT_MAX)) fail_msg("the operation succeeds although every sync fails");
}
