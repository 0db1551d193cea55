/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for the heads of kindergartens who have an invitation's link. The secret arrives only in
 * a request's body, which is never logged. A link causes at most two writes to the disk: one when
 * it is used, and one when another device first opens it after that. */
#include "client/services/gateway/api/call/body.h"
#include "client/services/gateway/api/call/budget.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/operations/invitation_access.h"
#include "client/services/gateway/views/staff/invitations.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <string.h>

/* Returns the invitation whose secret is in the body. If there is none, or it has ended, sends an
 * error response and returns NULL. */
static struct kz_invitation *require_invitation(struct kz_call *call, const struct kz_view *view,
                                                struct kz_invitations *invitations)
{
    const char *text = json_string_value(json_object_get(call->body, "secret"));
    uint8_t secret[KZ_INVITATION_SECRET_SIZE];
    uint8_t hash[KZ_HASH_SIZE];

    if (text == NULL || !kz_hex_read(text, secret, sizeof secret)) {
        kz_reply_error(call, "invalid", "secret: must be 32 hexadecimal digits");
        return NULL;
    }
    kz_sha256(secret, sizeof secret, hash);
    struct kz_invitation *invitation = kz_invitations_find_secret(invitations, hash);
    if (invitation != NULL && kz_invitation_state(invitation, view->changes, view->machine,
                                                  view->now) != KZ_INVITATION_ENDED)
        return invitation;
    kz_budget_spend(call, KZ_LIMIT_UNKNOWN_LINKS);
    kz_reply_error(call, "not_found", "this link is mistyped, or was cancelled or replaced");
    return NULL;
}

static bool has_state(const json_t *link, const char *state)
{
    return strcmp(json_string_value(json_object_get(link, "state")), state) == 0;
}

static void use(const struct kz_view *view, struct kz_invitations *invitations,
                struct kz_invitation *invitation, const uint8_t key_hash[static KZ_HASH_SIZE])
{
    KZ_ASSERT(invitation->used_at == 0 && view->now > 0);
    for (uint32_t i = 0; i < invitations->count; i++) {
        struct kz_invitation *other = &invitations->items[i];
        if (memcmp(other->key_hash, key_hash, KZ_HASH_SIZE) != 0 ||
            kz_invitation_state(other, view->changes, view->machine, view->now) !=
                KZ_INVITATION_WAITING)
            continue;
        other->other_link_count++;
        invitation->other_link_count++;
    }
    invitation->used_at = view->now;
    memcpy(invitation->key_hash, key_hash, KZ_HASH_SIZE);
    invitation->removed_count =
        kz_invitation_device(view->changes, view->machine, key_hash, invitation->kindergarten)
            .removed_count;
}

/* Responds with the state of the link. If MAY_USE, the client's device first uses it if it can. */
static void open_link(struct kz_call *call, bool may_use)
{
    const struct kz_view view = kz_call_view(call);
    const uint8_t *key_hash = call->principal.has_key ? call->principal.key_hash : NULL;
    struct kz_invitations *invitations = kz_invitation_access_load(call);

    if (invitations == NULL) return;
    struct kz_invitation *invitation = require_invitation(call, &view, invitations);
    if (invitation == NULL) return;
    json_t *link = kz_view_invitation_link(&view, invitation, key_hash);
    /* A device has no key when it first opens a link, so a delayed duplicate of that request would
     * look like another device's. */
    struct kz_recent_changes *recent = &call->gateway->recent_changes;
    bool is_repeated = kz_recent_changes_find(recent, call->write.request) != 0;
    if (has_state(link, "valid") && !is_repeated)
        kz_recent_changes_add(recent, call->write.request, view.now);
    if (has_state(link, "used") && invitation->tried_again_at == 0 && !is_repeated) {
        invitation->tried_again_at = view.now;
        /* Even if the warning is lost, this head must learn that somebody has used the link. */
        (void)kz_invitation_store_save(call->gateway->invitations);
    } else if (has_state(link, "valid") && may_use) {
        json_decref(link);
        use(&view, invitations, invitation, call->principal.key_hash);
        if (!kz_invitation_access_save(call)) return;
        link = kz_view_invitation_link(&view, invitation, key_hash);
    }
    kz_reply(call, 200, link);
}

void kz_post_invitation_open(struct kz_call *call)
{
    if (kz_body_read_optional_id(call)) open_link(call, false);
}

void kz_post_invitation_use(struct kz_call *call)
{
    open_link(call, true);
}

void kz_get_own_invitations(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);

    const struct kz_invitations *invitations = kz_invitation_access_load(call);
    if (invitations == NULL) return;
    json_t *links = json_array();
    for (uint32_t i = 0; i < invitations->count; i++) {
        const struct kz_invitation *invitation = &invitations->items[i];
        if (memcmp(invitation->key_hash, call->principal.key_hash, KZ_HASH_SIZE) != 0) continue;
        json_t *link = kz_view_invitation_link(&view, invitation, call->principal.key_hash);
        if (link != NULL) (void)json_array_append_new(links, link);
    }
    kz_reply(call, 200, json_pack("{so}", "links", links));
}
