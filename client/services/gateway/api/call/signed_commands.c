/* SPDX-License-Identifier: Apache-2.0 */
/* Parses and verifies commands that staff have signed. */
#include "client/services/gateway/api/call/signed_commands.h"

#include "client/common/crypto/signature.h"
#include "client/services/gateway/api/state/cluster_identity.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/bytes.h"

#include <string.h>

static bool read_base64(const json_t *json, const char *name, uint8_t *out, size_t capacity,
                        size_t *out_size)
{
    const char *text = json_string_value(json_object_get(json, name));
    return text != NULL && kz_base64_read(text, strlen(text), out, capacity, out_size);
}

const char *kz_signed_read(const json_t *json, enum kz_entry_type type, uint64_t application,
                           struct kz_signed_command *out_command)
{
    uint8_t key[UINT8_MAX];
    uint8_t signature[KZ_SIGNATURE_SIZE];
    uint8_t *record = out_command->record;
    size_t size = 0;
    size_t key_size = 0;
    size_t signature_size = 0;

    if (!read_base64(json, "record", record, KZ_RECORD_SIZE_MAX - KZ_TRAILER_SIZE_MAX, &size) ||
        size < KZ_RECORD_HEADER_SIZE)
        return "record: must be the signed bytes of a record, in base64";
    if (!read_base64(json, "key", key, sizeof key, &key_size) || key_size == 0)
        return "key: must be a SubjectPublicKeyInfo, in base64";
    if (!read_base64(json, "signature", signature, sizeof signature, &signature_size) ||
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
    uint64_t named = kz_record_application(&out_command->entry);
    if (named != application) return "record: its application differs from the one in the path";
    return NULL;
}

bool kz_signed_verify(const struct kz_gateway *gateway, const struct kz_signed_command *command,
                      uint8_t out_key_hash[static KZ_HASH_SIZE])
{
    const struct kz_signature *signature = &command->entry.signature;
    uint8_t cluster[KZ_ID_SIZE];
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX];
    size_t size = command->size - kz_record_signature_size(&command->entry);

    if (!kz_cluster_id(gateway, cluster)) return false;
    size = kz_record_signed_text(command->record, size, cluster, signature->signed_at, text);
    if (!kz_signature_verify(signature->key, signature->key_size, text, size, signature->bytes))
        return false;
    kz_sha256(signature->key, signature->key_size, out_key_hash);
    return true;
}
