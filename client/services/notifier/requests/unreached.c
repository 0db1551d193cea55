/* SPDX-License-Identifier: Apache-2.0 */
/* Selects the families for the clerks' work list. A family is listed if the last notification to
 * each of its addresses was not delivered. A family without an address is listed only while it has
 * a deadline, because many families never add one. */
#include "client/services/notifier/requests/unreached.h"

#include "client/services/notifier/content/due_notification.h"
#include "client/services/notifier/requests/responses.h"
#include "client/services/shared/views/work_page.h"

#include <assert.h>

#define ROWS_MAX     100
#define ROW_SIZE_MAX 160 /* A row as compact JSON. */

static_assert(ROWS_MAX * ROW_SIZE_MAX + 100 < 16384, "a page must fit a released gateway's buffer");

/* Returns why the family of REQUEST's application is not reached, or NULL if it is. */
static const char *reason_of(const struct kz_notifier_request *request)
{
    const struct kz_application_view *application = &request->application;
    enum kz_reach reach = kz_response_reach(request);

    if (reach == KZ_REACH_WORKS) return NULL;
    if (reach != KZ_REACH_NO_ADDRESS) return reach == KZ_REACH_TRYING ? "trying" : "failed";
    bool has_deadline =
        application->state == KZ_CALLED || kz_application_owes_documents(application);
    return has_deadline ? "no_address" : NULL;
}

static json_t *describe(void *context, const struct kz_application_view *application)
{
    struct kz_notifier_request *request = context;

    if (kz_application_has_ended(application)) return NULL;
    request->number = application->number;
    request->application = *application;
    (void)kz_machine_secret(request->view.machine, application->number, request->code_hash);
    const char *reason = reason_of(request);
    return reason == NULL ? NULL : kz_work_row(application, reason);
}

json_t *kz_request_list_unreached(const struct kz_notifier_request *request)
{
    struct kz_notifier_request of_application = *request;
    struct kz_work_page page = {
        .territory = (uint32_t)request->number, .describe = describe, .context = &of_application};
    struct kz_local local;
    const char *query = kz_request_text(request->json, "query");
    const struct kz_paging paging = {KZ_CURSOR_AFTER, ROWS_MAX, ROWS_MAX};
    char problem[KZ_PAGE_PROBLEM_SIZE];

    if (page.territory != request->number || !kz_local_read(&request->view, page.territory, &local))
        return kz_request_problem("unknown_territory", "no territory has this number");
    if (!kz_page_read(query, paging, &page.bounds, problem))
        return kz_request_problem("invalid", problem);
    return kz_work_page_read(request->view.machine, &page);
}
