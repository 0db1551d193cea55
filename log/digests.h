/* SPDX-License-Identifier: Apache-2.0 */
/* Which entries a `digest` or `checkpoint` entry may be about, and whether it is right. Nodes write
 * them and auditors check them; both use this. Here both are called digests.
 *
 * A *point* is an index that is a multiple of the interval, or an accepted `publish` or `morning`.
 * From version 3 of the rules on, when digests are checkpoints, every `barrier` is one and nothing
 * else. A point's value has three parts: the digest of the state after that entry; the version of
 * the rules; the SHA-256 of the results since the previous digest's point, up to this one. Not
 * every point gets a digest entry, but digests come in the order of their points.
 *
 * Invariants:
 * 1. Entries are noted in the order of their indexes, without a gap.
 * 2. The results of all entries after `last` are kept, a byte each, and the newest points among
 *    them, at most KZ_DIGEST_POINTS_MAX.
 * 3. All of this follows from the entries and the interval alone: it is equal on every node. */
#ifndef KZ_LOG_DIGESTS_H
#define KZ_LOG_DIGESTS_H

#include "statemachine/base/bytes.h"
#include "statemachine/image/image.h"
#include "statemachine/record/record.h"

#include <stdbool.h>
#include <stdint.h>

#define KZ_RULES_WITH_CHECKPOINTS 3 /* they take the place of digests */

#define KZ_DIGEST_INTERVAL   100000
#define KZ_DIGEST_POINTS_MAX 8192  /* more than the clock can have in flight */
#define KZ_DIGEST_WAITING    10000 /* while at most so many wait, positions are hashed each time */

struct kz_digests;

/* A point's value. The last three are those of a checkpoint's fields: nodes fill them in, here they
 * stay zero. */
struct kz_digest_value {
    uint64_t at;
    uint64_t since;   /* the previous digest's point: later results are hashed; 0: none */
    uint32_t version; /* of the rules */
    uint8_t state[KZ_ID_SIZE];
    uint8_t results[KZ_HASH_SIZE];
    uint8_t root[KZ_HASH_SIZE];
    uint32_t queues;
    uint8_t positions[KZ_HASH_SIZE];
};

enum kz_digest_verdict {
    KZ_DIGEST_RIGHT,
    KZ_DIGEST_WRONG,   /* the replay has another value */
    KZ_DIGEST_UNKNOWN, /* its index is no point, too old, or not after the previous digest's */
};

struct kz_digests *kz_digests_create(uint32_t interval); /* > 0 */
void kz_digests_destroy(struct kz_digests *digests);     /* NULL is fine */

/* Notes entry INDEX, the next one, which is of TYPE and has RESULT. O(1). */
void kz_digests_note(struct kz_digests *digests, uint64_t index, enum kz_entry_type type,
                     enum kz_result result);

/* Returns: whether the entry noted last is a point; after it RULES hold. */
bool kz_digests_is_point(const struct kz_digests *digests, uint32_t rules);

/* Returns: whether as many entries as the interval came since the last digest's point. */
bool kz_digests_is_due(const struct kz_digests *digests);

/* Returns: whether a `publish` or `morning` was accepted after the last digest's point. */
bool kz_digests_has_moved(const struct kz_digests *digests);

/* Returns: whether a checkpoint of the entry noted last commits to the positions of the WAITING
 * applications. It does if a `publish` or `morning` was accepted after the point of the previous
 * one, and always while few wait. */
bool kz_digests_has_positions(const struct kz_digests *digests, uint64_t waiting);

/* Notes that the entry noted last is a point. After it the state has the digest STATE, and the
 * rules of VERSION hold. */
void kz_digests_note_point(struct kz_digests *digests, uint32_t version,
                           const uint8_t state[static KZ_ID_SIZE]);

/* Gives the newest point, which the next checkpoint is about. Returns: false when there is none
 * since the last one. O(entries since then). */
bool kz_digests_next(const struct kz_digests *digests, struct kz_digest_value *out_value);

/* Returns: what ENTRY says of the state and the results; at 0: it is no `digest` or `checkpoint`.
 */
struct kz_digest_fields kz_digests_claim(const struct kz_entry *entry);

/* Judges a digest entry, which says CLAIMED. Call it before the entry itself is noted. If the
 * claimed index is noted and comes after the previous digest's, it becomes `last`, whatever the
 * verdict. OUT_OWN: the point's value here, unless the verdict is UNKNOWN. O(entries since the last
 * digest). */
enum kz_digest_verdict kz_digests_judge(struct kz_digests *digests,
                                        const struct kz_digest_fields *claimed,
                                        struct kz_digest_value *out_own);

/* The first returns whether the two values are of the same point and the same results, and so must
 * be equal; the second, whether they are equal. */
bool kz_digest_values_match(const struct kz_digest_value *a, const struct kz_digest_value *b);
bool kz_digest_values_equal(const struct kz_digest_value *a, const struct kz_digest_value *b);

uint64_t kz_digests_noted(const struct kz_digests *digests);  /* index of the entry noted last */
uint64_t kz_digests_last(const struct kz_digests *digests);   /* 0: none yet */
uint32_t kz_digests_points(const struct kz_digests *digests); /* without a digest */

/* Writes the notes to an image, as three blocks of TAG: their counts, the points, the results. */
void kz_digests_save(const struct kz_digests *digests, uint32_t tag,
                     struct kz_image_writer *writer);

/* Reads saved notes into DIGESTS, which is new. Returns: false when the image is damaged; then only
 * destroy DIGESTS. */
bool kz_digests_open(struct kz_digests *digests, uint32_t tag, struct kz_image_reader *reader);

#endif
