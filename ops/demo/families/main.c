/* SPDX-License-Identifier: Apache-2.0 */
/* kezek-families, which simulates the demonstration's families and kindergartens for one morning.
 *
 * One connection watches the ledger from its first entry. When it reaches the index given by the
 * argument ENTRIES, the families start to send commands over many other connections. The model
 * assumes the following behaviour:
 * - Of the called families, 70 % claim a place on morning 1, 20 % on morning 2 (the last day of
 *   their grant), and 10 % never.
 * - On morning 3, the remaining places are open to all. Three families race for each place, with
 *   three attempts each.
 * - Kindergartens enrol half of the children whose families claimed a place.
 * - Families that received a place through their wishes do nothing.
 *
 * The program exits when all commands have completed. It writes each acknowledged entry to a file
 * as one JSON line, so that the demonstration can check later that none was lost.
 */
#include "ops/demo/families/task_queue.h"
#include "ops/demo/families/territory_view.h"
#include "statemachine/base/xxh3_hash.h"

#include <inttypes.h>
#include <kezek/kezek_uv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#define TICK_MS         10
#define CONNECTIONS_MAX 512
#define CLAIMS_MS       1500 /* The period over which a morning's first claims are spread. */
#define RACE_TRIES      3
#define CALLED_TRIES    6
#define OPEN_MORNING    3 /* The morning on which the remaining places are open to all. */
/* The number of 1 ms buckets in the latency histogram. The last also counts all longer times. */
#define LATENCY_SLOTS 10001

enum task_kind { TASK_CLAIM, TASK_ENROL };

struct families;

/* A command that is in flight. */
struct pending_command {
    struct families *families;
    struct task task;
    uint64_t begun_ms;
};

struct families {
    uv_loop_t loop;
    uv_timer_t timer;
    struct kezek_uv *watcher;
    struct kezek_uv *clients[CONNECTIONS_MAX];
    unsigned client_count;
    unsigned next_client;

    uint64_t seed;
    unsigned morning;
    uint64_t entries; /* The ledger index that the watcher must reach before the families start. */
    FILE *results;

    struct territory_view view;
    struct task_queue tasks;

    bool acting;
    uint32_t in_flight;
    uint64_t claimants, claimed, enrolled, refused, unknown;
    uint32_t latency[LATENCY_SLOTS];
};

/* Returns a pseudo-random number that depends only on the seed, APPLICATION and PURPOSE, so that
 * the order of events does not affect it. */
static uint64_t random_for(const struct families *families, uint64_t application, uint64_t purpose)
{
    uint64_t key[3] = {families->seed, application, purpose};
    return kz_checksum(key, sizeof key);
}

static uint64_t now_ms(const struct families *families)
{
    return uv_now(&families->loop);
}

static void schedule(struct families *families, enum task_kind kind, uint64_t application,
                     uint64_t delay_ms, uint8_t tries)
{
    struct task task = {.due_ms = now_ms(families) + delay_ms,
                        .application = application,
                        .kind = (uint8_t)kind,
                        .tries_left = tries};
    if (!task_queue_add(&families->tasks, task)) abort();
}

/* ---- Submitting commands ---- */

static void write_result(struct families *families, const struct kezek_outcome *outcome)
{
    if (outcome->index == 0) return;
    for (unsigned i = 0; i < sizeof outcome->request; i++) {
        (void)fprintf(families->results, "%s%02x", i == 0 ? "{\"request\":\"" : "",
                      outcome->request[i]);
    }
    (void)fprintf(families->results, "\",\"index\":%" PRIu64 ",\"result\":\"%s\"}\n",
                  outcome->index, outcome->result);
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct pending_command *pending = data;
    struct families *families = pending->families;
    uint64_t latency_ms = now_ms(families) - pending->begun_ms;

    families->in_flight--;
    families->latency[latency_ms < LATENCY_SLOTS - 1 ? latency_ms : LATENCY_SLOTS - 1]++;
    write_result(families, outcome);
    if (outcome->code == KEZEK_OK) {
        families->claimed += pending->task.kind == TASK_CLAIM;
        families->enrolled += pending->task.kind == TASK_ENROL;
        bool enrols = random_for(families, pending->task.application, 2) % 2 == 0;
        if (pending->task.kind == TASK_CLAIM && enrols)
            schedule(families, TASK_ENROL, pending->task.application, 300, 1);
    } else if (outcome->code == KEZEK_REFUSED) {
        families->refused++;
        /* `no_access` means that the free place is reserved for other families. */
        bool try_elsewhere =
            strcmp(outcome->result, "no_place") == 0 || strcmp(outcome->result, "no_access") == 0;
        if (try_elsewhere && pending->task.tries_left > 1) {
            schedule(families, TASK_CLAIM, pending->task.application, 20,
                     (uint8_t)(pending->task.tries_left - 1));
        }
    } else if (outcome->code != KEZEK_CLOSED) {
        families->unknown++;
        (void)fprintf(stderr, "families: a command got no result: %s\n", outcome->text);
    }
    free(pending);
}

static void send_command(struct families *families, const struct task *task,
                         struct kezek_command *command)
{
    struct kezek_uv *client = families->clients[families->next_client++ % families->client_count];
    struct kezek_error error;
    struct pending_command *pending = malloc(sizeof *pending);

    if (pending == NULL) abort();
    *pending = (struct pending_command){families, *task, now_ms(families)};
    families->in_flight++;
    if (kezek_client_submit(kezek_uv_client(client), command, on_outcome, pending, &error) !=
        KEZEK_OK) {
        (void)fprintf(stderr, "families: %s\n", error.text);
        abort();
    }
}

static void do_task(struct families *families, const struct task *task)
{
    struct child *child = view_child(&families->view, task->application);
    uint32_t kindergarten = 0;

    if (task->kind == TASK_CLAIM) {
        if (child == NULL || child->stage == CHILD_HAS_PLACE) return;
        uint64_t wish = random_for(families, task->application, 100 + task->tries_left);
        kindergarten = view_choose_place(&families->view, child->queue, wish);
        if (kindergarten == 0) return;
    }
    struct kezek_command command = {
        sizeof command,
        .type = task->kind == TASK_CLAIM ? "claim" : "enrol",
        .independent = true,
        .application = task->application,
        .kindergarten = kindergarten,
    };
    send_command(families, task, &command);
}

/* ---- Watching the ledger ---- */

/* Returns the morning (1 or 2) on which a called family claims its place, or 0 if it never does. */
static unsigned morning_of(const struct families *families, uint64_t application)
{
    uint64_t percent = random_for(families, application, 1) % 100;
    return percent < 70 ? 1 : percent < 90 ? 2 : 0;
}

static void schedule_morning(struct families *families)
{
    struct territory_view *view = &families->view;
    uint32_t racers[VIEW_QUEUES];

    for (unsigned queue = 0; queue < VIEW_QUEUES; queue++)
        racers[queue] = families->morning == OPEN_MORNING ? 3 * view->free_in_queue[queue] : 0;
    for (uint64_t number = 1; number < view->child_capacity; number++) {
        const struct child *child = view_child(view, number);
        if (child == NULL) continue;
        bool called =
            child->stage == CHILD_CALLED && morning_of(families, number) == families->morning;
        bool races = child->is_in_city && child->stage == CHILD_WAITS && racers[child->queue] > 0;
        if (!called && !races) continue;
        racers[child->queue] -= races;
        families->claimants++;
        schedule(families, TASK_CLAIM, number, random_for(families, number, 3) % CLAIMS_MS,
                 called ? CALLED_TRIES : RACE_TRIES);
    }
}

static void on_entry(struct families *families, const struct kezek_entry *entry)
{
    struct kz_entry decoded;

    if (strcmp(entry->result, "ok") == 0) {
        if (kz_record_decode(entry->record, entry->size, &decoded) != KZ_OK) abort();
        if (!view_update(&families->view, entry->index, &decoded)) abort();
    }
    if (entry->index == families->entries) {
        families->acting = true;
        schedule_morning(families);
    }
}

static void on_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    struct families *families = data;
    for (uint32_t i = 0; i < count; i++)
        on_entry(families, &entries[i]);
}

/* ---- Running the program ---- */

static void close_all(struct families *families)
{
    (void)uv_timer_stop(&families->timer);
    uv_close((uv_handle_t *)&families->timer, NULL);
    kezek_uv_close(families->watcher, NULL, NULL);
    for (unsigned i = 0; i < families->client_count; i++)
        kezek_uv_close(families->clients[i], NULL, NULL);
}

static void on_tick(uv_timer_t *timer)
{
    struct families *families = timer->data;
    struct task task;

    while (task_queue_take(&families->tasks, now_ms(families), &task))
        do_task(families, &task);
    bool idle = families->tasks.count == 0 && families->in_flight == 0;
    if (families->acting && idle) close_all(families);
}

static uint32_t percentile_ms(const struct families *families, double share)
{
    uint64_t total = 0;
    uint64_t seen = 0;

    for (unsigned i = 0; i < LATENCY_SLOTS; i++)
        total += families->latency[i];
    for (unsigned i = 0; i < LATENCY_SLOTS; i++) {
        seen += families->latency[i];
        if ((double)seen >= share * (double)total) return i;
    }
    return LATENCY_SLOTS - 1;
}

static void report(const struct families *families)
{
    (void)printf("{\"asking\":%" PRIu64 ",\"claimed\":%" PRIu64 ",\"enrolled\":%" PRIu64
                 ",\"refused\":%" PRIu64 ",\"unknown\":%" PRIu64 ",\"p50_ms\":%u,\"p99_ms\":%u}\n",
                 families->claimants, families->claimed, families->enrolled, families->refused,
                 families->unknown, percentile_ms(families, 0.5), percentile_ms(families, 0.99));
}

static bool open_connections(struct families *families, const char *endpoints)
{
    struct kezek_options options = {sizeof options, .endpoints = endpoints, .timeout_ms = 30000};
    struct kezek_error error;

    families->watcher = kezek_uv_open(&families->loop, &options, &error);
    bool opened =
        families->watcher != NULL && kezek_client_watch(kezek_uv_client(families->watcher), 1,
                                                        on_entries, families, &error) == KEZEK_OK;
    for (unsigned i = 0; opened && i < families->client_count; i++) {
        families->clients[i] = kezek_uv_open(&families->loop, &options, &error);
        opened = families->clients[i] != NULL;
    }
    if (!opened) (void)fprintf(stderr, "families: %s\n", error.text);
    return opened;
}

static int usage(void)
{
    (void)fputs("usage: kezek-families ENDPOINTS CONNECTIONS SEED MORNING ENTRIES ANSWERS-FILE\n",
                stderr);
    return 2;
}

int main(int argc, char **argv)
{
    if (argc != 7) return usage();

    struct families *families = calloc(1, sizeof *families);
    if (families == NULL) return 1;
    families->client_count = (unsigned)strtoul(argv[2], NULL, 10);
    families->seed = strtoull(argv[3], NULL, 10);
    families->morning = (unsigned)strtoul(argv[4], NULL, 10);
    families->entries = strtoull(argv[5], NULL, 10);
    if (families->client_count == 0 || families->client_count > CONNECTIONS_MAX ||
        families->morning == 0 || families->morning > OPEN_MORNING || families->entries == 0) {
        free(families);
        return usage();
    }
    families->results = fopen(argv[6], "w");
    if (families->results == NULL) {
        perror(argv[6]);
        free(families);
        return 1;
    }
    (void)uv_loop_init(&families->loop);
    (void)uv_timer_init(&families->loop, &families->timer);
    families->timer.data = families;
    if (!open_connections(families, argv[1])) return 1;
    (void)uv_timer_start(&families->timer, on_tick, TICK_MS, TICK_MS);
    (void)uv_run(&families->loop, UV_RUN_DEFAULT);

    report(families);
    bool is_written = ferror(families->results) == 0;
    is_written = fclose(families->results) == 0 && is_written;
    if (!is_written) (void)fprintf(stderr, "kezek-families: cannot write %s\n", argv[6]);
    if (fflush(stdout) != 0 || ferror(stdout) != 0) {
        (void)fputs("kezek-families: cannot write to standard output\n", stderr);
        is_written = false;
    }
    (void)uv_loop_close(&families->loop);
    bool complete = families->unknown == 0 && is_written;
    view_finish(&families->view);
    task_queue_finish(&families->tasks);
    free(families);
    return complete ? 0 : 1;
}
