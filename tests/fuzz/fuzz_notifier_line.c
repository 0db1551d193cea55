/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the line of a request to the notifier. The input is decoded as a line. If it is a JSON
 * object, it must also survive a round trip as a body. */
#include "client/services/shared/ipc/notifier_line.h"
#include "statemachine/base/assert.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_round_trip(const char *body)
{
    json_t *envelope = json_pack("{ss si si ss ss ss}", "do", "look", "application", 1, "index", 2,
                                 "code", "", "staff", "a.b.c", "query", "");
    char *line = kz_notifier_line_encode(envelope, body, strlen(body));
    json_t *json = json_loads(line, 0, NULL);
    char *decoded = kz_notifier_line_decode(line, envelope);

    KZ_ASSERT(json != NULL && strchr(line, '\n') == NULL && strcmp(decoded, body) == 0);
    free(decoded);
    json_decref(json);
    free(line);
    json_decref(envelope);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = strndup((const char *)data, size);

    if (text == NULL) return 0;
    json_t *json = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
    free(kz_notifier_line_decode(text, json));
    if (json_is_object(json)) check_round_trip(text);
    json_decref(json);
    free(text);
    return 0;
}
