/* SPDX-License-Identifier: Apache-2.0 */
/* The Web Push channel (RFC 8030), which lets a browser show a message while no page is open. Push
 * endpoints come from untrusted clients. The channel therefore contacts only the services on the
 * operator's list, uses only HTTPS, follows no redirects, and refuses host names that resolve to a
 * local address. With a proxy, it is the proxy that resolves them. */
#ifndef KZ_NOTIFIER_CHANNELS_WEB_PUSH_H
#define KZ_NOTIFIER_CHANNELS_WEB_PUSH_H

#include "client/services/notifier/channels/sender.h"
#include "client/services/shared/curl_transfers.h"
#include "statemachine/base/status.h"

/* The name of the key's file, which lies beside the subscription store. */
#define KZ_PUSH_KEY_NAME "push-key"

struct kz_push;

struct kz_push_options {
    /* The allowed push services, separated by commas. Each is a host name, or *.DOMAIN for all
     * hosts below a domain. */
    const char *services;
    /* A local push service to allow for testing, or NULL for none. The format is HOST:PORT,FILE,
     * where FILE holds the TLS certificate to trust for that service. Several services are
     * joined with "+". */
    const char *test;
    /* The path of the PEM file with the private key that signs push requests (VAPID). The file is
     * created if it is missing. With NULL, the other options are only validated. */
    const char *key;
    /* The portal's URL, which is sent to the operators of push services as a contact. */
    const char *portal;
    const char *proxy; /* The URL of the outbound proxy, or "". */
};

/* Creates the channel. OPTIONS need to be valid only during the call.
 * Errors: KZ_USAGE (an option is invalid; ERROR says which), and those of kz_push_key_open(). */
enum kz_status kz_push_create(const struct kz_push_options *options, struct kz_transfers *transfers,
                              struct kz_push **out_push, struct kz_error *error);
void kz_push_destroy(struct kz_push *push); /* Frees PUSH, which may be NULL. */

/* Ends the messages in flight with KZ_DELIVERY_RETRY. PUSH may be NULL. */
void kz_push_abort(struct kz_push *push);

struct kz_sender kz_push_sender(struct kz_push *push);

/* Returns the server's public key in the format that browsers expect. It has KZ_POINT_SIZE
 * bytes. */
const uint8_t *kz_push_public(const struct kz_push *push);

/* Returns true if ENDPOINT is an HTTPS URL of an allowed push service. */
bool kz_push_allows(const struct kz_push *push, const char *endpoint);

#endif
