/* SPDX-License-Identifier: Apache-2.0 */
/* The digest tracker, which computes and checks the hashes in `digest` and `checkpoint` entries. It
 * keeps two arrays about the entries that no digest covers yet. One holds their results, which are
 * hashed on demand. The other holds the *points*, which are the entries that a later digest may
 * refer to. */
#include "log/state_digest_tracker.h"

#include "log/merkle/sha256.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>
#include <string.h>

#define RESULTS_MIN 4096 /* The minimum capacity of the result buffer, in bytes. */
/* The size in bytes of one element of `points`. An element describes an entry that a later digest
 * may refer to. It holds the entry's index (8 bytes), the version of the rules (4) and the hash of
 * the state after the entry (16). */
#define POINT_SIZE 28

struct kz_digests {
    uint64_t interval;
    uint64_t last; /* The index of the entry at which the latest digest's state hash was taken. */
    uint64_t recorded_index; /* The index of the last recorded entry. */
    enum kz_entry_type recorded_type;
    /* The index of the last accepted `publish` or `morning` entry. These are a territory's daily
     * scheduled entries. */
    uint64_t daily_entry_index;
    uint8_t *results;
    size_t capacity;
    uint32_t count;
    /* The entries that a later digest may refer to, in the order of their indexes. Each takes
     * POINT_SIZE bytes, and is encoded as in a state image. */
    uint8_t points[KZ_DIGEST_POINTS_MAX * POINT_SIZE];
};

struct kz_digests *kz_digests_create(uint32_t interval)
{
    KZ_ASSERT(interval > 0);
    struct kz_digests *digests = kz_alloc_zeroed(sizeof *digests);
    digests->interval = interval;
    return digests;
}

void kz_digests_destroy(struct kz_digests *digests)
{
    if (digests == NULL) return;
    free(digests->results);
    free(digests);
}

static size_t result_count(const struct kz_digests *digests)
{
    return (size_t)(digests->recorded_index - digests->last);
}

static const uint8_t *point_at(const struct kz_digests *digests, uint32_t i)
{
    return &digests->points[(size_t)i * POINT_SIZE];
}

/* ---- Recording entries ---- */

/* Resizes the result buffer to hold twice COUNT results, plus RESULTS_MIN. */
static void resize(struct kz_digests *digests, size_t count)
{
    digests->capacity = 2 * count + RESULTS_MIN;
    digests->results = kz_alloc_resize(digests->results, digests->capacity);
}

void kz_digests_record(struct kz_digests *digests, uint64_t index, enum kz_entry_type type,
                       enum kz_result result)
{
    KZ_ASSERT(index == digests->recorded_index + 1);
    size_t count = result_count(digests);
    if (count == digests->capacity) resize(digests, count);

    digests->results[count] = (uint8_t)result;
    digests->recorded_index = index;
    digests->recorded_type = type;
    if ((type == KZ_PUBLISH || type == KZ_MORNING) && result == KZ_RESULT_OK)
        digests->daily_entry_index = index;
}

bool kz_digests_is_point(const struct kz_digests *digests, uint32_t rules)
{
    if (rules >= KZ_RULES_WITH_CHECKPOINTS) return digests->recorded_type == KZ_BARRIER;
    return digests->recorded_index % digests->interval == 0 ||
           digests->daily_entry_index == digests->recorded_index;
}

bool kz_digests_is_due(const struct kz_digests *digests)
{
    return digests->recorded_index - digests->last >= digests->interval;
}

bool kz_digests_has_uncovered_daily_entry(const struct kz_digests *digests)
{
    return digests->daily_entry_index > digests->last;
}

bool kz_digests_has_positions(const struct kz_digests *digests, uint64_t waiting)
{
    return kz_digests_has_uncovered_daily_entry(digests) || waiting <= KZ_DIGEST_WAITING_MAX;
}

/* Removes the oldest COUNT elements of `points`, the list of entries that a later digest may refer
 * to. */
static void drop_points(struct kz_digests *digests, uint32_t count)
{
    digests->count -= count;
    memmove(digests->points, point_at(digests, count), (size_t)digests->count * POINT_SIZE);
}

void kz_digests_record_point(struct kz_digests *digests, uint32_t version,
                             const uint8_t state[static KZ_ID_SIZE])
{
    KZ_ASSERT(digests->count == 0 ||
              kz_get_u64(point_at(digests, digests->count - 1)) < digests->recorded_index);
    if (digests->count == KZ_DIGEST_POINTS_MAX) drop_points(digests, 1);
    uint8_t *point = &digests->points[(size_t)digests->count++ * POINT_SIZE];
    kz_put_u64(point, digests->recorded_index);
    kz_put_u32(point + 8, version);
    memcpy(point + 12, state, KZ_ID_SIZE);
}

/* ---- Computing and checking values ---- */

static struct kz_digest_value value_of(const struct kz_digests *digests, const uint8_t *point)
{
    struct kz_digest_value value = {
        .at = kz_get_u64(point), .since = digests->last, .version = kz_get_u32(point + 8)};
    memcpy(value.state, point + 12, KZ_ID_SIZE);
    kz_sha256(digests->results, (size_t)(value.at - digests->last), value.results);
    return value;
}

bool kz_digests_next(const struct kz_digests *digests, struct kz_digest_value *out_value)
{
    if (digests->count == 0) return false;
    *out_value = value_of(digests, point_at(digests, digests->count - 1));
    return true;
}

/* Records that the latest digest covers the entries up to index AT. Later digests cover only later
 * entries, so the results and state hashes that are stored for indexes up to AT are discarded. */
static void move_to(struct kz_digests *digests, uint64_t at)
{
    KZ_ASSERT(at > digests->last && at <= digests->recorded_index);
    uint32_t done = 0;
    while (done < digests->count && kz_get_u64(point_at(digests, done)) <= at)
        done++;
    drop_points(digests, done);
    size_t left = (size_t)(digests->recorded_index - at);
    memmove(digests->results, digests->results + (at - digests->last), left);
    digests->last = at;
    if (2 * left + RESULTS_MIN < digests->capacity / 2) resize(digests, left);
}

struct kz_digest_fields kz_digests_fields_of(const struct kz_entry *entry)
{
    const struct kz_checkpoint_fields *checkpoint = &entry->checkpoint;
    if (entry->type == KZ_DIGEST) return entry->digest;
    struct kz_digest_fields claim = {.at = 0};
    if (entry->type != KZ_CHECKPOINT) return claim;

    claim.at = checkpoint->at;
    claim.version = checkpoint->version;
    memcpy(claim.state, checkpoint->state, KZ_ID_SIZE);
    memcpy(claim.results, checkpoint->results, KZ_HASH_SIZE);
    return claim;
}

enum kz_digest_outcome kz_digests_check(struct kz_digests *digests,
                                        const struct kz_digest_fields *claimed,
                                        struct kz_digest_value *out_own)
{
    uint64_t at = claimed->at;
    if (at <= digests->last || at > digests->recorded_index) return KZ_DIGEST_UNKNOWN;

    enum kz_digest_outcome outcome = KZ_DIGEST_UNKNOWN;
    for (uint32_t i = 0; i < digests->count; i++) {
        if (kz_get_u64(point_at(digests, i)) != at) continue;
        *out_own = value_of(digests, point_at(digests, i));
        bool is_right = claimed->version == out_own->version &&
                        memcmp(claimed->state, out_own->state, KZ_ID_SIZE) == 0 &&
                        memcmp(claimed->results, out_own->results, KZ_HASH_SIZE) == 0;
        outcome = is_right ? KZ_DIGEST_MATCH : KZ_DIGEST_MISMATCH;
    }
    move_to(digests, at);
    return outcome;
}

bool kz_digest_values_have_same_range(const struct kz_digest_value *a,
                                      const struct kz_digest_value *b)
{
    return a->at == b->at && a->since == b->since;
}

bool kz_digest_values_equal(const struct kz_digest_value *a, const struct kz_digest_value *b)
{
    return kz_digest_values_have_same_range(a, b) && a->version == b->version &&
           memcmp(a->state, b->state, KZ_ID_SIZE) == 0 &&
           memcmp(a->results, b->results, KZ_HASH_SIZE) == 0 &&
           memcmp(a->root, b->root, KZ_HASH_SIZE) == 0 && a->queues == b->queues &&
           memcmp(a->positions, b->positions, KZ_HASH_SIZE) == 0;
}

uint64_t kz_digests_recorded_index(const struct kz_digests *digests)
{
    return digests->recorded_index;
}

uint64_t kz_digests_last(const struct kz_digests *digests)
{
    return digests->last;
}

uint32_t kz_digests_pending_count(const struct kz_digests *digests)
{
    return digests->count;
}

/* ---- Saving and restoring ---- */

void kz_digests_save(const struct kz_digests *digests, uint32_t tag, struct kz_image_writer *writer)
{
    const uint64_t head[] = {digests->last, digests->recorded_index, digests->count,
                             digests->daily_entry_index};

    kz_image_write(writer, tag, head, sizeof head);
    kz_image_write(writer, tag, digests->points, (size_t)digests->count * POINT_SIZE);
    kz_image_write(writer, tag, digests->results, result_count(digests));
}

bool kz_digests_open(struct kz_digests *digests, uint32_t tag, struct kz_image_reader *reader)
{
    const uint64_t *head = kz_image_read(reader, tag, 4 * sizeof *head);
    if (head == NULL || head[0] > head[1] || head[2] > KZ_DIGEST_POINTS_MAX) return false;
    digests->last = head[0];
    digests->recorded_index = head[1];
    digests->count = (uint32_t)head[2];
    digests->daily_entry_index = head[3];
    const void *points = kz_image_read(reader, tag, (size_t)digests->count * POINT_SIZE);
    const void *results = kz_image_read(reader, tag, result_count(digests));
    if (points == NULL || results == NULL) return false;

    memcpy(digests->points, points, (size_t)digests->count * POINT_SIZE);
    resize(digests, result_count(digests));
    memcpy(digests->results, results, result_count(digests));
    return true;
}
