/* SPDX-License-Identifier: Apache-2.0 */
/* Commands that staff sign in the browser and send as {record, key, signature}. The gateway
 * forwards such a command to a node, which verifies the signature and authorizes the write. The
 * gateway verifies the signature too, for a different reason: its own responses must reveal nothing
 * to an unauthenticated client. */
#ifndef KZ_API_SIGNED_COMMANDS_H
#define KZ_API_SIGNED_COMMANDS_H

#include "client/gateway/api/submit.h"

struct kz_signed_command {
    size_t size;
    /* The record with its signature trailer, as it is sent to the cluster. */
    uint8_t record[KZ_RECORD_SIZE_MAX];
    struct kz_entry entry; /* The decoded record, which points into `record`. */
};

/* Parses the signed command in CALL's body. The command must have the type TYPE. If the command
 * refers to an application, the URL path must name the same application. Returns NULL on success,
 * or an error message for developers. */
const char *kz_signed_read(const struct kz_call *call, enum kz_entry_type type,
                           struct kz_signed_command *out_command);

/* Returns true if COMMAND's signature is valid, and then makes the signing key the principal of
 * CALL. Call this before responding with anything that only the signer may see. */
bool kz_signed_verify(struct kz_call *call, const struct kz_signed_command *command);

/* Refuses WRITE if its data has changed since the user viewed it. The field `seen` of the request
 * body holds the values that the user saw. For a change to a territory's settings, POLICY is the
 * new settings, and `seen` is compared with the current ones. For a change to an application,
 * POLICY is NULL, and `seen` is compared with the current application.
 *
 * If a value differs, responds with the error `changed` and returns true. A retry is never refused
 * if its first attempt is already in the ledger.
 */
bool kz_signed_refuse_changed(struct kz_write *write, const struct kz_policy_fields *policy);

/* Verifies the signed command of TYPE in CALL's body, and submits it. On success, calls DONE, which
 * must send the response. On failure, sends an error response. One such failure is that the data
 * has changed since the user viewed it. */
void kz_signed_submit(struct kz_call *call, enum kz_entry_type type,
                      void (*done)(struct kz_write *write));

#endif
