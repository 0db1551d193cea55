/* SPDX-License-Identifier: Apache-2.0 */
/* Compares what a ledger's checkpoints say with what a replay gives
 * (client/replay/proof/checkpoint_verifier.h), the positions too. To hash all who wait takes longer
 * than to apply a day's entries. So the positions of several checkpoints are hashed at a time, each
 * on a thread of its own, while the replay goes on. */
#ifndef KZ_AUDIT_CHECKPOINT_CHECKS_H
#define KZ_AUDIT_CHECKPOINT_CHECKS_H

#include "client/audit/replay.h"
#include "client/replay/proof/checkpoint_verifier.h"

struct kz_checkpoint_checks;

/* KNOWN is as for kz_checkpoint_verifier_create(). Returns: NULL without memory. */
struct kz_checkpoint_checks *kz_checkpoint_checks_create(const struct kz_trusted_cluster *known);
void kz_checkpoint_checks_destroy(struct kz_checkpoint_checks *examination); /* NULL is fine */

/* Returns: what is known so far. */
const struct kz_checkpoint_verifier *
kz_checkpoint_checks_verifier(const struct kz_checkpoint_checks *examination);

/* Takes the next step of a replay that hashes. Errors: as kz_checkpoint_verifier_take(). */
enum kz_status kz_checkpoint_checks_take(struct kz_checkpoint_checks *examination,
                                         const struct kz_replay_step *step, struct kz_error *error);

/* Waits for what is still compared. Errors: KZ_CORRUPT; ERROR names the first bad entry. */
enum kz_status kz_checkpoint_checks_finish(struct kz_checkpoint_checks *examination,
                                           struct kz_error *error);

/* Judges, after a replay of the whole ledger, whether the nodes that CLUSTER_FILE names signed it.
 * NULL: nobody asked. Errors: KZ_CORRUPT, with what to do about it. */
enum kz_status kz_checkpoint_checks_evaluate(const struct kz_checkpoint_checks *examination,
                                             const char *cluster_file, struct kz_error *error);

#endif
