/* SPDX-License-Identifier: Apache-2.0 */
/* Statistics about the authors of entries. The authors are sorted only for printing. */
#include "client/audit/verification/author_counts.h"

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
    case KZ_AUTHOR_RESTORING: return "author_restore";
    case KZ_AUTHOR_UNREGISTERED: return "author_unknown";
    default: return NULL;
    }
}

/* Returns the role and the actor (user) ID under which the entry in STEP is counted. Normally this
 * is the actor ID in the entry, even if that actor was never registered. The exception is an entry
 * from before any actor was registered. Actor IDs had no meaning then, so such an entry is counted
 * under ID 0. */
static struct kz_author_count author_of(const struct kz_replay_step *step, bool has_actors)
{
    uint8_t role = kz_author_of(step->entry, step->writer, has_actors);
    if (kz_is_by_restore(step->machine, step->entry, step->result, role))
        role = KZ_AUTHOR_RESTORING;
    return (struct kz_author_count){.actor = role == KZ_AUTHOR_IMPORT ? 0 : step->entry->actor,
                                    .role = role};
}

/* Returns the counts of AUTHOR, which it adds if necessary, or NULL if memory runs out. */
static struct kz_author_count *find_or_add(struct kz_authors *authors,
                                           struct kz_author_count author)
{
    /* A count map has no key 0, so actor 0 shares a chain. */
    uint32_t *newest =
        kz_count_map_at(&authors->chains, author.actor == 0 ? UINT32_MAX : author.actor);
    if (newest == NULL) return NULL;

    for (uint32_t ordinal = *newest; ordinal != 0;) {
        struct kz_author_count *known = &authors->list.items[ordinal - 1];
        if (known->actor == author.actor && known->role == author.role) return known;
        ordinal = known->older;
    }
    author.older = *newest;
    KZ_ARRAY_PUSH(authors->list, author);
    *newest = authors->list.count;
    return &authors->list.items[*newest - 1];
}

enum kz_status kz_authors_count(struct kz_authors *authors, const struct kz_replay_step *step,
                                struct kz_error *error)
{
    struct kz_author_count *author = find_or_add(authors, author_of(step, authors->has_actors));
    if (author == NULL)
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for the list of actors");

    authors->has_actors |= step->entry->type == KZ_ACTOR && step->result == KZ_RESULT_OK;
    bool is_signed = step->entry->signature.key_size > 0;
    bool is_fingerprint =
        kz_fingerprint_follow(&authors->has_fingerprint, step->entry, step->result);
    author->entries++;
    author->signatures += is_signed;
    author->refused += step->result != KZ_RESULT_OK && !is_fingerprint;
    return KZ_OK;
}

static void print_row(const struct kz_statement_style *style, const struct kz_author_count *row,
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

static int by_role_and_actor(const void *left, const void *right)
{
    const struct kz_author_count *a = left;
    const struct kz_author_count *b = right;
    if (a->role != b->role) return kz_array_order(a->role, b->role);
    return kz_array_order(a->actor, b->actor);
}

void kz_authors_print(const struct kz_authors *authors, bool by_actor,
                      const struct kz_statement_style *style)
{
    KZ_ARRAY(struct kz_author_count) sorted = {0};
    for (uint32_t i = 0; i < authors->list.count; i++)
        KZ_ARRAY_PUSH(sorted, authors->list.items[i]);
    KZ_ARRAY_SORT(sorted, by_role_and_actor);

    print_columns(style);
    for (size_t i = 0; i < sorted.count;) {
        struct kz_author_count row = sorted.items[i++];
        while (!by_actor && i < sorted.count && sorted.items[i].role == row.role) {
            row.entries += sorted.items[i].entries;
            row.refused += sorted.items[i].refused;
            row.signatures += sorted.items[i++].signatures;
        }
        print_row(style, &row, by_actor);
    }
    free(sorted.items);
}

void kz_authors_finish(struct kz_authors *authors)
{
    free(authors->list.items);
    kz_count_map_finish(&authors->chains);
    *authors = (struct kz_authors){0};
}
