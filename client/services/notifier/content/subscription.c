/* SPDX-License-Identifier: Apache-2.0 */
/* The validation of addresses. */
#include "client/services/notifier/content/subscription.h"

/* The maximum length of an e-mail address. RFC 5321 allows 256 characters, of which two are the
 * angle brackets around the address. */
#define MAIL_MAX 254

static bool has_only(const char *text, size_t size, const char *others)
{
    for (size_t i = 0; i < size; i++) {
        char c = text[i];
        bool is_plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
        if (!is_plain && (c == '\0' || strchr(others, c) == NULL)) return false;
    }
    return true;
}

/* Returns true if the SIZE bytes at TEXT are not empty and have no leading, trailing or consecutive
 * dots. */
static bool has_valid_dots(const char *text, size_t size)
{
    for (size_t i = 0; i < size; i++)
        if (text[i] == '.' && (i == 0 || i + 1 == size || text[i + 1] == '.')) return false;
    return size > 0;
}

static bool is_mail(const char *text)
{
    const char *at = strchr(text, '@');

    if (at == NULL || strlen(text) > MAIL_MAX) return false;
    size_t user = (size_t)(at - text);
    size_t host = strlen(at + 1);
    return user <= 64 && has_only(text, user, "!#$%&'*+-/=?^_`{|}~.") &&
           has_valid_dots(text, user) && text[0] != '-' && has_only(at + 1, host, "-.") &&
           has_valid_dots(at + 1, host) && strchr(at, '.') != NULL;
}

bool kz_subscription_address_is_valid(enum kz_channel channel, const char *text)
{
    size_t size = strlen(text);

    if (channel == KZ_CHANNEL_MAIL) return is_mail(text);
    return channel == KZ_CHANNEL_PROGRAM && size >= 3 && size <= 64 &&
           has_only(text, size, "+@_.-");
}

const char *kz_channel_name(enum kz_channel channel)
{
    static const char *const names[KZ_CHANNEL_END] = {NULL, "program", "mail", "push"};
    return names[channel];
}
