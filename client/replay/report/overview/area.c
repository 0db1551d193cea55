/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the territories of an area by their details, and groups them into parts. */
#include "client/replay/report/overview/area.h"

#include "statemachine/base/infallible_allocation.h"

/* The language in which the names of districts and regions are compared. */
#define KEY_LANGUAGE "kk"

const char *const kz_area_level_names[KZ_AREA_LEVEL_END] = {"territory", "district", "region",
                                                            "country"};

/* A territory with its details in KEY_LANGUAGE. A missing name is empty. */
struct located_territory {
    uint32_t number;
    json_t *details; /* It owns the two names. */
    const char *region;
    const char *district;
};

static struct located_territory locate(const struct kz_overview_source *source, uint32_t number)
{
    json_t *details = json_incref(source->details(source, number, 0, KEY_LANGUAGE));
    const char *region = json_string_value(json_object_get(details, "region"));
    const char *district = json_string_value(json_object_get(details, "district"));

    return (struct located_territory){number, details, region == NULL ? "" : region,
                                      district == NULL ? "" : district};
}

/* Returns the lowest level at which ONE and OTHER are in the same area. */
static enum kz_area_level common_level(const struct located_territory *one,
                                       const struct located_territory *other)
{
    if (strcmp(one->region, other->region) != 0) return KZ_AREA_COUNTRY;
    if (strcmp(one->district, other->district) != 0) return KZ_AREA_REGION;
    return one->number == other->number ? KZ_AREA_TERRITORY : KZ_AREA_DISTRICT;
}

bool kz_area_preload(const struct kz_overview_source *source, enum kz_area_level level,
                     uint32_t territory, struct kz_area_preload *preload, uint32_t count_max)
{
    const struct kz_machine *machine = source->machine;
    struct located_territory named = locate(source, territory);
    struct kz_kindergarten_fields kindergarten;
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;
    uint32_t count = 0;

    for (; count < count_max; count++) {
        if (preload->member != 0 && kz_machine_next_kindergarten(machine, preload->member,
                                                                 &preload->cursor, &kindergarten)) {
            (void)source->details(source, preload->member, kindergarten.kindergarten,
                                  source->language);
            continue;
        }
        if (!kz_machine_territory_at(machine, preload->ordinal + 1, &fields, &policy)) break;
        struct located_territory next = locate(source, fields.territory);
        bool is_member = common_level(&named, &next) <= level;
        json_decref(next.details);
        if (is_member) (void)source->details(source, next.number, 0, source->language);
        *preload = (struct kz_area_preload){preload->ordinal + 1, is_member ? next.number : 0, 0};
    }
    json_decref(named.details);
    return count < count_max;
}

static int compare_located(const void *a, const void *b)
{
    const struct located_territory *one = a;
    const struct located_territory *other = b;
    return (one->number > other->number) - (one->number < other->number);
}

/* Returns the territories of AREA sorted by number, and sets `member_count` and `part_level`. */
static struct located_territory *
select_members(struct kz_area *area, const struct kz_overview_source *source, uint32_t territory)
{
    struct located_territory named = locate(source, territory);
    struct located_territory *members = NULL;
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;
    uint32_t capacity = 0;

    for (uint32_t i = 1; kz_machine_territory_at(source->machine, i, &fields, &policy); i++) {
        struct located_territory next = locate(source, fields.territory);
        enum kz_area_level level = common_level(&named, &next);
        if (level > area->level) {
            json_decref(next.details);
            continue;
        }
        if (level > area->part_level + 1) area->part_level = level - 1;
        members = kz_alloc_reserve(members, area->member_count, &capacity, sizeof *members);
        members[area->member_count++] = next;
    }
    json_decref(named.details);
    KZ_ASSERT(members != NULL && area->part_level < area->level);
    qsort(members, area->member_count, sizeof *members, compare_located);
    return members;
}

/* Returns a new reference to the name of TERRITORY, or of its district or region, in the source's
 * language. Returns NULL if it has no district or region. */
static json_t *read_name(const struct kz_overview_source *source, uint32_t territory,
                         enum kz_area_level level)
{
    const char *key = level == KZ_AREA_TERRITORY ? "name" : kz_area_level_names[level];
    json_t *name = json_object_get(source->details(source, territory, 0, source->language), key);
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;

    /* A name in the contacts file is not validated, so it can be any value. */
    if (json_string_length(name) > 0) return json_incref(name);
    if (level != KZ_AREA_TERRITORY) return NULL;
    bool exists = kz_machine_territory(source->machine, territory, &fields, &policy);
    KZ_ASSERT(exists);
    return json_stringn(fields.name.bytes, fields.name.size);
}

/* Returns the slot of MEMBER's part, and adds that part if it is new. SLOTS maps the names of the
 * known parts to their slots. A name is enough, because districts are parts only in one region. */
static uint32_t find_or_add_part(struct kz_area *area, const struct kz_overview_source *source,
                                 const struct located_territory *member, json_t *slots)
{
    if (area->part_level != KZ_AREA_TERRITORY) {
        const char *key = area->part_level == KZ_AREA_REGION ? member->region : member->district;
        const json_t *slot = json_object_get(slots, key);
        if (slot != NULL) return (uint32_t)json_integer_value(slot);
        int failed = json_object_set_new(slots, key, json_integer(area->part_count));
        KZ_ASSERT(failed == 0);
    }
    area->parts[area->part_count] = (struct kz_area_part){
        .territory = member->number,
        .name = read_name(source, member->number, area->part_level),
    };
    return area->part_count++;
}

struct kz_area *kz_area_create(const struct kz_overview_source *source, enum kz_area_level level,
                               uint32_t territory)
{
    struct kz_area *area = kz_alloc_zeroed(sizeof *area);
    json_t *slots = json_object();
    struct kz_text content;

    KZ_ASSERT(level > KZ_AREA_TERRITORY && level < KZ_AREA_LEVEL_END);
    area->level = level;
    struct located_territory *members = select_members(area, source, territory);
    area->members = kz_alloc_zeroed(area->member_count * sizeof *area->members);
    area->parts = kz_alloc_zeroed(area->member_count * sizeof *area->parts);
    for (uint32_t i = 0; i < area->member_count; i++) {
        const struct located_territory *member = &members[i];
        uint32_t part = find_or_add_part(area, source, member, slots);
        area->members[i] = (struct kz_area_member){member->number, part};
        area->parts[part].territory_count++;
        if ((member->region[0] != '\0' || member->district[0] != '\0') &&
            kz_machine_details(source->machine, member->number, 0, &content) == 0)
            area->from_contacts_file++;
        json_decref(member->details);
    }
    uint32_t first = area->members[0].territory;
    if (level <= KZ_AREA_REGION) area->region = read_name(source, first, KZ_AREA_REGION);
    if (level == KZ_AREA_DISTRICT) area->district = read_name(source, first, KZ_AREA_DISTRICT);
    json_decref(slots);
    free(members);
    return area;
}

void kz_area_destroy(struct kz_area *area)
{
    if (area == NULL) return;
    for (uint32_t i = 0; i < area->part_count; i++)
        json_decref(area->parts[i].name);
    json_decref(area->region);
    json_decref(area->district);
    free(area->members);
    free(area->parts);
    free(area);
}

static int compare_members(const void *a, const void *b)
{
    const struct kz_area_member *one = a;
    const struct kz_area_member *other = b;
    return (one->territory > other->territory) - (one->territory < other->territory);
}

const struct kz_area_member *kz_area_find(const struct kz_area *area, uint32_t territory)
{
    const struct kz_area_member key = {.territory = territory};
    return bsearch(&key, area->members, area->member_count, sizeof key, compare_members);
}
