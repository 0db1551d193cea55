/* SPDX-License-Identifier: Apache-2.0 */
/* Commands that staff sign in the browser and send as {record, key, signature}. The gateway only
 * forwards them, and the node's check of the signature is the one that authorizes the write. The
 * gateway also verifies the signature, so that its responses reveal nothing to an unauthenticated
 * client. */
#ifndef KZ_API_SIGNED_COMMANDS_H
#define KZ_API_SIGNED_COMMANDS_H

#include "client/gateway/api/submit.h"

struct kz_signed_command {
    size_t size;
    /* The record with its signature trailer, as it is sent to the cluster. */
    uint8_t record[KZ_RECORD_SIZE_MAX];
    struct kz_entry entry; /* The decoded record, which points into `record`. */
};

/* Parses the signed command in CALL's body. It must be of TYPE, and if it names an application,
 * that must be the one in the path. Returns NULL on success, or an error message for developers. */
const char *kz_signed_read(const struct kz_call *call, enum kz_entry_type type,
                           struct kz_signed_command *out_command);

/* Returns true if COMMAND's signature is valid, and then makes the signing key the principal of
 * CALL. Call this before responding with anything that only the signer may see. */
bool kz_signed_verify(struct kz_call *call, const struct kz_signed_command *command);

/* Refuses a write that is based on outdated data. The field `seen` of the request body holds the
 * values that the user saw. They are compared with the territory's current settings if POLICY is
 * not NULL, and otherwise with the current application. If they differ, the function responds with
 * the error `changed` and returns true. It returns false if they match, or if the write is a retry
 * of a command that is already in the ledger. */
bool kz_signed_refuse_changed(struct kz_write *write, const struct kz_policy_fields *policy);

/* Verifies the signed command in CALL's body and submits it, unless kz_signed_refuse_changed()
 * refuses it. DONE sends the response after a successful write. */
void kz_signed_submit(struct kz_call *call, enum kz_entry_type type,
                      void (*done)(struct kz_write *write));

#endif
