/* SPDX-License-Identifier: Apache-2.0 */
/* The page's list of the entries to which an application's paper slips can belong. They have the
 * members of an entry in the findings. */
#include "client/audit/page/page.h"
#include "client/audit/replay.h"
#include "client/common/json/json_writer.h"
#include "client/replay/report/action_text.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/schema.h"

#include <inttypes.h>
#include <string.h>

struct document_search {
    uint64_t application;
    struct kz_catalogue *catalogue;
    struct kz_actions actions;
    const char *separator;
};

static void print_entry(const struct kz_action *action, const uint8_t *evidence, const char *text)
{
    static const uint8_t empty[KZ_ID_SIZE];
    char hex[2 * KZ_ID_SIZE + 1] = "";
    (void)printf("{\"index\":%" PRIu64 ",\"time\":%" PRId64
                 ",\"type\":\"%s\",\"territory\":%" PRIu32 ",\"application\":%" PRIu64,
                 action->index, action->time, kz_enum_name(&kz_entry_type_names, action->type),
                 action->territory, action->application);
    kz_action_text_author_json(action, 0, stdout);
    (void)kz_hex_write(evidence, KZ_ID_SIZE, hex);
    if (memcmp(evidence, empty, KZ_ID_SIZE) != 0) (void)printf(",\"evidence\":\"%s\"", hex);
    (void)fputs(",\"text\":", stdout);
    kz_json_print_text(text, strlen(text), stdout);
    (void)putchar('}');
}

static enum kz_status take_step(void *context, const struct kz_replay_step *step,
                                struct kz_error *error)
{
    struct document_search *search = context;
    struct kz_action action;
    char text[KZ_ACTION_EFFECT_SIZE];
    if (!kz_actions_read(&search->actions, step->machine, step->entry, step->result, step->writer,
                         &action))
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for the entries");
    if (action.application != search->application || step->result != KZ_RESULT_OK) return KZ_OK;
    const uint8_t *evidence = kz_entry_evidence(step->entry);
    if (evidence == NULL) return KZ_OK;

    kz_action_text_effect(search->catalogue, step->machine, &action, text, sizeof text);
    (void)fputs(search->separator, stdout);
    print_entry(&action, evidence, text);
    search->separator = ",";
    return KZ_OK;
}

int kz_page_documents(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *data = NULL;
    const char *language = "en";
    struct kz_machine *machine = NULL;
    struct document_search search = {.separator = ""};
    const struct kz_option options[] = {
        kz_audit_option_data(&data),
        kz_audit_option_lang(&language),
        {"--application", kz_option_number, .out = &search.application, .min = 1, .max = INT64_MAX,
         .value_name = "N", .help = "Number of the application"},
    };
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_audit_read_options(self, options, option_count, count, arguments, &exit_code))
        return exit_code;
    search.catalogue = kz_audit_open_language(&language);
    if (search.catalogue == NULL) return KZ_EXIT_USAGE;

    (void)putchar('[');
    exit_code = kz_replay_to(data, &(struct kz_when){0}, 0, NULL, take_step, &search, &machine);
    (void)puts("]");
    kz_machine_destroy(machine);
    kz_actions_finish(&search.actions);
    kz_catalogue_close(search.catalogue);
    return exit_code;
}
