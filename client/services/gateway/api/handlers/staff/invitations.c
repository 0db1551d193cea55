/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers with which an administrator lists, creates and cancels the invitations of a territory,
 * and reserves actor numbers for their approval. None of them writes to the ledger.
 *
 * Each change names kindergartens together with the `version` of the invitation that the
 * administrator saw. It skips those that have changed since, and responds with the others. */
#include "client/services/gateway/views/staff/invitations.h"
#include "client/replay/history/sections.h"
#include "client/services/gateway/api/call/paging.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/operations/invitation_access.h"
#include "client/services/gateway/views/staff/actors.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <string.h>

#define ITEMS_MAX 400 /* So many items fit into a request's body. */

/* A request of an administrator. */
struct invitation_request {
    struct kz_view view;
    struct kz_local local;
    struct kz_actor_fields administrator;
    struct kz_invitations *invitations;
    struct kz_recent_changes *recent_changes;
    uint32_t last_number; /* The actor number after which to look for a free one. */
};

/* One kindergarten of a change. */
struct invitation_item {
    uint32_t kindergarten; /* The number in the request, which the response repeats. */
    uint32_t parent;       /* The number of the whole kindergarten. */
    bool is_open;
    const char *version; /* It is NULL if the administrator saw no invitation. */
    uint8_t secret_hash[KZ_HASH_SIZE];
};

/* Applies a change to ITEM. Returns the item of the response, or NULL if ITEM is skipped. */
typedef json_t *change_fn(struct invitation_request *request, const struct invitation_item *item);

/* ---- Requests ---- */

static bool find_administrator(const struct kz_call *call, struct invitation_request *request)
{
    struct kz_actor_fields *actor = &request->administrator;

    while (kz_machine_next_actor_of_key(request->view.machine, call->principal.key_hash,
                                        actor->number, actor))
        if (actor->role == KZ_ADMINISTRATOR &&
            (actor->territory == 0 || actor->territory == call->numbers[0]))
            return true;
    return false;
}

/* Returns true if the invitations could be read. Otherwise sends an error response. */
static bool begin(struct kz_call *call, struct invitation_request *out_request)
{
    *out_request = (struct invitation_request){.view = kz_call_view(call),
                                               .recent_changes = &call->gateway->recent_changes};
    bool is_authorized =
        find_administrator(call, out_request) &&
        kz_local_read(&out_request->view, (uint32_t)call->numbers[0], &out_request->local);

    KZ_ASSERT(is_authorized);
    out_request->invitations = kz_invitation_access_load(call);
    return out_request->invitations != NULL;
}

/* Returns NULL, or what is wrong with JSON. */
static const char *read_item(const struct invitation_request *request, const json_t *json,
                             bool has_secret, struct invitation_item *out_item)
{
    struct kz_kindergarten_fields kindergarten;
    json_int_t number = json_integer_value(json_object_get(json, "kindergarten"));
    const json_t *version = json_object_get(json, "version");
    const char *hash = json_string_value(json_object_get(json, "secret_hash"));

    if (number < 1 || number > UINT32_MAX ||
        !kz_machine_kindergarten(request->view.machine, (uint32_t)number, &kindergarten) ||
        kindergarten.territory != request->local.territory.territory)
        return "kindergarten: must be the number of a kindergarten of this territory";
    if (!json_is_string(version) && !json_is_null(version))
        return "version: must be that of the listed invitation, or null if there was none";
    uint32_t parent =
        kz_sections_parent(request->view.changes, request->view.machine, (uint32_t)number);
    *out_item =
        (struct invitation_item){.kindergarten = (uint32_t)number,
                                 .parent = parent,
                                 .is_open = kz_view_is_any_section_open(&request->view, parent),
                                 .version = json_string_value(version)};
    if (has_secret && (hash == NULL || !kz_hex_read(hash, out_item->secret_hash, KZ_HASH_SIZE)))
        return "secret_hash: must be 64 hexadecimal digits";
    return NULL;
}

/* Reads the items of the body. If one is invalid, sends an error response and returns 0. */
static size_t read_items(struct kz_call *call, const struct invitation_request *request,
                         bool has_secrets, struct invitation_item out_items[static ITEMS_MAX])
{
    const json_t *list = json_object_get(call->body, "kindergartens");
    size_t count = json_array_size(list);
    char detail[160];

    if (count == 0 || count > ITEMS_MAX) {
        kz_reply_error(call, "invalid", "kindergartens: must be an array of 1 to 400 objects");
        return 0;
    }
    for (size_t i = 0; i < count; i++) {
        const char *failure =
            read_item(request, json_array_get(list, i), has_secrets, &out_items[i]);
        for (size_t earlier = 0; failure == NULL && earlier < i; earlier++)
            if (out_items[earlier].parent == out_items[i].parent)
                failure = out_items[earlier].kindergarten == out_items[i].kindergarten
                              ? "kindergarten: is named twice"
                              : "kindergarten: is a section of one that is already named";
        if (failure == NULL) continue;
        (void)snprintf(detail, sizeof detail, "kindergartens[%zu].%s", i, failure);
        kz_reply_error(call, "invalid", detail);
        return 0;
    }
    return count;
}

/* Returns true if INVITATION, which may be NULL, is what the administrator saw. */
static bool is_as_seen(const struct kz_invitation *invitation, const struct invitation_item *item)
{
    char version[KZ_INVITATION_VERSION_SIZE];

    if (invitation == NULL || item->version == NULL)
        return invitation == NULL && item->version == NULL;
    return strcmp(kz_view_invitation_version(invitation, version), item->version) == 0;
}

/* ---- Changes ---- */

/* The removed secrets are remembered, so that a delayed duplicate cannot create them again. */
static void remove_of_all_sections(struct invitation_request *request, uint32_t parent)
{
    const struct kz_view *view = &request->view;
    struct kz_kindergarten_fields part;
    uint32_t cursor = 0;

    while (kz_sections_next_part(view->changes, view->machine, parent, &cursor, &part)) {
        struct kz_invitation *invitation =
            kz_invitations_find(request->invitations, part.kindergarten);
        if (invitation == NULL) continue;
        kz_recent_changes_add(request->recent_changes, invitation->secret_hash, view->now);
        kz_invitations_remove(request->invitations, invitation);
    }
}

static json_t *create(struct invitation_request *request, const struct invitation_item *item)
{
    const struct kz_invitation *old =
        kz_view_find_invitation(&request->view, request->invitations, item->parent);
    const struct kz_invitation *same =
        kz_invitations_find_secret(request->invitations, item->secret_hash);
    char version[KZ_INVITATION_VERSION_SIZE];
    int32_t last_day = request->local.date + KZ_INVITATION_VALID_DAYS;
    struct kz_invitation invitation = {
        .kindergarten = item->parent,
        .issuer = request->administrator.number,
        .expires_at = kz_local_time(&request->local, last_day + 1, 0),
    };

    memcpy(invitation.issuer_key_hash, request->administrator.key_hash, KZ_HASH_SIZE);
    memcpy(invitation.secret_hash, item->secret_hash, KZ_HASH_SIZE);
    bool is_retry = same != NULL && same == old;
    if (!is_retry) {
        if (same != NULL || !item->is_open || !is_as_seen(old, item) ||
            kz_recent_changes_find(request->recent_changes, item->secret_hash) != 0)
            return NULL;
        remove_of_all_sections(request, item->parent);
        if (!kz_invitations_put(request->invitations, &invitation)) return NULL;
    }
    const struct kz_invitation *stored = is_retry ? old : &invitation;
    return json_pack("{sI ss so}", "kindergarten", (json_int_t)item->kindergarten, "version",
                     kz_view_invitation_version(stored, version), "last_day",
                     kz_view_invitation_last_day(&request->local, stored));
}

static json_t *cancel(struct invitation_request *request, const struct invitation_item *item)
{
    const struct kz_invitation *invitation =
        kz_view_find_invitation(&request->view, request->invitations, item->parent);

    if (invitation != NULL && !is_as_seen(invitation, item)) return NULL;
    remove_of_all_sections(request, item->parent);
    return json_pack("{sI}", "kindergarten", (json_int_t)item->kindergarten);
}

static bool is_reserved(const struct kz_invitations *invitations, uint32_t number)
{
    for (uint32_t i = 0; i < invitations->count; i++)
        if (invitations->items[i].actor == number) return true;
    return false;
}

/* An invitation keeps its actor number until the ledger has used that number for something else.
 * All attempts to approve a device therefore send the same entry with the same request id, and the
 * ledger accepts it once. */
static json_t *reserve(struct invitation_request *request, const struct invitation_item *item)
{
    const struct kz_view *view = &request->view;
    struct kz_invitation *invitation =
        kz_view_find_invitation(view, request->invitations, item->parent);

    if (invitation == NULL || !item->is_open || !is_as_seen(invitation, item) ||
        kz_invitation_state(invitation, view->changes, view->machine, view->now) !=
            KZ_INVITATION_WAITING)
        return NULL;
    if (!kz_view_is_actor_number_free(view, invitation->actor)) {
        uint32_t number = request->last_number + 1; /* The numbers wrap around. */
        while (!kz_view_is_actor_number_free(view, number) ||
               is_reserved(request->invitations, number))
            number++;
        invitation->actor = request->last_number = number;
    }
    KZ_ASSERT(invitation->actor != 0);
    return json_pack("{sI sI}", "kindergarten", (json_int_t)item->kindergarten, "actor",
                     (json_int_t)invitation->actor);
}

static void apply(struct kz_call *call, change_fn *change)
{
    struct invitation_request request;
    struct invitation_item items[ITEMS_MAX];

    if (!begin(call, &request)) return;
    size_t count = read_items(call, &request, change == create, items);
    if (count == 0) return;
    kz_invitations_remove_ended(request.invitations, request.view.changes, request.view.machine,
                                request.view.now);
    request.last_number = kz_view_highest_actor_number(&request.view);
    json_t *done = json_array();
    for (size_t i = 0; i < count; i++) {
        json_t *item = change(&request, &items[i]);
        if (item != NULL) (void)json_array_append_new(done, item);
    }
    if (kz_invitation_access_save(call)) {
        kz_reply(call, 200, json_pack("{so}", "kindergartens", done));
    } else {
        json_decref(done);
    }
}

/* ---- Endpoints ---- */

void kz_get_invitations(struct kz_call *call)
{
    struct invitation_request request;

    if (!begin(call, &request)) return;
    kz_paging_reply(call, kz_view_invitations(&request.view, &request.local, request.invitations),
                    "kindergartens");
}

void kz_post_invitations(struct kz_call *call)
{
    apply(call, create);
}

void kz_post_invitations_cancel(struct kz_call *call)
{
    apply(call, cancel);
}

void kz_post_invitations_reserve(struct kz_call *call)
{
    apply(call, reserve);
}
