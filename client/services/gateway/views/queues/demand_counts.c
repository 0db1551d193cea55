/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the last renewal in a queue's history, and blurs its counts into ranges. */
#include "client/services/gateway/views/queues/demand_counts.h"

#include "client/replay/history/queue_walk.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/assert.h"

#include <stddef.h>

static const uint32_t range_starts[] = {0, 10, 25, 50, 100, 250, 500, 1000};

static uint32_t *count_of(struct kz_count_map *map, uint32_t kindergarten)
{
    uint32_t *count = kz_count_map_at(map, kindergarten);
    KZ_ASSERT(count != NULL);
    return count;
}

/* ---- Renewals ---- */

/* What has happened since the last renewal. */
struct pending_demand {
    struct kz_count_map growth; /* For each kindergarten, modulo 2^32. */
    uint32_t family_count;      /* The number of waiting families with a list now. */
    uint32_t acted_count;
    uint32_t round;    /* The number of renewals plus 1. It marks the applications that acted. */
    int32_t last_date; /* The date of the last step. */
    uint64_t salt;
};

static bool is_counted(const struct kz_queue_member *member)
{
    return member->state == KZ_WAITING && member->wishes[0] != 0;
}

static void add_list(struct pending_demand *pending, const struct kz_queue_member *member,
                     int32_t change)
{
    if (!is_counted(member)) return;
    pending->family_count += (uint32_t)change;
    for (int i = 0; i < KZ_WISHES_MAX && member->wishes[i] != 0; i++)
        *count_of(&pending->growth, member->wishes[i]) += (uint32_t)change;
}

static void take_step(struct pending_demand *pending, const struct kz_walked_step *walked)
{
    bool has_acted = is_counted(&walked->before) != is_counted(walked->after) ||
                     (walked->step->type == KZ_WISH && is_counted(walked->after));

    if (!has_acted) return;
    add_list(pending, &walked->before, -1);
    add_list(pending, walked->after, 1);
    pending->acted_count += walked->after->mark != pending->round;
    walked->after->mark = pending->round;
}

/* Renews COUNTS if that is due at the end of a day from the last step until the day before END. */
static void renew_before(struct kz_demand_counts *counts, struct pending_demand *pending,
                         int32_t end)
{
    int32_t date = pending->last_date;
    bool has_enough = pending->family_count >= KZ_DEMAND_FAMILIES_MIN;

    if (counts->date != 0 && date < counts->date + KZ_DEMAND_DAYS_MIN)
        date = counts->date + KZ_DEMAND_DAYS_MIN;
    if (date >= end || pending->acted_count < KZ_DEMAND_ACTED_MIN) return;
    if (counts->date == 0 && !has_enough) return;

    for (uint32_t i = 0; i < pending->growth.capacity; i++) {
        const struct kz_count *cell = &pending->growth.cells[i];
        if (cell->key != 0) *count_of(&counts->wishing, cell->key) += cell->value;
    }
    kz_count_map_finish(&pending->growth);
    counts->date = has_enough ? date : 0;
    counts->family_count = pending->family_count;
    counts->secret = pending->salt;
    pending->acted_count = 0;
    pending->round++;
}

void kz_demand_counts_init(struct kz_demand_counts *counts, const struct kz_change_index *changes,
                           struct kz_queue_id queue, int32_t today)
{
    struct kz_queue_walk walk = {.queue = queue, .to = UINT64_MAX};
    struct pending_demand pending = {.round = 1};
    struct kz_walked_step walked;

    *counts = (struct kz_demand_counts){.date = 0};
    while (kz_queue_walk_next(&walk, changes, &walked) && walked.date < today) {
        renew_before(counts, &pending, walked.date);
        take_step(&pending, &walked);
        pending.last_date = walked.date;
        pending.salt = walk.salt;
    }
    renew_before(counts, &pending, today);
    kz_count_map_finish(&pending.growth);
    kz_queue_walk_finish(&walk);
}

void kz_demand_counts_finish(struct kz_demand_counts *counts)
{
    kz_count_map_finish(&counts->wishing);
}

/* ---- Ranges ---- */

/* Returns the number of pairs of bits in RANDOM before the first pair of zeros. Each further value
 * is 3/4 as likely as the one before it. */
static int32_t draw_geometric(const uint8_t random[static KZ_SHA256_SIZE / 2])
{
    int32_t count = 0;
    while (count < KZ_SHA256_SIZE * 2 && (random[count / 4] >> (count % 4 * 2) & 3) != 0)
        count++;
    return count;
}

/* The difference of two geometric values is the noise of the geometric mechanism of differential
 * privacy. Its standard deviation is 4.9. */
static int32_t draw_noise(const struct kz_demand_counts *counts, uint32_t kindergarten)
{
    const uint64_t words[] = {counts->secret, (uint64_t)counts->date, kindergarten};
    uint8_t seed[sizeof words];
    uint8_t random[KZ_SHA256_SIZE];

    for (size_t i = 0; i < sizeof seed; i++)
        seed[i] = (uint8_t)(words[i / 8] >> (i % 8 * 8));
    kz_sha256(seed, sizeof seed, random);
    return draw_geometric(random) - draw_geometric(random + KZ_SHA256_SIZE / 2);
}

struct kz_demand_range kz_demand_counts_range(struct kz_demand_counts *counts,
                                              uint32_t kindergarten)
{
    uint32_t count = *count_of(&counts->wishing, kindergarten);
    int64_t blurred = (int64_t)count + draw_noise(counts, kindergarten);
    struct kz_demand_range range = {.from = 0};

    KZ_ASSERT(counts->date != 0 && counts->family_count >= KZ_DEMAND_FAMILIES_MIN);
    KZ_ASSERT(count <= counts->family_count);
    for (size_t i = 1; i < sizeof range_starts / sizeof range_starts[0]; i++) {
        if (range_starts[i] > counts->family_count / 2) break;
        if (blurred < range_starts[i]) {
            range.to = range_starts[i] - 1;
            break;
        }
        range.from = range_starts[i];
    }
    return range;
}
