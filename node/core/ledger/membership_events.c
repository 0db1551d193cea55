/* SPDX-License-Identifier: Apache-2.0 */
/* Logs each committed membership, and each restore, once. */
#include "node/core/ledger/membership_events.h"

#include "node/core/diagnostics.h"
#include "node/core/peers/identity_pins.h"
#include "node/core/state.h"
#include "statemachine/base/hex.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define LIST_SIZE (KZ_MEMBERS_MAX * sizeof "18446744073709551615,")

/* Writes the ids of the members with ROLE, separated by commas, or "none". Returns OUT. */
static const char *list_members(const struct kz_membership_fields *members, uint8_t role,
                                char out[static LIST_SIZE])
{
    size_t size = 0;

    (void)snprintf(out, LIST_SIZE, "none");
    for (unsigned i = 0; i < members->count; i++) {
        if (members->members[i].role != role) continue;
        size += (size_t)snprintf(out + size, LIST_SIZE - size, "%s%" PRIu64, size == 0 ? "" : ",",
                                 members->members[i].id);
    }
    return out;
}

/* A restore stores its entries as applied, so the node's first start replays them. That start has
 * not marked the identity file yet. */
static bool is_new(const struct kz_core *core, const struct kz_membership_fields *members)
{
    return core->phase != KZ_REPLAYING ||
           (!kz_pins_is_marked(core) &&
            memcmp(members->cluster, core->identity.cluster, KZ_ID_SIZE) == 0);
}

void kz_membership_events_log(struct kz_core *core, uint64_t index, const struct kz_entry *entry)
{
    const struct kz_membership_fields *members = &entry->membership;
    const uint8_t *former = core->members.fields.cluster;
    char cluster[2 * KZ_ID_SIZE + 1];
    char former_cluster[2 * KZ_ID_SIZE + 1];
    char voters[LIST_SIZE];
    char standbys[LIST_SIZE];

    if (!is_new(core, members)) return;
    kz_hex_write(members->cluster, KZ_ID_SIZE, cluster);
    if (kz_has_request(former) && memcmp(former, members->cluster, KZ_ID_SIZE) != 0) {
        kz_core_log(core, KZ_LEVEL_INFO, "restored last_kept=%" PRIu64 " cluster=%s former=%s",
                    index - 1, cluster, kz_hex_write(former, KZ_ID_SIZE, former_cluster));
    }
    kz_core_log(core, KZ_LEVEL_INFO,
                "membership index=%" PRIu64 " actor=%" PRIu32 " voters=%s standbys=%s cluster=%s",
                index, entry->actor, list_members(members, KZ_VOTER, voters),
                list_members(members, KZ_STANDBY, standbys), cluster);
}
