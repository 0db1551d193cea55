/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the notifier's actions, and the authentication and authorization that precede
 * them. */
#include "client/services/notifier/requests/handler.h"

#include "client/services/notifier/requests/contacts.h"
#include "client/services/notifier/requests/decisions.h"
#include "client/services/notifier/requests/reminders.h"
#include "client/services/notifier/requests/responses.h"
#include "client/services/notifier/requests/retry.h"
#include "client/services/notifier/requests/stored.h"
#include "client/services/notifier/requests/subscriptions.h"
#include "client/services/notifier/requests/unreached.h"
#include "client/services/shared/ipc/notifier_line.h"
#include "client/services/shared/requests/jws.h"
#include "log/merkle/sha256.h"

#include <inttypes.h>
#include <kezek/kezek.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

/* Who may request an action. */
enum {
    TOKEN = 1,  /* Anybody. The action itself verifies the token of a subscription. */
    FAMILY = 2, /* The holder of the application's present code. */
    CLERK = 4,  /* A clerk or an administrator of the application's territory. */
    HEAD = 8,   /* The kindergarten to which the child is referred or being transferred now. */
    TERRITORY_ADMINISTRATOR = 16, /* An administrator of the territory in the path. */
    ACTOR_ADMINISTRATOR = 32,     /* An administrator who may change the actor in the path. */
    TERRITORY_CLERK = 64,         /* A clerk or an administrator of the territory in the path. */
};

struct notifier_action {
    const char *name;
    kz_request_action_fn *run;
    unsigned callers;
    /* The request that staff must have signed: its method, and its path before and after the
     * number. A signature is thus valid for only one action and one number. */
    enum kz_http_method method;
    const char *collection;
    const char *resource;
    /* Responds to a retry of a write that has succeeded. It is NULL if `run` is idempotent. */
    kz_request_action_fn *repeat;
};

static const struct notifier_action actions[] = {
    {"list", kz_response_for_family, .callers = FAMILY},
    {"add", kz_request_add_address, .callers = FAMILY, .repeat = kz_request_added_address},
    {"erase", kz_request_erase_address, .callers = FAMILY, .repeat = kz_response_for_family},
    {"confirm", kz_request_confirm_address, .callers = TOKEN,
     .repeat = kz_request_confirmed_address},
    {"renew", kz_request_renew_address, .callers = TOKEN, .repeat = kz_request_renewed_address},
    {"unsubscribe", kz_request_unsubscribe, .callers = TOKEN},
    {"contact", kz_request_set_contact, FAMILY | CLERK, KZ_HTTP_POST, "applications",
     "addresses/contact", .repeat = kz_response_for_sender},
    {"erase_contact", kz_request_erase_contact, FAMILY | CLERK, KZ_HTTP_POST, "applications",
     "addresses/contact/erase", .repeat = kz_response_for_sender},
    {"status", kz_response_for_staff, CLERK | HEAD, KZ_HTTP_GET, "applications",
     .resource = "addresses/status"},
    {"look", kz_request_look, CLERK | HEAD, KZ_HTTP_POST, "applications", "addresses/look",
     .repeat = kz_request_look},
    {"remind", kz_request_remind, CLERK | HEAD, KZ_HTTP_POST, "applications", "addresses/remind",
     .repeat = kz_response_for_staff},
    {"decisions", kz_request_list_decisions, FAMILY | CLERK, KZ_HTTP_GET, "applications",
     .resource = "decisions"},
    {"decide", kz_request_add_decision, CLERK, KZ_HTTP_POST, "applications", "decisions",
     .repeat = kz_request_list_decisions},
    {"import", kz_request_import_contacts, TERRITORY_ADMINISTRATOR, KZ_HTTP_POST, "territories",
     "contacts", .repeat = kz_request_import_contacts},
    {"stored", kz_request_list_stored, TERRITORY_ADMINISTRATOR, KZ_HTTP_GET, "territories",
     .resource = "contacts/stored"},
    {"unreached", kz_request_list_unreached, TERRITORY_CLERK, KZ_HTTP_GET, "territories",
     .resource = "contacts/unreached"},
    {"looks", kz_request_list_looks, ACTOR_ADMINISTRATOR, KZ_HTTP_GET, "actors",
     .resource = "looks"},
};

static bool is_family(const struct kz_notifier_request *request)
{
    uint8_t hash[KZ_HASH_SIZE];

    return request->application.number != 0 &&
           kezek_hash_code(kz_request_text(request->json, "code"), hash, NULL) == KEZEK_OK &&
           kz_sha256_is_equal(hash, request->code_hash, sizeof request->code_hash);
}

/* Returns true if ADMINISTRATOR may change the actor in the request's path (R30b). */
static bool may_change_actor(const struct kz_notifier_request *request,
                             const struct kz_actor_fields *administrator)
{
    struct kz_actor_fields actor;

    if (administrator->territory == 0) return true;
    return request->number <= UINT32_MAX &&
           kz_machine_actor(request->view.machine, (uint32_t)request->number, &actor) &&
           actor.territory == administrator->territory &&
           (actor.role == KZ_CLERK || actor.role == KZ_ROLE_KINDERGARTEN ||
            actor.role == KZ_ROLE_NONE);
}

static bool is_allowed(const struct kz_notifier_request *request, unsigned callers,
                       const struct kz_actor_fields *actor)
{
    const struct kz_application_view *application = &request->application;
    uint32_t expecting =
        application->state == KZ_REFERRED ? application->kindergarten : application->destination;

    if (actor->role == KZ_ROLE_KINDERGARTEN)
        return (callers & HEAD) != 0 && expecting != 0 && expecting == actor->kindergarten;
    if (actor->role != KZ_CLERK && actor->role != KZ_ADMINISTRATOR) return false;
    if ((callers & CLERK) != 0)
        return actor->territory == 0 || actor->territory == application->queue.territory;
    if (actor->role != KZ_ADMINISTRATOR && callers != TERRITORY_CLERK) return false;
    if (callers == ACTOR_ADMINISTRATOR) return may_change_actor(request, actor);
    return actor->territory == 0 || actor->territory == request->number;
}

/* Returns the reason why the staff token of REQUEST is not valid for ACTION, or NULL. */
static const char *check_token(const struct kz_notifier_request *request,
                               const struct notifier_action *action,
                               uint8_t out_key_hash[static KZ_HASH_SIZE])
{
    char path[100];
    char *body = kz_notifier_line_decode(request->line, request->json);
    /* The action of a GET reads only the envelope. */
    size_t body_size = action->method == KZ_HTTP_POST ? strlen(body) : 0;

    (void)snprintf(path, sizeof path, "/api/v1/%s/%" PRIu64 "/%s", action->collection,
                   request->number, action->resource);
    const struct kz_jws_target target = {action->method, path,
                                         kz_request_text(request->json, "query"), body, body_size};
    const char *failure = kz_jws_check(kz_request_text(request->json, "staff"), &target,
                                       (int64_t)time(NULL), out_key_hash);
    explicit_bzero(body, strlen(body));
    free(body);
    return failure;
}

/* Verifies the staff signature of REQUEST, and sets its actor. Returns an error response, or NULL
 * if the signing key has a role that allows ACTION. */
static json_t *authorize_staff(struct kz_notifier_request *request,
                               const struct notifier_action *action)
{
    uint8_t key_hash[KZ_HASH_SIZE];
    struct kz_actor_fields actor = {.number = 0};
    const char *failure = check_token(request, action, key_hash);

    if (failure != NULL) return kz_request_problem("unauthorized", failure);
    if ((action->callers & CLERK) != 0 && request->application.number == 0)
        return kz_request_problem("unknown_application", "no application has this number");
    while (kz_machine_next_actor_of_key(request->view.machine, key_hash, actor.number, &actor)) {
        if (!is_allowed(request, action->callers, &actor)) continue;
        request->actor = actor;
        return NULL;
    }
    return kz_request_problem(
        "not_allowed",
        "this device has no role in this territory that allows the request; "
        "a kindergarten has one only while the child is referred or being transferred to it");
}

static json_t *authorize(struct kz_notifier_request *request, const struct notifier_action *action)
{
    bool is_signed = kz_request_text(request->json, "staff")[0] != '\0';

    if (action->callers == TOKEN) return NULL;
    if ((action->callers & FAMILY) == 0 || (is_signed && action->callers != FAMILY))
        return authorize_staff(request, action);
    if (is_family(request)) return NULL;
    return kz_request_problem("unauthorized", "this is not the application's code");
}

static json_t *run(struct kz_notifier_request *request, const struct notifier_action *action)
{
    const struct kz_machine *machine = request->view.machine;
    json_int_t index = json_integer_value(json_object_get(request->json, "index"));

    /* An older state would not know a new application, and would still accept a revoked key. */
    if (machine == NULL || (json_int_t)kz_machine_applied(machine) < index)
        return kz_request_behind();
    if ((action->callers & (TERRITORY_ADMINISTRATOR | ACTOR_ADMINISTRATOR | TERRITORY_CLERK)) ==
            0 &&
        kz_machine_application(machine, request->number, &request->application)) {
        (void)kz_machine_secret(machine, request->number, request->code_hash);
        (void)kz_local_read(&request->view, request->application.queue.territory, &request->local);
    }
    json_t *refusal = authorize(request, action);
    if (refusal != NULL) return refusal;
    return action->repeat == NULL ? action->run(request)
                                  : kz_retry_run_once(request, action->run, action->repeat);
}

static json_t *handle(const struct kz_request_handler *handler, const char *line,
                      const json_t *json)
{
    struct kz_notifier_request request = {
        .handler = handler,
        .line = line,
        .json = json,
        .view = {.changes = handler->changes, .mirror = handler->mirror},
        .number = (uint64_t)json_integer_value(json_object_get(json, "application")),
    };

    if (json == NULL)
        return kz_request_problem("invalid", "the body must be a JSON object without the members "
                                             "do, application, index, code, staff and query");
    request.view.machine = handler->current_state(handler->context, &request.view.now);
    for (size_t i = 0; i < sizeof actions / sizeof actions[0]; i++)
        if (strcmp(actions[i].name, kz_request_text(json, "do")) == 0)
            return run(&request, &actions[i]);
    return kz_request_problem("invalid", "do: the notifier does not know this action");
}

void kz_request_handle(void *context, const char *line, char out[KZ_IPC_RESPONSE_SIZE])
{
    json_t *json = json_loads(line, JSON_REJECT_DUPLICATES, NULL);
    json_t *response = handle(context, line, json);
    size_t size = json_dumpb(response, out, KZ_IPC_RESPONSE_SIZE - 2, JSON_COMPACT);

    out[size < KZ_IPC_RESPONSE_SIZE - 1 ? size : 0] = '\0';
    json_decref(response);
    json_decref(json);
}
