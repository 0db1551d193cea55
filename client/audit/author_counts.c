/* SPDX-License-Identifier: Apache-2.0 */
/* Statistics about the authors of entries, kept in a sorted array. */
#include "client/audit/author_counts.h"

#include "statemachine/record/key_fingerprint.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const char *name_of(uint8_t role)
{
    switch (role) {
    case KZ_AUTHOR_CLOCK: return "the clock";
    case KZ_AUTHOR_CLUSTER: return "the cluster";
    case KZ_AUTHOR_IMPORT: return "before the first actor";
    case KZ_AUTHOR_UNKNOWN: return "an unknown actor";
    default: return kz_enum_name(&kz_role_names, role);
    }
}

/* Returns true if actors with ROLE are staff, who must sign their commands. The role `portal` is
 * the exception: it submits commands on behalf of families, and is authenticated only by its
 * connection. */
static bool is_staff(uint8_t role)
{
    return role < KZ_ROLE_END && role != KZ_PORTAL;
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
    if (is_staff(author.role) && !is_signed) {
        authors->staff_unsigned++;
        authors->last_unsigned = step->index;
    }
    return KZ_OK;
}

static void print_row(FILE *out, const struct kz_author *row, bool by_actor)
{
    char name[40];
    if (by_actor && row->actor != 0)
        (void)snprintf(name, sizeof name, "%s %" PRIu32, name_of(row->role), row->actor);
    else
        (void)snprintf(name, sizeof name, "%s", name_of(row->role));
    (void)fprintf(out, "%-24s %12" PRIu64 " %12" PRIu64 " %12" PRIu64 "\n", name, row->entries,
                  row->signatures, row->refused);
}

void kz_authors_print(const struct kz_authors *authors, bool by_actor, FILE *out)
{
    (void)fprintf(out, "%-24s %12s %12s %12s\n", "written by", "entries", "signed", "refused");
    for (size_t i = 0; i < authors->count;) {
        struct kz_author row = authors->list[i++];
        while (!by_actor && i < authors->count && authors->list[i].role == row.role) {
            row.entries += authors->list[i].entries;
            row.refused += authors->list[i].refused;
            row.signatures += authors->list[i++].signatures;
        }
        print_row(out, &row, by_actor);
    }
    if (authors->staff_unsigned > 0)
        (void)fprintf(out,
                      "not signed, though of staff: %" PRIu64 ", the last is entry %" PRIu64
                      ". Only an import may bring such entries in.\n",
                      authors->staff_unsigned, authors->last_unsigned);
}

void kz_authors_finish(struct kz_authors *authors)
{
    free(authors->list);
    *authors = (struct kz_authors){0};
}
