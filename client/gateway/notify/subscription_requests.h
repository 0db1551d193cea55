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
#ifndef KZ_ANSWERS_H
#define KZ_ANSWERS_H

#include "client/gateway/ipc/server.h"
#include "client/gateway/notify/dispatcher.h"

struct kz_limits;
struct kz_push;

struct kz_answers {
    struct kz_book *book;
    struct kz_teller *teller;
    const struct kz_push *push; /* NULL: not offered */
    struct kz_limits *limits;   /* of mails to who did not ask for them */
    uv_loop_t *loop;
    bool has_way[KZ_WAY_END];
    const struct kz_machine *(*look)(void *context, int64_t *out_now); /* as the teller's */
    void *context;
};

/* Answers LINE. CONTEXT is a struct kz_answers. */
void kz_answers_take(void *context, const char *line, char out[KZ_ANSWER_SIZE]);

#endif
