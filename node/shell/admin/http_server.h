/* SPDX-License-Identifier: Apache-2.0 */
/* The HTTP server of the admin port. It accepts one HTTP/1.0 or HTTP/1.1 GET request per
 * connection, responds from memory, and closes slow connections. */
#ifndef KZ_ADMIN_HTTP_SERVER_H
#define KZ_ADMIN_HTTP_SERVER_H

#include "client/common/process/addresses.h"

#include <stdio.h>
#include <sys/queue.h>
#include <uv.h>

struct kz_admin {
    void *context;
    /* Writes the page at PATH to OUT. Returns the HTTP status, which is 404 for an unknown path. */
    unsigned (*write_page)(void *context, const char *path, FILE *out);
    uv_tcp_t listener;
    LIST_HEAD(connections, admin_connection) connections;
    unsigned connection_count;
    uint64_t refused; /* The number of connections that were refused because of the limit. */
};

/* Starts listening on ADDRESS. The caller must have set `context` and `write_page`.
 * Errors: KZ_EXISTS if the port is in use, KZ_IO for any other failure. */
enum kz_status kz_admin_listen(struct kz_admin *admin, uv_loop_t *loop,
                               const struct kz_address *address, struct kz_error *error);

/* Closes the listener and all connections. Does nothing if kz_admin_listen() was not called. ADMIN
 * must remain valid until the event loop has exited. */
void kz_admin_stop(struct kz_admin *admin);

#endif
