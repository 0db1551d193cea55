/* SPDX-License-Identifier: Apache-2.0 */
/* How Kezek's own programs write with a key that has several actors. */
#ifndef KZ_LIB_AUTHORSHIP_H
#define KZ_LIB_AUTHORSHIP_H

#include <kezek/kezek_client.h>

enum kz_authorship_mode {
    KZ_AUTHORSHIP_DEFAULT, /* A command without an actor is sent with `has_default_actor`. */
    KZ_AUTHORSHIP_PORTAL,  /* An actor that a command names is a portal, so it does not sign. */
};

void kz_authorship_set(struct kezek_client *client, enum kz_authorship_mode authorship);

#endif
