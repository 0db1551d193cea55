/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/notify/subscription.h"

#include "statemachine/base/allocator.h"

#include <stdlib.h>

#define MAIL_MAX     254 /* RFC 5321, with the brackets of a path */
#define LANGUAGES    3
#define IS_CONFIRMED 1
#define KNOWS_YEAR   2

static bool has_only(const char *text, size_t size, const char *others)
{
    for (size_t i = 0; i < size; i++) {
        char c = text[i];
        bool is_plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
        if (!is_plain && (c == '\0' || strchr(others, c) == NULL)) return false;
    }
    return true;
}

/* Returns: whether no dot stands at an end of the SIZE bytes at TEXT, or beside another one. */
static bool has_right_dots(const char *text, size_t size)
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
           has_right_dots(text, user) && text[0] != '-' && has_only(at + 1, host, "-.") &&
           has_right_dots(at + 1, host) && strchr(at, '.') != NULL;
}

bool kz_subscription_is_right(enum kz_way way, const char *text)
{
    size_t size = strlen(text);

    if (way == KZ_WAY_MAIL) return is_mail(text);
    return way == KZ_WAY_PROGRAM && size >= 3 && size <= 64 && has_only(text, size, "+@_.-");
}

size_t kz_subscription_encode(const struct kz_subscription *address,
                              uint8_t out[static KZ_SUBSCRIPTION_BYTES_MAX])
{
    struct kz_writer writer = kz_writer_init(out, KZ_SUBSCRIPTION_BYTES_MAX);
    unsigned flags =
        (address->is_confirmed ? IS_CONFIRMED : 0) | (address->known.year ? KNOWS_YEAR : 0);

    kz_write_u64(&writer, address->number);
    kz_write_u8(&writer, address->way);
    if (address->way == KZ_WAY_NONE) return kz_writer_size(&writer);
    kz_write_u8(&writer, address->language);
    kz_write_u8(&writer, (uint8_t)flags);
    kz_write_u8(&writer, address->news);
    kz_write_u8(&writer, address->outcome);
    kz_write_bytes(&writer, "\0\0", 3);
    kz_write_u64(&writer, address->application);
    kz_write_bytes(&writer, address->code, KZ_ID_SIZE);
    kz_write_bytes(&writer, address->token, KZ_ID_SIZE);
    kz_write_u64(&writer, address->known.turn);
    kz_write_u32(&writer, (uint32_t)address->known.last_day);
    kz_write_u64(&writer, (uint64_t)address->told_at);
    kz_write_u16(&writer, (uint16_t)strlen(address->text));
    kz_write_bytes(&writer, address->text, strlen(address->text));
    if (address->way == KZ_WAY_PUSH) {
        kz_write_bytes(&writer, address->push_key, KZ_POINT_SIZE);
        kz_write_bytes(&writer, address->push_secret, KZ_PUSH_SECRET_SIZE);
    }
    return kz_writer_size(&writer);
}

static void copy(struct kz_reader *reader, void *out, size_t size)
{
    const uint8_t *bytes = kz_read_bytes(reader, size);
    if (bytes != NULL) memcpy(out, bytes, size);
}

bool kz_subscription_decode(const uint8_t *bytes, size_t size, struct kz_subscription *out_address)
{
    struct kz_reader reader = kz_reader_init(bytes, size);
    struct kz_subscription address = {.number = kz_read_u64(&reader), .way = kz_read_u8(&reader)};

    if (address.way == KZ_WAY_NONE) {
        if (kz_reader_done(&reader)) *out_address = address;
        return kz_reader_done(&reader);
    }
    address.language = kz_read_u8(&reader);
    unsigned flags = kz_read_u8(&reader);
    address.is_confirmed = (flags & IS_CONFIRMED) != 0;
    address.known.year = (flags & KNOWS_YEAR) != 0;
    address.news = kz_read_u8(&reader);
    address.outcome = kz_read_u8(&reader);
    unsigned zero = kz_read_u8(&reader) | kz_read_u16(&reader);
    address.application = kz_read_u64(&reader);
    copy(&reader, address.code, KZ_ID_SIZE);
    copy(&reader, address.token, KZ_ID_SIZE);
    address.known.turn = kz_read_u64(&reader);
    address.known.last_day = (int32_t)kz_read_u32(&reader);
    address.told_at = (int64_t)kz_read_u64(&reader);
    size_t text_size = kz_read_u16(&reader);
    const uint8_t *text = kz_read_bytes(&reader, text_size);
    if (address.way == KZ_WAY_PUSH) {
        copy(&reader, address.push_key, KZ_POINT_SIZE);
        copy(&reader, address.push_secret, KZ_PUSH_SECRET_SIZE);
    }
    if (!kz_reader_done(&reader) || address.application == 0 || address.way >= KZ_WAY_END ||
        address.language >= LANGUAGES || flags > (IS_CONFIRMED | KNOWS_YEAR) ||
        address.news >= KZ_NOTIFICATION_END || address.outcome >= KZ_OUTCOME_END || zero != 0 ||
        text_size > KZ_SUBSCRIPTION_TEXT_MAX || memchr(text, '\0', text_size) != NULL)
        return false;
    address.text = kz_allocator_system.allocate(NULL, text_size + 1);
    memcpy(address.text, text, text_size);
    *out_address = address;
    return true;
}
