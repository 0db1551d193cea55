/* SPDX-License-Identifier: Apache-2.0 */
/* The validation of addresses, and the binary encoding of subscriptions. */
#include "client/gateway/notify/subscription.h"

#include "statemachine/base/allocator.h"

#include <stdlib.h>

/* The maximum length of an e-mail address. RFC 5321 allows 256 characters, of which two are the
 * angle brackets around the address. */
#define MAIL_MAX      254
#define LANGUAGES     3
#define IS_CONFIRMED  1
#define YEAR_NOTIFIED 2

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

size_t kz_subscription_encode(const struct kz_subscription *subscription,
                              uint8_t out[static KZ_SUBSCRIPTION_BYTES_MAX])
{
    struct kz_writer writer = kz_writer_init(out, KZ_SUBSCRIPTION_BYTES_MAX);
    unsigned flags = (subscription->is_confirmed ? IS_CONFIRMED : 0) |
                     (subscription->notified.years > 0 ? YEAR_NOTIFIED : 0);

    kz_write_u64(&writer, subscription->number);
    kz_write_u8(&writer, subscription->channel);
    if (subscription->channel == KZ_CHANNEL_NONE) return kz_writer_size(&writer);
    kz_write_u8(&writer, subscription->language);
    kz_write_u8(&writer, (uint8_t)flags);
    kz_write_u8(&writer, subscription->notification);
    kz_write_u8(&writer, subscription->outcome);
    kz_write_bytes(&writer, "\0\0", 3);
    kz_write_u64(&writer, subscription->application);
    kz_write_bytes(&writer, subscription->code_hash, KZ_ID_SIZE);
    kz_write_bytes(&writer, subscription->token, KZ_ID_SIZE);
    kz_write_u64(&writer, subscription->notified.turn);
    kz_write_u32(&writer, (uint32_t)subscription->notified.last_day);
    kz_write_u64(&writer, (uint64_t)subscription->sent_at);
    kz_write_u16(&writer, (uint16_t)strlen(subscription->address));
    kz_write_bytes(&writer, subscription->address, strlen(subscription->address));
    if (subscription->channel == KZ_CHANNEL_PUSH) {
        kz_write_bytes(&writer, subscription->push_key, KZ_POINT_SIZE);
        kz_write_bytes(&writer, subscription->push_secret, KZ_PUSH_SECRET_SIZE);
    }
    return kz_writer_size(&writer);
}

static void copy(struct kz_reader *reader, void *out, size_t size)
{
    const uint8_t *bytes = kz_read_bytes(reader, size);
    if (bytes != NULL) memcpy(out, bytes, size);
}

bool kz_subscription_decode(const uint8_t *bytes, size_t size,
                            struct kz_subscription *out_subscription)
{
    struct kz_reader reader = kz_reader_init(bytes, size);
    struct kz_subscription subscription = {.number = kz_read_u64(&reader),
                                           .channel = kz_read_u8(&reader)};

    if (subscription.channel == KZ_CHANNEL_NONE) {
        if (kz_reader_done(&reader)) *out_subscription = subscription;
        return kz_reader_done(&reader);
    }
    subscription.language = kz_read_u8(&reader);
    unsigned flags = kz_read_u8(&reader);
    subscription.is_confirmed = (flags & IS_CONFIRMED) != 0;
    subscription.notified.years = (flags & YEAR_NOTIFIED) != 0;
    subscription.notification = kz_read_u8(&reader);
    subscription.outcome = kz_read_u8(&reader);
    unsigned zero = kz_read_u8(&reader) | kz_read_u16(&reader);
    subscription.application = kz_read_u64(&reader);
    copy(&reader, subscription.code_hash, KZ_ID_SIZE);
    copy(&reader, subscription.token, KZ_ID_SIZE);
    subscription.notified.turn = kz_read_u64(&reader);
    subscription.notified.last_day = (int32_t)kz_read_u32(&reader);
    subscription.sent_at = (int64_t)kz_read_u64(&reader);
    size_t text_size = kz_read_u16(&reader);
    const uint8_t *text = kz_read_bytes(&reader, text_size);
    if (subscription.channel == KZ_CHANNEL_PUSH) {
        copy(&reader, subscription.push_key, KZ_POINT_SIZE);
        copy(&reader, subscription.push_secret, KZ_PUSH_SECRET_SIZE);
    }
    if (!kz_reader_done(&reader) || subscription.application == 0 ||
        subscription.channel >= KZ_CHANNEL_END || subscription.language >= LANGUAGES ||
        flags > (IS_CONFIRMED | YEAR_NOTIFIED) ||
        subscription.notification > KZ_NOTIFICATION_CONFIRM ||
        subscription.outcome >= KZ_OUTCOME_END || zero != 0 ||
        text_size > KZ_SUBSCRIPTION_TEXT_MAX || memchr(text, '\0', text_size) != NULL)
        return false;
    subscription.address = kz_allocator_system.allocate(NULL, text_size + 1);
    memcpy(subscription.address, text, text_size);
    *out_subscription = subscription;
    return true;
}
