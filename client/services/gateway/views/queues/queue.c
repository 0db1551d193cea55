/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the JSON and CSV listings of queues, with the waiting applications ordered by position. */
#include "client/common/json/json_writer.h"
#include "client/replay/report/csv.h"
#include "client/services/gateway/views/base/json_members.h"
#include "client/services/gateway/views/queues/wishless_counts.h"
#include "client/services/gateway/views/views.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define HEAD_SIZE_MAX 512
#define ROW_SIZE_MAX  192

static json_t *waiting(const uint32_t counts[static KZ_WAITING_SETS])
{
    return json_pack("{sI sI sI sI}", "owed", (json_int_t)counts[KZ_OWED], "out_of_turn",
                     (json_int_t)counts[KZ_OUT_OF_TURN], "first_priority",
                     (json_int_t)counts[KZ_FIRST_PRIORITY], "general",
                     (json_int_t)counts[KZ_GENERAL]);
}

static uint32_t count_waiting(const struct kz_calling *calling)
{
    uint32_t count = 0;
    for (unsigned set = 0; set < KZ_WAITING_SETS; set++)
        count += calling->waiting[set];
    return count;
}

json_t *kz_view_queues(const struct kz_view *view, struct kz_wishless_counts *wishless,
                       uint32_t territory)
{
    struct kz_local local;
    json_t *list = json_array();

    if (!kz_local_read(view, territory, &local)) {
        json_decref(list);
        return NULL;
    }
    for (uint16_t year = KZ_BIRTH_YEAR_MAX; year >= KZ_BIRTH_YEAR_MIN; year--) {
        for (unsigned kind = 0; kind < KZ_KIND_END; kind++) {
            struct kz_queue_id id = {territory, year, (uint8_t)kind};
            struct kz_queue_view queue;
            struct kz_calling calling;
            if (!kz_machine_queue(view->machine, id, &queue)) continue;
            if (!kz_machine_calling(view->machine, id, &calling)) continue;
            (void)json_array_append_new(
                list,
                json_pack("{si ss sI so sI sI}", "birth_year", (int)year, "kind",
                          kz_enum_name(&kz_kind_names, kind), "count",
                          (json_int_t)count_waiting(&calling), "waiting", waiting(calling.waiting),
                          "open_places", (json_int_t)queue.open_places, "without_wishes",
                          (json_int_t)kz_wishless_counts_get(wishless, id)));
        }
    }
    return json_pack("{sI sI so}", "index", (json_int_t)kz_machine_applied(view->machine),
                     "territory", (json_int_t)territory, "queues", list);
}

static char *put_row(char *out, const struct kz_local *local, uint32_t position,
                     const struct kz_application_view *application)
{
    char time[KZ_INSTANT_SIZE];

    out = kz_put_unsigned(stpcpy(out, "{\"position\":"), position);
    out = kz_member_number(out, "application", application->number);
    out = kz_member_name(out, "category", &kz_category_names, application->category);
    out = kz_member_bool(out, "owed", application->owed);
    (void)kz_instant_write(application->applied_at, local->territory.utc_offset_minutes, time);
    return stpcpy(kz_member_text(out, "applied_at", time), "}");
}

char *kz_view_order(const struct kz_view *view, struct kz_queue_id queue,
                    const struct kz_page_request *page, size_t *out_size)
{
    uint64_t numbers[KZ_PAGE_LIMIT_MAX];
    uint32_t first = (uint32_t)page->cursor;
    struct kz_calling calling = {.cycle = 0};
    struct kz_local local;
    char ratio[24];

    if (!kz_local_read(view, queue.territory, &local)) return NULL;
    /* This call fails if nobody has ever joined the queue. The counts of waiting applications then
     * stay zero, which is correct. */
    (void)kz_machine_calling(view->machine, queue, &calling);
    uint32_t total = count_waiting(&calling);
    uint32_t count = kz_page_count(page, total);
    KZ_ASSERT(count <= KZ_PAGE_LIMIT_MAX);
    if (count > 0) count = kz_machine_queue_order(view->machine, queue, first, numbers, count);
    (void)snprintf(ratio, sizeof ratio, "%" PRIi32 ":%" PRIi32, local.policy.first_priority,
                   local.policy.general);
    json_t *head = json_pack(
        "{sI sI si ss so sI ss sI so}", "index", (json_int_t)kz_machine_applied(view->machine),
        "territory", (json_int_t)queue.territory, "birth_year", (int)queue.birth_year, "kind",
        kz_enum_name(&kz_kind_names, queue.kind), "as_of", kz_json_instant(&local, view->as_of),
        "count", (json_int_t)total, "ratio", ratio, "first", (json_int_t)first, "next",
        kz_page_next(kz_page_following(page, total)));
    char *text = kz_alloc_resize(NULL, HEAD_SIZE_MAX + (size_t)count * ROW_SIZE_MAX);
    size_t size = json_dumpb(head, text, HEAD_SIZE_MAX, JSON_COMPACT);
    json_decref(head);
    KZ_ASSERT(size > 0 && size + sizeof ",\"rows\":[]" <= HEAD_SIZE_MAX);

    char *out = stpcpy(kz_put_key(text + size - 1, "rows"), "["); /* This reopens the object. */
    for (uint32_t i = 0; i < count; i++) {
        struct kz_application_view application;
        bool exists = kz_machine_application(view->machine, numbers[i], &application);
        KZ_ASSERT(exists);
        char *row = stpcpy(out, i == 0 ? "" : ",");
        out = put_row(row, &local, first + i, &application);
        KZ_ASSERT(out - row < ROW_SIZE_MAX);
    }
    *out_size = (size_t)(stpcpy(out, "]}") - text);
    return text;
}

/* The state of an export of one queue as CSV. `csv` is the writer that localizes the file for
 * people. If `csv` is NULL, the file is written directly to `out`, in a fixed format for
 * programs. */
struct csv_export {
    FILE *out;
    struct kz_csv *csv;
    int32_t utc_offset_minutes;
};

static void write_head(const struct csv_export *file)
{
    static const char *const columns[] = {"position", "application", "category", "applied"};

    if (file->csv == NULL) {
        (void)fputs("position,application,category,owed,applied_at\r\n", file->out);
        return;
    }
    for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++)
        kz_csv_message(file->csv, "table", columns[i]);
    kz_csv_end_row(file->csv);
}

static void write_row(const struct csv_export *file, uint32_t position,
                      const struct kz_application_view *application)
{
    const char *category = kz_enum_name(&kz_category_names, application->category);
    char at[KZ_INSTANT_SIZE];
    int32_t minutes = 0;

    if (file->csv == NULL) {
        (void)kz_instant_write(application->applied_at, file->utc_offset_minutes, at);
        (void)fprintf(file->out, "%" PRIu32 ",%" PRIu64 ",%s,%s,%s\r\n", position,
                      application->number, category, application->owed ? "true" : "false", at);
        return;
    }
    kz_csv_number(file->csv, position);
    kz_csv_number(file->csv, application->number);
    kz_csv_message(file->csv, application->owed ? "order" : "category",
                   application->owed ? "owed" : category);
    kz_csv_date(file->csv, kz_date_at(application->applied_at, file->utc_offset_minutes, &minutes));
    kz_csv_end_row(file->csv);
}

static void write_order(const struct kz_view *view, struct kz_queue_id queue,
                        const struct csv_export *file)
{
    uint64_t numbers[4096];
    struct kz_calling calling = {.cycle = 0};
    struct kz_application_view application;

    (void)kz_machine_calling(view->machine, queue, &calling);
    uint32_t total = count_waiting(&calling);
    write_head(file);
    for (uint32_t first = 1, count = 1; first <= total && count > 0; first += count) {
        count = kz_machine_queue_order(view->machine, queue, first, numbers, 4096);
        for (uint32_t i = 0; i < count; i++)
            if (kz_machine_application(view->machine, numbers[i], &application))
                write_row(file, first + i, &application);
    }
}

char *kz_view_order_csv(const struct kz_view *view, struct kz_queue_id queue,
                        const struct kz_catalogue *catalogue, size_t *out_size)
{
    struct kz_csv csv;
    struct kz_local local;
    char *text = NULL;

    if (!kz_local_read(view, queue.territory, &local)) return NULL;
    struct csv_export file = {.out = open_memstream(&text, out_size),
                              .utc_offset_minutes = local.territory.utc_offset_minutes};
    if (file.out == NULL) return NULL;
    if (catalogue != NULL) {
        kz_csv_begin(&csv, file.out, catalogue);
        file.csv = &csv;
    }
    write_order(view, queue, &file);
    bool is_whole = ferror(file.out) == 0 && fclose(file.out) == 0;
    KZ_ASSERT(is_whole); /* Without memory, the file would lack rows. */
    return text;
}
