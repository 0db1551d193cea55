/* SPDX-License-Identifier: Apache-2.0 */
/* The witness client. It signs the mirror's last verified checkpoint with the log key, submits it
 * to the witnesses, and publishes the note with their cosignatures.
 *
 * It works in rounds. A round sends one checkpoint to all witnesses that are due, and ends when
 * they have responded or after 10 seconds. All cosignatures of a round therefore belong to one
 * note. A round is joint unless a working witness has to skip it because of its interval.
 *
 * Invariants:
 * 1. The log key signs only a tree that a quorum of nodes signed, and that the mirror has verified.
 * 2. No command and no response waits for a witness. Each has at most one pending request.
 * 3. A published note that has cosignatures is replaced only by another one that has some, and
 *    only by that of a joint round. An auditor can therefore require a witness with any interval.
 *    The exception is a note whose cosigners all refuse the ledger that continues it.
 */
#ifndef KZ_WITNESS_SUBMITTER_H
#define KZ_WITNESS_SUBMITTER_H

#include "client/services/gateway/options.h"
#include "client/services/gateway/witness/witness.h"

#include <kezek/kezek_client.h>
#include <uv.h>

struct kz_submitter;

/* The newest cosigned note of a joint round, or the newest note if there is none. */
struct kz_published_note {
    struct kz_witnessed_checkpoint checkpoint; /* Its size is 0 until a note is signed. */
    char text[KZ_WITNESSED_NOTE_SIZE];
    /* The nodes' checkpoint of the same tree. Its `entry` is 0 if the note was signed before the
     * gateway started. */
    struct kz_verified_checkpoint source;
};

/* Starts a submitter, which takes ownership of LOG_KEY. OPTIONS must outlive it. MIRROR and CLIENT
 * must stay open until it is closed. */
struct kz_submitter *kz_submitter_open(uv_loop_t *loop, const struct kz_gateway_options *options,
                                       struct kz_key *log_key, struct kz_mirror *mirror,
                                       struct kezek_client *client);

/* Abandons pending requests. After the loop has ended, kz_submitter_destroy() saves the state and
 * frees SUBMITTER. Both functions accept NULL. */
void kz_submitter_close(struct kz_submitter *submitter);
void kz_submitter_destroy(struct kz_submitter *submitter);

/* Returns the log's verifier key, whose name is the origin. */
const struct kz_verifier_key *kz_submitter_log_key(const struct kz_submitter *submitter);

/* Returns the witnesses, in the order of the options. */
const struct kz_witness *kz_submitter_witnesses(const struct kz_submitter *submitter,
                                                unsigned *out_count);

const struct kz_published_note *kz_submitter_published(const struct kz_submitter *submitter);

/* Builds the link from the tree of the first AT > 0 entries to the published note.
 * Errors: KZ_NOT_FOUND if no cosigned note covers AT yet; KZ_MISMATCH if the mirror's ledger does
 * not have the note's tree; KZ_CORRUPT, KZ_IO or KZ_NO_MEMORY if the ledger cannot be read. */
enum kz_status kz_submitter_link(const struct kz_submitter *submitter, uint64_t at,
                                 struct kz_witness_link *out_link);

#endif
