/* SPDX-License-Identifier: Apache-2.0 */
/* Refuses writes that the rules would accept, but that do not fit a kindergarten's sections. Each
 * function returns true if CALL may continue, and otherwise sends an error response. A retry whose
 * first attempt is in the ledger always continues. */
#ifndef KZ_API_SECTION_CHECKS_H
#define KZ_API_SECTION_CHECKS_H

#include "client/services/gateway/api/call/reply.h"

/* Checks the key `section` of CALL's signed `details` command, whose content must be valid. */
bool kz_section_check_details(struct kz_call *call);

/* Checks that each of the COUNT KINDERGARTENS can have places of KIND. A number may be 0. */
bool kz_section_check_kind(struct kz_call *call, uint8_t kind, const uint32_t *kindergartens,
                           size_t count);

#endif
