/* SPDX-License-Identifier: Apache-2.0 */
/* What the nodes sign of a `checkpoint` entry: a text that anybody can read, and that other
 * programs know as a C2SP tlog-checkpoint.
 *
 *   kezek/<the cluster's id, 32 hex>
 *   <at>
 *   <root, base64>
 *   state <version> <state, 32 hex> <results, 64 hex>
 *   positions <queues> <positions, base64>              only when queues > 0 */
#ifndef KZ_LOG_CHECKPOINT_H
#define KZ_LOG_CHECKPOINT_H

#include "statemachine/record/record.h"

#include <stddef.h>

#define KZ_CHECKPOINT_TEXT_SIZE 384 /* always enough, the closing zero included */

/* Writes the text of CHECKPOINT of the cluster CLUSTER, each line with a newline, and a closing
 * zero. CAPACITY is at least KZ_CHECKPOINT_TEXT_SIZE. Returns: the size without the zero. */
size_t kz_checkpoint_text(const uint8_t cluster[static KZ_ID_SIZE],
                          const struct kz_checkpoint_fields *checkpoint, char *out,
                          size_t capacity);

#endif
