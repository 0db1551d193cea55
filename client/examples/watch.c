/* SPDX-License-Identifier: Apache-2.0 */
/* An example of a watch in a poll() loop. It prints every ledger entry as it is applied.
 *
 *     watch HOST:PORT,… [LAST-ENTRY]
 */
#include <kezek/kezek_client.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

static uint64_t last = UINT64_MAX;
static int ended;

static void on_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    (void)data;
    /* The watch has ended, and main() prints the reason. */
    if (entries == NULL) ended = 1;
    for (uint32_t i = 0; i < count && !ended; i++) {
        struct kezek_command command = {.size = sizeof command};
        /* The "?" is printed if the entry's format is too new for the library. */
        const char *type = "?";
        if (kezek_entry_read(&entries[i], &command, NULL) == KEZEK_OK) type = command.type;
        printf("%llu %s %s", (unsigned long long)entries[i].index, type, entries[i].result);
        if (command.application != 0) {
            printf(" application=%llu", (unsigned long long)command.application);
        }
        putchar('\n');
        ended = entries[i].index >= last;
    }
}

static void on_state(void *data, const struct kezek_state *state)
{
    (void)data;
    fprintf(stderr, "watch: %s\n", state->text);
}

int main(int argc, char **argv)
{
    struct kezek_error error;
    struct kezek_options options = {
        .size = sizeof options, .endpoints = argc > 1 ? argv[1] : "", .on_state = on_state};
    struct kezek_connection *connection = kezek_connect(&options, &error);
    if (connection == NULL) {
        fprintf(stderr, "watch: %s\nusage: watch HOST:PORT,... [LAST-ENTRY]\n", error.text);
        return 2;
    }
    if (argc > 2) last = strtoull(argv[2], NULL, 10);
    kezek_client_watch(kezek_connection_client(connection), 1, on_entries, NULL, NULL);
    while (!ended) {
        struct pollfd polled[1]; /* A real program would add its own descriptors here. */
        int wait_ms = kezek_connection_pollfd(connection, &polled[0]);
        poll(polled, 1, wait_ms);
        kezek_connection_turn(connection, 0);
    }
    const struct kezek_watch_end *end = kezek_client_watch_end(kezek_connection_client(connection));
    if (end != NULL) fprintf(stderr, "watch: %s\n", end->text);
    int code = end == NULL ? 0 : 1;
    kezek_disconnect(connection);
    return code;
}
