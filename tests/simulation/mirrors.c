/* SPDX-License-Identifier: Apache-2.0 */
/* Watches the ledger, and compares what arrives with the committed entries. */
#include "tests/simulation/mirrors.h"

#include "node/core/state.h"
#include "statemachine/base/assert.h"
#include "tests/simulation/verdict.h"

#include <inttypes.h>

#define WATCH_TAG    1
#define RECONNECT_MS 50
#define PATIENCE_MS  1000

void kz_mirrors_init(struct kz_sim_mirrors *mirrors, const struct kz_checks *checks)
{
    *mirrors = (struct kz_sim_mirrors){.checks = checks};
}

void kz_mirrors_finish(struct kz_sim_mirrors *mirrors)
{
    for (unsigned i = 0; i < KZ_SIM_MIRRORS; i++)
        kz_sim_disconnect(&mirrors->all[i].client);
}

/* ---- Connections ---- */

static void watch(struct kz_sim *sim, struct kz_sim_mirror *mirror, uint64_t node)
{
    uint8_t bytes[128];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);

    kz_sim_disconnect(&mirror->client);
    mirror->node = node;
    mirror->heard_ms = sim->now_ms;
    mirror->is_resuming = mirror->has_hash;
    if (sim->nodes[node].core == NULL) return;
    kz_sim_connect_as(sim, &mirror->client, node, KZ_GATEWAY_ACTOR, false);
    kz_watch_encode(&writer, WATCH_TAG, mirror->next, mirror->has_hash ? mirror->hash : NULL);
    kz_sim_send(&mirror->client, &writer);
}

void kz_mirrors_move(struct kz_sim_mirrors *mirrors, uint64_t node, uint64_t number)
{
    struct kz_sim *sim = mirrors->checks->sim;
    struct kz_sim_mirror *mirror = &mirrors->all[number % KZ_SIM_MIRRORS];
    uint64_t choice = number / KZ_SIM_MIRRORS % 8;

    if (mirror->next == 0 || choice < 2) {
        mirror->next = choice == 0 ? 1 + kz_sim_random(sim, mirrors->checks->count + 1) : 1;
        mirror->has_hash = false;
    }
    watch(sim, mirror, node);
}

static bool wants_another_node(const struct kz_checks *checks, const struct kz_sim_mirror *mirror)
{
    uint64_t silent_ms = checks->sim->now_ms - mirror->heard_ms;
    if (mirror->client.connection == NULL) return silent_ms >= RECONNECT_MS;
    if (silent_ms < PATIENCE_MS || mirror->next > checks->count) return false;

    const struct kz_core *core = checks->sim->nodes[mirror->node].core;
    KZ_ASSERT(core != NULL); /* A node that goes down closes its connections. */
    return core->applied < mirror->next || !checks->is_member[mirror->node];
}

/* ---- Entries ---- */

static void take_entry(const struct kz_checks *checks, struct kz_sim_mirror *mirror,
                       struct kz_entries_reader *reader)
{
    uint64_t term;
    uint8_t result;
    uint16_t size;
    const uint8_t *record = kz_entries_next(reader, &term, &result, &size);
    if (record == NULL) kz_broken("node %" PRIu64 " sends a malformed entry", mirror->node);

    if (!kz_checks_is_committed(checks, mirror->next, term, record, size))
        kz_broken("node %" PRIu64 " sends a watch an entry %" PRIu64 " that is not committed",
                  mirror->node, mirror->next);
    if (result != checks->committed[mirror->next - 1].result)
        kz_broken("node %" PRIu64 " sends a watch a wrong result of entry %" PRIu64, mirror->node,
                  mirror->next);

    if (reader->taken == reader->count) kz_hash_leaf(record, size, mirror->hash);
    if (mirror->is_resuming) kz_reach_count(KZ_REACH_RESUMED_WATCHES);
    kz_reach_count(KZ_REACH_WATCHED_ENTRIES);
    mirror->has_hash = true;
    mirror->is_resuming = false;
    mirror->heard_ms = checks->sim->now_ms;
    mirror->next++;
}

static void take_entries(const struct kz_checks *checks, struct kz_sim_mirror *mirror,
                         const struct kz_frame *frame)
{
    struct kz_entries_reader reader;
    if (frame->tag != WATCH_TAG || kz_entries_decode(frame, &reader) != KZ_OK)
        kz_broken("node %" PRIu64 " sends malformed ENTRIES", mirror->node);
    if (reader.first_index != mirror->next)
        kz_broken("node %" PRIu64 " sends %u entries from %" PRIu64
                  " to a watch that needs entry %" PRIu64,
                  mirror->node, reader.count, reader.first_index, mirror->next);
    for (uint32_t i = 0; i < reader.count; i++)
        take_entry(checks, mirror, &reader);
}

void kz_mirrors_run(struct kz_sim_mirrors *mirrors)
{
    struct kz_sim *sim = mirrors->checks->sim;
    for (unsigned i = 0; i < KZ_SIM_MIRRORS; i++) {
        struct kz_sim_mirror *mirror = &mirrors->all[i];
        struct kz_frame frame;
        if (mirror->next == 0) continue;

        while (kz_sim_take(&mirror->client, KZ_MESSAGE_ENTRIES, &frame))
            take_entries(mirrors->checks, mirror, &frame);
        mirror->client.inbox_size = mirror->client.inbox_taken = 0;
        if (wants_another_node(mirrors->checks, mirror))
            watch(sim, mirror, 1 + kz_sim_random(sim, sim->options.nodes));
    }
}

const struct kz_sim_mirror *kz_mirrors_find_incomplete(const struct kz_sim_mirrors *mirrors)
{
    for (unsigned i = 0; i < KZ_SIM_MIRRORS; i++) {
        const struct kz_sim_mirror *mirror = &mirrors->all[i];
        if (mirror->next != 0 && mirror->next <= mirrors->checks->count) return mirror;
    }
    return NULL;
}
