/* SPDX-License-Identifier: Apache-2.0 */
/* kz_leader, which lets a script drive the state machine as a leader does. It reads one request
 * from each line of standard input:
 *
 *   {…}         Appends this entry, and then the clock entries that are due at its time.
 *   clock TIME  Appends the clock entries that are due at TIME.
 *   order N     Lists the waiting applications in the queue of application N, in calling order.
 *   places N    Lists the kindergartens in which application N may claim a place.
 *
 * An appended entry is printed as a ledger line, followed by a JSON array for each application that
 * it changed. A list has one number on each line. Every response ends with "next TIME", the time at
 * which the next daily clock entry is due. */
#include "client/common/json/json_lines.h"
#include "statemachine/base/assert.h"
#include "statemachine/rules/machine.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct kz_application_view view_of(const struct kz_machine *machine, uint64_t number)
{
    struct kz_application_view view;
    bool exists = kz_machine_application(machine, number, &view);
    KZ_ASSERT(exists);
    return view;
}

static void print_application(const struct kz_machine *machine, uint64_t number)
{
    struct kz_application_view view = view_of(machine, number);

    printf("[%" PRIu64 ",%u,\"%s\",\"%s\",\"%s\",%" PRId64, number, view.queue.birth_year,
           kz_enum_name(&kz_kind_names, view.queue.kind),
           kz_enum_name(&kz_category_names, view.category),
           kz_enum_name(&kz_application_state_names, view.state), view.applied_at);
    printf(",%" PRIu64 ",%" PRIu32 ",%" PRIu32 ",%" PRIu64 ",%" PRIu32, view.referral,
           view.kindergarten, view.attends, view.transfer, view.destination);
    printf(",%" PRIu64 ",%" PRId32 ",[", view.twin, view.until);
    for (int i = 0; i < KZ_WISHES_MAX && view.wishes[i] != 0; i++)
        printf("%s%" PRIu32, i > 0 ? "," : "", view.wishes[i]);
    puts("]]");
}

static void append(struct kz_machine *machine, const struct kz_entry *entry)
{
    static char text[KZ_LINE_SIZE_MAX];
    struct kz_outcome outcome;
    struct kz_machine_change change;
    uint64_t index = kz_machine_applied(machine) + 1;

    enum kz_status status = kz_machine_apply(machine, index, entry, &outcome);
    KZ_ASSERT(status == KZ_OK);
    (void)kz_line_format(index, 0, entry, outcome.result, text);
    puts(text);
    for (uint32_t cursor = 0; kz_machine_next_change(machine, &cursor, &change);)
        print_application(machine, change.application);
}

static void append_due(struct kz_machine *machine, int64_t time)
{
    struct kz_entry due = {0};
    while (kz_machine_due(machine, time, &due, 1) == 1)
        append(machine, &due);
}

static void print_order(const struct kz_machine *machine, uint64_t number)
{
    struct kz_queue_id queue = view_of(machine, number).queue;
    uint64_t waiting = 0;
    for (uint32_t i = 1; kz_machine_queue_order(machine, queue, i, &waiting, 1) == 1; i++)
        printf("%" PRIu64 "\n", waiting);
}

static void print_places(const struct kz_machine *machine, uint64_t number)
{
    struct kz_application_view view = view_of(machine, number);
    struct kz_places_view places;
    uint64_t cursor = 0;
    while (kz_machine_next_places(machine, view.queue.territory, &cursor, &places))
        if (places.birth_year == view.queue.birth_year && places.kind == view.queue.kind &&
            !places.reported && (places.bulletin == 0 || places.bulletin == view.bulletin))
            printf("%" PRIu32 "\n", places.kindergarten);
}

static bool parse_request(const char *text, const char *prefix, uint64_t *out_number)
{
    if (strncmp(text, prefix, strlen(prefix)) != 0) return false;
    *out_number = strtoull(text + strlen(prefix), NULL, 10);
    return true;
}

static bool respond(struct kz_machine *machine, const char *text)
{
    static struct kz_line line;
    struct kz_error error;
    uint64_t number = 0;

    if (parse_request(text, "clock ", &number)) {
        append_due(machine, (int64_t)number);
    } else if (parse_request(text, "order ", &number)) {
        print_order(machine, number);
    } else if (parse_request(text, "places ", &number)) {
        print_places(machine, number);
    } else if (kz_line_parse(text, strlen(text), KZ_LINE_LEDGER, &line, &error) == KZ_OK) {
        append(machine, &line.entry);
        append_due(machine, line.entry.time);
    } else {
        (void)fprintf(stderr, "kz_leader: %s: %s", error.text, text);
        return false;
    }
    printf("next %" PRId64 "\n", kz_machine_next_due(machine, kz_machine_time(machine)));
    return fflush(stdout) == 0;
}

int main(void)
{
    static char text[KZ_LINE_INPUT_SIZE_MAX];
    struct kz_machine *machine = kz_machine_create(&kz_allocator_system, 1);
    bool succeeded = true;

    while (succeeded && fgets(text, sizeof text, stdin) != NULL)
        succeeded = respond(machine, text);
    kz_machine_destroy(machine);
    return succeeded ? 0 : 2;
}
