/* SPDX-License-Identifier: Apache-2.0 */
/* What families ask and say about their addresses. The gateway passes it on, a JSON object in a
 * line. The family's code is checked here: so whoever gets into the gateway learns no addresses but
 * of families that use it meanwhile.
 *
 *   {"do": "list", "application": 97188, "code": "…"}
 *   {"do": "add", …, "way": "mail", "address": "a@b.kz", "language": "kk"}
 *          a browser's subscription has "keys": {"p256dh": "…", "auth": "…"} too, in base64
 *   {"do": "erase", …, "number": 7}               without a number: all of them
 *   {"do": "confirm", "application": 97188, "token": "…"}
 *
 * The answer is what the interface answers (openapi.json), or {"problem": "…", "detail": "…"}. */
#ifndef KZ_NOTIFY_SUBSCRIPTION_REQUESTS_H
#define KZ_NOTIFY_SUBSCRIPTION_REQUESTS_H

#include "client/gateway/ipc/server.h"
#include "client/gateway/notify/dispatcher.h"

struct kz_rate_limit;
struct kz_push;

struct kz_subscription_requests {
    struct kz_subscription_store *book;
    struct kz_dispatcher *teller;
    const struct kz_push *push;   /* NULL: not offered */
    struct kz_rate_limit *limits; /* of mails to who did not ask for them */
    uv_loop_t *loop;
    bool has_way[KZ_WAY_END];
    const struct kz_machine *(*look)(void *context, int64_t *out_now); /* as the teller's */
    void *context;
};

/* Answers LINE. CONTEXT is a struct kz_subscription_requests. */
void kz_subscription_requests_take(void *context, const char *line, char out[KZ_IPC_REPLY_SIZE]);

#endif
