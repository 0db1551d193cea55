/* SPDX-License-Identifier: Apache-2.0 */
/* Streams entries to watchers, which are clients that sent a WATCH request. Entries come from
 * memory if they are cached, and from the disk otherwise. They are not buffered for a slow watcher:
 * after SEND_MAX bytes, nothing more is sent until the connection's send queue has drained.
 *
 * A watcher may already have an entry that this node lacks. It then either used a node that was
 * ahead of this one, or all nodes were rolled back to a backup. Clients see only committed entries,
 * so this node asks the leader for the commit index, as for a linearizable read, and applies the
 * entries up to it. If the watcher's entry is still missing, it is lost, and the node reports where
 * the ledger ends.
 */
#include "node/core/clients/watchers.h"

#include "log/merkle/hash.h"
#include "node/core/clients/read_requests.h"
#include "node/core/clients/session_handshake.h"
#include "node/core/ledger/storage_requests.h"
#include "node/core/limits.h"
#include "node/core/peers/connection_table.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"

#include <string.h>

#define SEND_MAX     (256u * 1024)
#define LOAD_COUNT   4096
#define LOAD_SIZE    (256u * 1024)
#define HEADERS_SIZE (KZ_FRAME_HEADER_SIZE + 16)

/* The fixed cost of sending one frame to a watching client. A step's work is measured in entries,
 * and one frame counts as this many entries. */
#define WATCHER_COST 64

void kz_watchers_on_watch(struct kz_core *core, struct kz_link_state *link,
                          const struct kz_frame *frame)
{
    uint64_t first;
    const uint8_t *last;
    if (kz_watch_decode(frame, &first, &last) != KZ_OK) {
        kz_sessions_disconnect(core, link,
                               "the WATCH is malformed: see docs/reference/protocol.md");
        return;
    }
    if (!kz_sessions_admit_watch(core, link, frame->tag)) return;

    kz_links_watch(&core->links, link, last == NULL ? first : first - 1, frame->tag);
    if (last == NULL) return;
    link->watch.has_next = true;
    memcpy(link->watch.last, last, KZ_HASH_SIZE);
}

/* Returns true if the client on LINK already has an identical copy of entry FROM of BATCH. The
 * client proves this with the hash of its last entry, which is an optional part of a WATCH request.
 * If that hash does not match, the caller sends the entry, so that the client detects the
 * difference. */
static bool client_has_entry(struct kz_link_state *link, const struct kz_batch *batch,
                             uint32_t from)
{
    uint32_t size;
    uint8_t hash[KZ_LEAF_HASH_SIZE];
    if (!link->watch.has_next) return false;
    link->watch.has_next = false;
    const uint8_t *record = kz_batch_record(batch, from, &size);
    kz_hash_leaf(record, size, hash);
    return memcmp(hash, link->watch.last, KZ_HASH_SIZE) == 0;
}

/* Sends the entries FROM to TO − 1 of BATCH in one frame, as far as they fit into SEND_MAX bytes,
 * and returns the number sent. RESULTS holds the entries' results, or is NULL if they are to be
 * taken from the node's buffer of recent results.
 *
 * If the client already has entry FROM, the function only skips that entry, and returns 1.
 */
static uint32_t send_entries(struct kz_core *core, struct kz_link_state *link,
                             const struct kz_batch *batch, uint32_t from, uint32_t to,
                             const uint8_t *results)
{
    KZ_ASSERT(batch->first_index + from == link->watch.next);
    KZ_ASSERT(batch->first_index + to <= core->applied + 1);
    if (client_has_entry(link, batch, from)) {
        link->watch.next++;
        return 1;
    }
    size_t size_max = HEADERS_SIZE + batch->size - batch->offsets[from];
    if (size_max > SEND_MAX) size_max = SEND_MAX;

    struct kz_message_writer entries;
    struct kz_writer writer = kz_links_writer(link, size_max);
    kz_entries_begin(&entries, &writer, batch->first_index + from);
    for (uint32_t i = from; i < to; i++) {
        uint32_t size;
        const uint8_t *record = kz_batch_record(batch, i, &size);
        uint8_t result;
        if (results != NULL)
            result = results[i];
        else if (!kz_storage_result_of(core, batch->first_index + i, &result))
            break;
        if (!kz_entries_add(&entries, kz_batch_term(batch, i), result, record, size)) break;
    }
    kz_message_finish(&entries, link->watch.tag);
    kz_links_written(&core->links, link, &writer);
    link->watch.next += entries.count;
    return entries.count;
}

/* Sends an empty ENTRIES message, which marks the end of this node's ledger. Usually this means
 * that the watching client has caught up. It is also sent if the client already has more entries
 * than this ledger. */
static void send_end(struct kz_core *core, struct kz_link_state *link)
{
    struct kz_message_writer entries;
    struct kz_writer writer = kz_links_writer(link, HEADERS_SIZE);
    kz_entries_begin(&entries, &writer,
                     link->watch.has_next ? core->applied + 1 : link->watch.next);
    kz_message_finish(&entries, link->watch.tag);
    kz_links_written(&core->links, link, &writer);
    link->watch.caught_up = true;
}

/* Sends cached entries to the watcher on LINK, and returns their number. */
static uint32_t send_from_memory(struct kz_core *core, struct kz_link_state *link)
{
    uint64_t next = link->watch.next;
    uint8_t result;
    const struct kz_batch *batch = kz_driver_cached(core->driver, next);
    if (batch == NULL || !kz_storage_result_of(core, next, &result)) return 0;

    uint64_t to = core->applied + 1 - batch->first_index;
    return send_entries(core, link, batch, (uint32_t)(next - batch->first_index),
                        to < batch->count ? (uint32_t)to : batch->count, NULL);
}

static void load(struct kz_core *core, struct kz_link_state *link)
{
    uint64_t next = link->watch.next;
    /* Entries are sent with their results, and this entry's result is not on the disk yet. It will
     * be within 200 ms, so a later step tries again. */
    if (next > core->results.stored) return;
    uint64_t left = core->results.stored + 1 - next;
    const struct kz_pending_load request = {
        .purpose = KZ_LOAD_WATCH,
        .link = link->number,
        .request = {.first = next,
                    .count_max = left < LOAD_COUNT ? (uint32_t)left : LOAD_COUNT,
                    .size_max = LOAD_SIZE,
                    .with_results = true}};
    link->watch.load = kz_storage_load(core, &request);
}

void kz_watchers_on_loaded(struct kz_core *core, const struct kz_pending_load *load_done,
                           struct kz_batch *batch, const uint8_t *results)
{
    struct kz_link_state *link = kz_links_find(&core->links, load_done->link);
    if (link == NULL || link->watch.load != load_done->request.ticket) return;

    link->watch.load = 0;
    if (batch == NULL || results == NULL || batch->first_index != link->watch.next) return;
    (void)send_entries(core, link, batch, 0, batch->count, results);
}

/* Sends pending entries to the watching client on LINK. Returns the cost, which counts towards the
 * step's budget of KZ_STEP_ENTRIES_MAX entries. */
static uint32_t serve(struct kz_core *core, struct kz_link_state *link)
{
    uint32_t cost = 0;
    while (link->watch.next <= core->applied && link->unread < SEND_MAX && link->watch.load == 0) {
        uint32_t sent = send_from_memory(core, link);
        if (sent == 0) {
            load(core, link);
            return cost;
        }
        cost += WATCHER_COST + sent;
    }
    if (link->watch.next <= core->applied || link->watch.caught_up) return cost;
    if (link->watch.has_next && !link->watch.is_node_up_to_date) {
        kz_reads_check_ledger_end(core, link);
        return cost;
    }
    send_end(core, link);
    return cost + WATCHER_COST;
}

void kz_watchers_run(struct kz_core *core)
{
    struct kz_links *links = &core->links;
    uint32_t cost = 0;
    for (uint32_t i = 0; i < links->watchers && cost < KZ_STEP_ENTRIES_MAX; i++) {
        if (links->turn >= links->watchers) links->turn = 0;
        cost += serve(core, links->watching[links->turn++]);
    }
    core->has_more |= cost >= KZ_STEP_ENTRIES_MAX;
}
