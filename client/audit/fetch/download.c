/* SPDX-License-Identifier: Apache-2.0 */
/* Assembles a ledger file from the gateway's routes. The portal's page makes the same requests:
 *
 * 1. The cluster's ID, which a restore changes. It is compared in steps 3 and 6.
 * 2. The witnessed note. It comes before the size, so that the file has all entries that it covers.
 * 3. The size: the index that the gateway has applied. A gateway receives only committed entries.
 *    The size in /checkpoint would omit the entry that holds that checkpoint's signatures.
 * 4. The last bundle.
 * 5. All bundles. The last must be unchanged, or the ledger was replaced under the same ID.
 * 6. The ID again. Unlike a bundle, it is refused by a gateway that differs from its cluster.
 *
 * Only one request is pending at a time, so a family's request waits for at most one bundle. */
#include "client/audit/fetch/download.h"

#include "client/replay/proof/witnessed_checkpoint.h"
#include "log/backup/progress_line.h"
#include "log/ledger_file/writer.h"
#include "statemachine/base/hex.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>

#define PATH_SIZE      64
#define HEAD_PATH      "/api/v1/staff"
#define WITNESSES_PATH "/api/v1/witnesses"
#define NOTE_PATH      "/witnessed/checkpoint"

struct ledger_download {
    struct kz_portal_client *client;
    const char *origin;
    uint8_t cluster[KZ_ID_SIZE];
    struct kz_ledger_file_header header;
    char note[KZ_LEDGER_FILE_NOTE_SIZE_MAX];
    uint64_t witnessed_count;
    uint64_t last_bundle;
    uint8_t last_bundle_hash[KZ_SHA256_SIZE];
    bool lacks_role;
    struct kz_progress_line progress;
};

static enum kz_status fail_unexpected(const struct ledger_download *download, const char *path,
                                      long http_status, struct kz_error *error)
{
    return kz_error_set(error, KZ_MALFORMED,
                        "the response from %s%s (HTTP status %ld) is not what a Kezek portal "
                        "sends; check --from, and any proxy on the way",
                        download->origin, path, http_status);
}

static enum kz_status fail_replaced(const struct ledger_download *download, struct kz_error *error)
{
    return kz_error_set(error, KZ_IO,
                        "the ledger at %s was replaced during the download, for example by a "
                        "restore; fetch it again, and ask the department what happened",
                        download->origin);
}

/* Pauses because the gateway lacks the entry INDEX, or fails if the RETRIES have run out. */
static enum kz_status wait_for_entry(const struct ledger_download *download, uint64_t index,
                                     struct kz_portal_retries *retries, struct kz_error *error)
{
    enum kz_status status = kz_error_set(
        error, KZ_UNAVAILABLE, "%s does not have entry %" PRIu64 " yet", download->origin, index);
    return kz_portal_client_back_off(download->client, retries, error) ? KZ_OK : status;
}

/* ---- The cluster, the note and the size ---- */

static enum kz_status read_head(const struct ledger_download *download,
                                uint8_t out_cluster[static KZ_ID_SIZE], uint64_t *out_index,
                                struct kz_error *error)
{
    struct kz_portal_response response;
    enum kz_status status = kz_portal_client_get(download->client, HEAD_PATH, &response, error);
    if (status != KZ_OK) return status;

    json_t *json = json_loadb((const char *)response.body, response.size, 0, NULL);
    const char *id = json_string_value(json_object_get(json, "cluster"));
    bool is_valid = id != NULL && response.index > 0 && response.index <= UINT32_MAX &&
                    kz_hex_read(id, out_cluster, KZ_ID_SIZE);
    json_decref(json);
    if (!is_valid) return fail_unexpected(download, HEAD_PATH, response.status, error);
    *out_index = response.index;
    return KZ_OK;
}

/* Waits until the gateway has applied the entry INDEX_MIN of the download's cluster. */
static enum kz_status await_head(const struct ledger_download *download, uint64_t index_min,
                                 uint64_t *out_index, struct kz_error *error)
{
    struct kz_portal_retries retries = {0};
    uint8_t cluster[KZ_ID_SIZE];

    for (;;) {
        enum kz_status status = read_head(download, cluster, out_index, error);
        if (status != KZ_OK) return status;
        if (memcmp(cluster, download->cluster, KZ_ID_SIZE) != 0)
            return fail_replaced(download, error);
        if (*out_index >= index_min) return KZ_OK;
        status = wait_for_entry(download, index_min, &retries, error);
        if (status != KZ_OK) return status;
    }
}

/* Leaves the note empty only if the portal has no witnesses. */
static enum kz_status read_note(struct ledger_download *download, struct kz_error *error)
{
    struct kz_portal_response response;
    struct kz_witnessed_checkpoint checkpoint;
    enum kz_status status =
        kz_portal_client_get(download->client, WITNESSES_PATH, &response, error);
    if (status != KZ_OK) return status;

    json_t *json = json_loadb((const char *)response.body, response.size, 0, NULL);
    const json_t *origin = json_object_get(json, "origin");
    bool is_valid = origin != NULL;
    bool has_witnesses = !json_is_null(origin);
    json_decref(json);
    if (!is_valid) return fail_unexpected(download, WITNESSES_PATH, response.status, error);
    if (!has_witnesses) return KZ_OK;

    status = kz_portal_client_get(download->client, NOTE_PATH, &response, error);
    if (status != KZ_OK) return status;
    const char *text = (const char *)response.body;
    if (response.size > sizeof download->note ||
        kz_witnessed_note_parse(text, response.size, &checkpoint, NULL) != KZ_OK)
        return kz_error_set(error, KZ_MALFORMED,
                            "the portal has witnesses, but %s" NOTE_PATH " did not return their "
                            "note (HTTP status %ld); report this to the portal's operator",
                            download->origin, response.status);
    download->header.note = memcpy(download->note, text, response.size);
    download->header.note_size = (uint32_t)response.size;
    download->witnessed_count = checkpoint.size;
    return KZ_OK;
}

/* Reads the size, and gives the gateway time to reach the note. If entries were lost, it never
 * does, and the shorter ledger with that note is the evidence. */
static enum kz_status read_size(struct ledger_download *download, struct kz_error *error)
{
    struct kz_portal_retries retries = {0};
    enum kz_status status;

    do {
        status = await_head(download, 0, &download->header.entry_count, error);
    } while (status == KZ_OK && download->header.entry_count < download->witnessed_count &&
             wait_for_entry(download, download->witnessed_count, &retries, error) == KZ_OK);
    return status;
}

/* ---- Bundles ---- */

/* Writes a path such as /tile/entries/x001/234.p/17. NUMBER has at most nine digits. */
static void write_bundle_path(uint64_t number, uint32_t count, char out[static PATH_SIZE])
{
    char *end = stpcpy(out, "/tile/entries/");

    for (uint64_t unit = 1000000; unit > 1; unit /= 1000)
        if (number >= unit)
            end += snprintf(end, sizeof "x000/", "x%03" PRIu64 "/", number / unit % 1000);
    end += snprintf(end, sizeof "000", "%03" PRIu64, number % 1000);
    if (count < KZ_TILE_WIDTH) (void)snprintf(end, sizeof ".p/255", ".p/%" PRIu32, count);
}

static enum kz_status read_bundle(struct ledger_download *download, uint64_t number,
                                  struct kz_portal_response *response, struct kz_error *error)
{
    struct kz_bundle_record records[KZ_TILE_WIDTH];
    struct kz_portal_retries retries = {0};
    char path[PATH_SIZE];
    uint32_t count = kz_ledger_file_count_in(number, download->header.entry_count);
    uint64_t applied = 0;

    write_bundle_path(number, count, path);
    for (;;) {
        enum kz_status status = kz_portal_client_get(download->client, path, response, error);
        if (status != KZ_OK) return status;
        if (response->status != 404) break;
        status = await_head(download, 0, &applied, error);
        if (status == KZ_OK)
            status = wait_for_entry(download, number * KZ_TILE_WIDTH + count, &retries, error);
        if (status != KZ_OK) return status;
    }
    download->lacks_role = response->status == 403;
    if (download->lacks_role)
        return kz_error_set(error, KZ_IO,
                            "%s does not allow this key to read the ledger: it needs the role "
                            "auditor for all territories",
                            download->origin);
    if (kz_ledger_file_split(response->body, response->size, count, records)) return KZ_OK;
    return fail_unexpected(download, path, response->status, error);
}

static enum kz_status pin_last_bundle(struct ledger_download *download, struct kz_error *error)
{
    struct kz_portal_response response;

    download->last_bundle = (download->header.entry_count - 1) / KZ_TILE_WIDTH;
    enum kz_status status = read_bundle(download, download->last_bundle, &response, error);
    if (status == KZ_OK) kz_sha256(response.body, response.size, download->last_bundle_hash);
    return status;
}

static enum kz_status fill_block(void *context, struct kz_ledger_file_block *block,
                                 struct kz_error *error)
{
    struct ledger_download *download = context;
    struct kz_portal_response response;
    uint8_t hash[KZ_SHA256_SIZE];
    uint64_t applied = 0;

    kz_progress_line_show(&download->progress, block->tile.number * KZ_TILE_WIDTH);
    enum kz_status status = read_bundle(download, block->tile.number, &response, error);
    if (status != KZ_OK) return status;
    memcpy(block->bundle, response.body, response.size);
    block->bundle_size = response.size;
    if (block->tile.number < download->last_bundle) return KZ_OK;

    kz_sha256(block->bundle, block->bundle_size, hash);
    if (memcmp(hash, download->last_bundle_hash, sizeof hash) != 0)
        return fail_replaced(download, error);
    return await_head(download, download->header.entry_count, &applied, error);
}

enum kz_status kz_download_ledger(struct kz_portal_client *client, const char *path,
                                  struct kz_download_outcome *outcome, struct kz_error *error)
{
    struct ledger_download download = {.client = client, .origin = kz_portal_client_origin(client)};
    struct kz_ledger_file_header *header = &download.header;

    enum kz_status status = kz_ledger_file_check_new(path, error);
    if (status == KZ_OK)
        status = read_head(&download, download.cluster, &header->entry_count, error);
    if (status == KZ_OK) status = read_note(&download, error);
    if (status == KZ_OK) status = read_size(&download, error);
    if (status == KZ_OK) status = pin_last_bundle(&download, error);
    if (status == KZ_OK) {
        download.progress = kz_progress_line_start("fetched", header->entry_count);
        status = kz_ledger_file_write(path, header, fill_block, &download, error);
        kz_progress_line_end(&download.progress);
    }
    *outcome = (struct kz_download_outcome){.entry_count = header->entry_count,
                                            .witnessed_count = download.witnessed_count,
                                            .has_note = header->note_size > 0,
                                            .lacks_role = download.lacks_role};
    return status;
}
