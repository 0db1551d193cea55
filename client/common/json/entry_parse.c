/* SPDX-License-Identifier: Apache-2.0 */
/* Parses a JSON line into an entry, using jansson and the entry schema. */
#include "client/common/json/json_lines.h"
#include "client/common/json/value_parse.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

static_assert(2 * KZ_MEMBERS_MAX * KZ_ADDRESS_SIZE_MAX <= KZ_LINE_TEXTS_SIZE,
              "a line must have space for the addresses of the largest membership");

struct parser {
    const json_t *json;
    /* The number of JSON keys that were read. If the object has more keys than this, the others are
     * unknown and cause an error. */
    size_t taken;
    struct kz_line *line;
    size_t texts_size; /* The number of bytes used in line->texts. */
    struct kz_error *error;
};

static const json_t *take(struct parser *parser, const char *key)
{
    const json_t *value = json_object_get(parser->json, key);
    if (value != NULL) parser->taken++;
    return value;
}

/* Copies TEXT into the line's own storage, because the original is freed with the JSON value. */
static void copy_text(struct parser *parser, struct kz_text *text)
{
    char *copy = parser->line->texts + parser->texts_size;
    memcpy(copy, text->bytes, text->size);
    parser->texts_size += text->size;
    text->bytes = copy;
}

/* ---- Fields ---- */

enum member_key { MEMBER_ID, MEMBER_PEER, MEMBER_CLIENT, MEMBER_ROLE, MEMBER_KEY, MEMBER_KEY_END };

static const char *const member_keys[MEMBER_KEY_END] = {"id", "peer", "client", "role", "key"};

static enum kz_status read_address(struct parser *parser, const char *name, const json_t *value,
                                   struct kz_text *out_text)
{
    enum kz_status status = kz_value_address(name, value, out_text, parser->error);
    if (status == KZ_OK) copy_text(parser, out_text);
    return status;
}

static enum kz_status read_member_key(struct parser *parser, enum member_key key, const char *name,
                                      const json_t *value, struct kz_member *member)
{
    enum kz_status status = KZ_OK;
    int64_t id = 0;

    switch (key) {
    case MEMBER_ID:
        status = kz_value_number(name, value, 0, INT64_MAX, &id, parser->error);
        member->id = (uint64_t)id;
        return status;
    case MEMBER_PEER: return read_address(parser, name, value, &member->peer);
    case MEMBER_CLIENT: return read_address(parser, name, value, &member->client);
    case MEMBER_ROLE:
        return kz_value_enum(name, value, &kz_member_role_names, &member->role, parser->error);
    case MEMBER_KEY:
        return kz_value_hex(name, value, KZ_PUBLIC_KEY_SIZE, member->key, parser->error);
    case MEMBER_KEY_END: break;
    }
    return KZ_MALFORMED;
}

static enum kz_status read_member(struct parser *parser, unsigned i, const json_t *json,
                                  struct kz_member *member)
{
    char name[32];
    bool has_key = json_object_get(json, member_keys[MEMBER_KEY]) != NULL;

    (void)snprintf(name, sizeof name, "members[%u]", i);
    if (!json_is_object(json) || json_object_size(json) > (has_key ? MEMBER_KEY_END : MEMBER_KEY))
        return kz_value_fail(name, json, "an object of id, peer, client, role and key",
                             parser->error);

    for (enum member_key key = 0; key < MEMBER_KEY_END; key++) {
        (void)snprintf(name, sizeof name, "members[%u].%s", i, member_keys[key]);
        const json_t *value = json_object_get(json, member_keys[key]);
        if (value == NULL && key == MEMBER_KEY) continue;
        if (value == NULL) return kz_value_fail_missing(name, parser->error);
        enum kz_status status = read_member_key(parser, key, name, value, member);
        if (status != KZ_OK) return status;
    }
    return KZ_OK;
}

static enum kz_status read_members(struct parser *parser, const char *name, const json_t *value)
{
    struct kz_membership_fields *membership = &parser->line->entry.membership;

    if (!json_is_array(value) || json_array_size(value) > KZ_MEMBERS_MAX)
        return kz_value_fail(name, value, "a list of at most 16 members", parser->error);
    membership->count = (uint8_t)json_array_size(value);
    for (unsigned i = 0; i < membership->count; i++) {
        enum kz_status status =
            read_member(parser, i, json_array_get(value, i), &membership->members[i]);
        if (status != KZ_OK) return status;
    }
    return KZ_OK;
}

/* Reads one node's signature of a checkpoint, which is an object with exactly three keys. */
static enum kz_status read_node_signature(struct parser *parser, unsigned i, const json_t *json,
                                          struct kz_node_signature *signature)
{
    static const char *const keys[] = {"node", "key", "signature"};
    struct kz_error *error = parser->error;
    const json_t *values[3];
    char names[3][32];
    int64_t node = 0;
    size_t size = 0;

    (void)snprintf(names[0], sizeof names[0], "signatures[%u]", i);
    if (!json_is_object(json) || json_object_size(json) > 3)
        return kz_value_fail(names[0], json, "an object of node, key and signature", error);
    for (unsigned j = 0; j < 3; j++) {
        (void)snprintf(names[j], sizeof names[j], "signatures[%u].%s", i, keys[j]);
        values[j] = json_object_get(json, keys[j]);
        if (values[j] == NULL) return kz_value_fail_missing(names[j], error);
    }

    enum kz_status status = kz_value_number(names[0], values[0], 0, INT64_MAX, &node, error);
    signature->node = (uint64_t)node;
    if (status == KZ_OK)
        status = kz_value_hex(names[1], values[1], KZ_PUBLIC_KEY_SIZE, signature->key, error);
    if (status == KZ_OK)
        status = kz_value_base64(names[2], values[2], KZ_SIGNATURE_SIZE, KZ_SIGNATURE_SIZE,
                                 signature->signature, &size, error);
    return status;
}

static enum kz_status read_signatures(struct parser *parser, const char *name, const json_t *value)
{
    struct kz_checkpoint_fields *checkpoint = &parser->line->entry.checkpoint;

    if (!json_is_array(value) || json_array_size(value) > KZ_MEMBERS_MAX)
        return kz_value_fail(name, value, "a list of at most 16 signatures", parser->error);
    checkpoint->count = (uint8_t)json_array_size(value);
    for (unsigned i = 0; i < checkpoint->count; i++) {
        enum kz_status status =
            read_node_signature(parser, i, json_array_get(value, i), &checkpoint->signatures[i]);
        if (status != KZ_OK) return status;
    }
    return KZ_OK;
}

static enum kz_status read_field(struct parser *parser, const struct kz_field *field,
                                 const json_t *value)
{
    struct kz_entry *entry = &parser->line->entry;

    if (field->type == KZ_FIELD_TYPE_MEMBERS) return read_members(parser, field->name, value);
    if (field->type == KZ_FIELD_TYPE_SIGNATURES) return read_signatures(parser, field->name, value);
    enum kz_status status = kz_value_field(field, value, entry, parser->error);
    if (status == KZ_OK && kz_field_types[field->type].text_size_max > 0)
        copy_text(parser, (struct kz_text *)((uint8_t *)entry + field->offset));
    return status;
}

static bool may_be_missing(const struct kz_field *field, enum kz_line_mode mode)
{
    if (mode == KZ_LINE_COMMAND && field->optional) return true;
    return (field->type == KZ_FIELD_TYPE_TIME && field->optional) || field->since > 0 ||
           field->type == KZ_FIELD_TYPE_MEMBERS;
}

static enum kz_status read_fields(struct parser *parser, enum kz_line_mode mode)
{
    const struct kz_schema *schema = kz_schema_of(parser->line->entry.type);

    for (unsigned i = 0; i < schema->count; i++) {
        const struct kz_field *field = &schema->fields[i];
        const json_t *value = take(parser, field->name);
        if (value == NULL && may_be_missing(field, mode)) continue;
        if (value == NULL) return kz_value_fail_missing(field->name, parser->error);
        enum kz_status status = read_field(parser, field, value);
        if (status != KZ_OK) return status;
    }
    return KZ_OK;
}

/* ---- Keys that all entry types have ---- */

/* Reads the optional number NAME, which defaults to 0. */
static enum kz_status read_number(struct parser *parser, const char *name, int64_t min, int64_t max,
                                  int64_t *out_number)
{
    const json_t *value = take(parser, name);
    *out_number = 0;
    if (value == NULL) return KZ_OK;
    return kz_value_number(name, value, min, max, out_number, parser->error);
}

static enum kz_status read_numbers(struct parser *parser, enum kz_line_mode mode)
{
    struct kz_line *line = parser->line;
    int64_t index = 0;
    int64_t term = 0;
    int64_t actor = 0;

    enum kz_status status = read_number(parser, "index", 1, INT64_MAX, &index);
    if (status == KZ_OK) status = read_number(parser, "term", 1, INT64_MAX, &term);
    if (status == KZ_OK) status = read_number(parser, "time", 0, INT64_MAX, &line->entry.time);
    if (status == KZ_OK) status = read_number(parser, "actor", 0, UINT32_MAX, &actor);
    if (status != KZ_OK) return status;
    if (mode == KZ_LINE_LEDGER && json_object_get(parser->json, "time") == NULL)
        return kz_value_fail_missing("time", parser->error);

    line->index = (uint64_t)index;
    line->term = (uint64_t)term;
    line->entry.actor = (uint32_t)actor;
    return KZ_OK;
}

static enum kz_status read_common(struct parser *parser, enum kz_line_mode mode)
{
    struct kz_line *line = parser->line;
    enum kz_status status = read_numbers(parser, mode);
    if (status != KZ_OK) return status;

    const json_t *request = take(parser, "request");
    if (request != NULL)
        status = kz_value_hex("request", request, KZ_ID_SIZE, line->entry.request, parser->error);
    if (status != KZ_OK) return status;

    const json_t *result = take(parser, "result");
    uint8_t number = KZ_RESULT_NONE;
    if (result != NULL)
        status = kz_value_enum("result", result, &kz_result_names, &number, parser->error);
    line->result = (enum kz_result)number;
    return status;
}

/* Reads the entry's signature. The keys `signed_at`, `key` and `signature` must be either all
 * present or all absent. */
static enum kz_status read_signature(struct parser *parser)
{
    struct kz_line *line = parser->line;
    struct kz_signature *signature = &line->entry.signature;
    const json_t *signed_at = take(parser, "signed_at");
    const json_t *key = take(parser, "key");
    const json_t *bytes = take(parser, "signature");
    size_t key_size = 0;
    size_t size = 0;

    if (signed_at == NULL && key == NULL && bytes == NULL) return KZ_OK;
    if (signed_at == NULL) return kz_value_fail_missing("signed_at", parser->error);
    if (key == NULL) return kz_value_fail_missing("key", parser->error);
    if (bytes == NULL) return kz_value_fail_missing("signature", parser->error);

    enum kz_status status =
        kz_value_number("signed_at", signed_at, 0, INT64_MAX, &signature->signed_at, parser->error);
    if (status == KZ_OK)
        status =
            kz_value_base64("key", key, 1, sizeof line->key, line->key, &key_size, parser->error);
    if (status == KZ_OK)
        status = kz_value_base64("signature", bytes, KZ_SIGNATURE_SIZE, KZ_SIGNATURE_SIZE,
                                 line->signature, &size, parser->error);
    signature->key = line->key;
    signature->key_size = (uint8_t)key_size;
    signature->bytes = line->signature;
    return status;
}

static enum kz_status read_type(struct parser *parser, enum kz_entry_type *out_type)
{
    const json_t *value = take(parser, "type");
    uint8_t number = 0;

    if (value == NULL) return kz_value_fail_missing("type", parser->error);
    enum kz_status status =
        kz_value_enum("type", value, &kz_entry_type_names, &number, parser->error);
    *out_type = (enum kz_entry_type)number;
    return status;
}

static bool is_known(const char *key, const struct kz_schema *schema)
{
    static const char *const common[] = {"index", "term", "time",      "request", "actor",
                                         "type",  "key",  "signed_at", "result",  "signature"};

    for (size_t i = 0; i < sizeof common / sizeof common[0]; i++) {
        if (strcmp(key, common[i]) == 0) return true;
    }
    for (unsigned i = 0; i < schema->count; i++) {
        if (strcmp(key, schema->fields[i].name) == 0) return true;
    }
    return false;
}

/* Reports the first unknown key of the line. The line must have one. */
static enum kz_status fail_unknown(struct parser *parser)
{
    enum kz_entry_type type = parser->line->entry.type;
    json_t *json = (json_t *)(uintptr_t)parser->json; /* jansson's iterators are not const. */
    const char *key = NULL;
    json_t *value = NULL;

    json_object_foreach(json, key, value)
    {
        if (!is_known(key, kz_schema_of(type))) break;
    }
    return kz_value_fail_unknown(key, type, parser->error);
}

/* ---- Whole lines ---- */

static enum kz_status read_line(const json_t *json, enum kz_line_mode mode, struct kz_line *line,
                                struct kz_error *error)
{
    struct parser parser = {.json = json, .line = line, .error = error};
    enum kz_entry_type type = KZ_ENTRY_TYPE_END;

    if (json_is_array(json))
        return kz_error_set(error, KZ_MALFORMED,
                            "the input is a JSON array; write each object on its own line, without "
                            "the brackets and the commas between the objects");
    if (!json_is_object(json)) return kz_value_fail("line", json, "an object", error);
    enum kz_status status = read_type(&parser, &type);
    if (status != KZ_OK) return status;

    memset(&line->entry, 0, kz_schema_of(type)->entry_size);
    line->entry.type = type;
    status = read_common(&parser, mode);
    if (status == KZ_OK) status = read_fields(&parser, mode);
    if (status == KZ_OK) status = read_signature(&parser);
    if (status != KZ_OK) return status;
    return parser.taken == json_object_size(json) ? KZ_OK : fail_unknown(&parser);
}

bool kz_line_is_blank(const char *text, size_t size)
{
    size_t spaces = 0;
    while (spaces < size && text[spaces] != '\0' && strchr(" \t\r\n", text[spaces]) != NULL)
        spaces++;
    return spaces == size;
}

/* Returns true if TEXT ends with "[" or a comma, as a line of a multi-line JSON array does. */
static bool is_part_of_list(const char *text, size_t size)
{
    while (size > 0 && strchr(" \t\r\n", text[size - 1]) != NULL)
        size--;
    return size > 0 && (text[size - 1] == '[' || text[size - 1] == ',');
}

enum kz_status kz_line_parse(const char *text, size_t size, enum kz_line_mode mode,
                             struct kz_line *line, struct kz_error *error)
{
    if (size > KZ_LINE_INPUT_SIZE_MAX)
        return kz_error_set(error, KZ_TOO_LARGE, "the line is longer than the limit of %d bytes",
                            KZ_LINE_INPUT_SIZE_MAX);

    json_error_t reason;
    json_t *json = kz_value_load(text, size, &reason);
    if (json == NULL && is_part_of_list(text, size)) json = json_array();
    if (json == NULL)
        return kz_error_set(error, KZ_MALFORMED, "not JSON at byte %d: %s", reason.position,
                            reason.text);

    enum kz_status status = read_line(json, mode, line, error);
    json_decref(json);
    return status;
}
