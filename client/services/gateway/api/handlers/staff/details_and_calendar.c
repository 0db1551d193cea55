/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for the public details of territories and kindergartens (R54), and for the calendar
 * (R12, R53). */
#include "client/common/json/details_content.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/operations/section_checks.h"
#include "client/services/gateway/api/operations/submit.h"
#include "client/services/shared/details/directory.h"
#include "statemachine/base/assert.h"

#include <stdio.h>

/* ---- Details ---- */

void kz_get_territory_details(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    kz_reply(call, 200,
             kz_directory_read_stored(view.directory, view.machine, view.changes,
                                      (uint32_t)call->numbers[0], 0));
}

void kz_get_kindergarten_details(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_kindergarten_fields fields;
    bool exists = kz_machine_kindergarten(view.machine, (uint32_t)call->numbers[0], &fields);

    KZ_ASSERT(exists);
    kz_reply(call, 200,
             kz_directory_read_stored(view.directory, view.machine, view.changes, fields.territory,
                                      fields.kindergarten));
}

static bool check_content(const struct kz_details_fields *details,
                          char out_problem[static KZ_DETAILS_PROBLEM_SIZE])
{
    if (details->content.size == 0) return true;
    if (details->content.size > KZ_DETAILS_SIZE_MAX) {
        (void)snprintf(out_problem, KZ_DETAILS_PROBLEM_SIZE,
                       "content: must have at most %d bytes, not %u; shorten the texts",
                       KZ_DETAILS_SIZE_MAX, (unsigned)details->content.size);
        return false;
    }
    json_t *content = kz_details_parse(details->content, out_problem);
    bool is_valid =
        content != NULL &&
        kz_details_check(content, kz_details_subject_of(details->kindergarten), out_problem);
    json_decref(content);
    return is_valid;
}

void kz_post_details(struct kz_call *call)
{
    const struct kz_details_fields *details = &call->command->entry.details;
    char problem[KZ_DETAILS_PROBLEM_SIZE];

    if (!check_content(details, problem)) {
        kz_reply_error(call, "invalid", problem);
    } else if (kz_section_check_details(call)) {
        kz_write_submit_signed(call, kz_write_reply_index);
    }
}

/* ---- The calendar ---- */

void kz_get_calendar(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    kz_reply(call, 200, kz_view_calendar(&view, (uint32_t)call->numbers[0]));
}

void kz_post_calendar(struct kz_call *call)
{
    if (call->command->entry.local_calendar.territory != call->numbers[0]) {
        kz_reply_error(call, "invalid", "record: its territory differs from the one in the path");
    } else {
        kz_write_submit_signed(call, kz_write_reply_index);
    }
}
