/* SPDX-License-Identifier: Apache-2.0 */
/* The response bodies about invitations, for administrators and for heads of kindergartens. */
#ifndef KZ_VIEWS_INVITATIONS_H
#define KZ_VIEWS_INVITATIONS_H

#include "client/services/gateway/invitations/store.h"
#include "client/services/gateway/views/views.h"

#define KZ_INVITATION_VERSION_SIZE 17

/* Writes a text that changes when INVITATION is replaced or used or gets a warning, and returns
 * OUT. An administrator's request repeats it, so that it affects only what was on the screen. */
char *kz_view_invitation_version(const struct kz_invitation *invitation,
                                 char out[static KZ_INVITATION_VERSION_SIZE]);

/* Returns the last date on which the link works. */
json_t *kz_view_invitation_last_day(const struct kz_local *local,
                                    const struct kz_invitation *invitation);

/* Returns true if any section of the kindergarten that KINDERGARTEN belongs to is open. */
bool kz_view_is_any_section_open(const struct kz_view *view, uint32_t kindergarten);

/* Returns the invitation of the kindergarten that KINDERGARTEN belongs to, or NULL if it has none
 * that has not ended. Kindergartens that were invited separately may have become its sections
 * since. A waiting device then takes precedence, so that each can be approved in turn. */
struct kz_invitation *kz_view_find_invitation(const struct kz_view *view,
                                              struct kz_invitations *invitations,
                                              uint32_t kindergarten);

/* Returns the open kindergartens of the territory LOCAL, with their invitations. One with sections
 * is listed once, under its parent's number. */
json_t *kz_view_invitations(const struct kz_view *view, const struct kz_local *local,
                            struct kz_invitations *invitations);

/* Returns what the holder of INVITATION's link may know. KEY_HASH identifies the holder's device,
 * and is NULL if it has no key. Returns NULL if the invitation has ended. */
json_t *kz_view_invitation_link(const struct kz_view *view, const struct kz_invitation *invitation,
                                const uint8_t *key_hash);

#endif
