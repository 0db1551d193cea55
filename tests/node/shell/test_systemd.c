/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that a notification for systemd is not lost when it cannot be sent at once. */
#include "node/shell/admin/systemd.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cmocka.h>

/* Returns a socket at an abstract address that the kernel chooses, and names it in NOTIFY_SOCKET.
 */
static int listen_as_systemd(void)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    socklen_t size = sizeof address;
    int listener = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);

    assert_int_equal(bind(listener, (struct sockaddr *)&address, sizeof address.sun_family), 0);
    assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &size), 0);
    address.sun_path[0] = '@';
    assert_int_equal(setenv("NOTIFY_SOCKET", address.sun_path, 1), 0);
    return listener;
}

static void ready_is_sent_again_after_the_descriptors_ran_out(void **state)
{
    const struct kz_health health = {.ready = true, .text = "ready"};
    struct kz_systemd systemd = {0};
    struct rlimit limit;
    char message[64] = "";
    int listener = listen_as_systemd();
    (void)state;

    assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &(struct rlimit){0, limit.rlim_max}), 0);
    kz_systemd_notify(&systemd, &health, true);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
    assert_int_equal(recv(listener, message, sizeof message - 1, 0), -1);

    kz_systemd_notify(&systemd, &health, true);
    assert_true(recv(listener, message, sizeof message - 1, 0) > 0);
    assert_string_equal(message, "READY=1\nSTATUS=ready\n");
    assert_int_equal(close(listener), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ready_is_sent_again_after_the_descriptors_ran_out),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
