/* SPDX-License-Identifier: Apache-2.0 */
/* Remembers the latest changes that the gateway has made outside the ledger and the notifier, so
 * that a delayed duplicate of a request can be recognized. They are kept in memory, because a
 * request in flight does not outlive the process. */
#ifndef KZ_API_RECENT_CHANGES_H
#define KZ_API_RECENT_CHANGES_H

#include "statemachine/record/record.h"

#define KZ_RECENT_CHANGES_MAX 4096

struct kz_recent_change {
    uint8_t id[KZ_ID_SIZE]; /* A request id or a truncated hash. */
    int64_t time;           /* The cluster's time at which the change takes effect. */
};

/* A zeroed one is empty. When it is full, a new change replaces the oldest. */
struct kz_recent_changes {
    struct kz_recent_change items[KZ_RECENT_CHANGES_MAX];
    size_t next;
};

/* Records the change ID, unless ID is all zeros, as it is for a request without a key. */
void kz_recent_changes_add(struct kz_recent_changes *changes, const uint8_t id[static KZ_ID_SIZE],
                           int64_t time);

/* Returns the time of the change ID, or 0. The cost is linear in KZ_RECENT_CHANGES_MAX. */
int64_t kz_recent_changes_find(const struct kz_recent_changes *changes,
                               const uint8_t id[static KZ_ID_SIZE]);

#endif
