/* SPDX-License-Identifier: Apache-2.0 */
/* The table of field types, and the validation and binary encoding of field values. */
#include "statemachine/record/field_type.h"

#include "statemachine/base/utf8.h"
#include "statemachine/record/date.h"
#include "statemachine/record/record.h"

const struct kz_field_type kz_field_types[KZ_FIELD_TYPE_END] = {
    [KZ_FIELD_TYPE_U8] = {"u8", 1, .is_number = true, .max = UINT8_MAX},
    [KZ_FIELD_TYPE_U16] = {"u16", 2, .is_number = true, .max = UINT16_MAX},
    [KZ_FIELD_TYPE_U32] = {"u32", 4, .is_number = true, .max = UINT32_MAX},
    /* The maximum is 2^63 − 1, so that JSON parsers that use signed integers can read every
     * value. */
    [KZ_FIELD_TYPE_U64] = {"u64", 8, .is_number = true, .max = INT64_MAX},
    [KZ_FIELD_TYPE_I32] = {"i32", 4, .is_number = true, .min = INT32_MIN, .max = INT32_MAX},
    [KZ_FIELD_TYPE_TIME] = {"time", 8, .is_number = true, .min = INT64_MIN, .max = INT64_MAX},
    [KZ_FIELD_TYPE_BOOL] = {"bool", 1, .max = 1},
    [KZ_FIELD_TYPE_ENUM] = {"word", 1, .max = UINT8_MAX},
    [KZ_FIELD_TYPE_SETTING] = {"setting", 1, .max = KZ_SETTING_END - 1},
    [KZ_FIELD_TYPE_DATE] = {"date", 4, .min = KZ_DATE_FIRST, .max = KZ_DATE_LAST},
    [KZ_FIELD_TYPE_HOUR] = {"hour", 4, .max = KZ_HOUR_LAST},
    [KZ_FIELD_TYPE_ID] = {"id", .size = KZ_ID_SIZE},
    [KZ_FIELD_TYPE_HASH] = {"hash", .size = KZ_HASH_SIZE},
    [KZ_FIELD_TYPE_TEXT] = {.name = "text", .text_size_max = KZ_TEXT_SIZE_MAX},
    [KZ_FIELD_TYPE_LONG_TEXT] = {.name = "long text", .text_size_max = KZ_LONG_TEXT_SIZE_MAX},
    [KZ_FIELD_TYPE_ADDRESS] = {.name = "address"},
    [KZ_FIELD_TYPE_MEMBERS] = {.name = "members"},
    [KZ_FIELD_TYPE_SIGNATURES] = {.name = "signatures"},
};

int64_t kz_field_type_get(enum kz_field_type_id type, const void *member)
{
    switch (kz_field_types[type].size) {
    case 1: return *(const uint8_t *)member;
    case 2: return *(const uint16_t *)member;
    case 4:
        if (kz_field_types[type].min < 0) return *(const int32_t *)member;
        return *(const uint32_t *)member;
    default: return *(const int64_t *)member;
    }
}

void kz_field_type_set(enum kz_field_type_id type, void *member, int64_t value)
{
    switch (kz_field_types[type].size) {
    case 1: *(uint8_t *)member = (uint8_t)value; break;
    case 2: *(uint16_t *)member = (uint16_t)value; break;
    case 4: *(uint32_t *)member = (uint32_t)value; break;
    default: *(int64_t *)member = value; break;
    }
}

bool kz_field_type_is_valid(enum kz_field_type_id type, const struct kz_enum_names *names,
                            const void *member)
{
    const struct kz_text *text = member;

    if (type == KZ_FIELD_TYPE_ENUM) return kz_enum_name_exists(names, *(const uint8_t *)member);
    if (kz_field_types[type].text_size_max > 0)
        return text->size <= kz_field_types[type].text_size_max &&
               kz_utf8_is_text(text->bytes, text->size);
    if (type == KZ_FIELD_TYPE_ADDRESS)
        return text->size <= KZ_ADDRESS_SIZE_MAX && kz_utf8_is_printable(text->bytes, text->size);
    if (kz_field_types[type].max == 0) return true;
    int64_t value = kz_field_type_get(type, member);
    return value >= kz_field_types[type].min && value <= kz_field_types[type].max;
}

void kz_field_type_write(enum kz_field_type_id type, const void *member, struct kz_writer *writer)
{
    const struct kz_text *text = member;

    switch (kz_field_types[type].size) {
    case 1: kz_write_u8(writer, *(const uint8_t *)member); break;
    case 2: kz_write_u16(writer, *(const uint16_t *)member); break;
    case 4: kz_write_u32(writer, *(const uint32_t *)member); break;
    case 8: kz_write_u64(writer, *(const uint64_t *)member); break;
    case 0:
        if (kz_field_types[type].text_size_max > 0)
            kz_write_u16(writer, text->size);
        else
            kz_write_u8(writer, (uint8_t)text->size);
        kz_write_bytes(writer, text->bytes, text->size);
        break;
    default: kz_write_bytes(writer, member, kz_field_types[type].size); break;
    }
}

void kz_field_type_read(enum kz_field_type_id type, struct kz_reader *reader, void *member)
{
    struct kz_text text = {NULL, 0};

    switch (kz_field_types[type].size) {
    case 1: *(uint8_t *)member = kz_read_u8(reader); break;
    case 2: *(uint16_t *)member = kz_read_u16(reader); break;
    case 4: *(uint32_t *)member = kz_read_u32(reader); break;
    case 8: *(uint64_t *)member = kz_read_u64(reader); break;
    case 0:
        text.size =
            kz_field_types[type].text_size_max > 0 ? kz_read_u16(reader) : kz_read_u8(reader);
        text.bytes = (const char *)kz_read_bytes(reader, text.size);
        *(struct kz_text *)member = text.bytes == NULL ? (struct kz_text){NULL, 0} : text;
        break;
    case KZ_ID_SIZE: kz_read_array(reader, member, KZ_ID_SIZE); break;
    default: kz_read_array(reader, member, KZ_HASH_SIZE); break;
    }
}
