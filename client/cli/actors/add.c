/* SPDX-License-Identifier: Apache-2.0 */
/* The command `actor add`, which gives a key a role under a number that no actor has ever had.
 * The request id is derived from the number, so that only one of several clients can take it. The
 * others try the next number. */
#include "client/cli/actors/actors.h"

#include "statemachine/record/actor_request.h"

#include <string.h>

#define ATTEMPTS_MAX 1000

/* Returns the first unused number after AFTER. The numbers wrap around. */
static uint32_t next_unused(const struct actors *actors, uint32_t after)
{
    uint32_t number = after + 1;
    while (number == 0 || kz_actors_find(actors, number) != NULL)
        number++;
    return number;
}

/* Returns the actor that already has the key, the role and the scope of COMMAND, or NULL. */
static const struct kezek_actor *find_same(const struct actors *actors,
                                           const struct kezek_command *command)
{
    for (uint32_t i = 0; i < actors->count; i++) {
        const struct kezek_actor *actor = &actors->items[i];
        if (kz_actors_has_key(actor, command->key_hash) &&
            strcmp(actor->role, command->role) == 0 && actor->territory == command->territory &&
            actor->kindergarten == command->kindergarten) {
            return actor;
        }
    }
    return NULL;
}

/* Fills COMMAND from the options. Reports any error, and returns an exit code. */
static int read_options(const struct cli *cli, struct kezek_command *command)
{
    static const uint8_t no_request[sizeof cli->request];
    const char *role = command->role;
    struct kezek_error error;

    if (memcmp(cli->request, no_request, sizeof no_request) != 0)
        return kz_cli_fail(EXIT_USAGE, "actor add takes no --request; it is always safe to repeat");
    for (int i = 0; i < cli->parameter_count; i++) {
        const struct parameter *given = &cli->parameters[i];
        if (kezek_command_set(command, given->name, given->value, &error) != KEZEK_OK)
            return kz_cli_fail_field(error.text);
    }
    if (strcmp(role, "none") == 0)
        return kz_cli_fail(EXIT_USAGE, "to revoke a key's roles, run: kezek actor revoke KEYHASH");

    bool is_local = strcmp(role, "kindergarten") == 0 || strcmp(role, "clerk") == 0;
    if (!is_local || kz_cli_value(cli, "territory") != NULL) return EXIT_OK;
    return kz_cli_fail(EXIT_USAGE, "the role %s requires --territory", role);
}

/* Returns true if another entry has used the request id. That entry either took the number or was
 * refused. An earlier refusal says nothing about this command, because its cause may be gone. */
static bool is_number_spent(const struct kezek_outcome *outcome)
{
    return outcome->code == KEZEK_REFUSED && outcome->result != NULL &&
           (outcome->repeated || strcmp(outcome->result, "conflict") == 0);
}

static int print_added(const struct cli *cli, const struct kezek_command *command)
{
    struct kezek_actor actor = {.number = command->number,
                                .role = command->role,
                                .territory = command->territory,
                                .kindergarten = command->kindergarten};

    memcpy(actor.key_hash, command->key_hash, sizeof actor.key_hash);
    int code = kz_cli_print_one(cli, kz_actors_row(cli, &actor));
    kz_cli_warn_of_one_administrator(cli);
    return code;
}

static int add(const struct cli *cli, struct kezek_connection *connection,
               const struct kezek_command *wanted, struct actors *actors)
{
    uint32_t number = 0;
    char text[ACTOR_TEXT_SIZE];

    for (unsigned attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        int code = kz_actors_refresh(connection, actors);
        if (code != EXIT_OK) return code;
        const struct kezek_actor *same = find_same(actors, wanted);
        if (same != NULL) {
            (void)kz_cli_fail(EXIT_OK, "the key is already %s", kz_actors_describe(same, text));
            return kz_cli_print_one(cli, kz_actors_row(cli, same));
        }
        if (attempt == 0 && actors->count > 0) number = actors->items[actors->count - 1].number;
        number = next_unused(actors, number);

        struct kezek_command command = *wanted;
        command.number = number;
        kz_actor_request_make(number, command.request);
        command.actor = kz_actors_author(actors, cli, connection, command.territory);
        const struct kezek_outcome outcome = *kezek_submit(connection, &command);
        if (outcome.code == KEZEK_OK) return print_added(cli, &command);
        if (!is_number_spent(&outcome)) return kz_actors_fail(&outcome);
    }
    return kz_cli_fail(EXIT_CONFLICT,
                       "other entries have used the request ids of %d numbers, up to %u; choose a "
                       "number with `kezek actor set`",
                       ATTEMPTS_MAX, number);
}

int kz_cli_actor_add(const struct cli *cli, const struct subcommand *self)
{
    /* The node does not append an independent command that the rules refuse, so a mistake in the
     * options does not spend a number. */
    struct kezek_command command = {sizeof command, .type = "actor",
                                    .role = kz_cli_value(cli, "role"), .independent = true};
    struct actors actors = {.count = 0};

    if (command.role == NULL || kz_cli_value(cli, "key_hash") == NULL)
        return kz_cli_fail_usage(self);
    int code = read_options(cli, &command);
    if (code != EXIT_OK) return code;
    struct kezek_connection *connection = kz_cli_connect(cli, false, ACTOR_TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;

    code = add(cli, connection, &command, &actors);
    if (code == EXIT_OK) kz_actors_warn_of_section(connection, &command);
    kz_actors_finish(&actors);
    kezek_disconnect(connection);
    return code;
}
