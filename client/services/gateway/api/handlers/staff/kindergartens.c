/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers with which a department lists, creates, renames and closes kindergartens (R13). */
#include "client/services/gateway/api/call/paging.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/operations/submit.h"
#include "client/services/gateway/views/kindergartens/kindergarten_management.h"
#include "statemachine/record/kindergarten_request.h"

#include <string.h>

void kz_get_stored_kindergartens(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    kz_paging_reply(call, kz_view_stored_kindergartens(&view, (uint32_t)call->numbers[0]),
                    "kindergartens");
}

void kz_get_closure(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    char scope[16] = "";
    struct kz_closure_scope wanted = {.kindergarten = (uint32_t)call->numbers[0]};
    bool is_read = kz_http_query_text(call->request->query, "scope", scope, sizeof scope);

    wanted.has_all_sections = strcmp(scope, "whole") == 0;
    wanted.is_ordinary_only = strcmp(scope, "ordinary") == 0;
    if (is_read && (scope[0] == '\0' || wanted.has_all_sections || wanted.is_ordinary_only)) {
        kz_reply(call, 200, kz_view_closure(&view, wanted));
    } else {
        kz_reply_error(call, "invalid", "scope: must be whole or ordinary");
    }
}

/* Returns the reason to refuse FIELDS, whose `code` is NULL if there is none. The entry would
 * create or replace alike, so the request id states which of the two the client intends. */
static struct kz_problem find_problem(const struct kz_call *call,
                                      const struct kz_kindergarten_fields *fields)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_kindergarten_fields current;
    uint8_t creating[KZ_ID_SIZE];
    bool exists = kz_machine_kindergarten(machine, fields->kindergarten, &current);

    kz_kindergarten_request_make(fields->kindergarten, creating);
    bool is_creation = memcmp(call->write.request, creating, sizeof creating) == 0;
    if (fields->name.size == 0 || fields->name.size > KZ_NAME_SIZE_MAX)
        return (struct kz_problem){.code = "invalid",
                                   .detail = "name: must have 1 to 120 bytes; put a longer name "
                                             "into the details as legal_name"};
    if (!is_creation && kz_kindergarten_request_matches(call->write.request))
        return (struct kz_problem){.code = "invalid",
                                   .detail = "Idempotency-Key: it creates another kindergarten"};
    if (kz_call_is_in_ledger(call))
        return (struct kz_problem){.code = NULL}; /* The cluster recognizes a retry (R29). */
    if (is_creation && exists)
        return (struct kz_problem){.code = "conflict",
                                   .detail = "kindergarten: the number is taken; read next_number"};
    if (!is_creation && !exists)
        return (struct kz_problem){.code = "unknown_kindergarten",
                                   .detail = "to create it, derive the request id from its number"};
    return (struct kz_problem){.code = NULL};
}

void kz_post_kindergarten(struct kz_call *call)
{
    const struct kz_kindergarten_fields *fields = &call->command->entry.kindergarten;
    const struct kz_problem problem = find_problem(call, fields);
    if (problem.code != NULL) {
        kz_reply_problem(call, &problem);
    } else {
        kz_write_submit_signed(call, kz_write_reply_index);
    }
}
