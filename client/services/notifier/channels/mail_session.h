/* SPDX-License-Identifier: Apache-2.0 */
/* One SMTP connection. Its functions block, because libcurl waits for the confirmation of an e-mail
 * without returning to its caller, so a session needs a thread of its own. */
#ifndef KZ_NOTIFIER_CHANNELS_MAIL_SESSION_H
#define KZ_NOTIFIER_CHANNELS_MAIL_SESSION_H

#include "client/services/notifier/channels/mail_login.h"
#include "client/services/notifier/channels/mail_reply.h"
#include "client/services/notifier/channels/sender.h"

#define KZ_MAIL_NAME_SIZE 256 /* The size of an e-mail address or a host name. */

struct kz_mail_server {
    char name[2 * KZ_MAIL_NAME_SIZE]; /* The URL that the operator gave, for the log. */
    char url[8 * KZ_MAIL_NAME_SIZE];  /* libcurl sends the path as the client's name in EHLO. */
    char from[KZ_MAIL_NAME_SIZE];
    struct kz_mail_login login; /* Its name is empty if there is no login. */
    bool requires_tls;
};

struct kz_mail_outcome {
    enum kz_delivery_result result;
    /* The remaining members describe a failure. */
    enum kz_delivery_fault fault;
    enum kz_mail_stage stage;
    char reason[KZ_MAIL_REPLY_SIZE]; /* A line for the log. */
};

struct kz_mail_session;

/* Creates a session, which connects with its first e-mail. SERVER must outlive it. */
struct kz_mail_session *kz_mail_session_create(const struct kz_mail_server *server);
/* Frees SESSION, which must be disconnected. */
void kz_mail_session_destroy(struct kz_mail_session *session);

/* Sends the formatted e-mail TEXT to the address TO. If TEXT is NULL, the dialogue stops after the
 * recipient. After that, or after a failure, the session can only be disconnected. */
struct kz_mail_outcome kz_mail_session_send(struct kz_mail_session *session, const char *to,
                                            const char *text);
/* Sends QUIT and closes the connection. Nothing can be sent afterwards. */
void kz_mail_session_disconnect(struct kz_mail_session *session);

/* Makes the current and all later calls on SESSION return within a second. It is the only function
 * that another thread may call at the same time. */
void kz_mail_session_interrupt(struct kz_mail_session *session);

#endif
