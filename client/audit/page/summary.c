/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the summary during the replay, and prints it. */
#include "client/audit/page/summary.h"

#include "client/common/json/details_content.h"
#include "client/common/json/json_writer.h"

#include <inttypes.h>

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

/* Prints the name of TERRITORY's region in each language that its details have. */
static void print_region(const struct kz_machine *machine, uint32_t territory)
{
    static const char *const languages[] = {"kk", "ru", "en"};
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    struct kz_text text;
    const char *separator = "";
    if (kz_machine_details(machine, territory, 0, &text) == 0) return;
    json_t *details = kz_details_parse(text, problem);
    const json_t *region = json_object_get(details, "region");

    (void)fputs(",\"region\":{", stdout);
    for (size_t i = 0; i < sizeof languages / sizeof languages[0]; i++) {
        const char *name = json_string_value(
            json_is_object(region) ? json_object_get(region, languages[i]) : region);
        if (name == NULL) continue;
        (void)printf("%s\"%s\":", separator, languages[i]);
        kz_json_print_text(name, strlen(name), stdout);
        separator = ",";
    }
    (void)putchar('}');
    json_decref(details);
}

static void print_offsets(uint32_t territory)
{
    const char *separator = "";
    (void)fputs(",\"earlier_offsets\":[", stdout);
    for (uint32_t i = 0; i < summary.offsets.count; i++) {
        const struct earlier_offset *offset = &summary.offsets.items[i];
        if (offset->territory != territory) continue;
        (void)printf("%s{\"until\":%" PRId64 ",\"utc_offset_minutes\":%" PRId32 "}", separator,
                     offset->until, offset->minutes);
        separator = ",";
    }
    (void)putchar(']');
}

static void print_territories(const struct kz_machine *machine)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    for (uint32_t i = 1; kz_machine_territory_at(machine, i, &territory, &policy); i++) {
        (void)printf("%s{\"territory\":%" PRIu32 ",\"utc_offset_minutes\":%d,\"name\":",
                     i == 1 ? "" : ",", territory.territory, (int)territory.utc_offset_minutes);
        kz_json_print_text(territory.name.bytes, territory.name.size, stdout);
        print_offsets(territory.territory);
        print_region(machine, territory.territory);
        (void)printf(",\"given\":%" PRIu32 "}",
                     *given_in(territory.territory) + count_calls(machine, territory.territory));
    }
}

static void print_queues(const struct kz_machine *machine)
{
    struct kz_queue_view queue;
    for (uint32_t i = 1; kz_machine_queue_at(machine, i, &queue); i++)
        (void)printf("%s{\"territory\":%" PRIu32 ",\"birth_year\":%d,\"kind\":\"%s\"}",
                     i == 1 ? "" : ",", queue.id.territory, queue.id.birth_year,
                     kz_enum_name(&kz_kind_names, queue.id.kind));
}

static void print_kindergartens(const struct kz_machine *machine)
{
    struct kz_kindergarten_fields kindergarten;
    for (uint32_t i = 1; kz_machine_kindergarten_at(machine, i, &kindergarten); i++) {
        (void)printf("%s{\"kindergarten\":%" PRIu32 ",\"name\":", i == 1 ? "" : ",",
                     kindergarten.kindergarten);
        kz_json_print_text(kindergarten.name.bytes, kindergarten.name.size, stdout);
        (void)putchar('}');
    }
}

static void print_list(const struct kz_machine *machine, const char *name,
                       void (*print_items)(const struct kz_machine *machine))
{
    (void)printf(",\"%s\":[", name);
    if (machine != NULL) print_items(machine);
    (void)putchar(']');
}

void kz_page_summary_print(const struct kz_verdict *verdict, const struct kz_machine *machine)
{
    kz_verdict_begin_json(verdict);
    if (kz_verdict_lacks_cosignatures(verdict)) (void)fputs(",\"lacks_cosignatures\":true", stdout);
    (void)printf(",\"first_time\":%" PRId64 ",\"last_time\":%" PRId64, summary.first_time,
                 summary.last_time);
    print_list(machine, "territories", print_territories);
    print_list(machine, "queues", print_queues);
    print_list(machine, "kindergartens", print_kindergartens);
    (void)puts("}");
}
