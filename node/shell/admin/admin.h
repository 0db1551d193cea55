/* SPDX-License-Identifier: Apache-2.0 */
/* The admin port: one GET for each connection, HTTP/1.0 or 1.1, answered from memory. A slow
 * connection is closed. */
#ifndef KZ_ADMIN_ADMIN_H
#define KZ_ADMIN_ADMIN_H

#include "node/shell/base/addresses.h"

#include <stdio.h>
#include <sys/queue.h>
#include <uv.h>

struct kz_admin {
    void *context;
    /* Writes the page at PATH. Returns: its HTTP status, 404 when there is none. */
    unsigned (*write_page)(void *context, const char *path, FILE *out);
    uv_tcp_t listener;
    LIST_HEAD(visitors, visitor) visitors;
    unsigned visitor_count;
};

/* Listens at ADDRESS; the caller has set `context` and `write_page`. Errors: KZ_EXISTS when the
 * port is taken, KZ_IO. */
enum kz_status kz_admin_listen(struct kz_admin *admin, uv_loop_t *loop,
                               const struct kz_address *address, struct kz_error *error);

/* Closes everything, if kz_admin_listen() was called. ADMIN stays until the loop's end. */
void kz_admin_stop(struct kz_admin *admin);

#endif
