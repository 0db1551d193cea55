/* SPDX-License-Identifier: Apache-2.0 */
/* Reminds a family of its referral or transfer. The reminder is recorded before it is sent, so that
 * neither a restart nor a second member of staff can send another on the same day. */
#include "client/services/notifier/requests/reminders.h"

#include "client/services/notifier/contacts/staff_log.h"
#include "client/services/notifier/content/due_notification.h"
#include "client/services/notifier/requests/responses.h"

json_t *kz_request_remind(const struct kz_notifier_request *request)
{
    const struct kz_request_handler *handler = request->handler;
    struct kz_subscription *listed[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count = kz_request_subscriptions(request, listed);
    struct kz_reminder reminder;
    struct kz_error error;

    if (!kz_application_owes_documents(&request->application))
        return kz_request_problem(
            "wrong_state",
            "only a referred application, or an unconfirmed member of a transfer, can be reminded");
    if (kz_reminder_read(handler->database, request->number, &reminder, &error) != KZ_OK)
        return kz_request_failure(&error);
    if (kz_request_is_today(request, reminder.at))
        return kz_request_too_many("this family has already been reminded today",
                                   kz_request_midnight(request, 1) - request->view.now);
    if (!kz_response_is_reachable(request))
        return kz_request_problem("no_address",
                                  "the family has no confirmed address that can be notified");

    reminder = (struct kz_reminder){request->number, kz_application_turn(&request->application),
                                    request->view.now};
    if (kz_reminder_record(handler->database, &reminder, &error) != KZ_OK)
        return kz_request_failure(&error);
    for (unsigned i = 0; i < count; i++) {
        if (!listed[i]->is_confirmed) continue;
        kz_dispatcher_repeat(handler->dispatcher, listed[i]);
        /* If this write fails, the store repeats it, and the reminder is still sent. */
        (void)kz_subscription_store_put(handler->store, listed[i], &error);
    }
    return kz_response_for_staff(request);
}
