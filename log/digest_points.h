/* SPDX-License-Identifier: Apache-2.0 */
/* The digest tracker, which determines the entries that a `digest` or `checkpoint` entry may refer
 * to, and checks the values in such entries. Nodes use it to write them, and auditors to verify
 * them. In this module, "digest" means an entry of either type.
 *
 * A *point* is an entry that a digest may refer to. Before version 3 of the rules, the points are
 * the entries whose index is a multiple of the interval, and every accepted `publish` or `morning`.
 * From version 3 on, checkpoints replace `digest` entries, and the points are exactly the `barrier`
 * entries. Not every point gets a digest, but digests appear in the order of their points.
 *
 * The value of a point has three parts: the hash of the state after that entry, the version of the
 * rules, and the SHA-256 of the results from after the previous digest's point up to this point.
 *
 * Invariants:
 * 1. Entries are recorded in the order of their indexes, without gaps.
 * 2. The tracker keeps one result byte for each entry after the last digest's point, and the newest
 *    KZ_DIGEST_POINTS_MAX points among those entries.
 * 3. The tracker's state depends only on the entries and the interval, so it is equal on all
 *    nodes.
 */
#ifndef KZ_LOG_DIGEST_POINTS_H
#define KZ_LOG_DIGEST_POINTS_H

#include "statemachine/base/bytes.h"
#include "statemachine/image/image.h"
#include "statemachine/record/record.h"

#include <stdbool.h>
#include <stdint.h>

/* The version of the rules in which `checkpoint` entries replace `digest` entries. */
#define KZ_RULES_WITH_CHECKPOINTS 3

#define KZ_DIGEST_INTERVAL 100000
/* The most points that are kept. This exceeds the number of scheduled entries that can be in
 * flight. */
#define KZ_DIGEST_POINTS_MAX 8192
/* If at most this many applications are waiting, every checkpoint includes their positions. */
#define KZ_DIGEST_WAITING_MAX 10000

struct kz_digests;

/* The value of a point. This module leaves `root`, `queues` and `positions` zero; a node fills them
 * in for a checkpoint. */
struct kz_digest_value {
    uint64_t at;
    /* The previous digest's point, or 0 if there is none. `results` covers the entries after it. */
    uint64_t since;
    uint32_t version; /* The version of the rules. */
    uint8_t state[KZ_ID_SIZE];
    uint8_t results[KZ_HASH_SIZE];
    uint8_t root[KZ_HASH_SIZE];
    uint32_t queues;
    uint8_t positions[KZ_HASH_SIZE];
};

enum kz_digest_outcome {
    KZ_DIGEST_MATCH,
    KZ_DIGEST_MISMATCH, /* The replay computed a different value. */
    /* The claimed index is not a point, is too old, or is not after the previous digest's point. */
    KZ_DIGEST_UNKNOWN,
};

struct kz_digests *kz_digests_create(uint32_t interval); /* INTERVAL must be positive. */
void kz_digests_destroy(struct kz_digests *digests);     /* DIGESTS may be NULL. */

/* Records that entry INDEX, which must be the next one, has TYPE and RESULT. O(1). */
void kz_digests_record(struct kz_digests *digests, uint64_t index, enum kz_entry_type type,
                       enum kz_result result);

/* Returns true if the last recorded entry is a point. RULES is the version of the rules in force
 * after that entry. */
bool kz_digests_is_point(const struct kz_digests *digests, uint32_t rules);

/* Returns true if at least one full interval of entries was recorded after the last digest's
 * point. */
bool kz_digests_is_due(const struct kz_digests *digests);

/* Returns true if a `publish` or `morning` was accepted after the last digest's point. */
bool kz_digests_has_moved(const struct kz_digests *digests);

/* Returns true if a checkpoint of the last recorded entry must include the positions. That is the
 * case if a `publish` or `morning` was accepted after the previous checkpoint's point, or if
 * WAITING, the number of waiting applications, is at most KZ_DIGEST_WAITING_MAX. */
bool kz_digests_has_positions(const struct kz_digests *digests, uint64_t waiting);

/* Marks the last recorded entry as a point. VERSION is the version of the rules, and STATE the hash
 * of the state, after that entry. */
void kz_digests_record_point(struct kz_digests *digests, uint32_t version,
                             const uint8_t state[static KZ_ID_SIZE]);

/* Computes the value of the newest point, which the next checkpoint refers to. Returns false if
 * there is no point after the last digest's. O(entries since the last digest's point). */
bool kz_digests_next(const struct kz_digests *digests, struct kz_digest_value *out_value);

/* Returns the values that a `digest` or `checkpoint` ENTRY claims for the state and the results.
 * For any other type of entry, `at` is 0. */
struct kz_digest_fields kz_digests_claim(const struct kz_entry *entry);

/* Checks the values that a digest entry has CLAIMED. Call this before the digest entry itself is
 * recorded. If the claimed index has been recorded and is after the previous digest's point, it
 * becomes the last digest's point, even if the values are wrong.
 *
 * OUT_OWN receives the locally computed value of the point, unless the function returns
 * KZ_DIGEST_UNKNOWN. O(entries since the last digest's point).
 */
enum kz_digest_outcome kz_digests_check(struct kz_digests *digests,
                                        const struct kz_digest_fields *claimed,
                                        struct kz_digest_value *out_own);

/* kz_digest_values_match() returns true if A and B refer to the same point and the same range of
 * results, so that they ought to be equal. kz_digest_values_equal() returns true if they are
 * equal. */
bool kz_digest_values_match(const struct kz_digest_value *a, const struct kz_digest_value *b);
bool kz_digest_values_equal(const struct kz_digest_value *a, const struct kz_digest_value *b);

/* Returns the index of the last recorded entry. */
uint64_t kz_digests_recorded_index(const struct kz_digests *digests);
/* Returns the index of the last digest's point, or 0 if there is no digest yet. */
uint64_t kz_digests_last(const struct kz_digests *digests);
/* Returns the number of points after the last digest's point. */
uint32_t kz_digests_points(const struct kz_digests *digests);

/* Writes the tracker to a state image, as three blocks with TAG: the counters, the points and the
 * results. */
void kz_digests_save(const struct kz_digests *digests, uint32_t tag,
                     struct kz_image_writer *writer);

/* Restores a saved tracker into DIGESTS, which must be newly created. Returns false if the image is
 * corrupted; the caller may then only destroy DIGESTS. */
bool kz_digests_open(struct kz_digests *digests, uint32_t tag, struct kz_image_reader *reader);

#endif
