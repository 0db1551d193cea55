/* SPDX-License-Identifier: Apache-2.0 */
/* An image is refused, or its blocks are written again to the same bytes. Each input is tried as it
 * is, and once more with checksums that are right, so that later blocks are reached. */
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/image/image.h"

#include <stdlib.h>
#include <string.h>

#define HEADER_SIZE       32
#define BLOCK_HEADER_SIZE 24

/* The bytes that a saved image must have. */
struct expected {
    const uint8_t *bytes;
    size_t size;
};

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Stands for a disk: fails as soon as a byte differs from what was opened. */
static enum kz_status compare(void *context, const void *bytes, size_t size)
{
    struct expected *expected = context;

    if (size > expected->size || memcmp(bytes, expected->bytes, size) != 0) return KZ_MISMATCH;
    expected->bytes += size;
    expected->size -= size;
    return KZ_OK;
}

/* Reads each block with the tag and size that its header names, up to the closing one. */
static void read_image(const uint8_t *data, uint8_t *area, size_t size)
{
    struct expected expected = {data, size};
    struct kz_image_reader reader;
    struct kz_image_writer writer;
    uint64_t seed;

    memcpy(area, data, size);
    if (kz_image_reader_init(&reader, area, size, &seed) != KZ_OK) return;
    kz_image_writer_init(&writer, &expected, compare, seed);
    while (reader.end - reader.next >= BLOCK_HEADER_SIZE && kz_get_u32(reader.next) != 0) {
        uint32_t tag = kz_get_u32(reader.next);
        uint64_t contents_size = kz_get_u64(reader.next + 8);
        const void *contents = kz_image_read(&reader, tag, contents_size);
        if (contents == NULL) return;
        kz_image_write(&writer, tag, contents, contents_size);
    }
    if (kz_image_reader_finish(&reader) != KZ_OK) return;
    KZ_ASSERT(kz_image_writer_finish(&writer) == KZ_OK && expected.size == 0);
}

/* Makes every checksum right, as far as the sizes of blocks lead. */
static void mend(uint8_t *image, size_t size)
{
    if (size < HEADER_SIZE) return;
    kz_put_u64(image + 24, kz_checksum(image, 24));

    size_t at = HEADER_SIZE;
    while (size - at >= BLOCK_HEADER_SIZE) {
        uint8_t *header = image + at;
        uint64_t contents = kz_get_u64(header + 8);
        at += BLOCK_HEADER_SIZE;
        if (contents > size - at) return;
        kz_put_u64(header + 16,
                   kz_hash64(header + BLOCK_HEADER_SIZE, contents, kz_checksum(header, 16)));
        at += contents;
        at += at % 8 == 0 ? 0 : 8 - at % 8;
        if (at > size) return;
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    uint8_t *image = malloc(size + 1);
    uint8_t *area = malloc(size + 1);

    if (image != NULL && area != NULL) {
        read_image(data, area, size);
        memcpy(image, data, size);
        mend(image, size);
        read_image(image, area, size);
    }
    free(image);
    free(area);
    return 0;
}
