/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a restored store from notifying a family that staff chose to inform personally.
 *
 * That choice is only in the store (store/decisions.h), so an older copy lacks it. A restore
 * therefore creates the file DIR/addresses.restored. Without it, a restore would look like
 * downtime, after which all notifications must be sent. */
#ifndef KZ_NOTIFIER_RESTORED_STORE_H
#define KZ_NOTIFIER_RESTORED_STORE_H

#include "client/services/notifier/store/subscription_store.h"
#include "client/services/shared/views/view.h"

/* If DIRECTORY has that file, erases the subscriptions of each application that the department may
 * have ended quietly, and then removes the file. Call it before anything is sent, with a current
 * VIEW. After a failure, they are erased in memory, and the file stays for the next start.
 * Errors: those of database.h. */
enum kz_status kz_restored_store_reconcile(struct kz_subscription_store *store,
                                           const char *directory, const struct kz_view *view,
                                           struct kz_error *error);

#endif
