/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes version 1 of the subscription store, and finds the next valid record after damage. */
#include "client/services/notifier/store/store_v1.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#define RECORD_HEADER_SIZE 12
#define RECORD_SIZE_MIN    9
#define RECORD_SIZE_MAX    (78 + KZ_SUBSCRIPTION_TEXT_MAX + KZ_POINT_SIZE + KZ_PUSH_SECRET_SIZE)
#define SECTOR_SIZE        512
#define IS_CONFIRMED       1
#define YEAR_NOTIFIED      2

bool kz_store_v1_has_header(const uint8_t *bytes, size_t size)
{
    return size >= KZ_STORE_V1_HEADER_SIZE && memcmp(bytes, "messages", 8) == 0 &&
           kz_get_u32(bytes + 8) == 1;
}

/* Decodes a subscription. Its `address` must point to room for the longest address. */
static bool decode(const uint8_t *bytes, size_t size, struct kz_subscription *subscription)
{
    struct kz_reader reader = kz_reader_init(bytes, size);

    subscription->number = kz_read_u64(&reader);
    subscription->channel = kz_read_u8(&reader);
    if (subscription->channel == KZ_CHANNEL_NONE) return kz_reader_done(&reader);
    subscription->language = kz_read_u8(&reader);
    unsigned flags = kz_read_u8(&reader);
    subscription->is_confirmed = (flags & IS_CONFIRMED) != 0;
    subscription->notified.years = (flags & YEAR_NOTIFIED) != 0;
    subscription->notification = kz_read_u8(&reader);
    subscription->outcome = kz_read_u8(&reader);
    unsigned zero = kz_read_u8(&reader) | kz_read_u16(&reader);
    subscription->application = kz_read_u64(&reader);
    kz_read_array(&reader, subscription->code_hash, KZ_ID_SIZE);
    kz_read_array(&reader, subscription->token, KZ_ID_SIZE);
    subscription->notified.turn = kz_read_u64(&reader);
    subscription->notified.last_day = (int32_t)kz_read_u32(&reader);
    subscription->sent_at = (int64_t)kz_read_u64(&reader);
    size_t text_size = kz_read_u16(&reader);
    if (text_size > KZ_SUBSCRIPTION_TEXT_MAX) return false;
    kz_read_array(&reader, subscription->address, text_size);
    subscription->address[text_size] = '\0';
    if (subscription->channel == KZ_CHANNEL_PUSH) {
        kz_read_array(&reader, subscription->push_key, KZ_POINT_SIZE);
        kz_read_array(&reader, subscription->push_secret, KZ_PUSH_SECRET_SIZE);
    }
    return kz_reader_done(&reader) && subscription->application != 0 &&
           subscription->channel < KZ_CHANNEL_END &&
           subscription->language < KZ_SUBSCRIPTION_LANGUAGES &&
           flags <= (IS_CONFIRMED | YEAR_NOTIFIED) &&
           subscription->notification <= KZ_NOTIFICATION_CONFIRM &&
           subscription->outcome <= KZ_OUTCOME_FAILED && zero == 0 &&
           strlen(subscription->address) == text_size;
}

/* Returns true if the checksum in the header of RECORD matches the SIZE bytes after the header. */
static bool has_checksum(const uint8_t *record, size_t size)
{
    return kz_checksum(record + RECORD_HEADER_SIZE, size) == kz_get_u64(record + 4);
}

/* Reads the record at the start of the LEFT bytes. Returns its size, or 0 if it is invalid. */
static size_t read_record(const uint8_t *record, size_t left, kz_store_v1_record_fn *on_record,
                          void *context)
{
    char address[KZ_SUBSCRIPTION_TEXT_MAX + 1];
    struct kz_subscription subscription = {.address = address};

    if (left < RECORD_HEADER_SIZE) return 0;
    size_t size = kz_get_u32(record);
    if (size < RECORD_SIZE_MIN || size > RECORD_SIZE_MAX || size > left - RECORD_HEADER_SIZE ||
        !has_checksum(record, size) || !decode(record + RECORD_HEADER_SIZE, size, &subscription))
        return 0;
    on_record(context, &subscription);
    return RECORD_HEADER_SIZE + size;
}

/* Returns true if the bytes from START to the end of the file can be the result of a crash during
 * an append: the beginning of a record, followed by the end of the file or by sectors of zeros. */
static bool is_torn_tail(const uint8_t *bytes, size_t start, size_t size)
{
    size_t end = size;

    while (end > start && bytes[end - 1] == 0)
        end--;
    if (end == start) return true;
    end = (end + SECTOR_SIZE - 1) / SECTOR_SIZE * SECTOR_SIZE;
    size_t written = (end < size ? end : size) - start;
    if (written < RECORD_HEADER_SIZE) return true;
    size_t declared = kz_get_u32(bytes + start);
    /* If the checksum matches, the record is complete and its size is damaged. */
    return declared <= RECORD_SIZE_MAX && declared > written - RECORD_HEADER_SIZE &&
           !has_checksum(bytes + start, written - RECORD_HEADER_SIZE);
}

uint32_t kz_store_v1_read(const uint8_t *bytes, size_t size, kz_store_v1_record_fn *on_record,
                          void *context)
{
    size_t valid_end = KZ_STORE_V1_HEADER_SIZE;
    uint32_t damaged = 0;

    KZ_ASSERT(kz_store_v1_has_header(bytes, size));
    for (size_t offset = valid_end; offset < size;) {
        size_t record_size = read_record(bytes + offset, size - offset, on_record, context);
        if (record_size == 0) {
            offset++;
            continue;
        }
        damaged += offset > valid_end;
        offset += record_size;
        valid_end = offset;
    }
    return damaged + !is_torn_tail(bytes, valid_end, size);
}
