/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the voter history from `membership` entries, and looks up clusters in it. */
#include "client/lib/trust/voter_history.h"

#include "statemachine/base/assert.h"

#include <string.h>

static bool has_key(const struct kz_member *member)
{
    static const uint8_t none[KZ_PUBLIC_KEY_SIZE];
    return memcmp(member->key, none, sizeof none) != 0;
}

/* Returns true if MEMBERS has the keys of a majority of its voters. A new cluster records its keys
 * shortly after it starts, and cannot sign a checkpoint until then. */
static bool can_sign(const struct kz_membership_fields *members)
{
    unsigned voters = 0;
    unsigned keys = 0;
    for (unsigned i = 0; i < members->count; i++) {
        if (members->members[i].role != KZ_VOTER) continue;
        voters++;
        keys += has_key(&members->members[i]);
    }
    return 2 * keys > voters;
}

/* Records that MEMBER is a voter at entry INDEX. */
static void add_voter(struct kz_voter_history *history, uint64_t index,
                      const struct kz_member *member)
{
    for (unsigned i = 0; i < history->count; i++) {
        struct kz_voter_period *period = &history->periods[i];
        if (period->until + 1 < index || period->id != member->id ||
            memcmp(period->key, member->key, KZ_PUBLIC_KEY_SIZE) != 0 ||
            memcmp(period->cluster, history->cluster, KZ_ID_SIZE) != 0)
            continue;
        period->until = index;
        return;
    }
    if (history->count == KZ_VOTER_PERIODS_MAX) kz_voter_history_forget_oldest(history);
    struct kz_voter_period *period = &history->periods[history->count++];
    *period = (struct kz_voter_period){.id = member->id, .from = index, .until = index};
    memcpy(period->cluster, history->cluster, KZ_ID_SIZE);
    memcpy(period->key, member->key, KZ_PUBLIC_KEY_SIZE);
}

void kz_voter_history_take(struct kz_voter_history *history, uint64_t index,
                           const struct kz_membership_fields *members)
{
    static const uint8_t none[KZ_ID_SIZE];
    if (index <= history->last) return;

    kz_voter_history_extend(history, index - 1);
    history->last = index;
    if (memcmp(members->cluster, none, KZ_ID_SIZE) != 0)
        memcpy(history->cluster, members->cluster, KZ_ID_SIZE);
    if (!can_sign(members)) return;
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        if (member->role == KZ_VOTER && has_key(member)) add_voter(history, index, member);
    }
}

void kz_voter_history_extend(struct kz_voter_history *history, uint64_t last)
{
    if (last <= history->last) return;
    for (unsigned i = 0; i < history->count; i++) {
        if (history->periods[i].until == history->last) history->periods[i].until = last;
    }
    history->last = last;
}

bool kz_voter_history_covers(const struct kz_voter_history *history, uint64_t at)
{
    for (unsigned i = 0; i < history->count; i++) {
        if (history->periods[i].from <= at) return at <= history->last;
    }
    return false;
}

void kz_voter_history_forget_oldest(struct kz_voter_history *history)
{
    uint64_t end = UINT64_MAX;
    unsigned count = 0;

    KZ_ASSERT(history->count > 0);
    for (unsigned i = 0; i < history->count; i++) {
        if (history->periods[i].until < end) end = history->periods[i].until;
    }
    for (unsigned i = 0; i < history->count; i++) {
        struct kz_voter_period period = history->periods[i];
        if (period.from <= end) period.from = end + 1;
        if (period.until > end) history->periods[count++] = period;
    }
    history->count = count;
}

/* Returns the last entry of CLUSTER in HISTORY, or 0 if HISTORY does not have that cluster. */
static uint64_t end_of(const struct kz_voter_history *history,
                       const uint8_t cluster[static KZ_ID_SIZE])
{
    uint64_t end = 0;
    for (unsigned i = 0; i < history->count; i++) {
        const struct kz_voter_period *period = &history->periods[i];
        if (memcmp(period->cluster, cluster, KZ_ID_SIZE) == 0 && period->until > end)
            end = period->until;
    }
    return end;
}

uint64_t kz_voter_history_kept(const struct kz_voter_history *history,
                               const uint8_t earlier[static KZ_ID_SIZE],
                               const uint8_t current[static KZ_ID_SIZE])
{
    return memcmp(earlier, current, KZ_ID_SIZE) == 0 ? 0 : end_of(history, earlier);
}

uint64_t kz_voter_history_next_kept(const struct kz_voter_history *history, uint64_t at)
{
    /* The periods are in the order of their beginnings. */
    for (unsigned i = 0; i < history->count; i++) {
        const struct kz_voter_period *period = &history->periods[i];
        uint64_t kept = kz_voter_history_kept(history, period->cluster, history->cluster);
        if (kept >= at) return kept;
    }
    return 0;
}
