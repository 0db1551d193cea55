/* SPDX-License-Identifier: Apache-2.0 */
/* Handles POST /api/v1/territories/N/trial, which runs a what-if simulation of a territory with
 * different settings. */
#include "client/common/json/json_lines.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/whatif/launcher.h"
#include "client/services/gateway/whatif/process.h"

#include <stdlib.h>
#include <string.h>

static void on_simulated(void *data, int code, char *text, size_t size)
{
    struct kz_call *call = data;

    if (code == 0) {
        kz_reply_text(call, text, size);
    } else if (code == KZ_WHATIF_SHORT) {
        kz_reply(call, 200, json_pack("{sn sn sn sn}", "from", "to", "was", "with"));
    } else if (code == KZ_WHATIF_REFUSED) {
        kz_reply_error(call, "invalid",
                       "the rules refuse these settings (docs/reference/rules.md, R11)");
    } else {
        kz_reply_error(call, "busy",
                       "the what-if simulation could not finish; see the gateway's log");
    }
}

/* Builds the command whose effect is to be simulated: a `policy` command that gives a territory the
 * settings in the request body. Returns the command as an allocated line of JSON. If the settings
 * are invalid, sends an error response and returns NULL. */
static char *make_policy_command(struct kz_call *call)
{
    static struct kz_line line;
    struct kz_error error = {.text = "a setting is out of range (docs/reference/rules.md, R11)"};

    (void)json_object_set_new(call->body, "type", json_string("policy"));
    (void)json_object_set_new(call->body, "territory", json_integer((json_int_t)call->numbers[0]));
    char *text = json_dumps(call->body, JSON_COMPACT);
    if (text != NULL &&
        kz_line_parse(text, strlen(text), KZ_LINE_COMMAND, &line, &error) == KZ_OK &&
        kz_entry_in_range(&line.entry))
        return text;
    kz_reply_error(call, "invalid", error.text);
    free(text);
    return NULL;
}

void kz_post_trial(struct kz_call *call)
{
    char *line = make_policy_command(call);

    if (line != NULL &&
        !kz_whatif_launcher_begin(call->gateway->whatif, line, strlen(line), on_simulated, call))
        kz_reply_error(call, "busy", "another what-if simulation is running; retry later");
    free(line);
}
