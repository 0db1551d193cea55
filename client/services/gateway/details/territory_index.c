/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a row for each territory, and selects and orders the matches of a search. */
#include "client/services/gateway/details/territory_index.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define SLICE_ROWS 64 /* One update builds at most this many rows. */

/* The groups in which matches are listed. Within each, the score decides. */
enum match_group {
    EXACT_NAME,     /* Every word matches, and one is the name or its beginning. */
    CORRECTED_NAME, /* "Асай" is more likely meant as Аксай than as a part of Карасай. */
    CITY_ADDRESS,   /* The words beside a city's name can be its streets and districts. */
    OTHER_MATCH,
};

struct ranked_row {
    const struct kz_territory_row *row;
    enum match_group group;
    struct kz_search_score score;
    size_t name;          /* Which of the row's names has that score. */
    bool has_stated_type; /* True if the search names the row's type, as in "село Актобе". */
};

struct kz_territory_index {
    struct kz_territory_row *rows; /* In order of creation. */
    struct ranked_row *matches;    /* The result of the last search. */
    uint32_t count;
    uint32_t match_count;
    uint32_t capacity;           /* The capacity of both arrays. */
    struct kz_area_scores areas; /* The working memory of a search. */
};

struct kz_territory_index *kz_territory_index_create(void)
{
    return kz_allocator_system.allocate(NULL, sizeof(struct kz_territory_index));
}

void kz_territory_index_destroy(struct kz_territory_index *index)
{
    if (index == NULL) return;
    for (uint32_t i = 0; i < index->capacity; i++)
        kz_territory_row_finish(&index->rows[i]);
    free(index->rows);
    free(index->matches);
    free(index);
}

/* ---- Rows ---- */

static void grow(struct kz_territory_index *index)
{
    uint32_t capacity = 2 * index->capacity + 16;
    struct kz_territory_row *rows = kz_allocator_system.allocate(NULL, capacity * sizeof *rows);

    if (index->capacity > 0) memcpy(rows, index->rows, index->capacity * sizeof *rows);
    free(index->rows);
    free(index->matches);
    index->rows = rows;
    index->matches = kz_allocator_system.allocate(NULL, capacity * sizeof *index->matches);
    index->capacity = capacity;
}

bool kz_territory_index_update(struct kz_territory_index *index, const struct kz_machine *machine,
                               const struct kz_details_directory *directory)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    unsigned built_count = 0;
    uint32_t count = 0;

    for (; kz_machine_territory_at(machine, count + 1, &territory, &policy); count++) {
        if (built_count == SLICE_ROWS) return false;
        if (count == index->capacity) grow(index);
        built_count += kz_territory_row_update(&index->rows[count], machine, directory, &territory);
    }
    index->count = count;
    return true;
}

void kz_territory_index_visit(const struct kz_territory_index *index,
                              void (*visit)(void *data, const struct kz_territory_row *row),
                              void *data)
{
    for (uint32_t i = 0; i < index->count; i++)
        visit(data, &index->rows[i]);
}

/* ---- Searching ---- */

static bool is_exact(struct kz_search_score score)
{
    return score.unmatched == 0 && score.corrected == 0;
}

static enum match_group group_of(struct kz_search_score score, enum kz_territory_type type,
                                 unsigned stated_types)
{
    bool may_be_city = (stated_types & ~(1U << KZ_TERRITORY_CITY)) == 0;

    if (is_exact(score) && score.rank <= KZ_RANK_NAME_START) return EXACT_NAME;
    if (score.rank != KZ_RANK_WHOLE_NAME) return OTHER_MATCH;
    if (score.unmatched == 0) return CORRECTED_NAME;
    return type == KZ_TERRITORY_CITY && may_be_city && score.corrected == 0 ? CITY_ADDRESS
                                                                            : OTHER_MATCH;
}

static struct ranked_row rank_row(const struct kz_territory_row *row,
                                  const struct kz_search_phrase *phrase,
                                  struct kz_area_scores *areas)
{
    struct ranked_row ranked = {.row = row, .has_stated_type = (phrase->types >> row->type) & 1U};

    if (phrase->count == 0) return ranked;
    kz_search_score_areas(areas, phrase, row->areas);
    for (size_t i = 0; i < row->name_count; i++) {
        struct kz_search_score score =
            kz_search_score_name(phrase, areas, &row->names[i], row->territory);
        if (i > 0 && kz_search_score_compare(score, ranked.score) >= 0) continue;
        ranked.score = score;
        ranked.name = i;
    }
    ranked.group = group_of(ranked.score, row->type, phrase->types);
    return ranked;
}

static int compare_listed(const void *left_match, const void *right_match)
{
    const struct kz_territory_row *left = ((const struct ranked_row *)left_match)->row;
    const struct kz_territory_row *right = ((const struct ranked_row *)right_match)->row;
    int order = (int)left->status - (int)right->status;

    return order != 0 ? order : (left > right) - (left < right);
}

static int compare_matches(const void *left_match, const void *right_match)
{
    const struct ranked_row *left = left_match;
    const struct ranked_row *right = right_match;
    int order = (int)left->group - (int)right->group;

    if (order == 0) order = kz_search_score_compare(left->score, right->score);
    if (order == 0) order = (int)right->has_stated_type - (int)left->has_stated_type;
    if (order == 0) order = (left->name > 0) - (right->name > 0);
    if (order == 0)
        order = (right->row->type == KZ_TERRITORY_CITY) - (left->row->type == KZ_TERRITORY_CITY);
    if (order == 0) order = (int)left->row->status - (int)right->row->status;
    if (order == 0) order = strcmp(left->row->names[0].words, right->row->names[0].words);
    for (size_t level = 0; order == 0 && level < KZ_ADDRESS_END; level++)
        order = strcmp(left->row->areas[level], right->row->areas[level]);
    return order != 0 ? order : compare_listed(left, right);
}

static bool is_among(const struct kz_territory_query *query, uint32_t territory)
{
    for (size_t i = 0; i < query->among_count; i++)
        if (query->among[i] == territory) return true;
    return query->among_count == 0;
}

/* A match with more errors than the BEST score is shown only if it is a whole name, and the best
 * one may be an accident: "Карау" begins Караузен, but can also be meant as Карасу. */
static bool is_worth_showing(struct kz_search_score score, struct kz_search_score best)
{
    if (score.unmatched == best.unmatched && score.corrected == best.corrected) return true;
    if (is_exact(best) && best.rank == KZ_RANK_WHOLE_NAME) return false;
    return score.rank == KZ_RANK_WHOLE_NAME &&
           (score.corrected == 0 || score.unmatched == best.unmatched);
}

struct kz_territory_matches kz_territory_index_search(struct kz_territory_index *index,
                                                      const struct kz_territory_query *query)
{
    struct kz_territory_matches result = {.total = 0};
    struct kz_search_score best = {.unmatched = 0};
    struct kz_search_phrase phrase;
    uint32_t candidate_count = 0;

    KZ_ASSERT(query->among_count <= KZ_TERRITORY_AMONG_MAX);
    memset(&index->areas, 0, sizeof index->areas);
    kz_search_phrase_parse(query->text, &phrase);
    for (uint32_t i = 0; i < index->count; i++) {
        const struct kz_territory_row *row = &index->rows[i];
        if (!is_among(query, row->territory)) continue;
        result.total++;
        result.open += row->status == KZ_TERRITORY_OPEN;
        result.unopened += row->status == KZ_TERRITORY_UNOPENED;
        const struct ranked_row ranked = rank_row(row, &phrase, &index->areas);
        if (ranked.score.rank == KZ_RANK_NONE) continue;
        if (candidate_count == 0 || kz_search_score_compare(ranked.score, best) < 0)
            best = ranked.score;
        index->matches[candidate_count++] = ranked;
    }
    for (uint32_t i = 0; i < candidate_count; i++)
        if (is_worth_showing(index->matches[i].score, best))
            index->matches[result.count++] = index->matches[i];
    if (result.count > 1)
        qsort(index->matches, result.count, sizeof *index->matches,
              phrase.count == 0 ? compare_listed : compare_matches);
    index->match_count = result.count;
    result.is_approximate = result.count > 0 && !is_exact(index->matches[0].score);
    return result;
}

static bool is_ambiguous(const struct kz_territory_index *index, const struct kz_territory_row *row,
                         const char *language, enum kz_territory_label label)
{
    size_t shown = 0;

    while (shown < KZ_LANGUAGE_END && strcmp(kz_languages[shown], language) != 0)
        shown++;
    KZ_ASSERT(shown < KZ_LANGUAGE_END);
    uint64_t hash = row->label_hashes[shown][label];
    for (uint32_t i = 0; i < index->count; i++) {
        const struct kz_territory_row *other = &index->rows[i];
        if (other->name_hashes[shown] == row->name_hashes[shown] && other != row &&
            (hash == 0 || other->label_hashes[shown][label] == hash))
            return true;
    }
    return false;
}

struct kz_territory_match kz_territory_index_match(const struct kz_territory_index *index,
                                                   uint32_t position, const char *language)
{
    KZ_ASSERT(position < index->match_count);
    const struct ranked_row *match = &index->matches[position];
    return (struct kz_territory_match){
        .territory = match->row->territory,
        .former_name = match->name,
        .is_ambiguous = is_ambiguous(index, match->row, language, KZ_LABEL_FULL),
    };
}

bool kz_territory_index_is_ambiguous(const struct kz_territory_index *index, uint32_t territory,
                                     const char *language)
{
    for (uint32_t i = 0; i < index->count; i++)
        if (index->rows[i].territory == territory)
            return is_ambiguous(index, &index->rows[i], language, KZ_LABEL_SHORT);
    return false;
}
