/* SPDX-License-Identifier: Apache-2.0 */
/* Deletes contacts as soon as they are obsolete, and the staff log and reasons as they expire.
 *
 * An entry that ends an application or replaces its code deletes the contact at once. A sweep over
 * all contacts catches everything else. It runs at startup, once a day, and after a failure.
 * It also runs an hour after a contact was kept because its child may be being reassigned. */
#ifndef KZ_NOTIFIER_CONTACTS_RETENTION_H
#define KZ_NOTIFIER_CONTACTS_RETENTION_H

#include "client/services/notifier/store/database.h"
#include "statemachine/rules/machine.h"

#include <uv.h>

struct kz_change_index;
struct kz_mirror;

/* The owner sets the first five fields and zeroes the others. */
struct kz_retention {
    struct kz_database *database;
    const struct kz_change_index *changes;
    const struct kz_mirror *mirror;
    /* Writes the cluster's current time to OUT_NOW. Returns the mirror's state machine, or NULL
     * while the mirror is behind the cluster. */
    const struct kz_machine *(*current_state)(void *context, int64_t *out_now);
    void *context;

    uv_timer_t timer;
    int64_t sweep_at;   /* The time of the next sweep, or 0 if one is due. */
    uint64_t io_errors; /* The database's count at the last sweep. */
    bool is_failure_logged;
};

void kz_retention_open(struct kz_retention *retention, uv_loop_t *loop);
void kz_retention_close(struct kz_retention *retention);

/* Deletes the contacts that ENTRY made obsolete. MACHINE must have just accepted that entry. */
void kz_retention_entry_applied(struct kz_retention *retention, const struct kz_machine *machine,
                                const struct kz_entry *entry);

#endif
