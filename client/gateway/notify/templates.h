/* SPDX-License-Identifier: Apache-2.0 */
/* The words of a message. A stranger may read the beginning on a locked screen: there it says only
 * that there is news. Which kindergarten it is stands nowhere but on the page, behind the code. */
#ifndef KZ_NOTIFY_TEMPLATES_H
#define KZ_NOTIFY_TEMPLATES_H

#include "client/common/i18n/catalogue.h"
#include "client/gateway/notify/subscription.h"

#define KZ_NOTIFICATION_TEXT_SIZE 4096

struct kz_notification_text {
    const struct kz_subscription *to;
    char notice[256]; /* one sentence */
    char link[128];   /* what it leads to, without the portal's address: /kk/n/97188 */
    char short_text[KZ_NOTIFICATION_TEXT_SIZE]; /* the sentence and an address: an SMS */
    char
        long_text[KZ_NOTIFICATION_TEXT_SIZE]; /* lines that end with \n; what happened comes last */
};

/* Writes the letter that tells NEWS of APPLICATION to the address TO, by the CATALOGUE of its
 * language. PORTAL is the portal's address, without a slash at its end. */
void kz_notification_text_write(const struct kz_subscription *to, enum kz_notification news,
                                const struct kz_application_view *application,
                                const struct kz_catalogue *catalogue, const char *portal,
                                struct kz_notification_text *out_letter);

#endif
