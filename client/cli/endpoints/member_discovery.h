/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the cluster's current members, starting from endpoints that may be outdated. */
#ifndef KZ_CLI_MEMBER_DISCOVERY_H
#define KZ_CLI_MEMBER_DISCOVERY_H

#include "client/cli/endpoints/endpoint_set.h"

enum kz_discovery {
    KZ_DISCOVERY_UNANSWERED, /* No endpoint that reaches a quorum has responded. */
    KZ_DISCOVERY_REFUSED,    /* The nodes lack the query NODES, and the key has no role. */
    KZ_DISCOVERY_CONFIRMED,
};

/* Asks all of the open SEEDS for the membership, and closes them at the first answer that a quorum
 * has confirmed. Only then is OUT_MEMBERS set. As a side effect, libkezek stores the members' keys
 * for the connections that are opened afterwards. */
enum kz_discovery kz_member_discovery_run(struct kz_endpoint_set *seeds, uint32_t timeout_ms,
                                          struct kz_endpoint_set *out_members);

#endif
