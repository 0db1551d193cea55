/* SPDX-License-Identifier: Apache-2.0 */
/* Interprets a mail server's replies, which are untrusted text. It performs no I/O. */
#ifndef KZ_NOTIFIER_CHANNELS_MAIL_REPLY_H
#define KZ_NOTIFIER_CHANNELS_MAIL_REPLY_H

#include <stdbool.h>
#include <stddef.h>

#define KZ_MAIL_REPLY_SIZE 1024

/* One reply, with its lines joined by spaces. A zeroed struct is an empty reply. */
struct kz_mail_reply {
    char text[KZ_MAIL_REPLY_SIZE]; /* Printable ASCII. It may contain the recipient's address. */
    bool is_truncated;
};

/* Appends the SIZE bytes of LINE. If they do not fit, the reply ends after a whole word. */
void kz_mail_reply_append(struct kz_mail_reply *reply, const char *line, size_t size);

/* Returns true if REPLY, which answered the command RCPT, says clearly that the address TO does not
 * exist. Servers also report faults of the sender FROM at that point, with the same codes. */
bool kz_mail_reply_is_unknown_recipient(const struct kz_mail_reply *reply, const char *from,
                                        const char *to);

/* Writes REPLY for the log. Each address, and each mention of the part of TO before its "@", is
 * replaced by an asterisk. */
void kz_mail_reply_redact(const struct kz_mail_reply *reply, const char *to,
                          char out[static KZ_MAIL_REPLY_SIZE]);

#endif
