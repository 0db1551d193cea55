/* SPDX-License-Identifier: Apache-2.0 */
/* The e-mail channel, which sends through the operator's SMTP server. A server on this machine is
 * contacted without encryption. Any other server must offer TLS with a valid certificate. */
#ifndef KZ_NOTIFIER_CHANNELS_MAIL_H
#define KZ_NOTIFIER_CHANNELS_MAIL_H

#include "client/services/notifier/channels/mail_format.h"
#include "client/services/notifier/channels/mail_session.h"
#include "statemachine/base/status.h"

#include <uv.h>

struct kz_mail;

struct kz_mail_options {
    const char *server; /* The server's URL: smtp://HOST[:PORT] or smtps://HOST[:PORT]. */
    const char *from;   /* The sender's e-mail address. */
    /* The path of a file whose first line is NAME:PASSWORD, or NULL if no login is needed. */
    const char *login;
    /* The full host name or the IP address to send in EHLO. If it is NULL, the host of `portal` is
     * sent, or the domain of `from` if that host is not a full name. */
    const char *helo;
    const char *portal; /* The portal's URL. */
};

/* Validates OPTIONS.
 * Errors: KZ_USAGE (an option is invalid; ERROR says which), and those of kz_mail_login_read(). */
enum kz_status kz_mail_check(const struct kz_mail_options *options, struct kz_error *error);

/* Sends one e-mail without a channel, and blocks until OUT_OUTCOME is known. If CONTENT's text is
 * NULL, the dialogue stops after the recipient. Errors: those of kz_mail_check(). */
enum kz_status kz_mail_send_one(const struct kz_mail_options *options,
                                const struct kz_mail_content *content,
                                struct kz_mail_outcome *out_outcome, struct kz_error *error);

/* Opens the channel. OPTIONS need to be valid only during the call.
 * Errors: those of kz_mail_check(). */
enum kz_status kz_mail_open(uv_loop_t *loop, const struct kz_mail_options *options,
                            struct kz_mail **out_mail, struct kz_error *error);
/* Closes MAIL, which may be NULL and must have no message in flight. The loop must run again. */
void kz_mail_close(struct kz_mail *mail);

/* Makes the messages in flight end within about a second. MAIL may be NULL. */
void kz_mail_abort(struct kz_mail *mail);

struct kz_sender kz_mail_sender(struct kz_mail *mail);

#endif
