/* SPDX-License-Identifier: Apache-2.0 */
/* A follower receives every entry from a node, keeps a ledger of its own, and applies the rules
 * again. Each result is compared with the node's, so a follower is an auditor, too. Whoever has one
 * asks it about now, then and why, which costs the nodes nothing.
 *
 * Invariants:
 * 1. The state is that of the entries 1 … kz_mirror_applied(), without a gap.
 * 2. At the first difference the follower stops. It goes on answering as of the last entry on which
 *    it and the nodes agreed.
 * 3. It never mixes two ledgers. Where the nodes do not have its last entry, it keeps what it has,
 *    receives nothing, and asks them again until they do.
 *
 * Threads: it lives on the loop of its caller, and all calls are made in that loop's thread. Disk
 * and hashing are on threads of the loop's pool. The state changes only in callbacks of the loop,
 * so what is read in one callback belongs together.
 *
 * Writing to a lost connection may raise SIGPIPE: a program ignores it. */
#ifndef KZ_MIRROR_MIRROR_H
#define KZ_MIRROR_MIRROR_H

#include "client/common/process/logger_level.h"
#include "client/replay/history/application_history.h"
#include "client/replay/proof/checkpoint_verifier.h"
#include "client/replay/proof/prove.h"

#include <stdbool.h>

struct uv_loop_s;
struct kz_mirror;

/* An entry that was just applied. All pointers are valid during the callback. */
struct kz_mirror_entry {
    uint64_t index;
    uint64_t term;
    const struct kz_entry *entry; /* `record` is set */
    enum kz_result result;
    const struct kz_step *steps; /* what it did to the queues */
    uint32_t step_count;
};

/* Texts are copied. */
struct kz_mirror_options {
    const char *data; /* the directory of its ledger, made if there is none */
    /* How to reach the nodes, as in struct kezek_options: a cluster file or endpoints, and the key
     * of an auditor or a portal. */
    const char *cluster_file;
    const char *endpoints;
    const char *key_file;
    /* Save an image of the state after so many entries, for past states and the next start. 0:
     * 500,000. */
    uint64_t image_every;
    /* Called with CONTEXT for each entry that came from a node, in order, once it is applied. After
     * a restart the last ones may come again. Not called for what the directory had already. NULL:
     * nobody wants to know. */
    void (*on_entry)(void *context, const struct kz_mirror_entry *entry);
    /* Called with CONTEXT and a sentence for a log. NULL: nobody wants to know. */
    void (*on_event)(void *context, enum kz_logger_level level, const char *text);
    void *context;
};

/* Opens a follower on LOOP. It first applies what its directory has, in pieces of a few
 * milliseconds, and then asks the nodes for more. A stopped node's directory is refused; a snapshot
 * is a good beginning. Errors: KZ_LOCKED, KZ_EXISTS (the directory is a node's), KZ_USAGE (what the
 * options say of the nodes), KZ_CORRUPT, KZ_NEWER, KZ_IO, KZ_NO_SPACE, KZ_NO_MEMORY. */
enum kz_status kz_mirror_open(struct uv_loop_s *loop, const struct kz_mirror_options *options,
                              struct kz_mirror **out_follower, struct kz_error *error);

/* Stores what is not stored yet, and ends the follower, which may not be used any more. CLOSED (may
 * be NULL) is called when all is done. Allowed in the follower's callbacks, too. */
void kz_mirror_close(struct kz_mirror *follower, void (*closed)(void *data), void *data);

/* Returns: the state after the last entry that the follower has. Valid until the follower's next
 * turn of the loop. */
const struct kz_machine *kz_mirror_machine(const struct kz_mirror *follower);

/* Returns: the index of that entry; 0 at the very beginning. */
uint64_t kz_mirror_applied(const struct kz_mirror *follower);

/* Returns: whether the follower had all that its node had, a moment ago. */
bool kz_mirror_is_current(const struct kz_mirror *follower);

/* Counts a failed read, write or sync in the follower's directory that does not stop it, and logs a
 * warning, at most once a second. The follower does this for state images, the trail and the
 * high-water mark; a caller does it for its own reads of kz_mirror_log(). */
void kz_mirror_note_disk_error(struct kz_mirror *follower, const struct kz_error *error);
uint64_t kz_mirror_disk_error_count(const struct kz_mirror *follower);

/* Returns: KZ_OK while it follows. Else why it does not go on, with a sentence in OUT_TEXT (may be
 * NULL): KZ_MISMATCH (a difference), KZ_NEWER (rules or records that this program does not know),
 * KZ_CORRUPT (its own ledger is damaged), KZ_IO (its disk). */
enum kz_status kz_mirror_stopped(const struct kz_mirror *follower, const char **out_text);

/* Returns: KZ_OK unless the nodes do not have the last entry that is here: they were put back from
 * a backup, say. Then its state is not theirs, and nobody should be told of it. OUT_TEXT (may be
 * NULL) says what to do. KZ_NOT_FOUND: their ledger ends before it; KZ_MISMATCH: they have another
 * one there, and both versions were kept. */
enum kz_status kz_mirror_apart(const struct kz_mirror *follower, const char **out_text);

/* Calls CALLBACK once, as soon as entry INDEX is applied; at once if it is already. So whoever
 * wrote an entry can read its effects. */
void kz_mirror_wait(struct kz_mirror *follower, uint64_t index, void (*callback)(void *data),
                    void *data);

/* Forgets all waits with DATA. */
void kz_mirror_cancel(struct kz_mirror *follower, const void *data);

/* Tells what happened to APPLICATION, and what moved its position, up to now. Costs O(what happened
 * in its queue): some milliseconds for a hundred thousand steps. Returns: false if there is no such
 * application. */
bool kz_mirror_explain(const struct kz_mirror *follower, uint64_t application, kz_story_visit visit,
                       void *context);

/* Gives all that happened in QUEUE, in order, at OUT_STEPS, valid until the next call. For graphs
 * and forecasts. O(steps). Returns: false if nothing ever did. */
bool kz_mirror_steps(struct kz_mirror *follower, struct kz_queue_id queue,
                     const struct kz_step **out_steps, uint32_t *out_count);

/* MACHINE is valid during the call; NULL if ERROR, whose status is then not KZ_OK, says why. */
typedef void (*kz_follower_recalled)(void *data, const struct kz_machine *machine,
                                     const struct kz_error *error);

/* Works out the state after the entry AT, at most kz_mirror_stored(), on a thread, and then calls
 * CALLBACK, which may be after kz_mirror_close(). Some tenths of a second.
 * client/replay/history/time_search.h finds AT by a time, and client/replay/history/state_query.h
 * asks the state as libkezek asks nodes. Errors: those of kz_history_state_open(). */
void kz_mirror_recall(struct kz_mirror *follower, uint64_t at, kz_follower_recalled callback,
                      void *data);

/* Returns: the last checkpoint that came and was right; `entry` 0: none yet. Valid until the next
 * turn of the loop. */
const struct kz_vouched *kz_mirror_checkpoint(const struct kz_mirror *follower);

/* Returns: the last one that has positions, in the same way. */
const struct kz_vouched *kz_mirror_placed(const struct kz_mirror *follower);

/* Proves the entry INDEX by that checkpoint. Some 20 µs. Errors: KZ_NOT_FOUND (it came after the
 * checkpoint, or there is none), KZ_CORRUPT, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_mirror_prove_entry(struct kz_mirror *follower, uint64_t index,
                                     char out_text[static KZ_PROOF_TEXT_SIZE],
                                     struct kz_error *error);

/* Proves where APPLICATION stood at the last checkpoint with positions: the first one after each
 * evening and morning. Errors: KZ_NOT_FOUND (it did not wait then, or none came yet). */
enum kz_status kz_mirror_prove_position(const struct kz_mirror *follower, uint64_t application,
                                        char out_text[static KZ_PROOF_TEXT_SIZE],
                                        struct kz_error *error);

/* Returns: the tiles of its ledger's Merkle tree, for this thread. Leaves that are not stored yet
 * can not be read. */
struct kz_tiles *kz_mirror_tiles(const struct kz_mirror *follower);

/* Returns: its ledger, to read from (any thread). It may be some entries behind the state: those
 * that are not stored yet. */
struct kz_log *kz_mirror_log(const struct kz_mirror *follower);

/* Returns: the last entry that its ledger has on disk. */
uint64_t kz_mirror_stored(const struct kz_mirror *follower);

#endif
