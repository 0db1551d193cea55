/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which notification is due for an application, from the state machine and the record of
 * what one address knows. The functions perform no I/O.
 *
 * A notification is one of three sorts:
 * - An *event*, such as a lapsed referral, is noted when its step is seen, and stays due until it
 *   is sent. The steps are in the mirror, so an event that happens during downtime is not missed.
 * - A *condition*, such as an open turn or a closed kindergarten, is due while it holds and the
 *   family has not been told of it.
 * - A *final* notification ends the subscription, and replaces all others.
 */
#ifndef KZ_NOTIFIER_CONTENT_DUE_NOTIFICATION_H
#define KZ_NOTIFIER_CONTENT_DUE_NOTIFICATION_H

#include "client/replay/explain/entry_queue_changes.h"
#include "client/services/notifier/content/notification.h"
#include "client/services/shared/views/view.h"

/* An application as its family would see it now. It is valid until the next entry is applied. */
struct kz_situation {
    struct kz_view view;
    /* False if the ledger has no such application, because it was restored from an older backup.
     * Then only `application.number` is set, and `local` describes the first territory. */
    bool exists;
    struct kz_application_view application;
    struct kz_local local;
    unsigned closed_wishes; /* Bit i is set if the kindergarten of wish i is closed. */
    /* The kindergarten of the referral, the destination of the transfer, or else the one that the
     * child attends. Its number is 0 if there is none. */
    struct kz_kindergarten_fields kindergarten;
    /* True if the department has reassigned the child to the section that it attends. */
    bool is_reassigned;
    /* The application has no step after this entry, so a search for one begins here. */
    uint64_t step_index_max;
    /* The dispatcher sets these two for the notification that is due: the result of
     * kz_cause_find(), and whether staff have given a reason for that entry. */
    const struct kz_step *cause;
    bool has_reason;
};

/* Returns true if APPLICATION waits for nothing: it is withdrawn, or it is enrolled and has neither
 * wishes nor a transfer. The notifier keeps no data about the family of such an application. */
bool kz_application_has_ended(const struct kz_application_view *application);

/* Returns true if APPLICATION has ended, but perhaps only for a moment: within the last hour, the
 * department recorded that the child left a section. A reassignment then records the new section
 * and enters the wishes again, so the family's data must be kept, and nothing may be sent yet. */
bool kz_application_may_resume(const struct kz_view *view,
                               const struct kz_application_view *application);

/* Returns true if the next entries may still change why APPLICATION has ended. That is so if it may
 * resume, or if an import has just ended it and may turn out to be undone. */
bool kz_application_awaits_reason(const struct kz_view *view,
                                  const struct kz_application_view *application);

/* Returns true if the family of APPLICATION has to bring documents to a kindergarten, for a
 * referral or for a transfer in which it is not confirmed yet. */
bool kz_application_owes_documents(const struct kz_application_view *application);

/* Returns the index of the bulletin, the referral or the transfer for which APPLICATION has a last
 * day, or 0 if there is none. All three are called its turn here. */
uint64_t kz_application_turn(const struct kz_application_view *application);

/* Reads the situation of APPLICATION in VIEW. Returns false if the ledger has no territory
 * or has not reached the application's entry. */
bool kz_situation_read(const struct kz_view *view, uint64_t application,
                       struct kz_situation *out_situation);

/* Returns the record of a family that knows SITUATION, because it is looking at its page. */
struct kz_notified_state kz_notified_all(const struct kz_situation *situation);

/* Completes a record that version 1 of the store wrote, whose last message was sent at SENT_AT.
 * That version sent no bad news, so the events of the last month that followed the message become
 * due, and so does a rest that began earlier. */
void kz_notified_upgrade(struct kz_notified_state *notified, const struct kz_situation *situation,
                         int64_t sent_at);

/* Returns true if NOTIFIED covers the entry INDEX, whose time is TIME. Times are compared first,
 * because indexes are used again after the ledger is restored from a backup. */
bool kz_notified_covers(const struct kz_notified_state *notified, uint64_t index, int64_t time);

/* The next three functions return the bits of the notifications that the change overtakes. If such
 * a message is in flight, it describes an earlier state, so its report must not be recorded. */

/* Notes STEP, unless NOTIFIED covers it. */
uint64_t kz_notified_add_step(struct kz_notified_state *notified, const struct kz_step *step);

/* Notes that later children got places while the family waited. A family is told this once for each
 * list. */
uint64_t kz_notified_add_passed_over(struct kz_notified_state *notified);

/* Notes that the family itself has sent the list of wishes that APPLICATION has. */
uint64_t kz_notified_add_own_list(struct kz_notified_state *notified,
                                  const struct kz_application_view *application);

/* Brings NOTIFIED up to the last entry of SITUATION, and drops what is no longer true. All steps up
 * to that entry must have been noted. Returns the notification that is due first. CODE_HASH is that
 * of the code with which the address was added, or zeros if the address was switched off. */
enum kz_notification kz_notification_find(const struct kz_situation *situation,
                                          const uint8_t code_hash[static KZ_ID_SIZE],
                                          struct kz_notified_state *notified);

/* Returns true if the subscription is erased after NOTIFICATION. */
bool kz_notification_is_final(enum kz_notification notification);

/* What one message tells the family. Members that the message does not mention are 0. */
struct kz_report {
    enum kz_notification notification;
    uint64_t turn;
    int32_t deadline;
    int32_t last_day;
    uint16_t years;
    uint32_t conditions;
};

struct kz_report kz_report_of(enum kz_notification notification,
                              const struct kz_situation *situation);

/* Records that REPORT was delivered, and that no change has overtaken it. */
void kz_notified_add_report(struct kz_notified_state *notified, const struct kz_report *report);

#endif
