/* SPDX-License-Identifier: Apache-2.0 */
/* The checks and messages that `actor set` adds to the submission of its entry. */
#include "client/cli/actors/set.h"

#include "statemachine/base/hex.h"

#include <string.h>

static int keep_current_values(const struct cli *cli, const struct kezek_actor *present,
                               struct kezek_command *command)
{
    if (present == NULL)
        return kz_cli_fail(EXIT_NOT_FOUND, "there is no actor %u", command->number);

    command->territory = present->territory;
    if (kz_cli_value(cli, "key_hash") == NULL)
        memcpy(command->key_hash, present->key_hash, KZ_HASH_SIZE);
    return EXIT_OK;
}

static bool is_other_person(const struct kezek_actor *present, const struct kezek_command *command)
{
    return present != NULL && !kz_actors_is_revoked(present) &&
           strcmp(command->role, "none") != 0 && strcmp(present->role, command->role) != 0 &&
           !kz_actors_has_key(present, command->key_hash);
}

int kz_actors_prepare_set(const struct cli *cli, struct kezek_connection *connection,
                          struct kezek_command *command, struct actors *actors)
{
    struct kezek_error error;
    bool needs_current_values = kz_cli_value(cli, "territory") == NULL;

    /* A user who may not list the actors may not write the entry either. It is submitted anyway,
     * so that the refusal is printed like that of any other command. */
    enum kezek_code fetched = kz_actors_fetch(connection, KEZEK_LINEARIZABLE, actors, &error);
    if (fetched != KEZEK_OK && (fetched != KEZEK_REFUSED || needs_current_values))
        return kz_cli_fail(kz_cli_exit_code(fetched, NULL), "%s", error.text);

    const struct kezek_actor *present = kz_actors_find(actors, command->number);
    if (is_other_person(present, command)) {
        return kz_cli_fail(EXIT_CONFLICT,
                           "actor %u already exists, with another key and the role %s. `kezek "
                           "actor add` chooses an unused number. To reassign this number, first "
                           "run: kezek actor set %u --role none",
                           present->number, present->role, present->number);
    }
    int code = needs_current_values ? keep_current_values(cli, present, command) : EXIT_OK;
    command->actor = kz_actors_author(actors, cli, connection, command->territory);
    if (code == EXIT_OK) kz_actors_warn_of_section(connection, command);
    return code;
}

void kz_actors_report_set(const struct actors *actors, const struct kezek_command *command)
{
    const struct kezek_actor *old = kz_actors_find(actors, command->number);
    char text[ACTOR_TEXT_SIZE];
    char key[KEY_TEXT_SIZE];

    if (old == NULL) return;
    bool has_same_key = kz_actors_has_key(old, command->key_hash);
    bool is_unchanged = has_same_key && strcmp(old->role, command->role) == 0 &&
                        old->territory == command->territory &&
                        old->kindergarten == command->kindergarten;
    kz_hex_write(old->key_hash, KZ_HASH_SIZE, key);
    if (!is_unchanged) {
        (void)kz_cli_fail(EXIT_OK, "this replaced %s, which had the key %s",
                          kz_actors_describe(old, text), key);
    }
    if (kz_actors_has_any_key(old) && (!has_same_key || strcmp(command->role, "none") == 0))
        kz_actors_warn_of_roles(actors, old->key_hash, old->number, "the old key");
}
