/* SPDX-License-Identifier: Apache-2.0 */
/* The handler for the portal's pages. It inserts an application's data into the page that shows its
 * queue position, so that the page needs neither a script nor a second request. */
#ifndef KZ_HANDLERS_PAGES_H
#define KZ_HANDLERS_PAGES_H

#include "client/services/gateway/api/call/reply.h"

/* Responds with the file that CALL's path names. If there is no such file, responds with status 404
 * and the page 404.html in the client's language. The path "/" redirects to the home page in that
 * language. If IS_OVERLOADED, a position page comes without its data, and has the status 503. */
void kz_pages_serve(struct kz_call *call, bool is_overloaded);

#endif
