/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the hellos of peers that a test plays, and connects them to node 1. */
#include "tests/node/core/visitors.h"

#include "node/core/ledger/bootstrap_and_join.h"
#include "tests/simulation/sim_network.h"

#include <string.h>

struct wire wire;

struct kz_core *core(void)
{
    return sim.nodes[1].core;
}

void open_wire(enum kz_event_type type, const struct visitor *visitor)
{
    kz_sim_disconnect(&wire.end);
    kz_sim_run(&sim, 1);
    memcpy(wire.key, visitor->key, sizeof wire.key);
    wire.sequence = 0;
    wire.end = (struct kz_sim_client){.sim = &sim};
    wire.end.connection = kz_sim_network_connect(&sim, 0, 1, &wire.end);
    struct kz_sim_end *ends = wire.end.connection->ends;
    ends[0].told = ends[1].told = true; /* Otherwise node 1 would be told of a client. */
    const struct kz_event event = {
        .type = type, .link = ends[1].link, .peer = visitor->hello.id, .key = wire.key};
    kz_sim_event(&sim.nodes[1], &event, NULL);
}

int await_verdict(uint64_t limit_ms)
{
    struct kz_frame frame;
    enum kz_refusal why;
    struct kz_text message;

    if (!kz_sim_await_close(&wire.end, limit_ms)) return ADMITTED;
    assert_true(kz_sim_take_any(&wire.end, &frame));
    assert_int_equal(kz_peer_refused_decode(&frame, &why, &message), KZ_OK);
    return (int)why;
}

int send_frame(const struct kz_writer *writer)
{
    kz_frame_retag(writer->first, ++wire.sequence);
    kz_sim_send(&wire.end, writer);
    return await_verdict(10);
}

int send_hello(const struct kz_peer_hello *hello)
{
    uint8_t bytes[KZ_PEER_HELLO_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    kz_peer_hello_encode(&writer, hello);
    return send_frame(&writer);
}

int verdict_on(struct visitor visitor)
{
    bool was_pinned = kz_pins_find(core(), visitor.hello.id) != NULL;

    open_wire(KZ_EVENT_PEER_ACCEPTED, &visitor);
    int verdict = send_hello(&visitor.hello);
    const struct kz_peer *peer = kz_peers_find(core(), visitor.hello.id);
    const struct kz_pinned_peer *pin = kz_pins_find(core(), visitor.hello.id);
    assert_int_equal(peer != NULL && peer->accepted != NULL && peer->accepted->key == wire.key,
                     verdict == ADMITTED);
    assert_int_equal(pin != NULL, was_pinned || verdict == ADMITTED);
    if (verdict == ADMITTED) assert_memory_equal(pin->key, visitor.key, KZ_PUBLIC_KEY_SIZE);
    return verdict;
}

struct visitor genuine(uint64_t id)
{
    struct visitor visitor = {.hello = {.id = id,
                                        .to = 1,
                                        .state.durable.term = 1000,
                                        .state.rules = (uint8_t)kz_rules_known(),
                                        .peer = {"p9:1", 4},
                                        .client = {"c9:1", 4}}};
    memcpy(visitor.key, sim.nodes[id].key, KZ_PUBLIC_KEY_SIZE);
    memcpy(visitor.hello.cluster, core()->identity.cluster, KZ_ID_SIZE);
    memcpy(visitor.hello.incarnation, sim.nodes[id].disk.identity.incarnation, KZ_ID_SIZE);
    if (!kz_has_request(visitor.hello.incarnation)) visitor.hello.incarnation[0] = (uint8_t)id;
    kz_bootstrap_list_hash(core(), visitor.hello.list);
    return visitor;
}

struct visitor empty(uint64_t id)
{
    struct visitor visitor = genuine(id);
    visitor.hello.state.empty = true;
    return visitor;
}

struct visitor with_other_key(struct visitor visitor)
{
    visitor.key[KZ_PUBLIC_KEY_SIZE - 1] ^= 1;
    return visitor;
}

struct visitor ahead(uint64_t id)
{
    struct visitor visitor = genuine(id);
    visitor.hello.members_index = core()->members_index + 1;
    return visitor;
}

struct visitor vouching(uint64_t reporter, uint64_t id, bool names_key)
{
    struct visitor visitor = ahead(reporter);
    visitor.hello.members_index += core()->reported_members_index;
    visitor.hello.members = (struct kz_membership_fields){
        .count = 1, .members = {{.id = id, .role = KZ_VOTER, .peer = {"p6:1", 4}}}};
    if (names_key) memcpy(visitor.hello.members.members[0].key, genuine(id).key, sizeof wire.key);
    return visitor;
}

void unpin(struct kz_identity *identity, uint64_t id)
{
    for (unsigned i = 0; i < identity->peer_count; i++)
        if (identity->peers[i].id == id)
            identity->peers[i] = identity->peers[--identity->peer_count];
}

int finish(void **state)
{
    (void)state;
    kz_sim_disconnect(&wire.end);
    kz_sim_finish(&sim);
    return 0;
}
