/* SPDX-License-Identifier: Apache-2.0 */
/* Finds an entry's author and subject, and formats its row. */
#include "client/audit/tables/entry_row.h"

#include "client/audit/tables/cells.h"
#include "client/common/json/field_text.h"
#include "client/common/json/json_writer.h"
#include "client/replay/report/entry_summary.h"
#include "statemachine/base/uninitialized.h"
#include "statemachine/record/evidence.h"
#include "statemachine/record/key_fingerprint.h"

#include <string.h>

/* The fields that `fields` leaves out. All but the hash of a family's code have a column. */
enum named_field {
    TERRITORY,
    APPLICATION,
    KINDERGARTEN,
    BIRTH_YEAR,
    KIND,
    PLACES,
    CATEGORY,
    SECRET_HASH,
    OTHER_FIELD,
};

static enum named_field identify(const struct kz_field *field)
{
    static const char *const names[OTHER_FIELD] = {
        "territory", "application", "kindergarten", "birth_year",
        "kind",      "places",      "category",     "secret_hash",
    };
    for (enum named_field named = 0; named < OTHER_FIELD; named++)
        if (field->name[0] == names[named][0] && strcmp(field->name, names[named]) == 0)
            return named;
    return OTHER_FIELD;
}

static const void *member_of(const struct kz_entry *entry, const struct kz_field *field)
{
    return (const uint8_t *)entry + field->offset;
}

/* Appends ENTRY's fields that have no column to a JSON object. Each begins with a comma. */
static char *put_members(char *out, const struct kz_entry *entry)
{
    const struct kz_schema *schema = kz_schema_of(entry->type);

    for (const struct kz_field *field = schema->fields; field < schema->fields + schema->count;
         field++)
        if (identify(field) == OTHER_FIELD && kz_field_is_given(field, entry))
            out = kz_field_put(kz_put_key(out, field->name), field, member_of(entry, field));
    return out;
}

static char *put_settings(char *out, const struct kz_policy_fields *policy)
{
    return put_members(out, &(struct kz_entry){.type = KZ_POLICY, .policy = *policy});
}

/* Writes the cell of an object whose members are the bytes from JSON to END. */
static char *put_object(char *out, char *json, char *end)
{
    if (end == json) return kz_cell_word(out, "");
    json[0] = '{';
    *end++ = '}';
    return kz_cell_json(out, json, (size_t)(end - json));
}

char *kz_entry_row_put_settings(char *out, const struct kz_policy_fields *policy)
{
    char json[KZ_LINE_SIZE_MAX];
    return put_object(out, json, put_settings(json, policy));
}

/* Writes the cell `fields`. An entry that can change settings has their values after it. */
static char *put_fields(char *out, struct kz_entry_rows *rows, const struct kz_replay_step *step,
                        uint32_t territory)
{
    const struct kz_entry *entry = step->entry;
    bool is_accepted = step->result == KZ_RESULT_OK;
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;
    KZ_UNINITIALIZED char json[KZ_LINE_SIZE_MAX];
    char *end = json;

    /* Checkpoints are most of a small town's ledger, and their hashes answer no question. */
    if (kz_type_is_cluster(entry->type) && entry->type != KZ_VERSION_ENTRY)
        return kz_cell_word(out, "");
    if (!is_accepted || entry->type != KZ_POLICY) end = put_members(end, entry);
    if (is_accepted && (entry->type == KZ_POLICY || entry->type == KZ_TERRITORY) &&
        kz_machine_territory(step->machine, territory, &fields, &policy))
        end = put_settings(end, &policy);
    if (is_accepted && entry->type == KZ_VERSION_ENTRY && !rows->has_protection &&
        entry->version.rules >= KZ_RULES_WITH_PROTECTION) {
        rows->has_protection = true;
        end = stpcpy(kz_put_key(end, "protect_deadlines"), "true");
    }
    return put_object(out, json, end);
}

int32_t kz_entry_row_offset(const struct kz_machine *machine, uint32_t territory)
{
    struct kz_territory_fields fields = {.utc_offset_minutes = 0};
    struct kz_policy_fields policy;

    if (!kz_machine_territory(machine, territory, &fields, &policy))
        (void)kz_machine_territory_at(machine, 1, &fields, &policy);
    return fields.utc_offset_minutes;
}

/* Has the words of the feeds, and three for entries that the feeds never show. */
static const char *author_name(uint8_t author)
{
    switch (author) {
    case KZ_ADMINISTRATOR:
    case KZ_CLERK: return kz_enum_name(&kz_author_names, KZ_AUTHOR_DEPARTMENT);
    case KZ_ROLE_KINDERGARTEN: return kz_enum_name(&kz_author_names, KZ_AUTHOR_KINDERGARTEN);
    case KZ_PORTAL: return kz_enum_name(&kz_author_names, KZ_AUTHOR_FAMILY);
    case KZ_AUTHOR_CLOCK: return kz_enum_name(&kz_author_names, KZ_AUTHOR_RULES);
    case KZ_AUTHOR_RESTORING: return kz_enum_name(&kz_author_names, KZ_AUTHOR_RESTORE);
    case KZ_AUTHOR_CLUSTER: return "cluster";
    case KZ_AUTHOR_IMPORT: return "import";
    default: return "other";
    }
}

/* Stores what STEP's entry concerns in OUT_VALUES: its own fields, and otherwise the values of its
 * application. A number is 0 if it is absent, and a kind or a category is its enum's end. */
static void read_subject(const struct kz_replay_step *step, const struct kz_entry_changes *changes,
                         int64_t out_values[static SECRET_HASH])
{
    const struct kz_entry *entry = step->entry;
    const struct kz_schema *schema = kz_schema_of(entry->type);
    bool is_new = entry->type == KZ_APPLICATION && step->result == KZ_RESULT_OK;
    uint64_t application = is_new ? step->index : kz_record_application(entry);
    struct kz_machine_standing standing = {.queue.kind = KZ_KIND_END, .category = KZ_CATEGORY_END};

    if (application != 0) (void)kz_machine_standing(step->machine, application, &standing);
    out_values[TERRITORY] =
        kz_type_is_cluster(entry->type) ? 0 : kz_machine_territory_of(step->machine, entry);
    out_values[APPLICATION] = (int64_t)application;
    out_values[KINDERGARTEN] = kz_standing_kindergarten(&standing);
    out_values[BIRTH_YEAR] = standing.queue.birth_year;
    out_values[KIND] = standing.queue.kind;
    out_values[PLACES] = 0;
    out_values[CATEGORY] = standing.category;
    for (uint32_t i = 0; i < changes->count && out_values[KINDERGARTEN] == 0; i++)
        if (changes->items[i].application == application)
            out_values[KINDERGARTEN] = kz_standing_kindergarten(&changes->items[i].before);

    for (const struct kz_field *field = schema->fields; field < schema->fields + schema->count;
         field++) {
        enum named_field named = identify(field);
        if (named == KIND || named == CATEGORY)
            out_values[named] = *(const uint8_t *)member_of(entry, field);
        else if (named < SECRET_HASH)
            out_values[named] = kz_field_type_get(field->type, member_of(entry, field));
    }
}

static char *put_name(char *out, const struct kz_enum_names *names, int64_t value)
{
    return kz_cell_word(out, value < names->count ? kz_enum_name(names, (unsigned)value) : "");
}

char *kz_entry_row_put(char *out, struct kz_entry_rows *rows, const struct kz_replay_step *step,
                       const struct kz_entry_changes *changes)
{
    const struct kz_entry *entry = step->entry;
    const uint8_t *evidence = kz_entry_evidence(entry);
    bool is_signed = entry->signature.key_size > 0;
    /* It is stored as a refused `territory`, which would look like an attempted abuse. */
    bool is_fingerprint = kz_fingerprint_follow(&rows->has_fingerprint, entry, step->result);
    struct kz_action action;
    int64_t subject[SECRET_HASH];

    rows->has_signatures |= is_signed;
    kz_action_attribute(&action, entry, step->writer, rows->has_actors, rows->has_signatures);
    if (kz_is_by_restore(step->machine, entry, step->result, action.author))
        action.author = KZ_AUTHOR_RESTORING;
    rows->has_actors = kz_machine_has_actors(step->machine);
    read_subject(step, changes, subject);
    uint32_t territory = (uint32_t)subject[TERRITORY];

    out = kz_cell_number(out, (int64_t)step->index);
    /* The entries that create a cluster have no time (R1). */
    out = entry->time == 0
              ? kz_cell_word(out, "")
              : kz_cell_time(out, entry->time, kz_entry_row_offset(step->machine, territory));
    out = is_fingerprint ? kz_cell_word(out, "fingerprint")
                         : put_name(out, &kz_entry_type_names, entry->type);
    out = put_name(out, &kz_result_names, is_fingerprint ? KZ_RESULT_OK : step->result);
    out = kz_cell_optional(out, action.actor);
    out = put_name(out, &kz_role_names, action.author);
    out = kz_cell_number(out, is_signed);
    for (enum named_field named = TERRITORY; named <= BIRTH_YEAR; named++)
        out = kz_cell_optional(out, subject[named]);
    out = put_name(out, &kz_kind_names, subject[KIND]);
    out = kz_cell_optional(out, subject[PLACES]);
    out = put_name(out, &kz_category_names, subject[CATEGORY]);
    out = kz_cell_word(out, author_name(action.author));
    out = evidence == NULL ? kz_cell_word(out, "")
                           : kz_cell_number(out, kz_evidence_is_document(evidence));
    return put_fields(out, rows, step, territory);
}
