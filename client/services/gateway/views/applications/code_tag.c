/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the tag of a family code. */
#include "client/services/gateway/views/applications/code_tag.h"

#include "log/merkle/sha256.h"
#include "statemachine/base/bytes.h"

#include <inttypes.h>
#include <stdio.h>

uint64_t kz_code_tag(const struct kz_machine *machine, uint64_t application)
{
    uint8_t input[sizeof application + KZ_ID_SIZE] = {};
    uint8_t hash[KZ_SHA256_SIZE];

    kz_put_u64(input, application);
    (void)kz_machine_secret(machine, application, input + sizeof application);
    kz_sha256(input, sizeof input, hash);
    return kz_get_u64(hash);
}

char *kz_code_tag_write(const struct kz_machine *machine, uint64_t application,
                        char out[static KZ_CODE_TAG_TEXT_SIZE])
{
    (void)snprintf(out, KZ_CODE_TAG_TEXT_SIZE, "%016" PRIx64, kz_code_tag(machine, application));
    return out;
}
