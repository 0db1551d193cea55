/* SPDX-License-Identifier: Apache-2.0 */
/* A queue of requests for overviews, which an idle handle works through. */
#include "client/gateway/api/handlers/overview.h"

#include "client/gateway/api/territory_access.h"
#include "client/gateway/details/directory.h"
#include "client/replay/report/overview/overview.h"
#include "statemachine/base/infallible_allocation.h"

#define CALLS_MAX  64
#define SLICE_ROWS 8192

struct kz_overviews {
    uv_idle_t idle;
    struct kz_call *calls[CALLS_MAX]; /* In order of arrival. */
    uint32_t call_count;
    struct kz_overview *current; /* The overview for the first call, or NULL before it begins. */
    bool is_complete;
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
    KZ_ASSERT(overviews->call_count == 0 && overviews->current == NULL);
    uv_close((uv_handle_t *)&overviews->idle, on_closed);
}

static const json_t *find_details(void *context, uint32_t kindergarten)
{
    const struct kz_call *call = context;
    const struct kz_view view = kz_call_view(call);

    return kz_directory_find(view.directory, view.machine, (uint32_t)call->numbers[0], kindergarten,
                             view.language);
}

/* Responds to the first call with JSON. */
static void finish_call(struct kz_overviews *overviews, json_t *json)
{
    struct kz_call *call = overviews->calls[0];

    kz_overview_destroy(overviews->current);
    overviews->current = NULL;
    overviews->is_complete = false;
    overviews->call_count--;
    for (uint32_t i = 0; i < overviews->call_count; i++)
        overviews->calls[i] = overviews->calls[i + 1];
    if (overviews->call_count == 0) (void)uv_idle_stop(&overviews->idle);
    kz_reply(call, 200, json);
}

static void on_idle(uv_idle_t *idle)
{
    struct kz_overviews *overviews = idle->data;
    struct kz_call *call = overviews->calls[0];
    const struct kz_mirror *mirror = call->gateway->mirror;

    if (overviews->current == NULL) {
        overviews->current = kz_overview_create(kz_mirror_machine(mirror),
                                                (uint32_t)call->numbers[0], find_details, call);
        KZ_ASSERT(overviews->current != NULL); /* A territory is never removed. */
    } else if (!overviews->is_complete) {
        overviews->is_complete =
            kz_overview_advance(overviews->current, kz_mirror_changes(mirror), SLICE_ROWS);
    } else {
        finish_call(overviews, kz_overview_to_json(overviews->current));
    }
}

void kz_get_overview(struct kz_call *call)
{
    struct kz_overviews *overviews = call->gateway->overviews;

    if (!kz_territory_access_require(call, call->numbers[0], KZ_CLERK)) return;
    if (overviews->call_count == CALLS_MAX) {
        kz_reply_error(call, "busy", "too many overviews are being computed; retry later");
    } else {
        overviews->calls[overviews->call_count++] = call;
        (void)uv_idle_start(&overviews->idle, on_idle);
    }
}
