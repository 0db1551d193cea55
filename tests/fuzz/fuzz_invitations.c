/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the gateway's file of invitations. A file that decodes must encode to the same bytes. */
#include "client/services/gateway/invitations/file_format.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check(const uint8_t *bytes, size_t size)
{
    static struct kz_invitations invitations;
    static uint8_t encoded[KZ_INVITATION_FILE_SIZE(KZ_INVITATIONS_MAX)];

    if (kz_invitation_file_decode(bytes, size, &invitations) != KZ_OK) {
        KZ_ASSERT(invitations.count == 0);
        return;
    }
    KZ_ASSERT(size == KZ_INVITATION_FILE_SIZE(invitations.count));
    kz_invitation_file_encode(&invitations, encoded);
    KZ_ASSERT(memcmp(encoded, bytes, size) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    check(data, size);
    if (size < 8) return 0;
    /* The fuzzer cannot guess a checksum. */
    uint8_t *bytes = malloc(size);
    KZ_ASSERT(bytes != NULL);
    memcpy(bytes, data, size);
    kz_put_u64(bytes + size - 8, kz_checksum(bytes, size - 8));
    check(bytes, size);
    free(bytes);
    return 0;
}
