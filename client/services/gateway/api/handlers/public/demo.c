/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for the endpoints that exist only in a demonstration. They let any visitor register a
 * staff device and move the clock forward. */
#include "client/services/gateway/api/call/body.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/operations/submit.h"
#include "client/services/gateway/views/staff/actors.h"
#include "log/files/atomic_file.h"
#include "log/files/private_keys.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/bytes.h"

#include <stdio.h>
#include <string.h>

/* A demo can move its clock to the next daily event: the evening publication of free places, or
 * their opening in the morning. The clock is set to this many milliseconds before the event. */
#define LEAD_MS 10000

/* ---- Devices ---- */

static void on_actor_added(struct kz_call *call)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_actor_fields actor;
    bool is_found = kz_machine_actor(machine, call->write.new_actor, &actor);

    kz_reply(call, 201, is_found ? kz_view_actor(&actor) : NULL);
}

/* Fills COMMAND from BODY. Returns NULL on success, or an error message. */
static const char *read_device(const json_t *body, struct kezek_command *command)
{
    const char *role = json_string_value(json_object_get(body, "role"));
    const char *key = json_string_value(json_object_get(body, "key"));
    json_int_t territory = json_integer_value(json_object_get(body, "territory"));
    json_int_t kindergarten = json_integer_value(json_object_get(body, "kindergarten"));
    uint8_t spki[UINT8_MAX];
    size_t size = 0;

    if (key == NULL || !kz_base64_read(key, strlen(key), spki, sizeof spki, &size) || size == 0)
        return "key: must be a SubjectPublicKeyInfo, in base64";
    if (role == NULL || kezek_command_set(command, "role", role, NULL) != KEZEK_OK)
        return "role: must be administrator, clerk, kindergarten or auditor";
    if (territory < 0 || territory > UINT32_MAX || kindergarten < 0 || kindergarten > UINT32_MAX)
        return "territory, kindergarten: must be numbers between 0 and 4294967295";
    command->territory = (uint32_t)territory;
    command->kindergarten = (uint32_t)kindergarten;
    kz_sha256(spki, size, command->key_hash);
    return NULL;
}

/* Returns an unused ID for a new actor (a registered key). It is higher than every actor ID in the
 * ledger. It is also higher than the ID that was returned last, which a concurrent request may not
 * have written to the ledger yet. */
static uint32_t next_number(const struct kz_gateway *gateway)
{
    static uint32_t last;
    const struct kz_machine *machine = kz_mirror_machine(gateway->mirror);
    struct kz_actor_fields actor;

    for (uint32_t ordinal = 1; kz_machine_actor_at(machine, ordinal, &actor); ordinal++)
        if (actor.number > last) last = actor.number;
    return ++last;
}

/* Finds an actor (a registered key) with the same key, role, territory and kindergarten as the one
 * that COMMAND would register. Returns false if there is none. */
static bool find_same(const struct kz_gateway *gateway, const struct kezek_command *command,
                      struct kz_actor_fields *out_actor)
{
    const struct kz_machine *machine = kz_mirror_machine(gateway->mirror);

    out_actor->number = 0;
    while (kz_machine_next_actor_of_key(machine, command->key_hash, out_actor->number, out_actor)) {
        if (strcmp(kz_enum_name(&kz_role_names, out_actor->role), command->role) == 0 &&
            out_actor->territory == command->territory &&
            out_actor->kindergarten == command->kindergarten)
            return true;
    }
    return false;
}

/* A duplicate of a request in flight has another actor number, so the ledger refuses it. */
static void on_conflict(struct kz_call *call)
{
    kz_reply_error(call, "busy", "a request with this Idempotency-Key is being written; retry");
}

void kz_post_demo_staff(struct kz_call *call)
{
    const struct kz_gateway *gateway = call->gateway;
    struct kezek_command command = {sizeof command, .type = "actor"};
    struct kz_actor_fields actor;

    if (gateway->administrator == NULL) {
        kz_reply_error(call, "not_found", "this endpoint exists only in a demonstration");
        return;
    }
    if (!kz_body_read_optional_id(call)) return;
    const char *failure = read_device(call->body, &command);
    if (failure != NULL) {
        kz_reply_error(call, "invalid", failure);
    } else if (find_same(gateway, &command, &actor)) {
        kz_reply(call, 201, kz_view_actor(&actor));
    } else if (kz_has_request(call->write.request) && kz_call_is_in_ledger(call)) {
        kz_reply_error(call, "conflict", "Idempotency-Key: already used; generate a new key");
    } else {
        call->write.on_conflict = on_conflict;
        call->write.client = kezek_uv_client(gateway->administrator);
        command.number = call->write.new_actor = next_number(gateway);
        kz_write_submit(call, &command, on_actor_added);
    }
}

/* ---- The clock ---- */

/* Atomically writes the requested time to PATH. The program that runs the demonstration's nodes
 * reads it from there. */
static enum kz_status write_clock_file(const char *path, const char *instant,
                                       struct kz_error *error)
{
    char line[KZ_INSTANT_SIZE + 1];
    int size = snprintf(line, sizeof line, "%s\n", instant);
    const struct kz_atomic_file file = {.bytes = line, .size = (size_t)size, .mode = 0644};

    enum kz_status status = kz_private_keys_protect(path, error);
    return status == KZ_OK ? kz_atomic_file_write(path, &file, error) : status;
}

/* Derives the id of a move from the request's id and arguments. It is all zeros without a key. */
static void identify_move(const struct kz_call *call, const char *to, uint32_t territory,
                          uint8_t out_id[static KZ_SHA256_SIZE])
{
    uint8_t bytes[KZ_ID_SIZE + 4 + 1];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);

    kz_write_bytes(&writer, call->write.request, KZ_ID_SIZE);
    kz_write_u32(&writer, territory);
    kz_write_u8(&writer, (uint8_t)to[0]);
    kz_sha256(bytes, sizeof bytes, out_id);
    if (!kz_has_request(call->write.request)) memset(out_id, 0, KZ_SHA256_SIZE);
}

void kz_post_demo_clock(struct kz_call *call)
{
    const struct kz_gateway *gateway = call->gateway;
    const struct kz_view view = kz_call_view(call);
    const char *to = json_string_value(json_object_get(call->body, "to"));
    json_int_t territory = json_integer_value(json_object_get(call->body, "territory"));
    char instant[KZ_INSTANT_SIZE];
    uint8_t id[KZ_SHA256_SIZE];
    struct kz_local local;
    struct kz_error error;

    if (gateway->demo_clock_file == NULL) {
        kz_reply_error(call, "not_found", "this demonstration's clock cannot be moved");
        return;
    }
    if (!kz_body_read_optional_id(call)) return;
    if (to == NULL || (strcmp(to, "evening") != 0 && strcmp(to, "morning") != 0)) {
        kz_reply_error(call, "invalid", "to: must be evening or morning");
        return;
    }
    if (territory < 1 || territory > UINT32_MAX ||
        !kz_local_read(&view, (uint32_t)territory, &local)) {
        kz_reply_error(call, "unknown_territory", "territory: must be a territory number");
        return;
    }
    /* Never jump past an evening, because free places are published then (rule R22) and that day's
     * publication would be skipped. If the request asks for the next morning but an evening comes
     * first, jump to that evening instead. */
    bool is_evening = strcmp(to, "evening") == 0 || local.next_evening < local.next_morning;
    int64_t wanted = (is_evening ? local.next_evening : local.next_morning) - LEAD_MS;
    if (wanted < view.now) wanted = view.now;
    identify_move(call, to, (uint32_t)territory, id);
    int64_t earlier = kz_recent_changes_find(&gateway->recent_changes, id);
    kz_instant_write(earlier != 0 ? earlier : wanted, local.territory.utc_offset_minutes, instant);
    if (earlier != 0 || write_clock_file(gateway->demo_clock_file, instant, &error) == KZ_OK) {
        if (earlier == 0) kz_recent_changes_add(&call->gateway->recent_changes, id, wanted);
        kz_reply(call, 202, json_pack("{ss}", "wanted", instant));
    } else {
        kz_mirror_note_disk_error(gateway->mirror, &error);
        kz_reply_error(call, "busy", "the demonstration's clock file cannot be written");
    }
}
