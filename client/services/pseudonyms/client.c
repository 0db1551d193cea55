/* SPDX-License-Identifier: Apache-2.0 */
/* The client for the pseudonym server, built on the IPC client. server.h specifies the protocol. */
#include "client/services/pseudonyms/client.h"

#include "client/common/protocol/oldest_release.h"
#include "client/services/pseudonyms/iin.h"
#include "client/services/pseudonyms/server.h"
#include "client/services/shared/ipc/client.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct kz_pseudonyms {
    struct kz_ipc_client *client;
    bool is_allowed;
    bool is_too_old; /* True if the server did not understand the last request for its rate. */
    struct kz_fingerprint allowed;
    kz_pseudonym_status_callback on_status; /* It is NULL unless a status request is pending. */
    void *status_data;
    uint32_t supply;
    uint32_t rate;
    uint32_t pending_count;
    uint32_t requested_count; /* The pseudonyms requested since the last check began. */
};

struct pseudonym_request {
    struct kz_pseudonyms *pseudonyms;
    kz_pseudonym_callback callback;
    void *data;
};

struct kz_pseudonyms *kz_pseudonyms_open(uv_loop_t *loop, const char *path)
{
    struct kz_pseudonyms *pseudonyms = kz_allocator_system.allocate(NULL, sizeof *pseudonyms);
    pseudonyms->client = kz_ipc_client_open(loop, path);
    pseudonyms->supply = KZ_PSEUDONYM_SERVER_BURST;
    pseudonyms->rate = KZ_PSEUDONYM_DEFAULT_RATE;
    return pseudonyms;
}

void kz_pseudonyms_close(struct kz_pseudonyms *pseudonyms)
{
    kz_ipc_client_close(pseudonyms->client);
    free(pseudonyms);
}

/* ---- The status ---- */

/* Returns the rest of LINE if it begins with PREFIX, and otherwise NULL. */
static const char *after(const char *line, const char *prefix)
{
    return strncmp(line, prefix, strlen(prefix)) == 0 ? line + strlen(prefix) : NULL;
}

void kz_pseudonym_status_parse(const char *line, struct kz_pseudonym_status *out_status)
{
    const char *keys = after(line, "keys ");
    const char *path = after(line, "missing ");
    const char *text = after(line, "unusable ");

    *out_status = (struct kz_pseudonym_status){.state = KZ_KEYS_UNUSABLE};
    if (keys != NULL && strlen(keys) > KZ_FINGERPRINT_TEXT_SIZE &&
        kz_fingerprint_parse(keys, KZ_FINGERPRINT_TEXT_SIZE, &out_status->fingerprint)) {
        out_status->state = KZ_KEYS_LOADED;
        text = keys + KZ_FINGERPRINT_TEXT_SIZE + 1;
    } else if (path != NULL) {
        out_status->state = KZ_KEYS_MISSING;
        text = path;
    } else if (text == NULL) {
        text = "the pseudonym server's status is malformed";
    }
    (void)snprintf(out_status->text, sizeof out_status->text, "%s", text);
}

static void on_status(void *data, const char *line)
{
    struct kz_pseudonyms *pseudonyms = data;
    struct kz_pseudonym_status status = {.state = KZ_KEYS_UNUSABLE};
    kz_pseudonym_status_callback callback = pseudonyms->on_status;

    if (line == NULL || pseudonyms->is_too_old) {
        (void)snprintf(status.text, sizeof status.text,
                       "the pseudonym server %s; run: systemctl restart kezek-pseudonyms",
                       line == NULL ? kz_ipc_client_failure(pseudonyms->client)
                                    : "is " KZ_TOO_OLD_TEXT ", and must be upgraded");
    } else {
        kz_pseudonym_status_parse(line, &status);
    }
    pseudonyms->on_status = NULL;
    callback(pseudonyms->status_data, &status);
}

static void on_supply(void *data, const char *line)
{
    struct kz_pseudonyms *pseudonyms = data;
    const char *text = line == NULL ? NULL : after(line, "supply ");
    uint32_t count = text == NULL ? KZ_PSEUDONYM_SERVER_BURST : (uint32_t)strtoul(text, NULL, 10);

    pseudonyms->supply =
        count > pseudonyms->requested_count ? count - pseudonyms->requested_count : 0;
}

uint32_t kz_pseudonyms_supply(const struct kz_pseudonyms *pseudonyms)
{
    return pseudonyms->supply;
}

static void on_rate(void *data, const char *line)
{
    struct kz_pseudonyms *pseudonyms = data;
    const char *text = line == NULL ? NULL : after(line, "rate ");
    uint32_t rate = text == NULL ? 0 : (uint32_t)strtoul(text, NULL, 10);

    pseudonyms->is_too_old = line != NULL && text == NULL;
    pseudonyms->rate = rate > 0 ? rate : KZ_PSEUDONYM_DEFAULT_RATE;
}

uint32_t kz_pseudonyms_rate(const struct kz_pseudonyms *pseudonyms)
{
    return pseudonyms->rate;
}

void kz_pseudonyms_check(struct kz_pseudonyms *pseudonyms, bool may_generate,
                         kz_pseudonym_status_callback callback, void *data)
{
    KZ_ASSERT(pseudonyms->on_status == NULL);
    pseudonyms->on_status = callback;
    pseudonyms->status_data = data;
    pseudonyms->requested_count = 0;
    kz_ipc_client_send(pseudonyms->client, "supply", on_supply, pseudonyms);
    kz_ipc_client_send(pseudonyms->client, "rate", on_rate, pseudonyms);
    kz_ipc_client_send(pseudonyms->client, may_generate ? "generate" : "status", on_status,
                       pseudonyms);
}

/* ---- Pseudonyms ---- */

static const uint8_t no_pseudonym[KZ_PSEUDONYM_SIZE];

void kz_pseudonyms_allow(struct kz_pseudonyms *pseudonyms, const struct kz_fingerprint *fingerprint)
{
    pseudonyms->is_allowed = fingerprint != NULL;
    if (fingerprint != NULL) pseudonyms->allowed = *fingerprint;
}

static void on_response(void *data, const char *line)
{
    struct pseudonym_request request = *(struct pseudonym_request *)data;
    uint8_t child[KZ_PSEUDONYM_SIZE] = {0};
    bool is_pseudonym = line != NULL && kz_hex_read(line, child, sizeof child);

    free(data);
    request.pseudonyms->pending_count--;
    request.callback(request.data, is_pseudonym ? KZ_PSEUDONYM_OK : KZ_PSEUDONYM_BUSY, child);
}

/* IDENTITY is a valid identity number or the canonical form of a document. */
static void send_request(struct kz_pseudonyms *pseudonyms, const char *identity, unsigned year,
                         kz_pseudonym_callback callback, void *data)
{
    char line[KZ_PSEUDONYM_REQUEST_SIZE + 1];

    if (!pseudonyms->is_allowed || !kz_fingerprint_has_year(&pseudonyms->allowed, year)) {
        callback(data, KZ_PSEUDONYM_BUSY, no_pseudonym);
        return;
    }
    kz_hex_write(pseudonyms->allowed.years[year], KZ_FINGERPRINT_YEAR_SIZE,
                 stpcpy(stpcpy(line, identity), " "));
    struct pseudonym_request *request = kz_allocator_system.allocate(NULL, sizeof *request);
    *request = (struct pseudonym_request){pseudonyms, callback, data};
    pseudonyms->pending_count++;
    pseudonyms->requested_count++;
    if (pseudonyms->supply > 0) pseudonyms->supply--;
    kz_ipc_client_send(pseudonyms->client, line, on_response, request);
    explicit_bzero(line, sizeof line);
}

uint32_t kz_pseudonyms_pending_count(const struct kz_pseudonyms *pseudonyms)
{
    return pseudonyms->pending_count;
}

void kz_pseudonyms_request(struct kz_pseudonyms *pseudonyms, const char *iin,
                           kz_pseudonym_callback callback, void *data)
{
    if (!kz_iin_is_valid(iin) ||
        (pseudonyms->is_allowed &&
         !kz_fingerprint_has_year(&pseudonyms->allowed, kz_iin_year(iin)))) {
        callback(data, KZ_PSEUDONYM_NONE, no_pseudonym);
    } else {
        send_request(pseudonyms, iin, kz_iin_year(iin), callback, data);
    }
}

void kz_pseudonyms_request_document(struct kz_pseudonyms *pseudonyms, const char *document,
                                    kz_pseudonym_callback callback, void *data)
{
    char folded[KZ_DOCUMENT_SIZE];

    if (kz_document_fold(document, folded)) {
        send_request(pseudonyms, folded, KZ_DOCUMENT_KEY_YEAR, callback, data);
    } else {
        callback(data, KZ_PSEUDONYM_NONE, no_pseudonym);
    }
    explicit_bzero(folded, sizeof folded);
}
