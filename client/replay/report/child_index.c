/* SPDX-License-Identifier: Apache-2.0 */
/* The index of applications by pseudonym, as linked lists in one array. Links are never removed. A
 * lookup compares the pseudonyms, and so skips hash collisions and corrected identities (R52). */
#include "client/replay/report/child_index.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdlib.h>
#include <string.h>

#define CAPACITY_MIN 1024

/* Ensures that there is room for one more link. Returns false if memory runs out. */
static bool grow(struct kz_child_index *index)
{
    if (index->count < index->capacity) return true;
    if (index->capacity > UINT32_MAX / 2) return false;
    uint32_t capacity = index->capacity == 0 ? CAPACITY_MIN : 2 * index->capacity;
    struct kz_child_link *links = realloc(index->links, capacity * sizeof *links);
    if (links == NULL) return false;
    index->links = links;
    index->capacity = capacity;
    return true;
}

bool kz_child_index_add(struct kz_child_index *index, const uint8_t child[static KZ_ID_SIZE],
                        uint64_t application, uint32_t *out_cursor)
{
    KZ_ASSERT(application != 0 && application <= UINT32_MAX);
    /* The lowest bit is set because a count map has no key 0. */
    uint32_t *first = kz_count_map_at(&index->first, (uint32_t)kz_checksum(child, KZ_ID_SIZE) | 1);
    if (first == NULL || !grow(index)) return false;

    uint32_t link = *first;
    while (link != 0 && index->links[link - 1].application != application)
        link = index->links[link - 1].next;
    if (link == 0) {
        index->links[index->count++] = (struct kz_child_link){(uint32_t)application, *first};
        *first = index->count;
    }
    *out_cursor = *first;
    return true;
}

bool kz_child_index_next(const struct kz_child_index *index, const struct kz_machine *machine,
                         const struct kz_application_view *one, uint32_t *cursor,
                         struct kz_application_view *out_other)
{
    while (*cursor != 0) {
        KZ_ASSERT(*cursor <= index->count);
        const struct kz_child_link *link = &index->links[*cursor - 1];
        struct kz_application_view other;
        *cursor = link->next;
        if (link->application == one->number) continue;
        if (!kz_machine_application(machine, link->application, &other)) continue;
        if (memcmp(other.child, one->child, KZ_ID_SIZE) != 0) continue;
        *out_other = other;
        return true;
    }
    return false;
}

void kz_child_index_finish(struct kz_child_index *index)
{
    kz_count_map_finish(&index->first);
    free(index->links);
    *index = (struct kz_child_index){0};
}
