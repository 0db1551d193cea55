/* SPDX-License-Identifier: Apache-2.0 */
/* Handles GET /witnessed/..., GET /consistency/OLD/NEW and GET /api/v1/witnesses. */
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/state/entry_times.h"
#include "client/services/gateway/witness/add_checkpoint.h"
#include "client/services/gateway/witness/submitter.h"

#include <string.h>
#include <time.h>

/* A restore appends a few entries that have the time of the last kept entry. The first entry of the
 * running cluster is among this many after it. */
#define RESTORE_ENTRIES_MAX 16

static void reply_text(struct kz_call *call, const char *text)
{
    kz_reply_bytes(call, 200, "text/plain; charset=utf-8", text, strlen(text));
}

/* Returns the submitter. If there is none, sends an error response and returns NULL. */
static const struct kz_submitter *require_submitter(struct kz_call *call)
{
    const struct kz_submitter *submitter = call->gateway->submitter;

    if (submitter == NULL)
        kz_reply_error(call, "not_found",
                       "this gateway has no log key, and therefore no witnesses");
    return submitter;
}

/* ---- Notes and proofs ---- */

void kz_get_witnessed_checkpoint(struct kz_call *call)
{
    const struct kz_submitter *submitter = require_submitter(call);
    if (submitter == NULL) return;

    const struct kz_published_note *published = kz_submitter_published(submitter);
    if (published->checkpoint.size == 0)
        kz_reply_error(call, "busy", "the gateway has not signed a checkpoint yet");
    else
        reply_text(call, published->text);
}

void kz_get_witness_link(struct kz_call *call)
{
    struct kz_witness_link link;
    char text[KZ_WITNESS_LINK_SIZE];
    const struct kz_submitter *submitter = require_submitter(call);
    if (submitter == NULL) return;

    enum kz_status status = kz_submitter_link(submitter, call->numbers[0], &link);
    if (status == KZ_OK) {
        (void)kz_witness_link_format(&link, text);
        reply_text(call, text);
    } else if (status == KZ_NOT_FOUND || status == KZ_MISMATCH) {
        kz_reply_error(call, "busy",
                       "no witness has cosigned this ledger up to that entry yet; see "
                       "/api/v1/witnesses");
    } else {
        kz_reply_error(call, "busy", "cannot read the gateway's mirror of the ledger");
    }
}

void kz_get_consistency(struct kz_call *call)
{
    const struct kz_mirror *mirror = call->gateway->mirror;
    struct kz_tiles *tiles = kz_mirror_tiles(mirror);
    const struct kz_subtrees subtrees = kz_tiles_subtrees(tiles);
    uint64_t old_size = call->numbers[0];
    uint64_t size = call->numbers[1];
    struct kz_proof proof;
    char text[KZ_HASH_LINES_SIZE];

    if (old_size > size) {
        kz_reply_error(call, "invalid", "in /consistency/OLD/NEW, OLD must not exceed NEW");
    } else if (size > kz_tiles_size(tiles)) {
        kz_reply_error(call, "not_found", "the ledger does not have that many entries yet");
    } else if (kz_proof_consistency(&subtrees, old_size, size, &proof) != KZ_OK) {
        kz_reply_error(call, "busy", "cannot read the gateway's mirror of the ledger");
    } else {
        (void)kz_hash_lines_write(&proof, text);
        reply_text(call, text);
    }
}

/* ---- The state of the witnesses ---- */

static json_t *instant_or_null(const struct kz_local *local, int64_t time)
{
    return time == 0 ? json_null() : kz_json_instant(local, time);
}

static json_t *describe_witness(const struct kz_witness *witness, const struct kz_local *local)
{
    char key[KZ_VERIFIER_KEY_TEXT_SIZE];

    return json_pack("{ss ss ss sI so sb ss?}", "name", witness->key.name, "key",
                     kz_verifier_key_format(&witness->key, key), "state",
                     kz_witness_state_names[witness->state], "size",
                     (json_int_t)witness->cosigned_size, "time",
                     instant_or_null(local, witness->cosigned_time_s * 1000), "is_silent",
                     (int)kz_witness_is_silent(witness, time(NULL)), "problem",
                     witness->problem[0] == '\0' ? NULL : witness->problem);
}

/* Describes the restart that ORIGIN names. Returns JSON null if it names none. */
static json_t *describe_restart(struct kz_gateway *gateway, const char *origin,
                                const struct kz_local *local)
{
    uint64_t kept = kz_origin_last_kept(origin);
    int64_t restart_time = 0;

    if (kept == 0 || kept == INT64_MAX) return json_null();
    int64_t kept_time = kz_entry_time(gateway, kept);
    for (uint64_t i = 1; kept_time != 0 && restart_time == 0 && i <= RESTORE_ENTRIES_MAX; i++) {
        int64_t time = kz_entry_time(gateway, kept + i);
        if (time == 0) break;
        if (time > kept_time) restart_time = time;
    }
    return json_pack("{sI so so}", "from_entry", (json_int_t)kept + 1, "time",
                     instant_or_null(local, restart_time), "kept_time",
                     instant_or_null(local, kept_time));
}

/* Reads the territory that the query names into LOCAL. If there is no such territory, sends an
 * error response and returns false. */
static bool read_territory(struct kz_call *call, struct kz_local *local)
{
    const struct kz_view view = kz_call_view(call);
    char text[KZ_HTTP_HEAD_SIZE_MAX];
    uint64_t territory = 0;

    if (!kz_http_request_field(call->request, "territory", text, sizeof text)) return true;
    if (!kz_number_parse(text, strlen(text), 1, UINT32_MAX, &territory)) {
        kz_reply_error(call, "invalid", "`territory` must be the number of a territory");
        return false;
    }
    if (kz_local_read(&view, (uint32_t)territory, local)) return true;
    kz_reply_error(call, "unknown_territory", NULL);
    return false;
}

void kz_get_witnesses(struct kz_call *call)
{
    const struct kz_submitter *submitter = call->gateway->submitter;
    struct kz_local local = {.territory.utc_offset_minutes = 0};
    char key[KZ_VERIFIER_KEY_TEXT_SIZE];
    unsigned count = 0;

    if (!read_territory(call, &local)) return;
    if (submitter == NULL) {
        kz_reply(call, 200,
                 json_pack("{sn sn s[] sn}", "origin", "log_key", "witnesses", "restart"));
        return;
    }
    const struct kz_verifier_key *log_key = kz_submitter_log_key(submitter);
    const struct kz_witness *witnesses = kz_submitter_witnesses(submitter, &count);
    json_t *list = json_array();
    for (unsigned i = 0; i < count; i++)
        (void)json_array_append_new(list, describe_witness(&witnesses[i], &local));
    kz_reply(call, 200,
             json_pack("{ss ss so so}", "origin", log_key->name, "log_key",
                       kz_verifier_key_format(log_key, key), "witnesses", list, "restart",
                       describe_restart(call->gateway, log_key->name, &local)));
}
