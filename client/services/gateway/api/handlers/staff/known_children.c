/* SPDX-License-Identifier: Apache-2.0 */
/* The handler of POST /api/v1/territories/T/known. It describes applications so that an import can
 * compare them with a register or be undone, including what others have done to them since. It
 * works in turns, and describes each application as of one turn. */
#include "client/replay/history/classifier.h"
#include "client/services/gateway/api/call/body.h"
#include "client/services/gateway/api/call/paging.h"
#include "client/services/gateway/api/handlers/family/resting_application.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/state/recent_entries.h"
#include "client/services/gateway/views/applications/code_tag.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CHILDREN_MAX 1000
/* One turn examines and describes at most this many applications. */
#define EXAMINED_MAX  2000
#define DESCRIBED_MAX 100

/* The facts of an application that an import can change. */
enum fact { FACT_DATE, FACT_CATEGORY, FACT_QUEUE, FACT_PLACE, FACT_WISHES, FACT_CODE, FACT_END };

struct known {
    struct kz_application_view view;
    struct kz_entry_summary first; /* The `application` entry. */
    bool is_imported;
    uint32_t last_index; /* The last entry that changed the application. */
    /* The last change of each fact. Its index is 0 if there is none. */
    struct {
        uint32_t index;
        bool is_by_import;
    } changes[FACT_END];
    /* The authors of the application's changes, excluding those of imports. */
    bool authors[KZ_AUTHOR_END];
};

/* Applications in ascending order of their numbers. */
struct selection {
    struct known items[DESCRIBED_MAX];
    size_t count;
};

struct known_listing {
    struct kz_call *call;
    struct kz_page_request page; /* Its cursor is the last application that was examined. */
    /* The sorted pseudonyms. With none, the applications that are live or attend are listed. */
    uint8_t children[CHILDREN_MAX][KZ_ID_SIZE];
    size_t child_count;
    size_t described_count;
    FILE *out; /* It writes the response to `text`. */
    char *text;
    size_t size;
};

/* ---- Selecting applications ---- */

/* Reads the first application of CALL's territory whose number is greater than AFTER. */
static bool read_next(const struct kz_call *call, uint64_t after,
                      struct kz_application_view *out_view)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);

    uint64_t number = kz_machine_next_application_in(machine, (uint32_t)call->numbers[0], after);
    return number != 0 && kz_machine_application(machine, number, out_view);
}

static int compare_children(const void *a, const void *b)
{
    return memcmp(a, b, KZ_ID_SIZE);
}

/* Returns false if LIST is invalid. */
static bool read_children(struct known_listing *listing, const json_t *list)
{
    size_t count = json_array_size(list);

    if (count == 0 || count > CHILDREN_MAX) return false;
    for (size_t i = 0; i < count; i++) {
        const char *text = json_string_value(json_array_get(list, i));
        if (text == NULL || !kz_hex_read(text, listing->children[i], KZ_ID_SIZE)) return false;
    }
    qsort(listing->children, count, KZ_ID_SIZE, compare_children);
    listing->child_count = count;
    return true;
}

static bool is_wanted(const struct known_listing *listing, const struct kz_application_view *view)
{
    if (listing->child_count == 0)
        return view->attends != 0 || (view->state != KZ_ENROLLED && view->state != KZ_WITHDRAWN);
    return bsearch(view->child, listing->children, listing->child_count, KZ_ID_SIZE,
                   compare_children) != NULL;
}

/* Selects the applications of one turn. Returns false if the page ends with them. */
static bool select_next(struct known_listing *listing, struct selection *selection)
{
    struct kz_application_view view;

    for (size_t i = 0; i < EXAMINED_MAX && selection->count < DESCRIBED_MAX; i++) {
        if (listing->described_count + selection->count == listing->page.limit ||
            !read_next(listing->call, listing->page.cursor, &view))
            return false;
        listing->page.cursor = view.number;
        if (is_wanted(listing, &view))
            selection->items[selection->count++] = (struct known){.view = view};
    }
    return true;
}

/* ---- Finding what has happened to them ---- */

/* Returns the fact that STEP changes, or FACT_END for none. */
static enum fact fact_of(const struct kz_step *step)
{
    switch (step->type) {
    case KZ_REDATE: return FACT_DATE;
    case KZ_RECLASSIFY: return FACT_CATEGORY;
    case KZ_CORRECT: return FACT_QUEUE;
    case KZ_WITHDRAW:
    case KZ_REINSTATE:
    case KZ_ATTEND:
    case KZ_LEAVE:
    case KZ_ENROL: return FACT_PLACE;
    case KZ_WISH:
    case KZ_DECLINE: return FACT_WISHES;
    case KZ_SECRET: return FACT_CODE;
    default: return FACT_END;
    }
}

static int compare_number(const void *number, const void *known)
{
    uint64_t one = *(const uint32_t *)number;
    uint64_t other = ((const struct known *)known)->view.number;
    return (one > other) - (one < other);
}

static bool read_entry(const struct kz_call *call, uint64_t index, struct kz_entry_summary *out)
{
    return kz_recent_read(call->gateway->recent, call->gateway->mirror, index, out, 1) == 1;
}

/* Returns true if ENTRY is the `rest` that the gateway wrote together with the application. */
static bool is_initial_rest(const struct known *known, const struct kz_entry_summary *entry)
{
    uint8_t request[KZ_ID_SIZE];

    kz_resting_application_request_id(known->first.request, request);
    return memcmp(request, entry->request, sizeof request) == 0;
}

/* Adds STEP to what is known of its application. Returns false after a read error. */
static bool note_step(const struct kz_call *call, const struct kz_step *step, struct known *known)
{
    struct kz_entry_summary entry;
    enum fact fact = fact_of(step);
    bool is_by_import = step->operation == KZ_OPERATION_IMPORT;

    if (known->last_index < step->index) known->last_index = step->index;
    if (step->index == known->view.number) {
        known->is_imported = is_by_import;
        return true;
    }
    /* A family that rests just after the import must keep its application, so the request id
     * decides here, and not the time. */
    if (step->type == KZ_REST && step->author == KZ_AUTHOR_FAMILY) {
        if (!read_entry(call, step->index, &entry)) return false;
        is_by_import = is_initial_rest(known, &entry);
    }
    if (!is_by_import)
        known->authors[step->author == KZ_AUTHOR_UNKNOWN ? KZ_AUTHOR_DEPARTMENT : step->author] =
            true;
    if (fact != FACT_END && known->changes[fact].index < step->index) {
        known->changes[fact].index = step->index;
        known->changes[fact].is_by_import = is_by_import;
    }
    return true;
}

static bool scan_history(const struct kz_call *call, struct kz_queue_history history,
                         struct selection *selection)
{
    uint64_t first = selection->items[0].view.number;
    uint64_t last = selection->items[selection->count - 1].view.number;

    for (uint32_t i = 0; i < history.count; i++) {
        const struct kz_step *step = kz_queue_history_at(history, i);
        if (step->application < first || step->application > last) continue;
        struct known *known = bsearch(&step->application, selection->items, selection->count,
                                      sizeof *known, compare_number);
        if (known != NULL && !note_step(call, step, known)) return false;
    }
    return true;
}

/* Returns false after a read error. An application may have been in any queue of its territory, so
 * the cost is linear in the territory's history. */
static bool find_changes(const struct kz_call *call, struct selection *selection)
{
    const struct kz_change_index *changes = kz_mirror_changes(call->gateway->mirror);
    struct kz_queue_id queue = {.territory = (uint32_t)call->numbers[0]};

    if (selection->count == 0) return true;
    for (size_t i = 0; i < selection->count; i++) {
        struct known *known = &selection->items[i];
        if (!read_entry(call, known->view.number, &known->first)) return false;
    }
    for (queue.birth_year = KZ_BIRTH_YEAR_MIN; queue.birth_year <= KZ_BIRTH_YEAR_MAX;
         queue.birth_year++)
        /* NOLINTNEXTLINE(bugprone-too-small-loop-variable): the bound is a small constant. */
        for (queue.kind = 0; queue.kind < KZ_KIND_END; queue.kind++)
            if (!scan_history(call, kz_change_index_history(changes, queue), selection))
                return false;
    return true;
}

/* ---- The response ---- */

/* Returns the names of the facts whose last change no import made. */
static json_t *describe_changes(const struct known *known)
{
    static const char *const names[FACT_END] = {"date",  "category", "queue",
                                                "place", "wishes",   "code"};
    json_t *changed = json_array();

    for (enum fact fact = 0; fact < FACT_END; fact++)
        if (known->changes[fact].index != 0 && !known->changes[fact].is_by_import)
            (void)json_array_append_new(changed, json_string(names[fact]));
    return changed;
}

static json_t *describe_authors(const struct known *known)
{
    json_t *authors = json_array();

    for (enum kz_author author = 0; author < KZ_AUTHOR_END; author++)
        if (known->authors[author])
            (void)json_array_append_new(authors,
                                        json_string(kz_enum_name(&kz_author_names, author)));
    return authors;
}

static json_t *describe_wishes(const struct kz_application_view *view)
{
    json_t *wishes = json_array();

    for (size_t i = 0; i < KZ_WISHES_MAX && view->wishes[i] != 0; i++)
        (void)json_array_append_new(wishes, json_integer(view->wishes[i]));
    return wishes;
}

/* Returns NULL if no import created the application. */
static json_t *describe_import(const struct kz_mirror *mirror, const struct known *known)
{
    char evidence[2 * KZ_ID_SIZE + 1];

    if (!known->is_imported) return NULL;
    bool is_undone = kz_classify_is_undone(kz_mirror_changes(mirror), kz_mirror_applied(mirror),
                                           (uint32_t)known->view.number);
    return json_pack("{sI ss sI so*}", "time_ms", (json_int_t)known->first.time, "evidence",
                     kz_hex_write(known->first.evidence, KZ_ID_SIZE, evidence), "last_entry",
                     (json_int_t)known->last_index, "undone", is_undone ? json_true() : NULL);
}

static json_t *describe(const struct kz_call *call, const struct known *known)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    const struct kz_application_view *view = &known->view;
    const struct kz_entry_summary *first = &known->first;
    char child[2 * KZ_ID_SIZE + 1];
    char code[2 * KZ_ID_SIZE + 1];
    char tag[KZ_CODE_TAG_TEXT_SIZE];
    uint8_t secret[KZ_ID_SIZE] = {0};

    (void)kz_machine_secret(machine, view->number, secret);
    const char *origin = known->is_imported ? "import" : first->has_applied_at ? "dated" : "new";
    json_t *attends = view->attends == 0 ? NULL : json_integer(view->attends);
    return json_pack(
        "{sI ss ss ss sI ss ss so* si ss ss so so* sI so so so*}", "application",
        (json_int_t)view->number, "child", kz_hex_write(view->child, KZ_ID_SIZE, child), "kind",
        kz_enum_name(&kz_kind_names, view->queue.kind), "state",
        kz_enum_name(&kz_application_state_names, view->state), "applied_ms",
        (json_int_t)view->applied_at, "secret", kz_hex_write(secret, sizeof secret, code),
        "code_tag", kz_code_tag_write(machine, view->number, tag), "attends", attends, "birth_year",
        (int)view->queue.birth_year, "category", kz_enum_name(&kz_category_names, view->category),
        "origin", origin, "changed", describe_changes(known), "in_transfer",
        view->transfer == 0 ? NULL : json_true(), "position", (json_int_t)view->position, "wishes",
        describe_wishes(view), "authors", describe_authors(known), "imported",
        describe_import(call->gateway->mirror, known));
}

/* Returns the number of bytes that it has added to the response. */
static size_t append(struct known_listing *listing, const struct selection *selection)
{
    size_t size = 0;

    for (size_t i = 0; i < selection->count; i++) {
        json_t *json = describe(listing->call, &selection->items[i]);
        char *text = json_dumps(json, JSON_COMPACT);
        KZ_ASSERT(text != NULL);
        if (listing->described_count++ > 0) (void)fputc(',', listing->out);
        (void)fputs(text, listing->out);
        size += strlen(text) + 1;
        free(text);
        json_decref(json);
    }
    return size;
}

static void reply(struct known_listing *listing)
{
    if (listing->described_count > 0 && listing->described_count == listing->page.limit) {
        (void)fprintf(listing->out, "],\"next\":%" PRIu64 "}", listing->page.cursor);
    } else {
        (void)fputs("]}", listing->out);
    }
    bool is_written = fflush(listing->out) == 0 && !ferror(listing->out);
    KZ_ASSERT(is_written);
    kz_reply_text(listing->call, listing->text, listing->size);
}

static void on_turn(void *data)
{
    struct known_listing *listing = data;
    struct kz_call *call = listing->call;
    struct selection selection = {.count = 0};
    bool has_more = select_next(listing, &selection);

    if (!find_changes(call, &selection)) {
        kz_reply_error(call, "busy", "cannot read the gateway's mirror of the ledger");
    } else if (kz_body_reserve(call, append(listing, &selection))) {
        if (has_more) {
            kz_exchange_continue(call->exchange, on_turn, listing);
            return;
        }
        reply(listing);
    }
    (void)fclose(listing->out);
    free(listing->text);
    free(listing);
}

void kz_post_known(struct kz_call *call)
{
    const json_t *after = json_object_get(call->body, "after");
    const json_t *children = json_object_get(call->body, "child");
    bool is_listing = children == NULL && after != NULL;
    const struct kz_paging paging = {
        KZ_CURSOR_AFTER, is_listing ? KZ_PAGE_LIMIT_MAX : KZ_PAGE_WHOLE, KZ_PAGE_LIMIT_MAX};
    struct known_listing wanted = {.call = call};

    if (!kz_paging_read(call, paging, &wanted.page)) return;
    if (is_listing) {
        if (!json_is_integer(after) || json_integer_value(after) < 0) {
            kz_reply_error(call, "invalid", "after: must be 0 or the number of an application");
            return;
        }
        if (!wanted.page.has_cursor) wanted.page.cursor = (uint64_t)json_integer_value(after);
    } else if (!read_children(&wanted, children)) {
        kz_reply_error(call, "invalid",
                       "child: must be an array of 1 to 1000 pseudonyms of 32 hexadecimal digits");
        return;
    }
    if (!kz_body_reserve(call, sizeof wanted)) return;
    struct known_listing *listing = kz_allocator_system.allocate(NULL, sizeof *listing);
    *listing = wanted;
    listing->out = open_memstream(&listing->text, &listing->size);
    KZ_ASSERT(listing->out != NULL);
    (void)fputs("{\"applications\":[", listing->out);
    on_turn(listing);
}
