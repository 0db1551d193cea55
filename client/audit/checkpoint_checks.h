/* SPDX-License-Identifier: Apache-2.0 */
/* Compares what a ledger's checkpoints say with what a replay gives
 * (client/replay/proof/checkpoint_verifier.h), the positions too. To hash all who wait takes longer
 * than to apply a day's entries. So the positions of several checkpoints are hashed at a time, each
 * on a thread of its own, while the replay goes on. */
#ifndef KZ_EXAMINATION_H
#define KZ_EXAMINATION_H

#include "client/audit/replay.h"
#include "client/replay/proof/checkpoint_verifier.h"

struct kz_examination;

/* KNOWN is as for kz_examiner_create(). Returns: NULL without memory. */
struct kz_examination *kz_examination_create(const struct kz_known_cluster *known);
void kz_examination_destroy(struct kz_examination *examination); /* NULL is fine */

/* Returns: what is known so far. */
const struct kz_examiner *kz_examination_examiner(const struct kz_examination *examination);

/* Takes the next step of a replay that hashes. Errors: as kz_examiner_take(). */
enum kz_status kz_examination_take(struct kz_examination *examination,
                                   const struct kz_replay_step *step, struct kz_error *error);

/* Waits for what is still compared. Errors: KZ_CORRUPT; ERROR names the first bad entry. */
enum kz_status kz_examination_finish(struct kz_examination *examination, struct kz_error *error);

/* Judges, after a replay of the whole ledger, whether the nodes that CLUSTER_FILE names signed it.
 * NULL: nobody asked. Errors: KZ_CORRUPT, with what to do about it. */
enum kz_status kz_examination_judge(const struct kz_examination *examination,
                                    const char *cluster_file, struct kz_error *error);

#endif
