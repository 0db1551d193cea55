/* SPDX-License-Identifier: Apache-2.0 */
/* The reasons for refusals. One result of the rules, such as `wrong_state`, covers many causes, and
 * a user needs to know which one applies. The gateway finds the cause in its mirror. */
#ifndef KZ_API_REFUSAL_REASONS_H
#define KZ_API_REFUSAL_REASONS_H

#include "client/services/gateway/views/views.h"

/* Returns the reason why the rules gave COMMAND the result RESULT, as a key of the catalogue's
 * group `refusal`. Returns NULL if the result's own message is sufficient, or if the state of
 * VIEW does not explain it. */
const char *kz_refusal_reason(const struct kz_view *view, const struct kz_entry *command,
                              const char *result);

#endif
