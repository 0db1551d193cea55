/* SPDX-License-Identifier: Apache-2.0 */
/* Verification of a ledger's checkpoints during a replay. It adds the check of the positions to the
 * checks in client/replay/proof/checkpoint_verifier.h.
 *
 * Hashing all waiting applications takes longer than applying a day's entries. The positions of
 * several checkpoints are therefore hashed at the same time, each on its own thread, while the
 * replay continues.
 */
#ifndef KZ_AUDIT_CHECKPOINT_CHECKS_H
#define KZ_AUDIT_CHECKPOINT_CHECKS_H

#include "client/audit/replay.h"
#include "client/replay/proof/checkpoint_verifier.h"

struct kz_checkpoint_checks;

/* Creates the checks. KNOWN has the same meaning as in kz_checkpoint_verifier_create(). Returns
 * NULL if there is not enough memory. */
struct kz_checkpoint_checks *kz_checkpoint_checks_create(const struct kz_trusted_cluster *known);
void kz_checkpoint_checks_destroy(struct kz_checkpoint_checks *checks); /* Accepts NULL. */

/* Returns the underlying verifier, which holds the results so far. */
const struct kz_checkpoint_verifier *
kz_checkpoint_checks_verifier(const struct kz_checkpoint_checks *checks);

/* Processes the next step of a replay, which must have `hash` set. Errors: those of
 * kz_checkpoint_verifier_take(). */
enum kz_status kz_checkpoint_checks_take(struct kz_checkpoint_checks *checks,
                                         const struct kz_replay_step *step, struct kz_error *error);

/* Waits for the pending comparisons of positions. Errors: KZ_CORRUPT if one fails; ERROR names the
 * first bad entry. */
enum kz_status kz_checkpoint_checks_finish(struct kz_checkpoint_checks *checks,
                                           struct kz_error *error);

/* Checks, after a replay of the whole ledger, that the nodes in CLUSTER_FILE signed the ledger.
 * Does nothing if CLUSTER_FILE is NULL. Errors: KZ_CORRUPT if they did not; the message says what
 * to do. */
enum kz_status kz_checkpoint_checks_evaluate(const struct kz_checkpoint_checks *checks,
                                             const char *cluster_file, struct kz_error *error);

#endif
