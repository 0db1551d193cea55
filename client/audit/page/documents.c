/* SPDX-License-Identifier: Apache-2.0 */
/* The page's list of the entries to which an application's paper slips can belong. They have the
 * members of an entry in the findings. */
#include "client/audit/page/page.h"
#include "client/audit/replay.h"
#include "client/replay/report/listing/listing.h"
#include "statemachine/record/schema.h"

struct document_search {
    uint64_t application;
    struct kz_catalogue *catalogue;
    struct kz_actions actions;
    const char *separator;
};

static enum kz_status take_step(void *context, const struct kz_replay_step *step,
                                struct kz_error *error)
{
    struct document_search *search = context;
    struct kz_action action;
    if (!kz_actions_read(&search->actions, step->machine, step->entry, step->result, step->writer,
                         &action))
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for the entries");
    if (action.application != search->application || step->result != KZ_RESULT_OK) return KZ_OK;
    if (kz_entry_evidence(step->entry) == NULL) return KZ_OK;

    const struct kz_listing listing = {.machine = step->machine, .catalogue = search->catalogue};
    (void)fputs(search->separator, stdout);
    kz_listing_write_entry(&listing, KZ_FINDING_END, &action, stdout);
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
