/* SPDX-License-Identifier: Apache-2.0 */
/* An index of the names and areas of all territories, for finding one by typed text.
 *
 * Invariant: a row has the stamp of the details that it was built from (kz_directory_stamp()). A
 * search directly follows a complete update, so a result is never out of date.
 */
#ifndef KZ_DETAILS_TERRITORY_INDEX_H
#define KZ_DETAILS_TERRITORY_INDEX_H

#include "client/services/gateway/details/territory_row.h"

#define KZ_TERRITORY_AMONG_MAX 200

struct kz_territory_index;

struct kz_territory_query {
    char text[KZ_TERRITORY_TEXT_SIZE];
    /* If `among_count` is not 0, only the territories with these numbers are considered. */
    uint32_t among[KZ_TERRITORY_AMONG_MAX];
    size_t among_count;
};

struct kz_territory_matches {
    uint32_t total; /* The number of territories that were considered. */
    uint32_t open;  /* The number of those that take applications. */
    uint32_t unopened;
    uint32_t count;      /* The number of matches. */
    bool is_approximate; /* True if the first match has a typing error or an unmatched word. */
};

struct kz_territory_match {
    uint32_t territory;
    size_t former_name; /* Which former name matched, counted from 1, or 0 for the present name. */
    bool is_ambiguous;  /* True if KZ_LABEL_FULL does not distinguish it from a namesake. */
};

struct kz_territory_index *kz_territory_index_create(void);
void kz_territory_index_destroy(struct kz_territory_index *index); /* INDEX may be NULL. */

/* Rebuilds a limited number of the rows whose territories have changed. Returns true if the update
 * is complete, and false if it must be called again. */
bool kz_territory_index_update(struct kz_territory_index *index, const struct kz_machine *machine,
                               const struct kz_details_directory *directory);

/* Finds the territories that match QUERY best, in any language. It reads every row once.
 *
 * Names come before areas. Among equal scores, these come first: the type that the text names,
 * present names, cities and open territories. The alphabet decides the rest. A text without words
 * matches all territories, ordered by status and then by creation. */
struct kz_territory_matches kz_territory_index_search(struct kz_territory_index *index,
                                                      const struct kz_territory_query *query);

/* Returns the match at POSITION of the last search, counted from 0. It reads every row once. */
struct kz_territory_match kz_territory_index_match(const struct kz_territory_index *index,
                                                   uint32_t position, const char *language);

/* Calls VISIT for each territory. */
void kz_territory_index_visit(const struct kz_territory_index *index,
                              void (*visit)(void *data, const struct kz_territory_row *row),
                              void *data);

/* Returns true if TERRITORY existed at the last update, and KZ_LABEL_SHORT did not distinguish it
 * from a namesake. The cost is linear in the number of territories. */
bool kz_territory_index_is_ambiguous(const struct kz_territory_index *index, uint32_t territory,
                                     const char *language);

#endif
