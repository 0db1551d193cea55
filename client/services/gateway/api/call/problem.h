/* SPDX-License-Identifier: Apache-2.0 */
/* The body of an error response (application/problem+json). */
#ifndef KZ_API_PROBLEM_H
#define KZ_API_PROBLEM_H

#include "client/services/gateway/api/call/call.h"

unsigned kz_problem_status(const struct kz_problem *problem);

/* Returns the body for PROBLEM in CALL's language, and takes ownership of its `current_version`. */
json_t *kz_problem_to_json(const struct kz_call *call, const struct kz_problem *problem);

#endif
