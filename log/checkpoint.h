/* SPDX-License-Identifier: Apache-2.0 */
/* The text form of a `checkpoint` entry, which is what the nodes sign. It is human-readable and
 * follows the C2SP tlog-checkpoint format, so that other tools can verify it.
 *
 *   kezek/<the cluster's id, 32 hex digits>
 *   <at>
 *   <root, base64>
 *   state <version> <state, 32 hex digits> <results, 64 hex digits>
 *   positions <queues> <positions, base64>              only if queues > 0
 */
#ifndef KZ_LOG_CHECKPOINT_H
#define KZ_LOG_CHECKPOINT_H

#include "statemachine/record/record.h"

#include <stddef.h>

/* The buffer size that is sufficient for any checkpoint text and its terminating NUL. */
#define KZ_CHECKPOINT_TEXT_SIZE 384

/* Writes the text of CHECKPOINT, for the cluster with the id CLUSTER, to OUT. Each line ends with a
 * newline, and the text is NUL-terminated. CAPACITY must be at least KZ_CHECKPOINT_TEXT_SIZE.
 * Returns the size of the text without the NUL. */
size_t kz_checkpoint_text(const uint8_t cluster[static KZ_ID_SIZE],
                          const struct kz_checkpoint_fields *checkpoint, char *out,
                          size_t capacity);

#endif
