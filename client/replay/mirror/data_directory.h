/* SPDX-License-Identifier: Apache-2.0 */
/* The directory of a follower: a ledger like a node's, and the identity of nobody, so that no node
 * takes it for its own. */
#ifndef KZ_MIRROR_DATA_DIRECTORY_H
#define KZ_MIRROR_DATA_DIRECTORY_H

#include "client/replay/history/change_index.h"

struct kz_mirror_directory {
    int lock;
    struct kz_log *log; /* all of its entries have results */
    struct kz_change_index trail;
};

/* Locks DATA and opens its ledger, making what is missing. Entries without a result are dropped: a
 * node may have replaced them. Errors: KZ_EXISTS (DATA belongs to a node), KZ_LOCKED, and those of
 * kz_log_open() and kz_change_index_open(). */
enum kz_status kz_mirror_directory_open(const char *data, struct kz_mirror_directory *out_home,
                                        struct kz_error *error);
void kz_mirror_directory_close(struct kz_mirror_directory *home);

#endif
