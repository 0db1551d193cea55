/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the short descriptions by which a person recognizes a territory among others. */
#include "client/services/gateway/views/territories/territory_search.h"

#include "client/replay/history/sections.h"
#include "statemachine/base/assert.h"

#define MERGERS_MAX         8 /* The details can name a cycle of mergers. */
#define KINDERGARTENS_SHOWN 2

static json_t *details_of(const struct kz_view *view, uint32_t territory)
{
    return kz_directory_find(view->directory, view->machine, territory, 0, view->language);
}

json_t *kz_view_territory_names(const struct kz_view *view, uint32_t territory)
{
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;

    if (!kz_machine_territory(view->machine, territory, &fields, &policy)) return NULL;
    const json_t *details = details_of(view, territory);
    json_t *name = json_object_get(details, "name");
    return json_pack("{sI so sO* sO* sO* sO*}", "territory", (json_int_t)territory, "name",
                     json_is_string(name) ? json_incref(name)
                                          : json_stringn(fields.name.bytes, fields.name.size),
                     "district", json_object_get(details, "district"), "region",
                     json_object_get(details, "region"), "okrug", json_object_get(details, "okrug"),
                     "type", json_object_get(details, "type"));
}

/* Describes the open territory into which the closed TERRITORY was merged, directly or through
 * others. Returns NULL if there is none. */
static json_t *describe_successor(const struct kz_view *view, uint32_t territory)
{
    for (unsigned i = 0; i <= MERGERS_MAX && territory != 0; i++) {
        const json_t *closed = json_object_get(details_of(view, territory), "closed");
        if (closed == NULL) return kz_view_territory_names(view, territory);
        territory = (uint32_t)json_integer_value(json_object_get(closed, "merged_into"));
    }
    return NULL;
}

static json_t *name_first_kindergartens(const struct kz_view *view, uint32_t territory)
{
    struct kz_kindergarten_fields kindergarten;
    uint32_t cursor = 0;
    json_t *names = json_array();

    while (json_array_size(names) < KINDERGARTENS_SHOWN &&
           kz_machine_next_kindergarten(view->machine, territory, &cursor, &kindergarten)) {
        uint32_t number = kindergarten.kindergarten;
        /* An added section would repeat the name of its parent. */
        if (!kindergarten.open ||
            kz_sections_parent(view->changes, view->machine, number) != number)
            continue;
        (void)json_array_append_new(names,
                                    json_stringn(kindergarten.name.bytes, kindergarten.name.size));
    }
    return names;
}

static json_t *describe_match(const struct kz_view *view, struct kz_territory_match match)
{
    json_t *item = kz_view_territory_names(view, match.territory);
    const json_t *details = details_of(view, match.territory);
    enum kz_territory_status status = kz_details_territory_status(details);

    KZ_ASSERT(item != NULL);
    (void)json_object_set_new(item, "closed", json_boolean(status != KZ_TERRITORY_OPEN));
    if (status == KZ_TERRITORY_UNOPENED) (void)json_object_set_new(item, "unopened", json_true());
    if (match.former_name > 0)
        (void)json_object_set(
            item, "former_name",
            json_array_get(json_object_get(details, "former_names"), match.former_name - 1));
    json_t *successor =
        status == KZ_TERRITORY_CLOSED ? describe_successor(view, match.territory) : NULL;
    if (successor != NULL) (void)json_object_set_new(item, "successor", successor);
    if (match.is_ambiguous)
        (void)json_object_set_new(item, "kindergartens",
                                  name_first_kindergartens(view, match.territory));
    return item;
}

json_t *kz_view_territory_search(const struct kz_view *view, struct kz_territory_index *index,
                                 const struct kz_territory_query *query,
                                 const struct kz_page_request *page)
{
    const struct kz_territory_matches matches = kz_territory_index_search(index, query);
    json_t *list = json_array();
    uint32_t skipped = (uint32_t)page->cursor - 1;

    for (uint32_t i = 0; i < kz_page_count(page, matches.count); i++)
        (void)json_array_append_new(
            list,
            describe_match(view, kz_territory_index_match(index, skipped + i, view->language)));
    return json_pack("{sI sI sI sI sb sI so so}", "index",
                     (json_int_t)kz_machine_applied(view->machine), "total",
                     (json_int_t)matches.total, "open", (json_int_t)matches.open, "unopened",
                     (json_int_t)matches.unopened, "approximate", matches.is_approximate, "count",
                     (json_int_t)matches.count, "next",
                     kz_page_next(kz_page_following(page, matches.count)), "territories", list);
}

uint32_t kz_view_default_territory(const struct kz_view *view)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    uint32_t first = 0;
    uint32_t offered_count = 0;
    enum kz_territory_status first_status = KZ_TERRITORY_CLOSED;

    for (uint32_t ordinal = 1; kz_machine_territory_at(view->machine, ordinal, &territory, &policy);
         ordinal++) {
        enum kz_territory_status status =
            kz_details_territory_status(details_of(view, territory.territory));
        if (ordinal == 1 || status < first_status) {
            first = territory.territory;
            first_status = status;
        }
        offered_count += status != KZ_TERRITORY_CLOSED;
        if (offered_count > KZ_TERRITORY_PAGE) return 0;
    }
    return first;
}
