/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a ledger as JSON lines on standard input, applies each, prints each result.
 *
 *   kz_replay [--positions-at I]… [--positions-each] [--digest-each] [--due-each] [--check]
 *             [--attendance] [--deadlines] [--bulletins] [--try-due] [--compare]
 *
 * --positions-…  after that entry (each entry) the positions as CSV, then an empty line
 * --attendance   with the positions, before the empty line, the attendance as CSV
 * --deadlines    likewise, the last day, referral and lapse of each live application
 * --bulletins    likewise, the bulletins that have not ended
 * --digest-each  the digest beside each result
 * --due-each     after each result one line: `due`, and what kz_machine_due names at that time
 * --try-due      after every fourth entry opens the machine once more from an image of it, applies
 *                there what kz_machine_due names, at that time and a day later: each must be `ok`
 * --check        looks at every invariant after each entry, and stops at the first that is broken
 * --compare      prints only where a line's own `result` differs, and then exits 1 */
#include "client/common/json/json_lines.h"
#include "statemachine/record/date.h"
#include "statemachine/rules/machine.h"
#include "statemachine/rules/state_check.h"
#include "tests/statemachine/rules/check.h"
#include "tests/statemachine/rules/check_conservation.h"
#include "tests/statemachine/rules/check_positions.h"
#include "tests/statemachine/rules/check_territories.h"
#include "tests/statemachine/rules/clone.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define POSITIONS_AT_MAX 16
#define DUE_MAX          64
#define ROUNDS_MAX       1000
#define TRY_DUE_EACH     4
#define SEED             1
#define DAY_MS           INT64_C(86400000)

struct options {
    uint64_t positions_at[POSITIONS_AT_MAX];
    int positions_at_count;
    bool positions_each;
    bool attendance;
    bool deadlines;
    bool bulletins;
    bool digest_each;
    bool due_each;
    bool try_due;
    bool check;
    bool compare;
};

static struct kz_positions_history positions;

static bool parse_options(int count, char **arguments, struct options *options)
{
    for (int i = 1; i < count; i++) {
        const char *name = arguments[i];
        if (strcmp(name, "--positions-each") == 0)
            options->positions_each = true;
        else if (strcmp(name, "--attendance") == 0)
            options->attendance = true;
        else if (strcmp(name, "--deadlines") == 0)
            options->deadlines = true;
        else if (strcmp(name, "--bulletins") == 0)
            options->bulletins = true;
        else if (strcmp(name, "--digest-each") == 0)
            options->digest_each = true;
        else if (strcmp(name, "--due-each") == 0)
            options->due_each = true;
        else if (strcmp(name, "--try-due") == 0)
            options->try_due = true;
        else if (strcmp(name, "--check") == 0)
            options->check = true;
        else if (strcmp(name, "--compare") == 0)
            options->compare = true;
        else if (strcmp(name, "--positions-at") == 0 && i + 1 < count &&
                 options->positions_at_count < POSITIONS_AT_MAX)
            options->positions_at[options->positions_at_count++] =
                strtoull(arguments[++i], NULL, 10);
        else
            return false;
    }
    return true;
}

static bool wants_positions(const struct options *options, uint64_t index)
{
    bool wanted = options->positions_each;
    for (int i = 0; i < options->positions_at_count; i++)
        wanted = wanted || options->positions_at[i] == index;
    return wanted;
}

static int compare_views(const void *left, const void *right)
{
    const struct kz_application_view *a = left;
    const struct kz_application_view *b = right;
    if (a->queue.territory != b->queue.territory)
        return a->queue.territory < b->queue.territory ? -1 : 1;
    if (a->queue.birth_year != b->queue.birth_year)
        return a->queue.birth_year < b->queue.birth_year ? -1 : 1;
    if (a->queue.kind != b->queue.kind) return a->queue.kind == KZ_CORRECTIONAL ? -1 : 1;
    return a->number < b->number ? -1 : 1;
}

static void print_positions(const struct kz_machine *machine)
{
    struct kz_machine_metrics figures;
    kz_machine_metrics(machine, &figures);
    struct kz_application_view *views = calloc(figures.applications + 1, sizeof *views);
    if (views == NULL) abort();

    size_t count = 0;
    for (uint64_t number = kz_machine_next_application(machine, 0); number != 0;
         number = kz_machine_next_application(machine, number))
        if (kz_machine_application(machine, number, &views[count])) count++;
    qsort(views, count, sizeof *views, compare_views);
    puts("territory,birth_year,kind,position,application,category,state");
    for (size_t i = 0; i < count; i++)
        printf("%" PRIu32 ",%u,%s,%" PRIu32 ",%" PRIu64 ",%s,%s\n", views[i].queue.territory,
               views[i].queue.birth_year, kz_enum_name(&kz_kind_names, views[i].queue.kind),
               views[i].position, views[i].number,
               kz_enum_name(&kz_category_names, views[i].category),
               kz_enum_name(&kz_application_state_names, views[i].state));
    free(views);
}

static const char *bool_name(bool value)
{
    return value ? "true" : "false";
}

static void print_attending(const struct kz_application_view *view)
{
    char last_day[KZ_DATE_TEXT_SIZE] = "";

    printf("%" PRIu64 ",%" PRIu32 ",", view->number, view->attends);
    for (int i = 0; i < KZ_WISHES_MAX && view->wishes[i] != 0; i++)
        printf("%s%" PRIu32, i > 0 ? " " : "", view->wishes[i]);
    if (view->last_day != 0) kz_date_format(view->last_day, last_day);
    printf(",%" PRIu64 ",%" PRIu32 ",%s,%s\n", view->transfer, view->destination,
           bool_name(view->confirmed), last_day);
}

static void print_attendance(const struct kz_machine *machine)
{
    struct kz_application_view view;

    puts("application,attends,wishes,transfer,destination,confirmed,last_day");
    for (uint64_t number = kz_machine_next_application(machine, 0); number != 0;
         number = kz_machine_next_application(machine, number))
        if (kz_machine_application(machine, number, &view) && view.attends != 0)
            print_attending(&view);
}

static void print_deadline(const struct kz_machine *machine, const struct kz_application_view *view)
{
    char last_day[KZ_DATE_TEXT_SIZE] = "";
    char renew_until[KZ_DATE_TEXT_SIZE] = "";
    struct kz_lapse_view lapse;
    bool has_lapse = kz_machine_lapse(machine, view->number, &lapse);

    if (view->last_day != 0) kz_date_format(view->last_day, last_day);
    if (has_lapse) kz_date_format(lapse.last_day, renew_until);
    printf("%" PRIu64 ",%s,%u,%s,%" PRIu64 ",%" PRIu32 ",%s,%s,%s,%s,%s\n", view->number, last_day,
           view->unused, bool_name(view->owed), view->referral, view->kindergarten,
           bool_name(view->by_grant), bool_name(view->extended),
           bool_name(kz_machine_was_renewed(machine, view->number)), renew_until,
           has_lapse ? kz_enum_name(&kz_renewal_names, lapse.outcome) : "");
}

static void print_deadlines(const struct kz_machine *machine)
{
    struct kz_application_view view;

    puts("application,deadline,unused,owed,referral,referred_to,by_grant,extended,renewed,"
         "renew_until,renewal");
    for (uint64_t number = kz_machine_next_application(machine, 0); number != 0;
         number = kz_machine_next_application(machine, number))
        if (kz_machine_application(machine, number, &view) && view.state != KZ_ENROLLED &&
            view.state != KZ_WITHDRAWN)
            print_deadline(machine, &view);
}

static void print_bulletin(const struct kz_bulletin_view *view)
{
    char last_day[KZ_DATE_TEXT_SIZE] = "";
    const char *stage = "published";

    if (view->in_priority) {
        kz_date_format(view->last_day, last_day);
        stage = view->grants + view->calls_due > 0 ? "calling" : "held";
    }
    printf("%" PRIu64 ",%s,%s,%" PRIu32 ",%" PRIu32 "\n", view->index, stage, last_day,
           view->free_places, view->calls_due);
}

static void print_bulletins(const struct kz_machine *machine)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_bulletin_view view;

    puts("bulletin,stage,priority_until,free,calls_due");
    for (uint32_t i = 1; kz_machine_territory_at(machine, i, &territory, &policy); i++) {
        uint64_t cursor = 0;
        while (kz_machine_next_bulletin(machine, territory.territory, &cursor, &view))
            print_bulletin(&view);
    }
}

static void print_due(const struct kz_machine *machine, int64_t time)
{
    static struct kz_entry due[DUE_MAX];
    uint32_t count = kz_machine_due(machine, time, due, DUE_MAX);
    (void)fputs("due", stdout);
    for (uint32_t i = 0; i < count; i++) {
        if (due[i].type == KZ_GRANT)
            printf(" grant:%" PRIu64 ":%" PRIu64, due[i].grant.application, due[i].grant.bulletin);
        else if (due[i].type == KZ_TRANSFER)
            printf(" transfer:%" PRIu64 ":%" PRIu64 ":%" PRIu64, due[i].transfer.application,
                   due[i].transfer.partner, due[i].transfer.second_partner);
        else
            printf(" %s:%" PRIu32, kz_enum_name(&kz_entry_type_names, due[i].type),
                   due[i].clock.territory);
    }
    puts("");
}

/* Applies to MACHINE, a copy, what is due at TIME, call after call until nothing is.
 * Returns: NULL, or what went wrong. */
static const char *apply_due(struct kz_machine *machine, int64_t time)
{
    static struct kz_entry due[DUE_MAX];
    uint32_t count = 1;
    for (int round = 0; count > 0; round++) {
        if (round == ROUNDS_MAX) return "what is due never ends";
        count = kz_machine_due(machine, time, due, DUE_MAX);
        for (uint32_t i = 0; i < count; i++) {
            struct kz_outcome outcome;
            uint64_t index = kz_machine_applied(machine) + 1;
            if (kz_machine_apply(machine, index, &due[i], &outcome) != KZ_OK)
                return "what is due does not follow";
            if (outcome.result != KZ_RESULT_OK) return "what is due is refused";
        }
    }
    int64_t next = kz_machine_next_due(machine, time);
    if (next <= time) return "nothing is due, and yet the clock should look now";
    if (kz_machine_due(machine, next - 1, due, 1) != 0) return "something is due before its time";
    if (next != INT64_MAX && kz_machine_due(machine, next, due, 1) != 1)
        return "nothing is due when the clock should look";
    return kz_check(machine);
}

static const char *try_due(const struct kz_machine *machine)
{
    static struct kz_clone clone;
    struct kz_machine *copy = NULL;
    uint8_t digests[2][KZ_ID_SIZE];

    kz_clone_save(&clone, machine, SEED);
    if (kz_clone_open(&clone, &copy) != KZ_OK) return "the image does not open";
    kz_machine_digest(machine, digests[0]);
    kz_machine_digest(copy, digests[1]);
    const char *wrong = memcmp(digests[0], digests[1], KZ_ID_SIZE) == 0
                            ? apply_due(copy, kz_machine_time(copy))
                            : "the image has another digest";
    if (wrong == NULL) wrong = apply_due(copy, kz_machine_time(copy) + DAY_MS);
    kz_machine_destroy(copy);
    return wrong;
}

static void print_result(const struct kz_machine *machine, const struct options *options,
                         enum kz_result result)
{
    (void)fputs(kz_enum_name(&kz_result_names, result), stdout);
    if (options->digest_each) {
        uint8_t digest[KZ_ID_SIZE];
        kz_machine_digest(machine, digest);
        putchar(' ');
        for (int i = 0; i < KZ_ID_SIZE; i++)
            printf("%02x", digest[i]);
    }
    puts("");
}

/* What a leader would be told before it appends ENTRY. Returns: KZ_RESULT_NONE for one that is not
 * judged: the cluster's own, a repeat, a time before the last entry's. */
static enum kz_result judge(const struct kz_machine *machine, const struct kz_entry *entry)
{
    struct kz_outcome repeated;
    if (kz_type_is_cluster(entry->type) || entry->time < kz_machine_time(machine) ||
        kz_machine_is_duplicate(machine, entry, entry->time, &repeated))
        return KZ_RESULT_NONE;
    return kz_machine_validate(machine, entry);
}

/* Returns: 0; 1 for a difference or a broken invariant; 2 for a line that is no entry. */
static int replay_line(struct kz_machine *machine, const struct options *options, const char *text,
                       size_t size)
{
    static struct kz_line line;
    static struct kz_territory_hashes territories;
    struct kz_error error;
    struct kz_outcome outcome;
    uint64_t index = kz_machine_applied(machine) + 1;

    if (kz_line_parse(text, size, KZ_LINE_LEDGER, &line, &error) != KZ_OK) {
        (void)fprintf(stderr, "entry %" PRIu64 ": %s\n", index, error.text);
        return 2;
    }
    enum kz_result judged = judge(machine, &line.entry);
    struct kz_supply supply = {.counts = NULL};
    if (options->check) supply = kz_supply_count(machine, &line.entry);
    if (kz_machine_apply(machine, index, &line.entry, &outcome) != KZ_OK) {
        free(supply.counts);
        (void)fprintf(stderr, "entry %" PRIu64 " does not follow\n", index);
        return 2;
    }
    if (!options->compare) print_result(machine, options, outcome.result);
    if (options->due_each) print_due(machine, line.entry.time);
    if (wants_positions(options, index)) {
        print_positions(machine);
        if (options->attendance) print_attendance(machine);
        if (options->deadlines) print_deadlines(machine);
        if (options->bulletins) print_bulletins(machine);
        puts("");
    }
    const char *wrong =
        options->check ? kz_check_conservation(supply, machine, &line.entry, outcome.result) : NULL;
    if (wrong == NULL && options->check) wrong = kz_check(machine);
    /* This pass is so slow that entries change records on both sides of its position. */
    if (options->check && kz_machine_check(machine, 8) == KZ_STATE_DAMAGED)
        wrong = "a gradual state check fails";
    if (wrong == NULL && options->check) wrong = kz_check_positions(&positions, machine);
    if (wrong == NULL && options->check)
        wrong = kz_check_territories(&territories, machine, &line.entry);
    if (judged != KZ_RESULT_NONE && judged != outcome.result) wrong = "it was judged otherwise";
    if (wrong == NULL && options->try_due && index % TRY_DUE_EACH == 0) wrong = try_due(machine);
    if (wrong != NULL) {
        (void)fprintf(stderr, "entry %" PRIu64 ": %s\n", index, wrong);
        return 1;
    }
    bool has_result = line.result != KZ_RESULT_NONE;
    if (!options->compare || !has_result || line.result == outcome.result) return 0;
    printf("entry %" PRIu64 ": %s, not %s\n", index, kz_enum_name(&kz_result_names, outcome.result),
           kz_enum_name(&kz_result_names, line.result));
    return 1;
}

int main(int count, char **arguments)
{
    struct options options = {0};
    if (!parse_options(count, arguments, &options)) {
        (void)fprintf(stderr, "usage: the head of tests/statemachine/rules/replay.c\n");
        return 2;
    }
    struct kz_machine *machine = kz_machine_create(&kz_allocator_system, SEED);
    char *text = NULL;
    size_t capacity = 0;
    int status = 0;
    ssize_t size = 0;
    while (status == 0 && (size = getline(&text, &capacity, stdin)) > 0)
        status = replay_line(machine, &options, text, (size_t)size);
    free(text);
    kz_positions_history_finish(&positions);
    kz_machine_destroy(machine);
    return status;
}
