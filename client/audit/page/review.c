/* SPDX-License-Identifier: Apache-2.0 */
/* The page's verification of a ledger, whose outcome is kept for the life of the instance. */
#include "client/audit/page/file_log.h"
#include "client/audit/page/page.h"
#include "client/audit/verification/verification.h"
#include "client/audit/verification/verification_statement.h"
#include "client/common/json/json_writer.h"
#include "client/replay/report/listing/listing.h"
#include "statemachine/base/hex.h"

#include <inttypes.h>

/* A UTC offset that a territory had until a `territory` entry changed it. */
struct earlier_offset {
    uint32_t territory;
    int32_t minutes;
    int64_t until;
};

static struct {
    struct kz_verification_inputs inputs;
    struct kz_ledger_access source;
    struct kz_authors authors;
    struct kz_listing listing;
    KZ_ARRAY(struct earlier_offset) offsets;
    struct earlier_offset replaced; /* What the current entry would change, or all zeros. */
    int64_t first_time;
    int64_t last_time;
    bool has_verdict;
    struct kz_verdict verdict;
    struct kz_machine *machine; /* It is NULL if the ledger failed. */
} review;

/* ---- The summary ---- */

static void print_offsets(uint32_t territory)
{
    const char *separator = "";
    (void)fputs(",\"earlier_offsets\":[", stdout);
    for (uint32_t i = 0; i < review.offsets.count; i++) {
        const struct earlier_offset *offset = &review.offsets.items[i];
        if (offset->territory != territory) continue;
        (void)printf("%s{\"until\":%" PRId64 ",\"utc_offset_minutes\":%" PRId32 "}", separator,
                     offset->until, offset->minutes);
        separator = ",";
    }
    (void)putchar(']');
}

static void print_territories(const struct kz_machine *machine)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    for (uint32_t i = 1; kz_machine_territory_at(machine, i, &territory, &policy); i++) {
        (void)printf("%s{\"territory\":%" PRIu32 ",\"utc_offset_minutes\":%d,\"name\":",
                     i == 1 ? "" : ",", territory.territory, (int)territory.utc_offset_minutes);
        kz_json_print_text(territory.name.bytes, territory.name.size, stdout);
        print_offsets(territory.territory);
        (void)putchar('}');
    }
}

static void print_queues(const struct kz_machine *machine)
{
    struct kz_queue_view queue;
    for (uint32_t i = 1; kz_machine_queue_at(machine, i, &queue); i++)
        (void)printf("%s{\"territory\":%" PRIu32 ",\"birth_year\":%d,\"kind\":\"%s\"}",
                     i == 1 ? "" : ",", queue.id.territory, queue.id.birth_year,
                     kz_enum_name(&kz_kind_names, queue.id.kind));
}

static void print_kindergartens(const struct kz_machine *machine)
{
    struct kz_kindergarten_fields kindergarten;
    for (uint32_t i = 1; kz_machine_kindergarten_at(machine, i, &kindergarten); i++) {
        (void)printf("%s{\"kindergarten\":%" PRIu32 ",\"name\":", i == 1 ? "" : ",",
                     kindergarten.kindergarten);
        kz_json_print_text(kindergarten.name.bytes, kindergarten.name.size, stdout);
        (void)putchar('}');
    }
}

static void print_list(const char *name, void (*print_items)(const struct kz_machine *machine))
{
    (void)printf(",\"%s\":[", name);
    if (review.machine != NULL) print_items(review.machine);
    (void)putchar(']');
}

static void print_summary(void)
{
    const struct kz_verdict *verdict = &review.verdict;
    char root[2 * KZ_HASH_SIZE + 1] = "";
    if (verdict->error.status == KZ_OK) (void)kz_hex_write(verdict->root, KZ_HASH_SIZE, root);
    (void)printf("{\"level\":\"%s\",\"last\":%" PRIu64 ",\"signed_up_to\":%" PRIu64
                 ",\"intact_up_to\":%" PRIu64 ",\"root\":\"%s\",\"first_time\":%" PRId64
                 ",\"last_time\":%" PRId64 ",\"signed_time\":%" PRId64 ",\"has_witnesses\":%s",
                 kz_verdict_level_name(verdict->level), verdict->end, verdict->signed_up_to,
                 verdict->intact_up_to, root, review.first_time, review.last_time,
                 verdict->signed_time, verdict->has_witnesses ? "true" : "false");
    (void)printf(",\"earlier_up_to\":%" PRIu64 ",\"earlier_time\":%" PRId64,
                 verdict->continued.last, verdict->continued.time);
    print_list("territories", print_territories);
    print_list("queues", print_queues);
    print_list("kindergartens", print_kindergartens);
    (void)puts("}");
}

static const char *ledger_problem(enum kz_status status)
{
    switch (status) {
    case KZ_MALFORMED: return "not_a_ledger";
    case KZ_MISMATCH: return "truncated";
    case KZ_CORRUPT: return "damaged";
    case KZ_NEWER: return "newer";
    case KZ_NO_MEMORY: return "too_large";
    default: return "unreadable";
    }
}

static int print_problem(const char *problem, const struct kz_error *error)
{
    (void)printf("{\"problem\":\"%s\"}\n", problem);
    return kz_report_error(error);
}

/* ---- The commands ---- */

static void prepare_step(void *context, const struct kz_machine *machine,
                         const struct kz_entry *entry)
{
    struct kz_territory_fields before;
    struct kz_policy_fields policy;
    (void)context;
    review.replaced = (struct earlier_offset){0};
    if (entry->type == KZ_TERRITORY &&
        kz_machine_territory(machine, entry->territory.territory, &before, &policy) &&
        before.utc_offset_minutes != entry->territory.utc_offset_minutes)
        review.replaced =
            (struct earlier_offset){before.territory, before.utc_offset_minutes, entry->time};
    kz_favours_prepare(review.listing.favours, machine, entry);
}

static enum kz_status take_step(void *context, const struct kz_replay_step *step,
                                struct kz_error *error)
{
    (void)context;
    if (review.replaced.territory != 0 && step->result == KZ_RESULT_OK)
        KZ_ARRAY_PUSH(review.offsets, review.replaced);
    if (review.first_time == 0) review.first_time = step->entry->time;
    review.last_time = step->entry->time;
    if (!kz_listing_take(&review.listing, step->machine, step->entry, step->result, step->writer))
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for the findings");
    return KZ_OK;
}

static int verify(const char *data, uint32_t days)
{
    static const char *const input_problems[] = {[KZ_INPUT_CLUSTER_FILE] = "bad_cluster_file",
                                                 [KZ_INPUT_NOTE] = "bad_note",
                                                 [KZ_INPUT_EARLIER] = "bad_earlier",
                                                 [KZ_INPUT_PROOF] = "bad_proof"};
    struct kz_error error = {.text = ""};
    kz_file_log_include_tail();
    if (kz_verification_read_inputs(&review.inputs, &error) != KZ_OK)
        return print_problem(input_problems[review.inputs.last_read], &error);
    if (kz_audit_access(data, KZ_LOG_READ_ONLY, &review.source, &error) != KZ_OK)
        return print_problem(ledger_problem(error.status), &error);

    const struct kz_verification verification = {.data = data,
                                                 .log = review.source.log,
                                                 .inputs = &review.inputs,
                                                 .authors = &review.authors,
                                                 .before_step = prepare_step,
                                                 .on_step = take_step};
    kz_listing_init(&review.listing, &(struct kz_favour_options){.days = days, .from = 1});
    if (kz_verification_run(&verification, &review.verdict, &review.machine, &error) != KZ_OK)
        return print_problem(ledger_problem(error.status), &error);

    review.has_verdict = true;
    if (review.machine != NULL) kz_listing_conclude(&review.listing, review.machine, NULL);
    if (review.verdict.level == KZ_VERDICT_VERIFIED)
        review.listing.signed_up_to = review.verdict.signed_up_to;
    print_summary();
    return kz_report_verdict(&review.verdict);
}

int kz_page_review(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *data = NULL;
    uint64_t days = KZ_FAVOUR_DAYS_DEFAULT;
    const struct kz_option options[] = {
        kz_audit_option_data(&data),
        kz_audit_option_cluster_file(&review.inputs.cluster_file),
        kz_audit_option_witnessed(&review.inputs.note.path),
        {"--checkpoint", kz_option_text, .out = &review.inputs.proof_file, .value_name = "FILE",
         .help = "Proof or checkpoint that somebody saved earlier"},
        {"--earlier", kz_option_text, .out = &review.inputs.earlier.path, .value_name = "FILE",
         .help = "Earlier copy, which the ledger must continue"},
        kz_audit_option_days(&days),
    };
    size_t option_count = sizeof options / sizeof options[0];
    KZ_ASSERT(review.source.log == NULL);
    if (!kz_audit_read_options(self, options, option_count, count, arguments, &exit_code))
        return exit_code;
    return verify(data, (uint32_t)days);
}

int kz_page_statement(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *language = NULL;
    const char *name = review.inputs.cluster_file;
    const struct kz_option options[] = {
        kz_audit_option_lang(&language),
        {"--cluster-name", kz_option_text, .out = &name, .value_name = "NAME",
         .help = "Name under which the statement cites the cluster file"}};
    KZ_ASSERT(review.has_verdict);
    if (!kz_audit_read_options(self, options, 2, count, arguments, &exit_code)) return exit_code;

    struct kz_statement statement = {.log = review.source.log,
                                     .verdict = &review.verdict,
                                     .cluster_file =
                                         review.inputs.cluster_file == NULL ? NULL : name,
                                     .authors = &review.authors};
    struct kz_catalogue *catalogue = kz_audit_open_statement(language, &statement.style);
    if (catalogue == NULL) return KZ_EXIT_USAGE;
    exit_code = kz_statement_print(&statement);
    kz_catalogue_close(catalogue);
    return exit_code;
}

int kz_page_findings(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    char status[KZ_VERDICT_TEXT_SIZE];
    const char *language = "en";
    const char *format = "table";
    const struct kz_option options[] = {
        kz_audit_option_lang(&language),
        {"-o", kz_option_text, .out = &format, .value_name = "FORMAT",
         .help = "Format in which the findings are printed (default: table)"}};
    KZ_ASSERT(review.has_verdict);
    if (!kz_audit_read_options(self, options, 2, count, arguments, &exit_code)) return exit_code;

    struct kz_catalogue *catalogue = kz_audit_open_language(&language);
    if (catalogue == NULL) return KZ_EXIT_USAGE;
    struct kz_listing listing = review.listing;
    listing.catalogue = catalogue;
    kz_verdict_format_status(&review.verdict, catalogue, status);
    kz_listing_write(&listing, format, kz_verdict_level_name(review.verdict.level), status, stdout);
    kz_catalogue_close(catalogue);
    return kz_report_verdict(&review.verdict);
}
