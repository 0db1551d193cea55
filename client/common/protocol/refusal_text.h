/* SPDX-License-Identifier: Apache-2.0 */
/* The sentences and the names of the rules' refusals. */
#ifndef KZ_PROTOCOL_REFUSAL_TEXT_H
#define KZ_PROTOCOL_REFUSAL_TEXT_H

#include "statemachine/record/record.h"
#include "statemachine/record/refusal_cause.h"

/* Writes the message that explains why COMMAND got RESULT to OUT, which has SIZE bytes. Without a
 * known CAUSE, the message says only what follows from RESULT and the command's type. */
void kz_refusal_write(const struct kz_entry *command, uint8_t result,
                      const struct kz_refusal_cause *cause, char *out, size_t size);

/* Returns the `reason` that the HTTP API gives for that refusal, or NULL if it has none. */
const char *kz_refusal_name(const struct kz_entry *command, uint8_t result,
                            const struct kz_refusal_cause *cause);

#endif
