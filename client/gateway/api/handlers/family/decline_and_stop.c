/* SPDX-License-Identifier: Apache-2.0 */
/* Submits a `decline` and a `wish` of five zeros as a pair. */
#include "client/gateway/api/handlers/family/decline_and_stop.h"

#include "client/gateway/api/handlers/family/place_claims.h"
#include "client/gateway/api/operations/command_pair.h"

#include <string.h>

/* The ordinal from which the request id of the `wish` is derived. It is above those of a claim, so
 * that GET /api/v1/requests/KEY reports the `decline`. */
#define WISH_ORDINAL (KZ_WISHES_MAX + 1)

/* Only an enrolled application can be in a transfer. */
static bool check_enrolled(struct kz_call *call)
{
    return kz_pair_check(call, KZ_ENROLLED,
                         "stop: is only for a child that attends a kindergarten");
}

static bool is_in_transfer(const struct kz_call *call)
{
    struct kz_application_view application;

    return kz_machine_application(kz_mirror_machine(call->gateway->mirror), call->numbers[0],
                                  &application) &&
           application.destination != 0;
}

static void stop_for_family(struct kz_call *call, void (*done)(struct kz_call *call))
{
    /* During a transfer, the rules accept the `wish` only after the `decline`. */
    bool is_independent = !kz_write_reserve_refusals(call, 2) && !is_in_transfer(call);
    struct kezek_command decline = {sizeof decline, .type = "decline", .code = call->principal.code,
                                    .application = call->numbers[0], .independent = is_independent};
    kz_write_choose_actor(call, &decline);
    struct kezek_command wish = decline;

    wish.type = "wish";
    memcpy(decline.request, call->write.request, sizeof decline.request);
    kz_claims_request_id(call->write.request, WISH_ORDINAL, wish.request);
    kz_pair_submit(call, &decline, &wish, done);
}

static void stop_for_clerk(struct kz_call *call, void (*done)(struct kz_call *call))
{
    static const uint32_t none[KZ_WISHES_MAX];
    struct kz_signed_command wish;

    if (!kz_pair_read_wish(call, "stop", &wish) ||
        memcmp(wish.entry.wish.kindergartens, none, sizeof none) != 0) {
        kz_reply_error(call, "invalid",
                       "stop: must be a signed `wish` of five zeros for this application, "
                       "with its own request id");
    } else if (check_enrolled(call)) {
        kz_pair_submit_signed(call, &wish, done);
    }
}

void kz_decline_and_stop(struct kz_call *call, void (*done)(struct kz_call *call))
{
    if (call->command != NULL) {
        stop_for_clerk(call, done);
    } else if (!json_is_true(json_object_get(call->body, "stop"))) {
        kz_reply_error(call, "invalid", "stop: must be true or false");
    } else if (check_enrolled(call)) {
        stop_for_family(call, done);
    }
}
