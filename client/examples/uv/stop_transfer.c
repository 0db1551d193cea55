/* SPDX-License-Identifier: Apache-2.0 */
/* An example of the libuv adapter, for the role `portal`. It cancels a child's transfer and removes
 * its wishes. Both commands are sent together, because the cluster could otherwise begin another
 * transfer between them.
 *
 *     cc stop_transfer.c -o stop_transfer $(pkg-config --cflags --libs libkezek_uv)
 *     ./stop_transfer APPLICATION < file-with-the-family-code
 *
 * KEZEK_CLUSTER_FILE names the cluster file, and KEZEK_KEY the portal's key. */
#include <kezek/kezek_uv.h>
#include <stdio.h>
#include <stdlib.h>
#include <uv.h>

static struct kezek_uv *kezek;
static int exit_status;

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    const struct kezek_command *command = data;

    printf("%s: %s\n", command->type, outcome->code == KEZEK_OK ? "ok" : outcome->text);
    if (outcome->code != KEZEK_OK) exit_status = 1;
    if (kezek_client_waiting(kezek_uv_client(kezek)) == 0) kezek_uv_close(kezek, NULL, NULL);
}

static void check(bool has_succeeded, const struct kezek_error *error)
{
    if (has_succeeded) return;
    (void)fprintf(stderr, "stop_transfer: %s\n", error->text);
    exit(1);
}

int main(int argc, char **argv)
{
    char code[100];
    struct kezek_error error;
    struct kezek_options options = {.size = sizeof options};
    struct kezek_command commands[] = {
        {.size = sizeof commands[0], .type = "decline", .code = code},
        {.size = sizeof commands[0], .type = "wish", .code = code},
    };

    if (argc != 2 || scanf("%99[0-9 -]", code) != 1) {
        (void)fputs("usage: stop_transfer APPLICATION < file-with-the-family-code\n", stderr);
        return 2;
    }
    kezek = kezek_uv_open(uv_default_loop(), &options, &error);
    check(kezek != NULL, &error);
    for (struct kezek_command *command = commands; command < commands + 2; command++) {
        check(kezek_command_set(command, "application", argv[1], &error) == KEZEK_OK, &error);
        check(kezek_client_submit(kezek_uv_client(kezek), command, on_outcome, command, &error) ==
                  KEZEK_OK,
              &error);
    }
    uv_run(uv_default_loop(), UV_RUN_DEFAULT);
    return exit_status;
}
