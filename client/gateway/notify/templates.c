/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/notify/templates.h"

#include "client/gateway/views/date_text.h"
#include "statemachine/base/hex.h"

#include <inttypes.h>
#include <stdio.h>

#define SENTENCES_SIZE 1024

static const char *const languages[] = {"kk", "ru", "en"};

/* Writes what happened to APPLICATION, as its page says it. */
static void say_news(enum kz_notification news, const struct kz_application_view *application,
                     const struct kz_catalogue *catalogue, char out[static SENTENCES_SIZE])
{
    char date[KZ_LONG_DATE_SIZE];
    char number[16];
    const struct kz_filling fillings[] = {{"date", date}, {"n", number}};
    size_t size = 0;

    kz_long_date_text(catalogue, application->last_day, date);
    (void)snprintf(number, sizeof number, "%" PRIu32, application->position);
    if (news == KZ_NOTIFICATION_YEAR) {
        kz_catalogue_say(catalogue, "message", "year", fillings, 2, out, SENTENCES_SIZE);
        return;
    }
    if (news == KZ_NOTIFICATION_LAST_DAY) {
        kz_catalogue_say(catalogue, "message", "last_day", NULL, 0, out, SENTENCES_SIZE - 1);
        size = strlen(out);
        out[size++] = ' ';
    }
    const char *state = news == KZ_NOTIFICATION_OWED
                            ? "owed"
                            : kz_enum_name(&kz_application_state_words, application->state);
    kz_catalogue_say(catalogue, "state", state, fillings, 2, out + size, SENTENCES_SIZE - size);
}

void kz_notification_text_write(const struct kz_subscription *to, enum kz_notification news,
                                const struct kz_application_view *application,
                                const struct kz_catalogue *catalogue, const char *portal,
                                struct kz_notification_text *out_letter)
{
    struct kz_notification_text *letter = out_letter;
    bool is_question = news == KZ_NOTIFICATION_CONFIRM;
    const char *language = languages[to->language];
    char token[2 * KZ_ID_SIZE + 1];
    char why[SENTENCES_SIZE];
    char what[SENTENCES_SIZE];

    letter->to = to;
    kz_catalogue_say(catalogue, "message", is_question ? "confirm" : "news", NULL, 0,
                     letter->notice, sizeof letter->notice);
    kz_catalogue_say(catalogue, "message", is_question ? "stranger" : "why", NULL, 0, why,
                     sizeof why);
    int size =
        snprintf(letter->link, sizeof letter->link, "/%s/n/%" PRIu64, language, to->application);
    if (is_question) {
        (void)snprintf(letter->link + size, sizeof letter->link - (size_t)size, "#confirm=%s",
                       kz_hex_write(to->token, KZ_ID_SIZE, token));
        (void)snprintf(letter->short_text, sizeof letter->short_text, "%s %s%s", letter->notice,
                       portal, letter->link);
        (void)snprintf(letter->long_text, sizeof letter->long_text, "%s\n\n%s%s\n\n%s\n",
                       letter->notice, portal, letter->link, why);
        return;
    }
    say_news(news, application, catalogue, what);
    (void)snprintf(letter->short_text, sizeof letter->short_text, "%s %s/%s/", letter->notice,
                   portal, language);
    (void)snprintf(letter->long_text, sizeof letter->long_text, "%s\n\n%s\n%s%s\n\n%s\n",
                   letter->notice, why, portal, letter->link, what);
}
