/* SPDX-License-Identifier: Apache-2.0 */
/* Detailed explanations of refused commands, based on queries of the current state. The short name
 * of a refusal is often not enough. For example, `no_place` can mean that a kindergarten has no
 * free place, or that it has one that families cannot claim yet. */
#include "client/cli/cli.h"

#include "client/cli/attendance_refusals.h"
#include "client/common/protocol/messages.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"
#include "statemachine/record/record.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define END_DATE_DAYS_MAX 1100 /* R51 */

/* The state of a kindergarten's free places that match a child's birth year and kind of queue
 * (ordinary or special needs). */
struct offer {
    bool reported;
    bool is_in_bulletin;
    /* The earliest last day of their bulletins in priority, or 0 if there is no such bulletin. */
    int32_t last_day;
};

static const struct kezek_answer *ask(struct kezek_connection *connection,
                                      enum kezek_question_what what, uint64_t number)
{
    const struct kezek_question question = {sizeof question, .what = what, .number = number,
                                            .territory = (uint32_t)number};
    return kezek_ask(connection, &question);
}

/* Returns the earliest last day of those of the COUNT BULLETINS of CHILD's queue that are in
 * priority, or 0 if none is. */
static int32_t earliest_last_day(struct kezek_connection *connection,
                                 const struct kezek_application *child, const uint64_t *bulletins,
                                 uint32_t count)
{
    const struct kezek_answer *answer = ask(connection, KEZEK_ASK_BULLETINS, child->territory);
    int32_t earliest = 0;

    for (uint32_t i = 0; i < answer->count; i++) {
        const struct kezek_bulletin *item = &answer->bulletins[i];
        if (!item->in_priority || item->birth_year != child->birth_year) continue;
        if (strcmp(item->kind, child->kind) != 0) continue;
        for (uint32_t j = 0; j < count; j++)
            if (bulletins[j] == item->index && (earliest == 0 || item->last_day < earliest))
                earliest = item->last_day;
    }
    return earliest;
}

static bool find_offer(struct kezek_connection *connection, const struct kezek_application *child,
                       uint32_t kindergarten, struct offer *out_offer)
{
    struct offer offer = {.reported = false};
    uint64_t *bulletins = NULL;
    uint32_t count = 0;
    uint32_t capacity = 0;
    const struct kezek_answer *answer = ask(connection, KEZEK_ASK_PLACES, child->territory);
    for (uint32_t i = 0; i < answer->count; i++) {
        const struct kezek_places *item = &answer->places[i];
        if (item->kindergarten != kindergarten || item->birth_year != child->birth_year) continue;
        if (strcmp(item->kind, child->kind) != 0) continue;
        offer.reported |= strcmp(item->state, "reported") == 0;
        if (item->bulletin == 0) continue;
        bulletins = kz_alloc_reserve(bulletins, count, &capacity, sizeof *bulletins);
        bulletins[count++] = item->bulletin;
    }
    offer.is_in_bulletin = count > 0;
    offer.last_day = earliest_last_day(connection, child, bulletins, count);
    free(bulletins);
    *out_offer = offer;
    return offer.is_in_bulletin || offer.reported;
}

/* Writes a message to OUT that says when families can claim the kindergarten's free places. */
static void write_offer(const struct offer *offer, const struct kezek_territory *territory,
                        int64_t now, char out[static REFUSAL_TEXT_SIZE])
{
    int32_t minutes = 0;
    int32_t today = kz_date_at(now, territory->utc_offset_minutes, &minutes);
    char morning[KZ_HOUR_TEXT_SIZE];
    char evening[KZ_HOUR_TEXT_SIZE];
    char opening[KZ_DATE_TEXT_SIZE];

    kz_hour_format(territory->morning, morning);
    kz_hour_format(territory->evening, evening);
    if (offer->last_day != 0) {
        kz_date_format(offer->last_day < today ? today : offer->last_day + 1, opening);
        (void)snprintf(out, REFUSAL_TEXT_SIZE,
                       "the place is not open to everybody yet; if it stays free, it can be "
                       "claimed from %s on %s",
                       morning, opening);
    } else if (offer->is_in_bulletin) {
        (void)snprintf(out, REFUSAL_TEXT_SIZE,
                       "the places have been published, and can be claimed from %s", morning);
    } else if (territory->halted) {
        (void)snprintf(out, REFUSAL_TEXT_SIZE,
                       "the places have been reported, but nothing is published while the "
                       "territory is halted");
    } else {
        (void)snprintf(out, REFUSAL_TEXT_SIZE,
                       "the places will be published at %s, and can be claimed from %s", evening,
                       morning);
    }
}

/* Describes the actor's role, and the territory or kindergarten to which it is limited. A person
 * with several keys can then see whether the wrong one was used. */
static void write_actor(const struct kezek_actor *actor, char out[static REFUSAL_TEXT_SIZE])
{
    char where[48] = "";

    if (actor->kindergarten != 0) {
        (void)snprintf(where, sizeof where, ", of kindergarten %u", actor->kindergarten);
    } else if (actor->territory != 0) {
        (void)snprintf(where, sizeof where, ", in territory %u", actor->territory);
    }
    (void)snprintf(out, REFUSAL_TEXT_SIZE,
                   "actor %u does not have permission for this: its role is %s%s", actor->number,
                   actor->role, where);
}

/* Returns true if ACTOR is an administrator of all territories. */
static bool is_global_administrator(const struct kezek_actor *actor)
{
    return strcmp(actor->role, "administrator") == 0 && actor->territory == 0;
}

/* Finds the actor whose ID is NUMBER. OUT_OTHERS receives the count of other actors that are
 * administrators of all territories. Returns false if the actor is not found or a query fails. */
static bool find_actor(struct kezek_connection *connection, uint32_t number,
                       struct kezek_actor *out_actor, uint32_t *out_others)
{
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_ACTORS, .first = 1,
                                      .count = KZ_CLI_PAGE};
    bool is_found = false;

    *out_others = 0;
    while (number != 0 && question.first != 0) {
        const struct kezek_answer *answer = kezek_ask(connection, &question);
        if (answer->code != KEZEK_OK) return false;
        for (uint32_t i = 0; i < answer->count; i++) {
            const struct kezek_actor *actor = &answer->actors[i];
            if (actor->number != number) {
                *out_others += is_global_administrator(actor);
                continue;
            }
            *out_actor = *actor;
            is_found = true;
        }
        question.first = answer->next;
    }
    return is_found;
}

static bool explain_actor(struct kezek_connection *connection, uint32_t number,
                          char out[static REFUSAL_TEXT_SIZE])
{
    struct kezek_actor actor;
    uint32_t others;

    if (!find_actor(connection, number, &actor, &others)) return false;
    write_actor(&actor, out);
    return true;
}

/* Explains that the only remaining administrator of all territories cannot give up that role,
 * because nobody would be left to grant permissions (rule R30). */
static bool explain_last_administrator(struct kezek_connection *connection, uint32_t number,
                                       char out[static REFUSAL_TEXT_SIZE])
{
    struct kezek_actor actor;
    uint32_t others;

    if (!find_actor(connection, number, &actor, &others) || !is_global_administrator(&actor) ||
        others > 0) {
        return false;
    }
    (void)snprintf(
        out, REFUSAL_TEXT_SIZE,
        "actor %u is the last administrator of all territories; create another one first: "
        "kezek help actor add",
        number);
    return true;
}

/* Explains that a territory's register, once closed, cannot be reopened for importing applications
 * with earlier dates, or that transfers require wishes (rule R11). */
static bool explain_policy(struct kezek_connection *connection, const struct kezek_command *command,
                           char out[static REFUSAL_TEXT_SIZE])
{
    if (strcmp(command->type, "policy") != 0) return false;
    const struct kezek_answer *answer = ask(connection, KEZEK_ASK_TERRITORY, command->territory);
    if (answer->code != KEZEK_OK) return false;
    const struct kezek_territory *territory = answer->territory;
    if (territory->register_closed && !command->register_closed) {
        (void)snprintf(out, REFUSAL_TEXT_SIZE,
                       "the register of %.60s is closed, and cannot be reopened", territory->name);
        return true;
    }
    if (command->by_wishes || !(command->transfers || territory->transfers)) return false;
    (void)snprintf(out, REFUSAL_TEXT_SIZE,
                   "transfers require that places are assigned by wishes; add %s",
                   command->transfers ? "--by-wishes true" : "--transfers false");
    return true;
}

static bool explain_wish(struct kezek_connection *connection, const struct kezek_command *command,
                         char out[static REFUSAL_TEXT_SIZE])
{
    if (strcmp(command->type, "wish") != 0) return false;
    const struct kezek_answer *answer =
        ask(connection, KEZEK_ASK_APPLICATION, command->application);
    return answer->code == KEZEK_OK &&
           kz_attendance_explain_wish(command, answer->application, out);
}

/* Names the first kindergarten of a `wish` that the application's territory does not have. */
static bool explain_unknown_wish(struct kezek_connection *connection,
                                 const struct kezek_command *command,
                                 char out[static REFUSAL_TEXT_SIZE])
{
    const uint32_t wishes[KZ_WISHES_MAX] = {command->first, command->second, command->third,
                                            command->fourth, command->fifth};
    struct kezek_kindergarten kindergarten;
    struct kezek_error error;

    if (strcmp(command->type, "wish") != 0) return false;
    const struct kezek_answer *answer =
        ask(connection, KEZEK_ASK_APPLICATION, command->application);
    if (answer->code != KEZEK_OK) return false;
    uint32_t territory = answer->application->territory;
    for (unsigned i = 0; i < KZ_WISHES_MAX && wishes[i] != 0; i++) {
        enum kezek_code code =
            kz_cli_fetch_kindergarten_in(connection, territory, wishes[i], &kindergarten, &error);
        if (code == KEZEK_OK) continue;
        if (code != KEZEK_NOT_FOUND) return false;
        (void)snprintf(out, REFUSAL_TEXT_SIZE,
                       "territory %u has no kindergarten %u; see: kezek kindergarten list %u",
                       territory, wishes[i], territory);
        return true;
    }
    return false;
}

/* Returns the time on the leader's clock, or 0 if it is unknown. */
static int64_t leader_time(struct kezek_connection *connection)
{
    const struct kezek_answer *answer = ask(connection, KEZEK_ASK_MEMBERS, 0);

    for (uint32_t i = 0; answer->code == KEZEK_OK && i < answer->members->count; i++) {
        const struct kezek_member *member = &answer->members->members[i];
        if (member->id == answer->members->leader) return member->clock_ms;
    }
    return 0;
}

/* Names the end dates that `postpone` accepts today in the application's territory (R51). */
static bool explain_end_date(struct kezek_connection *connection,
                             const struct kezek_command *command,
                             char out[static REFUSAL_TEXT_SIZE])
{
    char first[KZ_DATE_TEXT_SIZE];
    char last[KZ_DATE_TEXT_SIZE];
    int32_t minutes = 0;

    if (strcmp(command->type, "postpone") != 0) return false;
    int64_t now = leader_time(connection);
    const struct kezek_answer *answer =
        ask(connection, KEZEK_ASK_APPLICATION, command->application);
    if (now <= 0 || answer->code != KEZEK_OK) return false;
    answer = ask(connection, KEZEK_ASK_TERRITORY, answer->application->territory);
    if (answer->code != KEZEK_OK) return false;
    int32_t today = kz_date_at(now, answer->territory->utc_offset_minutes, &minutes);
    kz_date_format(today + 1, first);
    kz_date_format(today + END_DATE_DAYS_MAX, last);
    (void)snprintf(out, REFUSAL_TEXT_SIZE, "the end date must be between %s and %s", first, last);
    return true;
}

/* Explains that an application cannot be backdated once the territory has closed its register, that
 * is, finished importing its old waiting list (rule R14). */
static bool explain_closed_register(struct kezek_connection *connection,
                                    const struct kezek_command *command,
                                    char out[static REFUSAL_TEXT_SIZE])
{
    if (strcmp(command->type, "application") != 0 || command->applied_at == 0) return false;
    const struct kezek_answer *answer = ask(connection, KEZEK_ASK_TERRITORY, command->territory);
    if (answer->code != KEZEK_OK || !answer->territory->register_closed) return false;
    (void)snprintf(
        out, REFUSAL_TEXT_SIZE,
        "the register of %.60s is closed, so nobody can set an earlier date; omit --applied-at",
        answer->territory->name);
    return true;
}

/* Explains how an application that is called or referred can be corrected (R57). */
static bool explain_correction(const struct kezek_command *command,
                               const struct kezek_application *child,
                               char out[static REFUSAL_TEXT_SIZE])
{
    bool is_referred = strcmp(child->state, "referred") == 0;
    bool is_correct = strcmp(command->type, "correct") == 0;

    if (!is_correct && strcmp(command->type, "reclassify") != 0) return false;
    if (!is_referred && strcmp(child->state, "called") != 0) return false;
    (void)snprintf(
        out, REFUSAL_TEXT_SIZE,
        "application %llu is %s; to %s, add --cancel, which ends the %s and keeps the wishes",
        (unsigned long long)child->number, child->state,
        is_correct ? "change its queue" : "lower its category", is_referred ? "referral" : "call");
    return true;
}

/* Names `kezek renew` if COMMAND needs a referral that may have lapsed (R56). */
static bool explain_late_act(const struct kezek_command *command,
                             const struct kezek_application *child,
                             char out[static REFUSAL_TEXT_SIZE])
{
    if (strcmp(command->type, "enrol") != 0 && strcmp(command->type, "extend") != 0) return false;
    if (strcmp(child->state, "referred") == 0 || strcmp(child->state, "enrolled") == 0 ||
        strcmp(child->state, "withdrawn") == 0)
        return false;
    (void)snprintf(out, REFUSAL_TEXT_SIZE,
                   "application %llu is %s; if its referral has lapsed, see: kezek help renew",
                   (unsigned long long)child->number, child->state);
    return true;
}

/* Explains why COMMAND was refused as `wrong_state`, usually by naming the application's current
 * state. */
static void write_state(const struct kezek_command *command, const struct kezek_application *child,
                        char out[static REFUSAL_TEXT_SIZE])
{
    unsigned long long number = (unsigned long long)child->number;
    char last_day[KZ_DATE_TEXT_SIZE];

    bool is_referred = strcmp(child->state, "referred") == 0;
    if (explain_correction(command, child, out) || explain_late_act(command, child, out)) return;
    if (strcmp(child->state, "enrolled") == 0 && kz_attendance_explain_state(command, child, out))
        return;
    if (strcmp(command->type, "extend") != 0 || !(is_referred || child->destination != 0)) {
        (void)snprintf(out, REFUSAL_TEXT_SIZE, "application %llu is %s", number, child->state);
        return;
    }
    kz_date_format(child->last_day, last_day); /* A deadline can be extended only once (R36). */
    (void)snprintf(out, REFUSAL_TEXT_SIZE,
                   child->extended
                       ? "application %llu has already been extended once, until %s"
                       : "application %llu already has time until %s; specify a later date",
                   number, last_day);
}

bool kz_cli_explain_refusal(struct kezek_connection *connection,
                            const struct kezek_command *command, const char *result,
                            char out[static REFUSAL_TEXT_SIZE])
{
    bool is_claim = strcmp(command->type, "claim") == 0;
    bool has_no_place =
        is_claim && (strcmp(result, "no_place") == 0 || strcmp(result, "no_access") == 0);
    struct offer offer;

    if (strcmp(result, "not_allowed") == 0)
        return explain_closed_register(connection, command, out) ||
               explain_actor(connection, command->actor, out);
    if (strcmp(result, "invalid") == 0 && strcmp(command->type, "actor") == 0) {
        return explain_last_administrator(connection, command->number, out);
    }
    if (strcmp(result, "invalid") == 0)
        return explain_policy(connection, command, out) || explain_wish(connection, command, out) ||
               explain_end_date(connection, command, out);
    if (strcmp(result, "unknown_kindergarten") == 0 || strcmp(result, "wrong_territory") == 0)
        return explain_unknown_wish(connection, command, out);
    if (!has_no_place && strcmp(result, "wrong_state") != 0) return false;
    if (strcmp(command->type, "renew") == 0) return false; /* The state does not show a lapse. */
    const struct kezek_answer *answer =
        ask(connection, KEZEK_ASK_APPLICATION, command->application);
    if (answer->code != KEZEK_OK) return false;
    const struct kezek_application child = *answer->application;
    if (!has_no_place) {
        write_state(command, &child, out);
        return true;
    }
    if (!find_offer(connection, &child, command->kindergarten, &offer)) {
        (void)snprintf(out, REFUSAL_TEXT_SIZE,
                       "the kindergarten has no %s place for a child of %u; see: kezek places %u",
                       child.kind, child.birth_year, child.territory);
        return true;
    }
    answer = ask(connection, KEZEK_ASK_TERRITORY, child.territory);
    if (answer->code != KEZEK_OK) return false;
    write_offer(&offer, answer->territory, answer->time, out);
    return true;
}

void kz_cli_warn_of_used_request(const struct cli *cli, const struct kezek_outcome *outcome)
{
    if (kz_has_request(cli->request) &&
        (outcome->repeated || strcmp(outcome->result, "conflict") == 0))
        (void)kz_cli_fail(EXIT_OK,
                          "this id was used before (see `kezek request`), and " NEW_REQUEST_HINT);
}

int kz_cli_fail_refused(struct kezek_connection *connection, const struct kezek_command *command,
                        const struct kezek_outcome *outcome)
{
    struct kezek_command sent = *command;
    char why[REFUSAL_TEXT_SIZE];

    if (outcome->record != NULL) sent.actor = kz_record_actor(outcome->record);
    /* If the node gave a reason, the state adds nothing. */
    bool has_reason = outcome->reason != NULL ||
                      (strcmp(outcome->result, "not_allowed") == 0 &&
                       strcmp(outcome->text, kz_result_text(KZ_RESULT_NOT_ALLOWED)) != 0);
    /* The present state does not explain an earlier refusal. */
    bool is_explained = !has_reason && !outcome->repeated &&
                        kz_cli_explain_refusal(connection, &sent, outcome->result, why);
    return kz_cli_fail(kz_cli_exit_code(outcome->code, outcome->result), "%s: %s", outcome->result,
                       is_explained ? why : outcome->text);
}
