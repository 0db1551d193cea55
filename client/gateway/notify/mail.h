/* SPDX-License-Identifier: Apache-2.0 */
/* E-mail, by the operator's mail server. One on this machine is spoken to in plain; any other has
 * to offer TLS, with a right certificate. */
#ifndef KZ_NOTIFY_MAIL_H
#define KZ_NOTIFY_MAIL_H

#include "client/gateway/notify/curl_transfers.h"
#include "client/gateway/notify/dispatcher.h"

struct kz_mail;

struct kz_mail_options {
    const char *server; /* smtp://HOST[:PORT] or smtps://HOST[:PORT] */
    const char *from;   /* an address */
    const char *login;  /* a file whose first line is NAME:PASSWORD; NULL: none is needed */
};

/* Options are valid during the call. Errors: KZ_USAGE with what is wrong with one; KZ_IO. */
enum kz_status kz_mail_create(const struct kz_mail_options *options, struct kz_transfers *transfers,
                              struct kz_mail **out_mail, struct kz_error *error);
void kz_mail_destroy(struct kz_mail *mail); /* NULL is fine */

struct kz_sender kz_mail_sender(struct kz_mail *mail);

/* Writes LETTER as a message (RFC 5322) of the time NOW_S, seconds since 1970. Pure. Returns:
 * malloc'ed text of OUT_SIZE bytes. ID is unique for each message. */
char *kz_mail_write(const struct kz_notification_text *letter, const char *from, int64_t now_s,
                    const char *id, size_t *out_size);

#endif
