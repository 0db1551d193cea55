/* SPDX-License-Identifier: Apache-2.0 */
/* Commands that staff sign in the browser and send as {record, key, signature}. The gateway
 * forwards such a command to a node, which verifies the signature and authorizes the write. The
 * gateway verifies the signature too, for a different reason: its own responses must reveal nothing
 * to an unauthenticated client. */
#ifndef KZ_API_SIGNED_COMMANDS_H
#define KZ_API_SIGNED_COMMANDS_H

#include "client/gateway/api/operations/submit.h"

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

/* These functions begin a write: one for the family of the application in the path, and one for the
 * signed command of TYPE in CALL's body. They authenticate the client, and compare the body's
 * `seen` with the current application or settings. On failure, they send an error response and
 * return NULL. */
struct kz_write *kz_signed_begin_for_family(struct kz_call *call);
struct kz_write *kz_signed_begin(struct kz_call *call, enum kz_entry_type type,
                                 struct kz_signed_command *out_command);

/* Verifies the signed command of TYPE in CALL's body, and submits it. On success, calls DONE, which
 * must send the response. On failure, sends an error response. One such failure is that the data
 * has changed since the user viewed it. */
void kz_signed_submit(struct kz_call *call, enum kz_entry_type type,
                      void (*done)(struct kz_write *write));

#endif
