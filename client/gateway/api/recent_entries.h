/* SPDX-License-Identifier: Apache-2.0 */
/* Entries as listeners are told of them: the last ones from memory, older ones from the gateway's
 * copy of the ledger. */
#ifndef KZ_API_RECENT_ENTRIES_H
#define KZ_API_RECENT_ENTRIES_H

#include "client/replay/mirror/mirror.h"

/* What is told of an entry: of a claim no kindergarten. */
struct kz_told {
    uint64_t index;
    int64_t time;
    uint64_t application;     /* 0: none */
    struct kz_queue_id queue; /* territory 0: none; birth_year 0: the territory alone */
    uint8_t type;
    uint8_t result;
};

struct kz_recent;

struct kz_recent *kz_recent_create(void);
void kz_recent_destroy(struct kz_recent *recent);

void kz_recent_take(struct kz_recent *recent, const struct kz_machine *machine,
                    const struct kz_mirror_entry *entry);

/* Writes up to CAPACITY entries from FIRST on. Returns: how many; 0 when they are not there yet, or
 * cannot be read, which is logged. */
uint32_t kz_recent_read(const struct kz_recent *recent, struct kz_mirror *follower, uint64_t first,
                        struct kz_told *out, uint32_t capacity);

#endif
