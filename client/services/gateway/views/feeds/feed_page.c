/* SPDX-License-Identifier: Apache-2.0 */
/* Selects the rows of a page, and serializes them. A reader that begins without a cursor gets those
 * old items that still describe their applications, so all its rows are in the ledger's order. */
#include "client/services/gateway/views/feeds/feed_page.h"

#include "client/common/json/json_writer.h"
#include "client/services/gateway/views/base/json_members.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"

#include <string.h>

#define ROW_SIZE_MAX  640
#define TAIL_SIZE_MAX (KZ_FEED_CURSOR_TEXT_SIZE + 64)

/* An ITEM without a cause is a present row. */
static char *put_row(char *out, const struct kz_local *local, const struct kz_feed_item *item)
{
    const struct kz_machine_standing *values = &item->values;
    int32_t offset = local->territory.utc_offset_minutes;
    char time[KZ_INSTANT_SIZE];

    out = kz_put_unsigned(stpcpy(out, "{\"application\":"), item->application);
    out = kz_member_text(out, "cause",
                         item->cause == 0 ? "present"
                                          : kz_enum_name(&kz_entry_type_names, item->cause));
    out = kz_member_number(out, "entry", item->entry);
    out = kz_member_text(out, "time",
                         item->entry == 0 ? NULL : kz_instant_write(item->time, offset, time));
    out = kz_member_name(out, "author", &kz_author_names, item->author);
    out = kz_member_name(out, "state_before", &kz_application_state_names, item->state_before);
    out = kz_member_name(out, "state", &kz_application_state_names, values->state);
    out = kz_member_number(out, "territory", local->territory.territory);
    out = kz_member_number(out, "birth_year", values->queue.birth_year);
    out = kz_member_name(out, "kind", &kz_kind_names, values->queue.kind);
    out = kz_member_name(out, "category", &kz_category_names, values->category);
    out = kz_member_text(out, "applied_at", kz_instant_write(values->applied_at, offset, time));
    out = kz_member_bool(out, "owed", values->owed);
    out = kz_member_number(out, "kindergarten", values->kindergarten);
    out = kz_member_number(out, "destination", values->destination);
    out = kz_member_bool(out, "confirmed", values->confirmed);
    out = kz_member_date(out, "last_day", values->last_day);
    out = kz_member_date(out, "until", values->until);
    return stpcpy(kz_member_wishes(out, values->wishes), "}");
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
    out = kz_member_text(stpcpy(out, "]"), "next", kz_feed_cursor_encode(&cursor, next));
    out = stpcpy(kz_member_bool(out, "more", cursor.position < cursor.end), "}");
    *out_size = (size_t)(out - text);
    return text;
}
