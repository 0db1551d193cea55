/* SPDX-License-Identifier: Apache-2.0 */
/* Pins, which bind each node id to one data directory and one key, and the detection of rollbacks.
 *
 * The identity file holds a pin for each peer that this node has ever admitted. A pin contains the
 * peer's "incarnation", a random number that was generated when its data directory was created. A
 * peer that returns with an emptied directory has a new incarnation, so the loss is detected.
 *
 * A node id has the same key forever. The expected key is taken from the ledger or from --cluster.
 * If neither names a key, it is taken from the pin, which records the key that the node first
 * presented.
 *
 * A node also stores a pin for itself, called the "mark", as soon as its first entry is durable. If
 * a node has a mark but an empty ledger, it has lost data, and it refuses to start. If its peers
 * detect that its directory was rolled back, the node sets the mark's incarnation to zero. No
 * process can start from that directory again.
 */
#ifndef KZ_PEERS_IDENTITY_PINS_H
#define KZ_PEERS_IDENTITY_PINS_H

#include "node/core/core.h"

/* The durable progress of a node: its term, its vote and its last index. Peers remember the highest
 * progress that each node has reported. A lower report reveals that the node's whole data directory
 * was restored from an older copy. Such a copy passes all local checks, but is unsafe: the node
 * could vote twice in one term, and it lacks entries that it has acknowledged.
 *
 * Invariant: the progress that a node reports never decreases, when compared by term, then vote,
 * then index. The reasons are:
 * - A term is durable before the node sends any message in it.
 * - A node votes only once per term.
 * - The index counts only entries of the node's current term. The leader of that term never removes
 *   them. A later leader can overwrite them, but by then the node's term has increased.
 *
 * Entries of earlier terms need not be reported. When a leader decides what is committed, it counts
 * only the nodes that have an entry of its own term (Raft thesis, section 3.6.2).
 */
struct kz_durable {
    uint64_t term;
    uint64_t voted_for; /* The node that was voted for in `term`, or 0 if there was no vote. */
    /* The index of the node's last durable entry. It is 0 if that entry is from an earlier term
     * than `term`. */
    uint64_t index;
};

/* Returns true if a node's progress (its term, vote and last index) has gone backwards from the
 * report EARLIER to the report NOW. This never happens with an intact disk. */
bool kz_durable_has_regressed(const struct kz_durable *now, const struct kz_durable *earlier);

/* Returns the pin of node ID, which is the stored record of its key and data directory, or NULL if
 * there is none. */
const struct kz_pinned_peer *kz_pins_find(const struct kz_core *core, uint64_t id);
/* Permanently records the KEY and the INCARNATION (the random id of the data directory) that node
 * ID presented, unless a record for that node exists. Returns false if the table is full and no
 * former member can be evicted from it. */
bool kz_pins_add(struct kz_core *core, uint64_t id, const uint8_t incarnation[static KZ_ID_SIZE],
                 const uint8_t key[static KZ_PUBLIC_KEY_SIZE]);
/* Returns the public key that node ID must have, or NULL if any key is acceptable. */
const uint8_t *kz_pins_key(const struct kz_core *core, uint64_t id);

#define KZ_PINS_REASON_SIZE 384

/* Returns true if KEY, which authenticated a link to or from node ID, is the key that is expected
 * of node ID. Otherwise WHY receives a message that names both keys and says what to do. */
bool kz_pins_match(const struct kz_core *core, uint64_t id,
                   const uint8_t key[static KZ_PUBLIC_KEY_SIZE],
                   char why[static KZ_PINS_REASON_SIZE]);

bool kz_pins_is_marked(const struct kz_core *core);
void kz_pins_mark(struct kz_core *core);
void kz_pins_invalidate_mark(struct kz_core *core);

#endif
