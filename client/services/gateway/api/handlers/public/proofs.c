/* SPDX-License-Identifier: Apache-2.0 */
/* Handles GET /checkpoint, GET /tile/... and GET /api/v1/applications/N/proof. */
#include "client/services/gateway/api/call/authentication.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/state/entry_times.h"
#include "client/services/gateway/api/state/recent_entries.h"
#include "client/services/gateway/witness/submitter.h"
#include "log/tlog_tiles.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

/* ---- Checkpoints ---- */

void kz_get_checkpoint(struct kz_call *call)
{
    const struct kz_verified_checkpoint *verified = kz_mirror_checkpoint(call->gateway->mirror);
    char text[KZ_SIGNED_CHECKPOINT_SIZE];

    if (verified->entry == 0) {
        kz_reply_error(call, "busy", "the nodes have not signed a checkpoint yet");
        return;
    }
    size_t size = kz_signed_checkpoint_format(verified->cluster, &verified->checkpoint, text);
    kz_reply_bytes(call, 200, "text/plain; charset=utf-8", text, size);
}

/* ---- Tiles ---- */

static void reply_tile(struct kz_call *call, enum kz_status status, const void *bytes, size_t size)
{
    if (status == KZ_NOT_FOUND) {
        kz_reply_error(call, "not_found", "the ledger has no such tile yet");
    } else if (status != KZ_OK) {
        struct kz_error error;
        (void)kz_error_set(&error, status, "cannot read %s: %s", call->request->path,
                           kz_status_text(status));
        kz_mirror_note_disk_error(call->gateway->mirror, &error);
        kz_reply_error(call, "busy", "cannot read the gateway's mirror of the ledger");
    } else {
        kz_reply_bytes(call, 200, "application/octet-stream", bytes, size);
    }
}

/* Parses the path of a tile of hashes or, if IS_BUNDLE, of entries. On failure, sends an error
 * response. */
static bool read_tile(struct kz_call *call, bool is_bundle, struct kz_tile *out_tile)
{
    const char *name = call->request->path + strlen("/tile/");

    if (kz_tile_parse(name, strlen(name), out_tile) && out_tile->is_bundle == is_bundle)
        return true;
    kz_reply_error(call, "not_found",
                   "the path must be /tile/LEVEL/NNN, as specified by C2SP tlog-tiles");
    return false;
}

void kz_get_tile(struct kz_call *call)
{
    uint8_t hashes[KZ_TILE_WIDTH][KZ_LEAF_HASH_SIZE];
    struct kz_tile tile;

    if (!read_tile(call, false, &tile)) return;
    enum kz_status status = kz_tiles_read(kz_mirror_tiles(call->gateway->mirror), &tile, hashes);
    reply_tile(call, status, hashes, (size_t)tile.width * KZ_LEAF_HASH_SIZE);
}

void kz_get_entry_bundle(struct kz_call *call)
{
    struct kz_tile tile;
    size_t size = 0;

    if (!read_tile(call, true, &tile)) return;
    uint8_t *bytes = kz_allocator_system.allocate(NULL, KZ_BUNDLE_SIZE_MAX);
    enum kz_status status =
        kz_tlog_bundle(kz_mirror_log(call->gateway->mirror), &tile, bytes, &size, NULL);
    reply_tile(call, status, bytes, size);
    free(bytes);
}

/* ---- Proofs ---- */

/* Extracts two numbers from the proof TEXT, whose format is in client/replay/proof/proof_text.h.
 * - OUT_POSITION receives the queue position that TEXT proves. It is 0 if TEXT proves a ledger
 *   entry instead of a position.
 * - OUT_LAST_INDEX receives the index of the last entry that the signed checkpoint in TEXT covers.
 *   This index is on the line after the cluster id. */
static bool read_proof(const char *text, uint64_t *out_position, uint64_t *out_last_index)
{
    const char *line = strchr(text, '\n');
    const char *position = line == NULL ? NULL : strchr(line, ' ');
    const char *checkpoint = strstr(text, "\nkezek/");
    const char *at = checkpoint == NULL ? NULL : strchr(checkpoint + 1, '\n');

    if (position == NULL || at == NULL) return false;
    *out_position = strtoull(position, NULL, 10);
    *out_last_index = strtoull(at, NULL, 10);
    return true;
}

static void find_call(void *context, const struct kz_step *step, const struct kz_move *move)
{
    uint32_t *index = context;

    if (move->cause == KZ_CAUSE_OWN_CALLED) *index = step->index;
}

/* Appends a witness link to the proof TEXT, if witnesses have cosigned the entries of its
 * checkpoint. A proof is valid without one. */
static void append_link(const struct kz_gateway *gateway, char text[static KZ_PROOF_TEXT_SIZE])
{
    struct kz_witness_link link;
    uint64_t position = 0;
    uint64_t at = 0;
    size_t size = strlen(text);

    KZ_ASSERT(size + KZ_WITNESS_LINK_SIZE <= KZ_PROOF_TEXT_SIZE);
    if (gateway->submitter != NULL && read_proof(text, &position, &at) &&
        kz_submitter_link(gateway->submitter, at, &link) == KZ_OK)
        (void)kz_witness_link_format(&link, text + size);
}

/* Writes a proof of the entry INDEX. It prefers the witnessed checkpoint to the last one, which in
 * a busy cluster is always too new to be witnessed. */
static enum kz_status prove_entry(const struct kz_gateway *gateway, uint64_t index,
                                  char out_text[static KZ_PROOF_TEXT_SIZE])
{
    struct kz_mirror *mirror = gateway->mirror;
    const struct kz_published_note *note =
        gateway->submitter == NULL ? NULL : kz_submitter_published(gateway->submitter);

    if (note == NULL || note->checkpoint.count == 0 || index > note->source.checkpoint.at)
        return kz_mirror_prove_entry(mirror, index, out_text, NULL);
    return kz_prove_entry(kz_mirror_log(mirror), kz_mirror_tiles(mirror), note->source.cluster,
                          &note->source.checkpoint, index, out_text, NULL);
}

/* Writes a proof of the queue position of the application VIEW. When it is a family's turn to
 * choose a place (state KZ_CALLED), its application has no position any more. In that case, the
 * function instead proves the ledger entry that gave the family its turn. */
static enum kz_status prove(const struct kz_gateway *gateway,
                            const struct kz_application_view *view,
                            char out_text[static KZ_PROOF_TEXT_SIZE])
{
    const struct kz_mirror *mirror = gateway->mirror;
    uint32_t call = 0;
    enum kz_status status = kz_mirror_prove_position(mirror, view->number, out_text, NULL);

    if (status == KZ_OK || view->state != KZ_CALLED) return status;
    (void)kz_mirror_explain(mirror, view->number, find_call, &call);
    return prove_entry(gateway, call, out_text);
}

/* Returns the time of entry INDEX in TERRITORY's local time, or JSON null if it cannot be read. */
static json_t *instant_of(const struct kz_call *call, uint64_t index, uint32_t territory)
{
    const struct kz_view view = kz_call_view(call);
    int64_t time = kz_entry_time(call->gateway, index);
    struct kz_local local;

    if (time == 0 || !kz_local_read(&view, territory, &local)) return json_null();
    return kz_json_instant(&local, time);
}

/* Sends the error response for an application that has no proof. Proofs are based on signed
 * checkpoints. In the states KZ_WAITING and KZ_CALLED, the next checkpoint will provide a proof.
 * The error is then `busy`, and includes the time of the latest checkpoint. In any other state, the
 * error is `wrong_state`. */
static void refuse_proof(struct kz_call *call, const struct kz_application_view *view)
{
    struct kz_gateway *gateway = call->gateway;
    const struct kz_verified_checkpoint *last =
        view->state == KZ_CALLED ? kz_mirror_checkpoint(gateway->mirror)
                                 : kz_mirror_positions_checkpoint(gateway->mirror);

    if (view->state != KZ_CALLED && view->state != KZ_WAITING) {
        kz_reply_error(call, "wrong_state",
                       "the application was not waiting when the last checkpoint was signed");
        return;
    }
    kz_reply_problem(call,
                     &(struct kz_problem){.code = "busy",
                                          .detail = "the nodes have not signed this position yet",
                                          .at = kz_entry_time(gateway, last->checkpoint.at),
                                          .territory = view->queue.territory});
}

/* Returns true if ENTRY is an accepted command for APPLICATION. The leader's entries are
 * excluded, because a `transfer` names other families. */
static bool is_own_command(const struct kz_entry_summary *entry, uint64_t application)
{
    return entry->application == application && entry->result == KZ_RESULT_OK &&
           !kz_type_is_clock(entry->type);
}

/* Responds with the proof of the entry INDEX, if it is a command for the application VIEW. */
static void reply_command_proof(struct kz_call *call, const struct kz_application_view *view,
                                uint64_t index)
{
    const struct kz_gateway *gateway = call->gateway;
    struct kz_entry_summary entry = {.application = 0};
    char text[KZ_PROOF_TEXT_SIZE];
    uint64_t position = 0;
    uint64_t at = 0;

    if (!kz_auth_is_family_or_clerk(call, view->queue.territory)) {
        kz_reply_error(call, call->principal.has_key ? "not_allowed" : "unauthorized",
                       "entry: needs the family code, or the role clerk in this territory");
    } else if (index <= kz_mirror_applied(gateway->mirror) &&
               kz_recent_read(gateway->recent, gateway->mirror, index, &entry, 1) == 0) {
        kz_reply_error(call, "busy", "cannot read the gateway's mirror of the ledger");
    } else if (!is_own_command(&entry, view->number)) {
        kz_reply_error(call, "not_found", "entry: is not an accepted command for this application");
    } else if (prove_entry(gateway, index, text) != KZ_OK || !read_proof(text, &position, &at)) {
        kz_reply_error(call, "busy", "the nodes have not signed this entry yet; retry later");
    } else {
        append_link(gateway, text);
        kz_reply(call, 200,
                 json_pack("{sI si sI so ss}", "application", (json_int_t)view->number, "position",
                           0, "at", (json_int_t)at, "time",
                           instant_of(call, at, view->queue.territory), "proof", text));
    }
}

void kz_get_proof(struct kz_call *call)
{
    struct kz_gateway *gateway = call->gateway;
    const struct kz_machine *machine = kz_mirror_machine(gateway->mirror);
    uint64_t number = call->numbers[0];
    struct kz_application_view view;
    char text[KZ_PROOF_TEXT_SIZE];
    uint64_t position = 0;
    uint64_t at = 0;
    int64_t entry = 0;

    if (!kz_http_query_number(call->request->query, "entry", 1, INT64_MAX, &entry)) {
        kz_reply_error(call, "invalid", "entry: must be the index of a ledger entry");
        return;
    }
    if (!kz_machine_application(machine, number, &view)) {
        kz_reply_error(call, "unknown_application", NULL);
        return;
    }
    if (entry != 0) {
        reply_command_proof(call, &view, (uint64_t)entry);
        return;
    }
    if (kz_mirror_checkpoint(gateway->mirror)->entry == 0) {
        kz_reply_error(call, "busy", "the nodes have not signed a checkpoint yet");
        return;
    }
    if (prove(gateway, &view, text) != KZ_OK || !read_proof(text, &position, &at)) {
        refuse_proof(call, &view);
        return;
    }
    append_link(gateway, text);
    json_t *time = instant_of(call, at, view.queue.territory);
    json_t *response =
        json_pack("{sI sI sI so ss}", "application", (json_int_t)number, "position",
                  (json_int_t)position, "at", (json_int_t)at, "time", time, "proof", text);
    if (kz_auth_is_family_or_clerk(call, view.queue.territory) &&
        prove_entry(gateway, number, text) == KZ_OK) {
        append_link(gateway, text);
        (void)json_object_set_new(response, "entry", json_string(text));
    }
    kz_reply(call, 200, response);
}
