/* SPDX-License-Identifier: Apache-2.0 */
/* Non-blocking TCP connection attempts to several addresses at once, for use by connection.c. */
#ifndef KZ_LIB_DIAL_H
#define KZ_LIB_DIAL_H

#include "client/lib/client.h"

/* A connection attempt to one address. It first resolves the host name, and then connects. */
struct kz_dial {
    int handle;
    bool is_looked_up;
    char address[KEZEK_ADDRESS_SIZE];
    const char *reason; /* A static string that says why the attempt failed, or NULL. */
};

struct kz_dials {
    /* The caller's epoll descriptor. It becomes readable when an attempt makes progress. */
    int events;
    unsigned count;
    /* A counter that selects which IP address to try if a host name has several, such as ::1 and
     * 127.0.0.1 for localhost. It advances after a failed attempt. */
    unsigned turn;
    struct kz_dial dials[ENDPOINTS_MAX];
};

/* Starts connecting to ADDRESS, which is "host:port". Returns NULL on success, or a static error
 * message. */
const char *kz_dials_begin(struct kz_dials *dials, const char *address);

/* Moves the next finished attempt to OUT_DIAL, or returns false if none has finished. The attempt's
 * handle is -1 if it failed. Otherwise it is a connected socket, which now belongs to the caller
 * and remains registered in `events`. */
bool kz_dials_take(struct kz_dials *dials, struct kz_dial *out_dial);

/* Cancels all remaining attempts. */
void kz_dials_end(struct kz_dials *dials);

/* Removes HANDLE from `events` and closes it. Does nothing if HANDLE is -1. */
void kz_dials_close(const struct kz_dials *dials, int handle);

/* Closes this process's descriptors, including `events`. A process that shares them since a fork()
 * is not affected. */
void kz_dials_finish(struct kz_dials *dials);

#endif
