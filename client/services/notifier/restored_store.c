/* SPDX-License-Identifier: Apache-2.0 */
/* Erases the subscriptions whose quiet ending a restored store may have lost. */
#include "client/services/notifier/restored_store.h"

#include "client/common/process/logger.h"
#include "client/services/notifier/content/due_notification.h"
#include "client/services/notifier/store/decisions.h"
#include "client/services/shared/views/ending.h"
#include "client/services/shared/views/last_step.h"
#include "log/files/directory.h"

#include <unistd.h>

#define MARKER_NAME "addresses.restored"

static bool is_transfer_decline(const struct kz_step *step, const void *context)
{
    (void)context;
    return kz_step_attendance_event(step) == KZ_TRANSFER_DECLINED;
}

/* Returns the withdrawal or the departure that ended APPLICATION, or else a decline of its transfer
 * that is news to SUBSCRIPTION. Only these can be quiet. Returns NULL if there is none. */
static const struct kz_step *find_ending(const struct kz_view *view,
                                         const struct kz_application_view *application,
                                         const struct kz_subscription *subscription)
{
    const struct kz_step *step = kz_ending_step(view, application);

    if (step != NULL && (step->type == KZ_WITHDRAW || step->type == KZ_LEAVE)) return step;
    step = kz_last_step_find(view->changes, application, is_transfer_decline, NULL);
    return step != NULL && step->index > subscription->notified.index ? step : NULL;
}

/* Returns true if the department has ended the application of SUBSCRIPTION, and DATABASE does not
 * say whether the family may be notified of that. */
static bool may_have_ended_quietly(struct kz_database *database, const struct kz_view *view,
                                   const struct kz_subscription *subscription)
{
    struct kz_application_view application;
    struct kz_decisions decisions;
    struct kz_error error;

    if (!kz_machine_application(view->machine, subscription->application, &application) ||
        !kz_application_has_ended(&application))
        return false;
    const struct kz_step *ending = find_ending(view, &application, subscription);
    if (ending == NULL || ending->author != KZ_AUTHOR_DEPARTMENT) return false;
    if (kz_decisions_read(database, view, application.number, &decisions, &error) != KZ_OK)
        return true;
    for (size_t i = 0; i < decisions.count; i++)
        if (decisions.items[i].index == ending->index) return false;
    return true;
}

enum kz_status kz_restored_store_reconcile(struct kz_subscription_store *store,
                                           const char *directory, const struct kz_view *view,
                                           struct kz_error *error)
{
    struct kz_database *database = kz_subscription_store_database(store);
    struct kz_subscription *subscription = NULL;
    char marker[KZ_PATH_SIZE];
    unsigned erased = 0;
    enum kz_status status = kz_path_join(directory, MARKER_NAME, marker, error);

    if (status != KZ_OK || access(marker, F_OK) != 0) return status;
    for (uint32_t at = 0; (subscription = kz_subscription_store_next(store, &at)) != NULL;) {
        if (!may_have_ended_quietly(database, view, subscription)) continue;
        /* The compaction repeats a failed write. */
        (void)kz_subscription_store_erase_unsynced(store, subscription, error);
        erased++;
    }
    kz_logger_write(KZ_LEVEL_INFO, "store_restored erased=%u", erased);
    status = kz_subscription_store_compact(store, error);
    if (status != KZ_OK) return status;
    if (unlink(marker) != 0) return kz_file_fail("remove", marker, error);
    return kz_directory_sync(directory, error);
}
