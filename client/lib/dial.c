/* SPDX-License-Identifier: Apache-2.0 */
/* Concurrent TCP connection attempts. An attempt whose lookup is slow fails early, so that the
 * client can retry its other endpoints. The lookup goes on, and a later attempt uses its result. */
#include "client/lib/dial.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#define DOUBT_MS_MAX 1000

void kz_dials_close(const struct kz_dials *dials, int handle)
{
    if (handle < 0) return;
    /* close() alone leaves the descriptor in the epoll instance while a forked child has a copy. */
    (void)epoll_ctl(dials->events, EPOLL_CTL_DEL, handle, NULL);
    (void)close(handle);
}

/* Starts connecting, and returns NULL or an error message. The attempt's handle becomes writable
 * when it has connected or failed. */
static const char *start_connect(const struct kz_dials *dials, struct kz_dial *dial)
{
    const union kz_ip_address *address = &dial->resolved.address;
    struct epoll_event event = {.events = EPOLLOUT, .data.ptr = dial};
    int on = 1;

    dial->handle = socket(address->any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (dial->handle < 0) return strerror(errno);
    (void)setsockopt(dial->handle, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    if (connect(dial->handle, &address->any, sizeof *address) != 0 && errno != EINPROGRESS)
        return strerror(errno);
    return epoll_ctl(dials->events, EPOLL_CTL_ADD, dial->handle, &event) == 0 ? NULL
                                                                              : strerror(errno);
}

/* Returns the error of a finished connect(), or NULL if it succeeded. */
static const char *connect_error(const struct kz_dial *dial)
{
    int socket_error = 0;
    socklen_t size = sizeof socket_error;

    if (getsockopt(dial->handle, SOL_SOCKET, SO_ERROR, &socket_error, &size) != 0)
        socket_error = errno;
    return socket_error == 0 ? NULL : strerror(socket_error);
}

/* ---- The set of attempts ---- */

static void drop(struct kz_dials *dials, struct kz_dial *dial)
{
    kz_dials_close(dials, dial->handle);
    dial->address[0] = '\0';
    dials->count--;
}

/* Ends DIAL, and explains why in `reason`. ERROR is NULL if it had no address to connect to. */
static void fail(struct kz_dials *dials, struct kz_dial *dial, const char *error, uint64_t now_ms)
{
    const struct kz_resolution *resolved = &dial->resolved;
    const char *cause =
        resolved->is_pending ? "no name server has responded yet" : resolved->failure;

    if (cause == NULL)
        (void)snprintf(dials->reason, sizeof dials->reason, "%s", error);
    else
        (void)snprintf(dials->reason, sizeof dials->reason,
                       "%s%sthe DNS lookup failed: %s; check the host name and the name servers",
                       error == NULL ? "" : error,
                       error == NULL ? "" : " at the last known address, and ", cause);
    kz_resolver_report(dial->address, &resolved->address, false, now_ms);
    drop(dials, dial);
}

void kz_dials_begin(struct kz_dials *dials, const char *address, uint64_t now_ms,
                    uint64_t deadline_ms)
{
    struct kz_dial *dial = dials->dials;
    uint64_t half_ms = deadline_ms > now_ms ? (deadline_ms - now_ms) / 2 : 0;

    while (dial->address[0] != '\0')
        dial++;
    *dial = (struct kz_dial){.handle = -1};
    (void)snprintf(dial->address, sizeof dial->address, "%s", address);
    dials->count++;
    dials->begun_ms = now_ms;
    dials->doubt_ends_ms = now_ms + (half_ms < DOUBT_MS_MAX ? half_ms : DOUBT_MS_MAX);
    kz_resolver_start(address, now_ms);
}

/* Connects as soon as DIAL has an IP address. Returns false if it has failed, with the error of its
 * socket, if any, in OUT_ERROR. */
static bool advance(const struct kz_dials *dials, struct kz_dial *dial, uint64_t now_ms,
                    const char **out_error)
{
    bool is_late = now_ms >= dials->doubt_ends_ms;

    if (dial->handle >= 0) {
        if (is_late && dial->resolved.is_outdated) *out_error = strerror(ETIMEDOUT);
    } else if (!kz_resolver_poll(dial->address, now_ms, &dial->resolved)) {
        return !is_late;
    } else if (dial->resolved.address.any.sa_family == AF_UNSPEC) {
        return false;
    } else {
        *out_error = start_connect(dials, dial);
    }
    return *out_error == NULL;
}

bool kz_dials_take(struct kz_dials *dials, uint64_t now_ms, struct kz_dial *out_dial)
{
    struct epoll_event event;
    struct kz_dial *failed = NULL;
    const char *error = NULL;

    if (dials->count > 0 && epoll_wait(dials->events, &event, 1, 0) == 1) {
        struct kz_dial *dial = event.data.ptr;
        error = connect_error(dial);
        if (error == NULL) {
            *out_dial = *dial;
            dial->handle = -1; /* The caller now owns the socket. */
            drop(dials, dial);
            return true;
        }
        failed = dial;
    }
    for (unsigned i = 0; i < ENDPOINTS_MAX && failed == NULL; i++) {
        struct kz_dial *dial = &dials->dials[i];
        if (dial->address[0] != '\0' && !advance(dials, dial, now_ms, &error)) failed = dial;
    }
    if (failed == NULL) return false;
    *out_dial = *failed;
    out_dial->handle = -1;
    fail(dials, failed, error, now_ms);
    return true;
}

uint64_t kz_dials_deadline(const struct kz_dials *dials, uint64_t now_ms)
{
    /* Most lookups take a millisecond, so polling starts fast and then slows down. */
    for (const struct kz_dial *dial = dials->dials; dial < dials->dials + ENDPOINTS_MAX; dial++)
        if (dial->address[0] != '\0' && (dial->handle < 0 || dial->resolved.is_outdated))
            return now_ms + 1 + (now_ms - dials->begun_ms) / 8;
    return UINT64_MAX;
}

void kz_dials_time_out(const struct kz_dials *dials, uint64_t now_ms)
{
    for (const struct kz_dial *dial = dials->dials; dial < dials->dials + ENDPOINTS_MAX; dial++)
        if (dial->address[0] != '\0')
            kz_resolver_report(dial->address, &dial->resolved.address, false, now_ms);
}

void kz_dials_end(struct kz_dials *dials)
{
    for (unsigned i = 0; i < ENDPOINTS_MAX; i++)
        if (dials->dials[i].address[0] != '\0') drop(dials, &dials->dials[i]);
}

void kz_dials_finish(struct kz_dials *dials)
{
    if (dials->events >= 0) (void)close(dials->events);
    dials->events = -1; /* Closing the attempts now leaves the epoll instance alone. */
    kz_dials_end(dials);
}
