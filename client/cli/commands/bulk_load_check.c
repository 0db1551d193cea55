/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the lines that the rules would refuse before `kezek load` sends any, because a refusal uses
 * up the line's request id (R29). */
#include "client/cli/commands/bulk_load.h"

#include "statemachine/base/hex.h"

#include <stdlib.h>
#include <string.h>

static void note_reference(struct load *load, const struct kz_entry *entry,
                           const struct kz_field *field)
{
    const char *kind =
        entry->type == KZ_WISH && !field->is_application ? "kindergarten" : field->name;
    char name[NAME_SIZE];

    if (strcmp(kind, "territory") != 0 && strcmp(kind, "kindergarten") != 0) return;
    long long number = kz_field_type_get(field->type, (const uint8_t *)entry + field->offset);
    (void)snprintf(name, sizeof name, "%s %lld", kind, number);
    if (number == 0 || json_object_get(load->references, name) != NULL) return;
    bool creates = strcmp(kind, kz_enum_name(&kz_entry_type_names, entry->type)) == 0;
    kz_cli_add(load->references, name, json_integer(creates ? 0 : (json_int_t)load->lines));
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

int kz_load_check_references(struct load *load)
{
    int code = EXIT_OK;
    const char *name;
    json_t *line;
    char why[LOAD_REASON_SIZE];

    json_object_foreach(load->references, name, line)
    {
        uint32_t number = (uint32_t)strtoul(strchr(name, ' '), NULL, 10);
        /* CHILDREN is the only query that looks up one kindergarten. */
        const struct kezek_question question = {
            sizeof question,     .what = name[0] == 't' ? KEZEK_ASK_TERRITORY : KEZEK_ASK_CHILDREN,
            .territory = number, .kindergarten = number,
            .group = "arriving", .first = 1,
            .count = 1};
        load->lines = (uint64_t)json_integer_value(line);
        if (load->lines == 0) continue;

        const struct kezek_answer *answer = kezek_ask(load->connection, &question);
        if (answer->code == KEZEK_NOT_FOUND) {
            (void)snprintf(why, sizeof why,
                           "there is no %s; create it first, or correct each line that names it",
                           name);
            kz_load_report_malformed(load, why);
        } else if (answer->code != KEZEK_OK) {
            code = kz_cli_exit_code(answer->code, NULL);
            if (load->is_dry_run)
                (void)kz_cli_fail(code, "cannot check %s: %s", name, answer->text);
            if (answer->code != KEZEK_REFUSED && answer->code != KEZEK_PROTOCOL) break;
        } else if (answer->territory != NULL && number == load->territory) {
            load->utc_offset_minutes = answer->territory->utc_offset_minutes;
        }
    }
    return code;
}
