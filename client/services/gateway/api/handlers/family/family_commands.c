/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for the commands that change an application. A family authenticates them with its secret
 * code, and staff send them as signed records. Claims of kindergarten places are handled in
 * place_claims.c. */
#include "client/services/gateway/api/handlers/family/decline_and_wish.h"
#include "client/services/gateway/api/handlers/family/place_claims.h"
#include "client/services/gateway/api/handlers/family/twins.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/operations/command_pair.h"
#include "client/services/gateway/api/operations/section_checks.h"
#include "client/services/gateway/api/state/family_code_index.h"
#include "client/services/shared/views/ending.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/date.h"

#include <string.h>

/* ---- Finding an application by its family code ---- */

/* Returns the application that continues NUMBER with the same code, or else NUMBER. */
static uint64_t follow_move(const struct kz_call *call, uint64_t number)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_application_view application;

    if (!kz_machine_application(view.machine, number, &application)) return number;
    struct kz_ending ending = kz_ending_find_move(&view, &application);
    return ending.has_same_code ? ending.successor : number;
}

void kz_post_find(struct kz_call *call)
{
    const struct kz_gateway *gateway = call->gateway;
    const char *text = json_string_value(json_object_get(call->body, "secret_hash"));
    uint8_t hash[KZ_HASH_SIZE];

    if (text == NULL || !kz_hex_read(text, hash, sizeof hash)) {
        kz_reply_error(call, "invalid", "secret_hash: must be 64 hexadecimal digits");
        return;
    }
    if (!kz_code_index_catch_up(gateway->codes, kz_mirror_machine(gateway->mirror))) {
        kz_call_run_again(call);
        return;
    }
    uint64_t number = kz_code_index_find(gateway->codes, kz_mirror_machine(gateway->mirror), hash);
    if (number == 0) {
        kz_reply_error(call, "unknown_application", "no application has this code");
    } else {
        kz_reply(call, 200,
                 json_pack("{sI}", "application", (json_int_t)follow_move(call, number)));
    }
}

/* ---- Changing an application ---- */

static void on_changed(struct kz_call *call)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_application_view application;

    if (!kz_machine_application(machine, call->numbers[0], &application)) {
        kz_reply_error(call, "unknown_application", NULL);
        return;
    }
    kz_reply(call, 200,
             json_pack("{sI ss sI sI}", "application", (json_int_t)application.number, "state",
                       kz_enum_name(&kz_application_state_names, application.state), "position",
                       (json_int_t)application.position, "index", (json_int_t)call->write.index));
}

/* Submits the record that staff have signed or, for a family, COMMAND. The caller must have set the
 * fields of COMMAND that are specific to the route's type of entry. */
static void write_change(struct kz_call *call, struct kezek_command *command)
{
    if (call->command != NULL) {
        kz_write_submit_signed(call, on_changed);
        return;
    }
    command->size = sizeof *command;
    command->type = kz_enum_name(&kz_entry_type_names, call->route->body.entry_type);
    command->application = call->numbers[0];
    command->code = call->principal.code;
    kz_write_submit(call, command, on_changed);
}

void kz_post_change(struct kz_call *call)
{
    write_change(call, &(struct kezek_command){.size = 0});
}

void kz_post_decline(struct kz_call *call)
{
    const json_t *stop = json_object_get(call->body, "stop");

    if (stop == NULL || json_is_false(stop)) {
        kz_post_change(call);
    } else {
        kz_decline_and_stop(call, on_changed);
    }
}

void kz_post_decline_and_wish(struct kz_call *call)
{
    kz_decline_and_wish(call, on_changed);
}

void kz_post_for_twins(struct kz_call *call)
{
    kz_twins_submit(call, on_changed);
}

void kz_post_revoke(struct kz_call *call)
{
    if (json_object_get(call->body, "wish") == NULL) {
        kz_post_change(call);
    } else {
        kz_decline_and_wish(call, on_changed);
    }
}

void kz_post_postpone(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    const char *until = json_string_value(json_object_get(call->body, "until"));
    bool is_signed = call->command != NULL;
    struct kezek_command command = {.size = 0};

    if (!kz_view_has_attendance(&view)) {
        kz_reply_error(call, "older_rules", NULL);
    } else if (is_signed || (until != NULL && kz_date_parse(until, strlen(until), &command.until) &&
                             command.until >= KZ_DATE_MIN && command.until <= KZ_DATE_MAX)) {
        write_change(call, &command);
    } else {
        kz_reply_problem(
            call, &(struct kz_problem){.code = "invalid",
                                       .reason = "bad_until",
                                       .detail = "until: must be a date such as 2027-09-01"});
    }
}

void kz_post_wish(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_application_view application;
    uint32_t wishes[KZ_WISHES_MAX] = {0};
    bool is_signed = call->command != NULL;

    if (!kz_view_has_wishes(&view)) {
        kz_reply_problem(
            call, &(struct kz_problem){
                      .code = "busy",
                      .title_key = "no_changes",
                      .detail = "wishes need newer rules; all nodes must be upgraded first"});
        return;
    }
    if (!is_signed && kz_claims_read_wishes(call->body, wishes) < 0) {
        kz_reply_error(call, "invalid",
                       "kindergartens: must be an array of up to 5 distinct numbers in order of "
                       "preference, or [] for none");
        return;
    }
    if (is_signed) memcpy(wishes, call->command->entry.wish.kindergartens, sizeof wishes);
    if (kz_machine_application(view.machine, call->numbers[0], &application) &&
        !kz_section_check_kind(call, application.queue.kind, wishes, KZ_WISHES_MAX))
        return;
    struct kezek_command command = {.size = 0};
    kz_pair_set_list(&command, wishes);
    write_change(call, &command);
}
