/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps each territory as JSON text, and overwrites the three times in it, which have a fixed
 * width. */
#include "client/services/gateway/views/territories/territory_list.h"

#include "client/services/shared/details/directory.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/xxh3_hash.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TIMES       3
#define HEAD_SIZE   64
#define TAIL_SIZE   32
#define SLICE_ITEMS 64 /* One call serializes at most this many items. */

struct listed_territory {
    uint32_t territory;
    int64_t schedule[3]; /* The time zone, `next_evening` and `next_morning`. */
    uint64_t stamp;
    char *text;
    size_t size;
    char *times[TIMES]; /* The values of `now`, `next_evening` and `next_morning` in `text`. */
};

struct kz_territory_list {
    struct listed_territory *items; /* In order of creation. */
    uint32_t capacity;
};

struct kz_territory_list *kz_territory_list_create(void)
{
    return kz_allocator_system.allocate(NULL, sizeof(struct kz_territory_list));
}

void kz_territory_list_destroy(struct kz_territory_list *list)
{
    if (list == NULL) return;
    for (uint32_t i = 0; i < list->capacity; i++)
        free(list->items[i].text);
    free(list->items);
    free(list);
}

static void grow(struct kz_territory_list *list)
{
    uint32_t capacity = 2 * list->capacity + 16;
    struct listed_territory *items = kz_allocator_system.allocate(NULL, capacity * sizeof *items);

    if (list->capacity > 0) memcpy(items, list->items, list->capacity * sizeof *items);
    free(list->items);
    list->items = items;
    list->capacity = capacity;
}

/* Only a number and the name precede the times. The keys cannot occur inside the name, where a
 * quotation mark is escaped. */
static void serialize(struct listed_territory *item, const struct kz_view *view, uint32_t territory)
{
    static const char *const keys[TIMES] = {",\"now\":\"", ",\"next_evening\":\"",
                                            ",\"next_morning\":\""};
    json_t *json = kz_view_territory(view, territory);

    free(item->text);
    item->text = json_dumps(json, JSON_COMPACT);
    json_decref(json);
    KZ_ASSERT(item->text != NULL);
    item->size = strlen(item->text);
    for (size_t i = 0; i < TIMES; i++) {
        char *key = strstr(item->text, keys[i]);
        KZ_ASSERT(key != NULL);
        item->times[i] = key + strlen(keys[i]);
    }
}

/* Serializes ITEM unless it is up to date. Returns true if it was serialized. */
static bool update(struct listed_territory *item, const struct kz_view *view,
                   const struct kz_territory_fields *territory,
                   const struct kz_policy_fields *policy)
{
    uint64_t stamp = kz_hash64(policy, sizeof *policy,
                               kz_directory_stamp(view->directory, view->machine, territory));

    if (item->text != NULL && item->stamp == stamp) return false;
    serialize(item, view, territory->territory);
    item->territory = territory->territory;
    item->stamp = stamp;
    return true;
}

/* Copies the times of PREVIOUS, which may be NULL, if they are the same. They usually are. */
static void write_times(struct listed_territory *item, const struct listed_territory *previous,
                        const struct kz_view *view)
{
    struct kz_local local;
    char text[KZ_INSTANT_SIZE];
    bool exists = kz_local_read(view, item->territory, &local);

    KZ_ASSERT(exists);
    item->schedule[0] = local.territory.utc_offset_minutes;
    item->schedule[1] = local.next_evening;
    item->schedule[2] = local.next_morning;
    bool is_same =
        previous != NULL && memcmp(item->schedule, previous->schedule, sizeof item->schedule) == 0;
    const int64_t times[TIMES] = {view->now, local.next_evening, local.next_morning};
    for (size_t i = 0; i < TIMES; i++) {
        const char *time =
            is_same ? previous->times[i]
                    : kz_instant_write(times[i], local.territory.utc_offset_minutes, text);
        size_t size = strcspn(time, "\"");
        KZ_ASSERT(item->times[i][size] == '"');
        memcpy(item->times[i], time, size);
    }
}

char *kz_territory_list_write(struct kz_territory_list *list, const struct kz_view *view,
                              const struct kz_page_request *page)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    size_t size = HEAD_SIZE + TAIL_SIZE;
    uint32_t skipped = (uint32_t)page->cursor - 1;
    uint32_t count = 0;
    unsigned serialized_count = 0;
    bool has_more = false;

    memset(&policy, 0, sizeof policy); /* Its padding is part of each stamp. */
    while (kz_machine_territory_at(view->machine, skipped + count + 1, &territory, &policy)) {
        has_more = count == page->limit;
        if (has_more) break;
        while (skipped + count >= list->capacity)
            grow(list);
        struct listed_territory *item = &list->items[skipped + count++];
        if (serialized_count == SLICE_ITEMS) return NULL;
        serialized_count += update(item, view, &territory, &policy);
        size += item->size + 1;
    }
    char *text = kz_alloc_resize(NULL, size);
    char *end = text + snprintf(text, HEAD_SIZE, "{\"index\":%" PRIu64 ",\"territories\":[",
                                kz_machine_applied(view->machine));
    for (uint32_t i = skipped; i < skipped + count; i++) {
        if (i > skipped) *end++ = ',';
        write_times(&list->items[i], i == skipped ? NULL : &list->items[i - 1], view);
        memcpy(end, list->items[i].text, list->items[i].size);
        end += list->items[i].size;
    }
    if (has_more) {
        (void)snprintf(end, TAIL_SIZE, "],\"next\":%" PRIu64 "}", page->cursor + count);
    } else {
        (void)snprintf(end, TAIL_SIZE, "]%s}", page->is_requested ? ",\"next\":null" : "");
    }
    return text;
}
