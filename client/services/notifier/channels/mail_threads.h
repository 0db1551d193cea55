/* SPDX-License-Identifier: Apache-2.0 */
/* The threads that send e-mails, one for each connection. They are separate from libuv's thread
 * pool, which the mirror needs. All functions and callbacks run on the event loop's thread. */
#ifndef KZ_NOTIFIER_CHANNELS_MAIL_THREADS_H
#define KZ_NOTIFIER_CHANNELS_MAIL_THREADS_H

#include "client/services/notifier/channels/mail_session.h"

#include <uv.h>

/* The maximum number of connections. It is reached only if the server leaves many of them waiting.
 */
#define KZ_MAIL_CONNECTIONS_MAX 32

struct kz_mail_threads;

/* SERVER is copied. No thread runs while there is nothing to send. */
struct kz_mail_threads *kz_mail_threads_open(uv_loop_t *loop, const struct kz_mail_server *server);
/* Closes THREADS, which must have no e-mail in flight. The event loop frees it later. */
void kz_mail_threads_close(struct kz_mail_threads *threads);

/* Sends the formatted e-mail TEXT, and frees it. Calls SENT once, after this function returns. */
void kz_mail_threads_send(struct kz_mail_threads *threads, const char *to, char *text,
                          kz_delivery_callback sent, void *data);
/* Makes all e-mails in flight end soon. Those that were not confirmed get KZ_DELIVERY_RETRY. */
void kz_mail_threads_abort(struct kz_mail_threads *threads);

#endif
