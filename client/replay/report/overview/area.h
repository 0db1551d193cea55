/* SPDX-License-Identifier: Apache-2.0 */
/* An area: the territories of a district, a region or the country, divided into parts.
 *
 * Invariants:
 * 1. Two territories are in the same region if their details name the same one in Kazakh, or both
 *    name none. They are in the same district if that also holds for their districts. The language
 *    of a request therefore changes only the names.
 * 2. Every territory is in exactly one district and one region, and in one part of each area.
 */
#ifndef KZ_OVERVIEW_AREA_H
#define KZ_OVERVIEW_AREA_H

#include "client/replay/report/overview/overview.h"

enum kz_area_level {
    KZ_AREA_TERRITORY,
    KZ_AREA_DISTRICT,
    KZ_AREA_REGION,
    KZ_AREA_COUNTRY,
    KZ_AREA_LEVEL_END,
};

extern const char *const kz_area_level_names[KZ_AREA_LEVEL_END];

struct kz_area_member {
    uint32_t territory;
    uint32_t part; /* The slot of its part in `parts`. */
};

struct kz_area_part {
    uint32_t territory; /* The lowest number among its territories. */
    uint32_t territory_count;
    json_t *name; /* NULL for the territories without a district or without a region. */
};

struct kz_area {
    enum kz_area_level level;
    /* The highest level below `level` at which the area has several parts, or KZ_AREA_TERRITORY. */
    enum kz_area_level part_level;
    json_t *region; /* NULL for the country, and for territories without a region. */
    json_t *district;
    uint32_t from_contacts_file;    /* The members whose district or region is from that file. */
    struct kz_area_member *members; /* Sorted by number. There is at least one. */
    uint32_t member_count;
    struct kz_area_part *parts; /* Sorted by `territory`. */
    uint32_t part_count;
};

/* The progress of kz_area_preload(). Initialize it with zeros. */
struct kz_area_preload {
    uint32_t ordinal; /* The last territory that was read. */
    uint32_t member;  /* That territory's number if it is in the area, or else 0. */
    uint32_t cursor;  /* For the member's kindergartens. */
};

/* Requests from SOURCE the details that an area's overview needs, for up to COUNT_MAX further
 * objects, and returns true after the last one. A source with a cache can therefore parse them in
 * slices. Of a territory outside the area, only the details that locate it are read. LEVEL and
 * TERRITORY are those of kz_area_create(). */
bool kz_area_preload(const struct kz_overview_source *source, enum kz_area_level level,
                     uint32_t territory, struct kz_area_preload *preload, uint32_t count_max);

/* Lists the area of LEVEL, which is above KZ_AREA_TERRITORY, that contains TERRITORY. That
 * territory must exist. It reads the details of every territory of the ledger once. */
struct kz_area *kz_area_create(const struct kz_overview_source *source, enum kz_area_level level,
                               uint32_t territory);
void kz_area_destroy(struct kz_area *area); /* AREA may be NULL. */

/* Returns the member with the number TERRITORY, or NULL. Takes O(log n) time. */
const struct kz_area_member *kz_area_find(const struct kz_area *area, uint32_t territory);

#endif
