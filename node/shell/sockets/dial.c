/* SPDX-License-Identifier: Apache-2.0 */
/* Maintains one outgoing connection to each peer, at the address that the ledger records.
 *
 * If --cluster gives a different address, the attempts alternate between the two. This lets a
 * cluster recover when all addresses change at once, because then no leader can be elected to
 * record the new ones. At either address, the other side must have the peer's key.
 */
#include "node/shell/sockets/link.h"

#include "client/common/process/logger.h"

#define LOOKUP_POLL_MS 10 /* The polling interval for the result of a host name lookup. */
#define EXCUSED_MS_MAX (4 * KZ_HANDSHAKE_MS)

/* ---- One peer ---- */

static void dial(struct dialed_peer *peer);

static void on_timer(uv_timer_t *timer)
{
    dial(timer->data);
}

static void dial_later(struct dialed_peer *peer, uint32_t wait_max)
{
    if (peer->wait_ms > wait_max) peer->wait_ms = wait_max;
    uv_timer_start(&peer->timer, on_timer, peer->wait_ms, 0);
    peer->wait_ms *= 2;
}

static void on_connected(uv_connect_t *request, int status)
{
    struct link *link = request->handle->data;

    if (link->state != LINK_CONNECTING) return; /* The attempt was cancelled in the meantime. */
    if (status < 0) {
        kz_link_drop(link);
    } else {
        kz_tls_handshake_begin(link);
    }
}

static void dial_at(struct dialed_peer *peer, const struct sockaddr *address)
{
    struct link *link = kz_link_create(peer->sockets, KZ_SOCKET_DIALED);

    if (link == NULL) {
        dial_later(peer, KZ_DIAL_REFUSED_MS);
        return;
    }
    peer->link = link;
    link->dialed = peer;
    link->excused_ms = peer->excused_ms;
    if (uv_tcp_connect(&link->request.connect, &link->tcp, address, on_connected) != 0)
        kz_link_drop(link);
}

static void dial_by_name(struct dialed_peer *peer, struct target *target)
{
    uint64_t now_ms = uv_now(peer->sockets->options.loop);
    struct kz_resolution resolved;

    if (!target->awaits_lookup) {
        kz_resolver_start(target->address.text, now_ms);
        target->lookup_ms = now_ms;
    }
    target->awaits_lookup = !kz_resolver_poll(target->address.text, now_ms, &resolved) &&
                            now_ms < target->lookup_ms + KZ_DIAL_MS;
    if (target->awaits_lookup) {
        uv_timer_start(&peer->timer, on_timer, LOOKUP_POLL_MS, 0);
        return;
    }
    if (resolved.failure != NULL && !target->has_lookup_failed)
        kz_logger_write(KZ_LEVEL_WARNING, "peer_not_found id=%llu name=%s reason=\"%s\"",
                        (unsigned long long)peer->id, target->address.text, resolved.failure);
    target->has_lookup_failed = resolved.failure != NULL;
    target->found = resolved.address;
    if (target->found.any.sa_family != AF_UNSPEC) {
        dial_at(peer, &target->found.any);
    } else {
        peer->tries++;
        dial_later(peer, KZ_DIAL_REFUSED_MS);
    }
}

static void dial(struct dialed_peer *peer)
{
    struct target *target = &peer->targets[peer->tries % peer->target_count];

    if (target->address.is_name) {
        dial_by_name(peer, target);
    } else {
        dial_at(peer, (const struct sockaddr *)&target->address.socket);
    }
}

/* Schedules a new connection attempt after LINK was dropped. The delay grows exponentially while
 * attempts fail or connections close soon after they open. */
static void on_lost(struct link *link)
{
    struct dialed_peer *peer = link->dialed;
    const struct target *target = &peer->targets[peer->tries % peer->target_count];
    uint64_t now_ms = uv_now(peer->sockets->options.loop);
    bool was_connected = link->opened_ms != 0;
    bool lasted = was_connected && now_ms - link->opened_ms > KZ_LINGER_MS;

    link->dialed = NULL;
    peer->link = NULL;
    if (lasted) peer->wait_ms = KZ_DIAL_AGAIN_MS;
    /* Try the peer's next address, unless this connection completed its TLS handshake and stayed
     * open for a while. The handshake is required because an unrelated server at this address could
     * also keep a connection open, without ever responding. */
    bool has_worked = lasted && link->tls != NULL;
    if (!has_worked) peer->tries++;
    kz_resolver_report(target->address.text, &target->found, has_worked, now_ms);
    if (has_worked) peer->excused_ms = 0;
    if (lasted && !has_worked && peer->excused_ms < EXCUSED_MS_MAX)
        peer->excused_ms += KZ_HANDSHAKE_MS;
    dial_later(peer, was_connected ? KZ_DIAL_DISMISSED_MS : KZ_DIAL_REFUSED_MS);
}

static void remove_peer(struct dialed_peer *peer)
{
    struct link *link = peer->link;

    uv_timer_stop(&peer->timer);
    peer->target_count = 0;
    peer->id = 0;
    peer->link = NULL;
    if (link == NULL) return;
    link->dialed = NULL;
    kz_link_end(link);
}

/* ---- All peers ---- */

/* Returns true if PEER is one of MEMBERS and its address is unchanged. */
static bool is_among(const struct dialed_peer *peer, const struct kz_membership_fields *members)
{
    const char *text = peer->targets[0].address.text;

    for (uint8_t i = 0; i < members->count; i++) {
        const struct kz_text *address = &members->members[i].peer;
        if (members->members[i].id == peer->id)
            return strlen(text) == address->size &&
                   memcmp(text, address->bytes, address->size) == 0;
    }
    return false;
}

/* Returns the peer with ID, or a free slot if ID is 0. Returns NULL if there is none. */
static struct dialed_peer *find_peer(struct kz_sockets *sockets, uint64_t id)
{
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++)
        if (sockets->peers[i].id == id) return &sockets->peers[i];
    return NULL;
}

static void add_peer(struct kz_sockets *sockets, const struct kz_member *member)
{
    struct dialed_peer *peer = find_peer(sockets, 0);
    struct target target = {.awaits_lookup = false};
    struct kz_error error;

    if (peer == NULL) return; /* Unreachable: every possible peer has a slot. */
    if (kz_address_parse(member->peer.bytes, member->peer.size, &target.address, &error) != KZ_OK) {
        kz_logger_write(KZ_LEVEL_WARNING, "peer_not_dialed id=%llu reason=\"%s\"",
                        (unsigned long long)member->id, error.text);
        return;
    }
    peer->id = member->id;
    peer->wait_ms = KZ_DIAL_AGAIN_MS;
    peer->tries = 0;
    peer->excused_ms = 0;
    peer->targets[0] = target;
    peer->target_count = 1;
    const struct kz_roster_member *other = kz_roster_find(sockets->options.cluster, member->id);
    if (other != NULL && strcmp(other->peer.text, target.address.text) != 0)
        peer->targets[peer->target_count++] = (struct target){.address = other->peer};
    dial(peer);
}

void kz_sockets_dial(struct kz_sockets *sockets, const struct kz_membership_fields *members,
                     uint64_t self)
{
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        struct dialed_peer *peer = &sockets->peers[i];
        if (peer->id != 0 && !is_among(peer, members)) remove_peer(peer);
    }
    for (uint8_t i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        if (member->id != self && find_peer(sockets, member->id) == NULL) add_peer(sockets, member);
    }
}

void kz_dial_start(struct kz_sockets *sockets)
{
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        struct dialed_peer *peer = &sockets->peers[i];
        peer->sockets = sockets;
        peer->on_lost = on_lost;
        uv_timer_init(sockets->options.loop, &peer->timer);
        peer->timer.data = peer;
    }
}
