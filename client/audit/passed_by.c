/* SPDX-License-Identifier: Apache-2.0 */
#include "client/audit/passed_by.h"

#include "client/audit/audit.h"
#include "client/audit/replay.h"
#include "client/replay/history/application_history.h"
#include "client/replay/report/action_text.h"
#include "client/replay/report/actions.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TEXT_SIZE   256
#define NUMBER_SIZE 24

/* A position from an entry on. */
struct standing {
    uint32_t index;
    uint32_t position; /* 0: it does not wait */
    uint32_t territory;
    uint16_t birth_year;
    uint8_t kind;
};

/* All standings of an application, in order. */
struct course {
    uint64_t application;
    struct standing *list;
    size_t count;
    bool failed; /* without memory */
};

static void on_move(void *context, const struct kz_step *step, const struct kz_move *move)
{
    struct course *course = context;
    if ((course->count & (course->count - 1)) == 0) { /* room is up to each power of two */
        size_t capacity = course->count == 0 ? 1 : 2 * course->count;
        struct standing *list = realloc(course->list, capacity * sizeof *list);
        course->failed |= list == NULL;
        if (list == NULL) return;
        course->list = list;
    }
    course->list[course->count++] =
        (struct standing){step->index, move->after, step->territory, step->birth_year, step->kind};
}

/* Where both stood before and after an entry. */
struct crossing {
    uint32_t index; /* 0: none */
    uint32_t before[2];
    uint32_t after[2];
};

/* Moves *PLACE behind all standings of the entry INDEX. */
static void go_to(const struct course *course, uint32_t index, size_t *place)
{
    while (*place < course->count && course->list[*place].index <= index)
        ++*place;
}

static struct standing now(const struct course *course, size_t place)
{
    const struct standing none = {0};
    return place == 0 ? none : course->list[place - 1];
}

/* Finds the last entry with which the second of COURSES came before the first. OUT_MET: whether
 * both ever waited in one queue. */
static struct crossing find_crossing(const struct course courses[static 2], bool *out_met)
{
    size_t places[2] = {0, 0};
    struct crossing found = {0};
    bool is_ahead = false;
    *out_met = false;
    for (;;) {
        uint32_t index = UINT32_MAX;
        struct standing before[2];
        struct standing after[2];
        for (int i = 0; i < 2; i++)
            if (places[i] < courses[i].count && courses[i].list[places[i]].index < index)
                index = courses[i].list[places[i]].index;
        if (index == UINT32_MAX) return found;
        for (int i = 0; i < 2; i++) {
            before[i] = now(&courses[i], places[i]);
            go_to(&courses[i], index, &places[i]);
            after[i] = now(&courses[i], places[i]);
        }
        bool is_one_queue = after[0].territory == after[1].territory &&
                            after[0].birth_year == after[1].birth_year &&
                            after[0].kind == after[1].kind;
        if (!is_one_queue || after[0].position == 0 || after[1].position == 0) continue;
        bool was_ahead = is_ahead;
        is_ahead = after[1].position < after[0].position;
        *out_met = true;
        if (is_ahead && !was_ahead)
            found = (struct crossing){index,
                                      {before[0].position, before[1].position},
                                      {after[0].position, after[1].position}};
    }
}

/* ---- Telling ---- */

struct telling {
    const struct kz_catalogue *catalogue;
    struct kz_actions deeds;
    uint32_t index;
};

static enum kz_status tell_step(void *context, const struct kz_replay_step *step,
                                struct kz_error *error)
{
    struct telling *telling = context;
    struct kz_action deed;
    if (!kz_actions_read(&telling->deeds, step->machine, step->entry, step->result, step->writer,
                         &deed))
        return kz_error_set(error, KZ_NO_MEMORY, "no memory for the entry");
    if (step->index == telling->index)
        kz_describe_line(telling->catalogue, step->machine, &deed, stdout);
    return KZ_OK;
}

static void write_position(uint32_t position, char out[static NUMBER_SIZE])
{
    (void)snprintf(out, NUMBER_SIZE, "%" PRIu32, position);
    if (position == 0) (void)snprintf(out, NUMBER_SIZE, "–");
}

static void say(const struct kz_catalogue *catalogue, const char *name,
                const struct kz_filling *fillings, size_t count)
{
    char text[TEXT_SIZE];
    kz_catalogue_say(catalogue, "explained", name, fillings, count, text, sizeof text);
    (void)puts(text);
}

static void say_moved(const struct kz_catalogue *catalogue, uint64_t application, uint32_t before,
                      uint32_t after)
{
    char number[NUMBER_SIZE];
    char from[NUMBER_SIZE];
    char to[NUMBER_SIZE];
    (void)snprintf(number, sizeof number, "%" PRIu64, application);
    write_position(before, from);
    write_position(after, to);
    const struct kz_filling fillings[] = {{"n", number}, {"before", from}, {"after", to}};
    say(catalogue, "moved", fillings, 3);
}

static int tell(struct kz_log *log, const struct course courses[static 2],
                const struct kz_catalogue *catalogue)
{
    char first[NUMBER_SIZE];
    char second[NUMBER_SIZE];
    bool met = false;
    struct kz_error error = {.text = ""};
    struct kz_machine *machine = NULL;
    struct crossing crossing = find_crossing(courses, &met);
    (void)snprintf(first, sizeof first, "%" PRIu64, courses[0].application);
    (void)snprintf(second, sizeof second, "%" PRIu64, courses[1].application);
    const struct kz_filling fillings[] = {{"y", first}, {"x", second}};
    say(catalogue, crossing.index != 0 ? "passed" : met ? "behind" : "apart", fillings, 2);
    if (crossing.index == 0) return KZ_EXIT_OK;

    struct telling telling = {.catalogue = catalogue, .index = crossing.index};
    const struct kz_replay replay = {.log = log,
                                     .to = crossing.index,
                                     .verb = "read",
                                     .on_step = tell_step,
                                     .context = &telling};
    enum kz_status status = kz_replay_run(&replay, &machine, &error);
    kz_machine_destroy(machine);
    kz_actions_finish(&telling.deeds);
    if (status != KZ_OK) return kz_report_error(&error);
    say_moved(catalogue, courses[1].application, crossing.before[1], crossing.after[1]);
    say_moved(catalogue, courses[0].application, crossing.before[0], crossing.after[0]);
    return KZ_EXIT_OK;
}

/* Tells how the second of COURSES came before the first, and how that was undone, if it was. */
static int tell_both_ways(struct kz_log *log, const struct course courses[static 2],
                          const struct kz_catalogue *catalogue)
{
    bool met = false;
    const struct course swapped[2] = {courses[1], courses[0]};
    uint32_t index = find_crossing(courses, &met).index;
    int exit_code = tell(log, courses, catalogue);
    if (exit_code != KZ_EXIT_OK || index == 0 || find_crossing(swapped, &met).index < index)
        return exit_code;
    return tell(log, swapped, catalogue);
}

int kz_passed_by_explain(struct kz_log *log, const struct kz_change_index *trail,
                         uint64_t application, uint64_t passing, uint64_t to,
                         const struct kz_catalogue *catalogue)
{
    int exit_code = KZ_EXIT_OK;
    struct course courses[2] = {{.application = application}, {.application = passing}};
    for (int i = 0; i < 2 && exit_code == KZ_EXIT_OK; i++) {
        bool is_told =
            kz_application_history_read(trail, courses[i].application, to, on_move, &courses[i]);
        if (is_told && !courses[i].failed) continue;
        if (courses[i].failed)
            kz_report("no memory for the explanation");
        else
            kz_report("there is no application %" PRIu64 ", or it was refused",
                      courses[i].application);
        exit_code = courses[i].failed ? KZ_EXIT_FAILED : KZ_EXIT_NOT_FOUND;
    }
    if (exit_code == KZ_EXIT_OK) exit_code = tell_both_ways(log, courses, catalogue);
    free(courses[0].list);
    free(courses[1].list);
    return exit_code;
}
