/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the reasons that staff give for their decisions.
 *
 * A reason is stored before its command is sent, so it names the command by its request id. It
 * *counts* while the ledger has accepted that request from the same key for the same application.
 * This is looked up at each use and never stored, so a crash, downtime or a restored ledger cannot
 * attach a reason to the wrong entry. The ledger remembers a request id for 400 days (R29), and
 * that is the retention period KZ_REASON_DAYS.
 *
 * A key has one actor for each of its roles, and an actor's number can pass to another key. Rows
 * and entries name only actors, so each is attributed to the key that its actor had at that time.
 *
 * The functions fail as those of database.h and kz_mirror_read_entry() do. */
#ifndef KZ_NOTIFIER_STORE_DECISIONS_H
#define KZ_NOTIFIER_STORE_DECISIONS_H

#include "client/replay/history/head_rights.h"
#include "client/services/notifier/store/database.h"
#include "client/services/shared/views/view.h"

#define KZ_REASON_CHARACTERS_MAX 500
#define KZ_REASON_SIZE           (4 * KZ_REASON_CHARACTERS_MAX + 1)
#define KZ_DECISIONS_MAX         30 /* For one application, including those that do not count. */
/* How long a reason that does not count waits for its command. */
#define KZ_DECISION_WAIT_MS INT64_C(86400000)

struct kz_decision {
    int64_t id; /* The row's key, or 0 for a new row. */
    uint64_t application;
    uint8_t request[KZ_ID_SIZE];
    uint32_t actor; /* Any actor that the author's key had at `stored_at`. */
    char reason[KZ_REASON_SIZE];
    bool wants_quiet; /* True if staff chose to inform the family personally. */
    int64_t stored_at;

    uint8_t author[KZ_KEY_PREFIX_SIZE]; /* The beginning of that key's hash. It is not stored. */
    /* The entry of a reason that counts. These fields are not stored, and are otherwise 0. */
    uint64_t index;
    int64_t time;
    enum kz_entry_type type;
    /* True if the entry ended an application or a transfer without a notification. Only
     * kz_decisions_read() sets it. */
    bool is_quiet;
};

struct kz_decisions {
    struct kz_decision items[KZ_DECISIONS_MAX];
    size_t count;
};

/* Fills in the author of DECISION, and its entry if it counts in the ledger of VIEW. */
enum kz_status kz_decision_resolve(struct kz_decision *decision, const struct kz_view *view,
                                   struct kz_error *error);

/* Reads and resolves the decisions about APPLICATION, in descending order of `index`. */
enum kz_status kz_decisions_read(struct kz_database *database, const struct kz_view *view,
                                 uint64_t application, struct kz_decisions *out,
                                 struct kz_error *error);

/* Writes DECISION durably. */
enum kz_status kz_decision_write(struct kz_database *database, const struct kz_decision *decision,
                                 struct kz_error *error);

/* Deletes the decisions that do not count, unless they were stored within the last day. */
enum kz_status kz_decisions_expire(struct kz_database *database, const struct kz_view *view,
                                   struct kz_error *error);

#endif
