/* SPDX-License-Identifier: Apache-2.0 */
/* The list of a ledger's actors, and the helpers that the `actor` commands share. */
#ifndef KZ_CLI_ACTORS_ACTORS_H
#define KZ_CLI_ACTORS_ACTORS_H

#include "client/cli/cli.h"

#define ACTOR_TIMEOUT_MS 10000
#define ACTOR_TEXT_SIZE  80
#define KEY_TEXT_SIZE    (2 * KZ_HASH_SIZE + 1)
#define KEY_DIGITS_SHOWN 16 /* The number of digits of a key hash that a table shows. */

#define ADD_SPARE_KEY \
    "  kezek actor add --role administrator --key-hash \"$(kezek --key safe.key key show)\""

/* All actors, including the revoked ones, sorted by number. Initialize it with zeros. */
struct actors {
    struct kezek_actor *items;
    uint32_t count;
};

/* Replaces the contents of ACTORS with the current actors. Returns the libkezek code. Unless that
 * is KEZEK_OK, it fills ERROR and leaves ACTORS empty. */
enum kezek_code kz_actors_fetch(struct kezek_connection *connection, enum kezek_freshness freshness,
                                struct actors *actors, struct kezek_error *error);

/* Like kz_actors_fetch() with a linearizable query, but reports any error and returns an exit
 * code. */
int kz_actors_refresh(struct kezek_connection *connection, struct actors *actors);

void kz_actors_finish(struct actors *actors);

/* Returns the actor with this NUMBER, or NULL if there is none. */
const struct kezek_actor *kz_actors_find(const struct actors *actors, uint32_t number);

/* Returns the number of the actor that writes `actor` entries for the user: the one that --actor
 * names, or else the administrator with the widest scope that has the user's key. TERRITORY is the
 * territory of the entry. Returns 0 if there is none, which leaves the choice to the node. */
uint32_t kz_actors_author(const struct actors *actors, const struct cli *cli,
                          struct kezek_connection *connection, uint32_t territory);

/* Lists the roles that a key still has, and the command that revokes them. It prints nothing if
 * there are none. The actor with the number EXCEPT is ignored. NAME is what to call the key. */
void kz_actors_warn_of_roles(const struct actors *actors,
                             const uint8_t key_hash[static KZ_HASH_SIZE], uint32_t except,
                             const char *name);

/* Prints a warning if the `actor` entry COMMAND makes a head of a kindergarten whose present
 * details name a section. It prints nothing if they cannot be read. */
void kz_actors_warn_of_section(struct kezek_connection *connection,
                               const struct kezek_command *command);

bool kz_actors_is_revoked(const struct kezek_actor *actor);
bool kz_actors_is_global_administrator(const struct kezek_actor *actor);

/* Returns false if the actor's key hash is all zeros, which no key has. */
bool kz_actors_has_any_key(const struct kezek_actor *actor);
bool kz_actors_has_key(const struct kezek_actor *actor,
                       const uint8_t key_hash[static KZ_HASH_SIZE]);

/* Describes the actor's number, role and scope, as in "actor 7 (clerk in territory 2)". Returns
 * OUT. */
const char *kz_actors_describe(const struct kezek_actor *actor, char out[static ACTOR_TEXT_SIZE]);

/* Returns the actor as a row of output. */
json_t *kz_actors_row(const struct cli *cli, const struct kezek_actor *actor);

/* Reports why an `actor` entry failed with OUTCOME, and returns the exit code. */
int kz_actors_fail(const struct kezek_outcome *outcome);

#endif
