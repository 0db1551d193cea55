/* SPDX-License-Identifier: Apache-2.0 */
/* Estimates the offset of each peer's clock, assuming that the peer read its clock halfway through
 * the round trip. */
#include "node/core/peers/clock_skew.h"

#include "node/core/raft/member_lookup.h"

void kz_clock_init(struct kz_clock *clock, uint64_t self, uint32_t rate)
{
    *clock = (struct kz_clock){.rate = rate > 0 ? rate : 1, .own = {.node = self}};
}

static bool is_within(int64_t value, int64_t tolerance)
{
    return value >= -tolerance && value <= tolerance;
}

int64_t kz_clock_check(struct kz_clock *clock, uint64_t now_ms, int64_t wall_ms)
{
    uint64_t passed_ms = now_ms - clock->checked_ms;
    int64_t expected = clock->checked_wall_ms + (int64_t)(passed_ms * clock->rate);
    int64_t left = clock->started ? wall_ms - expected : 0;
    bool jumped = !is_within(left, (int64_t)KZ_CLOCK_JUMP_MS * clock->rate);

    if (!clock->started || jumped || passed_ms >= KZ_CLOCK_PERIOD_MS) {
        clock->started = true;
        clock->checked_ms = now_ms;
        clock->checked_wall_ms = wall_ms;
    }
    if (jumped) clock->count = 0;
    return jumped ? left : 0;
}

static struct kz_clock_reading *slot_of(struct kz_clock *clock, uint64_t node)
{
    struct kz_clock_reading *oldest = &clock->others[0];
    for (int i = 0; i < clock->count; i++) {
        if (clock->others[i].node == node) return &clock->others[i];
        if (clock->others[i].measured_ms < oldest->measured_ms) oldest = &clock->others[i];
    }
    return clock->count < KZ_MEMBERS_MAX ? &clock->others[clock->count++] : oldest;
}

void kz_clock_measured(struct kz_clock *clock, uint64_t node, bool synchronized, uint64_t sent_ms,
                       uint64_t now_ms, int64_t wall_ms, int64_t node_time_ms, int64_t held_ms)
{
    if (sent_ms > now_ms || now_ms - sent_ms > KZ_CLOCK_FRESH_MS) return;
    /* Ignore an impossible time. */
    if (!is_within(node_time_ms, INT64_MAX / 8) || !is_within(held_ms, INT64_MAX / 8)) return;

    int64_t half_way = (int64_t)((now_ms - sent_ms) * clock->rate / 2);
    int64_t ahead_ms = node_time_ms + held_ms + half_way - wall_ms;
    bool is_booting = node_time_ms == 0;
    *slot_of(clock, node) = (struct kz_clock_reading){
        node, ahead_ms, is_booting ? 0 : held_ms, now_ms, synchronized, is_booting};
}

const struct kz_clock_reading *kz_clock_read(const struct kz_clock *clock, uint64_t now_ms,
                                             uint64_t id)
{
    if (id == clock->own.node) return &clock->own;
    for (int i = 0; i < clock->count; i++) {
        const struct kz_clock_reading *other = &clock->others[i];
        if (other->node == id)
            return now_ms - other->measured_ms <= KZ_CLOCK_FRESH_MS ? other : NULL;
    }
    return NULL;
}

bool kz_clock_matches_peer(const struct kz_clock *clock, uint64_t now_ms)
{
    for (int i = 0; i < clock->count; i++) {
        const struct kz_clock_reading *other = kz_clock_read(clock, now_ms, clock->others[i].node);
        if (other == NULL || other->is_booting) continue;
        if (is_within(other->ahead_ms - other->held_ms, KZ_CLOCK_AGREE_MS)) return true;
    }
    return false;
}

bool kz_clock_agrees(const struct kz_clock *clock, uint64_t now_ms,
                     const struct kz_membership_fields *members, uint64_t id,
                     enum kz_clock_agreement agreement)
{
    int64_t tolerance = (int64_t)KZ_CLOCK_AGREE_MS * clock->rate;
    const struct kz_clock_reading *reference = kz_clock_read(clock, now_ms, id);
    unsigned agreeing = 0;
    for (unsigned i = 0; i < members->count && reference != NULL; i++) {
        if (members->members[i].role != KZ_VOTER) continue;
        const struct kz_clock_reading *voter = kz_clock_read(clock, now_ms, members->members[i].id);
        if (voter == NULL || (agreement == KZ_AGREE_SYNCHRONIZED && !voter->synchronized)) continue;
        if (agreement == KZ_AGREE_BOOTED && voter->is_booting) continue;
        int64_t wall_ms = voter->ahead_ms - reference->ahead_ms;
        int64_t confirmed_ms = wall_ms - voter->held_ms + reference->held_ms;
        agreeing += is_within(wall_ms, tolerance) ||
                    (agreement != KZ_AGREE_WALL && is_within(confirmed_ms, tolerance));
    }
    return agreeing * 2 > kz_member_voters(members);
}

enum times { ALL_WALLS, BOOTED_WALLS, CONFIRMED };

/* Writes the offsets of the voters' known clocks from this node's wall clock to OUT_SORTED, in
 * ascending order, and returns their number. */
static unsigned sort_offsets(const struct kz_clock *clock, uint64_t now_ms,
                             const struct kz_membership_fields *members, enum times times,
                             int64_t out_sorted[static KZ_MEMBERS_MAX])
{
    unsigned known = 0;
    for (unsigned i = 0; i < members->count; i++) {
        if (members->members[i].role != KZ_VOTER) continue;
        const struct kz_clock_reading *voter = kz_clock_read(clock, now_ms, members->members[i].id);
        if (voter == NULL || (times != ALL_WALLS && voter->is_booting)) continue;
        int64_t offset = voter->ahead_ms - (times == CONFIRMED ? voter->held_ms : 0);
        unsigned at = known++;
        for (; at > 0 && out_sorted[at - 1] > offset; at--)
            out_sorted[at] = out_sorted[at - 1];
        out_sorted[at] = offset;
    }
    return known;
}

int64_t kz_clock_majority(const struct kz_clock *clock, uint64_t now_ms, int64_t wall_ms,
                          const struct kz_membership_fields *members, bool skips_booting)
{
    int64_t sorted[KZ_MEMBERS_MAX];
    unsigned known =
        sort_offsets(clock, now_ms, members, skips_booting ? BOOTED_WALLS : ALL_WALLS, sorted);
    unsigned half = kz_member_voters(members) / 2;
    return known > half ? wall_ms + sorted[half] : INT64_MAX;
}

bool kz_clock_has_confirmed_majority(const struct kz_clock *clock, uint64_t now_ms,
                                     const struct kz_membership_fields *members)
{
    int64_t sorted[KZ_MEMBERS_MAX];
    return sort_offsets(clock, now_ms, members, CONFIRMED, sorted) > kz_member_voters(members) / 2;
}

int64_t kz_clock_unconfirmed(const struct kz_clock *clock, uint64_t now_ms,
                             const struct kz_membership_fields *members,
                             const struct kz_clock_reading *reading)
{
    bool is_held = clock->own.held_ms > 0;
    for (int i = 0; i < clock->count; i++) {
        const struct kz_clock_reading *other = &clock->others[i];
        is_held |= other->held_ms > 0 && now_ms - other->measured_ms <= KZ_CLOCK_FRESH_MS;
    }
    if (!is_held) return 0;

    int64_t sorted[KZ_MEMBERS_MAX];
    unsigned known = sort_offsets(clock, now_ms, members, CONFIRMED, sorted);
    unsigned half = kz_member_voters(members) / 2;
    return known > half ? reading->ahead_ms - sorted[known - half - 1] : reading->held_ms;
}
