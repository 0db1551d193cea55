/* SPDX-License-Identifier: Apache-2.0 */
/* Formats an entry as a JSON line. It does not use jansson, because an export writes millions of
 * lines. Strings are escaped exactly as in jansson's compact output, which a test verifies. There
 * are no bounds checks while writing, because the assertions below show that any entry that can be
 * encoded as a record fits into KZ_LINE_SIZE_MAX. */
#include "client/common/json/json_lines.h"

#include "client/common/json/field_text.h"
#include "client/common/json/json_writer.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"

#include <assert.h>
#include <string.h>

/* Generous upper bounds, in bytes of JSON, for the keys and values that all entry types have, and
 * for the description of one cluster member. */
#define COMMON_SIZE_MAX 1024
#define MEMBER_SIZE_MAX (160 + 2 * 2 * KZ_ADDRESS_SIZE_MAX)
#define ESCAPE_SIZE_MAX 6 /* The longest escape, such as \u001F. */

static_assert(COMMON_SIZE_MAX + ESCAPE_SIZE_MAX * KZ_LONG_TEXT_SIZE_MAX <= KZ_LINE_SIZE_MAX,
              "the longest text fits a line");
static_assert(COMMON_SIZE_MAX + KZ_MEMBERS_MAX * MEMBER_SIZE_MAX <= KZ_LINE_SIZE_MAX,
              "the largest membership fits a line");

static bool is_zero(const uint8_t *bytes, size_t size)
{
    uint8_t any = 0;
    for (size_t i = 0; i < size; i++)
        any |= bytes[i];
    return any == 0;
}

static char *put_base64(char *out, const uint8_t *bytes, size_t size)
{
    *out++ = '"';
    out = kz_base64_write(bytes, size, out);
    *out++ = '"';
    return out;
}

static char *put_member(char *out, const struct kz_member *member)
{
    KZ_ASSERT(member->peer.size <= KZ_ADDRESS_SIZE_MAX);
    KZ_ASSERT(member->client.size <= KZ_ADDRESS_SIZE_MAX);
    out = kz_put_unsigned(stpcpy(out, "{\"id\":"), member->id);
    out = kz_put_text(stpcpy(out, ",\"peer\":"), member->peer);
    out = kz_put_text(stpcpy(out, ",\"client\":"), member->client);
    out =
        kz_put_quoted(stpcpy(out, ",\"role\":"), kz_enum_name(&kz_member_role_names, member->role));
    if (!is_zero(member->key, KZ_PUBLIC_KEY_SIZE))
        out = kz_put_hex(stpcpy(out, ",\"key\":"), member->key, KZ_PUBLIC_KEY_SIZE);
    *out++ = '}';
    return out;
}

static char *put_members(char *out, const struct kz_membership_fields *membership)
{
    KZ_ASSERT(membership->count <= KZ_MEMBERS_MAX);
    *out++ = '[';
    for (unsigned i = 0; i < membership->count; i++) {
        if (i > 0) *out++ = ',';
        out = put_member(out, &membership->members[i]);
    }
    *out++ = ']';
    return out;
}

static char *put_signatures(char *out, const struct kz_checkpoint_fields *checkpoint)
{
    KZ_ASSERT(checkpoint->count <= KZ_MEMBERS_MAX);
    *out++ = '[';
    for (unsigned i = 0; i < checkpoint->count; i++) {
        const struct kz_node_signature *signature = &checkpoint->signatures[i];
        if (i > 0) *out++ = ',';
        out = kz_put_unsigned(stpcpy(out, "{\"node\":"), signature->node);
        out = kz_put_hex(stpcpy(out, ",\"key\":"), signature->key, KZ_PUBLIC_KEY_SIZE);
        out = put_base64(stpcpy(out, ",\"signature\":"), signature->signature, KZ_SIGNATURE_SIZE);
        *out++ = '}';
    }
    *out++ = ']';
    return out;
}

static char *put_value(char *out, const struct kz_entry *entry, const struct kz_field *field)
{
    if (field->type == KZ_FIELD_TYPE_MEMBERS) return put_members(out, &entry->membership);
    if (field->type == KZ_FIELD_TYPE_SIGNATURES) return put_signatures(out, &entry->checkpoint);
    return kz_field_put(out, field, (const uint8_t *)entry + field->offset);
}

static bool shows_actor(const struct kz_entry *entry)
{
    return entry->actor != 0 || !(kz_type_is_clock(entry->type) || kz_type_is_cluster(entry->type));
}

static char *put_fields(char *out, const struct kz_entry *entry)
{
    const struct kz_schema *schema = kz_schema_of(entry->type);

    for (unsigned i = 0; i < schema->count; i++) {
        const struct kz_field *field = &schema->fields[i];
        if (kz_field_is_given(field, entry))
            out = put_value(kz_put_key(out, field->name), entry, field);
    }
    return out;
}

static char *put_signature(char *out, const struct kz_signature *signature)
{
    out = kz_put_signed(kz_put_key(out, "signed_at"), signature->signed_at);
    out = put_base64(kz_put_key(out, "key"), signature->key, signature->key_size);
    return put_base64(kz_put_key(out, "signature"), signature->bytes, KZ_SIGNATURE_SIZE);
}

size_t kz_line_format(uint64_t index, uint64_t term, const struct kz_entry *entry,
                      enum kz_result result, char out[static KZ_LINE_SIZE_MAX])
{
    char *next = out;

    if (index > 0) next = kz_put_unsigned(kz_put_key(next, "index"), index);
    if (term > 0) next = kz_put_unsigned(kz_put_key(next, "term"), term);
    if (entry->time >= 0) next = kz_put_signed(kz_put_key(next, "time"), entry->time);
    if (kz_has_request(entry->request))
        next = kz_put_hex(kz_put_key(next, "request"), entry->request, KZ_ID_SIZE);
    if (shows_actor(entry)) next = kz_put_unsigned(kz_put_key(next, "actor"), entry->actor);
    next = kz_put_quoted(kz_put_key(next, "type"), kz_enum_name(&kz_entry_type_names, entry->type));
    next = put_fields(next, entry);
    if (entry->signature.key_size > 0) next = put_signature(next, &entry->signature);
    if (result != KZ_RESULT_NONE)
        next = kz_put_quoted(kz_put_key(next, "result"), kz_enum_name(&kz_result_names, result));
    out[0] = '{'; /* Overwrites the comma before the first key. */
    *next++ = '}';
    *next = '\0';
    return (size_t)(next - out);
}
