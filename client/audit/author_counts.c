/* SPDX-License-Identifier: Apache-2.0 */
/* Statistics about the authors of entries, kept in a sorted array. */
#include "client/audit/author_counts.h"

#include "statemachine/record/key_fingerprint.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NAME_SIZE    96
#define NAME_WIDTH   24
#define NUMBER_WIDTH 13

/* Returns the message for an author that has no role, or NULL if ROLE is a role. */
static const char *message_of(uint8_t role)
{
    switch (role) {
    case KZ_AUTHOR_CLOCK: return "author_clock";
    case KZ_AUTHOR_CLUSTER: return "author_cluster";
    case KZ_AUTHOR_IMPORT: return "author_import";
    case KZ_AUTHOR_UNKNOWN: return "author_unknown";
    default: return NULL;
    }
}

/* Returns the role and the actor (user) ID under which the entry in STEP is counted. Normally this
 * is the actor ID in the entry, even if that actor was never registered. The exception is an entry
 * from before any actor was registered. Actor IDs had no meaning then, so such an entry is counted
 * under ID 0. */
static struct kz_author author_of(const struct kz_replay_step *step, bool has_actors)
{
    uint8_t role = kz_author_of(step->entry, step->writer, has_actors);
    return (struct kz_author){.actor = role == KZ_AUTHOR_IMPORT ? 0 : step->entry->actor,
                              .role = role};
}

static bool is_before(const struct kz_author *a, const struct kz_author *b)
{
    return a->role != b->role ? a->role < b->role : a->actor < b->actor;
}

/* Returns the slot of AUTHOR in the list, or the slot at which it must be inserted. */
static size_t find(const struct kz_authors *authors, const struct kz_author *author)
{
    size_t first = 0;
    size_t end = authors->count;
    while (first < end) {
        size_t middle = first + (end - first) / 2;
        if (is_before(&authors->list[middle], author))
            first = middle + 1;
        else
            end = middle;
    }
    return first;
}

static bool insert(struct kz_authors *authors, size_t slot, struct kz_author author)
{
    if (authors->count == authors->capacity) {
        size_t capacity = authors->capacity == 0 ? 64 : 2 * authors->capacity;
        struct kz_author *list = realloc(authors->list, capacity * sizeof *list);
        if (list == NULL) return false;
        authors->list = list;
        authors->capacity = capacity;
    }
    struct kz_author *at = authors->list + slot;
    memmove(at + 1, at, (authors->count - slot) * sizeof *at);
    *at = author;
    authors->count++;
    return true;
}

enum kz_status kz_authors_count(struct kz_authors *authors, const struct kz_replay_step *step,
                                struct kz_error *error)
{
    struct kz_author author = author_of(step, authors->has_actors);
    size_t slot = find(authors, &author);
    bool is_known = slot < authors->count && !is_before(&author, &authors->list[slot]);
    if (!is_known && !insert(authors, slot, author))
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for the list of actors");

    authors->has_actors |= step->entry->type == KZ_ACTOR && step->result == KZ_RESULT_OK;
    bool is_signed = step->entry->signature.key_size > 0;
    bool is_fingerprint =
        kz_fingerprint_follow(&authors->has_fingerprint, step->entry, step->result);
    authors->list[slot].entries++;
    authors->list[slot].signatures += is_signed;
    authors->list[slot].refused += step->result != KZ_RESULT_OK && !is_fingerprint;
    return KZ_OK;
}

static void print_row(const struct kz_statement_style *style, const struct kz_author *row,
                      bool by_actor)
{
    char name[NAME_SIZE];
    const char *message = message_of(row->role);
    if (message != NULL)
        kz_catalogue_format(style->catalogue, "statement", message, NULL, 0, name, sizeof name);
    else if (style->is_localized)
        kz_catalogue_format(style->catalogue, "role", kz_enum_name(&kz_role_names, row->role), NULL,
                            0, name, sizeof name);
    else
        (void)snprintf(name, sizeof name, "%s", kz_enum_name(&kz_role_names, row->role));

    size_t size = strlen(name);
    if (by_actor && row->actor != 0)
        (void)snprintf(name + size, sizeof name - size, " %" PRIu32, row->actor);
    kz_statement_print_padded(name, -NAME_WIDTH);
    (void)printf("%*" PRIu64 "%*" PRIu64 "%*" PRIu64 "\n", NUMBER_WIDTH, row->entries, NUMBER_WIDTH,
                 row->signatures, NUMBER_WIDTH, row->refused);
}

static void print_columns(const struct kz_statement_style *style)
{
    static const char *const columns[] = {"author", "entries", "signed", "refused"};
    for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++) {
        char name[NAME_SIZE];
        kz_catalogue_format(style->catalogue, "statement_label", columns[i], NULL, 0, name,
                            sizeof name);
        kz_statement_print_padded(name, i == 0 ? -NAME_WIDTH : NUMBER_WIDTH);
    }
    (void)printf("\n");
}

void kz_authors_print(const struct kz_authors *authors, bool by_actor,
                      const struct kz_statement_style *style)
{
    print_columns(style);
    for (size_t i = 0; i < authors->count;) {
        struct kz_author row = authors->list[i++];
        while (!by_actor && i < authors->count && authors->list[i].role == row.role) {
            row.entries += authors->list[i].entries;
            row.refused += authors->list[i].refused;
            row.signatures += authors->list[i++].signatures;
        }
        print_row(style, &row, by_actor);
    }
}

void kz_authors_finish(struct kz_authors *authors)
{
    free(authors->list);
    *authors = (struct kz_authors){0};
}
