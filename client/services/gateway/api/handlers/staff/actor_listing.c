/* SPDX-License-Identifier: Apache-2.0 */
/* The handler of GET /api/v1/actors, which lists actors for an administrator. With one of its
 * parameters it returns a page of the matching actors, with their names. A page reads every actor
 * once, but builds JSON only for its own rows. */
#include "client/replay/history/head_rights.h"
#include "client/replay/history/sections.h"
#include "client/services/gateway/api/call/list_reply.h"
#include "client/services/gateway/api/call/paging.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/operations/ledger_scan.h"
#include "client/services/gateway/api/state/actor_last_activity.h"
#include "client/services/gateway/views/staff/actor_search.h"
#include "client/services/gateway/views/staff/actors.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"

#include <stdlib.h>
#include <string.h>

static const struct kz_paging paging = {KZ_CURSOR_FIRST, 50, KZ_PAGE_LIMIT_MAX};

struct actor_query {
    bool is_paged;
    char text[KZ_TERRITORY_TEXT_SIZE];
    bool has_role;
    uint8_t role;
    bool has_key;
    uint8_t key_hash[KZ_HASH_SIZE];
    uint32_t kindergarten; /* It is 0 if the actors need not be heads. */
    bool merges_sections;
    struct kz_page_request page;
};

/* The territories that a key administers, in ascending order. The territory 0 means all. */
struct administered {
    uint32_t *territories;
    size_t count;
};

struct actor_match {
    uint32_t ordinal;
    uint32_t score;
    int64_t removed_at; /* It is 0 for an actor that has a role. */
};

struct actor_matches {
    struct actor_match *items;
    uint32_t count;
    size_t total; /* The number of actors that an empty search of the same list would find. */
};

/* A copy of an actor and its times, so that its row can be written in a later turn. */
struct listed_actor {
    struct kz_actor_fields fields;
    int64_t since;
    int64_t last; /* The time of its last entry or, in a merged row, of its device's. */
    bool merges_sections;
};

/* ---- The request ---- */

/* Reads all parameters except the page. Returns NULL on success, or an error message. */
static const char *read_filters(const struct kz_http_request *request, struct actor_query *out)
{
    static const char *const names[] = {"text", "role", "key_hash", "kindergarten",
                                        "merge_sections"};
    int64_t number = 0;
    char value[KZ_HTTP_HEAD_SIZE_MAX];

    *out = (struct actor_query){.is_paged = false};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        if (kz_http_request_field(request, names[i], value, sizeof value)) out->is_paged = true;
    if (!kz_http_query_text(request->query, "text", out->text, sizeof out->text))
        return "text: must be at most 255 bytes of percent-encoded, printable UTF-8";
    out->has_role = kz_http_request_field(request, "role", value, sizeof value);
    if (out->has_role && !kz_enum_name_find(&kz_role_names, value, strlen(value), &out->role))
        return "role: must be administrator, clerk, kindergarten, portal, auditor, operator or "
               "none";
    out->has_key = kz_http_request_field(request, "key_hash", value, sizeof value);
    if (out->has_key && !kz_hex_read(value, out->key_hash, KZ_HASH_SIZE))
        return "key_hash: must be 64 hexadecimal digits";
    if (!kz_http_query_number(request->query, "kindergarten", 1, UINT32_MAX, &number))
        return "kindergarten: must be a number from 1 to 4294967295";
    out->kindergarten = (uint32_t)number;
    out->merges_sections = kz_http_request_field(request, "merge_sections", value, sizeof value);
    if (out->merges_sections && strcmp(value, "true") != 0)
        return "merge_sections: must be true, or be omitted";
    return NULL;
}

/* On failure, sends an error response and returns false. */
static bool read_query(struct kz_call *call, struct actor_query *out)
{
    const char *failure = read_filters(call->request, out);

    if (failure != NULL) {
        kz_reply_error(call, "invalid", failure);
        return false;
    }
    if (!kz_paging_read(call, paging, &out->page)) return false;
    out->is_paged = out->is_paged || out->page.is_requested;
    return true;
}

static int compare_numbers(const void *left_number, const void *right_number)
{
    uint32_t left = *(const uint32_t *)left_number;
    uint32_t right = *(const uint32_t *)right_number;

    return (left > right) - (left < right);
}

/* The caller frees `territories`. */
static struct administered find_administered(const struct kz_call *call)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_actor_fields actor = {.number = 0};
    struct administered own = {.count = 0};

    while (kz_machine_next_actor_of_key(machine, call->principal.key_hash, actor.number, &actor)) {
        if (actor.role != KZ_ADMINISTRATOR) continue;
        own.territories =
            kz_alloc_resize(own.territories, (own.count + 1) * sizeof *own.territories);
        own.territories[own.count++] = actor.territory;
    }
    if (own.count > 1) qsort(own.territories, own.count, sizeof *own.territories, compare_numbers);
    return own;
}

static bool administers(const struct administered *own, uint32_t territory)
{
    return own->territories[0] == 0 || bsearch(&territory, own->territories, own->count,
                                               sizeof territory, compare_numbers) != NULL;
}

/* ---- Rows ---- */

/* Returns the time of the actor's registration or last change, and in OUT_LAST that of the last
 * entry that it wrote. An entry that is not on disk yet is very recent. */
static int64_t read_times(const struct kz_call *call, const struct kz_view *view, uint32_t number,
                          int64_t *out_last)
{
    int64_t since = 0;

    kz_actor_activity_get(call->gateway->devices, number, &since, out_last);
    return since == 0 ? view->now : since;
}

/* Converts TIME to a local date of TERRITORY or, if that is 0, of the first territory. Returns JSON
 * null if TIME is 0. */
static json_t *day_of(const struct kz_view *view, uint32_t territory, int64_t time)
{
    struct kz_territory_fields fields = {.territory = 0};
    struct kz_policy_fields policy;
    int32_t minutes = 0;

    if (time == 0) return json_null();
    if (territory == 0) {
        (void)kz_machine_territory_at(view->machine, 1, &fields, &policy);
    } else {
        (void)kz_machine_territory(view->machine, territory, &fields, &policy);
    }
    return kz_json_date(kz_date_at(time, fields.utc_offset_minutes, &minutes));
}

static struct listed_actor copy_actor(const struct kz_call *call, const struct kz_view *view,
                                      const struct kz_actor_fields *actor, bool merges_sections)
{
    struct listed_actor listed = {.fields = *actor, .merges_sections = merges_sections};
    struct kz_actor_fields part = {.number = 0};

    listed.since = read_times(call, view, actor->number, &listed.last);
    while (merges_sections && actor->role == KZ_ROLE_KINDERGARTEN &&
           kz_view_next_device_actor(view, actor, &part)) {
        int64_t last = 0;
        (void)read_times(call, view, part.number, &last);
        if (last > listed.last) listed.last = last;
    }
    return listed;
}

static json_t *row_of(const struct kz_call *call, const struct listed_actor *listed)
{
    const struct kz_actor_fields *actor = &listed->fields;
    const struct kz_view view = kz_call_view(call);
    json_t *row = kz_view_actor(actor);

    kz_view_add_other_roles(&view, actor, row);
    kz_view_add_section(&view, actor, row);
    (void)json_object_set_new(row, "since", day_of(&view, actor->territory, listed->since));
    (void)json_object_set_new(row, "last_entry", day_of(&view, actor->territory, listed->last));
    return row;
}

static void describe(struct kz_list_writer *writer, const struct kz_call *call, const void *actors,
                     uint32_t position)
{
    kz_list_append_json(writer, row_of(call, (const struct listed_actor *)actors + position));
}

/* Returns the parent of the section that ACTOR had before it was removed, or 0. */
static uint32_t former_parent(const struct kz_view *view, const struct kz_actor_fields *actor)
{
    struct kz_section section = {.parent = 0};

    if (actor->role == KZ_ROLE_NONE)
        (void)kz_sections_find(view->changes, view->machine,
                               kz_head_rights_former_kindergarten(view->changes, actor), &section);
    return section.parent;
}

/* Like kz_view_next_device_actor(), for a removed ACTOR that had a section of PARENT. */
static bool next_removed(const struct kz_view *view, const struct kz_actor_fields *actor,
                         uint32_t parent, struct kz_actor_fields *part)
{
    while (kz_machine_next_actor_of_key(view->machine, actor->key_hash, part->number, part))
        if (part->territory == actor->territory && former_parent(view, part) == parent) return true;
    return false;
}

/* Most keys have one actor, and this is much cheaper than finding its sections. */
static bool is_first_of_key(const struct kz_view *view, const struct kz_actor_fields *actor)
{
    struct kz_actor_fields first;

    return kz_machine_next_actor_of_key(view->machine, actor->key_hash, 0, &first) &&
           first.number == actor->number;
}

/* Returns true if a merged list has no row for ACTOR. A present device has the row of its first
 * actor. A removed one has that of its last, once its removal is finished. */
static bool is_merged(const struct kz_view *view, const struct kz_actor_fields *actor)
{
    struct kz_actor_fields first = {.number = 0};
    struct kz_actor_fields later = *actor;
    uint32_t parent = former_parent(view, actor);

    if (actor->role == KZ_ROLE_KINDERGARTEN)
        return !is_first_of_key(view, actor) && kz_view_next_device_actor(view, actor, &first) &&
               first.number != actor->number;
    if (parent == 0) return false;
    return next_removed(view, actor, parent, &later) ||
           (kz_head_rights_next(view->changes, view->machine, actor->key_hash, parent, &first) &&
            kz_head_rights_were_revoked(view->changes, view->machine, actor->key_hash, parent));
}

/* Makes ROW, which describes the removed ACTOR, list all actors that its device had. */
static void merge_former_sections(const struct kz_view *view, const struct kz_actor_fields *actor,
                                  json_t *row)
{
    struct kz_actor_fields part = {.number = 0};
    uint32_t parent = former_parent(view, actor);

    if (parent == 0) return;
    json_t *actors = json_array();
    while (next_removed(view, actor, parent, &part)) {
        json_t *item = kz_view_actor(&part);
        part.kindergarten = kz_head_rights_former_kindergarten(view->changes, &part);
        kz_view_add_section(view, &part, item);
        (void)json_array_append_new(actors, item);
    }
    (void)json_object_set_new(row, "section_actors", actors);
}

/* Makes ROW, which describes the head ACTOR, describe all actors of its device. */
static void merge_sections(const struct kz_view *view, const struct kz_actor_fields *actor,
                           json_t *row)
{
    struct kz_actor_fields part = {.number = 0};
    json_t *actors = json_array();

    while (kz_view_next_device_actor(view, actor, &part)) {
        json_t *item = kz_view_actor(&part);
        kz_view_add_section(view, &part, item);
        (void)json_array_append_new(actors, item);
    }
    /* The actor may have been removed since it was copied. */
    if (json_array_size(actors) == 0) (void)json_array_append_new(actors, kz_view_actor(actor));
    json_int_t other_roles = json_integer_value(json_object_get(row, "other_roles")) -
                             (json_int_t)(json_array_size(actors) - 1);
    bool were_revoked = kz_head_rights_were_revoked(view->changes, view->machine, actor->key_hash,
                                                    actor->kindergarten);
    (void)json_object_update_new(
        row, json_pack("{so so sb sI}", "section_actors", actors, "missing_sections",
                       kz_view_missing_sections(view, actor->key_hash, actor->kindergarten),
                       "is_being_removed", were_revoked, "other_roles", other_roles));
}

static void describe_with_names(struct kz_list_writer *writer, const struct kz_call *call,
                                const void *actors, uint32_t position)
{
    const struct listed_actor *listed = (const struct listed_actor *)actors + position;
    const struct kz_actor_fields *actor = &listed->fields;
    const struct kz_view view = kz_call_view(call);
    json_t *row = row_of(call, listed);

    if (listed->merges_sections && actor->role == KZ_ROLE_KINDERGARTEN)
        merge_sections(&view, actor, row);
    if (listed->merges_sections && actor->role == KZ_ROLE_NONE)
        merge_former_sections(&view, actor, row);
    kz_view_add_kindergarten_name(&view, actor, row);
    kz_view_add_territory_names(&view, actor, row);
    if (kz_territory_index_is_ambiguous(call->gateway->territory_index, actor->territory,
                                        view.language))
        (void)json_object_set_new(row, "territory_ambiguous", json_true());
    kz_list_append_json(writer, row);
}

/* ---- Lists ---- */

/* Lists the actors of TERRITORY, or all actors if it is 0. */
static struct kz_reply_list list_whole(const struct kz_call *call, const struct kz_view *view,
                                       uint32_t territory)
{
    struct listed_actor *actors = NULL;
    struct kz_actor_fields actor;
    uint32_t capacity = 0;
    uint32_t count = 0;

    for (uint32_t ordinal = 1; kz_machine_actor_at(view->machine, ordinal, &actor); ordinal++) {
        if (territory != 0 && actor.territory != territory) continue;
        actors = kz_alloc_reserve(actors, count, &capacity, sizeof *actors);
        actors[count++] = copy_actor(call, view, &actor, false);
    }
    return (struct kz_reply_list){"actors", count, describe, free, actors, sizeof *actors};
}

/* The best match comes first, then the latest removal, and then the earliest registration. */
static int compare_matches(const void *left_match, const void *right_match)
{
    const struct actor_match *left = left_match;
    const struct actor_match *right = right_match;

    if (left->score != right->score) return left->score > right->score ? -1 : 1;
    if (left->removed_at != right->removed_at) return left->removed_at > right->removed_at ? -1 : 1;
    return compare_numbers(&left->ordinal, &right->ordinal);
}

static bool passes_filters(const struct kz_view *view, const struct actor_query *query,
                           const struct kz_actor_fields *actor)
{
    if (query->kindergarten != 0 &&
        kz_sections_parent(view->changes, view->machine, actor->kindergarten) !=
            kz_sections_parent(view->changes, view->machine, query->kindergarten))
        return false;
    return (!query->has_role || actor->role == query->role) &&
           (!query->has_key || memcmp(actor->key_hash, query->key_hash, KZ_HASH_SIZE) == 0);
}

/* Returns the matches in order. The caller frees `items`. */
static struct actor_matches find_matches(const struct kz_call *call, const struct kz_view *view,
                                         const struct administered *own,
                                         const struct actor_query *query)
{
    struct kz_actor_search *search =
        kz_actor_search_create(view, call->gateway->territory_index, query->text);
    bool wants_removed = query->has_role && query->role == KZ_ROLE_NONE;
    struct actor_matches matches = {.count = 0};
    struct kz_actor_fields actor;
    uint32_t capacity = 0;
    int64_t last = 0;

    for (uint32_t ordinal = 1; kz_machine_actor_at(view->machine, ordinal, &actor); ordinal++) {
        if ((actor.role == KZ_ROLE_NONE) != wants_removed || !administers(own, actor.territory))
            continue;
        if (query->merges_sections && is_merged(view, &actor)) continue;
        matches.total++;
        uint32_t score =
            passes_filters(view, query, &actor) ? kz_actor_search_score(search, &actor) : 0;
        if (score == 0) continue;
        matches.items =
            kz_alloc_reserve(matches.items, matches.count, &capacity, sizeof *matches.items);
        matches.items[matches.count++] = (struct actor_match){
            ordinal, score, wants_removed ? read_times(call, view, actor.number, &last) : 0};
    }
    kz_actor_search_destroy(search);
    if (matches.count > 1)
        qsort(matches.items, matches.count, sizeof *matches.items, compare_matches);
    return matches;
}

/* Lists the page of QUERY, and adds its counts to HEAD. */
static struct kz_reply_list list_page(const struct kz_call *call, const struct kz_view *view,
                                      const struct administered *own,
                                      const struct actor_query *query, json_t *head)
{
    struct actor_matches matches = find_matches(call, view, own, query);
    const struct kz_page_request *page = &query->page;
    uint32_t count = kz_page_count(page, matches.count);
    struct listed_actor *actors = kz_alloc_zeroed((count + 1) * sizeof *actors);

    KZ_ASSERT(count == 0 || matches.items != NULL);
    for (uint32_t i = 0; i < count; i++) {
        struct kz_actor_fields actor;
        bool exists =
            kz_machine_actor_at(view->machine, matches.items[page->cursor - 1 + i].ordinal, &actor);
        KZ_ASSERT(exists);
        actors[i] = copy_actor(call, view, &actor, query->merges_sections);
    }
    free(matches.items);
    (void)json_object_update_new(head,
                                 json_pack("{sI sI so}", "total", (json_int_t)matches.total,
                                           "count", (json_int_t)matches.count, "next",
                                           kz_page_next(kz_page_following(page, matches.count))));
    return (struct kz_reply_list){"actors", count,  describe_with_names,
                                  free,     actors, sizeof *actors};
}

/* ---- The endpoint ---- */

static void reply_actors(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    struct actor_query query;

    if (!read_query(call, &query)) return;
    if (query.is_paged &&
        !kz_territory_index_update(call->gateway->territory_index, view.machine, view.directory)) {
        kz_call_run_again(call);
        return;
    }
    struct administered own = find_administered(call);
    if (own.count == 0) { /* The administrator was removed during the scan. */
        kz_reply_error(call, "not_allowed", NULL);
        return;
    }
    json_t *head = json_pack("{sI sI}", "index", (json_int_t)kz_machine_applied(view.machine),
                             "next_number", (json_int_t)kz_view_next_actor_number(&view));
    kz_reply_list(call, head,
                  query.is_paged ? list_page(call, &view, &own, &query, head)
                                 : list_whole(call, &view, own.territories[0]));
    free(own.territories);
}

void kz_get_actors(struct kz_call *call)
{
    struct actor_query query;

    if (read_query(call, &query)) kz_ledger_scan_run(call, reply_actors);
}
