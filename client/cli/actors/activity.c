/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the latest entry of each actor's key, in the cluster's ledger or in a local one. */
#include "client/cli/actors/activity.h"

#include "statemachine/record/record.h"

#include <stdlib.h>
#include <string.h>

#define TURN_MS 200

struct key {
    uint8_t hash[KZ_HASH_SIZE]; /* It is first, so that a hash can be compared with a key. */
    struct latest_entry latest;
};

struct activity {
    const struct actors *actors;
    struct key *keys; /* The distinct keys of `actors`, sorted by hash. */
    uint32_t key_count;
    /* For each of `actors`, its key as of the entry that is being read. It is NULL if the actor
     * does not exist yet, or if no actor has that key any more. */
    struct key **held;
};

/* ---- Keys ---- */

static int compare(const void *a, const void *b)
{
    return memcmp(a, b, KZ_HASH_SIZE);
}

static void collect_keys(struct activity *activity)
{
    const struct actors *actors = activity->actors;
    struct key *keys = activity->keys;

    for (uint32_t i = 0; i < actors->count; i++)
        memcpy(keys[i].hash, actors->items[i].key_hash, KZ_HASH_SIZE);
    qsort(keys, actors->count, sizeof *keys, compare);
    for (uint32_t i = 0; i < actors->count; i++) {
        if (i == 0 || compare(&keys[i], &keys[activity->key_count - 1]) != 0)
            keys[activity->key_count++] = keys[i];
    }
}

static struct key *find_key(const struct activity *activity, const uint8_t *hash)
{
    return bsearch(hash, activity->keys, activity->key_count, sizeof *activity->keys, compare);
}

/* Returns the element of `held` for the actor NUMBER, or NULL if there is no such actor. */
static struct key **find_held(const struct activity *activity, uint32_t number)
{
    const struct kezek_actor *actor = kz_actors_find(activity->actors, number);
    return actor == NULL ? NULL : &activity->held[actor - activity->actors->items];
}

static void visit(void *data, const struct kezek_entry *applied)
{
    const struct activity *activity = data;
    struct kz_entry entry;

    struct key **author = find_held(activity, kz_record_actor(applied->record));
    if (author != NULL && *author != NULL)
        (*author)->latest = (struct latest_entry){applied->index, applied->time};

    if (kz_record_type(applied->record) != KZ_ACTOR || strcmp(applied->result, "ok") != 0) return;
    if (kz_record_decode(applied->record, applied->size, &entry) != KZ_OK) return;
    struct key **changed = find_held(activity, entry.actor_entry.number);
    if (changed != NULL) *changed = find_key(activity, entry.actor_entry.key_hash);
}

/* ---- Reading the cluster's ledger ---- */

struct download {
    struct activity *activity;
    uint64_t index;   /* The index of the last entry that arrived. */
    uint64_t last_ms; /* The time at which it arrived. */
    bool has_ended;
};

static void on_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    struct download *download = data;

    download->has_ended = entries == NULL;
    if (entries == NULL || count == 0) return;
    for (uint32_t i = 0; i < count; i++)
        visit(download->activity, &entries[i]);
    download->index = entries[count - 1].index;
    download->last_ms = kezek_now_ms();
}

static int read_cluster(const struct cli *cli, struct kezek_connection *connection,
                        struct download *download)
{
    struct kezek_client *client = kezek_connection_client(connection);
    uint32_t timeout_ms = cli->timeout_ms != 0 ? cli->timeout_ms : ACTOR_TIMEOUT_MS;
    struct kezek_error error;
    uint64_t last_index = 0;

    int code = kz_cli_fetch_applied_index(cli, connection, &last_index);
    if (code != EXIT_OK) return code;
    if (kezek_client_watch(client, 1, on_entries, download, &error) != KEZEK_OK)
        return kz_cli_fail(EXIT_REFUSED, "%s", error.text);
    download->last_ms = kezek_now_ms();
    while (download->index < last_index && !download->has_ended) {
        if (kezek_now_ms() - download->last_ms > timeout_ms)
            return kz_cli_fail(EXIT_UNAVAILABLE, "the nodes stopped sending entries; try again");
        kezek_connection_turn(connection, TURN_MS);
    }
    if (download->index >= last_index) return EXIT_OK;

    const struct kezek_watch_end *end = kezek_client_watch_end(client);
    if (end->code == KEZEK_REFUSED) return kz_cli_fail_watch_refused(client);
    return kz_cli_fail(kz_cli_exit_code(end->code, NULL), "%s", end->text);
}

int kz_activity_find(const struct cli *cli, struct kezek_connection *connection,
                     const struct actors *actors, struct latest_entry *out_latest)
{
    struct activity activity = {
        .actors = actors,
        .keys = calloc((size_t)actors->count + 1, sizeof(struct key)),
        .held = calloc((size_t)actors->count + 1, sizeof(struct key *)),
    };
    struct download download = {.activity = &activity};
    int code = EXIT_REFUSED;

    if (activity.keys == NULL || activity.held == NULL) {
        (void)kz_cli_fail(code, "out of memory for the actors' activity");
    } else {
        collect_keys(&activity);
        code = cli->read_ledger != NULL ? cli->read_ledger(cli->connect_data, visit, &activity)
                                        : read_cluster(cli, connection, &download);
        kezek_client_cancel(kezek_connection_client(connection), &download);
    }
    for (uint32_t i = 0; code == EXIT_OK && i < actors->count; i++)
        out_latest[i] = find_key(&activity, actors->items[i].key_hash)->latest;
    free(activity.keys);
    free(activity.held);
    return code;
}
