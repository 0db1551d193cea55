/* SPDX-License-Identifier: Apache-2.0 */
/* What the core learns from a handshake: the other side's key, and whether that side is on this
 * machine. The connections use loopback, and the test replaces the addresses that they report. */
#include "client/common/protocol/messages.h"
#include "node/shell/sockets/link.h"
#include "statemachine/base/infallible_allocation.h"
#include "tests/statemachine/base/testing.h"

struct side {
    struct kz_key *key;
    struct kz_inbox inbox;
    struct kz_sockets *sockets;
};

static uv_loop_t loop;
static const char *own_address, *remote_address; /* NULL makes the call fail. */

int __real_uv_tcp_getsockname(const uv_tcp_t *tcp, struct sockaddr *out_address, int *size);
int __wrap_uv_tcp_getsockname(const uv_tcp_t *tcp, struct sockaddr *out_address, int *size);
int __wrap_uv_tcp_getpeername(const uv_tcp_t *tcp, struct sockaddr *out_address, int *size);

static int report(const char *text, struct sockaddr *out_address)
{
    if (text == NULL) return UV_ENOTCONN;
    return strchr(text, ':') == NULL ? uv_ip4_addr(text, 1, (struct sockaddr_in *)out_address)
                                     : uv_ip6_addr(text, 1, (struct sockaddr_in6 *)out_address);
}

int __wrap_uv_tcp_getsockname(const uv_tcp_t *tcp, struct sockaddr *out_address, int *size)
{
    (void)tcp, (void)size;
    return report(own_address, out_address);
}

int __wrap_uv_tcp_getpeername(const uv_tcp_t *tcp, struct sockaddr *out_address, int *size)
{
    (void)tcp, (void)size;
    return report(remote_address, out_address);
}

static void only_loopback_and_the_own_address_are_local(void **state)
{
    static const struct {
        const char *own, *remote;
        bool is_local;
    } cases[] = {
        {"127.0.0.1", "127.0.0.1", true},
        {"192.0.2.1", "127.9.9.9", true},
        {"192.0.2.1", "192.0.2.1", true},
        {"192.0.2.1", "192.0.2.2", false},
        {"192.0.2.1", "192.0.2.127", false},
        {"127.0.0.1", "128.0.0.1", false},
        {"::ffff:192.0.2.1", "::ffff:127.0.0.1", true},
        {"::ffff:192.0.2.1", "::ffff:192.0.2.2", false},
        {"2001:db8::1", "::1", true},
        {"2001:db8::1", "2001:db8::1", true},
        {"2001:db8::1", "2001:db8::2", false},
        {"2001:db8::1", "2001:db8::7f00:1", false},
        {"2001:db8::1", "::ffff:127.0.0.1", false},
        {"::", NULL, false},
        {NULL, "::1", false},
    };
    const struct link link = {.kind = KZ_SOCKET_CLIENT};
    (void)state;

    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        own_address = cases[i].own;
        remote_address = cases[i].remote;
        if (kz_remote_address_is_local(&link) != cases[i].is_local) fail_msg("case %zu", i);
    }
}

static void open_side(struct side *side)
{
    static const struct kz_roster cluster;

    *side = (struct side){.key = kz_key_create()};
    side->sockets =
        kz_sockets_create(&(struct kz_sockets_options){.loop = &loop,
                                                       .inbox = &side->inbox,
                                                       .key = side->key,
                                                       .cluster = &cluster,
                                                       .connections_max = 8,
                                                       .connections_per_address_max = 8});
}

static void close_timer(uv_handle_t *handle, void *context)
{
    (void)context;
    if (handle->type == UV_TIMER) uv_close(handle, NULL);
}

static void free_side(struct side *side)
{
    kz_sockets_destroy(side->sockets);
    kz_inbox_finish(&side->inbox);
    kz_key_destroy(side->key);
}

/* Makes DIALER connect to a new port of LISTENER, which it takes for node 2. */
static void dial(struct side *dialer, struct side *listener, enum kz_socket_kind kind)
{
    static char text[32];
    struct kz_address address = {.text = "127.0.0.1:0"};
    struct sockaddr_in bound;
    int size = sizeof bound;

    assert_int_equal(uv_ip4_addr("127.0.0.1", 0, (struct sockaddr_in *)&address.socket), 0);
    assert_int_equal(kz_sockets_listen(listener->sockets, kind, &address, NULL), KZ_OK);
    assert_int_equal(__real_uv_tcp_getsockname(&listener->sockets->listeners[kind],
                                               (struct sockaddr *)&bound, &size),
                     0);
    size = snprintf(text, sizeof text, "127.0.0.1:%u", ntohs(bound.sin_port));
    const struct kz_membership_fields members = {
        .count = 1, .members = {{.id = 2, .peer = {text, (uint16_t)size}}}};
    kz_sockets_dial(dialer->sockets, &members, 1);
}

/* Waits for event number INDEX of SIDE, which must have TYPE and the key of OTHER. */
static const struct kz_event *await(const struct side *side, uint32_t index,
                                    enum kz_event_type type, const struct side *other)
{
    while (side->inbox.count <= index)
        uv_run(&loop, UV_RUN_ONCE);
    const struct kz_event *event = &side->inbox.events[index];
    assert_int_equal(event->type, type);
    assert_memory_equal(event->key, kz_key_public(other->key), KZ_PUBLIC_KEY_SIZE);
    return event;
}

static void check_handshake(enum kz_socket_kind kind, enum kz_event_type accepted, bool is_local)
{
    struct side dialer, listener;
    struct kz_writer hello = kz_writer_init(kz_alloc_zeroed(64), 64);

    own_address = "192.0.2.1";
    remote_address = is_local ? own_address : "192.0.2.2";
    assert_int_equal(uv_loop_init(&loop), 0);
    open_side(&dialer);
    open_side(&listener);
    dial(&dialer, &listener, kind);

    const struct kz_event *dialed = await(&dialer, 0, KZ_EVENT_PEER_DIALED, &listener);
    assert_int_equal(dialed->peer, 2);
    kz_hello_encode(&hello, 0, &(struct kz_hello){0});
    kz_sockets_send(dialer.sockets, &(struct kz_outgoing){dialed->link, hello.first,
                                                          kz_writer_size(&hello), false});
    assert_int_equal(await(&listener, 0, accepted, &dialer)->is_local, is_local);
    assert_int_equal(await(&listener, 1, KZ_EVENT_FRAME, &dialer)->is_local, is_local);

    kz_sockets_stop(dialer.sockets);
    kz_sockets_stop(listener.sockets);
    uv_walk(&loop, close_timer, NULL);
    uv_run(&loop, UV_RUN_DEFAULT);
    free_side(&dialer);
    free_side(&listener);
    assert_int_equal(uv_loop_close(&loop), 0);
}

static void events_carry_the_key_and_the_place_of_the_other_side(void **state)
{
    (void)state;
    check_handshake(KZ_SOCKET_CLIENT, KZ_EVENT_CLIENT_ACCEPTED, true);
    check_handshake(KZ_SOCKET_CLIENT, KZ_EVENT_CLIENT_ACCEPTED, false);
    check_handshake(KZ_SOCKET_PEER, KZ_EVENT_PEER_ACCEPTED, false);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_loopback_and_the_own_address_are_local),
        cmocka_unit_test(events_carry_the_key_and_the_place_of_the_other_side),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
