/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the members of a request's body that openapi.json does not list for its route. */
#ifndef KZ_API_UNKNOWN_MEMBERS_H
#define KZ_API_UNKNOWN_MEMBERS_H

#include "client/services/gateway/api/call/call.h"

/* Sets CALL's `unknown_members`. Always returns true, because released clients may send some. */
bool kz_unknown_members_find(struct kz_call *call);

#endif
