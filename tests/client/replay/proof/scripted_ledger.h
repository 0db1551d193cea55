/* SPDX-License-Identifier: Apache-2.0 */
/* Ledgers, signatures and cluster files that a test describes in one line. Signatures are imitated,
 * so that they are deterministic and their verifications can be counted.
 *
 * A node is a digit, or a letter from A to Z for the ids 10 to 35. It has the key of that number,
 * but "2=7" is node 2 with key 7. In a list of signers, "!2" is a wrong signature of node 2. A
 * cluster is a letter: "b" is the file's cluster, "a" and "c" are others, and "z" has no id.
 *
 * A script has one word for each entry:
 *
 *   b123+45  A membership of cluster b with the voters 1, 2 and 3, and the standbys 4 and 5.
 *   v, v3    A `version` entry for the newest rules, or for the given ones.
 *   t, w, m  A territory, an application that waits, and the next daily scheduled entry.
 *   r        Registers actor 1, an administrator with key 1, who then writes every `t`.
 *   |        A barrier.
 *   s12      The checkpoint of the newest barrier, signed by the nodes 1 and 2.
 *   d        The `digest` entry of an older ledger.
 *
 * "s12@3" is the checkpoint of entry 3. A suffix makes a checkpoint or digest false: /root, /state,
 * /results, /older and /newer (the rules), /queues, /positions, and /bare (without positions).
 * Any entry may have the suffix /late, which makes it 25 hours later than the previous one, and may
 * end with its author's signature: "~1" is made with key 1, and "~!1" is a wrong one with that key.
 * The prefix "*" marks the entry that a test expects to be named, and "," begins a new batch.
 */
#ifndef KZ_TEST_SCRIPTED_LEDGER_H
#define KZ_TEST_SCRIPTED_LEDGER_H

#include "client/replay/proof/checkpoint_verifier.h"
#include "tests/statemachine/base/testing.h"

#define SCRIPT_ENTRIES_MAX 40

struct scripted_entry {
    struct kz_entry entry;
    uint8_t record[KZ_RECORD_SIZE_MAX];
    uint8_t root[KZ_HASH_SIZE];
    bool begins_batch;
};

struct scripted_ledger {
    uint64_t last;
    uint64_t marked; /* The index of the entry with the prefix "*", or 0. */
    struct scripted_entry entries[SCRIPT_ENTRIES_MAX + 1]; /* Indexed from 1. */
    struct kz_voter_history history;
    struct kz_machine *machine; /* The state of the replay. */
};

extern struct scripted_ledger ledger;
extern unsigned verified_count; /* The number of signatures that the product has verified. */

const uint8_t *cluster_id(char cluster);
/* Replaces the signatures of CHECKPOINT by those of SIGNERS. */
void sign(const uint8_t *cluster, struct kz_checkpoint_fields *checkpoint, const char *signers);

/* Returns a file of cluster b, which is valid until the next call. In NODES, "1<40 2 3" says that
 * node 1 was retired after entry 40. In HISTORY, "a12:2-40" says that 1 and 2 were voters of
 * cluster a for the entries 2 to 40, and the word "outdated" sets that mark. */
const struct kz_trusted_cluster *file_of(const char *nodes, const char *history);

/* Builds the ledger of SCRIPT in place of the previous one, and begins its replay. */
void build(const char *script);
/* Applies the next entry, and returns false if there is none. */
bool replay_next(struct kz_verifier_entry *out_entry);
int end(void **state);

/* Fails unless TEXT contains PART. An empty PART requires an empty TEXT. NAME names the case. */
void check_text(const char *name, const char *text, const char *part);

#endif
