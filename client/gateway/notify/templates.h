/* SPDX-License-Identifier: Apache-2.0 */
/* The texts of notifications. A stranger may read the start of a message on a locked screen, so the
 * start says only that there is news. No message names the kindergarten. It is shown only on the
 * application's page, which requires the family code. */
#ifndef KZ_NOTIFY_TEMPLATES_H
#define KZ_NOTIFY_TEMPLATES_H

#include "client/common/i18n/catalogue.h"
#include "client/gateway/notify/subscription.h"
#include "client/gateway/views/view.h"

#define KZ_NOTIFICATION_TEXT_SIZE 4096

struct kz_notification_text {
    const struct kz_subscription *to;
    char summary[256]; /* A single sentence, used as the e-mail subject and as the push text. */
    /* The path of the page that the message links to, for example /kk/n/97188. */
    char link[128];
    /* The URL that ends the subscription on a POST (RFC 8058). It is empty in a final notification
     * and in a request for confirmation. */
    char unsubscribe[KZ_NOTIFICATION_TEXT_SIZE];
    /* The text of an SMS, which is `summary` followed by a URL. */
    char short_text[KZ_NOTIFICATION_TEXT_SIZE];
    /* The body of an e-mail, with lines that end in a line feed. The details of the event come
     * last. */
    char long_text[KZ_NOTIFICATION_TEXT_SIZE];
};

/* Writes the texts of NOTIFICATION about APPLICATION for the subscription TO. CATALOGUE is the
 * message catalogue of the subscription's language. PORTAL is the portal's URL, without a trailing
 * slash. */
void kz_notification_text_write(const struct kz_subscription *to, enum kz_notification notification,
                                const struct kz_application_view *application,
                                const struct kz_catalogue *catalogue, const char *portal,
                                struct kz_notification_text *out_message);

#endif
