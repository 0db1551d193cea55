/* SPDX-License-Identifier: Apache-2.0 */
/* The blocking wrapper while a name server is silent, and while a machine is off. */
#include "client/lib/dial.h"
#include "tests/statemachine/base/testing.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define SILENT "silent.example:7001"
#define KNOWN  "known.example"
#define NOW    1000000
#define LATER  (NOW + KZ_RESOLVER_PATIENCE_MS)

static sem_t answered; /* The lookups of KNOWN wait for this while its name server is silent. */
static sem_t never;    /* All other lookups wait for this. */
/* The IPv4 address of KNOWN, "" if its lookup fails, or NULL if the name server is silent. */
static const char *_Atomic answer;
static const char *_Atomic second_answer; /* A further address of KNOWN, or NULL. */

int __real_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **out_found);
int __wrap_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **out_found);

int __wrap_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **out_found)
{
    if ((hints->ai_flags & AI_NUMERICHOST) != 0)
        return __real_getaddrinfo(host, port, hints, out_found);
    bool is_known = strcmp(host, KNOWN) == 0;
    while (!is_known || answer == NULL)
        (void)sem_wait(is_known ? &answered : &never);
    if (answer[0] == '\0') return EAI_AGAIN;
    int failure = __real_getaddrinfo(answer, port, hints, out_found);
    if (failure != 0 || second_answer == NULL) return failure;
    return __real_getaddrinfo(second_answer, port, hints, &(*out_found)->ai_next);
}

static int begin(void **state)
{
    (void)state;
    return sem_init(&answered, 0, 0) + sem_init(&never, 0, 0);
}

static void answer_with(const char *first, const char *second)
{
    second_answer = second;
    answer = first;
    (void)sem_post(&answered);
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

static struct kz_dial take(struct kz_dials *dials, uint64_t now_ms)
{
    struct kz_dial dialed;
    while (!kz_dials_take(dials, now_ms, &dialed))
        (void)poll(NULL, 0, 1);
    return dialed;
}

/* Waits for the lookup of ENDPOINT, and returns the last byte of the chosen address, or 0. */
static unsigned choice(const char *endpoint, uint64_t now_ms, struct kz_resolution *out)
{
    kz_resolver_start(endpoint, now_ms);
    while (!kz_resolver_poll(endpoint, now_ms, out))
        (void)poll(NULL, 0, 1);
    return ntohl(((const struct sockaddr_in *)&out->address)->sin_addr.s_addr) & 255;
}

static unsigned try(const char *endpoint, uint64_t now_ms, bool works)
{
    struct kz_resolution resolved;
    unsigned chosen = choice(endpoint, now_ms, &resolved);
    kz_resolver_report(endpoint, &resolved.address, works, now_ms);
    return chosen;
}

static unsigned count_threads(void)
{
    char line[256];
    unsigned count = 0;
    FILE *status = fopen("/proc/self/status", "r");
    while (fgets(line, sizeof line, status) != NULL)
        if (strncmp(line, "Threads:", 8) == 0) count = (unsigned)strtoul(line + 8, NULL, 10);
    (void)fclose(status);
    return count;
}

static void a_silent_name_server_holds_up_no_other_endpoint(void **state)
{
    static const char *const hosts[] = {"127.0.0.1", KNOWN};
    (void)state;
    answer_with("127.0.0.1", NULL);
    for (unsigned i = 0; i < COUNT_OF(hosts); i++) {
        struct kz_dials dials = {.events = epoll_create1(EPOLL_CLOEXEC)};
        char address[KEZEK_ADDRESS_SIZE];
        int listener = listen_at(hosts[i], address);
        kz_dials_begin(&dials, SILENT, NOW, NOW + 2000);
        kz_dials_begin(&dials, address, NOW, NOW + 2000);
        struct kz_dial dialed = take(&dials, NOW);
        assert_string_equal(dialed.address, address);
        assert_true(dialed.handle >= 0);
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
    answer_with("127.0.0.1", NULL);
    kz_dials_begin(&dials, address, NOW, NOW + 2000);
    assert_int_equal(take(&dials, NOW).handle, -1);
    assert_string_equal(dials.reason, strerror(ECONNREFUSED));
    assert_int_equal(dials.count, 0);

    answer_with("", NULL);
    kz_dials_begin(&dials, address, NOW, NOW + 2000);
    assert_int_equal(take(&dials, NOW).handle, -1);
    assert_non_null(strstr(dials.reason, "refused at the last known address, and the DNS lookup"));
    (void)close(dials.events);
}

static void a_lookup_outlives_its_attempt(void **state)
{
    struct kz_dials dials = {.events = epoll_create1(EPOLL_CLOEXEC)};
    const char *address = KNOWN ":5";
    struct kz_resolution resolved;
    (void)state;

    answer_with(NULL, NULL);
    kz_dials_begin(&dials, address, NOW, NOW + 2000);
    assert_int_equal(take(&dials, NOW + 1000).handle, -1);
    assert_non_null(strstr(dials.reason, "DNS lookup failed: no name server has responded yet"));
    answer_with("127.0.0.1", NULL);
    while (!kz_resolver_poll(address, NOW, &resolved))
        (void)poll(NULL, 0, 1);
    assert_int_equal(resolved.address.any.sa_family, AF_INET);
    (void)close(dials.events);
}

static void the_last_address_is_used_until_the_name_server_gives_another(void **state)
{
    const char *endpoint = KNOWN ":1";
    struct kz_resolution resolved;
    (void)state;

    answer_with("127.0.0.1", NULL);
    assert_int_equal(try(endpoint, NOW, true), 1);
    answer_with("", NULL);
    assert_int_equal(try(endpoint, NOW, true), 1);
    answer_with(NULL, NULL);
    kz_resolver_start(endpoint, NOW);
    assert_false(kz_resolver_poll(endpoint, LATER - 1, &resolved));
    assert_int_equal(try(endpoint, LATER, true), 1);
    answer_with("127.0.0.2", NULL);
    assert_int_equal(try(endpoint, NOW, true), 2);
    assert_int_equal(try(endpoint, NOW, false), 2);
    assert_int_equal(try(endpoint, NOW, false), 2); /* The old address is forgotten. */
}

static void a_wrong_answer_gives_way_to_the_earlier_address_for_a_while(void **state)
{
    const char *endpoint = KNOWN ":2";
    struct kz_resolution resolved;
    (void)state;

    answer_with("127.0.0.1", NULL);
    assert_int_equal(choice(endpoint, NOW, &resolved), 1);
    answer_with("127.0.0.99", NULL);
    assert_int_equal(try(endpoint, NOW, false), 99);
    assert_int_equal(try(endpoint, NOW, true), 1);
    assert_int_equal(try(endpoint, NOW + 29999, true), 1);
    assert_int_equal(try(endpoint, NOW + 30000, true), 99);
}

static void a_dead_address_is_avoided_in_any_order_of_the_answer(void **state)
{
    const char *endpoint = KNOWN ":3";
    (void)state;

    answer_with("127.0.0.1", "127.0.0.2");
    assert_int_equal(try(endpoint, NOW, false), 1);
    answer_with("127.0.0.2", "127.0.0.1");
    assert_int_equal(try(endpoint, NOW + 1, true), 2);
    answer_with("127.0.0.1", "127.0.0.2");
    assert_int_equal(try(endpoint, NOW + 2, false), 2);
    assert_int_equal(try(endpoint, NOW + 3, false), 1);
    assert_int_equal(try(endpoint, NOW + 4, false), 2);
}

static void a_child_process_does_not_wait_for_its_parents_lookup(void **state)
{
    const char *endpoint = KNOWN ":4";
    struct kz_resolution resolved;
    int status = 0;
    (void)state;

    answer_with(NULL, NULL);
    kz_resolver_start(endpoint, NOW);
    pid_t child = fork();
    if (child == 0) _exit(!kz_resolver_poll(endpoint, NOW, &resolved));
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_int_equal(status, 0);
    answer_with("127.0.0.1", NULL);
    assert_int_equal(choice(endpoint, NOW, &resolved), 1);
}

static void threads_are_bounded(void **state)
{
    char endpoint[KEZEK_ADDRESS_SIZE];
    unsigned before = count_threads();
    (void)state;

    for (unsigned i = 0; i < 200; i++)
        kz_resolver_start("silent.example:1", NOW);
    assert_true(count_threads() <= before + 1);
    for (unsigned i = 0; i < 200; i++) {
        (void)snprintf(endpoint, sizeof endpoint, "silent.example:%u", i);
        kz_resolver_start(endpoint, NOW);
    }
    assert_true(count_threads() <= before + 64);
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
        cmocka_unit_test(a_lookup_outlives_its_attempt),
        cmocka_unit_test(the_last_address_is_used_until_the_name_server_gives_another),
        cmocka_unit_test(a_wrong_answer_gives_way_to_the_earlier_address_for_a_while),
        cmocka_unit_test(a_dead_address_is_avoided_in_any_order_of_the_answer),
        cmocka_unit_test(a_child_process_does_not_wait_for_its_parents_lookup),
        cmocka_unit_test(a_call_ends_in_its_time_though_no_name_is_looked_up),
        cmocka_unit_test(threads_are_bounded),
    };
    return cmocka_run_group_tests(tests, begin, NULL);
}
