/* SPDX-License-Identifier: Apache-2.0 */
/* Submits a `decline` and a `wish` as a pair. */
#include "client/services/gateway/api/handlers/family/decline_and_wish.h"

#include "client/services/gateway/api/handlers/family/place_claims.h"
#include "client/services/gateway/api/operations/command_pair.h"

#include <string.h>

static const uint32_t no_wishes[KZ_WISHES_MAX];

bool kz_tied_read_list(struct kz_call *call, uint32_t out_wishes[static KZ_WISHES_MAX])
{
    if (call->command != NULL) {
        memcpy(out_wishes, call->command->entry.wish.kindergartens, sizeof no_wishes);
    } else if (kz_claims_read_wishes(call->body, out_wishes) < 0) {
        kz_reply_error(call, "invalid",
                       "kindergartens: must be an array of up to 5 distinct numbers in order of "
                       "preference, or [] for none");
        return false;
    }
    return kz_pair_check_list(call, out_wishes);
}

/* The ordinals are above those of a claim, so that GET /api/v1/requests/KEY reports the first
 * command. */
void kz_tied_request_id(const struct kz_call *call, unsigned part,
                        uint8_t out_request[static KZ_ID_SIZE])
{
    kz_claims_request_id(call->write.request, part == 0 ? 1 : KZ_WISHES_MAX + part, out_request);
}

/* Only an enrolled application can be in a transfer. */
static bool check_enrolled(struct kz_call *call)
{
    return kz_pair_check(call, KZ_ENROLLED,
                         "stop: is only for a child that attends a kindergarten");
}

static bool holds_offer(const struct kz_call *call)
{
    struct kz_application_view application;

    return kz_machine_application(kz_mirror_machine(call->gateway->mirror), call->numbers[0],
                                  &application) &&
           (application.destination != 0 || application.state == KZ_REFERRED);
}

static void submit_for_family(struct kz_call *call, const uint32_t wishes[static KZ_WISHES_MAX],
                              void (*done)(struct kz_call *call))
{
    /* While the child holds an offer, the rules accept the `wish` only after the `decline`. */
    bool is_independent = !kz_write_reserve_refusals(call, 2) && !holds_offer(call);
    struct kezek_command decline = {sizeof decline, .type = "decline", .code = call->principal.code,
                                    .application = call->numbers[0], .independent = is_independent};
    kz_write_choose_actor(call, &decline);
    struct kezek_command commands[] = {decline, decline};

    commands[1].type = "wish";
    kz_pair_set_list(&commands[1], wishes);
    kz_tied_request_id(call, 0, commands[0].request);
    kz_tied_request_id(call, 1, commands[1].request);
    kz_pair_submit(call, commands, 2, done);
}

static void stop_for_clerk(struct kz_call *call, void (*done)(struct kz_call *call))
{
    struct kz_signed_command wish;

    if (!kz_pair_read_signed(call, json_object_get(call->body, "stop"), KZ_WISH, call->numbers[0],
                             &wish) ||
        memcmp(wish.entry.wish.kindergartens, no_wishes, sizeof no_wishes) != 0) {
        kz_reply_error(call, "invalid",
                       "stop: must be a signed `wish` of five zeros for this application, "
                       "with its own request id");
    } else if (check_enrolled(call)) {
        kz_pair_submit_signed(call, &wish, 1, done);
    }
}

void kz_decline_and_stop(struct kz_call *call, void (*done)(struct kz_call *call))
{
    if (call->command != NULL) {
        stop_for_clerk(call, done);
    } else if (!json_is_true(json_object_get(call->body, "stop"))) {
        kz_reply_error(call, "invalid", "stop: must be true or false");
    } else if (check_enrolled(call)) {
        submit_for_family(call, no_wishes, done);
    }
}

void kz_decline_and_wish(struct kz_call *call, void (*done)(struct kz_call *call))
{
    static const char unreferred[] = "wish: is only for a child with a referral";
    uint32_t wishes[KZ_WISHES_MAX] = {0};
    struct kz_signed_command wish;

    if (call->command == NULL) {
        if (kz_tied_read_list(call, wishes) && kz_pair_check(call, KZ_REFERRED, unreferred))
            submit_for_family(call, wishes, done);
    } else if (!kz_pair_read_signed(call, json_object_get(call->body, "wish"), KZ_WISH,
                                    call->numbers[0], &wish)) {
        kz_reply_error(call, "invalid",
                       "wish: must be a signed `wish` for this application, "
                       "with its own request id");
    } else if (kz_pair_check(call, KZ_REFERRED, unreferred) &&
               kz_pair_check_list(call, wish.entry.wish.kindergartens)) {
        kz_pair_submit_signed(call, &wish, 1, done);
    }
}
