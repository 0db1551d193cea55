/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the index, type and result of each entry of the cluster at the given endpoints, until it
 * is killed. It is compiled with a released libkezek, and fails if that cannot read an entry. */
#include <kezek/kezek_client.h>
#include <stdio.h>
#include <stdlib.h>

static void print_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    (void)data;
    if (entries == NULL) exit(1);
    for (uint32_t i = 0; i < count; i++) {
        struct kezek_command command = {.size = sizeof command};
        if (kezek_entry_read(&entries[i], &command, NULL) != KEZEK_OK) exit(1);
        printf("%llu %s %s\n", (unsigned long long)entries[i].index, command.type,
               entries[i].result);
    }
    (void)fflush(stdout);
}

int main(int count, char **arguments)
{
    const struct kezek_options options = {sizeof options,
                                          .endpoints = count == 2 ? arguments[1] : ""};
    struct kezek_connection *connection = kezek_connect(&options, NULL);
    if (connection == NULL) return 1;

    struct kezek_client *client = kezek_connection_client(connection);
    if (kezek_client_watch(client, 1, print_entries, NULL, NULL) != KEZEK_OK) return 1;
    for (;;)
        kezek_connection_turn(connection, 100);
}
