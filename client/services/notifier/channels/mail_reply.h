/* SPDX-License-Identifier: Apache-2.0 */
/* Interprets a mail server's replies, which are untrusted text. It performs no I/O. */
#ifndef KZ_NOTIFIER_CHANNELS_MAIL_REPLY_H
#define KZ_NOTIFIER_CHANNELS_MAIL_REPLY_H

#include "client/services/notifier/channels/sender.h"

#include <stddef.h>

#define KZ_MAIL_REPLY_SIZE 1024

/* The parts of an SMTP dialogue, in their order. */
enum kz_mail_stage {
    KZ_MAIL_GREETING,
    KZ_MAIL_LOGIN,
    KZ_MAIL_SENDER,
    KZ_MAIL_RECIPIENT,
    KZ_MAIL_MESSAGE
};

/* One reply, with its lines joined by spaces. A zeroed struct is an empty reply. */
struct kz_mail_reply {
    char text[KZ_MAIL_REPLY_SIZE]; /* Printable ASCII. It may contain the recipient's address. */
    bool is_truncated;
};

/* Appends the SIZE bytes of LINE. If they do not fit, the reply ends after a whole word. */
void kz_mail_reply_append(struct kz_mail_reply *reply, const char *line, size_t size);

/* Returns true if REPLY, which answered RCPT or the message, says clearly that the address TO does
 * not exist. Servers also report faults of the sender FROM at that point, with the same codes. */
bool kz_mail_reply_is_unknown_recipient(const struct kz_mail_reply *reply, const char *from,
                                        const char *to);

/* Returns the cause of a failure at STAGE of an e-mail to TO. REPLY may be empty. */
enum kz_delivery_fault kz_mail_reply_fault(const struct kz_mail_reply *reply,
                                           enum kz_mail_stage stage, const char *to);

/* Writes REPLY for the log. Each address, and each mention of the part of TO before its "@", is
 * replaced by an asterisk. */
void kz_mail_reply_redact(const struct kz_mail_reply *reply, const char *to,
                          char out[static KZ_MAIL_REPLY_SIZE]);

#endif
