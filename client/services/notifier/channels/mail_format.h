/* SPDX-License-Identifier: Apache-2.0 */
/* Formats an e-mail (RFC 5322 and MIME). It performs no I/O. */
#ifndef KZ_NOTIFIER_CHANNELS_MAIL_FORMAT_H
#define KZ_NOTIFIER_CHANNELS_MAIL_FORMAT_H

#include <stdint.h>

struct kz_mail_content {
    const char *to;
    const char *subject; /* It is not empty. */
    const char *text;
    const char *unsubscribe; /* The URL for List-Unsubscribe, or "". */
};

/* Formats MESSAGE from the address FROM, dated NOW_S in seconds since 1970. ID must be unique for
 * each message. Returns a string that the caller must free. */
char *kz_mail_format(const struct kz_mail_content *message, const char *from, int64_t now_s,
                     const char *id);

#endif
