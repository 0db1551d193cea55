/* SPDX-License-Identifier: Apache-2.0 */
/* Detects that the Web Push key was lost or replaced. A browser's subscription is bound to the key
 * with which it was made, so a push service refuses notifications that another key signs. */
#ifndef KZ_NOTIFIER_PUSH_KEY_CHECK_H
#define KZ_NOTIFIER_PUSH_KEY_CHECK_H

#include "client/services/notifier/store/subscription_store.h"

/* Compares PUBLIC_KEY with the key that STORE has recorded, and logs an error if subscriptions need
 * the recorded one. It records PUBLIC_KEY once none does. IS_NEW says that the key has just been
 * generated. Returns the number of subscriptions that need another key. */
uint64_t kz_push_key_check(struct kz_subscription_store *store,
                           const uint8_t public_key[static KZ_POINT_SIZE], bool is_new);

#endif
