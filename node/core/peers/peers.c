/* SPDX-License-Identifier: Apache-2.0 */
/* Maintains the table of peers, sends numbered messages to them, and refuses their links. */
#include "node/core/peers/peers.h"

#include "node/core/diagnostics.h"
#include "node/core/peers/connection_table.h"
#include "node/core/peers/identity_pins.h"
#include "node/core/peers/membership_view.h"
#include "node/core/state.h"

#include <stdarg.h>
#include <stdio.h>

struct kz_peer *kz_peers_find(struct kz_core *core, uint64_t id)
{
    for (uint32_t i = 0; i < core->peer_count; i++) {
        if (core->peers[i].id == id) return &core->peers[i];
    }
    return NULL;
}

struct kz_peer *kz_peers_find_or_add(struct kz_core *core, uint64_t id)
{
    struct kz_peer *peer = kz_peers_find(core, id);
    if (peer != NULL) return peer;

    if (core->peer_count < KZ_PEERS_MAX) peer = &core->peers[core->peer_count++];
    for (uint32_t i = 0; i < core->peer_count && peer == NULL; i++) {
        struct kz_peer *other = &core->peers[i];
        bool is_idle = other->dialed == NULL && other->accepted == NULL;
        if (is_idle && kz_member_find(kz_core_members(core), other->id) == NULL) peer = other;
    }
    if (peer != NULL) *peer = (struct kz_peer){.id = id};
    return peer;
}

void kz_peers_on_dialed(struct kz_core *core, struct kz_link_state *link, uint64_t id)
{
    char why[KZ_PINS_REASON_SIZE];
    bool has_expected_key = kz_pins_match(core, id, link->key, why);
    if (!has_expected_key) {
        kz_core_log(core, KZ_LEVEL_ERROR,
                    "peer_not_greeted peer=%llu hint=\"if a new node replaces it at the same "
                    "address, this is expected until kezek member add --replaces %llu has "
                    "finished; otherwise see the reason\" why=\"%s\"",
                    (unsigned long long)id, (unsigned long long)id, why);
    }
    struct kz_peer *peer = kz_peers_find_or_add(core, id);
    if (peer != NULL) peer->has_other_key = !has_expected_key;
    if (peer == NULL || !has_expected_key) {
        kz_links_close(&core->links, link);
        return;
    }
    link->peer = id;
    peer->dialed = link;
    peer->clock_asked_ms = 0;
    peer->needs_first_entry = peer->state.empty;
}

void kz_peers_on_closed(struct kz_core *core, struct kz_link_state *link)
{
    struct kz_peer *peer = kz_peers_find(core, link->peer);
    if (peer == NULL) return;
    if (peer->dialed == link) peer->dialed = NULL;
    if (peer->accepted == link) peer->accepted = NULL;
}

bool kz_peers_refuse(struct kz_core *core, struct kz_link_state *link, enum kz_refusal why,
                     const char *format, ...)
{
    char message[KZ_PEER_SMALL_SIZE_MAX / 2];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(message, sizeof(message), format, arguments);
    va_end(arguments);

    if (why != KZ_REFUSED_STARTING) {
        kz_core_log(core, KZ_LEVEL_WARNING, "peer_refused peer=%llu why=\"%s\"",
                    (unsigned long long)link->peer, message);
    }
    struct kz_writer writer = kz_links_writer(link, KZ_PEER_SMALL_SIZE_MAX);
    kz_peer_refused_encode(&writer, why, message);
    kz_links_written(&core->links, link, &writer);
    kz_peers_on_closed(core, link);
    kz_links_close(&core->links, link);
    return false;
}

bool kz_peers_refuse_removed(struct kz_core *core, struct kz_link_state *link)
{
    unsigned long long other = link->peer;
    return kz_peers_refuse(
        core, link, KZ_REFUSED_REMOVED,
        "node %llu was removed from the cluster: its directory can be kept for an "
        "audit; to rejoin from this machine, start a node with --id %llu --join and an empty "
        "--data directory",
        other, (unsigned long long)kz_members_next_id(core));
}

struct kz_text kz_peers_client(struct kz_core *core, uint64_t id)
{
    if (id == core->options.id) return core->options.self.client;
    const struct kz_peer *peer = kz_peers_find(core, id);
    if (peer != NULL && peer->client.size > 0) return peer->client;
    const struct kz_member *member = kz_member_find(kz_core_members(core), id);
    return member != NULL ? member->client : (struct kz_text){"", 0};
}

const struct kz_peer_state *kz_peers_state(struct kz_core *core, uint64_t id)
{
    if (id == core->options.id) return &core->own;
    return kz_peers_is_alive(core, id) ? &kz_peers_find(core, id)->state : NULL;
}

bool kz_peers_are_muted(const struct kz_core *core)
{
    return core->own.disk_stalled && !kz_core_is_vote_durable(core);
}

bool kz_peers_is_too_old(const struct kz_core *core, const struct kz_peer *peer)
{
    return peer != NULL && core->now_ms < peer->too_old_until_ms;
}

bool kz_peers_is_connected(struct kz_core *core, uint64_t id)
{
    if (id == core->options.id) return true;
    const struct kz_peer *peer = kz_peers_find(core, id);
    return peer != NULL && peer->accepted != NULL && peer->dialed != NULL;
}

bool kz_peers_is_alive(struct kz_core *core, uint64_t id)
{
    if (id == core->options.id) return true;
    return kz_peers_is_connected(core, id) &&
           core->now_ms < kz_peers_find(core, id)->alive_until_ms;
}

bool kz_peers_send(struct kz_core *core, uint64_t id, const uint8_t *frame, size_t size)
{
    const struct kz_peer *peer = kz_peers_find(core, id);
    if (peer == NULL || peer->dialed == NULL || !peer->dialed->has_hello) return false;
    if (kz_peers_are_muted(core) || kz_peers_is_too_old(core, peer)) return false;

    struct kz_writer writer = kz_links_writer(peer->dialed, size);
    kz_write_bytes(&writer, frame, size);
    kz_frame_retag(writer.first, ++peer->dialed->last_sequence);
    kz_links_written(&core->links, peer->dialed, &writer);
    return true;
}

bool kz_peers_send_pair(struct kz_core *core, uint64_t id, enum kz_peer_frame type,
                        struct kz_peer_pair pair)
{
    uint8_t frame[KZ_FRAME_HEADER_SIZE + sizeof(pair)];
    struct kz_writer writer = kz_writer_init(frame, sizeof(frame));
    kz_peer_pair_encode(&writer, type, pair);
    return kz_peers_send(core, id, frame, kz_writer_size(&writer));
}
