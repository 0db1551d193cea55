/* SPDX-License-Identifier: Apache-2.0 */
/* Identifies the recipient behind an address, and refuses those that cannot be a family. An SMS
 * provider may ignore everything but digits, so the digits of a name count as a number too. */
#include "client/services/notifier/content/recipient.h"

#include "statemachine/base/assert.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define NUMBER_DIGITS_MIN 8 /* A shorter number is a short code. */
/* Without a plus, fewer digits are more likely an account in a messenger than a number. */
#define UNMARKED_DIGITS_MIN 11
/* The end of a number, which is the same with every dialling prefix. */
#define SUBSCRIBER_DIGITS 9

static const char *const refused_prefixes[] = {
    /* Calling codes of no country: global services, satellites and international networks. */
    "800", "808", "87", "881", "882", "883", "888", "979", "991", "999",
    /* The prefix for calls abroad from Kazakhstan, which could hide any of the others. */
    "810",
    /* The freephone, premium-rate and satellite ranges under +7. */
    "780", "7954",
    /* Premium-rate ranges of North America, France, the United Kingdom, Germany and Turkey. */
    "1900", "3389", "449", "49900", "90900"};

/* Each pair is a mail domain and the domain whose mailboxes it shares. */
static const char *const domain_aliases[][2] = {
    {"googlemail.com", "gmail.com"}, {"ya.ru", "yandex.ru"},      {"yandex.kz", "yandex.ru"},
    {"yandex.by", "yandex.ru"},      {"yandex.com", "yandex.ru"}, {"me.com", "icloud.com"},
    {"mac.com", "icloud.com"},
};

/* Appends those of the SIZE characters at TEXT that IS_KEPT accepts to KEY, in lower case, as far
 * as they fit. Returns the new length of KEY. */
static size_t append(char key[static KZ_RECIPIENT_KEY_SIZE], const char *text, size_t size,
                     int (*is_kept)(int))
{
    size_t length = strlen(key);

    for (size_t i = 0; i < size && length < KZ_RECIPIENT_KEY_SIZE - 1; i++)
        if (is_kept((unsigned char)text[i])) key[length++] = (char)tolower((unsigned char)text[i]);
    key[length] = '\0';
    return length;
}

static const char *main_domain(const char *domain)
{
    for (size_t i = 0; i < sizeof domain_aliases / sizeof domain_aliases[0]; i++)
        if (strcasecmp(domain, domain_aliases[i][0]) == 0) return domain_aliases[i][1];
    return domain;
}

void kz_recipient_key(enum kz_channel channel, const char *address,
                      char out_key[static KZ_RECIPIENT_KEY_SIZE])
{
    char digits[KZ_RECIPIENT_KEY_SIZE] = "";
    size_t count = append(digits, address, strlen(address), isdigit);
    const char *at = strchr(address, '@');

    KZ_ASSERT(channel == KZ_CHANNEL_MAIL || channel == KZ_CHANNEL_PROGRAM);
    out_key[0] = '\0';
    if (channel == KZ_CHANNEL_PROGRAM && count >= SUBSCRIBER_DIGITS) {
        (void)append(out_key, digits + count - SUBSCRIBER_DIGITS, SUBSCRIBER_DIGITS, isdigit);
    } else if (at == NULL || at == address) {
        (void)append(out_key, address, strlen(address), isalnum);
    } else {
        const char *domain = main_domain(at + 1);
        (void)append(out_key, address, strcspn(address, "+@"), isalnum);
        (void)append(out_key, at, 1, isgraph);
        (void)append(out_key, domain, strlen(domain), isgraph);
    }
}

static bool is_in_refused_range(const char *digits)
{
    digits += strspn(digits, "0");
    /* "8 7…" with eleven digits is the national form of a number of Kazakhstan. */
    if (strlen(digits) == 11 && strncmp(digits, "87", 2) == 0) return false;
    for (size_t i = 0; i < sizeof refused_prefixes / sizeof refused_prefixes[0]; i++)
        if (strncmp(digits, refused_prefixes[i], strlen(refused_prefixes[i])) == 0) return true;
    return false;
}

const char *kz_recipient_refusal(const char *address)
{
    char digits[KZ_RECIPIENT_KEY_SIZE] = "";
    char letters[KZ_RECIPIENT_KEY_SIZE] = "";
    size_t count = append(digits, address, strlen(address), isdigit);
    bool is_name = append(letters, address, strlen(address), isalpha) > 0;

    /* The program may remove the mark of a name or a number before it passes the rest on. */
    if (address[strspn(address, "@+")] == '-') return "address: must not begin with a hyphen";
    if (!is_name && count < NUMBER_DIGITS_MIN)
        return "address: must be a complete telephone number, not a short code";
    if (count >= (strchr(address, '+') != NULL ? NUMBER_DIGITS_MIN : UNMARKED_DIGITS_MIN) &&
        is_in_refused_range(digits))
        return "address: must be an ordinary telephone number, not a premium-rate, satellite or "
               "service number";
    return NULL;
}
