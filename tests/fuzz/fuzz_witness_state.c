/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the input as the gateway's file of witness states, and as a witness's response with each
 * status. Nothing here has the witness's private key, so nothing may count as a cosignature. */
#include "client/services/gateway/witness/state_file.h"
#include "statemachine/base/assert.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const unsigned statuses[] = {409, 200, 0, 400, 403, 404, 500, 409, 422};
    struct kz_witnessed_checkpoint checkpoint = {.origin = "log", .size = 100};
    struct kz_witness witness = {.state = KZ_WITNESS_WAITING, .interval_ms = 60000};
    struct kz_cosignature cosignature;
    const char *text = (const char *)data;

    if (size == 0) return 0;
    kz_verifier_key_init(&witness.key, "w", KZ_KEY_TYPE_COSIGNATURE, (uint8_t[KZ_KEY_SIZE]){9});
    if (kz_witness_state_file_parse(text, size, "log", &witness, 1, &checkpoint) == KZ_OK)
        KZ_ASSERT(checkpoint.size > 0 && checkpoint.count == 0);
    kz_witness_resume(&witness, (struct kz_witness_time){0, 1798000000});

    for (size_t i = 0; i < sizeof statuses / sizeof statuses[0]; i++) {
        const struct kz_witness_response response = {
            &checkpoint, kz_witness_old_size(&witness, checkpoint.size),
            i == 0,      statuses[i],
            "",          text,
            size,        (int64_t)data[0] - 1};
        const struct kz_witness_time now = {10000 * i, 1798000000};
        KZ_ASSERT(response.old_size <= checkpoint.size);
        KZ_ASSERT(kz_witness_take_response(&witness, &response, now, &cosignature) !=
                  KZ_WITNESS_OUTCOME_COSIGNED);
    }
    return 0;
}
