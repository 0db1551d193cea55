/* SPDX-License-Identifier: Apache-2.0 */
/* Web sites whose pages may call this server from a browser (CORS, https://fetch.spec.whatwg.org).
 *
 * A list has them as browsers name them, "https://portal.example", with commas between; or it is
 * "*": all sites. Nobody is known by a cookie here, so another site's page sees no more than its
 * visitor shows it. */
#ifndef KZ_HTTP_CORS_H
#define KZ_HTTP_CORS_H

#include "client/gateway/http/request.h"

#define KZ_CORS_HEADERS_SIZE 1536

/* Returns: what is wrong with LIST; NULL when it is right. */
const char *kz_cors_wrong(const char *list);

/* Writes the headers that an answer to REQUEST needs so that the site's page may read it: none when
 * LIST is empty, or lacks the site. */
void kz_cors_write(const char *list, const struct kz_http_request *request,
                   char out[static KZ_CORS_HEADERS_SIZE]);

#endif
