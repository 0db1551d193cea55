/* SPDX-License-Identifier: Apache-2.0 */
/* Web Push (RFC 8030): a browser shows a message though no page is open. The endpoint of a
 * subscription comes from strangers, so this speaks only to the services of the operator's list, by
 * HTTPS, and follows no redirect. A name that leads to a local address is not believed. */
#ifndef KZ_NOTIFY_WEB_PUSH_H
#define KZ_NOTIFY_WEB_PUSH_H

#include "client/gateway/notify/curl_transfers.h"
#include "client/gateway/notify/dispatcher.h"

struct kz_push;

struct kz_push_options {
    const char *services; /* host names, with commas between */
    const char *test;     /* HOST:PORT,FILE: one on this machine, and its certificate; NULL: none */
    const char *key;      /* the PEM file of the server's key, made when missing */
    const char *portal;   /* the portal's address, for whoever runs a push service */
};

/* Options are valid during the call. Errors: KZ_USAGE with what is wrong; those of
 * kz_push_key_open(). */
enum kz_status kz_push_create(const struct kz_push_options *options, struct kz_transfers *transfers,
                              struct kz_push **out_push, struct kz_error *error);
void kz_push_destroy(struct kz_push *push); /* NULL is fine */

struct kz_sender kz_push_sender(struct kz_push *push);

/* Returns: the server's key as browsers want it, KZ_POINT_SIZE bytes. */
const uint8_t *kz_push_public(const struct kz_push *push);

/* Returns: whether a message may be sent to ENDPOINT. */
bool kz_push_allows(const struct kz_push *push, const char *endpoint);

#endif
