/* SPDX-License-Identifier: Apache-2.0 */
/* The identity file: what decodes is encoded to the same bytes. The first byte's bits 0 and 1 ask
 * for a right checksum of the first and the second copy, so that the fuzzer gets past it. The rest
 * of the input begins the copies, half each; zeros follow. */
#include "log/files/metadata_file_format.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static uint8_t bytes[KZ_METADATA_FILE_SIZE];
    uint8_t again[KZ_CONTENT_SIZE];
    const uint8_t *content = NULL;
    struct kz_identity identity;
    struct kz_vote vote;
    if (size == 0 || size - 1 > KZ_METADATA_FILE_SIZE) return 0;

    size_t half = (size - 1) / 2;
    memset(bytes, 0, sizeof bytes);
    for (size_t i = 0; i < 2; i++) {
        uint8_t *copy = bytes + i * KZ_COPY_SIZE;
        memcpy(copy, data + 1 + i * half, half);
        if ((data[0] & 1 << i) == 0) continue;
        kz_put_u64(copy + KZ_COPY_SIZE - 8, kz_checksum(copy, KZ_COPY_SIZE - 8));
    }
    if (kz_metadata_file_decode("identity", bytes, &content) != KZ_OK) return 0;
    if (!kz_identity_decode(content, &identity, &vote)) return 0;
    kz_identity_encode(&identity, &vote, again);
    KZ_ASSERT(memcmp(again, content, KZ_CONTENT_SIZE) == 0);
    return 0;
}
