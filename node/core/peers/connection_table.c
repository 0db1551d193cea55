/* SPDX-License-Identifier: Apache-2.0 */
/* Implements the table of links as an array with a hash index, and manages the links' send
 * buffers. */
#include "node/core/peers/connection_table.h"

#include "node/core/limits.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/xxh3_hash.h"

#define BUFFER_SIZE_MIN 1024

/* ---- The table of links ---- */

static uint64_t hash_of(kz_link number)
{
    return kz_hash64(&number, sizeof number, 0);
}

void kz_links_init(struct kz_links *links)
{
    *links = (struct kz_links){0};
    kz_index_init(&links->slots, &kz_allocator_system);
}

static void destroy(struct kz_link_state *link)
{
    free(link->bytes);
    free(link);
}

void kz_links_finish(struct kz_links *links)
{
    for (uint32_t i = 0; i < links->count; i++)
        destroy(links->all[i]);
    free(links->all);
    kz_index_finish(&links->slots);
    free(links->dirty);
    free(links->watching);
    free(links->outgoing);
    free(links->closes);
}

struct kz_link_state *kz_links_add(struct kz_links *links, kz_link number, enum kz_link_kind kind)
{
    KZ_ASSERT(kz_links_find(links, number) == NULL);
    links->all = kz_alloc_reserve(links->all, links->count, &links->capacity,
                                  sizeof(struct kz_link_state *));
    struct kz_link_state *link = kz_alloc_resize(NULL, sizeof(*link));
    *link = (struct kz_link_state){.number = number, .kind = kind, .slot = links->count};
    links->all[links->count++] = link;
    kz_index_add(&links->slots, hash_of(number), link->slot);
    links->clients += kind == KZ_LINK_CLIENT;
    return link;
}

struct kz_link_state *kz_links_find(const struct kz_links *links, kz_link number)
{
    struct kz_index_search search = kz_index_begin_search(&links->slots, hash_of(number));
    uint32_t place;
    while ((place = kz_index_next(&search)) != KZ_NO_SLOT)
        if (links->all[place]->number == number) return links->all[place];
    return NULL;
}

void kz_links_remove(struct kz_links *links, struct kz_link_state *link)
{
    struct kz_link_state *last = links->all[--links->count];
    kz_index_remove(&links->slots, hash_of(link->number), link->slot);
    if (last != link) {
        kz_index_remove(&links->slots, hash_of(last->number), last->slot);
        kz_index_add(&links->slots, hash_of(last->number), link->slot);
        links->all[link->slot] = last;
        last->slot = link->slot;
    }
    if (link->dirty > 0) links->dirty[link->dirty - 1] = NULL;
    links->clients -= link->kind == KZ_LINK_CLIENT;
    if (link->watch.next > 0) {
        struct kz_link_state *last_watching = links->watching[--links->watchers];
        links->watching[link->watch.slot] = last_watching;
        last_watching->watch.slot = link->watch.slot;
    }
    destroy(link);
}

void kz_links_watch(struct kz_links *links, struct kz_link_state *link, uint64_t next, uint64_t tag)
{
    uint32_t place = link->watch.slot;
    if (link->watch.next == 0) {
        links->watching =
            kz_alloc_reserve(links->watching, links->watchers, &links->watching_capacity,
                             sizeof(struct kz_link_state *));
        place = links->watchers++;
        links->watching[place] = link;
    }
    link->watch = (struct kz_watch){.next = next, .tag = tag, .slot = place};
}

/* ---- Send buffers ---- */

struct kz_writer kz_links_writer(struct kz_link_state *link, size_t size_max)
{
    if (link->capacity - link->size < size_max) {
        size_t capacity = link->capacity * 2 + BUFFER_SIZE_MIN;
        if (capacity < link->size + size_max) capacity = link->size + size_max;
        link->bytes = kz_alloc_resize(link->bytes, capacity);
        link->capacity = capacity;
    }
    return kz_writer_init(link->bytes + link->size, size_max);
}

void kz_links_written(struct kz_links *links, struct kz_link_state *link,
                      const struct kz_writer *writer)
{
    KZ_ASSERT(!writer->failed && writer->first == link->bytes + link->size);
    link->size += kz_writer_size(writer);
    if (link->kind == KZ_LINK_CLIENT) link->unread += kz_writer_size(writer);
    link->report_drained = link->unread >= KZ_CLIENT_QUEUE_HIGH;
    if (link->dirty > 0) return;

    links->dirty = kz_alloc_reserve(links->dirty, links->dirty_count, &links->dirty_capacity,
                                    sizeof(struct kz_link_state *));
    links->dirty[links->dirty_count++] = link;
    link->dirty = links->dirty_count;
}

static void move_to_outgoing(struct kz_links *links, struct kz_link_state *link)
{
    links->outgoing = kz_alloc_reserve(links->outgoing, links->outgoing_count,
                                       &links->outgoing_capacity, sizeof(links->outgoing[0]));
    links->outgoing[links->outgoing_count++] =
        (struct kz_outgoing){link->number, link->bytes, link->size, link->report_drained};
    link->bytes = NULL;
    link->size = 0;
    link->capacity = 0;
    link->report_drained = false;
}

void kz_links_close(struct kz_links *links, struct kz_link_state *link)
{
    links->closes = kz_alloc_reserve(links->closes, links->close_count, &links->close_capacity,
                                     sizeof(links->closes[0]));
    links->closes[links->close_count++] = link->number;
    /* The output of a dialed link may depend on a vote that is not durable, so it is discarded. */
    if (link->dirty > 0 && link->kind != KZ_LINK_DIALED) move_to_outgoing(links, link);
    kz_links_remove(links, link);
}

void kz_links_begin_step(struct kz_links *links)
{
    links->outgoing_count = 0;
    links->close_count = 0;
}

void kz_links_end_step(struct kz_links *links, bool holds_dialed)
{
    uint32_t held = 0;
    for (uint32_t i = 0; i < links->dirty_count; i++) {
        struct kz_link_state *link = links->dirty[i];
        if (link == NULL) continue;
        if (holds_dialed && link->kind == KZ_LINK_DIALED) {
            links->dirty[held++] = link;
            link->dirty = held;
        } else {
            link->dirty = 0;
            move_to_outgoing(links, link);
        }
    }
    links->dirty_count = held;
}
