/* SPDX-License-Identifier: Apache-2.0 */
/* Formats the instructions for replacing a lost node. */
#include "node/core/peers/replacement_hint.h"

#include "statemachine/base/hex.h"

#include <inttypes.h>
#include <stdio.h>

void kz_replacement_hint(const char *preface, const uint8_t cluster[static KZ_ID_SIZE], uint64_t id,
                         uint64_t new_id, struct kz_text peer, struct kz_text client,
                         char out[static KZ_REPLACEMENT_HINT_SIZE])
{
    char hex[2 * KZ_ID_SIZE + 1];
    snprintf(out, KZ_REPLACEMENT_HINT_SIZE,
             "%sreplace the node: start kezekd with --id %" PRIu64
             " --join --cluster-id %s and an empty --data directory, then run: kezek member add "
             "%" PRIu64 "=%.*s --client %.*s --replaces %" PRIu64,
             preface, new_id, kz_hex_write(cluster, KZ_ID_SIZE, hex), new_id, (int)peer.size,
             peer.bytes, (int)client.size, client.bytes, id);
}
