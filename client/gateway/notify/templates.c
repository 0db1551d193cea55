/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the texts of notifications from the message catalogue. */
#include "client/gateway/notify/templates.h"

#include "client/gateway/views/date_text.h"
#include "statemachine/base/hex.h"

#include <inttypes.h>
#include <stdio.h>

#define TEXT_SIZE 1024

static const char *const languages[] = {"kk", "ru", "en"};

/* Describes what happened to APPLICATION, with the same text as the application's page. */
static void describe_event(enum kz_notification notification,
                           const struct kz_application_view *application,
                           const struct kz_catalogue *catalogue, char out[static TEXT_SIZE])
{
    char date[KZ_LONG_DATE_SIZE];
    char number[16];
    const struct kz_placeholder fillings[] = {{"date", date}, {"n", number}};
    size_t size = 0;

    kz_long_date_text(catalogue, application->last_day, date);
    (void)snprintf(number, sizeof number, "%" PRIu32, application->position);
    if (notification == KZ_NOTIFICATION_YEAR) {
        kz_catalogue_format(catalogue, "message", "year", fillings, 2, out, TEXT_SIZE);
        return;
    }
    if (notification == KZ_NOTIFICATION_LAST_DAY) {
        kz_catalogue_format(catalogue, "message", "last_day", NULL, 0, out, TEXT_SIZE - 1);
        size = strlen(out);
        out[size++] = ' ';
    }
    const char *state = notification == KZ_NOTIFICATION_OWED
                            ? "owed"
                            : kz_enum_name(&kz_application_state_names, application->state);
    kz_catalogue_format(catalogue, "state", state, fillings, 2, out + size, TEXT_SIZE - size);
}

void kz_notification_text_write(const struct kz_subscription *to, enum kz_notification notification,
                                const struct kz_application_view *application,
                                const struct kz_catalogue *catalogue, const char *portal,
                                struct kz_notification_text *out_message)
{
    struct kz_notification_text *message = out_message;
    bool is_confirmation = notification == KZ_NOTIFICATION_CONFIRM;
    const char *language = languages[to->language];
    char token[2 * KZ_ID_SIZE + 1];
    char why[TEXT_SIZE];
    char what[TEXT_SIZE];

    message->to = to;
    kz_catalogue_format(catalogue, "message", is_confirmation ? "confirm" : "news", NULL, 0,
                        message->summary, sizeof message->summary);
    kz_catalogue_format(catalogue, "message", is_confirmation ? "stranger" : "why", NULL, 0, why,
                        sizeof why);
    int size =
        snprintf(message->link, sizeof message->link, "/%s/n/%" PRIu64, language, to->application);
    if (is_confirmation) {
        (void)snprintf(message->link + size, sizeof message->link - (size_t)size, "#confirm=%s",
                       kz_hex_write(to->token, KZ_ID_SIZE, token));
        (void)snprintf(message->short_text, sizeof message->short_text, "%s %s%s", message->summary,
                       portal, message->link);
        (void)snprintf(message->long_text, sizeof message->long_text, "%s\n\n%s%s\n\n%s\n",
                       message->summary, portal, message->link, why);
        return;
    }
    describe_event(notification, application, catalogue, what);
    (void)snprintf(message->short_text, sizeof message->short_text, "%s %s/%s/", message->summary,
                   portal, language);
    (void)snprintf(message->long_text, sizeof message->long_text, "%s\n\n%s\n%s%s\n\n%s\n",
                   message->summary, why, portal, message->link, what);
}
