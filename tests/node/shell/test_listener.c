/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that a node whose address is a host name listens on IPv4 if the system has no IPv6.
 *
 * This program replaces socket() and bind(), also for libuv. Its bind() records the requested
 * address, and then binds the socket to a free loopback port instead. */
#include "node/shell/sockets/sockets.h"

#include <arpa/inet.h>
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cmocka.h>

/* The errno with which each call fails, or 0. */
struct faults {
    int ipv6_socket;
    int ipv6_bind;
    int ipv4_bind;
};

static struct faults faults;
static char bound[64]; /* The requested address of the last successful bind(). */
static struct kz_error error;

int faulty_socket(int family, int type, int protocol) __asm__("socket");
int faulty_bind(int file, const struct sockaddr *address, socklen_t size) __asm__("bind");

static int fail_with(int number)
{
    errno = number;
    return -1;
}

int faulty_socket(int family, int type, int protocol)
{
    if (family == AF_INET6 && faults.ipv6_socket != 0) return fail_with(faults.ipv6_socket);
    return (int)syscall(SYS_socket, family, type, protocol);
}

int faulty_bind(int file, const struct sockaddr *address, socklen_t size)
{
    struct sockaddr_storage loopback;
    char host[INET6_ADDRSTRLEN];
    char port[8];
    bool is_ipv6 = address->sa_family == AF_INET6;
    int fault = is_ipv6 ? faults.ipv6_bind : faults.ipv4_bind;

    if (fault != 0) return fail_with(fault);
    if (is_ipv6)
        assert_int_equal(uv_ip6_addr("::ffff:127.0.0.1", 0, (struct sockaddr_in6 *)&loopback), 0);
    else
        assert_int_equal(uv_ip4_addr("127.0.0.1", 0, (struct sockaddr_in *)&loopback), 0);
    if (syscall(SYS_bind, file, &loopback, size) != 0) return -1;

    assert_int_equal(getnameinfo(address, size, host, sizeof host, port, sizeof port,
                                 NI_NUMERICHOST | NI_NUMERICSERV),
                     0);
    (void)snprintf(bound, sizeof bound, "%s port %s", host, port);
    return 0;
}

static void require_ipv6_sockets(void)
{
    int file = (int)syscall(SYS_socket, AF_INET6, SOCK_STREAM, 0);

    if (file < 0) skip();
    assert_int_equal(close(file), 0);
}

static void on_connection(uv_stream_t *listener, int status)
{
    (void)listener;
    (void)status;
}

/* Opens a listener at the address TEXT while the faults INJECTED are active, and closes it. */
static enum kz_status listen_at(const char *text, struct faults injected)
{
    struct kz_address address;
    uv_loop_t loop;
    uv_tcp_t listener;

    assert_int_equal(kz_address_parse(text, strlen(text), &address, &error), KZ_OK);
    assert_int_equal(uv_loop_init(&loop), 0);
    assert_int_equal(uv_tcp_init(&loop, &listener), 0);
    faults = injected;
    bound[0] = '\0';
    enum kz_status status = kz_listener_open(&listener, &address, 1, on_connection, &error);
    assert_int_equal(uv_is_active((uv_handle_t *)&listener) != 0, status == KZ_OK);

    uv_close((uv_handle_t *)&listener, NULL);
    assert_int_equal(uv_run(&loop, UV_RUN_DEFAULT), 0);
    assert_int_equal(uv_loop_close(&loop), 0);
    return status;
}

static void a_host_name_listens_on_all_interfaces_with_ipv6(void **state)
{
    (void)state;
    require_ipv6_sockets();
    assert_int_equal(listen_at("node1:7001", (struct faults){0}), KZ_OK);
    assert_string_equal(bound, ":: port 7001");
}

/* The kernel lacks IPv6, or a sandbox or a security module forbids it. */
static void a_host_name_uses_ipv4_if_an_ipv6_socket_cannot_be_created(void **state)
{
    static const int numbers[] = {EAFNOSUPPORT, EPROTONOSUPPORT, EACCES, EPERM};
    (void)state;

    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        assert_int_equal(listen_at("node1:7001", (struct faults){.ipv6_socket = numbers[i]}),
                         KZ_OK);
        assert_string_equal(bound, "0.0.0.0 port 7001");
    }
}

/* For example, systemd's SocketBindDeny=ipv6 causes EPERM. */
static void a_host_name_uses_ipv4_if_an_ipv6_socket_cannot_be_bound(void **state)
{
    static const int numbers[] = {EADDRNOTAVAIL, EAFNOSUPPORT, EACCES, EPERM};
    (void)state;

    require_ipv6_sockets();
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        assert_int_equal(listen_at("node1:7001", (struct faults){.ipv6_bind = numbers[i]}), KZ_OK);
        assert_string_equal(bound, "0.0.0.0 port 7001");
    }
}

static void an_ipv6_address_never_falls_back_to_all_ipv4_interfaces(void **state)
{
    (void)state;
    assert_int_equal(listen_at("[::1]:7001", (struct faults){.ipv6_socket = EAFNOSUPPORT}), KZ_IO);
    assert_int_equal(listen_at("[::1]:7001", (struct faults){.ipv6_bind = EADDRNOTAVAIL}), KZ_IO);
    assert_string_equal(bound, "");
}

static void a_failure_of_ipv4_too_is_reported(void **state)
{
    const struct faults in_use = {.ipv6_socket = EAFNOSUPPORT, .ipv4_bind = EADDRINUSE};
    const struct faults privileged = {.ipv6_bind = EACCES, .ipv4_bind = EACCES};
    (void)state;

    assert_int_equal(listen_at("node1:7001", in_use), KZ_EXISTS);
    assert_int_equal(listen_at("node1:701", privileged), KZ_IO);
    assert_string_equal(error.text, "cannot listen on node1:701: permission denied");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_host_name_listens_on_all_interfaces_with_ipv6),
        cmocka_unit_test(a_host_name_uses_ipv4_if_an_ipv6_socket_cannot_be_created),
        cmocka_unit_test(a_host_name_uses_ipv4_if_an_ipv6_socket_cannot_be_bound),
        cmocka_unit_test(an_ipv6_address_never_falls_back_to_all_ipv4_interfaces),
        cmocka_unit_test(a_failure_of_ipv4_too_is_reported),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
