/* SPDX-License-Identifier: Apache-2.0 */
/* Lists what the end of each application, or a new code for it, would erase. The ledger does not
 * show that a family has subscribed, so a bulk operation reads this list before it writes. */
#include "client/services/notifier/requests/stored.h"

#include "client/services/notifier/contacts/contact_store.h"
#include "client/services/notifier/content/due_notification.h"
#include "client/services/notifier/requests/responses.h"
#include "client/services/shared/ipc/server.h"
#include "client/services/shared/views/work_page.h"

#include <assert.h>

#define ROWS_MAX     100
#define ROW_SIZE_MAX 100 /* A row as compact JSON. */

static_assert(ROWS_MAX * ROW_SIZE_MAX + 100 < KZ_IPC_RESPONSE_SIZE, "a page must fit a response");

struct stored_listing {
    struct kz_notifier_request request; /* It is about the application that is being described. */
    enum kz_status status;
    struct kz_error error;
};

static json_t *describe(void *context, const struct kz_application_view *application)
{
    struct stored_listing *listing = context;
    struct kz_notifier_request *request = &listing->request;
    struct kz_subscription *subscriptions[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    struct kz_family_contact contact;

    if (listing->status != KZ_OK || kz_application_has_ended(application)) return NULL;
    listing->status = kz_contact_read(request->handler->database, &request->view,
                                      application->number, &contact, &listing->error);
    if (listing->status != KZ_OK) return NULL;

    request->number = application->number;
    (void)kz_machine_secret(request->view.machine, application->number, request->code_hash);
    bool is_by_family = kz_request_subscriptions(request, subscriptions) > 0 ||
                        (contact.application != 0 && !contact.is_by_staff);
    bool has_contact = contact.phone[0] != '\0';
    if (!is_by_family && !has_contact) return NULL;
    return json_pack("{sI sb sb sb}", "application", (json_int_t)application->number, "by_family",
                     is_by_family, "reachable", kz_response_is_reachable(request), "has_contact",
                     has_contact);
}

json_t *kz_request_list_stored(const struct kz_notifier_request *request)
{
    struct stored_listing listing = {.request = *request, .status = KZ_OK};
    struct kz_work_page page = {
        .territory = (uint32_t)request->number, .describe = describe, .context = &listing};
    struct kz_local local;
    const struct kz_paging paging = {KZ_CURSOR_AFTER, ROWS_MAX, ROWS_MAX};
    char problem[KZ_PAGE_PROBLEM_SIZE];

    if (page.territory != request->number || !kz_local_read(&request->view, page.territory, &local))
        return kz_request_problem("unknown_territory", "no territory has this number");
    if (!kz_page_read(kz_request_text(request->json, "query"), paging, &page.bounds, problem))
        return kz_request_problem("invalid", problem);
    json_t *response = kz_work_page_read(request->view.machine, &page);
    if (listing.status == KZ_OK) return response;
    /* An incomplete list would let the caller erase what it does not show. */
    json_decref(response);
    return kz_request_failure(&listing.error);
}
