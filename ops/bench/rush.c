/* SPDX-License-Identifier: Apache-2.0 */
/* The benchmark `rush`, which simulates the minute in which places become open to all. Every family
 * claims a place through one client that has the role `portal`. If a kindergarten is full, the
 * family tries its next wish, until it has a place or no wishes are left.
 *
 * Places become open to all if no application is waiting on the morning when calls for them are
 * due. The benchmark therefore publishes and opens the places first, and submits the applications
 * afterwards. To avoid waiting overnight, it changes the territory's UTC offset, which changes the
 * local date.
 *
 * Finally, the benchmark reads the claims back from the ledger and checks them against a simple
 * model: in ledger order, a claim succeeds exactly if its kindergarten still has a free place.
 */
#include "ops/bench/bench.h"
#include "ops/bench/clock.h"
#include "ops/bench/cluster.h"
#include "ops/bench/generators.h"
#include "ops/bench/node_metrics.h"
#include "ops/bench/report.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define ADMINISTRATOR   1
#define PORTAL          2
#define CODE            "0000000000000000000000000000000000000076" /* Every family's code. */
#define WISHES          3
#define BIRTH_YEAR      2021
#define VACANCY_MAX     1000 /* The maximum number of places in one `vacancy` entry (R19). */
#define MINUTES_PER_DAY 1440
/* The smallest valid UTC offset, in minutes. The offset one day larger is valid too. */
#define OFFSET_MIN         (-840)
#define FILL_IN_FLIGHT_MAX 8192
#define OPEN_MAX_NS        UINT64_C(30000000000)
#define PAUSE_NS           50000000

struct family {
    struct rush *rush;
    uint64_t application;
    uint64_t begun_ns;
    uint32_t wishes[WISHES];
    uint32_t wish; /* The index in `wishes` of the kindergarten that the family is trying. */
};

struct rush {
    const struct bench_options *options;
    struct kezek_connection *connection;
    uint64_t random;
    uint32_t territory;
    struct family *families;
    uint64_t family_count;
    /* A ring buffer of the families that were refused and will claim their next wish. */
    struct family **retries;
    uint64_t retry_first, retry_count;
    struct histogram accepted;
    uint64_t refused, failed;
    /* The remaining members hold the state of the check that reads the claims back from the
     * ledger. */
    uint32_t *taken; /* The number of accepted claims for each kindergarten. */
    uint64_t ledger_accepted, ledger_refused, wrong;
    bool read_done;
};

/* ---- The territory and its kindergartens ---- */

static uint32_t kindergarten_number(const struct rush *rush, uint64_t i)
{
    return rush->territory * 1000 + (uint32_t)i;
}

static int32_t places_of(const struct rush *rush, uint64_t i)
{
    const struct bench_options *options = rush->options;
    return (int32_t)(options->places / options->kindergartens +
                     (i < options->places % options->kindergartens));
}

static void submit(struct rush *rush, const struct kz_entry *entry)
{
    cluster_submit(rush->connection, entry, NULL, NULL);
}

static void set_offset(struct rush *rush, int32_t offset_minutes)
{
    char name[BENCH_NAME_SIZE];
    struct kz_entry entry;
    generate_territory(&rush->random, rush->territory, name, &entry);
    entry.territory.utc_offset_minutes = offset_minutes;
    submit(rush, &entry);
}

static void set_hours(struct rush *rush, int32_t morning, int32_t evening)
{
    struct kz_entry entry;
    generate_entry(&rush->random, KZ_POLICY, &entry);
    entry.policy = (struct kz_policy_fields){.territory = rush->territory,
                                             .evening = evening,
                                             .morning = morning,
                                             .first_priority = 1,
                                             .general = 3,
                                             .access_days = 3,
                                             .access_unit = KZ_WORKING,
                                             .referral_days = 5,
                                             .unused_limit = 3};
    submit(rush, &entry);
}

static void report_places(struct rush *rush)
{
    char name[BENCH_NAME_SIZE];
    struct kz_entry entry;
    for (uint64_t i = 0; i < rush->options->kindergartens; i++) {
        uint32_t number = kindergarten_number(rush, i);
        generate_kindergarten(&rush->random, number, name, &entry);
        entry.kindergarten.territory = rush->territory;
        submit(rush, &entry);
        for (int32_t left = places_of(rush, i); left > 0; left -= VACANCY_MAX) {
            generate_vacancy(&rush->random, number, BIRTH_YEAR,
                             left < VACANCY_MAX ? left : VACANCY_MAX, &entry);
            submit(rush, &entry);
        }
    }
}

/* ---- Actors ---- */

static void begin(struct rush *rush, struct kezek_command *command, kezek_outcome_callback callback,
                  void *data)
{
    struct kezek_error error;
    if (kezek_client_submit(kezek_connection_client(rush->connection), command, callback, data,
                            &error) != KEZEK_OK)
        exit(bench_fail("%s", error.text));
}

static void on_actor(void *data, const struct kezek_outcome *outcome)
{
    (void)data;
    if (outcome->code != KEZEK_OK) exit(bench_fail("cannot register an actor: %s", outcome->text));
}

/* Registers the key of CONNECTION as actor NUMBER with ROLE. */
static void set_actor(struct rush *rush, uint32_t number, const char *role,
                      struct kezek_connection *connection)
{
    struct kezek_client *client = kezek_connection_client(connection);
    struct kezek_command command = {sizeof command, .type = "actor", .number = number,
                                    .role = role};
    memcpy(command.key_hash, kezek_client_key_hash(client), sizeof command.key_hash);
    begin(rush, &command, on_actor, NULL);
    cluster_wait(rush->connection);
}

/* Replaces the benchmark's connection with one that has a temporary key and the role `portal`. The
 * key of the old connection becomes the administrator. */
static void become_portal(struct rush *rush)
{
    struct kezek_connection *portal = cluster_connect(rush->options->endpoints, "");
    if (portal == NULL) exit(1);
    set_actor(rush, ADMINISTRATOR, "administrator", rush->connection);
    set_actor(rush, PORTAL, "portal", portal);
    kezek_disconnect(rush->connection);
    rush->connection = portal;
}

/* ---- Waiting for clock entries ---- */

static void sleep_briefly(void)
{
    struct timespec pause = {.tv_nsec = PAUSE_NS};
    (void)nanosleep(&pause, NULL);
}

static int64_t minute_now(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_REALTIME, &now);
    return now.tv_sec / 60;
}

static int32_t minute_of_day(int32_t offset_minutes)
{
    return (int32_t)((minute_now() + offset_minutes + MINUTES_PER_DAY) % MINUTES_PER_DAY);
}

/* Returns the number of free places in ANSWER that are in STATE. */
static uint64_t count_free(const struct kezek_answer *answer, const char *state)
{
    uint64_t free_places = 0;
    for (uint32_t i = 0; i < answer->count; i++) {
        const struct kezek_places *places = &answer->places[i];
        if (strcmp(places->state, state) == 0) free_places += places->free_places;
    }
    return free_places;
}

/* Waits until all places are published or, if IS_OPEN is true, open to all. On a timeout, prints an
 * error message and returns false. */
static bool await_places(struct rush *rush, bool is_open)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_PLACES,
                                            .territory = rush->territory};
    uint64_t begun = clock_now_ns();
    while (clock_now_ns() - begun < OPEN_MAX_NS) {
        const struct kezek_answer *answer = cluster_query(rush->connection, &question);
        if (count_free(answer, is_open ? "open" : "bulletin") == rush->options->places) return true;
        sleep_briefly();
    }
    return bench_fail("timed out waiting for the places to be %s",
                      is_open ? "open" : "published") == 0;
}

/* Returns the smallest valid UTC offset at which the local time is not close to midnight. */
static int32_t evening_offset(void)
{
    int32_t offset = OFFSET_MIN;
    while (minute_of_day(offset) < 5 || minute_of_day(offset) > MINUTES_PER_DAY - 10)
        offset++;
    return offset;
}

/* Creates a territory whose places are all open to all. This needs no actor, because any client on
 * a node's own machine may write until the ledger has its first actor. */
static bool open_places(struct rush *rush)
{
    /* Start at 03:00 local time, when neither the default morning nor the evening is due. */
    int32_t night = 180 - minute_of_day(0);
    int32_t offset = evening_offset();
    set_offset(rush, night < -720 ? night + MINUTES_PER_DAY : night);
    set_hours(rush, MINUTES_PER_DAY - 2, MINUTES_PER_DAY - 1);
    report_places(rush);
    set_offset(rush, offset);
    set_hours(rush, 0, 1); /* This makes the evening's publication due. */
    cluster_wait(rush->connection);
    if (!await_places(rush, false)) return false;

    /* A morning opens only places that were published in an earlier minute, so wait for the next
     * minute to begin. */
    int64_t published = minute_now();
    while (minute_now() == published)
        sleep_briefly();
    sleep_briefly();
    set_hours(rush, minute_of_day(offset), MINUTES_PER_DAY - 1);
    set_offset(rush, offset + MINUTES_PER_DAY); /* This moves the local date to the next day. */
    cluster_wait(rush->connection);
    return await_places(rush, true);
}

/* ---- The families ---- */

static void on_applied(void *data, const struct kezek_outcome *outcome)
{
    struct rush *rush = data;
    if (outcome->code != KEZEK_OK) exit(bench_fail("an application was not accepted"));
    rush->families[rush->family_count++].application = outcome->index;
}

/* Chooses a random kindergarten for a wish. Kindergartens with low numbers are more popular. */
static uint32_t choose_wish(struct rush *rush)
{
    uint64_t count = rush->options->kindergartens;
    uint64_t a = random_below(&rush->random, (uint32_t)count);
    uint64_t b = random_below(&rush->random, (uint32_t)count);
    return (uint32_t)(a < b ? a : b);
}

static void submit_applications(struct rush *rush)
{
    for (uint64_t i = 0; i < rush->options->families; i++) {
        struct kezek_command command = {
            sizeof command,     .type = "application",        .actor = PORTAL,
            .code = CODE,       .territory = rush->territory, .birth_year = BIRTH_YEAR,
            .kind = "ordinary", .category = "general",
        };
        random_bytes(&rush->random, command.child, sizeof command.child);
        begin(rush, &command, on_applied, rush);
        if (i % FILL_IN_FLIGHT_MAX == FILL_IN_FLIGHT_MAX - 1)
            (void)kezek_connection_run(rush->connection, FILL_IN_FLIGHT_MAX / 2, 0);
    }
    cluster_wait(rush->connection);
    for (uint64_t i = 0; i < rush->family_count; i++) {
        rush->families[i].rush = rush;
        for (int wish = 0; wish < WISHES; wish++)
            rush->families[i].wishes[wish] = choose_wish(rush);
    }
}

static void on_claimed(void *data, const struct kezek_outcome *outcome)
{
    struct family *family = data;
    struct rush *rush = family->rush;

    if (outcome->code == KEZEK_OK) {
        histogram_add(&rush->accepted, clock_now_ns() - family->begun_ns);
    } else if (outcome->code == KEZEK_REFUSED) {
        rush->refused++;
        if (++family->wish == WISHES) return;
        uint64_t last = rush->retry_first + rush->retry_count++;
        rush->retries[last % rush->family_count] = family;
    } else if (rush->failed++ == 0) {
        (void)bench_fail("a claim failed or got no response: %s", outcome->text);
    }
}

static void claim(struct family *family)
{
    struct rush *rush = family->rush;
    struct kezek_command command = {
        sizeof command,
        .type = "claim",
        .actor = PORTAL,
        .code = CODE,
        .independent = true,
        .application = family->application,
        .kindergarten = kindergarten_number(rush, family->wishes[family->wish]),
    };

    family->begun_ns = clock_now_ns();
    begin(rush, &command, on_claimed, family);
}

/* Submits the claims of all families as fast as possible, with up to --outstanding claims in
 * flight. Retries are sent before first attempts. */
static void run(struct rush *rush)
{
    struct kezek_client *client = kezek_connection_client(rush->connection);
    uint64_t next = 0;
    KZ_ASSERT(rush->family_count > 0);
    while (next < rush->family_count || rush->retry_count > 0 || kezek_client_waiting(client) > 0) {
        while (kezek_client_waiting(client) < rush->options->outstanding) {
            if (rush->retry_count > 0) {
                rush->retry_count--;
                claim(rush->retries[rush->retry_first++ % rush->family_count]);
            } else if (next < rush->family_count) {
                claim(&rush->families[next++]);
            } else {
                break;
            }
        }
        kezek_connection_turn(rush->connection, 1000);
    }
}

/* ---- Checking the ledger ---- */

static void check_claim(struct rush *rush, const struct kz_entry *entry, bool accepted)
{
    uint64_t i = entry->claim.kindergarten - kindergarten_number(rush, 0);
    bool has_place = rush->taken[i] < (uint32_t)places_of(rush, i);
    rush->wrong += accepted != has_place;
    rush->taken[i] += accepted;
    rush->ledger_accepted += accepted;
    rush->ledger_refused += !accepted;
}

static void on_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    struct rush *rush = data;
    if (entries == NULL) exit(bench_fail("the watch ended before all claims were read"));
    for (uint32_t i = 0; i < count && !rush->read_done; i++) {
        struct kz_entry entry;
        if (kz_record_decode(entries[i].record, entries[i].size, &entry) != KZ_OK)
            exit(bench_fail("entry %llu is malformed", (unsigned long long)entries[i].index));
        if (entry.type == KZ_CLAIM) check_claim(rush, &entry, strcmp(entries[i].result, "ok") == 0);
    }
    rush->read_done = rush->read_done || count == 0;
}

/* Reads the claims back from the ledger. Returns true if their results follow from their order, and
 * the ledger has as many accepted claims as the client saw accepted. */
static bool check(struct rush *rush)
{
    struct kezek_error error;
    struct kezek_client *client = kezek_connection_client(rush->connection);
    if (kezek_client_watch(client, rush->families[0].application, on_entries, rush, &error) !=
        KEZEK_OK)
        return bench_fail("%s", error.text) == 0;
    while (!rush->read_done)
        kezek_connection_turn(rush->connection, 1000);
    if (rush->wrong > 0) {
        return bench_fail("the results of %llu claims do not match their order in the ledger",
                          (unsigned long long)rush->wrong) == 0;
    }
    return rush->ledger_accepted == rush->accepted.count ||
           bench_fail("the ledger and the responses differ in the number of accepted claims") == 0;
}

/* ---- The benchmark ---- */

static void report_nodes(json_t *report, const struct cluster_metrics *before,
                         const struct cluster_metrics *after)
{
    uint64_t over_quota = 0;
    json_t *nodes = json_array();
    for (unsigned i = 0; i < after->count; i++) {
        over_quota += (uint64_t)(after->nodes[i].over_quota - before->nodes[i].over_quota);
        (void)json_array_append_new(nodes,
                                    json_integer((json_int_t)after->nodes[i].resident_bytes));
    }
    if (after->count > 0) report_count(report, "told_to_come_back", over_quota);
    (void)json_object_set_new(report, "resident_bytes", nodes);
}

static bool measure(struct rush *rush, json_t *report)
{
    static struct cluster_metrics before, after;
    if (!open_places(rush)) return false;
    become_portal(rush);
    submit_applications(rush);

    node_metrics_read(rush->options->admin, &before);
    uint64_t begun = clock_now_ns();
    run(rush);
    double seconds = (double)(clock_now_ns() - begun) / 1e9;
    node_metrics_read(rush->options->admin, &after);
    bool good = check(rush) && rush->failed == 0;

    report_count(report, "families", rush->family_count);
    report_count(report, "places", rush->options->places);
    report_count(report, "kindergartens", rush->options->kindergartens);
    report_count(report, "outstanding", rush->options->outstanding);
    report_number(report, "seconds", seconds);
    report_number(report, "claims_per_second",
                  (double)(rush->accepted.count + rush->refused) / seconds);
    report_latency(report, &rush->accepted);
    report_count(report, "accepted", rush->accepted.count);
    report_count(report, "refused", rush->refused);
    report_count(report, "refused_entries", rush->ledger_refused);
    report_count(report, "failed", rush->failed);
    report_nodes(report, &before, &after);
    (void)json_object_set_new(report, "in_ledger_order", json_boolean(rush->wrong == 0));
    return good;
}

int bench_rush(const struct bench_options *options)
{
    static struct rush rush;
    rush.options = options;
    rush.random = cluster_random(options->seed);
    rush.territory = 10000 + random_below(&rush.random, 1000000);
    rush.families = calloc(options->families, sizeof *rush.families);
    rush.retries = calloc(options->families, sizeof(struct family *));
    rush.taken = calloc(options->kindergartens, sizeof *rush.taken);
    if (rush.families == NULL || rush.retries == NULL || rush.taken == NULL)
        return bench_fail("out of memory");
    rush.connection = cluster_connect(options->endpoints, NULL);
    if (rush.connection == NULL) return 1;

    json_t *report = report_create("rush");
    bool good = measure(&rush, report);
    good = cluster_agrees(options->endpoints, report) && good;
    kezek_disconnect(rush.connection);
    free(rush.families);
    free(rush.retries);
    free(rush.taken);
    return report_print(report) == 0 && good ? 0 : 1;
}
