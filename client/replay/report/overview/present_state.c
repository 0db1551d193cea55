/* SPDX-License-Identifier: Apache-2.0 */
/* Creates an overview from a snapshot of the state machine: the dates, the kindergartens with
 * their sections, districts and groups, and the places. */
#include "client/common/json/details_content.h"
#include "client/replay/report/overview/figures.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"

const uint8_t kz_overview_wait_months[KZ_OVERVIEW_WAITS] = {0, 3, 6, 12, 24, 36};

/* ---- Dates ---- */

/* Returns the first day of MONTH, which is counted from January of the year 0. */
static int32_t first_date_of(int month)
{
    return kz_date_from_civil(month / 12, month % 12 + 1, 1);
}

static void set_dates(struct kz_overview *overview, int64_t time)
{
    int32_t minutes = 0;
    int year = 0;
    int month = 0;
    int day = 0;

    overview->date = kz_date_at(time, overview->utc_offset_minutes, &minutes);
    kz_date_to_civil(overview->date, &year, &month, &day);
    int now = year * 12 + month - 1;
    overview->months[0].first_date = INT32_MIN;
    for (int slot = 1; slot < KZ_OVERVIEW_SLOTS; slot++)
        overview->months[slot].first_date = first_date_of(now - KZ_OVERVIEW_MONTHS + slot);
    for (int i = 0; i < KZ_OVERVIEW_WAITS; i++) {
        int32_t same_day = first_date_of(now - kz_overview_wait_months[i]) + day - 1;
        int32_t last_day = first_date_of(now - kz_overview_wait_months[i] + 1) - 1;
        overview->wait_dates[i] = same_day < last_day ? same_day : last_day;
    }
}

/* ---- Kindergartens and queues ---- */

static int compare_with_section(const void *key, const void *section)
{
    uint32_t one = *(const uint32_t *)key;
    uint32_t other = ((const struct kz_overview_section *)section)->number;
    return (one > other) - (one < other);
}

static const struct kz_overview_section *find_section(const struct kz_overview *overview,
                                                      uint32_t number)
{
    return bsearch(&number, overview->sections, overview->section_count, sizeof *overview->sections,
                   compare_with_section);
}

uint32_t kz_overview_find_kindergarten(const struct kz_overview *overview, uint32_t number)
{
    const struct kz_overview_section *section = find_section(overview, number);
    uint32_t low = 0;

    if (section != NULL) return section->place;
    KZ_ASSERT(overview->kindergarten_count > 0);
    for (uint32_t count = overview->kindergarten_count; count > 1; count -= count / 2)
        low += overview->kindergartens[low + count / 2].number <= number ? count / 2 : 0;
    KZ_ASSERT(overview->kindergartens[low].number == number);
    return low;
}

struct kz_overview_queue *kz_overview_find_or_add_queue(struct kz_overview *overview,
                                                        struct kz_queue_id id)
{
    KZ_ASSERT(id.birth_year >= KZ_BIRTH_YEAR_MIN && id.birth_year <= KZ_BIRTH_YEAR_MAX);
    struct kz_overview_queue **queue =
        &overview->queues[(id.birth_year - KZ_BIRTH_YEAR_MIN) * KZ_KIND_END + id.kind];

    if (*queue != NULL) return *queue;
    *queue = kz_alloc_zeroed(sizeof **queue);
    (*queue)->id = id;
    (*queue)->cells =
        kz_alloc_zeroed((overview->kindergarten_count + 1) * sizeof(struct kz_overview_cell));
    (*queue)->sections =
        kz_alloc_zeroed((overview->section_count + 1) * sizeof(struct kz_overview_cell));
    return *queue;
}

uint32_t kz_overview_find_cells(const struct kz_overview *overview,
                                const struct kz_overview_queue *queue, uint32_t number,
                                struct kz_overview_cell *out_cells[static 2])
{
    const struct kz_overview_section *section = find_section(overview, number);

    out_cells[0] = &queue->cells[kz_overview_find_kindergarten(overview, number)];
    if (section == NULL) return 1;
    out_cells[1] = &queue->sections[section - overview->sections];
    return 2;
}

/* Returns the section that has GROUP, of this KIND, in the kindergarten at PLACE. A group that is
 * special, or whose language has no section, belongs to the parent. Returns NULL if the
 * kindergarten has no sections. */
static const struct kz_overview_section *
section_of(const struct kz_overview *overview, uint32_t place, const json_t *group, uint8_t kind)
{
    const struct kz_overview_section *parent =
        find_section(overview, overview->kindergartens[place].number);
    const char *language = json_string_value(json_object_get(group, "language"));

    if (parent == NULL || kind != KZ_ORDINARY || language == NULL) return parent;
    for (uint32_t i = 0; i < overview->section_count; i++) {
        const struct kz_overview_section *section = &overview->sections[i];
        if (section->place == place && strcmp(section->language, language) == 0) return section;
    }
    return parent;
}

/* Adds GROUP to the kindergarten at PLACE, and to its section NUMBER if it has sections. */
static void add_group(struct kz_overview *overview, uint32_t place, uint32_t number,
                      struct kz_details_group group)
{
    struct kz_overview_kindergarten *kindergarten = &overview->kindergartens[place];
    struct kz_overview_cell *cells[2];

    kindergarten->capacity += group.capacity;
    kindergarten->has_unknown_capacity |= group.capacity == 0;
    if (group.birth_year == 0) {
        kindergarten->mixed_capacity += group.capacity;
        kindergarten->has_mixed_group[group.kind] = true;
        kindergarten->mixed_room[group.kind] += group.capacity;
        return;
    }
    const struct kz_overview_queue *queue = kz_overview_find_or_add_queue(
        overview, (struct kz_queue_id){overview->territory, group.birth_year, group.kind});
    for (uint32_t i = kz_overview_find_cells(overview, queue, number, cells); i-- > 0;)
        cells[i]->supply.capacity += group.capacity;
}

/* Reads the district and the groups of the kindergarten at PLACE. Returns true if it has either. */
static bool read_details(struct kz_overview *overview, uint32_t place, const json_t *details)
{
    struct kz_overview_kindergarten *kindergarten = &overview->kindergartens[place];
    json_t *district = json_object_get(details, "district");
    const json_t *groups = json_object_get(details, "groups");
    struct kz_details_group group;
    size_t count = 0;

    /* The contacts file is not validated, so its district can be any value. */
    if (json_string_length(district) > 0) kindergarten->district_name = json_incref(district);
    for (; kindergarten->is_open && kz_details_group_at(details, count, &group); count++) {
        const struct kz_overview_section *section =
            section_of(overview, place, json_array_get(groups, count), group.kind);
        if (section == NULL || section->is_open)
            add_group(overview, place, section == NULL ? kindergarten->number : section->number,
                      group);
    }
    return kindergarten->district_name != NULL || count > 0;
}

static bool is_added_section(const struct kz_snapshot_kindergarten *copied)
{
    return copied->section.parent != 0 && copied->section.parent != copied->number;
}

static json_t *find_language_name(const json_t *details, const char *language)
{
    const json_t *names = json_object_get(details, "language_names");

    for (size_t i = 0; i < json_array_size(names); i++) {
        const json_t *item = json_array_get(names, i);
        if (strcmp(json_string_value(json_object_get(item, "language")), language) == 0)
            return json_object_get(item, "name");
    }
    return NULL;
}

/* Lists each kindergarten once. Stores its copy, which has all the facts, in OUT_COPIES. */
static void list_kindergartens(struct kz_overview *overview,
                               const struct kz_overview_snapshot *snapshot,
                               const struct kz_snapshot_kindergarten **out_copies)
{
    overview->kindergarten_count = 0;
    overview->kindergartens =
        kz_alloc_zeroed((snapshot->kindergarten_count + 1) * sizeof *overview->kindergartens);
    for (uint32_t i = 0; i < snapshot->kindergarten_count; i++) {
        const struct kz_snapshot_kindergarten *copied = &snapshot->kindergartens[i];
        if (is_added_section(copied)) continue;
        out_copies[overview->kindergarten_count] = copied;
        overview->kindergartens[overview->kindergarten_count++] = (struct kz_overview_kindergarten){
            .number = copied->number,
            .is_open = copied->is_open,
            .name = json_incref(copied->name),
        };
    }
}

static void list_sections(struct kz_overview *overview, const struct kz_overview_snapshot *snapshot,
                          const struct kz_snapshot_kindergarten *const *copies)
{
    overview->sections =
        kz_alloc_zeroed((snapshot->kindergarten_count + 1) * sizeof *overview->sections);
    for (uint32_t i = 0; i < snapshot->kindergarten_count; i++) {
        const struct kz_snapshot_kindergarten *copied = &snapshot->kindergartens[i];
        if (copied->section.parent == 0) continue;
        uint32_t place = kz_overview_find_kindergarten(overview, copied->section.parent);
        struct kz_overview_section *section = &overview->sections[overview->section_count++];
        *section = (struct kz_overview_section){copied->number, place, .is_open = copied->is_open};
        memcpy(section->language, copied->section.language, sizeof section->language);
        section->language_name =
            json_incref(find_language_name(copies[place]->details, section->language));
        overview->kindergartens[place].is_open |= copied->is_open;
    }
}

static void read_kindergartens(struct kz_overview *overview,
                               const struct kz_overview_snapshot *snapshot)
{
    const struct kz_snapshot_kindergarten **copies = kz_alloc_zeroed(
        (snapshot->kindergarten_count + 1) * sizeof(const struct kz_snapshot_kindergarten *));

    list_kindergartens(overview, snapshot, copies);
    list_sections(overview, snapshot, copies);
    for (uint32_t place = 0; place < overview->kindergarten_count; place++)
        if (read_details(overview, place, copies[place]->details) && copies[place]->is_from_file)
            overview->from_contacts_file++;
    free(copies);
}

static void read_queues(struct kz_overview *overview, const struct kz_overview_snapshot *snapshot)
{
    struct kz_overview_cell *cells[2];

    for (uint32_t i = 0; i < snapshot->queue_count; i++)
        (void)kz_overview_find_or_add_queue(overview, snapshot->queues[i]);
    for (uint32_t i = 0; i < snapshot->totals_count; i++) {
        const struct kz_place_totals *totals = &snapshot->totals[i];
        struct kz_overview_queue *queue = kz_overview_find_or_add_queue(overview, totals->queue);
        uint32_t number = totals->kindergarten;
        for (uint32_t j = kz_overview_find_cells(overview, queue, number, cells); j-- > 0;) {
            cells[j]->supply.free += totals->free;
            cells[j]->supply.open += totals->open;
            cells[j]->supply.attending += totals->attending;
        }
        overview->kindergartens[kz_overview_find_kindergarten(overview, number)].attending +=
            totals->attending;
    }
    for (uint32_t i = 0; i < snapshot->arrival_count; i++) {
        const struct kz_snapshot_arrival *arrival = &snapshot->arrivals[i];
        struct kz_overview_queue *queue = kz_overview_find_or_add_queue(overview, arrival->queue);
        uint32_t number = arrival->kindergarten;
        for (uint32_t j = kz_overview_find_cells(overview, queue, number, cells); j-- > 0;)
            cells[j]->expected++;
    }
}

/* ---- Districts ---- */

static int compare_districts(const void *a, const void *b)
{
    const json_t *one = ((const struct kz_overview_district *)a)->name;
    const json_t *other = ((const struct kz_overview_district *)b)->name;

    if (one == NULL || other == NULL) return (one == NULL) - (other == NULL);
    return strcmp(json_string_value(one), json_string_value(other));
}

static void list_districts(struct kz_overview *overview)
{
    uint32_t count = overview->kindergarten_count + 1; /* The last one has no name. */
    struct kz_overview_district *districts = kz_alloc_zeroed(count * sizeof *districts);

    for (uint32_t i = 0; i < overview->kindergarten_count; i++)
        districts[i].name = overview->kindergartens[i].district_name;
    qsort(districts, count, sizeof *districts, compare_districts);
    overview->districts = districts;
    overview->district_count = 1;
    for (uint32_t i = 1; i < count; i++)
        if (compare_districts(&districts[i], &districts[overview->district_count - 1]) != 0)
            districts[overview->district_count++] = districts[i];

    for (uint32_t i = 0; i < overview->kindergarten_count; i++) {
        const struct kz_overview_district key = {.name = overview->kindergartens[i].district_name};
        const struct kz_overview_district *found =
            bsearch(&key, districts, overview->district_count, sizeof key, compare_districts);
        KZ_ASSERT(found != NULL);
        overview->kindergartens[i].district = (uint32_t)(found - districts);
    }
}

/* ---- Public functions ---- */

struct kz_overview *kz_overview_create_empty(const struct kz_overview_snapshot *snapshot)
{
    struct kz_overview *overview = kz_alloc_zeroed(sizeof *overview);

    overview->index = snapshot->index;
    overview->utc_offset_minutes = snapshot->utc_offset_minutes;
    overview->has_attendance = snapshot->has_attendance;
    set_dates(overview, snapshot->time);
    return overview;
}

struct kz_overview *kz_overview_create_from(const struct kz_overview_snapshot *snapshot)
{
    struct kz_overview *overview = kz_overview_create_empty(snapshot);

    overview->territory = snapshot->territory;
    read_kindergartens(overview, snapshot);
    list_districts(overview);
    read_queues(overview, snapshot);
    return overview;
}

struct kz_overview *kz_overview_create(const struct kz_overview_source *source, uint32_t territory)
{
    struct kz_overview_snapshot snapshot;

    kz_overview_snapshot_init(&snapshot, source, territory);
    struct kz_overview *overview = kz_overview_create_from(&snapshot);
    kz_overview_snapshot_finish(&snapshot);
    return overview;
}

void kz_overview_destroy(struct kz_overview *overview)
{
    if (overview == NULL) return;
    for (uint32_t i = 0; i < overview->kindergarten_count; i++) {
        json_decref(overview->kindergartens[i].name);
        json_decref(overview->kindergartens[i].district_name);
    }
    for (uint32_t i = 0; i < overview->section_count; i++)
        json_decref(overview->sections[i].language_name);
    for (uint32_t i = 0; i < KZ_OVERVIEW_QUEUES; i++) {
        if (overview->queues[i] == NULL) continue;
        free(overview->queues[i]->cells);
        free(overview->queues[i]->sections);
        free(overview->queues[i]->districts);
        free(overview->queues[i]);
    }
    kz_queue_walk_finish(&overview->walk);
    free(overview->children);
    free(overview->first_child);
    free(overview->districts);
    free(overview->kindergartens);
    free(overview->sections);
    free(overview);
}
