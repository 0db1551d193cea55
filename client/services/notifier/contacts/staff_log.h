/* SPDX-License-Identifier: Apache-2.0 */
/* The record of what staff did to reach families: their looks at contacts, and their reminders. It
 * holds no personal data, outlives the contacts, and is kept for KZ_STAFF_LOG_KEPT_MS. Times are on
 * the cluster's clock. The functions fail as those of database.h do. */
#ifndef KZ_NOTIFIER_CONTACTS_STAFF_LOG_H
#define KZ_NOTIFIER_CONTACTS_STAFF_LOG_H

#include "client/services/notifier/store/database.h"
#include "statemachine/record/state_views.h"

#define KZ_STAFF_LOG_KEPT_MS (365 * INT64_C(86400000))
#define KZ_LOOKS_LISTED_MAX  100

/* One occasion on which a member of staff was shown a contact. */
struct kz_look {
    int64_t id; /* It increases with each look. */
    uint64_t application;
    uint32_t territory; /* The application's territory. */
    /* The actor, with the role and the kindergarten (or 0) that it had at that time. */
    uint32_t actor;
    uint8_t role;
    uint32_t kindergarten;
    int64_t at;
};

/* Looks, newest first. */
struct kz_looks {
    struct kz_look looks[KZ_LOOKS_LISTED_MAX];
    size_t count;
    bool has_more; /* Only kz_looks_of_actor() sets it. */
};

/* Records LOOK durably, with a new id. CODE_HASH is the application's present code. */
enum kz_status kz_look_record(struct kz_database *database, const struct kz_look *look,
                              const uint8_t code_hash[static KZ_ID_SIZE], struct kz_error *error);

/* Counts the looks of ACTOR at or after the time SINCE. */
enum kz_status kz_looks_count(struct kz_database *database, uint32_t actor, int64_t since,
                              unsigned *out_count, struct kz_error *error);

/* Lists the looks of ACTOR whose id is less than BEFORE. */
enum kz_status kz_looks_of_actor(struct kz_database *database, uint32_t actor, int64_t before,
                                 struct kz_looks *out, struct kz_error *error);

/* Lists the ten latest looks of each actor at APPLICATION, whose present code is CODE_HASH. If they
 * do not all fit, each actor's latest look takes precedence, so that no actor can hide another. */
enum kz_status kz_looks_at_application(struct kz_database *database,
                                       const struct kz_application_view *application,
                                       const uint8_t code_hash[static KZ_ID_SIZE],
                                       struct kz_looks *out, struct kz_error *error);

/* The last time that staff had the notification of a referral or a transfer sent again. */
struct kz_reminder {
    uint64_t application;
    uint64_t referral; /* The index of the referral or the transfer. */
    int64_t at;
};

/* Reads the last reminder of APPLICATION into OUT, which is all zeros if there was none. */
enum kz_status kz_reminder_read(struct kz_database *database, uint64_t application,
                                struct kz_reminder *out, struct kz_error *error);

/* Records REMINDER durably, in place of the application's previous one. */
enum kz_status kz_reminder_record(struct kz_database *database, const struct kz_reminder *reminder,
                                  struct kz_error *error);

/* Deletes the looks and the reminders that are too old at the time NOW. */
enum kz_status kz_staff_log_expire(struct kz_database *database, int64_t now,
                                   struct kz_error *error);

#endif
