/* SPDX-License-Identifier: Apache-2.0 */
/* Why the rules refused a command, from what is there now. Their word alone would send people to
 * look for themselves: `no_place` is also that of places which can be seen and not taken yet. */
#include "client/cli/cli.h"

#include "statemachine/record/date.h"

#include <stdio.h>
#include <string.h>

/* What the kindergarten has for the child. */
struct offer {
    bool reported;
    uint64_t bulletin; /* 0: none */
    bool in_priority;
    int32_t last_day; /* in priority */
};

static const struct kezek_answer *ask(struct kezek_connection *connection,
                                      enum kezek_question_what what, uint64_t number)
{
    const struct kezek_question question = {sizeof question, .what = what, .number = number,
                                            .territory = (uint32_t)number};
    return kezek_ask(connection, &question);
}

static bool find_offer(struct kezek_connection *connection, const struct kezek_application *child,
                       uint32_t kindergarten, struct offer *out_offer)
{
    struct offer offer = {.reported = false};
    const struct kezek_answer *answer = ask(connection, KEZEK_ASK_PLACES, child->territory);
    for (uint32_t i = 0; i < answer->count; i++) {
        const struct kezek_places *it = &answer->places[i];
        if (it->kindergarten != kindergarten || it->birth_year != child->birth_year) continue;
        if (strcmp(it->kind, child->kind) != 0) continue;
        if (it->bulletin != 0) offer.bulletin = it->bulletin;
        offer.reported |= strcmp(it->state, "reported") == 0;
    }
    answer = ask(connection, KEZEK_ASK_BULLETINS, child->territory);
    for (uint32_t i = 0; i < answer->count; i++) {
        const struct kezek_bulletin *it = &answer->bulletins[i];
        if (it->index != offer.bulletin || it->birth_year != child->birth_year) continue;
        if (strcmp(it->kind, child->kind) != 0) continue;
        offer.in_priority = it->in_priority;
        offer.last_day = it->last_day;
    }
    *out_offer = offer;
    return offer.bulletin != 0 || offer.reported;
}

/* Writes when the kindergarten's places can be taken. */
static void write_offer(const struct offer *offer, const struct kezek_territory *territory,
                        char out[static REFUSAL_TEXT_SIZE])
{
    char morning[KZ_HOUR_TEXT_SIZE];
    char evening[KZ_HOUR_TEXT_SIZE];
    char last_day[KZ_DATE_TEXT_SIZE];

    kz_hour_format(territory->morning, morning);
    kz_hour_format(territory->evening, evening);
    if (offer->in_priority) {
        kz_date_format(offer->last_day, last_day);
        (void)snprintf(out, REFUSAL_TEXT_SIZE,
                       "its places are for those who were called, until %s; what is left opens to "
                       "all at %s on the day after",
                       last_day, morning);
    } else if (offer->bulletin != 0) {
        (void)snprintf(out, REFUSAL_TEXT_SIZE,
                       "its places are published; they can be taken from %s on", morning);
    } else {
        (void)snprintf(out, REFUSAL_TEXT_SIZE,
                       "its places are published at %s, and can be taken from %s on", evening,
                       morning);
    }
}

/* Writes what the actor is. A person with several keys sees here if the wrong one was used. */
static void write_actor(const struct kezek_actor *actor, char out[static REFUSAL_TEXT_SIZE])
{
    char where[48] = "";

    if (actor->kindergarten != 0) {
        (void)snprintf(where, sizeof where, ", of kindergarten %u", actor->kindergarten);
    } else if (actor->territory != 0) {
        (void)snprintf(where, sizeof where, ", in territory %u", actor->territory);
    }
    (void)snprintf(out, REFUSAL_TEXT_SIZE, "actor %u may not do that here: its role is %s%s",
                   actor->number, actor->role, where);
}

/* Returns: whether it is an administrator of all territories. */
static bool is_chief(const struct kezek_actor *actor)
{
    return strcmp(actor->role, "administrator") == 0 && actor->territory == 0;
}

/* Finds actor NUMBER, and how many administrators of all territories there are beside it. */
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
                *out_others += is_chief(actor);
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

/* R30: somebody has to be able to give rights. */
static bool explain_last_administrator(struct kezek_connection *connection, uint32_t number,
                                       char out[static REFUSAL_TEXT_SIZE])
{
    struct kezek_actor actor;
    uint32_t others;

    if (!find_actor(connection, number, &actor, &others) || !is_chief(&actor) || others > 0) {
        return false;
    }
    (void)snprintf(out, REFUSAL_TEXT_SIZE,
                   "actor %u is the last administrator of all territories; make another one first: "
                   "kezek help actor set",
                   number);
    return true;
}

/* R11: a closed register stays closed. */
static bool explain_policy(struct kezek_connection *connection, const struct kezek_command *command,
                           char out[static REFUSAL_TEXT_SIZE])
{
    if (strcmp(command->type, "policy") != 0 || command->register_closed) return false;
    const struct kezek_answer *answer = ask(connection, KEZEK_ASK_TERRITORY, command->territory);
    if (answer->code != KEZEK_OK || !answer->territory->register_closed) return false;
    (void)snprintf(out, REFUSAL_TEXT_SIZE, "the older register of %.60s was closed for ever",
                   answer->territory->name);
    return true;
}

/* R14: after an older register was closed, nobody brings in earlier dates. */
static bool explain_closed_register(struct kezek_connection *connection,
                                    const struct kezek_command *command,
                                    char out[static REFUSAL_TEXT_SIZE])
{
    if (strcmp(command->type, "application") != 0 || command->applied_at == 0) return false;
    const struct kezek_answer *answer = ask(connection, KEZEK_ASK_TERRITORY, command->territory);
    if (answer->code != KEZEK_OK || !answer->territory->register_closed) return false;
    (void)snprintf(out, REFUSAL_TEXT_SIZE,
                   "the older register of %.60s is closed, for everybody and for ever; leave out "
                   "--applied-at",
                   answer->territory->name);
    return true;
}

/* An application's state, or why it is not enough. */
static void write_state(const struct kezek_command *command, const struct kezek_application *child,
                        char out[static REFUSAL_TEXT_SIZE])
{
    unsigned long long number = (unsigned long long)child->number;
    char last_day[KZ_DATE_TEXT_SIZE];

    bool is_referred = strcmp(child->state, "referred") == 0;
    if (is_referred && strcmp(command->type, "reclassify") == 0) {
        (void)snprintf(out, REFUSAL_TEXT_SIZE,
                       "application %llu is referred; first give the place back "
                       "(kezek decline %llu), then change the category",
                       number, number);
        return;
    }
    if (strcmp(command->type, "extend") != 0 || !is_referred) {
        (void)snprintf(out, REFUSAL_TEXT_SIZE, "application %llu is %s", number, child->state);
        return;
    }
    kz_date_format(child->last_day, last_day); /* R36 */
    (void)snprintf(out, REFUSAL_TEXT_SIZE,
                   child->extended ? "application %llu got more time once already, until %s"
                                   : "application %llu has time until %s already; give a later day",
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
    if (strcmp(result, "invalid") == 0) return explain_policy(connection, command, out);
    if (!has_no_place && strcmp(result, "wrong_state") != 0) return false;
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
    write_offer(&offer, answer->territory, out);
    return true;
}
