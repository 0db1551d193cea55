/* SPDX-License-Identifier: Apache-2.0 */
/* The texts of commands that the rules refused. A node sends only the result, such as "invalid", so
 * the explanation is derived from that result and from the command itself. */
#include "client/common/json/field_text.h"
#include "client/lib/client.h"

#include <stdio.h>
#include <string.h>

/* Returns a message that lists the possible reasons why an entry of this TYPE was refused as
 * `invalid`. It covers only the reasons other than a field that is out of range. */
static const char *explain_invalid(const char *type)
{
    static const struct {
        const char *type, *text;
    } texts[] = {
        {"policy", "the evening must be later in the day than the morning, a closed register "
                   "cannot be reopened, and transfers require by_wishes"},
        {"actor", "the first actor must be an administrator of all territories (0), and a "
                  "kindergarten must be given for the role kindergarten and for no other role"},
        {"application", "the application date (applied_at) is in the future, or earlier than the "
                        "child's birth year"},
        {"correct", "the child's birth year is later than the application date"},
        {"wish", "list each kindergarten only once, leave no gap in the list, and omit the "
                 "kindergarten that the child attends"},
        {"twin",
         "twins must be two different children with the same territory, birth year and kind"},
        {"extend", "the last day can be at most 30 days from today"},
        {"redate", "the date must be in the past but not before the child's birth year"},
        {"postpone", "the end date must be after today, and at most 1,100 days from today"},
    };
    for (unsigned i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        if (strcmp(texts[i].type, type) == 0) return texts[i].text;
    }
    return kz_result_text(KZ_RESULT_INVALID);
}

/* Returns a message that says which other application makes an entry of this TYPE a `duplicate`. */
static const char *explain_duplicate(const char *type)
{
    if (strcmp(type, "attend") == 0)
        return "the child already attends a kindergarten under another application of this kind in "
               "the territory; run `kezek leave` for that one first";
    if (strcmp(type, "identify") == 0)
        return "the child with that pseudonym has another application of this kind in the "
               "territory, which is live or attends a kindergarten";
    return kz_result_text(KZ_RESULT_DUPLICATE);
}

static const char *explain_result(uint8_t result, const char *type)
{
    if (result == KZ_RESULT_INVALID) return explain_invalid(type);
    if (result == KZ_RESULT_DUPLICATE) return explain_duplicate(type);
    if (result == KZ_RESULT_WRONG_STATE && strcmp(type, "application") == 0)
        return "the territory takes no new applications, or none for this birth year; see `closed` "
               "and `birth_years` in its details, or ask its department";
    if (result == KZ_RESULT_WRONG_STATE && strcmp(type, "renew") == 0)
        return "the application has no lapse that can be undone; that is possible only once, "
               "within 14 days, and not after a new referral, a requested rest or the "
               "application's end";
    if (result == KZ_RESULT_NO_PLACE && strcmp(type, "claim") == 0)
        return "the kindergarten has no open place for this child, and a published place is "
               "reserved "
               "for the families that are called";
    return kz_result_text(result);
}

/* Describes the first field of ENTRY that is out of range. Returns false if there is none. */
static bool explain_range(const struct kz_entry *entry, struct kezek_outcome *outcome)
{
    const struct kz_schema *schema = kz_schema_of(entry->type);
    char allowed[KZ_ALLOWED_SIZE];

    for (unsigned i = 0; i < schema->count; i++) {
        const struct kz_field *field = &schema->fields[i];
        if (kz_field_in_range(field, entry)) continue;
        kz_field_describe(field, allowed);
        (void)snprintf(outcome->text, sizeof outcome->text, "%s: %.448s", field->name, allowed);
        return true;
    }
    return false;
}

/* Returns why ENTRY is `invalid` if its own fields show that, and otherwise NULL. */
static const char *explain_fields(const struct kz_entry *entry)
{
    if (kz_entry_lacks_evidence(entry)) return "the evidence must not be all zeros";
    if (entry->type == KZ_APPLICATION && !entry->application.has_applied_at)
        return "the child's birth year is in the future";
    if (!kz_entry_cancels(entry)) return NULL;
    if (entry->type == KZ_RECLASSIFY)
        return "cancel is allowed only with a lower category, so that proving a privilege never "
               "costs a place";
    return "with cancel, the birth year or the kind must change, and the birth year must not be "
           "later than the application date";
}

void kz_refusal_explain(uint8_t result, const uint8_t *record, size_t size,
                        struct kezek_outcome *outcome)
{
    struct kz_entry entry;
    bool is_known = record != NULL && kz_record_decode(record, size, &entry) == KZ_OK;
    const char *type = is_known ? kz_enum_name(&kz_entry_type_names, entry.type) : "";

    if (is_known && result == KZ_RESULT_INVALID && explain_range(&entry, outcome)) return;
    const char *text = is_known && result == KZ_RESULT_INVALID ? explain_fields(&entry) : NULL;
    (void)snprintf(outcome->text, sizeof outcome->text, "%s",
                   text != NULL ? text : explain_result(result, type));
}
