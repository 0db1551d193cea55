/* SPDX-License-Identifier: Apache-2.0 */
/* The list of a ledger's actors, and the helpers that the `actor` commands share. */
#include "client/cli/actors/actors.h"

#include "statemachine/base/hex.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- The list ---- */

static int compare(const void *a, const void *b)
{
    uint32_t first = ((const struct kezek_actor *)a)->number;
    uint32_t second = ((const struct kezek_actor *)b)->number;
    return (first > second) - (first < second);
}

/* Returns false if memory runs out. */
static bool append_page(struct actors *actors, const struct kezek_answer *answer)
{
    if (answer->count == 0) return true;
    struct kezek_actor *items =
        reallocarray(actors->items, (size_t)actors->count + answer->count, sizeof *items);
    if (items == NULL) return false;

    memcpy(items + actors->count, answer->actors, answer->count * sizeof *items);
    actors->items = items;
    actors->count += answer->count;
    return true;
}

enum kezek_code kz_actors_fetch(struct kezek_connection *connection, enum kezek_freshness freshness,
                                struct actors *actors, struct kezek_error *error)
{
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_ACTORS, .first = 1,
                                      .count = KZ_CLI_PAGE, .freshness = freshness};

    kz_actors_finish(actors);
    while (question.first != 0) {
        const struct kezek_answer *answer = kezek_ask(connection, &question);
        bool has_failed = answer->code != KEZEK_OK;
        if (has_failed || !append_page(actors, answer)) {
            kz_actors_finish(actors);
            (void)snprintf(error->text, sizeof error->text, "%s",
                           has_failed ? answer->text : "out of memory for the list of actors");
            return has_failed ? answer->code : KEZEK_NO_MEMORY;
        }
        question.first = answer->next;
    }
    if (actors->count > 0) qsort(actors->items, actors->count, sizeof *actors->items, compare);
    return KEZEK_OK;
}

int kz_actors_refresh(struct kezek_connection *connection, struct actors *actors)
{
    struct kezek_error error;
    enum kezek_code code = kz_actors_fetch(connection, KEZEK_LINEARIZABLE, actors, &error);
    if (code == KEZEK_OK) return EXIT_OK;
    return kz_cli_fail(kz_cli_exit_code(code, NULL), "%s", error.text);
}

void kz_actors_finish(struct actors *actors)
{
    free(actors->items);
    *actors = (struct actors){.count = 0};
}

const struct kezek_actor *kz_actors_find(const struct actors *actors, uint32_t number)
{
    const struct kezek_actor wanted = {.number = number};
    if (actors->count == 0) return NULL;
    return bsearch(&wanted, actors->items, actors->count, sizeof wanted, compare);
}

uint32_t kz_actors_author(const struct actors *actors, const struct cli *cli,
                          struct kezek_connection *connection, uint32_t territory)
{
    const uint8_t *own_key = kezek_client_key_hash(kezek_connection_client(connection));
    uint32_t local = 0;

    if (cli->actor != 0) return cli->actor;
    for (uint32_t i = 0; i < actors->count; i++) {
        const struct kezek_actor *actor = &actors->items[i];
        if (!kz_actors_has_key(actor, own_key) || strcmp(actor->role, "administrator") != 0)
            continue;
        if (actor->territory == 0) return actor->number;
        if (actor->territory == territory && local == 0) local = actor->number;
    }
    return local;
}

void kz_actors_warn_of_roles(const struct actors *actors,
                             const uint8_t key_hash[static KZ_HASH_SIZE], uint32_t except,
                             const char *name)
{
    char text[ACTOR_TEXT_SIZE];
    char key[KEY_TEXT_SIZE];
    bool has_role = false;

    for (uint32_t i = 0; i < actors->count; i++) {
        const struct kezek_actor *actor = &actors->items[i];
        if (actor->number == except || !kz_actors_has_key(actor, key_hash)) continue;
        if (kz_actors_is_revoked(actor)) continue;
        (void)kz_cli_fail(EXIT_OK, "warning: %s is still %s", name,
                          kz_actors_describe(actor, text));
        has_role = true;
    }
    if (!has_role) return;
    kz_hex_write(key_hash, KZ_HASH_SIZE, key);
    (void)kz_cli_fail(EXIT_OK,
                      "to revoke all its roles, an administrator of all territories runs:\n"
                      "  kezek actor revoke %s",
                      key);
}

/* ---- One actor ---- */

bool kz_actors_is_revoked(const struct kezek_actor *actor)
{
    return strcmp(actor->role, "none") == 0;
}

bool kz_actors_is_global_administrator(const struct kezek_actor *actor)
{
    return strcmp(actor->role, "administrator") == 0 && actor->territory == 0;
}

bool kz_actors_has_key(const struct kezek_actor *actor, const uint8_t key_hash[static KZ_HASH_SIZE])
{
    return memcmp(actor->key_hash, key_hash, KZ_HASH_SIZE) == 0;
}

bool kz_actors_has_any_key(const struct kezek_actor *actor)
{
    static const uint8_t zeros[KZ_HASH_SIZE];
    return !kz_actors_has_key(actor, zeros);
}

const char *kz_actors_describe(const struct kezek_actor *actor, char out[static ACTOR_TEXT_SIZE])
{
    char scope[32] = "";

    if (actor->kindergarten != 0) {
        (void)snprintf(scope, sizeof scope, " %u", actor->kindergarten);
    } else if (actor->territory != 0) {
        (void)snprintf(scope, sizeof scope, " in territory %u", actor->territory);
    }
    (void)snprintf(out, ACTOR_TEXT_SIZE, "actor %u (%s%s)", actor->number, actor->role, scope);
    return out;
}

json_t *kz_actors_row(const struct cli *cli, const struct kezek_actor *actor)
{
    json_t *row = json_object();

    kz_cli_add_fields(cli, row, KZ_ITEM_ACTOR, actor, "…", 0);
    const char *hash = json_string_value(json_object_get(row, "key_hash"));
    if (cli->format == FORMAT_TABLE)
        kz_cli_add(row, "key_hash", json_sprintf("%.*s…", KEY_DIGITS_SHOWN, hash));
    return row;
}

int kz_actors_fail(const struct kezek_outcome *outcome)
{
    int code = kz_cli_exit_code(outcome->code, outcome->result);

    if (outcome->result != NULL) return kz_cli_fail_refused(outcome);
    if (outcome->code == KEZEK_USAGE) return kz_cli_fail_field(outcome->text);
    if (outcome->code != KEZEK_UNKNOWN) return kz_cli_fail(code, "%s", outcome->text);
    return kz_cli_fail(code,
                       "it is not known whether this was appended (%s); it is safe to run the "
                       "command again",
                       outcome->text);
}
