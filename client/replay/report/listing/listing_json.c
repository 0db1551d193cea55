/* SPDX-License-Identifier: Apache-2.0 */
/* The list of findings as one JSON object. It is printed directly, because a country's list would
 * take hundreds of megabytes as a tree. */
#include "client/common/json/json_writer.h"
#include "client/replay/report/action_text.h"
#include "client/replay/report/listing/listing.h"
#include "client/replay/report/operation_text.h"

#include <inttypes.h>

/* Writes the member `text`, and ends the object. */
static void write_last_text(const char *text, FILE *out)
{
    (void)fputs(",\"text\":", out);
    kz_json_print_text(text, strlen(text), out);
    (void)fputc('}', out);
}

static void write_evidence(const uint8_t evidence[static KZ_ID_SIZE], FILE *out)
{
    static const uint8_t none[KZ_ID_SIZE];
    if (memcmp(evidence, none, KZ_ID_SIZE) == 0) return;
    (void)fputs(",\"evidence\":\"", out);
    for (int i = 0; i < KZ_ID_SIZE; i++)
        (void)fprintf(out, "%02x", evidence[i]);
    (void)fputc('"', out);
}

/* Writes all members of an entry but `text`. KIND is KZ_FINDING_END for a part of a finding. */
static void begin_entry(enum kz_finding_kind kind, const struct kz_action *action, FILE *out)
{
    char name[KZ_FINDING_NAME_SIZE];
    (void)fputc('{', out);
    if (kind != KZ_FINDING_END) {
        kz_finding_format_name(kind, action, name);
        (void)fprintf(out, "\"kind\":\"%s\",\"name\":\"%s\",", kz_finding_name(kind), name);
    }
    (void)fprintf(out,
                  "\"index\":%" PRIu64 ",\"time\":%" PRId64 ",\"type\":\"%s\",\"result\":\"%s\"",
                  action->index, action->time, kz_enum_name(&kz_entry_type_names, action->type),
                  kz_enum_name(&kz_result_names, action->result));
    kz_action_text_author_json(action, 0, out);
    (void)fprintf(out, ",\"territory\":%" PRIu32 ",\"application\":%" PRIu64, action->territory,
                  action->application);
    write_evidence(action->evidence_bytes, out);
}

void kz_listing_write_entry(const struct kz_listing *listing, enum kz_finding_kind kind,
                            const struct kz_action *action, FILE *out)
{
    char text[KZ_ACTION_EFFECT_SIZE];
    kz_action_text_effect(listing->catalogue, listing->machine, action, text, sizeof text);
    begin_entry(kind, action, out);
    const struct kz_opening *opening = &action->change.opening;
    if (kind == KZ_FINDING_OPENED_EARLY)
        (void)fprintf(out,
                      ",\"kindergarten\":%" PRIu32 ",\"first_passed\":%" PRIu32
                      ",\"given_up_by\":%" PRIu32 ",\"opened_by\":{\"index\":%" PRIu64
                      ",\"time\":%" PRId64 ",\"application\":%" PRIu32 "}",
                      action->kindergarten, opening->passed, opening->given_up_by, opening->index,
                      opening->time, opening->application);
    write_last_text(text, out);
}

/* Writes the member `entries` of a finding that consists of COUNT ACTIONS. */
static void write_parts(const struct kz_listing *listing, const struct kz_action *actions,
                        uint32_t count, FILE *out)
{
    (void)fputs(",\"entries\":[", out);
    for (uint32_t i = 0; i < count; i++) {
        if (i > 0) (void)fputc(',', out);
        kz_listing_write_entry(listing, KZ_FINDING_END, &actions[i], out);
    }
    (void)fputc(']', out);
}

static void write_operation(const struct kz_listing *listing, enum kz_finding_kind kind,
                            const struct kz_action *action, FILE *out)
{
    char text[KZ_ACTION_EFFECT_SIZE];
    const struct kz_bulk_operation *operation =
        kz_operation_findings_get(&listing->findings, kind, action);
    begin_entry(kind, action, out);
    (void)fprintf(
        out, ",\"applications\":%" PRIu32 ",\"last\":{\"index\":%" PRIu64 ",\"time\":%" PRId64 "}",
        operation->applications.count, operation->last_index, operation->last_time);
    if (kind == KZ_FINDING_JOINED)
        (void)fprintf(out, ",\"from_territory\":%" PRIu32, action->same_child_territory);
    else
        (void)fprintf(out, ",\"left_waiting\":%" PRIu32, operation->waiting_count);
    write_parts(listing, operation->entries.items, operation->entries.count, out);
    kz_bulk_operation_format(operation, listing->catalogue, listing->machine, text);
    write_last_text(text, out);
}

/* Writes the finding of KZ_FINDING_REASSIGNED at POSITION. */
static void write_sitting(const struct kz_listing *listing, uint32_t position, FILE *out)
{
    char text[KZ_ACTION_EFFECT_SIZE];
    const struct kz_sitting *sitting = &listing->findings.sittings.items[position];
    begin_entry(KZ_FINDING_REASSIGNED,
                &listing->findings.found[KZ_FINDING_REASSIGNED].items[position], out);
    (void)fprintf(out, ",\"kindergarten\":%" PRIu32, sitting->parent);
    write_parts(listing, sitting->moves.items, sitting->moves.count, out);
    kz_listing_format_sitting(listing, sitting, text);
    write_last_text(text, out);
}

static void write_children(const struct kz_favour_child *children, uint32_t count, bool are_passed,
                           FILE *out)
{
    for (uint32_t i = 0; i < count; i++) {
        const struct kz_favour_child *child = &children[i];
        (void)fprintf(out,
                      "%s{\"application\":%" PRIu32 ",\"index\":%" PRIu32 ",\"time\":%" PRId64
                      ",\"birth_year\":%d,\"kind\":\"%s\",\"kindergarten\":%" PRIu32,
                      i == 0 ? "" : ",", child->application, child->index, child->time,
                      child->queue.birth_year, kz_enum_name(&kz_kind_names, child->queue.kind),
                      child->kindergarten);
        if (are_passed)
            (void)fprintf(out, ",\"outcome\":\"%s\",\"days\":%" PRIu32,
                          kz_listing_outcome_name(child->outcome), child->days);
        (void)fputc('}', out);
    }
}

static void write_entries(const struct kz_listing *listing, const uint32_t *indexes, uint32_t count,
                          FILE *out)
{
    for (uint32_t i = 0; i < count; i++) {
        if (i > 0) (void)fputc(',', out);
        kz_listing_write_entry(listing, KZ_FINDING_END, kz_listing_action(listing, indexes[i]),
                               out);
    }
}

static void write_favour(const struct kz_listing *listing, uint32_t rank,
                         const struct kz_favour *favour, FILE *out)
{
    char name[KZ_FINDING_NAME_SIZE];
    const char *separator = "";
    (void)fprintf(out, "{\"rank\":%" PRIu32 ",\"score\":%" PRIu32 ",\"signs\":[", rank,
                  favour->score);
    for (enum kz_favour_sign sign = 0; sign < KZ_SIGN_END; sign++) {
        if ((favour->signs >> sign & 1) == 0) continue;
        (void)fprintf(out, "%s\"%s\"", separator, kz_listing_sign_name(sign));
        separator = ",";
    }
    (void)fprintf(out, "],\"territory\":%" PRIu32, favour->territory);
    kz_action_text_author_json(kz_listing_action(listing, favour->author_entry), 0, out);
    if (favour->reversal_index != 0)
        (void)fprintf(out, ",\"undone_by\":{\"index\":%" PRIu32 ",\"time\":%" PRId64 "}",
                      favour->reversal_index, favour->reversal_time);
    (void)fputs(",\"entries\":[", out);
    write_entries(listing, favour->entries.items, favour->entries.count, out);
    (void)fputs("],\"gained\":[", out);
    write_children(favour->gained.items, favour->gained.count, false, out);
    (void)fputs("],\"passed\":[", out);
    write_children(favour->passed.items, favour->passed.count, true, out);
    kz_listing_format_name(listing, favour, name);
    (void)fprintf(out,
                  "],\"name\":\"%s\",\"deciding\":{\"index\":%" PRIu32 ",\"application\":%" PRIu32
                  ",\"position_before\":%" PRIu32 ",\"position_after\":%" PRIu32
                  "},\"admissions\":[",
                  name, favour->deciding.index, favour->deciding.application,
                  favour->deciding.position_before, favour->deciding.position_after);
    write_entries(listing, favour->admissions.items, favour->admissions.count, out);
    (void)fputs("]}", out);
}

void kz_listing_write_json(const struct kz_listing *listing, const char *level, const char *status,
                           FILE *out)
{
    const struct kz_favour_list *list = listing->list;
    (void)fprintf(
        out, "{\"verification\":{\"level\":\"%s\",\"signed_up_to\":%" PRIu64 ",\"former_keys\":%s",
        level, listing->signed_up_to, listing->has_former_keys ? "true" : "false");
    write_last_text(status, out);
    if (list == NULL) {
        (void)fputs("}\n", out);
        return;
    }
    (void)fprintf(out, ",\"days\":%" PRIu32 ",\"places\":%" PRIu32 ",\"favours\":[",
                  listing->options.days, list->place_count);
    for (uint32_t i = 0; i < list->favours.count; i++) {
        (void)fputs(i == 0 ? "\n" : ",\n", out);
        write_favour(listing, i + 1, &list->favours.items[i], out);
    }

    const char *separator = "\n";
    (void)fputs("],\"entries\":[", out);
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        for (uint32_t i = 0; i < listing->findings.found[kind].count; i++) {
            (void)fputs(separator, out);
            if (kz_finding_is_operation(kind))
                write_operation(listing, kind, &listing->findings.found[kind].items[i], out);
            else if (kind == KZ_FINDING_REASSIGNED)
                write_sitting(listing, i, out);
            else
                kz_listing_write_entry(listing, kind, &listing->findings.found[kind].items[i], out);
            separator = ",\n";
        }
    }
    (void)fputs("]}\n", out);
}
