/* SPDX-License-Identifier: Apache-2.0 */
/* The syncs of the process that saves a state image. It runs here without a fork, so that the model
 * of the disk sees its calls. */
#include "tests/log/durable_operation.h"

#include "log/files/image_files.h"
#include "log/files/image_process.h"

#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define MIB ((size_t)1 << 20)

static sigjmp_buf at_exit;
static int exit_status;

pid_t fake_fork(void) __asm__("__wrap_fork");
pid_t fake_getppid(void) __asm__("__wrap_getppid");
void fake_closefrom(int first) __asm__("__wrap_closefrom");
void fake_exit(int status) __asm__("__wrap__exit");

pid_t fake_fork(void)
{
    return 0;
}

pid_t fake_getppid(void)
{
    return getpid();
}

void fake_closefrom(int first)
{
    (void)first;
}

void fake_exit(int status)
{
    exit_status = status;
    siglongjmp(at_exit, 1);
}

static size_t image_size;

static enum kz_status write_zeros(const void *state, void *context,
                                  enum kz_status (*write)(void *context, const void *bytes,
                                                          size_t size))
{
    static const uint8_t zeros[1024];
    enum kz_status status = KZ_OK;

    (void)state;
    for (size_t done = 0; done < image_size && status == KZ_OK; done += sizeof zeros)
        status = write(context, zeros, sizeof zeros);
    return status;
}

static bool save_image(void)
{
    static struct kz_image_job job;

    job = (struct kz_image_job){
        .directory = ".", .request = {.index = 7, .save = write_zeros}, .is_stored = true};
    if (sigsetjmp(at_exit, 1) == 0) (void)kz_image_process_start(&job);
    return exit_status == KZ_OK;
}

/* The second size fills the process's buffer exactly. */
static void an_image_is_synced_before_it_gets_its_name(void **state)
{
    static const size_t sizes[] = {1024, MIB / 4};

    (void)state;
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        image_size = sizes[i];
        ASSERT_DURABLE(.run = save_image, .durable = {"state/image-7"}, .atomic = "state/image-7");
    }
}

/* ---- Sharing the disk with the ledger, whose syncs wait behind large ones ---- */

static size_t unsynced_size_max;

static int measure_unsynced_size(enum disk_call call)
{
    size_t size = call == DISK_SYNC ? faulty_disk_unsynced_size("state/new") : 0;

    if (size > unsynced_size_max) unsynced_size_max = size;
    return 0;
}

static void a_large_image_is_synced_in_parts(void **state)
{
    (void)state;
    image_size = 5 * MIB;
    faulty_disk_start(".", measure_unsynced_size);
    assert_true(save_image());
    assert_int_equal(unsynced_size_max, 4 * MIB);
}

static char calls[8];

static int record_call(enum disk_call call)
{
    assert_true(strlen(calls) + 1 < sizeof calls);
    calls[strlen(calls)] = call == DISK_SYNC ? 'S' : 'T';
    return 0;
}

static void a_large_image_is_truncated_in_synced_steps(void **state)
{
    atomic_uint step_count = 0;

    (void)state;
    faulty_disk_start(".", record_call);
    assert_int_equal(mkdir("state", 0700), 0);
    write_text("state/image-7", "");
    assert_int_equal(truncate("state/image-7", 24 * MIB), 0);
    kz_image_files_remove(".", 7, &step_count);
    assert_string_equal(calls, "TSTS");
    assert_int_equal(step_count, 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_image_is_synced_before_it_gets_its_name),
        DISK_TEST(a_large_image_is_synced_in_parts),
        DISK_TEST(a_large_image_is_truncated_in_synced_steps),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
