/* SPDX-License-Identifier: Apache-2.0 */
/* The process's table of host names. A lookup runs on a detached thread, because a name server can
 * take half a minute to time out, and the process must be able to work and to exit meanwhile.
 *
 * Invariants:
 * 1. A name has at most one thread, and keeps its slot until that thread has stored its result.
 * 2. `lock` protects the table, and is never held during a lookup. */
#include "client/common/resolver/resolver.h"

#include <netdb.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#define NAMES_MAX     64
#define ADDRESSES_MAX 8
#define ENDPOINT_SIZE 80
#define AVOID_MS      30000 /* How long an address that has failed comes after the others. */

struct candidate {
    union kz_ip_address address;
    uint64_t avoided_until_ms;
};

struct addresses {
    struct candidate candidates[ADDRESSES_MAX];
    unsigned count;
    unsigned current_count; /* The first ones are from the last answer, and the rest are older. */
};

struct name {
    char endpoint[ENDPOINT_SIZE];
    bool is_pending;
    uint64_t started_ms;
    const char *failure;
    struct addresses known;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct name names[NAMES_MAX];

static void lock_table(void)
{
    (void)pthread_mutex_lock(&lock);
}

static void unlock_table(void)
{
    (void)pthread_mutex_unlock(&lock);
}

/* A child process inherits the addresses, but not the threads. */
static void unlock_in_child(void)
{
    for (unsigned i = 0; i < NAMES_MAX; i++) {
        if (!names[i].is_pending) continue;
        names[i].is_pending = false;
        names[i].failure = "the process has forked";
    }
    unlock_table();
}

__attribute__((constructor)) static void handle_forks(void)
{
    (void)pthread_atfork(lock_table, unlock_table, unlock_in_child);
}

/* Returns the position of ADDRESS in LIST, or the list's count if it is missing. */
static unsigned position_of(const struct addresses *list, const union kz_ip_address *address)
{
    unsigned at = 0;
    while (at < list->count && memcmp(&list->candidates[at].address.largest, &address->largest,
                                      sizeof address->largest) != 0)
        at++;
    return at;
}

/* Returns the result of getaddrinfo(). OUT is empty after a failure. */
static int resolve(const char *endpoint, int flags, struct addresses *out)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = flags};
    struct addrinfo *all = NULL;
    char host[ENDPOINT_SIZE];
    const char *colon = strrchr(endpoint, ':');
    int size = (int)(colon - endpoint);

    if (size >= 2 && endpoint[0] == '[' && colon[-1] == ']') { /* IPv6, as in [::1]:7000. */
        endpoint++;
        size -= 2;
    }
    (void)snprintf(host, sizeof host, "%.*s", size, endpoint);
    memset(out, 0, sizeof *out);
    int failure = getaddrinfo(host, colon + 1, &hints, &all);
    if (failure != 0) return failure;
    for (const struct addrinfo *at = all; at != NULL && out->count < ADDRESSES_MAX;
         at = at->ai_next)
        memcpy(&out->candidates[out->count++].address, at->ai_addr, at->ai_addrlen);
    out->current_count = out->count;
    freeaddrinfo(all);
    return 0;
}

static void *look_up(void *context)
{
    struct name *name = context;
    struct addresses found;
    int failure = resolve(name->endpoint, 0, &found);

    lock_table();
    for (unsigned i = 0; i < name->known.count; i++) {
        unsigned at = position_of(&found, &name->known.candidates[i].address);
        if (at < ADDRESSES_MAX) found.candidates[at] = name->known.candidates[i];
        if (at < ADDRESSES_MAX && at == found.count) found.count++;
    }
    if (failure == 0) name->known = found;
    name->failure = failure == 0 ? NULL : gai_strerror(failure);
    name->is_pending = false;
    unlock_table();
    return NULL;
}

/* Starts the thread of NAME, with all signals blocked. */
static void start_thread(struct name *name)
{
    pthread_t thread;
    sigset_t all;
    sigset_t before;

    (void)sigfillset(&all);
    (void)pthread_sigmask(SIG_SETMASK, &all, &before);
    name->is_pending = pthread_create(&thread, NULL, look_up, name) == 0;
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (name->is_pending)
        (void)pthread_detach(thread);
    else
        name->failure = "cannot create a thread";
}

static struct name *find(const char *endpoint)
{
    for (struct name *name = names; name < names + NAMES_MAX; name++)
        if (strcmp(name->endpoint, endpoint) == 0) return name;
    return NULL;
}

/* Gives ENDPOINT the least recently used slot. Returns NULL if every slot has a thread. */
static struct name *add(const char *endpoint)
{
    struct name *oldest = NULL;

    for (struct name *name = names; name < names + NAMES_MAX; name++)
        if (!name->is_pending && (oldest == NULL || name->started_ms < oldest->started_ms))
            oldest = name;
    if (oldest == NULL) return NULL;
    *oldest = (struct name){.failure = NULL};
    (void)snprintf(oldest->endpoint, sizeof oldest->endpoint, "%s", endpoint);
    return oldest;
}

void kz_resolver_start(const char *endpoint, uint64_t now_ms)
{
    struct addresses numeric;
    if (resolve(endpoint, AI_NUMERICHOST | AI_NUMERICSERV, &numeric) == 0) return;

    lock_table();
    struct name *name = find(endpoint);
    if (name == NULL) name = add(endpoint);
    if (name != NULL && !name->is_pending) {
        name->started_ms = now_ms;
        start_thread(name);
    }
    unlock_table();
}

/* Chooses the first address that has not failed lately, or else the one that failed longest ago. */
static void choose(const struct addresses *list, uint64_t now_ms, struct kz_resolution *out)
{
    const struct candidate *all = list->candidates;
    unsigned best = 0;

    for (unsigned i = 1; i < list->count && all[best].avoided_until_ms > now_ms; i++)
        if (all[i].avoided_until_ms < all[best].avoided_until_ms) best = i;
    out->address = all[best].address;
    out->is_outdated = best > 0 && best >= list->current_count;
}

bool kz_resolver_poll(const char *endpoint, uint64_t now_ms, struct kz_resolution *out)
{
    struct addresses numeric;
    bool is_ready = true;

    *out = (struct kz_resolution){.failure = NULL};
    if (resolve(endpoint, AI_NUMERICHOST | AI_NUMERICSERV, &numeric) == 0) {
        choose(&numeric, now_ms, out);
        return true;
    }
    lock_table();
    const struct name *name = find(endpoint);
    if (name == NULL) {
        out->failure = "too many lookups are running";
    } else {
        out->is_pending = name->is_pending;
        out->failure = name->failure;
        is_ready = !name->is_pending ||
                   (name->known.count > 0 && now_ms >= name->started_ms + KZ_RESOLVER_PATIENCE_MS);
        if (is_ready) choose(&name->known, now_ms, out);
    }
    unlock_table();
    return is_ready;
}

void kz_resolver_report(const char *endpoint, const union kz_ip_address *address, bool has_worked,
                        uint64_t now_ms)
{
    lock_table();
    struct name *name = find(endpoint);
    unsigned at = name == NULL ? 0 : position_of(&name->known, address);
    if (name != NULL && at < name->known.count) {
        struct addresses *known = &name->known;
        known->candidates[at].avoided_until_ms = has_worked ? 0 : now_ms + AVOID_MS;
        if (has_worked && at < known->current_count) known->count = known->current_count;
    }
    unlock_table();
}
