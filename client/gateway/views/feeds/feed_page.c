/* SPDX-License-Identifier: Apache-2.0 */
/* Selects the rows of a page, and serializes them. A reader that begins without a cursor gets those
 * old items that still describe their applications, so all its rows are in the ledger's order. */
#include "client/gateway/views/feeds/feed_page.h"

#include "client/common/json/json_writer.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"

#include <string.h>

#define ROW_SIZE_MAX  640
#define TAIL_SIZE_MAX (KZ_FEED_CURSOR_TEXT_SIZE + 64)

/* Each of these appends one member, which is null if it has no value, and returns the new end. */

static char *put_text(char *out, const char *name, const char *text)
{
    out = kz_put_key(out, name);
    return text == NULL ? stpcpy(out, "null") : kz_put_quoted(out, text);
}

static char *put_name(char *out, const char *name, const struct kz_enum_names *names, uint8_t value)
{
    return put_text(out, name,
                    kz_enum_name_exists(names, value) ? kz_enum_name(names, value) : NULL);
}

static char *put_number(char *out, const char *name, uint32_t number)
{
    return number == 0 ? put_text(out, name, NULL) : kz_put_unsigned(kz_put_key(out, name), number);
}

static char *put_date(char *out, const char *name, int32_t date)
{
    char text[KZ_DATE_TEXT_SIZE];

    if (date != 0) kz_date_format(date, text);
    return put_text(out, name, date == 0 ? NULL : text);
}

static char *put_bool(char *out, const char *name, bool value)
{
    return stpcpy(kz_put_key(out, name), value ? "true" : "false");
}

/* An ITEM without a cause is a present row. */
static char *put_row(char *out, const struct kz_local *local, const struct kz_feed_item *item)
{
    const struct kz_machine_standing *values = &item->values;
    int32_t offset = local->territory.utc_offset_minutes;
    char time[KZ_INSTANT_SIZE];

    out = kz_put_unsigned(stpcpy(out, "{\"application\":"), item->application);
    out = put_text(out, "cause",
                   item->cause == 0 ? "present" : kz_enum_name(&kz_entry_type_names, item->cause));
    out = put_number(out, "entry", item->entry);
    out =
        put_text(out, "time", item->entry == 0 ? NULL : kz_instant_write(item->time, offset, time));
    out = put_name(out, "author", &kz_author_names, item->author);
    out = put_name(out, "state_before", &kz_application_state_names, item->state_before);
    out = put_name(out, "state", &kz_application_state_names, values->state);
    out = put_number(out, "territory", local->territory.territory);
    out = put_number(out, "birth_year", values->queue.birth_year);
    out = put_name(out, "kind", &kz_kind_names, values->queue.kind);
    out = put_name(out, "category", &kz_category_names, values->category);
    out = put_text(out, "applied_at", kz_instant_write(values->applied_at, offset, time));
    out = put_bool(out, "owed", values->owed);
    out = put_number(out, "kindergarten", values->kindergarten);
    out = put_number(out, "destination", values->destination);
    out = put_bool(out, "confirmed", values->confirmed);
    out = put_date(out, "last_day", values->last_day);
    out = put_date(out, "until", values->until);
    out = stpcpy(kz_put_key(out, "wishes"), "[");
    for (unsigned i = 0; i < KZ_WISHES_MAX && values->wishes[i] != 0; i++)
        out = kz_put_unsigned(stpcpy(out, i == 0 ? "" : ","), values->wishes[i]);
    return stpcpy(out, "]}");
}

char *kz_feed_page_write(const struct kz_machine *machine, const struct kz_local *local,
                         struct kz_feed_cursor cursor, const struct kz_feed_item *items,
                         uint32_t count, uint32_t limit, size_t *out_size)
{
    char *text =
        kz_alloc_resize(NULL, (count < limit ? count : limit) * ROW_SIZE_MAX + TAIL_SIZE_MAX);
    char *out = stpcpy(text, "{\"changes\":[");
    char next[KZ_FEED_CURSOR_TEXT_SIZE];
    uint32_t row_count = 0;
    uint32_t i = 0;

    for (; i < count && row_count < limit; i++) {
        struct kz_feed_item item = items[i];
        if (cursor.position++ < cursor.start) {
            if (!kz_feed_is_present(machine, cursor.feed, &item)) continue;
            item = (struct kz_feed_item){.application = item.application,
                                         .state_before = KZ_NOT_HERE,
                                         .values = item.values};
        }
        char *row = stpcpy(out, row_count++ == 0 ? "" : ",");
        out = put_row(row, local, &item);
        KZ_ASSERT(out - row < ROW_SIZE_MAX);
    }
    if (i > 0) cursor.mark = kz_feed_cursor_mark(&items[i - 1]);
    out = put_text(stpcpy(out, "]"), "next", kz_feed_cursor_encode(&cursor, next));
    out = stpcpy(put_bool(out, "more", cursor.position < cursor.end), "}");
    *out_size = (size_t)(out - text);
    return text;
}
