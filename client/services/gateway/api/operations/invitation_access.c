/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a failure of the file of invitations into an error response. */
#include "client/services/gateway/api/operations/invitation_access.h"

static const struct kz_problem failure = {
    .code = "busy",
    .title_key = "invitations_failed",
    .detail = "the gateway cannot read or write its file of invitations; see its log",
};

struct kz_invitations *kz_invitation_access_load(struct kz_call *call)
{
    struct kz_invitations *invitations = kz_invitation_store_load(call->gateway->invitations);

    if (invitations == NULL) kz_reply_problem(call, &failure);
    return invitations;
}

bool kz_invitation_access_save(struct kz_call *call)
{
    bool is_saved = kz_invitation_store_save(call->gateway->invitations);

    if (!is_saved) kz_reply_problem(call, &failure);
    return is_saved;
}
