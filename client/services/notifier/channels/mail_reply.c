/* SPDX-License-Identifier: Apache-2.0 */
/* Classifies and redacts SMTP replies. A notification to an unknown recipient is never sent again,
 * so every doubtful reply counts as a refusal for another reason. */
#include "client/services/notifier/channels/mail_reply.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define CODE_SIZE    4 /* The three digits of a reply, and the space or hyphen after them. */

/* The enhanced status codes of a bad mailbox, domain or syntax, of a mailbox that has moved (RFC
 * 3463), and of a domain that receives no mail (RFC 7505). */
static const char *const unknown_codes[] = {"5.1.1", "5.1.2", "5.1.3", "5.1.6", "5.1.10"};
/* What servers without enhanced status codes say instead. The first phrase is Exim's. */
static const char *const unknown_phrases[] = {
    "unrouteable address", "unknown user",      "user unknown",
    "no such user",        "user not found",    "no such mailbox",
    "mailbox not found",   "unknown recipient", "no such recipient",
};
/* Words that point to another cause, whatever the code is. */
static const char *const other_causes[] = {
    "sender",    "mail from",    "helo",         "client host",     "authenticat", "relaying",
    "relay not", "relay access", "relay denied", "quota",           "full",        "spam",
    "policy",    "blocked",      "greylist",     "try again later",
};
/* A provider's daily limit is named by a phrase from each of these two lists. */
static const char *const day_phrases[] = {"daily",    "per day", " a day",
                                          "24 hours", "5.4.5",   "submissionquota"};
static const char *const limit_phrases[] = {"limit", "quota", "too many"};
/* Phrases about the recipient's domain. */
static const char *const destination_phrases[] = {"destination", "recipient domain",
                                                  "to this domain", "to domain"};
/* Phrases about one recipient. The last ones introduce a quotation of the recipient's server. */
static const char *const recipient_phrases[] = {
    "the recipient",   "this recipient", "receiv",  "greylist",           "mailbox full",
    "mailbox is full", "said:",          "callout", "unverified address", "undeliverable address"};

void kz_mail_reply_append(struct kz_mail_reply *reply, const char *line, size_t size)
{
    size_t used = strlen(reply->text);

    for (size_t i = 0; i < size && !reply->is_truncated; i++) {
        unsigned char byte = (unsigned char)line[i];
        bool needs_space = used > 0 && reply->text[used - 1] != ' ';
        if (used + 2 >= sizeof reply->text) {
            reply->is_truncated = true;
            while (used > 0 && reply->text[used - 1] != ' ')
                used--;
        } else if (byte <= ' ') {
            if (needs_space) reply->text[used++] = ' ';
        } else {
            if (i == 0 && needs_space) reply->text[used++] = ' ';
            reply->text[used++] = (char)(byte > '~' ? '?' : byte);
        }
    }
    if (used > 0 && reply->text[used - 1] == ' ') used--;
    reply->text[used] = '\0';
}

/* Returns true if the SIZE characters of TEXT contain the NAME_SIZE characters of NAME, in any
 * case, and not as a part of a longer run of letters and digits. */
static bool mentions(const char *text, size_t size, const char *name, size_t name_size)
{
    for (size_t i = 0; name_size > 0 && i + name_size <= size; i++)
        if (strncasecmp(text + i, name, name_size) == 0 &&
            (i == 0 || !isalnum((unsigned char)text[i - 1])) &&
            (i + name_size == size || !isalnum((unsigned char)text[i + name_size])))
            return true;
    return false;
}

/* Copies TEXT to OUT, with an asterisk for each word that has an "@" or that mentions NAME. */
static void hide_words(const char *text, const char *name, size_t name_size, char *out)
{
    while (*text != '\0') {
        size_t size = strcspn(text, " <>()[]:;,");
        if (size == 0) {
            *out++ = *text++;
        } else if (memchr(text, '@', size) != NULL || mentions(text, size, name, name_size)) {
            *out++ = '*';
        } else {
            out = mempcpy(out, text, size);
        }
        text += size;
    }
    *out = '\0';
}

static bool contains_any(const char *text, const char *const *phrases, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (strcasestr(text, phrases[i]) != NULL) return true;
    return false;
}

bool kz_mail_reply_is_unknown_recipient(const struct kz_mail_reply *reply, const char *from,
                                        const char *to)
{
    char text[KZ_MAIL_REPLY_SIZE];

    /* The family chose its address, so the words in it must not count. */
    hide_words(reply->text, "", 0, text);
    if (reply->is_truncated || text[0] != '5' || strlen(text) <= CODE_SIZE ||
        contains_any(text, other_causes, COUNT(other_causes)))
        return false;
    if (strcasecmp(from, to) != 0 && mentions(reply->text, strlen(reply->text), from, strlen(from)))
        return false;
    const char *status = text + CODE_SIZE;
    size_t size = strspn(status, "0123456789.");
    if (size == 0 || strncmp(status, "5.0.0 ", 6) == 0)
        return contains_any(text, unknown_phrases, COUNT(unknown_phrases));
    /* Yandex uses the status of a policy, with which "unknown user" could also mean the login. */
    if (strncmp(status, "5.7.1 ", 6) == 0) return strcasestr(text, "no such user") != NULL;
    for (size_t i = 0; i < COUNT(unknown_codes); i++)
        if (strlen(unknown_codes[i]) == size && memcmp(status, unknown_codes[i], size) == 0)
            return true;
    return false;
}

enum kz_delivery_fault kz_mail_reply_fault(const struct kz_mail_reply *reply,
                                           enum kz_mail_stage stage, const char *to)
{
    char redacted[KZ_MAIL_REPLY_SIZE] = "";
    char text[KZ_MAIL_REPLY_SIZE];
    const char *domain = to + strcspn(to, "@");

    /* No part of the family's address may be mistaken for the server's words. */
    domain += *domain == '@';
    kz_mail_reply_redact(reply, to, redacted);
    hide_words(redacted, domain, strlen(domain), text);
    bool is_refusal = (text[0] == '4' || text[0] == '5') && strlen(text) > CODE_SIZE;
    bool is_daily_limit = is_refusal && contains_any(text, day_phrases, COUNT(day_phrases)) &&
                          contains_any(text, limit_phrases, COUNT(limit_phrases));
    if (stage == KZ_MAIL_LOGIN && reply->text[0] == '5' && !is_daily_limit) return KZ_FAULT_LOGIN;
    if (stage < KZ_MAIL_RECIPIENT) return is_daily_limit ? KZ_FAULT_DAILY_LIMIT : KZ_FAULT_SERVICE;
    if (!is_refusal) return KZ_FAULT_UNCLEAR;
    /* The status X.2.X describes a mailbox (RFC 3463). After the message, Exchange means the
     * sender's. X.1.2 is a domain that was not found. */
    const char *subject = text + CODE_SIZE + 1;
    if (contains_any(text, recipient_phrases, COUNT(recipient_phrases)) ||
        strncmp(subject, ".1.2 ", 5) == 0 ||
        (strncmp(subject, ".2.", 3) == 0 && strcasestr(text, "submission") == NULL))
        return KZ_FAULT_RECIPIENT;
    /* A limit on the mail to one domain must not block the mail to all others. */
    bool names_destination = strcmp(text, redacted) != 0 ||
                             contains_any(text, destination_phrases, COUNT(destination_phrases));
    return is_daily_limit && !names_destination ? KZ_FAULT_DAILY_LIMIT : KZ_FAULT_UNCLEAR;
}

void kz_mail_reply_redact(const struct kz_mail_reply *reply, const char *to,
                          char out[static KZ_MAIL_REPLY_SIZE])
{
    hide_words(reply->text, to, strcspn(to, "@"), out);
}
