/* SPDX-License-Identifier: Apache-2.0 */
/* An incremental parser for one HTTP request to the admin port. It performs no I/O. */
#ifndef KZ_ADMIN_ADMIN_REQUEST_H
#define KZ_ADMIN_ADMIN_REQUEST_H

#include "node/core/limits.h"

#include <llhttp.h>
#include <stddef.h>

struct kz_admin_request {
    llhttp_t parser;
    size_t received_size; /* The number of bytes received so far. */
    char path[KZ_ADMIN_PATH_SIZE_MAX + 1];
    size_t path_size;
};

void kz_admin_request_init(struct kz_admin_request *request);

/* Parses the next SIZE bytes of the request, and returns one of these values:
 * - 0 if more bytes are needed.
 * - 200 for a valid request. `path` then holds the requested path, without the query string and
 *   truncated to KZ_ADMIN_PATH_SIZE_MAX bytes.
 * - 400, 405 or 431 if the request is refused.
 *
 * After a result other than 0, this function must not be called again.
 */
unsigned kz_admin_request_feed(struct kz_admin_request *request, const char *bytes, size_t size);

#endif
