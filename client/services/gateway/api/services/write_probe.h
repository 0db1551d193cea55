/* SPDX-License-Identifier: Apache-2.0 */
/* Checks every second that the cluster would accept a family's application from this gateway. The
 * check uses the connection that carries the writes, and appends no entry. It requires that:
 * 1. The leader answers a linearizable query for which the key needs a role, so it has a quorum.
 * 2. The key's role may submit applications.
 * 3. The leader reports that it is ready.
 * 4. The last real application has not recently failed for any other reason.
 *
 * Each kind of problem is logged once, and so is its end. */
#ifndef KZ_API_WRITE_PROBE_H
#define KZ_API_WRITE_PROBE_H

#include "client/services/gateway/api/gateway.h"
#include "client/services/gateway/api/services/voter_probe.h"

/* The voter probe of GATEWAY receives each list of members that the leader reports. */
struct kz_write_probe *kz_write_probe_open(const struct kz_gateway *gateway);

/* Stops the checks. The event loop frees PROBE later. */
void kz_write_probe_close(struct kz_write_probe *probe);

/* These pass on the client's changes of state, and the outcomes of its commands. */
void kz_write_probe_note_state(struct kz_write_probe *probe, const struct kezek_state *state);
void kz_write_probe_note_outcome(struct kz_write_probe *probe, const struct kezek_outcome *outcome);
void kz_write_probe_note_revoked(struct kz_write_probe *probe);

/* Returns true if the leader last reported that the key has no role. The mirror then stays behind.
 */
bool kz_write_probe_is_revoked(const struct kz_write_probe *probe);

/* Returns why the gateway cannot write, or NULL if a recent check has shown that it can. */
const char *kz_write_probe_problem(const struct kz_write_probe *probe);

#endif
