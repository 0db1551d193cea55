/* SPDX-License-Identifier: Apache-2.0 */
/* The table of contacts. A contact is the name and the telephone number by which staff can reach
 * the family of one application. The functions fail as those of database.h do. */
#ifndef KZ_NOTIFIER_CONTACTS_CONTACT_STORE_H
#define KZ_NOTIFIER_CONTACTS_CONTACT_STORE_H

#include "client/services/notifier/contacts/typed_text.h"
#include "client/services/notifier/store/database.h"
#include "client/services/shared/views/view.h"

struct kz_family_contact {
    uint64_t application;
    uint8_t code_hash[KZ_ID_SIZE]; /* The application's code when the contact was written. */
    /* An erased contact keeps its row with both texts empty, so that the family's page can say who
     * erased it and when. */
    char name[KZ_NAME_SIZE];
    char phone[KZ_PHONE_SIZE];
    /* When it was written or erased, on the cluster's clock. Each change increases it, so it also
     * serves as the contact's revision. */
    int64_t at;
    bool is_by_staff;
    bool is_imported; /* An import wrote or erased it, so a later one may too. Implies staff. */
};

/* Reads the contact of APPLICATION into OUT. OUT is all zeros if there is none, or if it is
 * obsolete in VIEW because the application has ended or has another code. A contact that was
 * written after the entry to which the ledger was restored outlives a code that this voided. */
enum kz_status kz_contact_read(struct kz_database *database, const struct kz_view *view,
                               uint64_t application, struct kz_family_contact *out,
                               struct kz_error *error);

/* Writes COUNT CONTACTS durably, all or none. Each replaces its application's earlier contact. */
enum kz_status kz_contact_write(struct kz_database *database,
                                const struct kz_family_contact *contacts, size_t count,
                                struct kz_error *error);

/* Deletes the contacts of the applications FIRST to LAST that are obsolete in VIEW. The deletion is
 * durable after the next kz_database_maintain(). A contact is kept while its application may resume
 * (kz_application_may_resume()), and OUT_HAS_KEPT says whether there was one. */
enum kz_status kz_contact_delete_obsolete(struct kz_database *database, const struct kz_view *view,
                                          uint64_t first, uint64_t last, bool *out_has_kept,
                                          struct kz_error *error);

#endif
