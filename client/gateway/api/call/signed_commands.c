/* SPDX-License-Identifier: Apache-2.0 */
/* Parses, verifies and submits commands that staff have signed. */
#include "client/gateway/api/call/signed_commands.h"

#include "client/common/crypto/signature.h"
#include "client/gateway/api/call/authentication.h"
#include "client/gateway/api/operations/application_details.h"
#include "client/gateway/api/state/cluster_identity.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/bytes.h"

#include <string.h>

static bool read_base64(const struct kz_call *call, const char *name, uint8_t *out, size_t capacity,
                        size_t *out_size)
{
    const char *text = json_string_value(json_object_get(call->body, name));
    return text != NULL && kz_base64_read(text, strlen(text), out, capacity, out_size);
}

const char *kz_signed_read(const struct kz_call *call, enum kz_entry_type type,
                           struct kz_signed_command *out_command)
{
    uint8_t key[UINT8_MAX];
    uint8_t signature[KZ_SIGNATURE_SIZE];
    uint8_t *record = out_command->record;
    size_t size = 0;
    size_t key_size = 0;
    size_t signature_size = 0;

    if (!read_base64(call, "record", record, KZ_RECORD_SIZE_MAX - KZ_TRAILER_SIZE_MAX, &size) ||
        size < KZ_RECORD_HEADER_SIZE)
        return "record: must be the signed bytes of a record, in base64";
    if (!read_base64(call, "key", key, sizeof key, &key_size) || key_size == 0)
        return "key: must be a SubjectPublicKeyInfo, in base64";
    if (!read_base64(call, "signature", signature, sizeof signature, &signature_size) ||
        signature_size != sizeof signature)
        return "signature: must be 64 bytes, in base64";

    /* Convert the record to the form that the cluster expects. The browser stored the time of
     * signing in the record's header. Append a trailer with that time, the key and the signature,
     * and then clear the time in the header. See "The signature" in
     * docs/reference/ledger-format.md. */
    struct kz_writer tail = kz_writer_init(record + size, KZ_TRAILER_SIZE_MAX);
    kz_write_u64(&tail, (uint64_t)kz_record_time(record));
    kz_write_u8(&tail, (uint8_t)key_size);
    kz_write_bytes(&tail, key, key_size);
    kz_write_bytes(&tail, signature, sizeof signature);
    kz_record_set_time(record, 0);
    out_command->size = size + kz_writer_size(&tail);
    if (kz_record_decode(record, out_command->size, &out_command->entry) != KZ_OK)
        return "record: is malformed, or is not marked as signed";
    if (out_command->entry.type != type) return "record: its type does not match this endpoint";
    if (type == KZ_ACTOR && kz_actor_lacks_key(&out_command->entry.actor_entry))
        return "record: its key_hash is missing; every role except none needs a key";
    uint64_t application = kz_record_application(&out_command->entry);
    if (application != 0 && application != call->numbers[0])
        return "record: its application differs from the one in the path";
    return NULL;
}

bool kz_signed_verify(struct kz_call *call, const struct kz_signed_command *command)
{
    const struct kz_signature *signature = &command->entry.signature;
    uint8_t cluster[KZ_ID_SIZE];
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX];
    size_t size = command->size - kz_record_signature_size(&command->entry);

    if (!kz_cluster_id(call->gateway, cluster)) return false;
    size = kz_record_signed_text(command->record, size, cluster, signature->signed_at, text);
    if (!kz_signature_verify(signature->key, signature->key_size, text, size, signature->bytes))
        return false;
    kz_sha256(signature->key, signature->key_size, call->principal.key_hash);
    call->principal.is_staff = true;
    return true;
}

/* Returns true if the territory's settings still match what the administrator saw on the screen. */
static bool are_settings_as_seen(const struct kz_call *call, const struct kz_policy_fields *policy)
{
    const struct kz_view view = kz_call_view(call);
    json_t *now = kz_view_territory(&view, policy->territory);
    const json_t *settings = json_object_get(now, "settings");
    const char *name = NULL;
    json_t *value = NULL;
    bool is_same = true;

    json_object_foreach(json_object_get(call->body, "seen"), name, value)
    {
        if (now != NULL) is_same = is_same && json_equal(value, json_object_get(settings, name));
    }
    json_decref(now);
    return is_same;
}

/* Returns true if the application still has the values that the user saw on the screen. The request
 * body gives those values in the object `seen`. If there is no such object, nothing is compared.
 *
 * In a request from staff, `seen` must include the fields that the table below marks as required. A
 * missing one counts as a mismatch. Any other field is compared only if `seen` includes it.
 */
static bool is_as_seen(const struct kz_call *call)
{
    static const struct {
        const char *name;
        bool is_required;
    } fields[] = {
        {"state", true},       {"category", true},  {"birth_year", true}, {"kind", true},
        {"applied_at", false}, {"referral", false}, {"extended", false},  {"twins", false},
        {"wishes", false},     {"attends", false},  {"transfer", false},  {"until", false},
    };
    const json_t *seen = json_object_get(call->body, "seen");
    uint64_t number = call->numbers[0];
    bool is_same = true;

    if (seen == NULL) return true;
    json_t *now = kz_application_read(call, number, kz_auth_may_see_private(call, number));
    json_t *family = json_object_get(now, "family");
    if (family != NULL) (void)json_object_update_missing(now, family);
    for (size_t i = 0; now != NULL && i < sizeof fields / sizeof fields[0]; i++) {
        const json_t *value = json_object_get(seen, fields[i].name);
        if (value == NULL && !(fields[i].is_required && call->principal.is_staff)) continue;
        is_same = is_same && json_equal(value, json_object_get(now, fields[i].name));
    }
    json_decref(now);
    return is_same;
}

/* Refuses WRITE if its data has changed since the user viewed it. The field `seen` of the request
 * body holds the values that the user saw. For a change to a territory's settings, POLICY is the
 * new settings, and `seen` is compared with the current ones. For a change to an application,
 * POLICY is NULL, and `seen` is compared with the current application.
 *
 * If a value differs, responds with the error `changed` and returns true. A retry is never refused
 * if its first attempt is already in the ledger.
 */
static bool refuse_changed(struct kz_write *write, const struct kz_policy_fields *policy)
{
    struct kz_call *call = write->call;
    uint64_t application = call->numbers[0];
    struct kz_problem problem = {.code = "changed"};

    if (policy != NULL ? are_settings_as_seen(call, policy) : is_as_seen(call)) return false;
    if (kz_write_is_in_ledger(call, write->request, NULL, NULL)) return false;
    if (policy != NULL)
        problem.title_key = "changed_settings";
    else
        problem.current_version =
            kz_application_read(call, application, kz_auth_may_see_private(call, application));
    kz_write_reply_problem(write, &problem);
    return true;
}

struct kz_write *kz_signed_begin_for_family(struct kz_call *call)
{
    if (!call->principal.is_family) {
        kz_reply_error(call, "unauthorized",
                       "Authorization: Receipt followed by the family code is required");
        return NULL;
    }
    struct kz_write *write = kz_write_begin(call);
    return write == NULL || refuse_changed(write, NULL) ? NULL : write;
}

/* Refuses WRITE and returns true if ENTRY must not be submitted. */
static bool refuse_entry(struct kz_write *write, const struct kz_entry *entry)
{
    const struct kz_machine *machine = kz_mirror_machine(write->call->gateway->mirror);

    if (memcmp(entry->request, write->request, sizeof write->request) != 0) {
        kz_write_reply_error(write, "invalid",
                             "Idempotency-Key: must equal the record's request id");
        return true;
    }
    if (kz_record_rules(entry) > kz_machine_rules(machine)) {
        kz_write_reply_error(write, "older_rules",
                             "this command needs newer rules; all nodes must be upgraded first");
        return true;
    }
    if (entry->type == KZ_POLICY) return refuse_changed(write, &entry->policy);
    return kz_record_application(entry) != 0 && refuse_changed(write, NULL);
}

struct kz_write *kz_signed_begin(struct kz_call *call, enum kz_entry_type type,
                                 struct kz_signed_command *out_command)
{
    const char *failure = kz_signed_read(call, type, out_command);

    if (failure != NULL) {
        kz_reply_error(call, "invalid", failure);
        return NULL;
    }
    if (!kz_signed_verify(call, out_command)) {
        kz_reply_error(call, "unauthorized", "signature: does not match this record and key");
        return NULL;
    }
    struct kz_write *write = kz_write_begin_typed(call, type);
    return write == NULL || refuse_entry(write, &out_command->entry) ? NULL : write;
}

void kz_signed_submit(struct kz_call *call, enum kz_entry_type type,
                      void (*done)(struct kz_write *write))
{
    struct kz_signed_command command;
    struct kz_write *write = kz_signed_begin(call, type, &command);

    if (write == NULL) return;
    if (type == KZ_CLAIM) write->kindergarten = command.entry.claim.kindergarten;
    kz_write_submit_record(write, command.record, command.size, done);
}
