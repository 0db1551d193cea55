/* SPDX-License-Identifier: Apache-2.0 */
/* Two queues of requests for overviews, one for territories and one for areas, which an idle handle
 * works through. */
#include "client/services/gateway/api/handlers/staff/overview.h"

#include "client/replay/report/overview/area_overview.h"
#include "client/services/gateway/api/call/list_reply.h"
#include "client/services/gateway/api/call/paging.h"
#include "client/services/shared/details/directory.h"
#include "statemachine/base/infallible_allocation.h"

#include <inttypes.h>
#include <stdio.h>

#define REQUESTS_MAX  64
#define SLICE_ROWS    8192
#define SLICE_DETAILS 256 /* A slice reads the details of this many objects. */
#define PAGE_PARTS    100
/* A kindergarten's figures, and its share of the waiting children, take about this many bytes. */
#define KINDERGARTEN_SIZE 2048

struct overview_job {
    struct kz_call *call;
    enum kz_area_level level;
    uint32_t territory;
    struct kz_page_request page; /* The parts to list, for an area. */
};

struct overview_backlog {
    struct overview_job jobs[REQUESTS_MAX]; /* In order of arrival. */
    uint32_t count;
    bool is_complete; /* True if the first job's overview is complete. */
};

struct kz_overviews {
    uv_idle_t idle;
    struct overview_backlog territories;
    struct kz_overview *of_territory; /* For the first job, or NULL before it begins. */
    struct overview_backlog areas;
    struct kz_area_overview *of_area; /* For the first job, or NULL before it begins. */
    struct kz_area_preload preload;   /* The progress of reading its details. */
};

struct kz_overviews *kz_overviews_open(uv_loop_t *loop)
{
    struct kz_overviews *overviews = kz_alloc_zeroed(sizeof *overviews);

    (void)uv_idle_init(loop, &overviews->idle);
    overviews->idle.data = overviews;
    return overviews;
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void kz_overviews_close(struct kz_overviews *overviews)
{
    KZ_ASSERT(overviews->territories.count == 0 && overviews->of_territory == NULL);
    KZ_ASSERT(overviews->areas.count == 0 && overviews->of_area == NULL);
    uv_close((uv_handle_t *)&overviews->idle, on_closed);
}

static json_t *find_details(const struct kz_overview_source *source, uint32_t territory,
                            uint32_t kindergarten, const char *language)
{
    return kz_directory_find(source->context, source->machine, territory, kindergarten, language);
}

static struct kz_overview_source source_of(const struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);

    return (struct kz_overview_source){view.machine, view.changes, view.language, find_details,
                                       view.directory};
}

/* Removes the first job, and returns its call. */
static struct kz_call *take_first(struct overview_backlog *backlog)
{
    struct kz_call *call = backlog->jobs[0].call;

    backlog->is_complete = false;
    backlog->count--;
    memmove(backlog->jobs, backlog->jobs + 1, backlog->count * sizeof *backlog->jobs);
    return call;
}

/* ---- A territory ---- */

static void describe_kindergarten(struct kz_list_writer *writer, const struct kz_call *call,
                                  const void *overview, uint32_t position)
{
    (void)call;
    kz_list_append_json(writer, kz_overview_kindergarten_to_json(overview, position));
}

static void release_overview(void *overview)
{
    kz_overview_destroy(overview);
}

static void advance_territory(struct kz_overviews *overviews)
{
    struct overview_backlog *backlog = &overviews->territories;
    const struct overview_job *job = &backlog->jobs[0];

    if (overviews->of_territory == NULL) {
        const struct kz_overview_source source = source_of(job->call);
        overviews->of_territory = kz_overview_create(&source, job->territory);
    } else if (!backlog->is_complete) {
        backlog->is_complete = kz_overview_advance(
            overviews->of_territory, kz_mirror_changes(job->call->gateway->mirror), SLICE_ROWS);
    } else {
        struct kz_reply_list list = {"kindergartens", .describe = describe_kindergarten,
                                     .release = release_overview, .data = overviews->of_territory,
                                     .row_size = KINDERGARTEN_SIZE};
        json_t *head = kz_overview_head_to_json(overviews->of_territory, &list.count);
        overviews->of_territory = NULL;
        kz_reply_list(take_first(backlog), head, list);
    }
}

/* ---- An area ---- */

/* Returns a territory of AREA in which the key of CALL is neither a clerk nor an administrator, or
 * 0 if there is none. It reads the key's actors once, however many territories there are. */
static uint32_t find_unserved(const struct kz_call *call, const struct kz_machine *machine,
                              const struct kz_area *area)
{
    bool *is_served = kz_alloc_zeroed(area->member_count * sizeof *is_served);
    struct kz_actor_fields actor = {.number = 0};
    bool serves_all = false;
    uint32_t unserved = 0;

    KZ_ASSERT(call->principal.is_staff);
    while (kz_machine_next_actor_of_key(machine, call->principal.key_hash, actor.number, &actor)) {
        if (actor.role != KZ_CLERK && actor.role != KZ_ADMINISTRATOR) continue;
        const struct kz_area_member *member = kz_area_find(area, actor.territory);
        if (member != NULL) is_served[member - area->members] = true;
        serves_all = serves_all || actor.territory == 0;
    }
    for (uint32_t i = 0; i < area->member_count && !serves_all && unserved == 0; i++)
        if (!is_served[i]) unserved = area->members[i].territory;
    free(is_served);
    return unserved;
}

/* Sends the error response that names UNSERVED. */
static void refuse_area(struct kz_call *call, enum kz_area_level level, uint32_t unserved)
{
    char detail[200];

    (void)snprintf(detail, sizeof detail,
                   "this overview needs the role clerk or administrator in every territory of the "
                   "%s, and the key has neither in territory %" PRIu32,
                   kz_area_level_names[level], unserved);
    kz_reply_error(call, "not_allowed", detail);
}

/* Begins the first job's overview, or refuses it. The roles are checked against the very list of
 * territories that is counted, so a change of details cannot add one after the check. */
static void begin_area(struct kz_overviews *overviews, const struct kz_overview_source *source)
{
    const struct overview_job *job = &overviews->areas.jobs[0];
    struct kz_area *area = kz_area_create(source, job->level, job->territory);
    uint32_t unserved = find_unserved(job->call, source->machine, area);

    overviews->preload = (struct kz_area_preload){.ordinal = 0};
    if (unserved == 0) {
        overviews->of_area = kz_area_overview_create(source, area);
        return;
    }
    kz_area_destroy(area);
    enum kz_area_level level = job->level; /* take_first() overwrites the job. */
    refuse_area(take_first(&overviews->areas), level, unserved);
}

static void advance_area(struct kz_overviews *overviews)
{
    struct overview_backlog *backlog = &overviews->areas;
    const struct overview_job *job = &backlog->jobs[0];

    if (overviews->of_area == NULL) {
        const struct kz_overview_source source = source_of(job->call);
        if (kz_area_preload(&source, job->level, job->territory, &overviews->preload,
                            SLICE_DETAILS))
            begin_area(overviews, &source);
    } else if (!backlog->is_complete) {
        backlog->is_complete = kz_area_overview_advance(
            overviews->of_area, kz_mirror_changes(job->call->gateway->mirror), SLICE_ROWS);
    } else {
        json_t *json = kz_area_overview_to_json(overviews->of_area, (uint32_t)job->page.cursor,
                                                job->page.limit);
        kz_area_overview_destroy(overviews->of_area);
        overviews->of_area = NULL;
        kz_reply(take_first(backlog), 200, json);
    }
}

/* ---- The requests ---- */

static void on_idle(uv_idle_t *idle)
{
    struct kz_overviews *overviews = idle->data;

    if (overviews->territories.count > 0) advance_territory(overviews);
    if (overviews->areas.count > 0) advance_area(overviews);
    if (overviews->territories.count + overviews->areas.count == 0) (void)uv_idle_stop(idle);
}

/* Queues the overview of LEVEL that contains TERRITORY. */
static void enqueue(struct kz_call *call, enum kz_area_level level, uint64_t territory)
{
    struct kz_overviews *overviews = call->gateway->overviews;
    bool is_area = level != KZ_AREA_TERRITORY;
    struct overview_backlog *backlog = is_area ? &overviews->areas : &overviews->territories;
    const struct kz_paging paging = {KZ_CURSOR_FIRST, PAGE_PARTS, KZ_PAGE_LIMIT_MAX};
    struct kz_page_request page = {.cursor = 0};

    if (is_area && !kz_paging_read(call, paging, &page)) return;
    if (backlog->count == REQUESTS_MAX) {
        kz_reply_error(call, "busy", "too many overviews are being computed; retry later");
    } else {
        backlog->jobs[backlog->count++] =
            (struct overview_job){call, level, (uint32_t)territory, page};
        (void)uv_idle_start(&overviews->idle, on_idle);
    }
}

void kz_get_overview(struct kz_call *call)
{
    enqueue(call, KZ_AREA_TERRITORY, call->numbers[0]);
}

void kz_get_district_overview(struct kz_call *call)
{
    enqueue(call, KZ_AREA_DISTRICT, call->numbers[0]);
}

void kz_get_region_overview(struct kz_call *call)
{
    enqueue(call, KZ_AREA_REGION, call->numbers[0]);
}

void kz_get_country_overview(struct kz_call *call)
{
    struct kz_territory_fields first;
    struct kz_policy_fields policy;

    if (kz_machine_territory_at(kz_mirror_machine(call->gateway->mirror), 1, &first, &policy))
        enqueue(call, KZ_AREA_COUNTRY, first.territory);
    else
        kz_reply_error(call, "unknown_territory", "the ledger has no territory yet");
}
