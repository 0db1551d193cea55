/* SPDX-License-Identifier: Apache-2.0 */
/* The queue and the rate limits of checks in the population register.
 *
 * Checks start in the order of their arrival, and all have the same timeout. The running checks
 * therefore end before the deadline of any waiting one, which needs no timer of its own. */
#include "client/services/gateway/api/services/population_register.h"

#include "client/common/process/logger.h"
#include "client/services/pseudonyms/iin.h"
#include "client/services/shared/ipc/program_runner.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <sys/queue.h>
#include <sysexits.h>

#define RUNNING_MAX  16
#define SUBJECTS_MAX 3

struct population_check {
    STAILQ_ENTRY(population_check) link;
    struct kz_population *population;
    struct kz_population_question question;
    uint64_t deadline_ms;
    uint64_t reserved_ms;
    kz_population_callback callback;
    void *data;
};

struct kz_population {
    uv_loop_t *loop;
    struct kz_rate_limit *limits;
    struct kz_runner *runner;
    uint64_t timeout_ms;
    bool needs_parent;
    unsigned running_count;
    STAILQ_HEAD(population_queue, population_check) waiting;
    struct kz_population_metrics metrics;
};

struct kz_population *kz_population_create(uv_loop_t *loop, struct kz_rate_limit *limits,
                                           const struct kz_gateway_options *options)
{
    if (options->population_program[0] == '\0') return NULL;
    struct kz_population *population = kz_allocator_system.allocate(NULL, sizeof *population);

    *population = (struct kz_population){
        .loop = loop,
        .limits = limits,
        /* The program's error messages may contain identity numbers, so they are not logged. */
        .runner = kz_runner_create(loop, options->population_program, false),
        .timeout_ms = options->population_timeout_ms,
        .needs_parent = options->population_parent,
        .metrics = {.is_up = true},
    };
    STAILQ_INIT(&population->waiting);
    kz_rate_limit_set_max(limits, KZ_LIMIT_REFUSALS_OF_SENDER,
                          (uint32_t)options->population_refusals_an_hour);
    return population;
}

void kz_population_stop(struct kz_population *population)
{
    if (population != NULL) kz_runner_stop(population->runner);
}

void kz_population_destroy(struct kz_population *population)
{
    if (population == NULL) return;
    KZ_ASSERT(population->running_count == 0 && STAILQ_EMPTY(&population->waiting));
    kz_runner_destroy(population->runner);
    free(population);
}

bool kz_population_needs_parent(const struct kz_population *population)
{
    return population->needs_parent;
}

const struct kz_population_metrics *kz_population_metrics(const struct kz_population *population)
{
    return &population->metrics;
}

/* ---- Rate limits ---- */

struct limit_subject {
    enum kz_limit limit;
    const void *bytes;
    size_t size;
};

/* Writes the subjects whose limits apply to CHECK, and returns their number. */
static unsigned list_subjects(const struct population_check *check,
                              struct limit_subject out[static SUBJECTS_MAX])
{
    const struct kz_population_question *question = &check->question;

    out[0] = (struct limit_subject){KZ_LIMIT_REFUSALS_OF_SENDER, question->sender,
                                    question->sender_size};
    out[1] = (struct limit_subject){KZ_LIMIT_REFUSALS_OF_CHILD, question->iin, KZ_IIN_DIGITS};
    out[2] =
        (struct limit_subject){KZ_LIMIT_REFUSALS_OF_PARENT, question->parent_iin, KZ_IIN_DIGITS};
    return check->population->needs_parent ? 3 : 2;
}

/* Refunds the first COUNT_MAX subjects of CHECK. */
static void refund(const struct population_check *check, unsigned count_max)
{
    struct limit_subject subjects[SUBJECTS_MAX];
    unsigned count = list_subjects(check, subjects);

    for (unsigned i = 0; i < count && i < count_max; i++)
        kz_rate_limit_refund(check->population->limits, subjects[i].limit, subjects[i].bytes,
                             subjects[i].size, check->reserved_ms);
}

/* Counts CHECK for all its subjects. If one has reached its limit, counts none and returns false.
 */
static bool reserve(struct population_check *check)
{
    struct limit_subject subjects[SUBJECTS_MAX];
    unsigned count = list_subjects(check, subjects);

    check->reserved_ms = uv_now(check->population->loop);
    for (unsigned i = 0; i < count; i++) {
        if (kz_rate_limit_take(check->population->limits, subjects[i].limit, subjects[i].bytes,
                               subjects[i].size, 1, check->reserved_ms) == 0)
            continue;
        refund(check, i);
        return false;
    }
    return true;
}

/* ---- Checks ---- */

static void finish(struct population_check *check, enum kz_population_result result)
{
    check->population->metrics.results[result]++;
    check->callback(check->data, result);
    free(check);
}

static void note_availability(struct kz_population *population, bool is_up, const char *reason)
{
    if (is_up == population->metrics.is_up) return;
    population->metrics.is_up = is_up;
    if (is_up) {
        kz_logger_write(KZ_LEVEL_INFO, "population_register_up");
    } else {
        kz_logger_write(KZ_LEVEL_WARNING, "population_register_down reason=%s", reason);
    }
}

static void start_waiting(struct kz_population *population);

static void on_program_ended(void *data, const struct kz_run_result *run)
{
    struct population_check *check = data;
    struct kz_population *population = check->population;
    enum kz_population_result result = KZ_POPULATION_FAILED;

    if (run->exit_code == 0) result = KZ_POPULATION_CONFIRMED;
    if (run->exit_code == EX_DATAERR) result = KZ_POPULATION_REFUSED;
    KZ_ASSERT(population->running_count > 0);
    population->running_count--;
    if (result != KZ_POPULATION_REFUSED) refund(check, SUBJECTS_MAX);
    note_availability(population, result != KZ_POPULATION_FAILED, run->reason);
    finish(check, result);
    start_waiting(population);
}

static void run_program(struct population_check *check)
{
    struct kz_population *population = check->population;
    const struct kz_population_question *question = &check->question;
    json_t *input =
        json_pack("{ss si ss*}", "iin", question->iin, "birth_year", (int)question->birth_year,
                  "parent_iin", population->needs_parent ? question->parent_iin : NULL);

    population->running_count++;
    kz_runner_run(population->runner, input, check->deadline_ms - uv_now(population->loop),
                  on_program_ended, check);
    json_decref(input);
}

static void start_waiting(struct kz_population *population)
{
    while (population->running_count < RUNNING_MAX && !STAILQ_EMPTY(&population->waiting)) {
        struct population_check *check = STAILQ_FIRST(&population->waiting);

        STAILQ_REMOVE_HEAD(&population->waiting, link);
        if (!reserve(check)) {
            finish(check, KZ_POPULATION_LIMITED);
        } else if (uv_now(population->loop) + population->timeout_ms / 4 >= check->deadline_ms) {
            /* With so little time left, the program would only keep a later check waiting. */
            refund(check, SUBJECTS_MAX);
            finish(check, KZ_POPULATION_OVERLOADED);
        } else {
            run_program(check);
        }
    }
}

void kz_population_check(struct kz_population *population,
                         const struct kz_population_question *question,
                         kz_population_callback callback, void *data)
{
    struct population_check *check = kz_allocator_system.allocate(NULL, sizeof *check);

    *check = (struct population_check){
        .population = population,
        .question = *question,
        .deadline_ms = uv_now(population->loop) + population->timeout_ms,
        .callback = callback,
        .data = data,
    };
    KZ_ASSERT(!population->needs_parent || question->parent_iin != NULL);
    STAILQ_INSERT_TAIL(&population->waiting, check, link);
    start_waiting(population);
}
