/* SPDX-License-Identifier: Apache-2.0 */
/* Validates and formats the JSON of a witness policy. */
#include "client/lib/trust/witness_policy.h"

#include "client/common/json/value_parse.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define AGE_HOURS_MAX 1000000

bool kz_witness_policy_is_pinned(const struct kz_witness_policy *policy)
{
    return policy->witnesses.count > 0;
}

static enum kz_status read_origin(const json_t *value, struct kz_witness_policy *policy,
                                  struct kz_error *error)
{
    if (value == NULL) return kz_value_fail_missing("origin", error);
    if (!json_is_string(value) ||
        !kz_key_name_is_valid(json_string_value(value), json_string_length(value)))
        return kz_value_fail("origin", value,
                             "an origin such as \"kezek.example.kz\": 1 to 100 ASCII characters "
                             "without spaces, plus signs, quotation marks and backslashes",
                             error);
    memcpy(policy->origin, json_string_value(value), json_string_length(value) + 1);
    return KZ_OK;
}

static enum kz_status read_keys(const json_t *list, struct kz_witness_keys *keys,
                                struct kz_error *error)
{
    size_t count = json_array_size(list);
    if (list == NULL) return kz_value_fail_missing("keys", error);
    if (count < 1 || count > KZ_WITNESSES_MAX)
        return kz_error_set(error, KZ_MALFORMED,
                            "\"keys\" must be a list of 1 to %d verifier keys of witnesses",
                            KZ_WITNESSES_MAX);
    for (size_t i = 0; i < count; i++) {
        struct kz_error inner;
        const json_t *key = json_array_get(list, i);
        enum kz_status status =
            json_is_string(key)
                ? kz_witness_keys_add(keys, json_string_value(key), json_string_length(key), &inner)
                : kz_value_fail("keys", key, "a verifier key in quotation marks", &inner);
        if (status != KZ_OK)
            return kz_error_set(error, status, "key %zu of the list: %.400s", i + 1, inner.text);
    }
    return KZ_OK;
}

enum kz_status kz_witness_policy_read(json_t *json, struct kz_witness_policy *out_policy,
                                      struct kz_error *error)
{
    struct kz_witness_policy policy = {.required = 0};
    const json_t *required_json = json_object_get(json, "required");
    const json_t *age_json = json_object_get(json, "max_age_hours");

    if (!json_is_object(json))
        return kz_error_set(error, KZ_MALFORMED,
                            "it must be an object with the fields \"origin\" and \"keys\"");
    enum kz_status status = kz_value_check_names(json, "origin keys required max_age_hours", error);
    if (status == KZ_OK) status = read_origin(json_object_get(json, "origin"), &policy, error);
    if (status == KZ_OK)
        status = read_keys(json_object_get(json, "keys"), &policy.witnesses, error);

    int64_t required = policy.witnesses.count;
    int64_t age_hours = 0;
    if (status == KZ_OK && required_json != NULL)
        status =
            kz_value_number("required", required_json, 0, policy.witnesses.count, &required, error);
    if (status == KZ_OK && age_json != NULL)
        status = kz_value_number("max_age_hours", age_json, 1, AGE_HOURS_MAX, &age_hours, error);
    if (status != KZ_OK) return status;

    policy.required = (unsigned)required;
    policy.max_age_hours = (uint32_t)age_hours;
    *out_policy = policy;
    return KZ_OK;
}

size_t kz_witness_policy_format(const struct kz_witness_policy *policy,
                                char out_text[static KZ_WITNESS_POLICY_TEXT_SIZE])
{
    KZ_ASSERT(kz_witness_policy_is_pinned(policy));

    /* Valid names contain no character that JSON escapes. */
    int size = sprintf(out_text, "{\"origin\": \"%s\"", policy->origin);
    /* The default stays implicit, so that a key which is added later is required too. */
    if (policy->required != policy->witnesses.count)
        size += sprintf(out_text + size, ", \"required\": %u", policy->required);
    if (policy->max_age_hours > 0)
        size += sprintf(out_text + size, ", \"max_age_hours\": %" PRIu32, policy->max_age_hours);
    for (unsigned i = 0; i < policy->witnesses.count; i++) {
        char key[KZ_VERIFIER_KEY_TEXT_SIZE];
        size += sprintf(out_text + size, "%s\n  \"%s\"", i == 0 ? ", \"keys\": [" : ",",
                        kz_verifier_key_format(&policy->witnesses.keys[i], key));
    }
    size += sprintf(out_text + size, "]}");
    KZ_ASSERT(size < KZ_WITNESS_POLICY_TEXT_SIZE);
    return (size_t)size;
}
