/* SPDX-License-Identifier: Apache-2.0 */
/* Conversion of query results to JSON. The names, types and offsets of the fields come from the
 * table in client/common/protocol/result_fields.h, which the nodes and libkezek also use. */
#include "client/cli/cli.h"

#include "statemachine/base/assert.h"
#include "statemachine/record/date.h"

#include <stdio.h>
#include <string.h>

static json_t *date_of(int32_t date)
{
    char text[KZ_DATE_TEXT_SIZE];
    kz_date_format(date, text);
    return json_string(text);
}

static json_t *hour_of(int32_t minutes)
{
    char text[KZ_HOUR_TEXT_SIZE];
    kz_hour_format(minutes, text);
    return json_string(text);
}

/* Returns a JSON array of the numbers in an array field, which ends at the first 0. */
static json_t *numbers_of(const struct kz_item_field *item_field, const uint8_t *member)
{
    json_t *numbers = json_array();
    uint8_t size = kz_field_types[item_field->field.type].size;
    for (unsigned at = 0; at < item_field->size; at += size) {
        int64_t number = kz_field_type_get(item_field->field.type, member + at);
        if (number == 0) break;
        (void)json_array_append_new(numbers, json_integer(number));
    }
    return numbers;
}

/* Returns the value of a field of SOURCE, or JSON null if the field has no value. */
static json_t *value_of(const struct cli *cli, const struct kz_item_field *item_field,
                        const void *source, int32_t offset_minutes)
{
    const uint8_t *member = (const uint8_t *)source + item_field->offset;
    const struct kz_field_type *form = &kz_field_types[item_field->field.type];
    const char *enum_name;

    switch (item_field->field.type) {
    case KZ_FIELD_TYPE_ENUM:
        enum_name = *(const char *const *)(const void *)member;
        return enum_name == NULL ? json_null() : json_string(enum_name);
    case KZ_FIELD_TYPE_TEXT:
    case KZ_FIELD_TYPE_ADDRESS: return json_string((const char *)member);
    case KZ_FIELD_TYPE_BOOL:
    case KZ_FIELD_TYPE_SETTING: return json_boolean(*(const bool *)member);
    case KZ_FIELD_TYPE_ID:
    case KZ_FIELD_TYPE_HASH: return kz_cli_hex(member, form->size);
    default: break;
    }
    if (item_field->size > form->size) return numbers_of(item_field, member);
    int64_t number = kz_field_type_get(item_field->field.type, member);
    if (item_field->field.optional && number == 0) return json_null();
    switch (item_field->field.type) {
    case KZ_FIELD_TYPE_DATE: return date_of((int32_t)number);
    case KZ_FIELD_TYPE_HOUR: return hour_of((int32_t)number);
    case KZ_FIELD_TYPE_TIME: return kz_cli_time(cli, number, offset_minutes);
    default: return json_integer(number);
    }
}

static const struct kz_item_field *find(enum kz_item item, const char *name)
{
    const struct kz_item_table *table = &kz_items[item];
    for (unsigned i = 0; i < table->count; i++)
        if (strcmp(table->fields[i].field.name, name) == 0) return &table->fields[i];
    return NULL;
}

void kz_cli_add_fields(const struct cli *cli, json_t *object, enum kz_item item, const void *source,
                       const char *names, int32_t offset_minutes)
{
    const struct kz_item_table *table = &kz_items[item];
    uint64_t done = 0; /* Bit N is set if NAMES lists field N. */
    char name[NAME_SIZE] = "";

    while (kz_cli_next_name(&names, name)) {
        bool is_shown = name[0] != '-';
        char *colon = strchr(name, ':');
        if (colon != NULL) *colon = '\0';
        const struct kz_item_field *item_field = find(item, is_shown ? name : name + 1);
        KZ_ASSERT(item_field != NULL);
        done |= UINT64_C(1) << (item_field - table->fields);
        if (is_shown)
            kz_cli_add(object, colon == NULL ? name : colon + 1,
                       value_of(cli, item_field, source, offset_minutes));
    }
    if (strcmp(name, "…") != 0) return;
    for (unsigned i = 0; i < table->count; i++) {
        const struct kz_item_field *item_field = &table->fields[i];
        bool is_revision = strstr(item_field->field.name, "revision") != NULL; /* It is opaque. */
        if (item_field->size > 0 && !is_revision && (done & UINT64_C(1) << i) == 0)
            kz_cli_add(object, item_field->field.name,
                       value_of(cli, item_field, source, offset_minutes));
    }
}

bool kz_cli_field_value(enum kz_item item, const void *source, const char *name,
                        char out[static KZ_TEXT_SIZE_MAX])
{
    static const struct cli machine = {.format = FORMAT_JSON};
    const struct kz_item_field *item_field = find(item, name);
    if (item_field == NULL) return false;

    json_t *value = value_of(&machine, item_field, source, 0);
    bool is_there = !json_is_null(value);
    if (json_is_string(value))
        (void)snprintf(out, KZ_TEXT_SIZE_MAX, "%s", json_string_value(value));
    else if (json_is_boolean(value))
        (void)snprintf(out, KZ_TEXT_SIZE_MAX, "%s", json_is_true(value) ? "true" : "false");
    else
        (void)snprintf(out, KZ_TEXT_SIZE_MAX, "%" JSON_INTEGER_FORMAT, json_integer_value(value));
    json_decref(value);
    return is_there;
}
