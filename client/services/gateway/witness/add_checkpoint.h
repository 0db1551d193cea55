/* SPDX-License-Identifier: Apache-2.0 */
/* The HTTP request `add-checkpoint` (C2SP tlog-witness). */
#ifndef KZ_WITNESS_ADD_CHECKPOINT_H
#define KZ_WITNESS_ADD_CHECKPOINT_H

#include "client/services/gateway/witness/witness.h"
#include "client/services/shared/curl_transfers.h"

/* A buffer size that is enough for the lines of any proof, including the terminating zero. */
#define KZ_HASH_LINES_SIZE (KZ_PROOF_HASHES_MAX * 45 + 1)

struct kz_add_checkpoint {
    const char *url;   /* The witness's URL, without "/add-checkpoint". */
    const char *proxy; /* The URL of the outbound proxy, or "". */
    uint64_t old_size;
    const struct kz_proof *proof;
    const char *note;
    uint64_t timeout_ms;
};

/* Receives a response, which is valid only during the call. Only its members `old_size`, `status`,
 * `failure`, `body`, `body_size` and `retry_after_s` are set. */
typedef void kz_add_checkpoint_callback(void *data, struct kz_witness_response *response);

/* Sends a copy of REQUEST, and calls DONE exactly once, after this function has returned. Redirects
 * are not followed, and a response of more than 64 KiB counts as none. */
void kz_add_checkpoint_send(struct kz_transfers *transfers, const struct kz_add_checkpoint *request,
                            kz_add_checkpoint_callback *done, void *data);

/* Writes the hashes of PROOF in base64, one per line, and a terminating zero. Returns a pointer to
 * that zero. */
char *kz_hash_lines_write(const struct kz_proof *proof, char out[static KZ_HASH_LINES_SIZE]);

#endif
