/* SPDX-License-Identifier: Apache-2.0 */
/* Verification of a ledger's signed checkpoints during a replay. A checkpoint may contain a hash of
 * the queue positions of all waiting applications. This module verifies that hash, and leaves all
 * other checks to client/replay/proof/checkpoint_verifier.h.
 */
#ifndef KZ_AUDIT_VERIFICATION_CHECKPOINT_CHECKS_H
#define KZ_AUDIT_VERIFICATION_CHECKPOINT_CHECKS_H

#include "client/audit/replay.h"
#include "client/replay/proof/checkpoint_verifier.h"

struct kz_checkpoint_checks;

/* Creates the state for verifying one ledger's checkpoints. TRUSTED holds the nodes' public keys
 * from a cluster file. If it is NULL, the keys that the ledger itself lists are trusted. Returns
 * NULL if there is not enough memory. */
struct kz_checkpoint_checks *kz_checkpoint_checks_create(const struct kz_trusted_cluster *trusted);
void kz_checkpoint_checks_destroy(struct kz_checkpoint_checks *checks); /* Accepts NULL. */

/* Returns the underlying verifier, which knows which checkpoints have been verified so far. */
struct kz_checkpoint_verifier *
kz_checkpoint_checks_verifier(const struct kz_checkpoint_checks *checks);

/* Processes STEP, the entry that a replay has just applied, and verifies it if it is a checkpoint.
 * Call this for every entry. The replay must compute Merkle roots (`hash` in struct kz_replay).
 * Errors: KZ_CORRUPT if a checkpoint does not match the ledger, and the other errors of
 * kz_checkpoint_verifier_take(). */
enum kz_status kz_checkpoint_checks_take(struct kz_checkpoint_checks *checks,
                                         const struct kz_replay_step *step, struct kz_error *error);

/* Checks, after a replay of the whole ledger, that the nodes in CLUSTER_FILE signed the ledger.
 * Errors: KZ_CORRUPT if they did not; the message says what to do. */
enum kz_status kz_checkpoint_checks_evaluate(const struct kz_checkpoint_checks *checks,
                                             struct kz_log *log, const char *cluster_file,
                                             struct kz_error *error);

#endif
