/* SPDX-License-Identifier: Apache-2.0 */
/* Prints one paragraph for each entry at which an application passed. */
#include "client/replay/report/passing/passing_text.h"

#include "client/replay/report/action_text.h"
#include "client/replay/report/passing/passing_reasons.h"

#include <inttypes.h>

#define TEXT_SIZE   512
#define NUMBER_SIZE 24

struct passing_printer {
    const struct kz_catalogue *catalogue;
    const struct kz_machine *machine;
    const struct kz_pair_history *history;
    FILE *out;
    int winner; /* The index in the pair of the application that sentences call {x}. */
    uint32_t paragraph_count;
};

static void write_number(uint64_t number, char out[static NUMBER_SIZE])
{
    (void)snprintf(out, NUMBER_SIZE, "%" PRIu64, number);
    if (number == 0) (void)snprintf(out, NUMBER_SIZE, "–");
}

static void print_sentence(const struct passing_printer *printer, const char *group,
                           const char *name)
{
    char winner[NUMBER_SIZE];
    char loser[NUMBER_SIZE];
    char text[TEXT_SIZE];
    write_number(printer->history->applications[printer->winner], winner);
    write_number(printer->history->applications[1 - printer->winner], loser);
    const struct kz_placeholder placeholders[] = {{"x", winner}, {"y", loser}};
    kz_catalogue_format(printer->catalogue, group, name, placeholders, 2, text, sizeof text);
    (void)fprintf(printer->out, "%s\n", text);
}

static void print_move(const struct passing_printer *printer, const struct kz_pair_event *event,
                       int side)
{
    char number[NUMBER_SIZE];
    char from[NUMBER_SIZE];
    char to[NUMBER_SIZE];
    char text[TEXT_SIZE];
    write_number(event->after[side].number, number);
    write_number(event->before[side].position, from);
    write_number(event->after[side].position, to);
    const struct kz_placeholder placeholders[] = {{"n", number}, {"before", from}, {"after", to}};
    kz_catalogue_format(printer->catalogue, "explained", "moved", placeholders, 3, text,
                        sizeof text);
    (void)fprintf(printer->out, "%s\n", text);
}

/* Prints which deadlines of the two applications expired at the `morning` entry of EVENT. */
static void print_expiries(const struct passing_printer *printer, const struct kz_pair_event *event)
{
    struct passing_printer subject = *printer;
    for (int side = 0; side < 2; side++) {
        uint8_t state = event->before[side].state;
        if (state == event->after[side].state) continue;
        const char *key = "pause_ended";
        if (state == KZ_CALLED) key = "call_expired";
        if (state == KZ_REFERRED) key = "referral_expired";
        subject.winner = side;
        print_sentence(&subject, "passing", key);
    }
}

/* Prints the entry of EVENT, and the entry that had just replaced its family code, if any. */
static void print_entry(const struct passing_printer *printer, const struct kz_pair_event *event)
{
    const struct kz_pair_event *events = printer->history->events;
    kz_action_text_line(printer->catalogue, printer->machine, &event->action, printer->out);
    if (event->action.type == KZ_MORNING) print_expiries(printer, event);
    for (size_t i = (size_t)(event - events); i-- > 0;) {
        const struct kz_action *earlier = &events[i].action;
        if (!kz_action_follows_new_code(&event->action, earlier)) continue;
        print_sentence(printer, "passing", "new_code");
        kz_action_text_line(printer->catalogue, printer->machine, earlier, printer->out);
        return;
    }
}

static void print_paragraph(struct passing_printer *printer, const char *headline,
                            const struct kz_pair_event *event, struct kz_passing_reasons reasons)
{
    if (printer->paragraph_count++ > 0) (void)fputc('\n', printer->out);
    print_sentence(printer, "explained", headline);
    print_entry(printer, event);
    for (int i = 0; i < 2; i++) {
        int side = i == 0 ? printer->winner : 1 - printer->winner;
        if (event->before[side].position != 0 || event->after[side].position != 0)
            print_move(printer, event, side);
    }
    for (uint32_t i = 0; i < reasons.count; i++) {
        const struct kz_passing_reason *reason = &reasons.list[i];
        print_sentence(printer, "passing", reason->key);
        for (uint32_t k = 0; k < reason->cause_count; k++)
            if (reason->causes[k] != event) print_entry(printer, reason->causes[k]);
    }
}

void kz_passing_text_print(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                           const struct kz_pair_history *history, uint64_t from, FILE *out)
{
    static const char *const headlines[] = {[KZ_LEAD_CALLED] = "called_first",
                                            [KZ_LEAD_PLACED] = "placed_first",
                                            [KZ_LEAD_KEPT] = "kept",
                                            [KZ_LEAD_SWAPPED] = "swapped"};
    struct passing_printer printer = {catalogue, machine, history, out, KZ_PAIR_PASSING, 0};
    uint64_t passed_at = history->came_ahead_at[KZ_PAIR_PASSING];
    uint64_t returned_at = history->returned_at > passed_at ? history->returned_at : 0;
    /* That the passed application joined behind the other matters only if nothing else happened. */
    if (returned_at != 0 && passed_at == history->applications[KZ_PAIR_PASSED])
        passed_at = returned_at;
    for (uint32_t i = 0; i < history->count; i++) {
        const struct kz_pair_event *event = &history->events[i];
        uint64_t index = event->action.index;
        if (index < from) continue;
        bool is_undoing =
            passed_at != 0 && index > passed_at && index == history->came_ahead_at[KZ_PAIR_PASSED];
        printer.winner = is_undoing ? KZ_PAIR_PASSED : KZ_PAIR_PASSING;
        if (index == passed_at || index == returned_at || is_undoing)
            print_paragraph(&printer, "passed", event,
                            kz_passing_reasons_of_order(history, event, printer.winner));
        else if (event->lead != KZ_LEAD_UNCHANGED)
            print_paragraph(&printer, headlines[event->lead], event,
                            kz_passing_reasons_of_lead(history, event));
    }
    if (printer.paragraph_count > 0) return;
    if (from > 1)
        print_sentence(&printer, "explained", "not_in_range");
    else
        print_sentence(&printer, "explained", history->has_competed ? "behind" : "apart");
}
