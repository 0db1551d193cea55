/* SPDX-License-Identifier: Apache-2.0 */
/* The notifier's handler for families' requests to list, add, erase and confirm subscriptions.
 *
 * The notifier verifies the family code itself, instead of trusting the gateway. An attacker who
 * controls the gateway therefore cannot list all addresses. The attacker learns only the addresses
 * of the families that send their codes during the attack.
 *
 * The gateway forwards each request as a JSON object on one line:
 *
 *   {"do": "list", "application": 97188, "code": "…"}
 *   {"do": "add", …, "way": "mail", "address": "a@b.kz", "language": "kk"}
 *          for Web Push, also "keys": {"p256dh": "…", "auth": "…"}, in base64
 *   {"do": "erase", …, "number": 7}               without "number", erases all subscriptions
 *   {"do": "confirm", "application": 97188, "token": "…"}
 *
 * The response is the body that the HTTP API returns (see openapi.json), or an error of the form
 * {"problem": "…", "detail": "…"}.
 */
#ifndef KZ_NOTIFY_SUBSCRIPTION_REQUESTS_H
#define KZ_NOTIFY_SUBSCRIPTION_REQUESTS_H

#include "client/gateway/ipc/server.h"
#include "client/gateway/notify/dispatcher.h"

struct kz_rate_limit;
struct kz_push;

struct kz_subscription_requests {
    struct kz_subscription_store *store;
    struct kz_dispatcher *dispatcher;
    const struct kz_push *push; /* The Web Push channel, or NULL if it is disabled. */
    /* The rate limit for confirmation messages, whose recipients may not have asked for them. */
    struct kz_rate_limit *limits;
    uv_loop_t *loop;
    bool has_channel[KZ_CHANNEL_END];
    /* Writes the cluster's current time to OUT_NOW. Returns the mirror's state machine, or NULL
     * while the mirror is behind the cluster. */
    const struct kz_machine *(*current_state)(void *context, int64_t *out_now);
    void *context;
};

/* Handles the request LINE and writes the response to OUT. CONTEXT points to a struct
 * kz_subscription_requests. */
void kz_subscription_requests_handle(void *context, const char *line,
                                     char out[KZ_IPC_RESPONSE_SIZE]);

#endif
