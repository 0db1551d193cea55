/* SPDX-License-Identifier: Apache-2.0 */
/* The paging of a call's list, with the response to invalid parameters. */
#ifndef KZ_API_PAGING_H
#define KZ_API_PAGING_H

#include "client/services/gateway/api/call/call.h"
#include "client/services/shared/views/page.h"

/* Reads the page that CALL asks for. On failure, sends an error response and returns false. */
bool kz_paging_read(struct kz_call *call, struct kz_paging paging,
                    struct kz_page_request *out_page);

/* Responds like kz_reply() with RESPONSE, whose array MEMBER is a whole list. If CALL asks for a
 * page, the response has only that page. */
void kz_paging_reply(struct kz_call *call, json_t *response, const char *member);

#endif
