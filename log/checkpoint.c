/* SPDX-License-Identifier: Apache-2.0 */
/* Formats a checkpoint as the text that the nodes sign. */
#include "log/checkpoint.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"

#include <inttypes.h>
#include <stdio.h>

size_t kz_checkpoint_text(const uint8_t cluster[static KZ_ID_SIZE],
                          const struct kz_checkpoint_fields *checkpoint, char *out, size_t capacity)
{
    char id[2 * KZ_ID_SIZE + 1];
    char state[2 * KZ_ID_SIZE + 1];
    char results[2 * KZ_HASH_SIZE + 1];
    char hash[KZ_BASE64_SIZE(KZ_HASH_SIZE) + 1];

    KZ_ASSERT(capacity >= KZ_CHECKPOINT_TEXT_SIZE);
    (void)kz_base64_write(checkpoint->root, KZ_HASH_SIZE, hash);
    int size = snprintf(out, capacity, "kezek/%s\n%" PRIu64 "\n%s\nstate %" PRIu32 " %s %s\n",
                        kz_hex_write(cluster, KZ_ID_SIZE, id), checkpoint->at, hash,
                        checkpoint->version, kz_hex_write(checkpoint->state, KZ_ID_SIZE, state),
                        kz_hex_write(checkpoint->results, KZ_HASH_SIZE, results));
    if (checkpoint->queues > 0) {
        (void)kz_base64_write(checkpoint->positions, KZ_HASH_SIZE, hash);
        size += snprintf(out + size, capacity - (size_t)size, "positions %" PRIu32 " %s\n",
                         checkpoint->queues, hash);
    }
    KZ_ASSERT(size > 0 && (size_t)size < capacity);
    return (size_t)size;
}
