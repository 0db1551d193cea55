/* SPDX-License-Identifier: Apache-2.0 */
/* A host name is looked up on a thread that nobody waits for, as a name server may be silent for
 * half a minute. The thread says what it found to a pair of sockets, and ends. If nobody listens
 * any more, it ends too. */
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

struct found {
    int failure; /* of getaddrinfo(), 0: none */
    socklen_t size;
    struct sockaddr_storage address;
};

struct lookup {
    int handle; /* where it is said */
    unsigned turn;
    char address[KEZEK_ADDRESS_SIZE];
};

/* ---- Looking names up ---- */

/* Finds ADDRESS, "host:port" or "[host]:port". TURN: which of several is wanted (localhost has ::1
 * and 127.0.0.1). */
static void find(const char *address, unsigned turn, int flags, struct found *out)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = flags};
    struct addrinfo *all = NULL;
    char host[KEZEK_ADDRESS_SIZE];
    const char *colon = strrchr(address, ':');
    int size = (int)(colon - address);

    if (size >= 2 && address[0] == '[' && colon[-1] == ']') { /* [::1]:7000 */
        address++;
        size -= 2;
    }
    (void)snprintf(host, sizeof host, "%.*s", size, address);
    *out = (struct found){.failure = getaddrinfo(host, colon + 1, &hints, &all)};
    if (out->failure != 0) return;
    const struct addrinfo *chosen = all;
    for (; turn > 0; turn--)
        chosen = chosen->ai_next != NULL ? chosen->ai_next : all;
    memcpy(&out->address, chosen->ai_addr, chosen->ai_addrlen);
    out->size = chosen->ai_addrlen;
    freeaddrinfo(all);
}

static void *run(void *context)
{
    struct lookup *lookup = context;
    struct found found;

    find(lookup->address, lookup->turn, 0, &found);
    (void)send(lookup->handle, &found, sizeof found, MSG_NOSIGNAL);
    (void)close(lookup->handle);
    free(lookup);
    return NULL;
}

/* Starts a thread that takes none of the program's signals, and says to HANDLE what it found.
 * Returns: 0 or an errno. */
static int start(int handle, const char address[static KEZEK_ADDRESS_SIZE], unsigned turn)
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
    int failure = pthread_create(&thread, NULL, run, lookup);
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (failure == 0)
        (void)pthread_detach(thread);
    else
        free(lookup);
    return failure;
}

/* ---- The steps of a dial. Each returns NULL, or why it failed; then the caller drops it ---- */

static const char *await(const struct kz_dials *dials, struct kz_dial *dial, uint32_t events)
{
    struct epoll_event event = {.events = events, .data.ptr = dial};
    return epoll_ctl(dials->events, EPOLL_CTL_ADD, dial->handle, &event) == 0 ? NULL
                                                                              : strerror(errno);
}

/* Its handle is readable when the name was looked up. */
static const char *look_up(const struct kz_dials *dials, struct kz_dial *dial)
{
    int pair[2];
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) != 0) return strerror(errno);

    dial->handle = pair[0];
    int failure = start(pair[1], dial->address, dials->turn);
    if (failure == 0) return await(dials, dial, EPOLLIN);
    (void)close(pair[1]);
    return strerror(failure);
}

/* Its handle is writable when it is connected, or has failed. */
static const char *connect_to(const struct kz_dials *dials, struct kz_dial *dial,
                              const struct found *found)
{
    int on = 1;

    dial->is_looked_up = true;
    dial->handle = socket(found->address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (dial->handle < 0) return strerror(errno);
    (void)setsockopt(dial->handle, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    if (connect(dial->handle, (const struct sockaddr *)&found->address, found->size) != 0 &&
        errno != EINPROGRESS)
        return strerror(errno);
    return await(dials, dial, EPOLLOUT);
}

/* Its name was looked up: connects. */
static const char *go_on(const struct kz_dials *dials, struct kz_dial *dial)
{
    struct found found;

    if (recv(dial->handle, &found, sizeof found, MSG_DONTWAIT) != sizeof found)
        return "the name could not be looked up";
    if (found.failure != 0) return gai_strerror(found.failure);
    (void)close(dial->handle);
    return connect_to(dials, dial, &found);
}

/* Its connecting has ended. */
static const char *trouble_of(const struct kz_dial *dial)
{
    int trouble = 0;
    socklen_t size = sizeof trouble;

    if (getsockopt(dial->handle, SOL_SOCKET, SO_ERROR, &trouble, &size) != 0) trouble = errno;
    return trouble == 0 ? NULL : strerror(trouble);
}

/* ---- All dials ---- */

static void drop(struct kz_dials *dials, struct kz_dial *dial)
{
    if (dial->handle >= 0) (void)close(dial->handle);
    dial->address[0] = '\0';
    dials->count--;
}

const char *kz_dials_begin(struct kz_dials *dials, const char *address)
{
    struct found found;
    struct kz_dial *dial = dials->dials;

    while (dial->address[0] != '\0')
        dial++;
    *dial = (struct kz_dial){.handle = -1};
    (void)snprintf(dial->address, sizeof dial->address, "%s", address);
    dials->count++;
    find(address, 0, AI_NUMERICHOST | AI_NUMERICSERV, &found);
    const char *reason =
        found.failure == 0 ? connect_to(dials, dial, &found) : look_up(dials, dial);
    if (reason != NULL) drop(dials, dial);
    return reason;
}

bool kz_dials_take(struct kz_dials *dials, struct kz_dial *out_dial)
{
    struct epoll_event event;

    while (dials->count > 0 && epoll_wait(dials->events, &event, 1, 0) == 1) {
        struct kz_dial *dial = event.data.ptr;
        bool was_connecting = dial->is_looked_up;
        dial->reason = was_connecting ? trouble_of(dial) : go_on(dials, dial);
        if (dial->reason == NULL && !was_connecting) continue;

        *out_dial = *dial;
        if (dial->reason == NULL) dial->handle = -1; /* it is the caller's */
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
