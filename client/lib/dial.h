/* SPDX-License-Identifier: Apache-2.0 */
/* Non-blocking TCP connection attempts to several addresses at once, for use by connection.c. */
#ifndef KZ_LIB_DIAL_H
#define KZ_LIB_DIAL_H

#include "client/common/resolver/resolver.h"
#include "client/lib/client.h"

/* A connection attempt to one address. It first resolves the host name, and then connects. */
struct kz_dial {
    int handle; /* The socket, or -1 while the attempt waits for the lookup. */
    char address[KEZEK_ADDRESS_SIZE];
    struct kz_resolution resolved;
};

struct kz_dials {
    /* The caller's epoll descriptor. It becomes readable when a socket has connected or failed. */
    int events;
    unsigned count;
    uint64_t begun_ms;
    /* The time at which attempts fail that have no IP address yet, or only an outdated one. */
    uint64_t doubt_ends_ms;
    char reason[256]; /* Why the attempt that was taken last has failed. */
    struct kz_dial dials[ENDPOINTS_MAX];
};

/* Adds an attempt to connect to ADDRESS, which is "host:port". The caller will cancel it at
 * DEADLINE_MS. */
void kz_dials_begin(struct kz_dials *dials, const char *address, uint64_t now_ms,
                    uint64_t deadline_ms);

/* Advances the attempts. Moves the next finished one to OUT_DIAL, or returns false if none has
 * finished. The attempt's handle is -1 if it failed. Otherwise it is a connected socket, which now
 * belongs to the caller and remains registered in `events`. */
bool kz_dials_take(struct kz_dials *dials, uint64_t now_ms, struct kz_dial *out_dial);

/* Returns the latest time for the next call of kz_dials_take(), or UINT64_MAX. */
uint64_t kz_dials_deadline(const struct kz_dials *dials, uint64_t now_ms);

/* Records that the remaining attempts have timed out, so that other IP addresses are tried next. */
void kz_dials_time_out(const struct kz_dials *dials, uint64_t now_ms);

/* Cancels all remaining attempts. */
void kz_dials_end(struct kz_dials *dials);

/* Removes HANDLE from `events` and closes it. Does nothing if HANDLE is -1. */
void kz_dials_close(const struct kz_dials *dials, int handle);

/* Closes this process's descriptors, including `events`. A process that shares them since a fork()
 * is not affected. */
void kz_dials_finish(struct kz_dials *dials);

#endif
