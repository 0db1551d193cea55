/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps one connection to each peer. The ledger says where it is. Where --cluster says otherwise,
 * every second try goes there: when all nodes get new addresses at once, nobody could write them
 * into the ledger. Whoever answers has to have the peer's key. */
#include "node/shell/sockets/link.h"

#include "client/common/process/logger.h"
#include "statemachine/base/memory.h"

#include <netdb.h>
#include <pthread.h>

#define LOOK_MS 10 /* between two looks whether a host name was found */

/* ---- Host names ---- */

/* A host name is looked up without anybody waiting for it. A name server may be silent for half a
 * minute, and the node has to serve, and to end, meanwhile. (libuv joins its own threads for this
 * when the process ends, however long they take.) */
struct lookup {
    char host[KZ_ADDRESS_SIZE_MAX + 1];
    const char *port; /* in `host` */
    unsigned turn;
    atomic_int holders; /* who began it, and the thread: the last one frees it */
    atomic_bool has_ended;
    int failure; /* of getaddrinfo(), 0: none */
    struct sockaddr_storage found;
};

static void release(struct lookup *lookup)
{
    if (lookup != NULL && atomic_fetch_sub(&lookup->holders, 1) == 1) free(lookup);
}

static void *look_up(void *context)
{
    struct lookup *lookup = context;
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *found = NULL;

    lookup->failure = getaddrinfo(lookup->host, lookup->port, &hints, &found);
    if (lookup->failure == 0) {
        const struct addrinfo *chosen = found;
        for (unsigned i = 0; i < lookup->turn; i++)
            chosen = chosen->ai_next != NULL ? chosen->ai_next : found;
        memcpy(&lookup->found, chosen->ai_addr, chosen->ai_addrlen);
        freeaddrinfo(found);
    }
    atomic_store(&lookup->has_ended, true);
    release(lookup);
    return NULL;
}

/* TURN: which of several addresses is wanted. Returns: NULL when the system has no thread to give.
 */
static struct lookup *begin_lookup(const struct kz_address *address, unsigned turn)
{
    struct lookup *lookup = kz_memory_zeroed(sizeof *lookup);
    pthread_t thread;

    memcpy(lookup->host, address->text, sizeof lookup->host);
    char *colon = strrchr(lookup->host, ':');
    *colon = '\0';
    lookup->port = colon + 1;
    lookup->turn = turn;
    atomic_init(&lookup->holders, 2);
    if (pthread_create(&thread, NULL, look_up, lookup) != 0) {
        free(lookup);
        return NULL;
    }
    (void)pthread_detach(thread);
    return lookup;
}

static void take_found(const struct dialed_peer *peer, struct place *place)
{
    struct lookup *lookup = place->lookup;

    if (lookup == NULL || !atomic_load(&lookup->has_ended)) return;
    if (lookup->failure == 0) {
        place->found = lookup->found;
    } else if (!place->is_unknown) {
        kz_logger_write(KZ_LEVEL_WARNING, "peer_not_found id=%llu name=%s reason=\"%s\"",
                        (unsigned long long)peer->id, place->address.text,
                        gai_strerror(lookup->failure));
    }
    place->is_unknown = lookup->failure != 0;
    place->lookup = NULL;
    release(lookup);
}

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

    if (link->state != LINK_CONNECTING) return; /* given up meanwhile */
    if (status < 0) {
        kz_link_drop(link);
    } else {
        kz_tls_handshake_begin(link);
    }
}

static void dial_at(struct dialed_peer *peer, const struct sockaddr_storage *address)
{
    struct link *link = kz_link_create(peer->sockets, KZ_SOCKET_DIALED);

    if (link == NULL) {
        dial_later(peer, KZ_DIAL_REFUSED_MS);
        return;
    }
    peer->link = link;
    link->dialed = peer;
    if (uv_tcp_connect(&link->request.connect, &link->tcp, (const struct sockaddr *)address,
                       on_connected) != 0) {
        kz_link_drop(link);
    }
}

/* Dials at PLACE's host name, which is looked up for each connection: a container gets a new
 * address when it starts again. While the name servers are silent, the last address that they gave
 * counts. */
static void dial_by_name(struct dialed_peer *peer, struct place *place)
{
    uint64_t now_ms = uv_now(peer->sockets->options.loop);

    if (place->lookup == NULL) {
        place->lookup = begin_lookup(&place->address, peer->tries / peer->place_count);
        place->looked_ms = now_ms;
    }
    take_found(peer, place);
    if (place->lookup != NULL && now_ms < place->looked_ms + KZ_DIAL_MS) {
        uv_timer_start(&peer->timer, on_timer, LOOK_MS, 0);
        return;
    }
    if (place->found.ss_family != AF_UNSPEC) {
        dial_at(peer, &place->found);
    } else {
        peer->tries++;
        dial_later(peer, KZ_DIAL_REFUSED_MS);
    }
}

static void dial(struct dialed_peer *peer)
{
    struct place *place = &peer->places[peer->tries % peer->place_count];

    if (place->address.is_name) {
        dial_by_name(peer, place);
    } else {
        dial_at(peer, &place->address.socket);
    }
}

/* LINK was dropped. Dials again, after longer and longer waits if nobody listens or if the
 * connections soon end. */
static void on_lost(struct link *link)
{
    struct dialed_peer *peer = link->dialed;
    bool stood = link->opened_ms != 0;
    bool lasted = stood && uv_now(peer->sockets->options.loop) - link->opened_ms > KZ_LINGER_MS;

    link->dialed = NULL;
    peer->link = NULL;
    if (lasted) peer->wait_ms = KZ_DIAL_AGAIN_MS;
    if (!lasted || link->tls == NULL) peer->tries++; /* a stranger may wait without a word */
    dial_later(peer, stood ? KZ_DIAL_DISMISSED_MS : KZ_DIAL_REFUSED_MS);
}

static void give_up(struct dialed_peer *peer)
{
    struct link *link = peer->link;

    uv_timer_stop(&peer->timer);
    for (unsigned i = 0; i < peer->place_count; i++)
        release(peer->places[i].lookup);
    peer->place_count = 0;
    peer->id = 0;
    peer->link = NULL;
    if (link == NULL) return;
    link->dialed = NULL;
    kz_link_end(link);
}

/* ---- All peers ---- */

/* Returns: whether PEER is one of MEMBERS, and at the same address. */
static bool is_among(const struct dialed_peer *peer, const struct kz_membership_fields *members)
{
    const char *text = peer->places[0].address.text;

    for (uint8_t i = 0; i < members->count; i++) {
        const struct kz_text *address = &members->members[i].peer;
        if (members->members[i].id == peer->id)
            return strlen(text) == address->size &&
                   memcmp(text, address->bytes, address->size) == 0;
    }
    return false;
}

/* Returns: the peer ID, or with 0 a free place; NULL when there is none. */
static struct dialed_peer *find_peer(struct kz_sockets *sockets, uint64_t id)
{
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++)
        if (sockets->peers[i].id == id) return &sockets->peers[i];
    return NULL;
}

static void add_peer(struct kz_sockets *sockets, const struct kz_member *member)
{
    struct dialed_peer *peer = find_peer(sockets, 0);
    struct place place = {.lookup = NULL};
    struct kz_error error;

    if (peer == NULL) return; /* a membership has no more members than there are places */
    if (kz_address_parse(member->peer.bytes, member->peer.size, &place.address, &error) != KZ_OK) {
        kz_logger_write(KZ_LEVEL_WARNING, "peer_not_dialed id=%llu reason=\"%s\"",
                        (unsigned long long)member->id, error.text);
        return;
    }
    peer->id = member->id;
    peer->wait_ms = KZ_DIAL_AGAIN_MS;
    peer->tries = 0;
    peer->places[0] = place;
    peer->place_count = 1;
    const struct kz_roster_member *other = kz_roster_find(sockets->options.cluster, member->id);
    if (other != NULL && strcmp(other->peer.text, place.address.text) != 0)
        peer->places[peer->place_count++] = (struct place){.address = other->peer};
    dial(peer);
}

void kz_sockets_dial(struct kz_sockets *sockets, const struct kz_membership_fields *members,
                     uint64_t self)
{
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        struct dialed_peer *peer = &sockets->peers[i];
        if (peer->id != 0 && !is_among(peer, members)) give_up(peer);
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
