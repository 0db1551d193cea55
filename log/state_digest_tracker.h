/* SPDX-License-Identifier: Apache-2.0 */
/* The digest tracker. A *digest* is a `digest` or `checkpoint` entry, which records the hash of the
 * state after an earlier entry, so that every replay can be compared with it. Nodes use the tracker
 * to write digests, and auditors use it to verify them.
 *
 * A *point* is an entry that a digest may refer to. Before version 3 of the rules, the points are
 * the entries whose index is a multiple of the interval, and every accepted `publish` or `morning`
 * entry. From version 3 on, checkpoints replace `digest` entries, and the points are exactly the
 * `barrier` entries. Not every point gets a digest, but digests appear in the order of their
 * points.
 *
 * A digest records three values about its point: the hash of the state after that entry, the
 * version of the rules, and the SHA-256 of the results of the entries since the previous digest's
 * point.
 *
 * Invariants:
 * 1. Entries are recorded in the order of their indexes, without gaps.
 * 2. The tracker keeps one result byte for each entry after the last digest's point, and the newest
 *    KZ_DIGEST_POINTS_MAX points among those entries.
 * 3. The tracker's state depends only on the entries and the interval, so it is equal on all
 *    nodes.
 */
#ifndef KZ_LOG_STATE_DIGEST_TRACKER_H
#define KZ_LOG_STATE_DIGEST_TRACKER_H

#include "statemachine/base/bytes.h"
#include "statemachine/image/image.h"
#include "statemachine/record/record.h"

#include <stdint.h>

/* The version of the rules in which `checkpoint` entries replace `digest` entries. */
#define KZ_RULES_WITH_CHECKPOINTS 3

#define KZ_DIGEST_INTERVAL 100000
/* The maximum number of state hashes that the tracker keeps for later digests. Each scheduled entry
 * can add one, so the limit exceeds the number of scheduled entries that a leader can have in
 * flight. */
#define KZ_DIGEST_POINTS_MAX 8192
/* If at most this many applications are waiting, every checkpoint includes the Merkle root of their
 * queue positions. */
#define KZ_DIGEST_WAITING_MAX 10000

struct kz_digests;

/* The content of a digest: the hashes that describe the ledger and its state after the entry with
 * the index `at`. Only a checkpoint uses `root`, `queues` and `positions`. The tracker leaves these
 * three fields zero, and the node fills them in. */
struct kz_digest_value {
    uint64_t at;
    /* The index up to which the previous digest covers the ledger, or 0 if this is the first
     * digest. The field `results` hashes the results of the entries from `since` + 1 to `at`. */
    uint64_t since;
    uint32_t version; /* The version of the rules. */
    uint8_t state[KZ_ID_SIZE];
    uint8_t results[KZ_HASH_SIZE];
    uint8_t root[KZ_HASH_SIZE];
    uint32_t queues;
    uint8_t positions[KZ_HASH_SIZE];
};

enum [[nodiscard]] kz_digest_outcome {
    KZ_DIGEST_MATCH,
    KZ_DIGEST_MISMATCH, /* The local replay computed different values. */
    /* The digest cannot be checked, because the tracker has no state hash for the entry that it
     * refers to. Either no hash was taken at that entry, the hash is too old and was discarded, or
     * an earlier digest already covers the entry. */
    KZ_DIGEST_UNKNOWN,
};

struct kz_digests *kz_digests_create(uint32_t interval); /* INTERVAL must be positive. */
void kz_digests_destroy(struct kz_digests *digests);     /* DIGESTS may be NULL. */

/* Records that entry INDEX, which must be the next one, has TYPE and RESULT. O(1). */
void kz_digests_record(struct kz_digests *digests, uint64_t index, enum kz_entry_type type,
                       enum kz_result result);

/* Returns true if a later digest may refer to the last recorded entry, so that the state must be
 * hashed now. RULES is the version of the rules in force after that entry. */
bool kz_digests_is_point(const struct kz_digests *digests, uint32_t rules);

/* Returns true if a new digest is due. That is the case once the number of entries that no digest
 * covers has reached the INTERVAL given to kz_digests_create(). */
bool kz_digests_is_due(const struct kz_digests *digests);

/* Returns true if an accepted `publish` or `morning` entry is not yet covered by a digest. These
 * two types are a territory's daily scheduled entries. */
bool kz_digests_has_uncovered_daily_entry(const struct kz_digests *digests);

/* Returns true if a checkpoint of the last recorded entry must include the Merkle root of all queue
 * positions. It must in two cases:
 * - An accepted `publish` or `morning` entry (the daily scheduled entries) is not yet covered by a
 *   digest.
 * - WAITING, the number of waiting applications, is at most KZ_DIGEST_WAITING_MAX. */
bool kz_digests_has_positions(const struct kz_digests *digests, uint64_t waiting);

/* Stores STATE, the hash of the state after the last recorded entry, so that a later digest can
 * refer to that entry. VERSION is the version of the rules in force after the entry. */
void kz_digests_record_point(struct kz_digests *digests, uint32_t version,
                             const uint8_t state[static KZ_ID_SIZE]);

/* Computes the content of the next digest, from the newest state hash that the tracker has stored.
 * Returns false if no stored hash is waiting for a digest. The cost is linear in the number of
 * entries that no digest covers yet. */
bool kz_digests_next(const struct kz_digests *digests, struct kz_digest_value *out_value);

/* Extracts the fields that `digest` and `checkpoint` entries have in common: the index `at`, the
 * version of the rules, the state hash and the hash of the results. If ENTRY has another type, the
 * returned `at` is 0. */
struct kz_digest_fields kz_digests_fields_of(const struct kz_entry *entry);

/* Compares the hashes that a `digest` or `checkpoint` entry states (CLAIMED) with those of the
 * local replay. Call this before passing that entry to kz_digests_record().
 *
 * The tracker then treats all entries up to the index CLAIMED->at as covered, even if the hashes
 * differ. It stays unchanged, however, if that index is already covered or has not been recorded
 * yet.
 *
 * OUT_OWN receives the local hashes, unless the function returns KZ_DIGEST_UNKNOWN. The cost is
 * linear in the number of entries that no digest covers yet.
 */
enum kz_digest_outcome kz_digests_check(struct kz_digests *digests,
                                        const struct kz_digest_fields *claimed,
                                        struct kz_digest_value *out_own);

/* kz_digest_values_have_same_range() returns true if A and B cover the same range of entries, so
 * that they can be compared. kz_digest_values_equal() returns true if all their fields are equal.
 */
bool kz_digest_values_have_same_range(const struct kz_digest_value *a,
                                      const struct kz_digest_value *b);
bool kz_digest_values_equal(const struct kz_digest_value *a, const struct kz_digest_value *b);

/* Returns the index of the last entry that was passed to kz_digests_record(). */
uint64_t kz_digests_recorded_index(const struct kz_digests *digests);
/* Returns the index of the newest entry whose state hash a `digest` or `checkpoint` entry has
 * published in the ledger, or 0 if there is none yet. */
uint64_t kz_digests_last(const struct kz_digests *digests);
/* Returns the number of stored state hashes that are newer than the last digest. */
uint32_t kz_digests_pending_count(const struct kz_digests *digests);

/* Writes the tracker to a state image, as three blocks that are labelled with TAG. The blocks hold
 * the tracker's counters, its stored state hashes, and the results that no digest covers yet. */
void kz_digests_save(const struct kz_digests *digests, uint32_t tag,
                     struct kz_image_writer *writer);

/* Restores a saved tracker into DIGESTS, which must be newly created. Returns false if the image is
 * corrupted; the caller may then only destroy DIGESTS. */
bool kz_digests_open(struct kz_digests *digests, uint32_t tag, struct kz_image_reader *reader);

#endif
