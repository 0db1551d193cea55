/* SPDX-License-Identifier: Apache-2.0 */
/* Summaries of entries for event streams. The most recent ones are kept in memory, and older ones
 * are read from the mirror's ledger. */
#ifndef KZ_API_RECENT_ENTRIES_H
#define KZ_API_RECENT_ENTRIES_H

#include "client/replay/mirror/mirror.h"

/* The summary of a ledger entry. For privacy, it omits the kindergarten at which a family claimed a
 * place. */
struct kz_entry_summary {
    uint64_t index;
    int64_t time;
    uint64_t application; /* The application that the entry concerns, or 0 if there is none. */
    /* The queue that the entry concerns. Its `birth_year` is 0 if the entry concerns a whole
     * territory, and its `territory` is 0 if it concerns none. */
    struct kz_queue_id queue;
    uint8_t type;
    uint8_t result;
    /* The remaining members are not public. */
    bool is_signed;
    bool has_population_marker;
    bool has_applied_at; /* True for an `application` entry that gives its own date. */
    uint32_t actor;
    uint8_t request[KZ_ID_SIZE];
    uint8_t evidence[KZ_ID_SIZE]; /* That of an `application` entry, and otherwise zero. */
};

/* Returns true for a national day off or working day, and for a new version of the rules. */
static inline bool kz_entry_summary_is_national(const struct kz_entry_summary *summary)
{
    return summary->type == KZ_CALENDAR || summary->type == KZ_VERSION_ENTRY;
}

struct kz_recent;

struct kz_recent *kz_recent_create(void);
void kz_recent_destroy(struct kz_recent *recent);

void kz_recent_add(struct kz_recent *recent, const struct kz_machine *machine,
                   const struct kz_mirror_entry *entry);

/* Writes the summaries of up to CAPACITY entries to OUT, starting at index FIRST, and returns their
 * number. Returns 0 if entry FIRST is not available yet or cannot be read. A read error is
 * logged. */
uint32_t kz_recent_read(const struct kz_recent *recent, struct kz_mirror *mirror, uint64_t first,
                        struct kz_entry_summary *out, uint32_t capacity);

#endif
