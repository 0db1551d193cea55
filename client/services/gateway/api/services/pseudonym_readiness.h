/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether the gateway may use pseudonyms. It polls the pseudonym server, and compares the
 * server's keys with the fingerprint in the ledger. If the ledger has none, it records one.
 *
 * Invariants:
 * 1. The pseudonym client is allowed only keys that the recorded fingerprint includes.
 * 2. Keys are generated only if the mirror is current and has neither an application nor a
 *    fingerprint.
 * 3. Each change of the problem is logged once.
 */
#ifndef KZ_API_PSEUDONYM_READINESS_H
#define KZ_API_PSEUDONYM_READINESS_H

#include "client/services/gateway/api/gateway.h"

/* Starts the checks. The gateway's mirror, clock, libkezek client and pseudonym client must be
 * open. */
struct kz_pseudonym_readiness *kz_pseudonym_readiness_open(struct kz_gateway *gateway);

/* Stops the checks. Close the pseudonym client in the same turn of the event loop, which frees
 * READINESS later. */
void kz_pseudonym_readiness_close(struct kz_pseudonym_readiness *readiness);

/* Must be called for each entry that the mirror receives. */
void kz_pseudonym_readiness_update(struct kz_pseudonym_readiness *readiness,
                                   const struct kz_mirror_entry *entry);

/* Returns why pseudonyms are unavailable and what the operator should do, or NULL if they are
 * available. */
const char *kz_pseudonym_readiness_problem(const struct kz_pseudonym_readiness *readiness);

#endif
