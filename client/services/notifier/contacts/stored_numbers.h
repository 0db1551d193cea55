/* SPDX-License-Identifier: Apache-2.0 */
/* Normalizes the telephone numbers that earlier versions stored as they were typed. */
#ifndef KZ_NOTIFIER_CONTACTS_STORED_NUMBERS_H
#define KZ_NOTIFIER_CONTACTS_STORED_NUMBERS_H

#include "client/services/notifier/store/subscription_store.h"

/* Converts the addresses of the external program in STORE to the international form, in memory. An
 * address that is no valid telephone number stays as it is. Of two subscriptions that turn out to
 * be the same, one is erased. Call this before the dispatcher starts. */
void kz_stored_numbers_normalize(struct kz_subscription_store *store);

#endif
