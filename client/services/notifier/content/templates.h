/* SPDX-License-Identifier: Apache-2.0 */
/* The texts of notifications. Each says what happened, what to do and by when, and links to the
 * application's page. Only an e-mail names a kindergarten, because a stranger can read a text
 * message or a push message on a locked screen. */
#ifndef KZ_NOTIFIER_CONTENT_TEMPLATES_H
#define KZ_NOTIFIER_CONTENT_TEMPLATES_H

#include "client/common/i18n/catalogue.h"
#include "client/services/notifier/content/due_notification.h"
#include "client/services/notifier/content/subscription.h"
#include "client/services/shared/details/directory.h"

#define KZ_NOTIFICATION_TEXT_SIZE 8192

struct kz_notification_text {
    const struct kz_subscription *to;
    char summary[KZ_NOTIFICATION_TEXT_SIZE]; /* The subject of an e-mail, or the text of a push
                                                message. */
    /* The path of the page that the message links to, for example /kk/n/97188. */
    char link[128];
    /* The URL that ends the subscription on a POST (RFC 8058). It is empty in a final notification
     * and in a request for confirmation. */
    char unsubscribe[KZ_NOTIFICATION_TEXT_SIZE];
    char short_text[KZ_NOTIFICATION_TEXT_SIZE]; /* A text message: one sentence and a link. */
    /* The body of an e-mail, with lines that end in a line feed. The first line has the news. */
    char long_text[KZ_NOTIFICATION_TEXT_SIZE];
};

/* Writes the texts of NOTIFICATION about SITUATION for the subscription TO. DIRECTORY supplies the
 * kindergarten's address and language. CATALOGUE is the message catalogue of the subscription's
 * language. PORTAL is the portal's URL, without a trailing slash. */
void kz_notification_text_write(const struct kz_subscription *to, enum kz_notification notification,
                                const struct kz_situation *situation,
                                struct kz_details_directory *directory,
                                const struct kz_catalogue *catalogue, const char *portal,
                                struct kz_notification_text *out_message);

#endif
