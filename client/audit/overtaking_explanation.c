/* SPDX-License-Identifier: Apache-2.0 */
/* The explanation of why one application is ahead of another. It merges the position histories of
 * both applications to find the entry at which their order changed. */
#include "client/audit/overtaking_explanation.h"

#include "client/audit/audit.h"
#include "client/audit/replay.h"
#include "client/replay/history/application_history.h"
#include "client/replay/report/action_text.h"
#include "client/replay/report/entry_summary.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TEXT_SIZE   256
#define NUMBER_SIZE 24

/* An application's new position in its queue, which applies from ledger entry `index` on. */
struct position_change {
    uint32_t index;
    uint32_t position; /* The position, or 0 if the application is not waiting. */
    uint32_t territory;
    uint16_t birth_year;
    uint8_t kind;
};

/* All the positions that an application has had, in order. */
struct position_history {
    uint64_t application;
    struct position_change *list;
    size_t count;
    bool failed; /* True if an allocation failed. */
};

static void on_move(void *context, const struct kz_step *step, const struct kz_move *move)
{
    struct position_history *position_history = context;
    if ((position_history->count & (position_history->count - 1)) ==
        0) { /* The list is full when its length is 0 or a power of two. */
        size_t capacity = position_history->count == 0 ? 1 : 2 * position_history->count;
        struct position_change *list = realloc(position_history->list, capacity * sizeof *list);
        position_history->failed |= list == NULL;
        if (list == NULL) return;
        position_history->list = list;
    }
    position_history->list[position_history->count++] = (struct position_change){
        step->index, move->after, step->territory, step->birth_year, step->kind};
}

/* An entry that changed the order of the two applications, with their positions before and after
 * it. */
struct crossing {
    uint32_t index; /* The entry's index, or 0 if there is no such entry. */
    uint32_t before[2];
    uint32_t after[2];
};

/* Advances *CURSOR past all the position changes up to and including entry INDEX. */
static void advance_past(const struct position_history *position_history, uint32_t index,
                         size_t *cursor)
{
    while (*cursor < position_history->count && position_history->list[*cursor].index <= index)
        ++*cursor;
}

static struct position_change current(const struct position_history *position_history,
                                      size_t cursor)
{
    const struct position_change none = {0};
    return cursor == 0 ? none : position_history->list[cursor - 1];
}

/* Finds the last entry at which the application of HISTORIES[1] overtook the application of
 * HISTORIES[0]. OUT_SHARED_QUEUE is set to true if the two ever waited in the same queue at the
 * same time. */
static struct crossing find_crossing(const struct position_history histories[static 2],
                                     bool *out_shared_queue)
{
    size_t cursors[2] = {0, 0};
    struct crossing found = {0};
    bool is_ahead = false;
    *out_shared_queue = false;
    for (;;) {
        uint32_t index = UINT32_MAX;
        struct position_change before[2];
        struct position_change after[2];
        for (int i = 0; i < 2; i++)
            if (cursors[i] < histories[i].count && histories[i].list[cursors[i]].index < index)
                index = histories[i].list[cursors[i]].index;
        if (index == UINT32_MAX) return found;
        for (int i = 0; i < 2; i++) {
            before[i] = current(&histories[i], cursors[i]);
            advance_past(&histories[i], index, &cursors[i]);
            after[i] = current(&histories[i], cursors[i]);
        }
        bool is_one_queue = after[0].territory == after[1].territory &&
                            after[0].birth_year == after[1].birth_year &&
                            after[0].kind == after[1].kind;
        if (!is_one_queue || after[0].position == 0 || after[1].position == 0) continue;
        bool was_ahead = is_ahead;
        is_ahead = after[1].position < after[0].position;
        *out_shared_queue = true;
        if (is_ahead && !was_ahead)
            found = (struct crossing){index,
                                      {before[0].position, before[1].position},
                                      {after[0].position, after[1].position}};
    }
}

/* ---- Printing the explanation ---- */

struct printer {
    const struct kz_catalogue *catalogue;
    struct kz_actions actions;
    uint32_t index;
};

static enum kz_status print_step(void *context, const struct kz_replay_step *step,
                                 struct kz_error *error)
{
    struct printer *printer = context;
    struct kz_action action;
    if (!kz_actions_read(&printer->actions, step->machine, step->entry, step->result, step->writer,
                         &action))
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for the entry");
    if (step->index == printer->index)
        kz_action_text_line(printer->catalogue, step->machine, &action, stdout);
    return KZ_OK;
}

static void write_position(uint32_t position, char out[static NUMBER_SIZE])
{
    (void)snprintf(out, NUMBER_SIZE, "%" PRIu32, position);
    if (position == 0) (void)snprintf(out, NUMBER_SIZE, "–");
}

static void print_message(const struct kz_catalogue *catalogue, const char *name,
                          const struct kz_placeholder *placeholders, size_t count)
{
    char text[TEXT_SIZE];
    kz_catalogue_format(catalogue, "explained", name, placeholders, count, text, sizeof text);
    (void)puts(text);
}

static void print_move(const struct kz_catalogue *catalogue, uint64_t application, uint32_t before,
                       uint32_t after)
{
    char number[NUMBER_SIZE];
    char from[NUMBER_SIZE];
    char to[NUMBER_SIZE];
    (void)snprintf(number, sizeof number, "%" PRIu64, application);
    write_position(before, from);
    write_position(after, to);
    const struct kz_placeholder placeholders[] = {{"n", number}, {"before", from}, {"after", to}};
    print_message(catalogue, "moved", placeholders, 3);
}

static int print_crossing(struct kz_log *log, const struct position_history histories[static 2],
                          const struct kz_catalogue *catalogue)
{
    char first[NUMBER_SIZE];
    char second[NUMBER_SIZE];
    bool shared_queue = false;
    struct kz_error error = {.text = ""};
    struct kz_machine *machine = NULL;
    struct crossing crossing = find_crossing(histories, &shared_queue);
    (void)snprintf(first, sizeof first, "%" PRIu64, histories[0].application);
    (void)snprintf(second, sizeof second, "%" PRIu64, histories[1].application);
    const struct kz_placeholder placeholders[] = {{"y", first}, {"x", second}};
    print_message(catalogue,
                  crossing.index != 0 ? "passed"
                  : shared_queue      ? "behind"
                                      : "apart",
                  placeholders, 2);
    if (crossing.index == 0) return KZ_EXIT_OK;

    struct printer printer = {.catalogue = catalogue, .index = crossing.index};
    const struct kz_replay replay = {.log = log,
                                     .to = crossing.index,
                                     .verb = "read",
                                     .on_step = print_step,
                                     .context = &printer};
    enum kz_status status = kz_replay_run(&replay, &machine, &error);
    kz_machine_destroy(machine);
    kz_actions_finish(&printer.actions);
    if (status != KZ_OK) return kz_report_error(&error);
    print_move(catalogue, histories[1].application, crossing.before[1], crossing.after[1]);
    print_move(catalogue, histories[0].application, crossing.before[0], crossing.after[0]);
    return KZ_EXIT_OK;
}

/* Prints the last entry at which the application of HISTORIES[1] overtook the application of
 * HISTORIES[0]. If a later entry restored the original order, prints that entry too. */
static int print_both_directions(struct kz_log *log,
                                 const struct position_history histories[static 2],
                                 const struct kz_catalogue *catalogue)
{
    bool shared_queue = false;
    const struct position_history swapped[2] = {histories[1], histories[0]};
    uint32_t index = find_crossing(histories, &shared_queue).index;
    int exit_code = print_crossing(log, histories, catalogue);
    if (exit_code != KZ_EXIT_OK || index == 0 ||
        find_crossing(swapped, &shared_queue).index < index)
        return exit_code;
    return print_crossing(log, swapped, catalogue);
}

int kz_overtaking_explain(struct kz_log *log, const struct kz_change_index *changes,
                          uint64_t application, uint64_t passing, uint64_t to,
                          const struct kz_catalogue *catalogue)
{
    int exit_code = KZ_EXIT_OK;
    struct position_history histories[2] = {{.application = application}, {.application = passing}};
    for (int i = 0; i < 2 && exit_code == KZ_EXIT_OK; i++) {
        bool is_found = kz_application_history_read(changes, histories[i].application, to, on_move,
                                                    &histories[i]);
        if (is_found && !histories[i].failed) continue;
        if (histories[i].failed)
            kz_report("not enough memory for the explanation");
        else
            kz_report("application %" PRIu64 " does not exist, or was refused",
                      histories[i].application);
        exit_code = histories[i].failed ? KZ_EXIT_FAILED : KZ_EXIT_NOT_FOUND;
    }
    if (exit_code == KZ_EXIT_OK) exit_code = print_both_directions(log, histories, catalogue);
    free(histories[0].list);
    free(histories[1].list);
    return exit_code;
}
