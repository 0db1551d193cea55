/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that this machine can connect to every voter, because any of them may become the leader.
 * Each change of a voter's reachability is logged once. */
#ifndef KZ_API_VOTER_PROBE_H
#define KZ_API_VOTER_PROBE_H

#include "client/lib/trust/cluster_file.h"

#include <kezek/kezek.h>
#include <stdio.h>
#include <uv.h>

struct kz_voter_probe *kz_voter_probe_open(uv_loop_t *loop);

/* Stops the checks. The event loop frees PROBE later. */
void kz_voter_probe_close(struct kz_voter_probe *probe);

/* Replaces the checked voters with those among MEMBERS. A cluster's only member is not checked,
 * because no client is ever redirected to the address that it announces. CLUSTER has the addresses
 * in the cluster file. */
void kz_voter_probe_update(struct kz_voter_probe *probe, const struct kezek_members *members,
                           const struct kz_trusted_cluster *cluster);

/* Writes a sample of the gauge NAME for each voter whose reachability is known. */
void kz_voter_probe_write_samples(const struct kz_voter_probe *probe, const char *name, FILE *out);

#endif
