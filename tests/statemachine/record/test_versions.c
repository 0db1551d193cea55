/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the schema with the latest release, whose nodes must never be sent a record that they
 * cannot decode. Change the values below only in the commit of a release. */
#include "tests/statemachine/base/testing.h"

#include "statemachine/record/schema.h"
#include "statemachine/rules/machine.h"

#include <string.h>

#define RELEASE        "0.7.0"
#define RELEASED_RULES 9

/* What each released record version introduced. */
static const struct {
    uint32_t rules;
    unsigned types;
    unsigned fields;
} released[] = {
    [1] = {1, 23, 66}, [2] = {2, 3, 12}, [3] = {4, 5, 17}, [4] = {5, 7, 19}, [5] = {6, 1, 5},
};

static void the_values_above_are_those_of_the_latest_release(void **state)
{
    (void)state;
    if (strcmp(KZ_LATEST_RELEASE, RELEASE) != 0)
        fail_msg("the latest release is " KZ_LATEST_RELEASE "; describe it in this file");
}

static void a_released_record_version_gains_nothing(void **state)
{
    (void)state;
    unsigned types[KZ_RECORD_VERSION + 1] = {0};
    unsigned fields[KZ_RECORD_VERSION + 1] = {0};

    for (int type = KZ_TERRITORY; type < KZ_ENTRY_TYPE_END; type++) {
        const struct kz_schema *schema = kz_schema_of((enum kz_entry_type)type);
        types[schema->version]++;
        for (unsigned i = 0; i < schema->count; i++)
            fields[schema->fields[i].since > 0 ? schema->fields[i].since : schema->version]++;
    }
    assert_int_equal(types[0], 0);
    for (size_t version = 1; version < COUNT_OF(released); version++) {
        assert_int_equal(kz_version_rules((uint8_t)version), released[version].rules);
        if (types[version] != released[version].types ||
            fields[version] != released[version].fields)
            fail_msg("record version %zu now has %u types and %u fields, but it is released; use "
                     "the next record version",
                     version, types[version], fields[version]);
    }
}

static void a_new_record_version_needs_unreleased_rules(void **state)
{
    (void)state;
    for (uint8_t version = COUNT_OF(released); version <= KZ_RECORD_VERSION; version++) {
        uint32_t rules = kz_version_rules(version);
        if (rules <= RELEASED_RULES)
            fail_msg("released nodes accept version %u of the rules, but cannot decode record "
                     "version %u; raise kz_rules_known()",
                     rules, version);
        if (rules > kz_rules_known()) fail_msg("raise kz_rules_known() to %u", rules);
    }
}

/* The codec looks for added fields from the end, and relies on their order. */
static void each_added_field_has_the_version_of_its_record(void **state)
{
    (void)state;
    for (int type = KZ_TERRITORY; type < KZ_ENTRY_TYPE_END; type++) {
        const struct kz_schema *schema = kz_schema_of((enum kz_entry_type)type);
        uint8_t previous = schema->version;
        for (unsigned i = 0; type != KZ_MEMBERSHIP && i < schema->count; i++) {
            const struct kz_field *field = &schema->fields[i];
            if (field->since == 0 && previous == schema->version) continue;
            if (field->since < previous || field->since == schema->version)
                fail_msg("list `%s` in the order of the record versions", field->name);
            previous = field->since;

            /* For a switch, this is `false`, which an older node cannot decode either. */
            struct kz_entry entry = {.type = (enum kz_entry_type)type};
            ((uint8_t *)&entry)[field->offset] = KZ_SETTING_OFF;
            assert_int_equal(kz_record_rules(&entry), kz_version_rules(field->since));
        }
    }
}

/* An added field that is zero is omitted, so a policy can never set it to zero again. The audit
 * remembers a setting as an int16_t, and libkezek has a mask of 32 bits for a command's fields. */
static void an_added_setting_is_a_switch_or_a_small_positive_number(void **state)
{
    (void)state;
    const struct kz_schema *schema = kz_schema_of(KZ_POLICY);

    assert_true(schema->count <= 32);
    for (unsigned i = 0; i < schema->count; i++) {
        const struct kz_field *field = &schema->fields[i];
        if (field->since == 0 || field->type == KZ_FIELD_TYPE_SETTING) continue;
        if (kz_field_types[field->type].size == 0 || field->min < 1 || field->max < field->min ||
            field->max > INT16_MAX)
            fail_msg("`%s` must be a SETTING, or have a range within 1 to 32767", field->name);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_values_above_are_those_of_the_latest_release),
        cmocka_unit_test(a_released_record_version_gains_nothing),
        cmocka_unit_test(a_new_record_version_needs_unreleased_rules),
        cmocka_unit_test(each_added_field_has_the_version_of_its_record),
        cmocka_unit_test(an_added_setting_is_a_switch_or_a_small_positive_number),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
