/* SPDX-License-Identifier: Apache-2.0 */
/* The text form of a `checkpoint` entry, which is what the nodes sign. It is human-readable and
 * follows the C2SP tlog-checkpoint format, so that other tools can verify it.
 *
 *   kezek/<the cluster's id, 32 hex digits>
 *   <index of the last entry that the checkpoint covers>
 *   <Merkle root of the entries, base64>
 *   state <rules version> <state hash, 32 hex digits> <hash of results, 64 hex digits>
 *   positions <number of queues> <Merkle root of all queue positions, base64>
 *
 * The last line is left out if the number of queues is 0.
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
