/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's client for the pseudonym server (`kezek-gateway keys`).
 *
 * Invariant: every pseudonym comes from a key that kz_pseudonyms_allow() has allowed. Each request
 * names that key's fingerprint, so this also holds just after the server or its file has changed.
 */
#ifndef KZ_PSEUDONYMS_CLIENT_H
#define KZ_PSEUDONYMS_CLIENT_H

#include "statemachine/record/key_fingerprint.h"

#include <stdint.h>
#include <uv.h>

#define KZ_PSEUDONYM_SIZE        16
#define KZ_PSEUDONYM_STATUS_SIZE 1280
/* The last pseudonyms of the supply are kept for the searches and enrolments of staff. */
#define KZ_PSEUDONYM_STAFF_RESERVE 2000

enum kz_pseudonym_result {
    KZ_PSEUDONYM_OK,
    /* The identity number or the document is invalid, or the key for that number was retired. */
    KZ_PSEUDONYM_NONE,
    /* The rate limit was exceeded, the server is unavailable, or its keys are not allowed. */
    KZ_PSEUDONYM_BUSY,
};

/* The state of the server and its key file. */
struct kz_pseudonym_status {
    enum kz_key_state {
        KZ_KEYS_LOADED,   /* `fingerprint` describes the keys, and `text` is the file's path. */
        KZ_KEYS_MISSING,  /* The file does not exist, and `text` is its path. */
        KZ_KEYS_UNUSABLE, /* `text` says what is wrong with the server or the file. */
    } state;
    struct kz_fingerprint fingerprint;
    char text[KZ_PSEUDONYM_STATUS_SIZE];
};

typedef void (*kz_pseudonym_callback)(void *data, enum kz_pseudonym_result result,
                                      const uint8_t child[static KZ_PSEUDONYM_SIZE]);
typedef void (*kz_pseudonym_status_callback)(void *data, const struct kz_pseudonym_status *status);

struct kz_pseudonyms;

/* Creates a client for the server's socket at PATH. The client connects on demand. */
struct kz_pseudonyms *kz_pseudonyms_open(uv_loop_t *loop, const char *path);

/* Closes and frees the client. Pending requests complete with KZ_PSEUDONYM_BUSY, or with
 * KZ_KEYS_UNUSABLE. */
void kz_pseudonyms_close(struct kz_pseudonyms *pseudonyms);

/* Makes the server read its key file again, and calls CALLBACK exactly once with the outcome. If
 * MAY_GENERATE is true, the server first creates the file if it is missing. Only one such request
 * may be pending. */
void kz_pseudonyms_check(struct kz_pseudonyms *pseudonyms, bool may_generate,
                         kz_pseudonym_status_callback callback, void *data);

/* Allows the keys in FINGERPRINT, and treats the years that it lacks as retired. With NULL, which
 * is the initial state, all requests complete with KZ_PSEUDONYM_BUSY. */
void kz_pseudonyms_allow(struct kz_pseudonyms *pseudonyms,
                         const struct kz_fingerprint *fingerprint);

/* Requests the pseudonym for the identity number IIN and calls CALLBACK exactly once, either
 * immediately or later. The client keeps no copy of IIN after that. */
void kz_pseudonyms_request(struct kz_pseudonyms *pseudonyms, const char *iin,
                           kz_pseudonym_callback callback, void *data);

/* Does the same for the country and number of another DOCUMENT, in any spelling. */
void kz_pseudonyms_request_document(struct kz_pseudonyms *pseudonyms, const char *document,
                                    kz_pseudonym_callback callback, void *data);

/* Returns how many pseudonyms the server's rate limit still allows, as of the last check and less
 * the requests since. */
uint32_t kz_pseudonyms_supply(const struct kz_pseudonyms *pseudonyms);

/* Returns how many pseudonyms the supply gains per second, which is at least 1. */
uint32_t kz_pseudonyms_rate(const struct kz_pseudonyms *pseudonyms);

/* Returns how many requests for a pseudonym wait for the server's response. */
uint32_t kz_pseudonyms_pending_count(const struct kz_pseudonyms *pseudonyms);

/* Parses LINE, the server's response to a status request. */
void kz_pseudonym_status_parse(const char *line, struct kz_pseudonym_status *out_status);

#endif
