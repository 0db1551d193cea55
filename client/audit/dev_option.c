/* SPDX-License-Identifier: Apache-2.0 */
/* The option --dev of `kezek-audit`. It acts like a --cluster-file that names the trial node's
 * file, so every copy is verified with that node's key. */
#include "client/audit/audit.h"
#include "client/cli/cli.h"
#include "statemachine/base/assert.h"

#include <string.h>

static bool uses_trial_key;

static void advise_on_stopped_node(void)
{
    kz_report("a trial node's key is deleted when the node stops. To read the copy of an earlier "
              "trial node without verifying it, omit --dev");
}

const struct kz_trial_directory *kz_audit_find_trial_node(void)
{
    const struct kz_trial_directory *trial = kz_cli_find_trial_node(0);
    uses_trial_key = trial != NULL;
    if (trial == NULL) advise_on_stopped_node();
    return trial;
}

void kz_audit_advise_on_trial_node(int exit_code)
{
    if (uses_trial_key && exit_code == KZ_EXIT_NOT_VERIFIED) advise_on_stopped_node();
}

static bool names_cluster(const struct kz_audit_command *command, const char *option)
{
    /* The --from of `fetch` is a portal, which a trial node does not have. */
    if (strcmp(option, "--from") == 0) return command->run == kz_audit_fetch;
    return strcmp(option, "--cluster-file") == 0 || strcmp(option, "--endpoints") == 0 ||
           strcmp(option, "--cluster") == 0;
}

/* Sets the text option NAME to PATH, unless the user gave it. Returns false if PARSER lacks it. */
static bool set_default(const struct kz_option_parser *parser, const char *name, const char *path)
{
    for (size_t i = 0; i < parser->count; i++) {
        const struct kz_option *option = &parser->options[i];
        if (strcmp(option->name, name) != 0) continue;
        KZ_ASSERT(option->parse == kz_option_text);
        if (!parser->on_command_line[i]) *(const char **)option->out = path;
        return true;
    }
    return false;
}

bool kz_audit_use_trial_node(const struct kz_audit_command *command,
                             const struct kz_option_parser *parser)
{
    for (size_t i = 0; i < parser->count; i++) {
        const char *name = parser->options[i].name;
        if (parser->on_command_line[i] && names_cluster(command, name))
            return kz_cli_refuse_with_dev(name);
    }
    const struct kz_trial_directory *trial = kz_audit_find_trial_node();
    if (trial == NULL) return false;

    bool takes_cluster_file = set_default(parser, "--cluster-file", trial->cluster_file);
    KZ_ASSERT(takes_cluster_file);
    (void)set_default(parser, "--key", trial->client_key);
    return true;
}
