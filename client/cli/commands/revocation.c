/* SPDX-License-Identifier: Apache-2.0 */
/* The queries and the `retract` entries that precede a `revoke` entry. */
#include "client/cli/commands/revocation.h"

#include "client/cli/actors/actors.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define RETRACT_MAX       1000 /* The maximum number of places in one entry. */
#define RETRACT_TEXT_SIZE 80

static uint32_t next_retraction(const struct kz_free_places *places)
{
    return places->count < RETRACT_MAX ? (uint32_t)places->count : RETRACT_MAX;
}

static const char *retract_text(const struct kz_free_places *places,
                                char out[static RETRACT_TEXT_SIZE])
{
    (void)snprintf(out, RETRACT_TEXT_SIZE, "kezek retract %" PRIu32 " %u %s %" PRIu32,
                   places->kindergarten, places->birth_year, places->kind, next_retraction(places));
    return out;
}

/* Returns the administrator of TERRITORY as which the user can write COMMAND, or NULL. */
static const struct kezek_actor *find_administrator(const struct actors *actors,
                                                    struct kezek_connection *connection,
                                                    const struct kezek_command *command,
                                                    uint32_t territory)
{
    const uint8_t *key = kezek_client_key_hash(kezek_connection_client(connection));

    for (uint32_t i = 0; i < actors->count; i++) {
        const struct kezek_actor *actor = &actors->items[i];
        bool is_own =
            command->actor != 0 ? actor->number == command->actor : kz_actors_has_key(actor, key);
        if (is_own && strcmp(actor->role, "administrator") == 0 &&
            (actor->territory == 0 || actor->territory == territory))
            return actor;
    }
    return NULL;
}

static int retract(struct kezek_connection *connection, uint32_t actor,
                   struct kz_free_places *places)
{
    while (places->count > 0) {
        struct kezek_command command = {sizeof command,
                                        .type = "retract",
                                        .actor = actor,
                                        .kindergarten = places->kindergarten,
                                        .birth_year = places->birth_year,
                                        .kind = places->kind,
                                        .places = (int32_t)next_retraction(places)};
        const struct kezek_outcome *outcome = kezek_submit(connection, &command);
        if (outcome->code != KEZEK_OK) {
            return kz_cli_fail(kz_cli_exit_code(outcome->code, outcome->result),
                               "nothing was revoked, because retracting the other free places of "
                               "kindergarten %" PRIu32 " failed (%s); run the command again",
                               places->kindergarten,
                               outcome->result != NULL ? outcome->result : outcome->text);
        }
        places->count -= (uint64_t)command.places;
        (void)kz_cli_fail(EXIT_OK,
                          "entry %" PRIu64 " retracted the other free places of kindergarten "
                          "%" PRIu32 " in this queue (%" PRIi32
                          "), so that the family does not get one of them",
                          outcome->index, places->kindergarten, command.places);
    }
    return EXIT_OK;
}

static int retract_if_allowed(struct kezek_connection *connection,
                              const struct kezek_command *command, struct kz_free_places *places)
{
    struct actors actors = {.count = 0};
    int code = kz_actors_refresh(connection, &actors);

    if (code != EXIT_OK) return code;
    const struct kezek_actor *administrator =
        find_administrator(&actors, connection, command, places->territory);
    if (actors.count == 0 || administrator != NULL) {
        code = retract(connection, administrator == NULL ? command->actor : administrator->number,
                       places);
    }
    kz_actors_finish(&actors);
    return code;
}

/* Returns true if the request id of COMMAND is in the ledger, so that it will change nothing. */
static bool is_retry(struct kezek_connection *connection, const struct kezek_command *command)
{
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_REQUEST};

    if (!kz_has_request(command->request)) return false;
    memcpy(question.request, command->request, sizeof question.request);
    return kezek_ask(connection, &question)->code == KEZEK_OK;
}

static bool wishes_its_kindergarten(const struct kezek_application *application)
{
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++)
        if (application->wishes[i] == application->kindergarten) return true;
    return false;
}

int kz_revocation_prepare(struct kezek_connection *connection, const struct kezek_command *command,
                          struct kz_free_places *out_remaining)
{
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_APPLICATION,
                                      .number = command->application};

    if (is_retry(connection, command)) return EXIT_OK;
    const struct kezek_answer *answer = kezek_ask(connection, &question);
    /* In these cases the node refuses the command, and its result explains why. */
    if (answer->code == KEZEK_NOT_FOUND || answer->code == KEZEK_REFUSED) return EXIT_OK;
    if (answer->code != KEZEK_OK) return kz_cli_fail_answer(answer);

    const struct kezek_application application = *answer->application;
    bool is_member = application.destination != 0;
    if (application.kindergarten == 0 && !is_member) return EXIT_OK;
    *out_remaining = (struct kz_free_places){
        .territory = application.territory,
        .kindergarten = is_member ? application.destination : application.kindergarten,
        .birth_year = application.birth_year,
        .kind = strcmp(application.kind, "ordinary") == 0 ? "ordinary" : "correctional"};
    answer = kz_free_places_count(connection, out_remaining);
    if (answer->code != KEZEK_OK) return kz_cli_fail_answer(answer);
    /* Nothing is retracted for the member of a transfer, because the rules refuse the `revoke` if
     * that transfer turns out to be an exchange. */
    if (is_member || out_remaining->published_count == 0 || !wishes_its_kindergarten(&application))
        return EXIT_OK;

    question = (struct kezek_question){sizeof question, .what = KEZEK_ASK_TERRITORY,
                                       .territory = application.territory};
    answer = kezek_ask(connection, &question);
    if (answer->code != KEZEK_OK) return kz_cli_fail_answer(answer);
    return answer->territory->by_wishes ? retract_if_allowed(connection, command, out_remaining)
                                        : EXIT_OK;
}

void kz_revocation_warn(const struct kz_free_places *remaining)
{
    char text[RETRACT_TEXT_SIZE];

    if (remaining->count == 0) return;
    (void)kz_cli_fail(EXIT_OK,
                      "kindergarten %" PRIu32 " still has free places in this queue (%" PRIu64
                      "), which families can get. If they do not exist either, its head or an "
                      "administrator must run: %s",
                      remaining->kindergarten, remaining->count, retract_text(remaining, text));
}
