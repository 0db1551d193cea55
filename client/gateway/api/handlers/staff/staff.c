/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for the staff endpoints: devices, settings, kindergartens' free places, searches by
 * identity number, and enrolment. */
#include "client/gateway/api/call/authentication.h"
#include "client/gateway/api/call/signed_commands.h"
#include "client/gateway/api/handlers/handlers.h"
#include "client/gateway/api/operations/application_details.h"
#include "client/gateway/api/state/cluster_identity.h"
#include "client/gateway/base/rate_limit.h"
#include "client/gateway/pseudonyms/client.h"
#include "client/gateway/views/staff/actors.h"
#include "statemachine/base/hex.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

/* Returns true if the request has a staff signature. Otherwise responds with `unauthorized`. */
static bool require_staff(struct kz_call *call)
{
    if (call->principal.is_staff) return true;
    kz_reply_error(call, "unauthorized", "Authorization: Staff followed by a JWS is required");
    return false;
}

/* ---- Devices ---- */

void kz_get_staff(struct kz_call *call)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_actor_fields actor = {.number = 0};
    char hash[2 * KZ_HASH_SIZE + 1];
    char id[2 * KZ_ID_SIZE + 1];
    uint8_t cluster[KZ_ID_SIZE];
    struct timespec now;

    if (!require_staff(call)) return;
    if (!kz_cluster_id(call->gateway, cluster)) {
        kz_reply_error(call, "busy", "the gateway has not reached any node yet");
        return;
    }
    const struct kz_view view = kz_call_view(call);
    json_t *actors = json_array();
    (void)clock_gettime(CLOCK_REALTIME, &now);
    while (kz_machine_next_actor_of_key(machine, call->principal.key_hash, actor.number, &actor)) {
        if (actor.role == KZ_ROLE_NONE) continue;
        json_t *item = kz_view_actor(&actor);
        kz_view_add_kindergarten_name(&view, &actor, item);
        (void)json_array_append_new(actors, item);
    }
    kz_reply(call, 200,
             json_pack("{ss ss sI so}", "key_hash",
                       kz_hex_write(call->principal.key_hash, KZ_HASH_SIZE, hash), "cluster",
                       kz_hex_write(cluster, sizeof cluster, id), "clock",
                       (json_int_t)now.tv_sec * 1000 + now.tv_nsec / 1000000, "actors", actors));
}

static void on_actor(struct kz_write *write)
{
    const struct kz_machine *machine = kz_mirror_machine(write->call->gateway->mirror);
    struct kz_signed_command command;
    struct kz_actor_fields actor;

    bool has_actor = kz_signed_read(write->call, KZ_ACTOR, &command) == NULL &&
                     kz_machine_actor(machine, command.entry.actor_entry.number, &actor);
    kz_write_reply(write, 200, has_actor ? kz_view_actor(&actor) : NULL);
}

void kz_post_actor(struct kz_call *call)
{
    kz_signed_submit(call, KZ_ACTOR, on_actor);
}

/* ---- Settings ---- */

static void on_policy(struct kz_write *write)
{
    kz_write_reply(write, 200, json_pack("{sI}", "index", (json_int_t)write->index));
}

void kz_post_policy(struct kz_call *call)
{
    kz_signed_submit(call, KZ_POLICY, on_policy);
}

/* ---- Kindergartens ---- */

/* Returns true if the client is the head of the kindergarten in the path, or a clerk of its
 * territory. Otherwise sends an error response. */
static bool require_kindergarten_staff(struct kz_call *call)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    uint32_t number = (uint32_t)call->numbers[0];
    struct kz_kindergarten_fields kindergarten;

    if (!require_staff(call)) return false;
    if (number != call->numbers[0] || !kz_machine_kindergarten(machine, number, &kindergarten)) {
        kz_reply_error(call, "unknown_kindergarten", NULL);
        return false;
    }
    if (kz_auth_has_role(call, KZ_ROLE_KINDERGARTEN, 0, number) ||
        kz_auth_has_role(call, KZ_CLERK, kindergarten.territory, 0))
        return true;
    kz_reply_error(call, "not_allowed",
                   "only this kindergarten's staff and its department may use this endpoint");
    return false;
}

static json_t *read_kindergarten(const struct kz_call *call, uint32_t number)
{
    const struct kz_view view = kz_call_view(call);
    return kz_view_own_kindergarten(&view, kz_mirror_changes(call->gateway->mirror), number);
}

void kz_get_own_kindergarten(struct kz_call *call)
{
    if (require_kindergarten_staff(call))
        kz_reply(call, 200, read_kindergarten(call, (uint32_t)call->numbers[0]));
}

static void reply_places(struct kz_write *write, enum kz_entry_type type)
{
    struct kz_signed_command command;
    bool is_valid = kz_signed_read(write->call, type, &command) == NULL;

    kz_write_reply(write, 200,
                   is_valid ? read_kindergarten(write->call, command.entry.places.kindergarten)
                            : NULL);
}

static void on_vacancy(struct kz_write *write)
{
    reply_places(write, KZ_VACANCY);
}

static void on_retraction(struct kz_write *write)
{
    reply_places(write, KZ_RETRACT);
}

void kz_post_vacancy(struct kz_call *call)
{
    kz_signed_submit(call, KZ_VACANCY, on_vacancy);
}

void kz_post_retraction(struct kz_call *call)
{
    kz_signed_submit(call, KZ_RETRACT, on_retraction);
}

/* ---- Identity numbers ---- */

/* Returns true if SUBJECT may look up another child's identity number. SUBJECT is a staff key or an
 * application. If it has reached its limit of failed lookups, or there is no pseudonym server,
 * sends an error response and returns false.
 *
 * Without the limit, a client could try all identity numbers and learn which child each application
 * belongs to.
 */
static bool may_look_up_child(struct kz_call *call, const void *subject, size_t size)
{
    struct kz_gateway *gateway = call->gateway;

    if (gateway->pseudonyms == NULL) {
        kz_reply_error(call, "busy", "this gateway has no pseudonym server");
        return false;
    }
    uint32_t wait_ms = kz_rate_limit_wait_ms(gateway->limits, KZ_LIMIT_MISSES, subject, size,
                                             uv_now(gateway->loop));
    const struct kz_problem problem = {.code = "too_many",
                                       .detail =
                                           "the limit is 50 non-matching identity numbers per day",
                                       .retry_ms = wait_ms};
    if (wait_ms > 0) kz_reply_problem(call, &problem);
    return wait_ms == 0;
}

static void count_miss(struct kz_call *call, const void *subject, size_t size)
{
    struct kz_gateway *gateway = call->gateway;
    kz_rate_limit_count(gateway->limits, KZ_LIMIT_MISSES, subject, size, uv_now(gateway->loop));
}

/* Requests the pseudonym of the identity number in CALL's body. CALLBACK receives CALL as its
 * data. */
static void request_pseudonym(struct kz_call *call, kz_pseudonym_callback callback)
{
    const char *iin = json_string_value(json_object_get(call->body, "iin"));

    if (iin == NULL) {
        kz_reply_error(call, "invalid", "iin: must be a string of 12 digits");
    } else {
        kz_pseudonyms_request(call->gateway->pseudonyms, iin, callback, call);
    }
}

/* Returns true if the pseudonym server returned a pseudonym. Otherwise sends an error response. */
static bool require_pseudonym(struct kz_call *call, enum kz_pseudonym_result answer)
{
    if (answer == KZ_PSEUDONYM_NONE) {
        kz_reply_error(call, "invalid", "iin: is not a valid identity number");
    } else if (answer == KZ_PSEUDONYM_BUSY) {
        kz_reply_error(call, "busy", "the pseudonym server is busy or unavailable");
    }
    return answer == KZ_PSEUDONYM_OK;
}

static bool is_child(const struct kz_call *call, uint64_t application, const uint8_t *child)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_application_view view;

    return kz_machine_application(machine, application, &view) &&
           memcmp(view.child, child, sizeof view.child) == 0;
}

/* Responds with all applications of CHILD. For an application in another territory, the clerk sees
 * only the public details. */
static void on_searched(void *data, enum kz_pseudonym_result answer,
                        const uint8_t child[static KZ_PSEUDONYM_SIZE])
{
    struct kz_call *call = data;
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_application_view view;
    char hex[2 * KZ_PSEUDONYM_SIZE + 1];
    uint64_t number = 0;
    bool is_found = false;

    if (!require_pseudonym(call, answer)) return;
    json_t *list = json_array();
    while ((number = kz_machine_next_application_of(machine, child, number)) != 0) {
        if (!kz_machine_application(machine, number, &view)) continue;
        bool is_own = kz_auth_has_role(call, KZ_CLERK, view.queue.territory, 0);
        (void)json_array_append_new(list, kz_application_read(call, number, is_own));
        is_found = is_found || is_own;
    }
    if (!is_found) count_miss(call, call->principal.key_hash, KZ_HASH_SIZE);
    kz_reply(call, 200,
             json_pack("{ss so}", "child", kz_hex_write(child, KZ_PSEUDONYM_SIZE, hex),
                       "applications", list));
}

/* Returns true if the authenticated client is a clerk or an administrator, in any territory. */
static bool is_clerk(const struct kz_call *call)
{
    return kz_auth_key_has_role(call, call->principal.key_hash, KZ_CLERK) ||
           kz_auth_key_has_role(call, call->principal.key_hash, KZ_ADMINISTRATOR);
}

void kz_post_search(struct kz_call *call)
{
    if (!require_staff(call)) return;
    if (!is_clerk(call)) {
        kz_reply_error(call, "not_allowed", "only clerks may use this endpoint");
    } else if (may_look_up_child(call, call->principal.key_hash, KZ_HASH_SIZE)) {
        request_pseudonym(call, on_searched);
    }
}

/* The subject of the rate limit for searches in a kindergarten's lists. It differs from the key's
 * own, so that a head who searched in vain can still enrol children. */
struct list_searcher {
    uint8_t key_hash[KZ_HASH_SIZE];
    uint8_t suffix;
};

static struct list_searcher list_searcher_of(const struct kz_call *call)
{
    struct list_searcher searcher = {.suffix = 0};

    memcpy(searcher.key_hash, call->principal.key_hash, KZ_HASH_SIZE);
    return searcher;
}

static bool contains(const json_t *list, const json_t *value)
{
    for (size_t i = 0; i < json_array_size(list); i++)
        if (json_equal(json_array_get(list, i), value)) return true;
    return false;
}

static void on_list_searched(void *data, enum kz_pseudonym_result answer,
                             const uint8_t child[static KZ_PSEUDONYM_SIZE])
{
    static const char *const lists[] = {"referred", "ended", "attending", "arriving"};
    struct kz_call *call = data;
    const struct list_searcher searcher = list_searcher_of(call);

    if (!require_pseudonym(call, answer)) return;
    json_t *kindergarten = read_kindergarten(call, (uint32_t)call->numbers[0]);
    json_t *found = json_array();
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        const json_t *list = json_object_get(kindergarten, lists[i]);
        for (size_t row = 0; row < json_array_size(list); row++) {
            json_t *number = json_object_get(json_array_get(list, row), "application");
            if (is_child(call, (uint64_t)json_integer_value(number), child) &&
                !contains(found, number))
                (void)json_array_append(found, number);
        }
    }
    json_decref(kindergarten);
    if (json_array_size(found) == 0) count_miss(call, &searcher, sizeof searcher);
    kz_reply(call, 200, json_pack("{so}", "applications", found));
}

void kz_post_kindergarten_search(struct kz_call *call)
{
    const struct list_searcher searcher = list_searcher_of(call);

    if (require_kindergarten_staff(call) && may_look_up_child(call, &searcher, sizeof searcher))
        request_pseudonym(call, on_list_searched);
}

static void on_compared(void *data, enum kz_pseudonym_result answer,
                        const uint8_t child[static KZ_PSEUDONYM_SIZE])
{
    struct kz_call *call = data;

    if (!require_pseudonym(call, answer)) return;
    bool is_same = is_child(call, call->numbers[0], child);
    if (!is_same) count_miss(call, &call->numbers[0], sizeof call->numbers[0]);
    kz_reply(call, 200, json_pack("{sb}", "same", (int)is_same));
}

void kz_post_compare(struct kz_call *call)
{
    if (!call->principal.is_family && !call->principal.is_staff) {
        kz_reply_error(call, "unauthorized",
                       "Authorization: a family code or a staff JWS is required");
    } else if (!kz_auth_may_see_private(call, call->numbers[0])) {
        kz_reply_error(call, "not_allowed", NULL);
    } else if (may_look_up_child(call, &call->numbers[0], sizeof call->numbers[0])) {
        request_pseudonym(call, on_compared);
    }
}

/* ---- Enrolment ---- */

static void on_enrolled(struct kz_write *write)
{
    kz_write_reply(write, 200,
                   json_pack("{sI ss sI sI}", "application", (json_int_t)write->call->numbers[0],
                             "state", kz_enum_name(&kz_application_state_names, KZ_ENROLLED),
                             "position", (json_int_t)0, "index", (json_int_t)write->index));
}

static void on_enrol_compared(void *data, enum kz_pseudonym_result answer,
                              const uint8_t child[static KZ_PSEUDONYM_SIZE])
{
    struct kz_call *call = data;

    if (!require_pseudonym(call, answer)) return;
    if (is_child(call, call->numbers[0], child)) {
        kz_signed_submit(call, KZ_ENROL, on_enrolled);
        return;
    }
    count_miss(call, call->principal.key_hash, KZ_HASH_SIZE);
    kz_reply_error(call, "other_child", NULL);
}

/* Enrols a child in a kindergarten. The handler first verifies the staff signature, and then checks
 * that the identity number in the request belongs to the application's child. In the opposite
 * order, an unauthenticated client could learn from the error whether the number matches. */
void kz_post_enrol(struct kz_call *call)
{
    struct kz_signed_command command;
    const char *failure = kz_signed_read(call, KZ_ENROL, &command);
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_application_view view;

    if (failure != NULL) {
        kz_reply_error(call, "invalid", failure);
        return;
    }
    if (!kz_machine_application(machine, call->numbers[0], &view)) {
        kz_reply_error(call, "unknown_application", NULL);
        return;
    }
    if (!kz_signed_verify(call, &command)) {
        kz_reply_error(call, "unauthorized", "signature: does not match this record and key");
        return;
    }
    bool may_enrol = kz_auth_is_head(call, view.kindergarten) ||
                     kz_auth_is_head(call, view.destination) ||
                     kz_auth_has_role(call, KZ_ADMINISTRATOR, view.queue.territory, 0);
    if (!may_enrol && view.state == KZ_REFERRED) {
        kz_reply_error(call, "not_allowed", "the child is referred to another kindergarten");
    } else if (!may_enrol && view.state == KZ_ENROLLED &&
               !kz_write_is_in_ledger(call, command.entry.request, NULL, NULL)) {
        /* The rules would tell a stranger whether the child attends, or is in a transfer. */
        kz_reply_problem(call,
                         &(struct kz_problem){.code = "wrong_state", .reason = "not_arriving"});
    } else if (may_look_up_child(call, call->principal.key_hash, KZ_HASH_SIZE)) {
        request_pseudonym(call, on_enrol_compared);
    }
}
