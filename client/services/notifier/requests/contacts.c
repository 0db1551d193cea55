/* SPDX-License-Identifier: Apache-2.0 */
/* The actions that write, import, erase and show contacts, and that list an actor's looks. */
#include "client/services/notifier/requests/contacts.h"

#include "client/services/notifier/contacts/contact_store.h"
#include "client/services/notifier/contacts/staff_log.h"
#include "client/services/notifier/content/due_notification.h"
#include "client/services/notifier/requests/responses.h"
#include "client/services/shared/views/page.h"

#define IMPORTED_MAX    20  /* The maximum number of contacts in one request. */
#define LOOKS_A_DAY_MAX 300 /* The maximum number of one device's looks on one local day. */

/* ---- Writing and erasing ---- */

/* Reads the name and the telephone number of the JSON OBJECT into OUT. Returns why they are
 * invalid, or NULL. The reason never quotes them. */
static const char *read_contact(const json_t *object, struct kz_family_contact *out)
{
    const json_t *name = json_object_get(object, "name");

    if ((name != NULL && !json_is_string(name)) ||
        !kz_name_normalize(kz_request_text(object, "name"), out->name))
        return "name: must be text of at most 100 characters, without control characters or "
               "invisible ones";
    if (!kz_phone_normalize(kz_request_text(object, "phone"), out->phone))
        return "phone: must be a complete telephone number, such as +7 701 000 00 00";
    return NULL;
}

/* Returns the error response `changed`, which shows the contact only as a read would. */
static json_t *refuse_changed(const struct kz_notifier_request *request, const char *detail)
{
    json_t *now = kz_response_for_sender(request);

    if (json_object_get(now, "problem") != NULL) return now;
    return json_pack("{ss ss so}", "problem", "changed", "detail", detail, "now", now);
}

/* Returns true if writing CONTACT would only repeat STORED. The authors must be of one kind, so
 * that a clerk cannot confirm a guess of what the family entered without a recorded look. */
static bool is_repetition(const struct kz_family_contact *contact,
                          const struct kz_family_contact *stored)
{
    return strcmp(contact->name, stored->name) == 0 && strcmp(contact->phone, stored->phone) == 0 &&
           (contact->phone[0] == '\0' || contact->is_by_staff == stored->is_by_staff);
}

/* Stores the texts of CONTACT as the contact of the request's application, and responds. An
 * outdated request changes nothing: it succeeds if it is a retry, and is refused otherwise. */
static json_t *write_contact(const struct kz_notifier_request *request,
                             struct kz_family_contact *contact)
{
    struct kz_database *database = request->handler->database;
    const json_t *seen = json_object_get(request->json, "seen");
    const json_t *revision = json_object_get(seen, "contact_revision");
    struct kz_family_contact stored;
    struct kz_error error;
    bool is_in_order = true;

    if (seen != NULL && !json_is_integer(revision))
        return kz_request_problem("invalid", "seen: must have the integer contact_revision");
    if (kz_contact_read(database, &request->view, request->number, &stored, &error) != KZ_OK ||
        kz_request_keep_order(request, NULL, &is_in_order, &error) != KZ_OK)
        return kz_request_failure(&error);
    contact->application = request->number;
    memcpy(contact->code_hash, request->code_hash, KZ_ID_SIZE);
    contact->at = request->view.now > stored.at ? request->view.now : stored.at + 1;
    contact->is_by_staff = request->actor.number != 0;

    bool is_outdated = seen != NULL ? json_integer_value(revision) != stored.at : !is_in_order;
    if (is_outdated && !is_repetition(contact, &stored))
        return refuse_changed(
            request, seen != NULL ? "seen: the contact has changed; show the user `now`, and send "
                                    "its contact_revision to replace it"
                                  : "iat: this key has signed a later change of the contact; send "
                                    "seen.contact_revision to replace it");
    if (contact->phone[0] == '\0' && stored.phone[0] == '\0')
        return kz_response_for_sender(request);
    /* A retry is written too, because the first attempt may have failed to sync. */
    if (kz_contact_write(database, is_outdated ? &stored : contact, 1, &error) != KZ_OK)
        return kz_request_failure(&error);
    return kz_response_for_sender(request);
}

json_t *kz_request_set_contact(const struct kz_notifier_request *request)
{
    struct kz_family_contact contact = {.application = 0};
    const char *invalid = read_contact(request->json, &contact);

    if (invalid == NULL && contact.name[0] == '\0') invalid = "name: must not be empty";
    if (invalid != NULL)
        return kz_request_invalid(contact.name[0] == '\0' ? "bad_name" : NULL, invalid);
    json_t *refusal = kz_request_refuse_ended(request);
    return refusal != NULL ? refusal : write_contact(request, &contact);
}

json_t *kz_request_erase_contact(const struct kz_notifier_request *request)
{
    return write_contact(request, &(struct kz_family_contact){.application = 0});
}

/* ---- Importing ---- */

/* Reads one imported ROW into OUT. Returns why it is refused, or NULL. A row whose `phone` is null
 * says that the register has no number, and leaves both texts empty. */
static const char *read_row(const struct kz_notifier_request *request, const json_t *row,
                            struct kz_family_contact *out)
{
    const struct kz_machine *machine = request->view.machine;
    struct kz_application_view application;

    *out = (struct kz_family_contact){
        .application = (uint64_t)json_integer_value(json_object_get(row, "application")),
        .at = request->view.now,
        .is_by_staff = true,
        .is_imported = true,
    };
    if (!kz_machine_application(machine, out->application, &application) ||
        application.queue.territory != request->number)
        return "application: this territory has no application with this number";
    if (kz_application_has_ended(&application)) return "application: it is enrolled or withdrawn";
    (void)kz_machine_secret(machine, out->application, out->code_hash);
    return json_is_null(json_object_get(row, "phone")) ? NULL : read_contact(row, out);
}

/* The contacts of one import that are to be stored, and the response so far. */
struct contact_import {
    struct kz_family_contact contacts[IMPORTED_MAX];
    size_t count;
    json_t *response;
};

static void report(struct contact_import *import, const char *list,
                   const struct kz_family_contact *contact)
{
    (void)json_array_append_new(json_object_get(import->response, list),
                                json_integer((json_int_t)contact->application));
}

/* Adds ROW to IMPORT, unless a family or a clerk has saved or erased the contact. One that a family
 * saved always counts as differing, so that staff cannot confirm a guess without a recorded look.
 * A retry adds nothing, and reports as stored what the first attempt stored and nobody changed. */
static enum kz_status import_row(const struct kz_notifier_request *request, const json_t *row,
                                 struct contact_import *import, struct kz_error *error)
{
    struct kz_family_contact *contact = &import->contacts[import->count];
    struct kz_family_contact existing;
    const char *refusal = read_row(request, row, contact);
    json_int_t number = (json_int_t)contact->application;

    if (refusal != NULL) {
        (void)json_array_append_new(json_object_get(import->response, "refused"),
                                    json_pack("{sI ss}", "application", number, "detail", refusal));
        return KZ_OK;
    }
    enum kz_status status = kz_contact_read(request->handler->database, &request->view,
                                            contact->application, &existing, error);
    if (status != KZ_OK) return status;
    for (size_t i = 0; i < import->count; i++) {
        if (import->contacts[i].application != contact->application) continue;
        report(import, "kept", contact);
        return KZ_OK;
    }
    bool has_phone = contact->phone[0] != '\0';
    bool had_phone = existing.phone[0] != '\0';
    bool is_same = is_repetition(contact, &existing);
    bool is_retry = request->done_at != 0;
    if (is_retry || is_same || (existing.application != 0 && !existing.is_imported)) {
        bool is_own =
            is_retry && is_same && existing.is_imported && existing.at >= request->done_at;
        if (has_phone) report(import, is_own ? "stored" : "kept", contact);
        if (!is_same && (has_phone || existing.is_by_staff)) report(import, "differing", contact);
        return KZ_OK;
    }
    if (contact->at <= existing.at) contact->at = existing.at + 1;
    import->count++;
    if (has_phone) report(import, "stored", contact);
    if (had_phone) report(import, "corrected", contact);
    return KZ_OK;
}

json_t *kz_request_import_contacts(const struct kz_notifier_request *request)
{
    const json_t *rows = json_object_get(request->json, "contacts");
    enum kz_status status = KZ_OK;
    struct kz_error error;

    if (!json_is_array(rows) || json_array_size(rows) > IMPORTED_MAX)
        return kz_request_problem("invalid", "contacts: must be an array of at most 20 contacts");
    struct contact_import import = {.response =
                                        json_pack("{s[] s[] s[] s[] s[]}", "stored", "corrected",
                                                  "kept", "differing", "refused")};
    for (size_t i = 0; i < json_array_size(rows) && status == KZ_OK; i++)
        status = import_row(request, json_array_get(rows, i), &import, &error);
    if (status == KZ_OK && import.count > 0)
        status =
            kz_contact_write(request->handler->database, import.contacts, import.count, &error);
    if (status == KZ_OK) return import.response;
    json_decref(import.response);
    return kz_request_failure(&error);
}

/* ---- Looks ---- */

/* Counts today's looks of the request's key, in all of its roles, including revoked ones. */
static enum kz_status count_looks(const struct kz_notifier_request *request, unsigned *out_count,
                                  struct kz_error *error)
{
    struct kz_database *database = request->handler->database;
    struct kz_actor_fields actor = {.number = 0};
    int64_t midnight = kz_request_midnight(request, 0);
    unsigned total = 0;

    while (kz_machine_next_actor_of_key(request->view.machine, request->actor.key_hash,
                                        actor.number, &actor)) {
        unsigned count = 0;
        enum kz_status status = kz_looks_count(database, actor.number, midnight, &count, error);
        if (status != KZ_OK) return status;
        total += count;
    }
    *out_count = total;
    return KZ_OK;
}

json_t *kz_request_look(const struct kz_notifier_request *request)
{
    struct kz_database *database = request->handler->database;
    const struct kz_look look = {
        .application = request->number,
        .territory = request->application.queue.territory,
        .actor = request->actor.number,
        .role = request->actor.role,
        .kindergarten = request->actor.kindergarten,
        .at = request->view.now,
    };
    struct kz_family_contact contact;
    struct kz_error error;
    unsigned today = 0;

    if (kz_contact_read(database, &request->view, request->number, &contact, &error) != KZ_OK ||
        count_looks(request, &today, &error) != KZ_OK)
        return kz_request_failure(&error);
    if (!kz_request_may_call(request, &contact))
        return kz_request_problem("not_found", "this family has left no telephone number");
    /* A retry is a new look only if it shows another contact than the recorded look did. */
    bool is_new = contact.at > request->done_at;
    if (is_new && today >= LOOKS_A_DAY_MAX)
        return kz_request_too_many("a device may look at 300 contacts a day",
                                   kz_request_midnight(request, 1) - request->view.now);
    if (is_new && kz_look_record(database, &look, request->code_hash, &error) != KZ_OK)
        return kz_request_failure(&error);
    return json_pack("{ss ss}", "name", contact.name, "phone", contact.phone);
}

json_t *kz_request_list_looks(const struct kz_notifier_request *request)
{
    struct kz_actor_fields actor;
    struct kz_looks list;
    struct kz_error error;
    const char *query = kz_request_text(request->json, "query");
    const struct kz_paging paging = {KZ_CURSOR_BEFORE, KZ_LOOKS_LISTED_MAX, KZ_LOOKS_LISTED_MAX};
    char problem[KZ_PAGE_PROBLEM_SIZE];
    struct kz_page_request page;

    if (request->number > UINT32_MAX ||
        !kz_machine_actor(request->view.machine, (uint32_t)request->number, &actor))
        return kz_request_problem("not_found", "no actor has this number");
    if (!kz_page_read(query, paging, &page, problem)) return kz_request_problem("invalid", problem);
    if (kz_looks_of_actor(request->handler->database, actor.number, (int64_t)page.cursor, &list,
                          &error) != KZ_OK)
        return kz_request_failure(&error);

    size_t count = list.count < page.limit ? list.count : page.limit;
    bool has_more = list.has_more || count < list.count;
    json_t *looks = json_array();
    for (const struct kz_look *look = list.looks; look < list.looks + count; look++) {
        /* The actor's number may have belonged to another territory before. */
        if (request->actor.territory != 0 && request->actor.territory != look->territory) continue;
        /* The time is in UTC if a restored ledger lacks the territory. */
        struct kz_local local = {.date = 0};
        (void)kz_local_read(&request->view, look->territory, &local);
        (void)json_array_append_new(looks, json_pack("{sI so sI}", "id", (json_int_t)look->id, "at",
                                                     kz_json_instant(&local, look->at),
                                                     "application", (json_int_t)look->application));
    }
    return json_pack("{so sb so}", "looks", looks, "more", has_more, "next",
                     kz_page_next(has_more ? (uint64_t)list.looks[count - 1].id : 0));
}
