/* SPDX-License-Identifier: Apache-2.0 */
/* Decides what is to be done for one subscription: which notification is due, when it may be sent,
 * and whether the address must be erased. The dispatcher acts on the result. */
#ifndef KZ_NOTIFIER_SUBSCRIPTION_CHECK_H
#define KZ_NOTIFIER_SUBSCRIPTION_CHECK_H

#include "client/services/notifier/content/due_notification.h"
#include "client/services/notifier/store/subscription_store.h"

struct kz_subscription_check {
    enum kz_notification due;
    int64_t daytime;  /* The cluster's time of the next check, or 0 if it may be sent now. */
    bool has_changed; /* The subscription was updated, and the caller must store it. */
    bool must_erase;  /* It has expired, or staff ended the application quietly. */
};

/* Fills OUT_CHECK, also on failure, and adds the cause of the due notification to SITUATION.
 * Returns an error if STORE or the mirror cannot be read, and nothing may be sent then. */
enum kz_status kz_subscription_check(struct kz_subscription_store *store,
                                     struct kz_subscription *subscription,
                                     struct kz_situation *situation,
                                     struct kz_subscription_check *out_check,
                                     struct kz_error *error);

/* Returns true if a notification must still wait for the DAYTIME of its check. */
bool kz_is_before_daytime(int64_t now, int64_t daytime);

#endif
