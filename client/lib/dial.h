/* SPDX-License-Identifier: Apache-2.0 */
/* TCP for the blocking wrapper: connects to several addresses at once, and waits for none. */
#ifndef KZ_LIB_DIAL_H
#define KZ_LIB_DIAL_H

#include "client/lib/client.h"

/* One address: its host name is looked up, or the connection is on its way. */
struct kz_dial {
    int handle;
    bool is_looked_up;
    char address[KEZEK_ADDRESS_SIZE];
    const char *reason; /* why it failed, static; NULL: it has not */
};

struct kz_dials {
    int events; /* an epoll of the caller: readable when one of them has come to an end */
    unsigned count;
    unsigned turn; /* of a host's addresses (localhost has ::1 and 127.0.0.1) */
    struct kz_dial dials[ENDPOINTS_MAX];
};

/* Begins to connect to ADDRESS, "host:port". Returns: NULL, or why it can not be (static). */
const char *kz_dials_begin(struct kz_dials *dials, const char *address);

/* Takes the next one that has come to an end. Its handle is -1 if it failed, else a socket, the
 * caller's from now on, which stays in `events`. Returns: false when none has. */
bool kz_dials_take(struct kz_dials *dials, struct kz_dial *out_dial);

/* Gives up all that are left. */
void kz_dials_end(struct kz_dials *dials);

#endif
