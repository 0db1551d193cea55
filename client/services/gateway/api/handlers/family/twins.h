/* SPDX-License-Identifier: Apache-2.0 */
/* Requests that concern a child together with its twins. Their member `twins` names applications
 * that a clerk has linked to the child's (R35), and a family must give the code of each. */
#ifndef KZ_HANDLERS_TWINS_H
#define KZ_HANDLERS_TWINS_H

#include "client/services/gateway/api/operations/submit.h"

/* Responds with what the rules would do after the action in the body. It writes nothing. */
void kz_post_outlook(struct kz_call *call);

/* Submits the route's `ready` or `wish` for the child and for its twins, so that the second is
 * appended before the first can be referred. On success, calls DONE, which must respond. On
 * failure, sends an error response. */
void kz_twins_submit(struct kz_call *call, void (*done)(struct kz_call *call));

#endif
