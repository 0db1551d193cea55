/* SPDX-License-Identifier: Apache-2.0 */
/* What one service may still be sent: the operator's limits, and any long block that the provider
 * has imposed. Times are on the cluster's clock, in milliseconds since 1970.
 *
 * Invariants:
 * 1. No period of a minute or of 24 hours has more messages than its limit.
 * 2. Messages that are not urgent use at most half of the daily limit, rounded up.
 * 3. The day's counts and the block are rows of the table `counters`, which earlier releases
 *    ignore. A message is counted there before it is sent.
 */
#ifndef KZ_NOTIFIER_PACING_ALLOWANCE_H
#define KZ_NOTIFIER_PACING_ALLOWANCE_H

#include "client/services/notifier/channels/sender.h"
#include "client/services/notifier/store/database.h"

/* A period has 60 slots. With the current slot, a window always covers a whole period. */
#define KZ_WINDOW_SLOTS 61
/* The block after a provider's daily limit. Some providers begin their 24 hours anew with each
 * attempt, so it leaves an hour for the alerts that the town's other machines try to send. */
#define KZ_ALLOWANCE_BLOCK_MAX_S (25 * 3600)

enum kz_urgency {
    KZ_URGENT,       /* The family has a turn, a referral or a transfer, and so a last day. */
    KZ_CONFIRMATION, /* The family waits for the link that confirms its address. */
    KZ_ROUTINE,
    KZ_URGENCY_END,
};

struct kz_window_slot {
    int64_t number; /* The time divided by the length of a slot. */
    uint32_t count;
};

struct kz_allowance {
    struct kz_database *database;
    int64_t first_row;
    struct kz_sending_limits limits;
    struct kz_window_slot minute[KZ_WINDOW_SLOTS];
    struct kz_window_slot day[KZ_URGENCY_END][KZ_WINDOW_SLOTS];
    int64_t blocked_until;
    bool is_loaded;
};

/* Prepares the allowance of SERVICE, which allows nothing until kz_allowance_load() has succeeded.
 */
void kz_allowance_init(struct kz_allowance *allowance, struct kz_database *database,
                       enum kz_channel channel, const char *service,
                       struct kz_sending_limits limits);

bool kz_allowance_allows(const struct kz_allowance *allowance, enum kz_urgency urgency,
                         int64_t now);
/* Returns true if the daily limit leaves no room for a message of URGENCY. */
bool kz_allowance_is_used_up(const struct kz_allowance *allowance, enum kz_urgency urgency,
                             int64_t now);
/* Returns the messages of the last 24 hours. They are counted only if there is a daily limit. */
uint64_t kz_allowance_used(const struct kz_allowance *allowance, int64_t now);
/* Returns the rest of the provider's block, or 0. */
uint64_t kz_allowance_blocked_s(const struct kz_allowance *allowance, int64_t now);

/* The errors of the remaining functions are those of database.h. */

enum kz_status kz_allowance_load(struct kz_allowance *allowance, struct kz_error *error);
enum kz_status kz_allowance_take(struct kz_allowance *allowance, enum kz_urgency urgency,
                                 int64_t now, struct kz_error *error);
/* Takes back a refused message. If it WAS_TRIED, it still counts towards the rate. */
enum kz_status kz_allowance_refund(struct kz_allowance *allowance, enum kz_urgency urgency,
                                   int64_t taken_at, bool was_tried, struct kz_error *error);
/* Allows nothing before UNTIL. 0 ends a block. */
enum kz_status kz_allowance_block(struct kz_allowance *allowance, int64_t until,
                                  struct kz_error *error);

#endif
