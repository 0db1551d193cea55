/* SPDX-License-Identifier: Apache-2.0 */
/* What a family is to be told, by where its application stands now and what it knows already. So
 * nothing is lost when the process was away, nothing is told twice, and it does not matter which
 * entry led there. Pure. */
#ifndef KZ_NOTIFY_PENDING_NOTIFICATION_H
#define KZ_NOTIFY_PENDING_NOTIFICATION_H

#include "client/gateway/views/view.h"

enum kz_notification {
    KZ_NOTIFICATION_NONE,
    KZ_NOTIFICATION_TURN,     /* choose a kindergarten */
    KZ_NOTIFICATION_PLACE,    /* a place is yours: bring the papers */
    KZ_NOTIFICATION_LAST_DAY, /* of one of these is tomorrow */
    KZ_NOTIFICATION_OWED,     /* a place was taken back, you come first */
    KZ_NOTIFICATION_YEAR,     /* a year in the queue: still waiting? */
    KZ_NOTIFICATION_CONFIRM,  /* no news of the queue: is this address yours? */
    KZ_NOTIFICATION_END,
};

/* What a family knows. */
struct kz_notified_state {
    uint64_t turn;    /* that it was called or got a place: the bulletin or the referral; 0: no */
    int32_t last_day; /* the one that it was reminded of; 0: none */
    bool year;
};

/* Finds what a family that KNOWS so much is to be told about APPLICATION, which is live, at the
 * time of LOCAL, and what it knows after that. A last day is near from the evening's list on. */
enum kz_notification kz_notification_find(const struct kz_application_view *application,
                                          const struct kz_local *local,
                                          const struct kz_notified_state *known,
                                          struct kz_notified_state *out_known);

/* Returns: whether news can be too old to be told. The others are true when they are told. */
bool kz_notification_age(enum kz_notification news);

#endif
