/* SPDX-License-Identifier: Apache-2.0 */
/* Concurrent TCP connection attempts. Each host name is resolved on a detached thread, because a
 * name server can take half a minute to respond. The thread sends its result through a socket pair
 * and exits, even if the attempt has been cancelled in the meantime. */
#include "client/lib/dial.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

struct resolved {
    int failure; /* The error code of getaddrinfo(), or 0 on success. */
    socklen_t size;
    struct sockaddr_storage address;
};

struct lookup {
    int handle; /* The socket to which the thread sends the result. */
    unsigned turn;
    char address[KEZEK_ADDRESS_SIZE];
};

/* ---- Name resolution ---- */

/* Resolves ADDRESS, which is "host:port" or "[host]:port". If the host has several IP addresses, as
 * localhost has ::1 and 127.0.0.1, TURN selects one of them in round-robin order. */
static void resolve(const char *address, unsigned turn, int flags, struct resolved *out)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = flags};
    struct addrinfo *all = NULL;
    char host[KEZEK_ADDRESS_SIZE];
    const char *colon = strrchr(address, ':');
    int size = (int)(colon - address);

    if (size >= 2 && address[0] == '[' && colon[-1] == ']') { /* IPv6, as in [::1]:7000. */
        address++;
        size -= 2;
    }
    (void)snprintf(host, sizeof host, "%.*s", size, address);
    *out = (struct resolved){.failure = getaddrinfo(host, colon + 1, &hints, &all)};
    if (out->failure != 0) return;
    const struct addrinfo *chosen = all;
    for (; turn > 0; turn--)
        chosen = chosen->ai_next != NULL ? chosen->ai_next : all;
    memcpy(&out->address, chosen->ai_addr, chosen->ai_addrlen);
    out->size = chosen->ai_addrlen;
    freeaddrinfo(all);
}

static void *run_resolver(void *context)
{
    struct lookup *lookup = context;
    struct resolved resolved;

    resolve(lookup->address, lookup->turn, 0, &resolved);
    (void)send(lookup->handle, &resolved, sizeof resolved, MSG_NOSIGNAL);
    (void)close(lookup->handle);
    free(lookup);
    return NULL;
}

/* Starts a resolver thread, which blocks all signals and sends its result to HANDLE. Returns 0 or
 * an errno value. */
static int start_resolver(int handle, const char address[static KEZEK_ADDRESS_SIZE], unsigned turn)
{
    pthread_t thread;
    sigset_t all;
    sigset_t before;
    struct lookup *lookup = malloc(sizeof *lookup);
    if (lookup == NULL) return ENOMEM;

    *lookup = (struct lookup){.handle = handle, .turn = turn};
    memcpy(lookup->address, address, sizeof lookup->address);
    (void)sigfillset(&all);
    (void)pthread_sigmask(SIG_SETMASK, &all, &before);
    int failure = pthread_create(&thread, NULL, run_resolver, lookup);
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (failure == 0)
        (void)pthread_detach(thread);
    else
        free(lookup);
    return failure;
}

/* ---- The steps of an attempt. Each returns NULL or an error message ---- */

static const char *add_to_epoll(const struct kz_dials *dials, struct kz_dial *dial, uint32_t events)
{
    struct epoll_event event = {.events = events, .data.ptr = dial};
    return epoll_ctl(dials->events, EPOLL_CTL_ADD, dial->handle, &event) == 0 ? NULL
                                                                              : strerror(errno);
}

void kz_dials_close(const struct kz_dials *dials, int handle)
{
    if (handle < 0) return;
    /* close() alone leaves the descriptor in the epoll instance while a forked child has a copy. */
    (void)epoll_ctl(dials->events, EPOLL_CTL_DEL, handle, NULL);
    (void)close(handle);
}

/* Starts resolving the host name. The attempt's handle becomes readable when the result is
 * ready. */
static const char *look_up(const struct kz_dials *dials, struct kz_dial *dial)
{
    int pair[2];
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) != 0) return strerror(errno);

    dial->handle = pair[0];
    int failure = start_resolver(pair[1], dial->address, dials->turn);
    if (failure == 0) return add_to_epoll(dials, dial, EPOLLIN);
    (void)close(pair[1]);
    return strerror(failure);
}

/* Starts connecting. The attempt's handle becomes writable when it has connected or failed. */
static const char *connect_to(const struct kz_dials *dials, struct kz_dial *dial,
                              const struct resolved *resolved)
{
    int on = 1;

    dial->is_looked_up = true;
    dial->handle =
        socket(resolved->address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (dial->handle < 0) return strerror(errno);
    (void)setsockopt(dial->handle, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    if (connect(dial->handle, (const struct sockaddr *)&resolved->address, resolved->size) != 0 &&
        errno != EINPROGRESS)
        return strerror(errno);
    return add_to_epoll(dials, dial, EPOLLOUT);
}

/* Reads the resolver thread's result and starts connecting. */
static const char *connect_after_lookup(const struct kz_dials *dials, struct kz_dial *dial)
{
    struct resolved resolved;

    if (recv(dial->handle, &resolved, sizeof resolved, MSG_DONTWAIT) != sizeof resolved)
        return "cannot resolve the host name";
    if (resolved.failure != 0) return gai_strerror(resolved.failure);
    kz_dials_close(dials, dial->handle);
    return connect_to(dials, dial, &resolved);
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

const char *kz_dials_begin(struct kz_dials *dials, const char *address)
{
    struct resolved resolved;
    struct kz_dial *dial = dials->dials;

    while (dial->address[0] != '\0')
        dial++;
    *dial = (struct kz_dial){.handle = -1};
    (void)snprintf(dial->address, sizeof dial->address, "%s", address);
    dials->count++;
    resolve(address, 0, AI_NUMERICHOST | AI_NUMERICSERV, &resolved);
    const char *reason =
        resolved.failure == 0 ? connect_to(dials, dial, &resolved) : look_up(dials, dial);
    if (reason != NULL) drop(dials, dial);
    return reason;
}

bool kz_dials_take(struct kz_dials *dials, struct kz_dial *out_dial)
{
    struct epoll_event event;

    while (dials->count > 0 && epoll_wait(dials->events, &event, 1, 0) == 1) {
        struct kz_dial *dial = event.data.ptr;
        bool was_connecting = dial->is_looked_up;
        dial->reason = was_connecting ? connect_error(dial) : connect_after_lookup(dials, dial);
        if (dial->reason == NULL && !was_connecting) continue;

        *out_dial = *dial;
        if (dial->reason == NULL) dial->handle = -1; /* The caller now owns the socket. */
        drop(dials, dial);
        if (dial->reason != NULL) out_dial->handle = -1;
        dials->turn += dial->reason != NULL && dials->count == 0;
        return true;
    }
    return false;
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
