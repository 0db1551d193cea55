/* SPDX-License-Identifier: Apache-2.0 */
/* Applying encoded records to the state machine in small groups, so that the cache misses of
 * several entries overlap. */
#ifndef KZ_BENCH_EXECUTE_H
#define KZ_BENCH_EXECUTE_H

#include "statemachine/rules/machine.h"

#include <stdint.h>

#define EXECUTE_MAX 16

/* Decodes COUNT records and applies them as MACHINE's next entries. COUNT must be at most
 * EXECUTE_MAX. Returns false if a record is malformed or cannot be applied. In that case, only the
 * records before that one have been applied. */
bool execute_group(struct kz_machine *machine, const uint8_t *const *records, const uint32_t *sizes,
                   uint32_t count, uint8_t *out_results);

#endif
