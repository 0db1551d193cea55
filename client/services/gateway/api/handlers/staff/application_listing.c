/* SPDX-License-Identifier: Apache-2.0 */
/* The handler of GET /api/v1/territories/T/applications, which lists a territory's applications for
 * its administrators. A page has a bounded cost, however large the cluster is. It can therefore be
 * empty although more pages follow. */
#include "client/common/json/json_writer.h"
#include "client/services/gateway/api/call/authentication.h"
#include "client/services/gateway/api/call/list_reply.h"
#include "client/services/gateway/api/call/paging.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/views/base/json_members.h"
#include "client/services/shared/views/ending.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"

#include <string.h>

#define PAGE_EXAMINED_MAX 250000 /* The applications of the territory that one page examines. */
#define ROW_SIZE_MAX      640

/* A copy of an application, so that its row can be written in a later turn. */
struct listed_application {
    struct kz_application_view view;
    uint8_t secret[KZ_ID_SIZE];
    bool has_ended;
};

/* Fills SEARCH from the query. Returns NULL on success, or an error message. */
static const char *read_search(const struct kz_call *call, struct kz_application_search *search)
{
    const char *query = call->request->query;
    char ended[KZ_HTTP_HEAD_SIZE_MAX] = "false";
    int64_t from = KZ_BIRTH_YEAR_MIN;
    int64_t to = KZ_BIRTH_YEAR_MAX;

    if (!kz_http_query_number(query, "born_from", KZ_BIRTH_YEAR_MIN, KZ_BIRTH_YEAR_MAX, &from))
        return "born_from: must be a year between 2000 and 2199";
    if (!kz_http_query_number(query, "born_to", from, KZ_BIRTH_YEAR_MAX, &to))
        return "born_to: must be a year between 2000 and 2199, and not before born_from";
    (void)kz_http_request_field(call->request, "ended", ended, sizeof ended);
    if (strcmp(ended, "true") != 0 && strcmp(ended, "false") != 0)
        return "ended: must be true or false";
    search->born_from = (uint16_t)from;
    search->born_to = (uint16_t)to;
    search->wants_ended = ended[0] == 't';
    return NULL;
}

/* Describes a live or attending application with everything that a move to another territory has to
 * preserve. A transfer is only a flag, so that its members cannot be linked. */
static char *put_current(char *out, const struct listed_application *listed)
{
    const struct kz_application_view *application = &listed->view;

    out = kz_put_hex(kz_put_key(out, "child"), application->child, KZ_ID_SIZE);
    out = kz_put_hex(kz_put_key(out, "secret"), listed->secret, KZ_ID_SIZE);
    out = kz_member_name(out, "category", &kz_category_names, application->category);
    out = kz_put_signed(kz_put_key(out, "applied_ms"), application->applied_at);
    out = kz_member_bool(out, "owed", application->owed);
    out = kz_member_wishes(out, application->wishes);
    out = kz_member_number(out, "twin", application->twin);
    out = kz_member_number(out, "attends", application->attends);
    out = kz_member_bool(out, "in_transfer", application->destination != 0);
    out = kz_member_date(out, "until", application->until);
    return kz_member_date(out, "paused_until",
                          application->state == KZ_PAUSED ? application->last_day : 0);
}

static char *put_ended(char *out, const struct kz_call *call,
                       const struct kz_application_view *application)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_ending ending = kz_ending_find_move(&view, application);
    bool may_see = ending.has_same_code || kz_auth_has_role(call, KZ_CLERK, ending.territory, 0);

    return kz_member_number(out, "moved_to", may_see ? ending.successor : 0);
}

static void describe(struct kz_list_writer *writer, const struct kz_call *call,
                     const void *applications, uint32_t position)
{
    const struct listed_application *listed =
        (const struct listed_application *)applications + position;
    const struct kz_application_view *application = &listed->view;
    char row[ROW_SIZE_MAX];
    char *out = kz_put_unsigned(stpcpy(row, "{\"application\":"), application->number);

    out = kz_member_number(out, "birth_year", application->queue.birth_year);
    out = kz_member_name(out, "kind", &kz_kind_names, application->queue.kind);
    out = kz_member_name(out, "state", &kz_application_state_names, application->state);
    out = listed->has_ended ? put_ended(out, call, application) : put_current(out, listed);
    out = stpcpy(out, "}");
    KZ_ASSERT(out < row + sizeof row);
    kz_list_append_text(writer, row, (size_t)(out - row));
}

/* Returns the cycle position (R7) of each queue in SEARCH, which determines its order. */
static json_t *describe_queues(const struct kz_machine *machine,
                               const struct kz_application_search *search)
{
    json_t *list = json_array();

    for (uint16_t year = search->born_from; year <= search->born_to; year++) {
        for (unsigned kind = 0; kind < KZ_KIND_END; kind++) {
            struct kz_queue_id id = {search->territory, year, (uint8_t)kind};
            struct kz_queue_view queue;
            if (!kz_machine_queue(machine, id, &queue)) continue;
            (void)json_array_append_new(list, json_pack("{si ss sI}", "birth_year", (int)year,
                                                        "kind", kz_enum_name(&kz_kind_names, kind),
                                                        "cycle", (json_int_t)queue.cycle));
        }
    }
    return list;
}

static void reply_page(struct kz_call *call, const struct kz_application_search *search,
                       uint32_t limit)
{
    const struct kz_view view = kz_call_view(call);
    uint64_t numbers[KZ_PAGE_LIMIT_MAX];
    uint64_t next = 0;
    uint32_t count = kz_machine_search_applications(view.machine, search, numbers, limit, &next);
    struct listed_application *listed = kz_alloc_zeroed((count + 1) * sizeof *listed);

    for (uint32_t i = 0; i < count; i++) {
        bool exists = kz_machine_application(view.machine, numbers[i], &listed[i].view);
        KZ_ASSERT(exists);
        (void)kz_machine_secret(view.machine, numbers[i], listed[i].secret);
        listed[i].has_ended = search->wants_ended;
    }
    json_t *head =
        json_pack("{sI so so}", "index", (json_int_t)kz_machine_applied(view.machine), "queues",
                  describe_queues(view.machine, search), "next", kz_page_next(next));
    kz_reply_list(
        call, head,
        (struct kz_reply_list){"applications", count, describe, free, listed, sizeof *listed});
}

void kz_get_applications(struct kz_call *call)
{
    struct kz_application_search search = {.territory = (uint32_t)call->numbers[0],
                                           .examined_max = PAGE_EXAMINED_MAX};
    const struct kz_paging paging = {KZ_CURSOR_AFTER, KZ_PAGE_LIMIT_MAX, KZ_PAGE_LIMIT_MAX};
    struct kz_page_request page;

    const char *failure = read_search(call, &search);
    if (failure != NULL) {
        kz_reply_error(call, "invalid", failure);
    } else if (kz_paging_read(call, paging, &page)) {
        search.after = page.cursor;
        reply_page(call, &search, page.limit);
    }
}
