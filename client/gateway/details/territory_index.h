/* SPDX-License-Identifier: Apache-2.0 */
/* An index of the names, districts and regions of all territories, for finding one by typed text.
 *
 * Invariant: a row has the stamp of the details that it was built from (kz_directory_stamp()). Each
 * search first rebuilds the rows whose stamp has changed, so a result is never out of date.
 */
#ifndef KZ_DETAILS_TERRITORY_INDEX_H
#define KZ_DETAILS_TERRITORY_INDEX_H

#include "client/gateway/details/directory.h"

#define KZ_TERRITORY_TEXT_SIZE 256 /* The capacity for the text of a search. */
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
    uint32_t count; /* The number of matches. */
};

struct kz_territory_match {
    uint32_t territory;
    /* True if another territory has the same name, and district and region do not distinguish
     * the two. */
    bool is_ambiguous;
};

struct kz_territory_index *kz_territory_index_create(void);
void kz_territory_index_destroy(struct kz_territory_index *index); /* INDEX may be NULL. */

/* Finds the territories that match every word of QUERY, in any language. It reads every row once,
 * and parses only details that have changed.
 *
 * The order is: a whole name, the beginning of a word of a name, another part of a name, and then
 * only the district or region. Within each, open territories come first, and then the alphabet
 * decides. A text without words matches all territories: the open ones in order of creation, and
 * then the closed ones. */
struct kz_territory_matches kz_territory_index_search(struct kz_territory_index *index,
                                                      const struct kz_machine *machine,
                                                      const struct kz_details_directory *directory,
                                                      const struct kz_territory_query *query);

/* Returns the match at POSITION of the last search, counted from 0. It reads every row once. */
struct kz_territory_match kz_territory_index_match(const struct kz_territory_index *index,
                                                   uint32_t position, const char *language);

/* Calls VISIT for each territory, with the folded words of its NAMES and of its AREA, which is the
 * district and the region, in all languages. It parses only details that have changed. */
void kz_territory_index_visit(struct kz_territory_index *index, const struct kz_machine *machine,
                              const struct kz_details_directory *directory,
                              void (*visit)(void *data, uint32_t territory, const char *names,
                                            const char *area),
                              void *data);

/* Rebuilds the rows of the territories that have changed. Searches and visits do this themselves.
 */
void kz_territory_index_update(struct kz_territory_index *index, const struct kz_machine *machine,
                               const struct kz_details_directory *directory);

/* Returns what a match of TERRITORY would have in `is_ambiguous` as of the last update, or false if
 * the territory does not exist. The cost is linear in the number of territories. */
bool kz_territory_index_is_ambiguous(const struct kz_territory_index *index, uint32_t territory,
                                     const char *language);

#endif
