/* SPDX-License-Identifier: Apache-2.0 */
/* What answers hold, from the wire into the public structs. The table of fields
 * (client/common/protocol/result_fields.h) says how; here stands what answers have besides. */
#include "client/lib/client.h"

#include "statemachine/base/utf8.h"

#include <stdlib.h>
#include <string.h>

/* ---- Fields ---- */

static void take_text(const struct kz_text *text, char *to, size_t room)
{
    size_t size = text->size;
    if (size >= room) {
        size = room - 1;
        while (size > 0 && (text->bytes[size] & 0xc0) == 0x80)
            size--;
    }
    if (size > 0) memcpy(to, text->bytes, size);
    to[size] = '\0';
}

void kz_contents_take(const struct kz_field *field, const void *from, void *to, size_t size)
{
    const uint8_t *member = (const uint8_t *)from + field->offset;

    switch (field->form) {
    case KZ_FIELD_TYPE_ENUM:
        *(const char **)to = field->optional && !kz_enum_name_exists(field->words, *member)
                                 ? NULL
                                 : kz_enum_name(field->words, *member);
        break;
    case KZ_FIELD_TYPE_TEXT:
    case KZ_FIELD_TYPE_ADDRESS:
        take_text((const struct kz_text *)(const void *)member, to, size);
        break;
    case KZ_FIELD_TYPE_SETTING: *(bool *)to = *member == KZ_SETTING_ON; break;
    default: memcpy(to, member, size); break;
    }
}

/* Brings all fields of VIEW, the node's struct of ITEM, into OUT, libkezek's. */
static void take_item(enum kz_item item, const void *view, void *out)
{
    const struct kz_item_table *table = &kz_items[item];
    for (unsigned i = 0; i < table->count; i++) {
        const struct kz_item_field *it = &table->fields[i];
        if (it->size > 0) kz_contents_take(&it->field, view, (uint8_t *)out + it->offset, it->size);
    }
}

/* ---- Answers ---- */

/* How many things an answer has. */
enum amount {
    ONE,
    AS_ASKED,
    LISTED, /* it says so */
    PAGE,   /* it says so, and where the next page begins */
};

/* What answers a question, and where struct kezek_answer has it. */
struct content {
    enum kz_item item;
    uint16_t item_size; /* of the public struct */
    uint16_t member;
    enum amount amount;
};

#define CONTENT(item, type, member, amount)                                      \
    {                                                                            \
        item, sizeof(struct type), offsetof(struct kezek_answer, member), amount \
    }

static const struct content table[] = {
    [KEZEK_ASK_STATUS] = CONTENT(KZ_ITEM_STATUS, kezek_status, status, ONE),
    [KEZEK_ASK_APPLICATION] = CONTENT(KZ_ITEM_APPLICATION, kezek_application, application, ONE),
    [KEZEK_ASK_POSITIONS] = CONTENT(KZ_ITEM_POSITION, kezek_position, positions, AS_ASKED),
    [KEZEK_ASK_QUEUE] = CONTENT(KZ_ITEM_QUEUE, kezek_queue, queue, ONE),
    [KEZEK_ASK_BULLETINS] = CONTENT(KZ_ITEM_BULLETIN, kezek_bulletin, bulletins, LISTED),
    [KEZEK_ASK_REQUEST] = CONTENT(KZ_ITEM_REQUEST, kezek_outcome, outcome, ONE),
    [KEZEK_ASK_TERRITORY] = CONTENT(KZ_ITEM_TERRITORY, kezek_territory, territory, ONE),
    [KEZEK_ASK_PLACES] = CONTENT(KZ_ITEM_PLACES, kezek_places, places, LISTED),
    [KEZEK_ASK_MEMBERS] = CONTENT(KZ_ITEM_MEMBERS, kezek_members, members, ONE),
    [KEZEK_ASK_TERRITORIES] = CONTENT(KZ_ITEM_TERRITORY, kezek_territory, territories, PAGE),
    [KEZEK_ASK_KINDERGARTENS] =
        CONTENT(KZ_ITEM_KINDERGARTEN, kezek_kindergarten, kindergartens, PAGE),
    [KEZEK_ASK_ACTORS] = CONTENT(KZ_ITEM_ACTOR, kezek_actor, actors, PAGE),
};

/* An answer that is read. */
struct reading {
    struct kz_reader *reader;
    uint32_t version; /* of the messages */
    uint32_t asked;   /* how many things */
    struct kz_contents *contents;
};

static void add_health(struct reading *reading, const struct kz_text *health,
                       struct kezek_status *out)
{
    char *copy = reading->contents->health;

    if (health->size == 0) return;
    if (health->size > KZ_STATUS_HEALTH_SIZE_MAX ||
        !kz_utf8_is_printable(health->bytes, health->size)) {
        reading->reader->failed = true;
        return;
    }
    memcpy(copy, health->bytes, health->size);
    copy[health->size] = '\0';
    out->health = copy;
}

static void read_numbers(struct reading *reading, struct kezek_queue *out)
{
    struct kz_reader *reader = reading->reader;
    uint64_t *numbers = reading->contents->list.numbers;

    out->count = kz_read_u32(reader);
    if (out->count > reading->asked) reader->failed = true;
    for (uint32_t i = 0; !reader->failed && i < out->count; i++)
        numbers[i] = kz_read_u64(reader);
    out->numbers = numbers;
}

static void read_members(struct reading *reading, struct kezek_members *out)
{
    struct kezek_member *items = reading->contents->list.members;
    struct kz_members_view view;

    kz_item_read_members(reading->reader, reading->version, &view);
    if (reading->reader->failed) return;
    take_item(KZ_ITEM_MEMBERS, &view, out);
    if (view.clock_trouble != KZ_REASON_NONE)
        out->clock_trouble = kz_reason_text(view.clock_trouble);
    out->count = view.count;
    out->members = items;
    memset(items, 0, view.count * sizeof *items);
    for (unsigned i = 0; i < view.count; i++)
        take_item(KZ_ITEM_MEMBER, &view.members[i], &items[i]);
}

/* Reads one thing into OUT, its public struct. */
static void read_item(struct reading *reading, enum kz_item item, void *out)
{
    union kz_item_view view;

    if (item == KZ_ITEM_MEMBERS) {
        read_members(reading, out);
        return;
    }
    kz_item_read(reading->reader, item, reading->version, &view);
    if (reading->reader->failed) return;
    take_item(item, &view, out);
    if (item == KZ_ITEM_STATUS) add_health(reading, &view.status.health, out);
    if (item == KZ_ITEM_QUEUE) read_numbers(reading, out);
    if (item == KZ_ITEM_REQUEST && view.request.result != KZ_RESULT_OK)
        ((struct kezek_outcome *)out)->code = KEZEK_REFUSED;
    if (item == KZ_ITEM_PLACES && view.places.bulletin != 0)
        ((struct kezek_places *)out)->state = "bulletin";
}

/* Returns: how many things the answer has. The reader has failed if there can not be so many, which
 * bounds the memory that is asked for. */
static uint32_t read_count(struct reading *reading, const struct content *content,
                           struct kezek_answer *answer)
{
    struct kz_reader *reader = reading->reader;

    if (content->amount == ONE) return 1;
    if (content->amount == PAGE) answer->next = kz_read_u32(reader);
    answer->count = content->amount == AS_ASKED ? reading->asked : kz_read_u32(reader);
    if (answer->count >
            kz_reader_left(reader) / kz_item_size_min(content->item, reading->version) ||
        (content->amount == PAGE && answer->count > reading->asked))
        reader->failed = true;
    return answer->count;
}

enum kezek_code kz_contents_read(uint8_t what, uint32_t asked, uint32_t version,
                                 struct kz_reader *reader, struct kz_contents *contents,
                                 struct kezek_answer *out_answer)
{
    const struct content *content = &table[what];
    struct reading reading = {reader, version, asked, contents};

    kz_contents_finish(contents);
    uint32_t count = read_count(&reading, content, out_answer);
    if (reader->failed) return KEZEK_PROTOCOL;
    /* An empty list has memory too. */
    uint8_t *items = contents->items = calloc(count + (size_t)1, content->item_size);
    if (items == NULL) return KEZEK_NO_MEMORY;
    *(const void **)(void *)((uint8_t *)out_answer + content->member) = items;
    for (uint32_t i = 0; i < count && !reader->failed; i++)
        read_item(&reading, content->item, items + (size_t)i * content->item_size);
    return kz_reader_done(reader) ? KEZEK_OK : KEZEK_PROTOCOL;
}

void kz_contents_finish(struct kz_contents *contents)
{
    free(contents->items);
    contents->items = NULL;
}
