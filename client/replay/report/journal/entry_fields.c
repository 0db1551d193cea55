/* SPDX-License-Identifier: Apache-2.0 */
/* Walks the schema of an entry's type, so that no field can be forgotten. A field's name is also
 * the key of its label in the message catalogue's group "field". */
#include "client/replay/report/journal/entry_fields.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <inttypes.h>
#include <string.h>

enum kz_value_format kz_entry_fields_format(const struct kz_field *field)
{
    if (field->names == &kz_role_names) return KZ_VALUE_ROLE;
    if (field->names == &kz_category_names) return KZ_VALUE_CATEGORY;
    if (field->names == &kz_kind_names) return KZ_VALUE_KIND;
    if (field->names == &kz_access_unit_names) return KZ_VALUE_ACCESS_UNIT;
    if (field->type == KZ_FIELD_TYPE_BOOL) return KZ_VALUE_FLAG;
    if (field->type == KZ_FIELD_TYPE_SETTING) return KZ_VALUE_SETTING;
    if (field->type == KZ_FIELD_TYPE_DATE) return KZ_VALUE_DATE;
    if (field->type == KZ_FIELD_TYPE_HOUR) return KZ_VALUE_HOUR;
    if (field->type == KZ_FIELD_TYPE_TIME) return KZ_VALUE_TIME;
    KZ_ASSERT(kz_field_types[field->type].is_number);
    return KZ_VALUE_NUMBER;
}

void kz_entry_fields_describe_content(struct kz_phrase *phrase, struct kz_text content)
{
    char checksum[32];
    kz_phrase_add_value(phrase, KZ_VALUE_OPTIONAL_NUMBER, content.size);
    if (content.size == 0) return;
    (void)snprintf(checksum, sizeof checksum, ", %016" PRIx64,
                   kz_hash64(content.bytes, content.size, 0));
    kz_phrase_add(phrase, checksum);
}

static void add_members(struct kz_phrase *phrase, const struct kz_membership_fields *membership)
{
    if (membership->count == 0) kz_phrase_add_value(phrase, KZ_VALUE_OPTIONAL_NUMBER, 0);
    for (unsigned i = 0; i < membership->count; i++) {
        const struct kz_member *member = &membership->members[i];
        if (i > 0) kz_phrase_add(phrase, ", ");
        kz_phrase_add_value(phrase, KZ_VALUE_NUMBER, (int64_t)member->id);
        kz_phrase_add(phrase, " ");
        kz_phrase_add(phrase, kz_enum_name(&kz_member_role_names, member->role));
        kz_phrase_add(phrase, " ");
        kz_phrase_add_quoted(phrase, member->peer);
        kz_phrase_add(phrase, " ");
        kz_phrase_add_quoted(phrase, member->client);
        kz_phrase_add(phrase, " ");
        kz_phrase_add_hex(phrase, member->key, sizeof member->key);
    }
}

static void add_signatures(struct kz_phrase *phrase, const struct kz_checkpoint_fields *checkpoint)
{
    if (checkpoint->count == 0) kz_phrase_add_value(phrase, KZ_VALUE_OPTIONAL_NUMBER, 0);
    for (unsigned i = 0; i < checkpoint->count; i++) {
        const struct kz_node_signature *signature = &checkpoint->signatures[i];
        if (i > 0) kz_phrase_add(phrase, ", ");
        kz_phrase_add_value(phrase, KZ_VALUE_NUMBER, (int64_t)signature->node);
        kz_phrase_add(phrase, " ");
        kz_phrase_add_hex(phrase, signature->key, sizeof signature->key);
        kz_phrase_add(phrase, " ");
        kz_phrase_add_hex(phrase, signature->signature, sizeof signature->signature);
    }
}

static void add_field(struct kz_phrase *phrase, const struct kz_field *field, const void *member)
{
    switch (field->type) {
    case KZ_FIELD_TYPE_ID:
    case KZ_FIELD_TYPE_HASH:
        kz_phrase_add_hex(phrase, member, kz_field_types[field->type].size);
        break;
    case KZ_FIELD_TYPE_TEXT: kz_phrase_add_quoted(phrase, *(const struct kz_text *)member); break;
    case KZ_FIELD_TYPE_LONG_TEXT:
        kz_entry_fields_describe_content(phrase, *(const struct kz_text *)member);
        break;
    case KZ_FIELD_TYPE_MEMBERS: add_members(phrase, member); break;
    case KZ_FIELD_TYPE_SIGNATURES: add_signatures(phrase, member); break;
    default:
        kz_phrase_add_value(phrase, kz_entry_fields_format(field),
                            kz_field_type_get(field->type, member));
    }
}

static bool is_listed(const struct kz_field *field, const struct kz_entry *entry)
{
    static const uint8_t zeros[KZ_HASH_SIZE];
    const uint8_t *member = (const uint8_t *)entry + field->offset;
    if (strcmp(field->name, "secret_hash") == 0 || !kz_field_is_given(field, entry)) return false;
    return !field->optional || field->type == KZ_FIELD_TYPE_TIME ||
           memcmp(member, zeros, kz_field_types[field->type].size) != 0;
}

void kz_entry_fields_describe(struct kz_phrase *phrase, const struct kz_entry *entry)
{
    const struct kz_schema *schema = kz_schema_of(entry->type);
    for (unsigned i = 0; i < schema->count; i++) {
        const struct kz_field *field = &schema->fields[i];
        if (!is_listed(field, entry)) continue;
        kz_phrase_separate(phrase, "; ");
        kz_phrase_add_label(phrase, field->name);
        add_field(phrase, field, (const uint8_t *)entry + field->offset);
    }
}
