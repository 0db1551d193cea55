/* SPDX-License-Identifier: Apache-2.0 */
/* Commands that staff sign in the browser and send as {record, key, signature}. A node verifies the
 * signature before it writes. The gateway verifies it too, because the signer is the caller whose
 * rights it checks. */
#ifndef KZ_API_SIGNED_COMMANDS_H
#define KZ_API_SIGNED_COMMANDS_H

#include "client/services/gateway/api/call/call.h"

/* Parses the signed command in JSON, which must have the type TYPE. The command must refer to
 * APPLICATION, or to none if that is 0. Returns NULL on success, or an error message. */
const char *kz_signed_read(const json_t *json, enum kz_entry_type type, uint64_t application,
                           struct kz_signed_command *out_command);

/* Returns true if COMMAND's signature is valid, and then writes the hash of the signing key. */
bool kz_signed_verify(const struct kz_gateway *gateway, const struct kz_signed_command *command,
                      uint8_t out_key_hash[static KZ_HASH_SIZE]);

#endif
