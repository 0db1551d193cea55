/* SPDX-License-Identifier: Apache-2.0 */
/* Cross-origin resource sharing (CORS, https://fetch.spec.whatwg.org), which lets the pages of
 * other websites call this server from a browser.
 *
 * A list of allowed origins is either "*", which allows all sites, or comma-separated origins such
 * as "https://portal.example". The gateway uses no cookies, so another site's page can read only
 * public data and data for which its user gives it the credentials.
 */
#ifndef KZ_HTTP_CORS_H
#define KZ_HTTP_CORS_H

#include "client/services/gateway/http/request.h"

#define KZ_CORS_HEADERS_SIZE 1536

/* Validates the list of origins LIST. Returns NULL if it is valid, or else a description of the
 * expected format. */
const char *kz_cors_validate(const char *list);

/* Writes the CORS headers for the response to REQUEST. If LIST does not contain the request's
 * origin, the only header is Vary. If LIST is empty, there are no headers. */
void kz_cors_write(const char *list, const struct kz_http_request *request,
                   char out[static KZ_CORS_HEADERS_SIZE]);

#endif
