/* SPDX-License-Identifier: Apache-2.0 */
/* The client for the pseudonym server, built on the IPC client. */
#include "client/gateway/pseudonyms/client.h"

#include "client/gateway/ipc/client.h"
#include "client/gateway/pseudonyms/iin.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/hex.h"

#include <stdlib.h>
#include <string.h>

struct kz_pseudonyms {
    struct kz_ipc_client *client;
};

struct pseudonym_request {
    kz_pseudonym_callback callback;
    void *data;
};

struct kz_pseudonyms *kz_pseudonyms_open(uv_loop_t *loop, const char *path)
{
    struct kz_pseudonyms *pseudonyms = kz_allocator_system.allocate(NULL, sizeof *pseudonyms);
    pseudonyms->client = kz_ipc_client_open(loop, path);
    return pseudonyms;
}

void kz_pseudonyms_close(struct kz_pseudonyms *pseudonyms)
{
    kz_ipc_client_close(pseudonyms->client);
    free(pseudonyms);
}

static void on_response(void *data, const char *line)
{
    struct pseudonym_request request = *(struct pseudonym_request *)data;
    uint8_t child[KZ_PSEUDONYM_SIZE] = {0};

    free(data);
    if (line != NULL && kz_hex_read(line, child, sizeof child)) {
        request.callback(request.data, KZ_PSEUDONYM_OK, child);
    } else {
        bool is_none = line != NULL && strcmp(line, "none") == 0;
        request.callback(request.data, is_none ? KZ_PSEUDONYM_NONE : KZ_PSEUDONYM_BUSY, child);
    }
}

void kz_pseudonyms_request(struct kz_pseudonyms *pseudonyms, const char *iin,
                           kz_pseudonym_callback callback, void *data)
{
    static const uint8_t no_pseudonym[KZ_PSEUDONYM_SIZE];

    if (!kz_iin_is_valid(iin)) {
        callback(data, KZ_PSEUDONYM_NONE, no_pseudonym);
        return;
    }
    struct pseudonym_request *request = kz_allocator_system.allocate(NULL, sizeof *request);
    *request = (struct pseudonym_request){callback, data};
    kz_ipc_client_send(pseudonyms->client, iin, on_response, request);
}
