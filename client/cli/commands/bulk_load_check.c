/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the lines of `kezek load` that name a missing territory or kindergarten. They are held
 * back, because a refusal by the rules would use up their request ids (R29).
 *
 * 1. Nothing is ever deleted, so only a missing reference is queried again, once for each batch.
 * 2. A reference that the key may not query counts as present, so that the rules decide.
 * 3. A line waits for the outcome of an earlier line that creates what it needs, or that may change
 *    the actor that libkezek would make its author.
 * 4. Once an application is held back, so are all later ones of its territory. They would otherwise
 *    be ahead of it in the queue when the file is loaded again. */
#include "client/cli/commands/bulk_load.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <stdlib.h>
#include <string.h>

#define QUERIES_MAX    1536 /* With the commands in flight, this is below the node's limit. */
#define REFERENCE_SIZE sizeof "kindergarten -9223372036854775808"

enum use { USE_NONE, USE_NEEDS, USE_CREATES };

struct reference_query {
    struct load *load;
    const char *name;
    uint64_t line;
};

/* Returns what ENTRY does with a territory or kindergarten in FIELD, and writes its name to OUT. */
static enum use read_reference(const struct kz_entry *entry, const struct kz_field *field,
                               char out[static REFERENCE_SIZE])
{
    const char *kind =
        entry->type == KZ_WISH && !field->is_application ? "kindergarten" : field->name;

    if (strcmp(kind, "territory") != 0 && strcmp(kind, "kindergarten") != 0) return USE_NONE;
    long long number = kz_field_type_get(field->type, (const uint8_t *)entry + field->offset);
    (void)snprintf(out, REFERENCE_SIZE, "%s %lld", kind, number);
    if (number == 0) return USE_NONE;
    return strcmp(kind, kz_enum_name(&kz_entry_type_names, entry->type)) == 0 ? USE_CREATES
                                                                              : USE_NEEDS;
}

static bool is_present(const struct load *load, const char *name)
{
    return json_is_true(json_object_get(load->known, name));
}

static void note_reference(struct load *load, const struct kz_entry *entry,
                           const struct kz_field *field)
{
    char name[REFERENCE_SIZE];
    enum use use = read_reference(entry, field, name);

    if (use == USE_CREATES && !load->is_dry_run) return;
    if (use == USE_NEEDS && entry->type == KZ_APPLICATION && load->territory == 0) {
        load->territory = entry->application.territory; /* Its query returns the UTC offset. */
    } else if (use == USE_NONE || is_present(load, name)) {
        return;
    }
    if (json_object_get(load->references, name) == NULL)
        kz_cli_add(load->references, name,
                   json_integer(use == USE_CREATES ? 0 : (json_int_t)load->lines));
}

static void check_request_is_new(struct load *load, const struct kz_entry *entry)
{
    char id[2 * KZ_ID_SIZE + 1];
    char why[LOAD_REASON_SIZE];
    const json_t *first =
        json_object_get(load->requests, kz_hex_write(entry->request, KZ_ID_SIZE, id));

    if (first == NULL) {
        kz_cli_add(load->requests, id, json_integer((json_int_t)load->lines));
        return;
    }
    (void)snprintf(why, sizeof why, "line %lld has the same request id; give each line its own",
                   json_integer_value(first));
    kz_load_report_malformed(load, why);
}

void kz_load_check_entry(struct load *load, const struct kz_entry *entry)
{
    const struct kz_schema *schema = kz_schema_of(entry->type);
    char why[LOAD_REASON_SIZE];
    char allowed[KZ_ALLOWED_SIZE];

    if (load->is_dry_run && kz_has_request(entry->request)) check_request_is_new(load, entry);
    if (entry->type == KZ_TERRITORY && load->territory == 0)
        load->utc_offset_minutes = entry->territory.utc_offset_minutes;
    for (const struct kz_field *field = schema->fields; field < schema->fields + schema->count;
         field++) {
        note_reference(load, entry, field);
        if (!load->is_dry_run || kz_field_in_range(field, entry)) continue;
        kz_field_describe(field, allowed);
        (void)snprintf(why, sizeof why, "\"%s\" must be %.200s", field->name, allowed);
        kz_load_report_malformed(load, why);
    }
}

/* ---- Queries ---- */

static void on_answer(void *data, const struct kezek_answer *answer)
{
    const struct reference_query *query = data;
    struct load *load = query->load;
    char why[LOAD_REASON_SIZE];

    if (answer->code == KEZEK_NOT_FOUND) {
        if (!load->is_dry_run) return;
        (void)snprintf(why, sizeof why,
                       "there is no %s; create it first, or correct each line that names it",
                       query->name);
        load->lines = query->line;
        kz_load_report_malformed(load, why);
        return;
    }
    kz_cli_add(load->known, query->name, json_true());
    if (answer->territory != NULL && answer->territory->territory == load->territory)
        load->utc_offset_minutes = answer->territory->utc_offset_minutes;
    if (answer->code == KEZEK_OK || load->failure.code != KEZEK_OK) return;

    load->check_code = kz_cli_exit_code(answer->code, NULL);
    if (load->is_dry_run)
        (void)kz_cli_fail(EXIT_OK, "cannot check %s: %s", query->name, answer->text);
    if (answer->code == KEZEK_REFUSED) return;
    load->failure.code = answer->code;
    (void)snprintf(load->failure.text, sizeof load->failure.text, "%s", answer->text);
}

static void ask(struct reference_query *query)
{
    uint32_t number = (uint32_t)strtoul(strchr(query->name, ' '), NULL, 10);
    /* CHILDREN is the only query that looks up one kindergarten. */
    const struct kezek_question question = {
        sizeof question,
        .what = query->name[0] == 't' ? KEZEK_ASK_TERRITORY : KEZEK_ASK_CHILDREN,
        .territory = number,
        .kindergarten = number,
        .group = "arriving",
        .first = 1,
        .count = 1,
    };
    struct kezek_error error;

    if (kezek_client_ask(kezek_connection_client(query->load->connection), &question, on_answer,
                         query, &error) != KEZEK_OK)
        on_answer(query, &(struct kezek_answer){.code = error.code, .text = "out of memory"});
}

void kz_load_check_references(struct load *load)
{
    static struct reference_query queries[QUERIES_MAX];
    void *next = json_object_iter(load->references);

    while (next != NULL && load->failure.code == KEZEK_OK) {
        for (size_t i = 0; i < QUERIES_MAX && next != NULL; i++) {
            json_int_t line = json_integer_value(json_object_iter_value(next));
            queries[i] = (struct reference_query){load, json_object_iter_key(next), (uint64_t)line};
            if (line != 0) ask(&queries[i]);
            next = json_object_iter_next(load->references, next);
        }
        (void)kezek_connection_run(load->connection, 0, 0);
    }
}

/* ---- Holding lines back ---- */

static void decode(const struct loaded_line *line, struct kz_entry *out_entry)
{
    enum kz_status status = kz_record_decode(line->record, line->record_size, out_entry);
    KZ_ASSERT(status == KZ_OK);
}

void kz_load_note_accepted(const struct loaded_line *line)
{
    struct kz_entry entry;
    char name[REFERENCE_SIZE];

    if (!line->is_creator) return;
    decode(line, &entry);
    enum use use = read_reference(&entry, kz_schema_of(entry.type)->fields, name);
    KZ_ASSERT(use == USE_CREATES);
    kz_cli_add(line->load->known, name, json_true());
}

/* Returns true if ENTRY may change the connection's actor. The first actor of a ledger does so for
 * every key, because commands need an author from then on. */
static bool may_change_author(const struct load *load, const struct kz_entry *entry)
{
    const uint8_t *own_key = kezek_client_key_hash(kezek_connection_client(load->connection));

    return entry->type == KZ_ACTOR &&
           (load->actor == 0 || entry->actor_entry.number == load->actor ||
            memcmp(entry->actor_entry.key_hash, own_key, KZ_HASH_SIZE) == 0);
}

/* Waits until the connection knows its actor. A node announces a new actor just after the result of
 * the entry, and therefore before it answers another query. Returns false if the load has stopped,
 * or after filling OUT_FAILURE. */
static bool wait_for_author(struct load *load, struct kezek_outcome *out_failure)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS,
                                            .freshness = KEZEK_LOCAL};

    if (load->actor_line == 0) return true;
    kz_load_report_until(load, load->actor_line);
    load->actor_line = 0;
    if (load->is_stopped) return false;
    const struct kezek_answer *answer = kezek_ask(load->connection, &question);
    if (answer->code == KEZEK_OK) return true;
    *out_failure = (struct kezek_outcome){.code = answer->code};
    (void)snprintf(out_failure->text, sizeof out_failure->text, "%s", answer->text);
    return false;
}

static bool is_missing(struct load *load, const char *name)
{
    kz_load_report_until(load, (uint64_t)json_integer_value(json_object_get(load->known, name)));
    return !is_present(load, name);
}

/* Returns true if LINE, which has ENTRY, is held back for the reference NAME. Fills OUT_REFUSAL in
 * that case. */
static bool hold_back(const struct loaded_line *line, const struct kz_entry *entry,
                      const char *name, struct kezek_outcome *out_refusal)
{
    struct load *load = line->load;
    bool is_application = entry->type == KZ_APPLICATION;
    const json_t *held = is_application ? json_object_get(load->held, name) : NULL;
    bool exists = !is_missing(load, name);

    if (exists && held == NULL) return false;
    *out_refusal = (struct kezek_outcome){
        KEZEK_REFUSED, .result = name[0] == 't' ? "unknown_territory" : "unknown_kindergarten"};
    if (exists)
        (void)snprintf(out_refusal->text, sizeof out_refusal->text,
                       "there was no %s at line %lld, so this line was not sent ahead of that one; "
                       "load the file again, and keep the request id",
                       name, json_integer_value(held));
    else
        (void)snprintf(out_refusal->text, sizeof out_refusal->text,
                       "there is no %s, so this line was not sent; create it or correct the line, "
                       "and keep the request id",
                       name);
    if (is_application && held == NULL)
        kz_cli_add(load->held, name, json_integer((json_int_t)line->number));
    return true;
}

bool kz_load_may_send(struct loaded_line *line, struct kezek_outcome *out_refusal)
{
    struct load *load = line->load;
    struct kz_entry entry;
    char name[REFERENCE_SIZE];
    char created[REFERENCE_SIZE] = "";

    if (!wait_for_author(load, out_refusal)) return false;
    decode(line, &entry);
    const struct kz_schema *schema = kz_schema_of(entry.type);
    for (unsigned i = 0; i < schema->count; i++) {
        enum use use = read_reference(&entry, &schema->fields[i], name);
        if (use == USE_CREATES) memcpy(created, name, sizeof created);
        if (use == USE_NEEDS && hold_back(line, &entry, name, out_refusal)) return false;
    }
    line->is_creator = created[0] != '\0' && !is_present(load, created);
    if (line->is_creator) kz_cli_add(load->known, created, json_integer((json_int_t)line->number));
    if (may_change_author(load, &entry)) load->actor_line = line->number;
    return !load->is_stopped;
}
