/* SPDX-License-Identifier: Apache-2.0 */
/* The property that every operation with a sync must have, checked on the model of faulty_disk.h:
 *
 * 1. When the operation reports success, no power cut can undo what it has done.
 * 2. Its steps become durable in a safe order.
 * 3. If any one of its syncs fails, it reports a failure.
 */
#ifndef KZ_TESTS_DURABLE_OPERATION_H
#define KZ_TESTS_DURABLE_OPERATION_H

#include "tests/log/faulty_disk.h"
#include "tests/log/fixture.h"

#define DURABLE_PATHS_MAX 6

/* Each round begins in a new, empty working directory. Only `run` is required. */
struct durable_operation {
    void (*prepare)(void); /* Creates the files that are durable before the operation. */
    const char *unsynced;  /* One of those files, whose content a killed process has not synced. */
    bool (*run)(void);     /* Returns true if the operation reports success. */
    void (*finish)(void);  /* Releases what `prepare` and `run` have opened. */

    const char *durable[DURABLE_PATHS_MAX]; /* These paths must be durable after a success. */
    const char *removed;                    /* This path must be durably gone after a success. */
    const char *atomic;                     /* This path must never have unsynced content. */
    /* Returns true if a power cut would be harmless. It is called before each sync, when the most
     * is unsynced, and at the end. */
    bool (*is_safe)(void);
    /* True if the operation can do without some syncs. It must then fail only if all syncs do. */
    bool has_fallback;
};

void assert_durable(const struct durable_operation *operation);

#define ASSERT_DURABLE(...) assert_durable(&(const struct durable_operation){__VA_ARGS__})

/* These create and enter an empty working directory, and remove it. Both stop the model. */
int enter_directory(void **state);
int leave_directory(void **state);

/* A test that uses the model itself, in an empty working directory. */
#define DISK_TEST(name) cmocka_unit_test_setup_teardown(name, enter_directory, leave_directory)

/* Creates or replaces the file PATH, without a sync. */
void write_text(const char *path, const char *text);

bool path_exists(const char *path);

#endif
