/* SPDX-License-Identifier: Apache-2.0 */
/* The e-mail channel, which sends through the operator's SMTP server. A server on this machine is
 * contacted without encryption. Any other server must offer TLS with a valid certificate. */
#ifndef KZ_NOTIFY_MAIL_H
#define KZ_NOTIFY_MAIL_H

#include "client/gateway/notify/curl_transfers.h"
#include "client/gateway/notify/sender.h"
#include "statemachine/base/status.h"

struct kz_mail;

struct kz_mail_options {
    const char *server; /* The server's URL: smtp://HOST[:PORT] or smtps://HOST[:PORT]. */
    const char *from;   /* The sender's e-mail address. */
    /* The path of a file whose first line is NAME:PASSWORD, or NULL if no login is needed. */
    const char *login;
};

/* Creates the channel. OPTIONS need to be valid only during the call.
 * Errors: KZ_USAGE (an option is invalid; ERROR says which), KZ_IO (cannot read the login file). */
enum kz_status kz_mail_create(const struct kz_mail_options *options, struct kz_transfers *transfers,
                              struct kz_mail **out_mail, struct kz_error *error);
void kz_mail_destroy(struct kz_mail *mail); /* Frees MAIL, which may be NULL. */

struct kz_sender kz_mail_sender(struct kz_mail *mail);

/* Formats MESSAGE as an e-mail (RFC 5322) dated NOW_S, in seconds since 1970. ID must be unique for
 * each message. Performs no I/O. Returns a text of OUT_SIZE bytes, which the caller must free. */
char *kz_mail_write(const struct kz_notification_text *message, const char *from, int64_t now_s,
                    const char *id, size_t *out_size);

#endif
