/* SPDX-License-Identifier: Apache-2.0 */
/* The commands `export`, `report` and `tables` sync their output, because the kernel reports some
 * write errors only then. The first two make no promise about a new file's name, so their outputs
 * exist beforehand. */
#include "tests/log/durable_operation.h"

#include "client/audit/audit.h"

#include <errno.h>
#include <sys/stat.h>

static const struct kz_audit_command commands[] = {
    {.name = "export", .run = kz_audit_export},
    {.name = "report", .run = kz_audit_report},
};
static const struct kz_audit_command *command;

static void prepare(void)
{
    assert_int_equal(mkdir("data", 0700), 0);
    struct kz_log *log = open_log("data");
    append(log, 1, 1);
    kz_log_close(log);
    write_text("out", "");
}

static bool run_command(void)
{
    char words[][8] = {"--data", "data", "--out", "out"};
    char *arguments[] = {words[0], words[1], words[2], words[3], NULL};

    return command->run(command, 4, arguments) == KZ_EXIT_OK;
}

static void the_output_is_synced(void **state)
{
    (void)state;
    for (command = commands; command < commands + 2; command++)
        ASSERT_DURABLE(.prepare = prepare, .run = run_command, .durable = {"out"});
}

static bool write_tables(void)
{
    char words[][8] = {"--data", "data", "--out", "tables"};
    char *arguments[] = {words[0], words[1], words[2], words[3], NULL};

    return kz_audit_tables(&(struct kz_audit_command){.name = "tables"}, 4, arguments) ==
           KZ_EXIT_OK;
}

static void the_tables_are_synced_before_they_get_their_name(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = prepare, .run = write_tables, .atomic = "tables/entries.csv",
                   .durable = {"tables/entries.csv", "tables/load.sql"});
}

static int refuse_syncs_like_a_pipe(enum disk_call call)
{
    return call == DISK_SYNC ? EINVAL : 0;
}

static void an_output_that_cannot_be_synced_is_accepted(void **state)
{
    (void)state;
    prepare();
    faulty_disk_start(".", refuse_syncs_like_a_pipe);
    for (command = commands; command < commands + 2; command++)
        assert_true(run_command());
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_output_is_synced),
        cmocka_unit_test(the_tables_are_synced_before_they_get_their_name),
        DISK_TEST(an_output_that_cannot_be_synced_is_accepted),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
