/* SPDX-License-Identifier: Apache-2.0 */
/* The rules that keep a visitor from misusing the notifier through the choice of a recipient. */
#ifndef KZ_NOTIFIER_CONTENT_RECIPIENT_H
#define KZ_NOTIFIER_CONTENT_RECIPIENT_H

#include "client/services/notifier/content/subscription.h"

#define KZ_RECIPIENT_KEY_SIZE 256

/* Writes a text to OUT_KEY that is equal for the known spellings of one mailbox or one recipient of
 * the external program. ADDRESS must be valid for CHANNEL. Similar addresses of different people
 * can share a key, so it is suitable only as the subject of a rate limit. */
void kz_recipient_key(enum kz_channel channel, const char *address,
                      char out_key[static KZ_RECIPIENT_KEY_SIZE]);

/* Returns the reason why ADDRESS must not be passed to the external program, or NULL if it may be.
 * ADDRESS may be any text that this or an earlier version has stored. */
const char *kz_recipient_refusal(const char *address);

#endif
