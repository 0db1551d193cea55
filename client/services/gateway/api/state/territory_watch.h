/* SPDX-License-Identifier: Apache-2.0 */
/* The state that all event streams of one territory share. An applied entry marks only the
 * territories that it concerns, so a stream costs nothing while only other territories change.
 *
 * Invariants:
 * 1. Only a territory that exists has a watch, so requests cannot fill the memory.
 * 2. A watch that nobody has joined holds neither lists nor entries.
 */
#ifndef KZ_API_TERRITORY_WATCH_H
#define KZ_API_TERRITORY_WATCH_H

#include "client/services/gateway/api/state/recent_entries.h"
#include "client/services/gateway/views/base/queue_map.h"
#include "client/services/gateway/views/views.h"

/* The most entries of its territory that a watch remembers. It then forgets the older half. */
#define KZ_WATCH_ENTRIES_MAX 65536

struct kz_territory_watch {
    struct kz_queue_id id; /* Only `territory` is set. */
    uint32_t user_count;
    uint64_t version; /* It grows with each entry that may have changed a position. */
    /* The result of kz_view_place_lists() as JSON text, or NULL if it must be built again. */
    char *lists;
    uint64_t lists_hash;
    int64_t lists_at;      /* When `lists` was built. */
    int64_t lists_morning; /* The `next_morning` at that time. */
    /* The allocated data of the event `list`, or NULL, and the round whose streams share it. */
    char *event;
    uint64_t event_round_ms;
    /* The indexes of all entries since `entries_from` that name the territory or are national. */
    uint32_t *entries;
    uint32_t entry_count;
    uint32_t entry_capacity;
    uint64_t entries_from;
};

struct kz_territory_watches {
    struct kz_queue_map territories;
};

void kz_watches_init(struct kz_territory_watches *watches);
void kz_watches_finish(struct kz_territory_watches *watches);

/* Returns the watch of TERRITORY, or NULL if MACHINE has no such territory. Each successful call
 * needs one call of kz_watch_leave(). */
struct kz_territory_watch *kz_watch_join(struct kz_territory_watches *watches,
                                         const struct kz_machine *machine, uint32_t territory);
/* WATCH may be NULL. */
void kz_watch_leave(struct kz_territory_watch *watch);

/* Notes ENTRY, which MACHINE has just applied, and whose summary is SUMMARY. Call it for every
 * entry while any watch has a user. Takes O(1) time, except for a national entry. */
void kz_watches_add_entry(struct kz_territory_watches *watches, const struct kz_machine *machine,
                          const struct kz_entry *entry, const struct kz_entry_summary *summary);

/* Makes `lists` and `lists_hash` current. Returns true if it had to build them. */
bool kz_watch_update_lists(struct kz_territory_watch *watch, const struct kz_view *view);

/* Returns the index of the first entry from FIRST on that `entries` has, or END if there is
 * none. END is the index after the last applied entry. FIRST must be less than END, and at least
 * `entries_from`. */
uint64_t kz_watch_next_entry(const struct kz_territory_watch *watch, uint64_t first, uint64_t end);

#endif
