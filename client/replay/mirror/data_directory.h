/* SPDX-License-Identifier: Apache-2.0 */
/* The directory of a follower: a ledger like a node's, and the identity of nobody, so that no node
 * takes it for its own. */
#ifndef KZ_HOME_H
#define KZ_HOME_H

#include "client/replay/history/change_index.h"

struct kz_home {
    int lock;
    struct kz_log *log; /* all of its entries have results */
    struct kz_trail trail;
};

/* Locks DATA and opens its ledger, making what is missing. Entries without a result are dropped: a
 * node may have replaced them. Errors: KZ_EXISTS (DATA belongs to a node), KZ_LOCKED, and those of
 * kz_log_open() and kz_trail_open(). */
enum kz_status kz_home_open(const char *data, struct kz_home *out_home, struct kz_error *error);
void kz_home_close(struct kz_home *home);

#endif
