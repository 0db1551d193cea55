/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's client for the pseudonym server (`kezek-gateway keys`). */
#ifndef KZ_PSEUDONYMS_CLIENT_H
#define KZ_PSEUDONYMS_CLIENT_H

#include <stdint.h>
#include <uv.h>

#define KZ_PSEUDONYM_SIZE 16

enum kz_pseudonym_result {
    KZ_PSEUDONYM_OK,
    /* The identity number is invalid, or the key for its birth year was deleted. */
    KZ_PSEUDONYM_NONE,
    KZ_PSEUDONYM_BUSY, /* The rate limit was exceeded, or the server is unavailable. */
};

typedef void (*kz_pseudonym_callback)(void *data, enum kz_pseudonym_result result,
                                      const uint8_t child[static KZ_PSEUDONYM_SIZE]);

struct kz_pseudonyms;

/* Creates a client for the server's socket at PATH. The client connects on demand. */
struct kz_pseudonyms *kz_pseudonyms_open(uv_loop_t *loop, const char *path);

/* Closes and frees the client. Pending requests complete with KZ_PSEUDONYM_BUSY. */
void kz_pseudonyms_close(struct kz_pseudonyms *pseudonyms);

/* Requests the pseudonym for the identity number IIN and calls CALLBACK exactly once, either
 * immediately or later. The client keeps no copy of IIN after that. */
void kz_pseudonyms_request(struct kz_pseudonyms *pseudonyms, const char *iin,
                           kz_pseudonym_callback callback, void *data);

#endif
