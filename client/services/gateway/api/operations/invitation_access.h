/* SPDX-License-Identifier: Apache-2.0 */
/* Loads and saves the invitations for a request. If the file cannot be read or written, these
 * functions respond to CALL with `busy`, which frees it, and return NULL or false. */
#ifndef KZ_API_INVITATION_ACCESS_H
#define KZ_API_INVITATION_ACCESS_H

#include "client/services/gateway/api/call/reply.h"
#include "client/services/gateway/invitations/store.h"

struct kz_invitations *kz_invitation_access_load(struct kz_call *call);
bool kz_invitation_access_save(struct kz_call *call);

#endif
