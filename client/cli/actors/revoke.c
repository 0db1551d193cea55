/* SPDX-License-Identifier: Apache-2.0 */
/* The command `actor revoke`, which sets every actor of one key to the role `none`. Each actor
 * takes one entry, and keeps its territory and its key hash. An interrupted command can be run
 * again. */
#include "client/cli/actors/actors.h"

#include "statemachine/base/hex.h"

#include <string.h>
#include <strings.h>

#define NUMBER_DIGITS_MAX 10

struct revocation {
    const struct cli *cli;
    struct kezek_connection *connection;
    struct actors actors;
    uint8_t key_hash[KZ_HASH_SIZE];
};

/* ---- Finding the key ---- */

static int find_by_number(struct revocation *revocation, const char *text)
{
    uint64_t number;
    if (!kz_cli_number(text, "key_hash", 1, UINT32_MAX, &number)) return EXIT_USAGE;

    const struct kezek_actor *actor = kz_actors_find(&revocation->actors, (uint32_t)number);
    if (actor == NULL) return kz_cli_fail(EXIT_NOT_FOUND, "there is no actor %s", text);
    if (!kz_actors_has_any_key(actor)) {
        return kz_cli_fail(EXIT_NOT_FOUND, "actor %s has no key; specify the hash of the key",
                           text);
    }
    memcpy(revocation->key_hash, actor->key_hash, KZ_HASH_SIZE);
    return EXIT_OK;
}

static int find_by_digits(struct revocation *revocation, const char *digits)
{
    bool is_found = false;
    char text[KEY_TEXT_SIZE];

    for (uint32_t i = 0; i < revocation->actors.count; i++) {
        const struct kezek_actor *actor = &revocation->actors.items[i];
        kz_hex_write(actor->key_hash, KZ_HASH_SIZE, text);
        if (!kz_actors_has_any_key(actor) || strncasecmp(text, digits, strlen(digits)) != 0)
            continue;
        if (is_found && !kz_actors_has_key(actor, revocation->key_hash)) {
            return kz_cli_fail(EXIT_USAGE,
                               "several keys begin with %s; `kezek actor list -o simple` shows "
                               "all digits",
                               digits);
        }
        memcpy(revocation->key_hash, actor->key_hash, KZ_HASH_SIZE);
        is_found = true;
    }
    if (is_found) return EXIT_OK;
    return kz_cli_fail(EXIT_NOT_FOUND, "no actor has the key %s; see: kezek actor list", digits);
}

static bool is_number(const char *text)
{
    size_t size = strlen(text);
    return size > 0 && size <= NUMBER_DIGITS_MAX && strspn(text, "0123456789") == size;
}

static bool is_hash(const char *text)
{
    size_t size = strlen(text);
    return size >= KEY_DIGITS_SHOWN && size < KEY_TEXT_SIZE &&
           strspn(text, "0123456789abcdefABCDEF") == size;
}

/* ---- Revoking ---- */

/* Returns true if no other key would be left to administer all territories. */
static bool is_last_administrator(const struct revocation *revocation)
{
    bool is_administrator = false;

    for (uint32_t i = 0; i < revocation->actors.count; i++) {
        const struct kezek_actor *actor = &revocation->actors.items[i];
        if (!kz_actors_is_global_administrator(actor) || !kz_actors_has_any_key(actor)) continue;
        if (!kz_actors_has_key(actor, revocation->key_hash)) return false;
        is_administrator = true;
    }
    return is_administrator;
}

static uint32_t author_for(const struct revocation *revocation, const struct kezek_actor *actor)
{
    return kz_actors_author(&revocation->actors, revocation->cli, revocation->connection,
                            actor->territory);
}

/* Returns the key's actor to revoke next, or NULL if all are revoked. Administrators come first,
 * because they could grant new roles meanwhile. The actor that writes the entries comes last. */
static const struct kezek_actor *next_actor(const struct revocation *revocation,
                                            uint32_t *out_left_count)
{
    const struct kezek_actor *next = NULL;
    int next_urgency = -1;

    *out_left_count = 0;
    for (uint32_t i = 0; i < revocation->actors.count; i++) {
        const struct kezek_actor *actor = &revocation->actors.items[i];
        if (!kz_actors_has_key(actor, revocation->key_hash) || kz_actors_is_revoked(actor))
            continue;
        int urgency = strcmp(actor->role, "administrator") == 0 ? 2 : 1;
        if (actor->number == author_for(revocation, actor)) urgency = 0;
        (*out_left_count)++;
        if (urgency <= next_urgency) continue;
        next = actor;
        next_urgency = urgency;
    }
    return next;
}

static int revoke_actor(const struct revocation *revocation, const struct kezek_actor *actor)
{
    char text[ACTOR_TEXT_SIZE];
    struct kezek_command command = {
        sizeof command, .type = "actor",         .actor = author_for(revocation, actor),
        .role = "none", .number = actor->number, .territory = actor->territory};

    memcpy(command.key_hash, actor->key_hash, KZ_HASH_SIZE);
    const struct kezek_outcome outcome = *kezek_submit(revocation->connection, &command);
    if (outcome.code != KEZEK_OK) return kz_actors_fail(&outcome);
    return kz_cli_fail(EXIT_OK, "revoked %s", kz_actors_describe(actor, text));
}

/* Revokes the key's actors one by one. The list is fetched again after each entry, so that a role
 * that was granted in the meantime is revoked too. */
static int revoke_all(struct revocation *revocation)
{
    const uint8_t *own_key = kezek_client_key_hash(kezek_connection_client(revocation->connection));
    uint32_t left_count;
    const struct kezek_actor *actor = next_actor(revocation, &left_count);

    if (actor == NULL) return kz_cli_fail(EXIT_OK, "the key's roles are already revoked");
    for (; actor != NULL; actor = next_actor(revocation, &left_count)) {
        int code = revoke_actor(revocation, actor);
        if (code != EXIT_OK) return code;
        /* A user without a role can no longer fetch the list. */
        if (left_count == 1 && kz_actors_has_key(actor, own_key)) return EXIT_OK;
        code = kz_actors_refresh(revocation->connection, &revocation->actors);
        if (code != EXIT_OK) return code;
    }
    kz_cli_warn_of_one_administrator(revocation->cli);
    return EXIT_OK;
}

/* Prints the actors of the key, all of which have been revoked. */
static int print_revoked(const struct revocation *revocation)
{
    json_t *rows = json_array();

    for (uint32_t i = 0; i < revocation->actors.count; i++) {
        struct kezek_actor actor = revocation->actors.items[i];
        if (!kz_actors_has_key(&actor, revocation->key_hash)) continue;
        actor.role = "none";
        actor.kindergarten = 0;
        (void)json_array_append_new(rows, kz_actors_row(revocation->cli, &actor));
    }
    return kz_cli_print(revocation->cli, rows, false);
}

static int revoke_key(struct revocation *revocation, const char *given)
{
    int code = kz_actors_refresh(revocation->connection, &revocation->actors);
    if (code != EXIT_OK) return code;
    code = is_number(given) ? find_by_number(revocation, given) : find_by_digits(revocation, given);
    if (code != EXIT_OK) return code;
    if (is_last_administrator(revocation)) {
        return kz_cli_fail(EXIT_REFUSED,
                           "this key is the last administrator of all territories, so nothing was "
                           "revoked. First give that role to another key:\n" ADD_SPARE_KEY);
    }
    code = revoke_all(revocation);
    if (code == EXIT_OK) return print_revoked(revocation);

    kz_actors_warn_of_roles(&revocation->actors, revocation->key_hash, 0, "the key");
    return code;
}

int kz_cli_actor_revoke(const struct cli *cli, const struct subcommand *self)
{
    struct revocation revocation = {.cli = cli};
    const char *given = kz_cli_value(cli, "key_hash");

    if (given == NULL) return kz_cli_fail_usage(self);
    if (!is_number(given) && !is_hash(given)) {
        return kz_cli_fail(EXIT_USAGE,
                           "\"%s\" is neither a key hash (its first %d to 64 hex digits) nor an "
                           "actor's number; see: kezek actor list",
                           given, KEY_DIGITS_SHOWN);
    }
    revocation.connection = kz_cli_connect(cli, false, ACTOR_TIMEOUT_MS);
    if (revocation.connection == NULL) return EXIT_USAGE;

    int code = revoke_key(&revocation, given);
    kz_actors_finish(&revocation.actors);
    kezek_disconnect(revocation.connection);
    return code;
}
