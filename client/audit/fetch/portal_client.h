/* SPDX-License-Identifier: Apache-2.0 */
/* A blocking HTTPS client that sends signed GET requests to one portal.
 *
 * Invariants:
 * 1. A request goes only to the portal's origin, so redirects are not followed.
 * 2. Only a connection to this computer may be unencrypted.
 * 3. Each response is limited in size and in time. */
#ifndef KZ_FETCH_PORTAL_CLIENT_H
#define KZ_FETCH_PORTAL_CLIENT_H

#include "client/common/crypto/ed25519_key.h"

#include <signal.h>

struct kz_portal_client;

/* The pointers must outlive the client. */
struct kz_portal_options {
    const char *url;     /* The portal's address, without a path. */
    const char *ca_file; /* The trusted certificates, or NULL for those of the system. */
    const struct kz_key *key;
    uint64_t timeout_s; /* For how long a failing request is retried. */
    const volatile sig_atomic_t *is_cancelled;
};

/* The body is valid until the client's next request. */
struct kz_portal_response {
    long status;
    const uint8_t *body;
    size_t size;
    uint64_t index; /* The header Kezek-Index, or 0 if it is missing. */
};

/* The retries of one step. Initialize it with zeros. */
struct kz_portal_retries {
    unsigned count;
    uint64_t deadline_ms;
};

/* Errors: KZ_USAGE (the URL is not acceptable), KZ_NO_MEMORY. */
enum kz_status kz_portal_client_create(const struct kz_portal_options *options,
                                       struct kz_portal_client **out_client,
                                       struct kz_error *error);
void kz_portal_client_destroy(struct kz_portal_client *client); /* CLIENT may be NULL. */

/* Returns the portal's address, without a final slash. */
const char *kz_portal_client_origin(const struct kz_portal_client *client);

/* Requests PATH until the portal responds with 200, 403 or 404.
 * Errors: KZ_UNAVAILABLE (the retries ran out, or were cancelled), KZ_IO (a retry cannot help),
 * KZ_USAGE (the CA file is unusable), KZ_NO_MEMORY. */
enum kz_status kz_portal_client_get(struct kz_portal_client *client, const char *path,
                                    struct kz_portal_response *out_response,
                                    struct kz_error *error);

/* Waits before the next attempt at a step whose failure is in ERROR. If there must be no further
 * attempt, it completes the message and returns false. */
bool kz_portal_client_back_off(const struct kz_portal_client *client,
                               struct kz_portal_retries *retries, struct kz_error *error);

#endif
