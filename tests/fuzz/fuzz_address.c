/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the reader of version 1 of the subscription store. The input is read as the body of a file
 * twice: as it is, and as the content of a record with a valid checksum. */
#include "client/services/notifier/store/store_v1.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

struct fuzzed_store {
    const uint8_t *bytes;
    size_t size;
};

static void check_record(void *context, const struct kz_subscription *subscription)
{
    const struct fuzzed_store *file = context;
    uint8_t start[9]; /* A record begins with the number and the channel. */

    kz_put_u64(start, subscription->number);
    start[8] = subscription->channel;
    KZ_ASSERT(memmem(file->bytes, file->size, start, sizeof start) != NULL);
    if (subscription->channel == KZ_CHANNEL_NONE) return;
    KZ_ASSERT(subscription->channel < KZ_CHANNEL_END && subscription->application != 0);
    size_t size = strlen(subscription->address);
    KZ_ASSERT(size <= KZ_SUBSCRIPTION_TEXT_MAX);
    KZ_ASSERT(memmem(file->bytes, file->size, subscription->address, size) != NULL);
}

static void read_file(const uint8_t *data, size_t size, bool is_record)
{
    size_t file_size = KZ_STORE_V1_HEADER_SIZE + (is_record ? 12 : 0) + size;
    uint8_t *bytes = malloc(file_size);

    KZ_ASSERT(bytes != NULL);
    struct kz_writer writer = kz_writer_init(bytes, file_size);
    kz_write_bytes(&writer, "messages", 8);
    kz_write_u64(&writer, 1);
    if (is_record) {
        kz_write_u32(&writer, (uint32_t)size);
        kz_write_u64(&writer, kz_checksum(data, size));
    }
    if (size > 0) kz_write_bytes(&writer, data, size);
    (void)kz_store_v1_read(bytes, file_size, check_record,
                           &(struct fuzzed_store){bytes, file_size});
    free(bytes);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    read_file(data, size, false);
    read_file(data, size, true);
    return 0;
}
