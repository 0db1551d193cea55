/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers that compare an identity number with applications: searches, comparisons and enrolment.
 * Misses are limited, because a client could otherwise try all numbers and learn whose each
 * application is. */
#include "client/replay/history/sections.h"
#include "client/services/gateway/api/call/authentication.h"
#include "client/services/gateway/api/call/budget.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/operations/application_details.h"
#include "client/services/gateway/api/operations/child_lookup.h"
#include "client/services/gateway/api/operations/submit.h"
#include "client/services/pseudonyms/iin.h"
#include "statemachine/base/hex.h"

#include <string.h>

static bool is_child(const struct kz_call *call, uint64_t application)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_application_view view;

    return kz_machine_application(machine, application, &view) &&
           memcmp(view.child, call->child, sizeof view.child) == 0;
}

/* Responds with the child's applications in the clerk's territories. Even the public details of any
 * other one would reveal whose it is, and with that the child's kind and category. */
static void on_searched(struct kz_call *call)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_application_view view;
    char hex[2 * KZ_ID_SIZE + 1];
    uint64_t number = 0;
    const char *iin = json_string_value(json_object_get(call->body, "iin"));

    /* Without the pseudonym, a clerk cannot sign an application for a placeholder. */
    if (iin != NULL && kz_iin_is_placeholder(iin) &&
        kz_machine_next_application_of(machine, call->child, 0) == 0) {
        kz_child_lookup_refuse_placeholder(call);
        return;
    }
    json_t *list = json_array();
    while ((number = kz_machine_next_application_of(machine, call->child, number)) != 0) {
        if (kz_machine_application(machine, number, &view) &&
            kz_auth_has_role(call, KZ_CLERK, view.queue.territory, 0))
            (void)json_array_append_new(list, kz_application_read(call, number, true));
    }
    if (json_array_size(list) > 0) kz_budget_refund(call, KZ_LIMIT_MISSES);
    kz_reply(call, 200,
             json_pack("{ss so}", "child", kz_hex_write(call->child, KZ_ID_SIZE, hex),
                       "applications", list));
}

void kz_post_search(struct kz_call *call)
{
    kz_child_lookup(call, on_searched);
}

static bool contains(const json_t *list, const json_t *value)
{
    for (size_t i = 0; i < json_array_size(list); i++)
        if (json_equal(json_array_get(list, i), value)) return true;
    return false;
}

/* Adds the child's applications in the lists of the kindergarten NUMBER to FOUND. */
static void search_lists(const struct kz_call *call, uint32_t number, json_t *found)
{
    static const char *const lists[] = {"referred", "ended", "attending", "arriving"};
    const struct kz_view view = kz_call_view(call);
    json_t *kindergarten = kz_view_own_kindergarten(&view, view.changes, number);

    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        const json_t *list = json_object_get(kindergarten, lists[i]);
        for (size_t row = 0; row < json_array_size(list); row++) {
            json_t *application = json_object_get(json_array_get(list, row), "application");
            if (is_child(call, (uint64_t)json_integer_value(application)) &&
                !contains(found, application))
                (void)json_array_append(found, application);
        }
    }
    json_decref(kindergarten);
}

/* One request covers all sections of a head, because a search in each would count as a miss in all
 * but one. */
static void on_list_searched(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    uint32_t number = (uint32_t)call->numbers[0];
    bool has_others = json_is_true(json_object_get(call->body, "other_sections"));
    struct kz_kindergarten_fields part;
    uint32_t cursor = 0;
    json_t *found = json_array();

    search_lists(call, number, found);
    while (has_others && kz_sections_next_part(view.changes, view.machine, number, &cursor, &part))
        if (part.kindergarten != number && kz_auth_is_head(call, part.kindergarten))
            search_lists(call, part.kindergarten, found);
    if (json_array_size(found) > 0) kz_budget_refund(call, KZ_LIMIT_MISSES);
    kz_reply(call, 200, json_pack("{so}", "applications", found));
}

void kz_post_kindergarten_search(struct kz_call *call)
{
    const json_t *others = json_object_get(call->body, "other_sections");

    if (others != NULL && !json_is_boolean(others)) {
        kz_reply_error(call, "invalid", "other_sections: must be true or false");
        return;
    }
    kz_child_lookup(call, on_list_searched);
}

static void on_compared(struct kz_call *call)
{
    bool is_same = is_child(call, call->numbers[0]);
    if (is_same) kz_budget_refund(call, KZ_LIMIT_MISSES);
    kz_reply(call, 200, json_pack("{sb}", "same", (int)is_same));
}

void kz_post_compare(struct kz_call *call)
{
    kz_child_lookup(call, on_compared);
}

/* ---- Enrolment ---- */

static void on_enrolled(struct kz_call *call)
{
    kz_reply(call, 200,
             json_pack("{sI ss sI sI}", "application", (json_int_t)call->numbers[0], "state",
                       kz_enum_name(&kz_application_state_names, KZ_ENROLLED), "position",
                       (json_int_t)0, "index", (json_int_t)call->write.index));
}

static void on_enrol_compared(struct kz_call *call)
{
    if (!is_child(call, call->numbers[0])) {
        kz_reply_error(call, "other_child", NULL);
        return;
    }
    kz_budget_refund(call, KZ_LIMIT_MISSES);
    kz_write_submit_signed(call, on_enrolled);
}

void kz_post_enrol(struct kz_call *call)
{
    /* The signature does not cover the number, so any reader of the ledger could test numbers with
     * a stored record. */
    if (kz_call_is_in_ledger(call)) {
        kz_write_submit_signed(call, on_enrolled);
    } else if (call->write.precondition.refusal_count > 0) {
        on_enrol_compared(call); /* The first attempt has paid for the pseudonym. */
    } else {
        kz_child_lookup(call, on_enrol_compared);
    }
}
