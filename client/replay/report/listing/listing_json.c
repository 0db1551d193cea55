/* SPDX-License-Identifier: Apache-2.0 */
/* The list of findings as one JSON object. It is written finding by finding, because a country's
 * list would take hundreds of megabytes as a tree. */
#include "client/replay/report/action_text.h"
#include "client/replay/report/listing/listing.h"

#include <inttypes.h>
#include <jansson.h>

/* Writes PREFIX and VALUE, and releases VALUE. */
static void write_value(const char *prefix, json_t *value, FILE *out)
{
    char *text = json_dumps(value, JSON_COMPACT);
    if (text == NULL) kz_panic(__FILE__, __LINE__, "no memory is left");
    (void)fprintf(out, "%s%s", prefix, text);
    free(text);
    json_decref(value);
}

static void check(int status)
{
    if (status != 0) kz_panic(__FILE__, __LINE__, "no memory is left");
}

static json_t *author_json(const struct kz_action *action)
{
    return json_pack(
        "{sIss}", "actor", (json_int_t)action->actor, "role",
        kz_enum_name(&kz_role_names, action->author < KZ_ROLE_END ? action->author : KZ_ROLE_NONE));
}

/* KIND is NULL for the entry of a favour. */
static json_t *entry_json(const struct kz_listing *listing, const char *kind,
                          const struct kz_action *action)
{
    char text[KZ_ACTION_EFFECT_SIZE];
    kz_action_text_effect(listing->catalogue, listing->machine, action, text, sizeof text);
    return json_pack("{ss* sI sI ss ss so sI sI ss}", "kind", kind, "index",
                     (json_int_t)action->index, "time", (json_int_t)action->time, "type",
                     kz_enum_name(&kz_entry_type_names, action->type), "result",
                     kz_enum_name(&kz_result_names, action->result), "author", author_json(action),
                     "territory", (json_int_t)action->territory, "application",
                     (json_int_t)action->application, "text", text);
}

static json_t *children_json(const struct kz_favour_child *children, uint32_t count,
                             bool are_passed)
{
    json_t *array = json_array();
    for (uint32_t i = 0; i < count; i++) {
        const struct kz_favour_child *child = &children[i];
        json_t *object = json_pack(
            "{sI sI sI si ss sI}", "application", (json_int_t)child->application, "index",
            (json_int_t)child->index, "time", (json_int_t)child->time, "birth_year",
            child->queue.birth_year, "kind", kz_enum_name(&kz_kind_names, child->queue.kind),
            "kindergarten", (json_int_t)child->kindergarten);
        if (are_passed) {
            check(json_object_set_new(object, "outcome",
                                      json_string(kz_listing_outcome_name(child->outcome))));
            check(json_object_set_new(object, "days", json_integer(child->days)));
        }
        check(json_array_append_new(array, object));
    }
    return array;
}

static json_t *favour_json(const struct kz_listing *listing, uint32_t rank,
                           const struct kz_favour *favour)
{
    json_t *signs = json_array();
    json_t *entries = json_array();
    for (enum kz_favour_sign sign = 0; sign < KZ_SIGN_END; sign++)
        if ((favour->signs >> sign & 1) != 0)
            check(json_array_append_new(signs, json_string(kz_listing_sign_name(sign))));
    for (uint32_t i = 0; i < favour->entries.count; i++)
        check(json_array_append_new(
            entries, entry_json(listing, NULL, kz_listing_action(listing, favour, i))));
    return json_pack("{sI sI so sI s{sI ss} so so so}", "rank", (json_int_t)rank, "score",
                     (json_int_t)favour->score, "signs", signs, "territory",
                     (json_int_t)favour->territory, "author", "actor", (json_int_t)favour->author,
                     "role", kz_enum_name(&kz_role_names, favour->role), "entries", entries,
                     "gained", children_json(favour->gained.items, favour->gained.count, false),
                     "passed", children_json(favour->passed.items, favour->passed.count, true));
}

void kz_listing_write_json(const struct kz_listing *listing, const char *level, const char *status,
                           FILE *out)
{
    const struct kz_favour_list *list = listing->list;
    write_value("{\"verification\":",
                json_pack("{ss sI ss}", "level", level, "signed_up_to",
                          (json_int_t)listing->signed_up_to, "text", status),
                out);
    if (list == NULL) {
        (void)fputs("}\n", out);
        return;
    }
    (void)fprintf(out, ",\"days\":%" PRIu32 ",\"places\":%" PRIu32 ",\"favours\":[",
                  listing->options.days, list->place_count);
    for (uint32_t i = 0; i < list->favours.count; i++)
        write_value(i == 0 ? "\n" : ",\n", favour_json(listing, i + 1, &list->favours.items[i]),
                    out);

    const char *separator = "\n";
    (void)fputs("],\"entries\":[", out);
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        for (uint32_t i = 0; i < listing->findings.found[kind].count; i++) {
            write_value(
                separator,
                entry_json(listing, kz_finding_name(kind), &listing->findings.found[kind].items[i]),
                out);
            separator = ",\n";
        }
    }
    (void)fputs("]}\n", out);
}
