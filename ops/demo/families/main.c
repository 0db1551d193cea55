/* SPDX-License-Identifier: Apache-2.0 */
/* kezek-families: the families and kindergartens of the demonstration, for one morning.
 *
 * One connection watches the ledger from its beginning. When it has seen the first ENTRIES, the
 * families act, over many other connections. Those who were called claim places: 70 % on morning 1,
 * 20 % on morning 2, their last, 10 % never (assumed). On morning 3 the rest is open to all: three
 * families race for each place, with three tries each. Kindergartens enrol half of the children
 * whose families claimed a place. Who got one by wishes has nothing to do here. The program ends
 * when everything is answered. It writes each entry that was acknowledged as one JSON line, for a
 * later check that none was lost. */
#include "ops/demo/families/agenda.h"
#include "ops/demo/families/town.h"
#include "statemachine/base/checksum.h"

#include <inttypes.h>
#include <kezek/kezek_uv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#define TICK_MS         10
#define CONNECTIONS_MAX 512
#define CLAIMS_MS       1500 /* over which a morning's first attempts are spread */
#define RACE_TRIES      3
#define CALLED_TRIES    6
#define OPEN_MORNING    3     /* the one on which the rest is open to all */
#define LATENCY_SLOTS   10001 /* milliseconds; the last: longer */

enum task_kind { TASK_CLAIM, TASK_ENROL };

struct families;

/* One command under way. */
struct errand {
    struct families *families;
    struct task task;
    uint64_t begun_ms;
};

struct families {
    uv_loop_t loop;
    uv_timer_t timer;
    struct kezek_uv *watcher;
    struct kezek_uv *askers[CONNECTIONS_MAX];
    unsigned asker_count;
    unsigned next_asker;

    uint64_t seed;
    unsigned morning;
    uint64_t entries; /* of the ledger, to be seen before anybody acts */
    FILE *answers;

    struct town town;
    struct agenda agenda;

    bool acting;
    uint32_t under_way;
    uint64_t asking, claimed, enrolled, refused, unknown;
    uint32_t latency[LATENCY_SLOTS];
};

/* A number that belongs to (seed, application, purpose), whatever the order of events. */
static uint64_t draw(const struct families *families, uint64_t application, uint64_t purpose)
{
    uint64_t key[3] = {families->seed, application, purpose};
    return kz_checksum(key, sizeof key);
}

static uint64_t now_ms(const struct families *families)
{
    return uv_now(&families->loop);
}

static void plan(struct families *families, enum task_kind kind, uint64_t application,
                 uint64_t delay_ms, uint8_t tries)
{
    struct task task = {.due_ms = now_ms(families) + delay_ms,
                        .application = application,
                        .kind = (uint8_t)kind,
                        .tries_left = tries};
    if (!agenda_add(&families->agenda, task)) abort();
}

/* ---- Asking ---- */

static void write_answer(struct families *families, const struct kezek_outcome *outcome)
{
    if (outcome->index == 0) return;
    for (unsigned i = 0; i < sizeof outcome->request; i++) {
        (void)fprintf(families->answers, "%s%02x", i == 0 ? "{\"request\":\"" : "",
                      outcome->request[i]);
    }
    (void)fprintf(families->answers, "\",\"index\":%" PRIu64 ",\"result\":\"%s\"}\n",
                  outcome->index, outcome->result);
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct errand *errand = data;
    struct families *families = errand->families;
    uint64_t took = now_ms(families) - errand->begun_ms;

    families->under_way--;
    families->latency[took < LATENCY_SLOTS - 1 ? took : LATENCY_SLOTS - 1]++;
    write_answer(families, outcome);
    if (outcome->code == KEZEK_OK) {
        families->claimed += errand->task.kind == TASK_CLAIM;
        families->enrolled += errand->task.kind == TASK_ENROL;
        bool enrols = draw(families, errand->task.application, 2) % 2 == 0;
        if (errand->task.kind == TASK_CLAIM && enrols)
            plan(families, TASK_ENROL, errand->task.application, 300, 1);
    } else if (outcome->code == KEZEK_REFUSED) {
        families->refused++;
        bool elsewhere = strcmp(outcome->result, "no_place") == 0 ||
                         strcmp(outcome->result, "no_access") == 0; /* wishes come first */
        if (elsewhere && errand->task.tries_left > 1) {
            plan(families, TASK_CLAIM, errand->task.application, 20,
                 (uint8_t)(errand->task.tries_left - 1));
        }
    } else if (outcome->code != KEZEK_CLOSED) {
        families->unknown++;
        (void)fprintf(stderr, "families: no answer: %s\n", outcome->text);
    }
    free(errand);
}

static void send_command(struct families *families, const struct task *task,
                         struct kezek_command *command)
{
    struct kezek_uv *asker = families->askers[families->next_asker++ % families->asker_count];
    struct kezek_error error;
    struct errand *errand = malloc(sizeof *errand);

    if (errand == NULL) abort();
    *errand = (struct errand){families, *task, now_ms(families)};
    families->under_way++;
    if (kezek_client_submit(kezek_uv_client(asker), command, on_outcome, errand, &error) !=
        KEZEK_OK) {
        (void)fprintf(stderr, "families: %s\n", error.text);
        abort();
    }
}

static void do_task(struct families *families, const struct task *task)
{
    struct child *child = town_child(&families->town, task->application);
    uint32_t kindergarten = 0;

    if (task->kind == TASK_CLAIM) {
        if (child == NULL || child->stage == CHILD_HAS_PLACE) return;
        uint64_t wish = draw(families, task->application, 100 + task->tries_left);
        kindergarten = town_choose(&families->town, child->queue, wish);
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

/* ---- Seeing ---- */

/* Returns: the morning on which a family that was called claims its place; 0 for never. */
static unsigned morning_of(const struct families *families, uint64_t application)
{
    uint64_t percent = draw(families, application, 1) % 100;
    return percent < 70 ? 1 : percent < 90 ? 2 : 0;
}

static void plan_morning(struct families *families)
{
    struct town *town = &families->town;
    uint32_t racers[TOWN_QUEUES];

    for (unsigned queue = 0; queue < TOWN_QUEUES; queue++)
        racers[queue] = families->morning == OPEN_MORNING ? 3 * town->free_in_queue[queue] : 0;
    for (uint64_t number = 1; number < town->child_capacity; number++) {
        const struct child *child = town_child(town, number);
        if (child == NULL) continue;
        bool called =
            child->stage == CHILD_CALLED && morning_of(families, number) == families->morning;
        bool races = child->stage == CHILD_WAITS && racers[child->queue] > 0;
        if (!called && !races) continue;
        racers[child->queue] -= races;
        families->asking++;
        plan(families, TASK_CLAIM, number, draw(families, number, 3) % CLAIMS_MS,
             called ? CALLED_TRIES : RACE_TRIES);
    }
}

static void on_entry(struct families *families, const struct kezek_entry *entry)
{
    struct kz_entry decoded;

    if (strcmp(entry->result, "ok") == 0) {
        if (kz_record_decode(entry->record, entry->size, &decoded) != KZ_OK) abort();
        if (!town_learn(&families->town, entry->index, &decoded)) abort();
    }
    if (entry->index == families->entries) {
        families->acting = true;
        plan_morning(families);
    }
}

static void on_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    struct families *families = data;
    for (uint32_t i = 0; i < count; i++)
        on_entry(families, &entries[i]);
}

/* ---- Running ---- */

static void close_all(struct families *families)
{
    (void)uv_timer_stop(&families->timer);
    uv_close((uv_handle_t *)&families->timer, NULL);
    kezek_uv_close(families->watcher, NULL, NULL);
    for (unsigned i = 0; i < families->asker_count; i++)
        kezek_uv_close(families->askers[i], NULL, NULL);
}

static void on_tick(uv_timer_t *timer)
{
    struct families *families = timer->data;
    struct task task;

    while (agenda_take(&families->agenda, now_ms(families), &task))
        do_task(families, &task);
    bool idle = families->agenda.count == 0 && families->under_way == 0;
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
                 families->asking, families->claimed, families->enrolled, families->refused,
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
    for (unsigned i = 0; opened && i < families->asker_count; i++) {
        families->askers[i] = kezek_uv_open(&families->loop, &options, &error);
        opened = families->askers[i] != NULL;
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
    families->asker_count = (unsigned)strtoul(argv[2], NULL, 10);
    families->seed = strtoull(argv[3], NULL, 10);
    families->morning = (unsigned)strtoul(argv[4], NULL, 10);
    families->entries = strtoull(argv[5], NULL, 10);
    if (families->asker_count == 0 || families->asker_count > CONNECTIONS_MAX ||
        families->morning == 0 || families->morning > OPEN_MORNING || families->entries == 0) {
        free(families);
        return usage();
    }
    families->answers = fopen(argv[6], "w");
    if (families->answers == NULL) {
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
    bool is_written = ferror(families->answers) == 0;
    is_written = fclose(families->answers) == 0 && is_written;
    if (!is_written) (void)fprintf(stderr, "kezek-families: cannot write %s\n", argv[6]);
    if (fflush(stdout) != 0 || ferror(stdout) != 0) {
        (void)fputs("kezek-families: cannot write to standard output\n", stderr);
        is_written = false;
    }
    (void)uv_loop_close(&families->loop);
    bool complete = families->unknown == 0 && is_written;
    town_finish(&families->town);
    agenda_finish(&families->agenda);
    free(families);
    return complete ? 0 : 1;
}
