/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for the public details of territories and kindergartens (R54), and for the calendar
 * (R12, R53). */
#include "client/common/json/details_content.h"
#include "client/gateway/api/call/authentication.h"
#include "client/gateway/api/call/signed_commands.h"
#include "client/gateway/api/handlers/handlers.h"
#include "client/gateway/details/directory.h"

#include <stdio.h>

static void on_written(struct kz_write *write)
{
    kz_write_reply(write, 200, json_pack("{sI}", "index", (json_int_t)write->index));
}

/* ---- Details ---- */

static void reply_stored(struct kz_call *call, uint32_t territory, uint32_t kindergarten)
{
    const struct kz_view view = kz_call_view(call);

    if (kz_auth_has_role(call, KZ_CLERK, territory, 0) || kz_auth_is_head(call, kindergarten)) {
        kz_reply(call, 200,
                 kz_directory_read_stored(view.directory, view.machine, territory, kindergarten));
    } else {
        kz_reply_error(call, call->principal.is_staff ? "not_allowed" : "unauthorized",
                       "only the responsible staff may read details for editing");
    }
}

void kz_get_territory_details(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    uint32_t territory = (uint32_t)call->numbers[0];
    struct kz_local local;

    if (territory == call->numbers[0] && kz_local_read(&view, territory, &local)) {
        reply_stored(call, territory, 0);
    } else {
        kz_reply_error(call, "unknown_territory", NULL);
    }
}

void kz_get_kindergarten_details(struct kz_call *call)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    uint32_t number = (uint32_t)call->numbers[0];
    struct kz_kindergarten_fields kindergarten;

    if (number == call->numbers[0] && kz_machine_kindergarten(machine, number, &kindergarten)) {
        reply_stored(call, kindergarten.territory, number);
    } else {
        kz_reply_error(call, "unknown_kindergarten", NULL);
    }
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

/* Returns true if the request names the entry that the user edited, and another one has replaced
 * it. A retry is exempt if its first attempt is already in the ledger. */
static bool is_outdated(const struct kz_write *write, const struct kz_details_fields *details)
{
    const struct kz_call *call = write->call;
    const json_t *seen = json_object_get(json_object_get(call->body, "seen"), "entry");
    struct kz_text text;
    uint64_t entry = kz_machine_details(kz_mirror_machine(call->gateway->mirror),
                                        details->territory, details->kindergarten, &text);

    return seen != NULL && (uint64_t)json_integer_value(seen) != entry &&
           !kz_write_is_in_ledger(call, write->request, NULL, NULL);
}

void kz_post_details(struct kz_call *call)
{
    static const struct kz_problem changed = {.code = "changed", .reason = "changed_details"};
    struct kz_signed_command command;
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    struct kz_write *write = kz_signed_begin(call, KZ_DETAILS, &command);

    if (write == NULL) return;
    if (!check_content(&command.entry.details, problem)) {
        kz_write_reply_error(write, "invalid", problem);
    } else if (is_outdated(write, &command.entry.details)) {
        kz_write_reply_problem(write, &changed);
    } else if (kz_write_begin_edit(write, command.entry.details.territory,
                                   command.entry.details.kindergarten)) {
        kz_write_submit_record(write, command.record, command.size, on_written);
    }
}

/* ---- The calendar ---- */

void kz_get_calendar(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    uint32_t territory = (uint32_t)call->numbers[0];

    kz_reply_public(call,
                    territory == call->numbers[0] ? kz_view_calendar(&view, territory) : NULL);
}

void kz_post_general_calendar(struct kz_call *call)
{
    kz_signed_submit(call, KZ_CALENDAR, on_written);
}

void kz_post_calendar(struct kz_call *call)
{
    struct kz_signed_command command;
    struct kz_write *write = kz_signed_begin(call, KZ_LOCAL_CALENDAR, &command);

    if (write == NULL) return;
    if (command.entry.local_calendar.territory != call->numbers[0]) {
        kz_write_reply_error(write, "invalid",
                             "record: its territory differs from the one in the path");
    } else {
        kz_write_submit_record(write, command.record, command.size, on_written);
    }
}
