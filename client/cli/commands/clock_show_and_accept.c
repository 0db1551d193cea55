/* SPDX-License-Identifier: Apache-2.0 */
/* The commands `clock show`, which compares the nodes' clocks, and `clock accept`, with which an
 * operator confirms the time after a step of the clocks or a long period without entries. */
#include "client/cli/commands/member_common.h"

#include <stdio.h>

#define SKEW_MAX_MS  5000
#define SPAN_SIZE    32
#define PROBLEM_SIZE 2048

/* Returns what the member's clock shows, including an unconfirmed step, or 0 if it is unknown. */
static int64_t wall_clock(const struct kezek_member *member)
{
    return (int64_t)((uint64_t)member->clock_ms + member->clock_held_ms);
}

/* Returns a node's time and synchronization status as readable text. */
static json_t *clock_text(const struct cli *cli, const struct kezek_member *member)
{
    if (member->clock_ms == 0) return json_string("not connected");
    json_t *time = kz_cli_time(cli, wall_clock(member), 0);
    json_t *text = json_sprintf("%s, %s", json_is_string(time) ? json_string_value(time) : "?",
                                member->synchronized ? "synchronized" : "not synchronized");
    json_decref(time);
    return text;
}

static json_t *clock_object(const struct kezek_member *member)
{
    json_t *object = json_object();
    kz_cli_add(object, "id", json_integer((json_int_t)member->id));
    kz_cli_add(object, "clock",
               member->clock_ms == 0 ? json_null() : json_integer(wall_clock(member)));
    kz_cli_add(object, "synchronized", json_boolean(member->synchronized));
    if (member->clock_held_ms > 0)
        kz_cli_add(object, "unconfirmed_ms", json_integer((json_int_t)member->clock_held_ms));
    return object;
}

/* Formats the duration MS, rounded to a single unit. Returns OUT. */
static const char *format_duration(int64_t ms, char out[static SPAN_SIZE])
{
    static const struct {
        int64_t ms;
        const char *name;
    } units[] = {{86400000, "days"}, {3600000, "h"}, {60000, "min"}, {1000, "s"}};
    unsigned i = 0;

    while (i < 3 && ms < 2 * units[i].ms)
        i++;
    int64_t count = (ms + units[i].ms / 2) / units[i].ms;
    (void)snprintf(out, SPAN_SIZE, "%lld %s", (long long)count, units[i].name);
    return out;
}

/* Returns the median of the known node clocks, or 0 if none is known. */
static int64_t median_clock(const struct kezek_members *members)
{
    int64_t sorted[MEMBERS_MAX];
    unsigned known = 0;

    for (uint32_t i = 0; i < members->count && known < MEMBERS_MAX; i++) {
        int64_t clock_ms = wall_clock(&members->members[i]);
        unsigned at = known;
        if (clock_ms == 0) continue; /* The node is not connected. */
        for (known++; at > 0 && sorted[at - 1] > clock_ms; at--)
            sorted[at] = sorted[at - 1];
        sorted[at] = clock_ms;
    }
    return known == 0 ? 0 : sorted[known / 2];
}

/* Writes a message about the nodes whose clocks differ from the median by more than SKEW_MAX_MS.
 * One such node blocks writes only if it becomes the leader. The message does not say which clocks
 * are wrong, because the majority may be the ones in error. */
static void describe_skewed_clocks(const struct kezek_members *members, int64_t median_ms,
                                   FILE *out)
{
    bool is_first = true;

    for (uint32_t i = 0; i < members->count; i++) {
        const struct kezek_member *member = &members->members[i];
        int64_t ahead_ms = wall_clock(member) - median_ms;
        int64_t skew_ms = ahead_ms < 0 ? -ahead_ms : ahead_ms;
        char span[SPAN_SIZE];
        if (member->clock_ms == 0 || skew_ms <= SKEW_MAX_MS) continue;
        fprintf(out, "%snode %llu's clock is %s %s the majority", is_first ? "" : ", ",
                (unsigned long long)member->id, format_duration(skew_ms, span),
                ahead_ms > 0 ? "ahead of" : "behind");
        is_first = false;
    }
    if (!is_first) fputs("; check which clocks are correct, and fix the others", out);
}

/* Describes the problem that the last entry's timestamp is AHEAD_MS ahead of the nodes' clocks.
 * Timestamps in the ledger never decrease, so all new entries get that same timestamp until the
 * clocks catch up. */
static void describe_ledger_ahead(int64_t ahead_ms, FILE *out)
{
    char span[SPAN_SIZE];

    if (ahead_ms <= SKEW_MAX_MS) return;
    if (ftell(out) > 0) fputs("; ", out);
    format_duration(ahead_ms, span);
    fprintf(out,
            "the last entry is %s ahead of the clocks. If the clocks are correct, wait %s; until "
            "then, every new entry gets the same time, and no evening or morning becomes due",
            span, span);
}

/* Describes a step that the responding node holds back. */
static void describe_unconfirmed_step(const struct kezek_members *members, FILE *out)
{
    char span[SPAN_SIZE];

    for (uint32_t i = 0; i < members->count; i++) {
        const struct kezek_member *member = &members->members[i];
        if (member->id != members->node || member->clock_held_ms == 0) continue;
        fprintf(out,
                "%sa forward step of %s, or the time after a boot, is not confirmed yet. That "
                "takes up to 5 minutes. Correct the clocks if they are wrong; otherwise wait, or "
                "run `kezek clock accept`",
                ftell(out) > 0 ? "; " : "", format_duration((int64_t)member->clock_held_ms, span));
    }
}

/* Returns a description of any problem with the clocks or with the ledger's time, or JSON null if
 * there is none. */
static json_t *describe_problem(const struct kezek_answer *answer)
{
    const struct kezek_members *members = answer->members;
    int64_t median_ms = median_clock(members);
    char text[PROBLEM_SIZE] = "";
    FILE *out = fmemopen(text, sizeof text, "w");

    if (out == NULL) return json_null();
    if (members->clock_trouble != NULL)
        fputs(members->clock_trouble, out);
    else if (median_ms != 0)
        describe_skewed_clocks(members, median_ms, out);
    describe_unconfirmed_step(members, out);
    if (median_ms != 0) describe_ledger_ahead(answer->time - median_ms, out);
    fclose(out);
    return text[0] == '\0' ? json_null() : json_string(text);
}

/* Returns the output of `clock show` as one JSON object. */
static json_t *row_of(const struct cli *cli, const struct kezek_answer *answer)
{
    const struct kezek_members *members = answer->members;
    json_t *row = json_object();
    json_t *nodes = json_array();
    kz_cli_add(row, "last_entry", kz_cli_time(cli, answer->time, 0));
    for (uint32_t i = 0; i < members->count; i++) {
        const struct kezek_member *member = &members->members[i];
        char name[32];
        (void)snprintf(name, sizeof name, "node %llu", (unsigned long long)member->id);
        if (kz_cli_is_json(cli))
            (void)json_array_append_new(nodes, clock_object(member));
        else
            kz_cli_add(row, name, clock_text(cli, member));
    }
    if (kz_cli_is_json(cli)) kz_cli_add(row, "members", json_incref(nodes));
    json_decref(nodes);
    kz_cli_add(row, "trouble", describe_problem(answer));
    return row;
}

/* Queries the local state of whichever node responds, so that the command works even when there is
 * no leader. */
int kz_cli_clock_show(const struct cli *cli, const struct subcommand *self)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_MEMBERS,
                                            .freshness = KEZEK_LOCAL};
    (void)self;
    struct kezek_connection *connection = kz_cli_connect(cli, true, MEMBER_TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;

    const struct kezek_answer *answer = kezek_ask(connection, &question);
    int code = answer->code == KEZEK_OK ? kz_cli_print_one(cli, row_of(cli, answer))
                                        : kz_cli_fail_answer(answer);
    kezek_disconnect(connection);
    return code;
}

int kz_cli_clock_accept(const struct cli *cli, const struct subcommand *self)
{
    struct kezek_change change = {sizeof change, .what = KEZEK_CLOCK_ACCEPT};
    struct kezek_changed changed;
    (void)self;
    struct kezek_connection *connection = kz_cli_connect(cli, false, MEMBER_TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;
    int code = kz_member_change(connection, &change, &changed);
    kezek_disconnect(connection);
    if (code != EXIT_OK) return code;
    if (changed.index == 0) {
        (void)kz_cli_fail(EXIT_OK, "the clocks need no confirmation");
        if (cli->format == FORMAT_TABLE) return EXIT_OK;
    }

    json_t *row = json_object();
    kz_cli_add(row, "accepted", json_true());
    kz_cli_add(row, "index", kz_cli_number_or_null(changed.index));
    return kz_cli_print_one(cli, row);
}
