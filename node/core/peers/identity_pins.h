/* SPDX-License-Identifier: Apache-2.0 */
/* Which directory stands behind each node's id, and which key.
 *
 * The identity file keeps a pin for each node that this one met: the incarnation, a random number
 * that was drawn when that node's directory was made. So a peer that comes back with an emptied
 * directory is recognized.
 *
 * It keeps the key too. A node's id has one key for ever, which the ledger names, or --cluster, or
 * else this pin: the key with which that node first came.
 *
 * The mark is this node's pin of itself. It is set as soon as an entry is durable here. From then
 * on an empty ledger is a loss, and the node does not start. A spoiled mark is all zero: the
 * directory is an older copy of itself, and no process may start from it. */
#ifndef KZ_PEERS_IDENTITY_PINS_H
#define KZ_PEERS_IDENTITY_PINS_H

#include "node/core/core.h"

/* How far a node's disk is: all of it is durable. Peers remember the most that they heard, and so
 * notice when an older copy of a node's whole directory was put back. Such a copy fits together,
 * but the node could vote twice in a term, and lacks entries that it called durable.
 *
 * Invariant: what one node says never falls, compared by term, then vote, then index:
 *   term       it is durable before anything is said in it
 *   vote       it is given once in a term
 *   index      of the last entry, if it is of the node's own term. The leader of that term only
 *              appends, and a later leader overwrites entries in a later term.
 *
 * Entries of earlier terms need not be told: a leader counts only nodes with one of its term. */
struct kz_durable {
    uint64_t term;
    uint64_t voted_for; /* in that term, 0: nobody */
    uint64_t index;     /* of the last entry stored, when it is of that term; else 0 */
};

/* Returns: whether NOW is less than what the same node said EARLIER. No whole disk falls back. */
bool kz_durable_has_fallen(const struct kz_durable *now, const struct kz_durable *earlier);

/* Returns: the pin of node ID, or NULL. */
const struct kz_pinned_peer *kz_pins_find(const struct kz_core *core, uint64_t id);
/* Pins the INCARNATION and the KEY that node ID came with, unless it is pinned already.
 * Returns: false when the table is full of members. */
bool kz_pins_add(struct kz_core *core, uint64_t id, const uint8_t incarnation[static KZ_ID_SIZE],
                 const uint8_t key[static KZ_PUBLIC_KEY_SIZE]);
/* Returns: the public key that node ID must have; NULL: any will do. */
const uint8_t *kz_pins_key(const struct kz_core *core, uint64_t id);

#define KZ_PINS_WHY_SIZE 384

/* Returns: whether KEY, with which a link to or from node ID stands, is the key that it must have.
 * If not, WHY names both keys, and what to do. */
bool kz_pins_match(const struct kz_core *core, uint64_t id,
                   const uint8_t key[static KZ_PUBLIC_KEY_SIZE], char why[static KZ_PINS_WHY_SIZE]);

bool kz_pins_is_marked(const struct kz_core *core);
void kz_pins_mark(struct kz_core *core);
void kz_pins_spoil_mark(struct kz_core *core);

#endif
