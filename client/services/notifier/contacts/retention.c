/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when contacts, the staff log and the reasons for decisions are deleted. */
#include "client/services/notifier/contacts/retention.h"

#include "client/common/process/logger.h"
#include "client/services/notifier/contacts/contact_store.h"
#include "client/services/notifier/contacts/staff_log.h"
#include "client/services/notifier/store/decisions.h"
#include "client/services/notifier/store/done_requests.h"

#define TICK_MS  1000
#define SWEEP_MS INT64_C(86400000)

static void note_failure(struct kz_retention *retention, const struct kz_error *error)
{
    if (!retention->is_failure_logged)
        kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error->text);
    retention->is_failure_logged = true;
    retention->sweep_at = 0;
}

/* Deletes the obsolete contacts of the applications FIRST to LAST. If one has to be kept for now,
 * brings the next sweep forward. */
static enum kz_status delete_contacts(struct kz_retention *retention, const struct kz_view *view,
                                      uint64_t first, uint64_t last, struct kz_error *error)
{
    int64_t soon = view->now + KZ_REASSIGNMENT_MS + 1;
    bool has_kept = false;
    enum kz_status status =
        kz_contact_delete_obsolete(retention->database, view, first, last, &has_kept, error);

    if (has_kept && retention->sweep_at > soon) retention->sweep_at = soon;
    return status;
}

static void on_tick(uv_timer_t *timer)
{
    struct kz_retention *retention = timer->data;
    struct kz_database *database = retention->database;
    struct kz_error error;
    int64_t now = 0;
    const struct kz_machine *machine = retention->current_state(retention->context, &now);
    const struct kz_view view = {
        .machine = machine, .now = now, .changes = retention->changes, .mirror = retention->mirror};

    /* An I/O error may have undone a deletion that was not synced yet. */
    if (kz_database_io_errors(database) != retention->io_errors) retention->sweep_at = 0;
    if (machine == NULL || now < retention->sweep_at) return;
    retention->io_errors = kz_database_io_errors(database);
    retention->sweep_at = now + SWEEP_MS;
    if (delete_contacts(retention, &view, 1, INT64_MAX, &error) != KZ_OK ||
        kz_staff_log_expire(database, now, &error) != KZ_OK ||
        kz_done_requests_expire(database, now, &error) != KZ_OK ||
        kz_decisions_expire(database, &view, &error) != KZ_OK) {
        note_failure(retention, &error);
        return;
    }
    retention->is_failure_logged = false;
}

void kz_retention_open(struct kz_retention *retention, uv_loop_t *loop)
{
    (void)uv_timer_init(loop, &retention->timer);
    retention->timer.data = retention;
    (void)uv_timer_start(&retention->timer, on_tick, TICK_MS, TICK_MS);
}

void kz_retention_close(struct kz_retention *retention)
{
    uv_close((uv_handle_t *)&retention->timer, NULL);
}

void kz_retention_entry_applied(struct kz_retention *retention, const struct kz_machine *machine,
                                const struct kz_entry *entry)
{
    const struct kz_view view = {
        .machine = machine, .now = kz_machine_time(machine), .changes = retention->changes};
    struct kz_machine_change change;
    struct kz_error error;

    for (uint32_t cursor = 0; kz_machine_next_change(machine, &cursor, &change);) {
        bool may_have_ended =
            change.after.state == KZ_ENROLLED || change.after.state == KZ_WITHDRAWN;
        if (entry->type != KZ_SECRET && !may_have_ended) continue;
        if (delete_contacts(retention, &view, change.application, change.application, &error) !=
            KZ_OK)
            note_failure(retention, &error);
    }
}
