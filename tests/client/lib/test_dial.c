/* SPDX-License-Identifier: Apache-2.0 */
/* The blocking wrapper while a name server is silent, and while a machine is off. */
#include "client/lib/dial.h"
#include "tests/statemachine/base/testing.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <semaphore.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#define SILENT "silent.example:7001"
#define KNOWN  "known.example"

static sem_t answered; /* what the name server waits for */

int __real_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **out_found);
int __wrap_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **out_found);

/* No name but KNOWN is answered before the test says so. */
int __wrap_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **out_found)
{
    bool is_name = (hints->ai_flags & AI_NUMERICHOST) == 0;
    if (is_name && strcmp(host, KNOWN) == 0)
        return __real_getaddrinfo("127.0.0.1", port, hints, out_found);
    if (!is_name) return __real_getaddrinfo(host, port, hints, out_found);
    (void)sem_wait(&answered);
    return EAI_AGAIN;
}

static int begin(void **state)
{
    (void)state;
    return sem_init(&answered, 0, 0);
}

/* Lets the threads end. */
static int end(void **state)
{
    (void)state;
    for (unsigned i = 0; i < 64; i++)
        (void)sem_post(&answered);
    return 0;
}

/* Returns: a socket that listens at a free port of 127.0.0.1, which it writes behind HOST. */
static int listen_at(const char *host, char out_address[static KEZEK_ADDRESS_SIZE])
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM, 0);

    assert_int_equal(bind(listener, (struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(listen(listener, 8), 0);
    assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &size), 0);
    (void)snprintf(out_address, KEZEK_ADDRESS_SIZE, "%s:%u", host, ntohs(address.sin_port));
    return listener;
}

static struct kz_dial take(struct kz_dials *dials)
{
    struct kz_dial dialed;
    while (!kz_dials_take(dials, &dialed)) {
        struct pollfd polled = {.fd = dials->events, .events = POLLIN};
        assert_int_equal(poll(&polled, 1, -1), 1);
    }
    return dialed;
}

static void a_silent_name_server_holds_up_no_other_endpoint(void **state)
{
    static const char *const hosts[] = {"127.0.0.1", KNOWN};
    (void)state;
    for (unsigned i = 0; i < COUNT_OF(hosts); i++) {
        struct kz_dials dials = {.events = epoll_create1(EPOLL_CLOEXEC)};
        char address[KEZEK_ADDRESS_SIZE];
        int listener = listen_at(hosts[i], address);
        assert_null(kz_dials_begin(&dials, SILENT));
        assert_null(kz_dials_begin(&dials, address));
        struct kz_dial dialed = take(&dials);
        assert_string_equal(dialed.address, address);
        assert_null(dialed.reason);
        assert_int_equal(dials.count, 1);
        kz_dials_end(&dials);
        assert_int_equal(dials.count, 0);
        (void)close(dialed.handle);
        (void)close(listener);
        (void)close(dials.events);
    }
}

static void who_refuses_is_told_with_the_reason(void **state)
{
    struct kz_dials dials = {.events = epoll_create1(EPOLL_CLOEXEC)};
    char address[KEZEK_ADDRESS_SIZE];
    (void)state;
    (void)close(listen_at(KNOWN, address));
    assert_null(kz_dials_begin(&dials, address));
    struct kz_dial dialed = take(&dials);
    assert_int_equal(dialed.handle, -1);
    assert_string_equal(dialed.reason, strerror(ECONNREFUSED));
    assert_int_equal(dials.count, 0);
    assert_int_equal(dials.turn, 1);
    (void)close(dials.events);
}

/* It would take until the name server answers, which is after the test. */
static void a_call_ends_in_its_time_though_no_name_is_looked_up(void **state)
{
    const struct kezek_options options = {sizeof options, .endpoints = SILENT, .key_file = "",
                                          .timeout_ms = 100};
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS};
    (void)state;
    struct kezek_connection *connection = kezek_connect(&options, NULL);
    assert_int_equal(kezek_ask(connection, &question)->code, KEZEK_UNAVAILABLE);
    kezek_disconnect(connection);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_silent_name_server_holds_up_no_other_endpoint),
        cmocka_unit_test(who_refuses_is_told_with_the_reason),
        cmocka_unit_test(a_call_ends_in_its_time_though_no_name_is_looked_up),
    };
    return cmocka_run_group_tests(tests, begin, end);
}
