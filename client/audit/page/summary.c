/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the summary during the replay, and prints it. Jansson's constructors cannot fail here,
 * because names are valid UTF-8, and a lack of memory ends the command (platform/heap.c). */
#include "client/audit/page/summary.h"

#include "client/common/json/details_content.h"

/* A UTC offset that a territory had until a `territory` entry changed it. */
struct earlier_offset {
    uint32_t territory;
    int32_t minutes;
    int64_t until;
};

static struct {
    KZ_ARRAY(struct earlier_offset) offsets;
    struct earlier_offset replaced; /* What the current entry would change, or all zeros. */
    int64_t first_time;
    int64_t last_time;
    struct kz_count_map given; /* Maps a territory to the number of places that it gave. */
    uint64_t attend_count;     /* The findings about an `attend` that `given` includes. */
} summary;

static uint32_t *given_in(uint32_t territory)
{
    uint32_t *count = kz_count_map_at(&summary.given, territory);
    KZ_ASSERT(count != NULL);
    return count;
}

/* Counts the place that APPLICATION got. A call is counted when it is used, or at the end. */
static void count_place(const struct kz_machine *machine, uint64_t application)
{
    struct kz_application_view view;
    if (kz_machine_application(machine, application, &view) && view.state != KZ_CALLED)
        ++*given_in(view.queue.territory);
}

static uint32_t count_calls(const struct kz_machine *machine, uint32_t territory)
{
    struct kz_application_view view;
    uint64_t number = 0;
    uint32_t count = 0;
    while ((number = kz_machine_next_application_in(machine, territory, number)) != 0)
        count += kz_machine_application(machine, number, &view) && view.state == KZ_CALLED;
    return count;
}

void kz_page_summary_prepare(const struct kz_machine *machine, const struct kz_entry *entry)
{
    struct kz_territory_fields before;
    struct kz_policy_fields policy;
    summary.replaced = (struct earlier_offset){0};
    if (entry->type == KZ_TERRITORY &&
        kz_machine_territory(machine, entry->territory.territory, &before, &policy) &&
        before.utc_offset_minutes != entry->territory.utc_offset_minutes)
        summary.replaced =
            (struct earlier_offset){before.territory, before.utc_offset_minutes, entry->time};
}

void kz_page_summary_take(const struct kz_replay_step *step, const struct kz_findings *findings)
{
    const struct kz_entry *entry = step->entry;
    if (summary.first_time == 0) summary.first_time = entry->time;
    summary.last_time = entry->time;
    if (step->result != KZ_RESULT_OK) return;
    if (summary.replaced.territory != 0) KZ_ARRAY_PUSH(summary.offsets, summary.replaced);

    /* An `attend` that is not a finding belongs to an import or a reassignment. */
    if (entry->type == KZ_ATTEND && findings->counts[KZ_FINDING_ATTEND] > summary.attend_count)
        count_place(step->machine, entry->attend.application);
    summary.attend_count = findings->counts[KZ_FINDING_ATTEND];
    if (entry->type == KZ_CLAIM) count_place(step->machine, entry->claim.application);
    if (entry->type == KZ_GRANT) count_place(step->machine, entry->grant.application);
    if (entry->type != KZ_TRANSFER) return;
    count_place(step->machine, entry->transfer.application);
    count_place(step->machine, entry->transfer.partner);
    count_place(step->machine, entry->transfer.second_partner);
}

/* Returns the name of TERRITORY's region in each language, or NULL if it has no details. */
static json_t *describe_region(const struct kz_machine *machine, uint32_t territory)
{
    static const char *const languages[] = {"kk", "ru", "en"};
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    struct kz_text text;
    if (kz_machine_details(machine, territory, 0, &text) == 0) return NULL;
    json_t *details = kz_details_parse(text, problem);
    json_t *region = json_object_get(details, "region");
    json_t *names = json_object();

    for (size_t i = 0; i < sizeof languages / sizeof languages[0]; i++) {
        json_t *name = json_is_object(region) ? json_object_get(region, languages[i]) : region;
        if (json_is_string(name)) (void)json_object_set(names, languages[i], name);
    }
    json_decref(details);
    return names;
}

static json_t *describe_territory(const struct kz_machine *machine,
                                  const struct kz_territory_fields *territory)
{
    uint32_t number = territory->territory;
    json_t *offsets = json_array();
    for (uint32_t i = 0; i < summary.offsets.count; i++) {
        const struct earlier_offset *offset = &summary.offsets.items[i];
        if (offset->territory != number) continue;
        (void)json_array_append_new(offsets,
                                    json_pack("{sI si}", "until", (json_int_t)offset->until,
                                              "utc_offset_minutes", offset->minutes));
    }
    return json_pack("{sI si ss# so so* sI}", "territory", (json_int_t)number, "utc_offset_minutes",
                     territory->utc_offset_minutes, "name", territory->name.bytes,
                     territory->name.size, "earlier_offsets", offsets, "region",
                     describe_region(machine, number), "given",
                     (json_int_t)*given_in(number) + count_calls(machine, number));
}

static void fill_lists(const json_t *json, const struct kz_machine *machine)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_queue_view queue;
    struct kz_kindergarten_fields kindergarten;
    for (uint32_t i = 1; kz_machine_territory_at(machine, i, &territory, &policy); i++)
        (void)json_array_append_new(json_object_get(json, "territories"),
                                    describe_territory(machine, &territory));
    for (uint32_t i = 1; kz_machine_queue_at(machine, i, &queue); i++) {
        json_t *item =
            json_pack("{sI si ss}", "territory", (json_int_t)queue.id.territory, "birth_year",
                      queue.id.birth_year, "kind", kz_enum_name(&kz_kind_names, queue.id.kind));
        (void)json_array_append_new(json_object_get(json, "queues"), item);
    }
    for (uint32_t i = 1; kz_machine_kindergarten_at(machine, i, &kindergarten); i++) {
        json_t *item = json_pack("{sI ss#}", "kindergarten", (json_int_t)kindergarten.kindergarten,
                                 "name", kindergarten.name.bytes, kindergarten.name.size);
        (void)json_array_append_new(json_object_get(json, "kindergartens"), item);
    }
}

void kz_page_summary_print(const struct kz_verdict *verdict, const struct kz_machine *machine)
{
    json_t *json =
        json_pack("{sI sI s[] s[] s[]}", "first_time", (json_int_t)summary.first_time, "last_time",
                  (json_int_t)summary.last_time, "territories", "queues", "kindergartens");
    if (machine != NULL) fill_lists(json, machine);
    kz_verdict_begin_json(verdict);
    (void)fputs(kz_verdict_lacks_cosignatures(verdict) ? ",\"lacks_cosignatures\":true," : ",",
                stdout);
    (void)json_dumpf(json, stdout, JSON_COMPACT | JSON_EMBED);
    (void)puts("}");
    json_decref(json);
}
