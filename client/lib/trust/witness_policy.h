/* SPDX-License-Identifier: Apache-2.0 */
/* The witness policy, which an auditor pins in the member "witnesses" of a cluster file:
 *
 *   {"origin": "kezek.example.kz", "keys": ["<verifier key>", …], "required": 2,
 *    "max_age_hours": 48}
 *
 * "required" defaults to the number of keys. Without "max_age_hours", cosignatures never expire.
 */
#ifndef KZ_TRUST_WITNESS_POLICY_H
#define KZ_TRUST_WITNESS_POLICY_H

#include "client/common/crypto/verifier_key.h"

/* A buffer size that is enough for the JSON of any policy, including the terminating zero. */
#define KZ_WITNESS_POLICY_TEXT_SIZE \
    (KZ_KEY_NAME_SIZE_MAX + 96 + KZ_WITNESSES_MAX * (KZ_VERIFIER_KEY_TEXT_SIZE + 6))

struct json_t;

/* A struct of all zeros pins nothing. */
struct kz_witness_policy {
    char origin[KZ_KEY_NAME_SIZE_MAX + 1];
    struct kz_witness_keys witnesses;
    unsigned required;      /* At most the number of witnesses. */
    uint32_t max_age_hours; /* 0 if there is no limit. */
};

bool kz_witness_policy_is_pinned(const struct kz_witness_policy *policy);

/* Reads a policy from JSON. Errors: KZ_MALFORMED, with a message that names the field or key. */
enum kz_status kz_witness_policy_read(struct json_t *json, struct kz_witness_policy *out_policy,
                                      struct kz_error *error);

/* Formats the pinned POLICY as a zero-terminated JSON object, with one key on each line. Returns
 * its size without the zero. */
size_t kz_witness_policy_format(const struct kz_witness_policy *policy,
                                char out_text[static KZ_WITNESS_POLICY_TEXT_SIZE]);

#endif
