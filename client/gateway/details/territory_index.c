/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the folded names of all territories, and ranks them against the words of a search. */
#include "client/gateway/details/territory_index.h"

#include "client/common/json/details_content.h"
#include "client/gateway/details/search_text.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LANGUAGES   3
#define WORDS_MAX   8 /* Further words of a search are ignored. */
#define FOLDED_SIZE KZ_SEARCH_FOLD_CAPACITY(KZ_TERRITORY_TEXT_SIZE)
#define ROW_SIZE    (7 * FOLDED_SIZE) /* A district and a region in each language. */

static const char *const languages[LANGUAGES] = {"kk", "ru", "en"};

/* Words that people add to a name, as in "село Аксу". A territory matches without them. */
static const char generic_words[] =
    "ауыл ауылы ауданы аудан қала қаласы кент кенті облысы облыс "
    "аул г город обл область п пос посёлок р н район с село city district region town village";

enum rank { WHOLE_NAME, NAME_START, NAME_PART, AREA, NO_MATCH };

struct index_row {
    uint64_t stamp;
    uint32_t territory;
    bool is_closed;
    char *names;  /* The folded words of the name in all languages. */
    char *joined; /* Each name without spaces, as one word: " кизилжар ". */
    char *area;   /* The folded words of the district and the region in all languages. */
    /* The hashes of what is shown in each language. An area without words has the hash 0. */
    uint64_t name_hashes[LANGUAGES];
    uint64_t area_hashes[LANGUAGES];
};

struct ranked_row {
    const struct index_row *row;
    enum rank rank;
};

struct kz_territory_index {
    struct index_row *rows;     /* In order of creation. */
    struct ranked_row *matches; /* The result of the last search. */
    uint32_t count;
    uint32_t match_count;
    uint32_t capacity; /* The capacity of both arrays. */
};

struct kz_territory_index *kz_territory_index_create(void)
{
    return kz_allocator_system.allocate(NULL, sizeof(struct kz_territory_index));
}

static void finish_row(struct index_row *row)
{
    free(row->names);
    free(row->joined);
    free(row->area);
}

void kz_territory_index_destroy(struct kz_territory_index *index)
{
    if (index == NULL) return;
    for (uint32_t i = 0; i < index->capacity; i++)
        finish_row(&index->rows[i]);
    free(index->rows);
    free(index->matches);
    free(index);
}

/* ---- Rows ---- */

static char *copy_text(const char *text)
{
    size_t size = strlen(text) + 1;
    return memcpy(kz_allocator_system.allocate(NULL, size), text, size);
}

/* Appends WORDS and a space to ALL, unless another language has already added the same. */
static void add_words(char all[static ROW_SIZE], const char *words)
{
    char spaced[FOLDED_SIZE + 1];
    size_t used = strlen(all);

    (void)snprintf(spaced, sizeof spaced, "%s ", words);
    if (strstr(all, spaced) == NULL) (void)snprintf(all + used, ROW_SIZE - used, "%s", spaced);
}

/* Copies the folded WORDS to OUT as one word. */
static void join_words(const char *words, char out[static FOLDED_SIZE])
{
    size_t used = 0;

    for (size_t i = 0; words[i] != '\0'; i++)
        if (i == 0 || words[i] != ' ') out[used++] = words[i];
    out[used] = '\0';
}

/* Adds the words of the text VALUE, which may be NULL, to AREA. Returns HASH, extended by them. */
static uint64_t add_area(char area[static ROW_SIZE], const json_t *value, uint64_t hash)
{
    char words[FOLDED_SIZE];
    size_t size =
        kz_search_fold(json_string_value(value), json_string_length(value), words, sizeof words);

    if (size == 0) return hash;
    add_words(area, words);
    return kz_hash64(words, size, hash);
}

/* Adds the words of NAME to NAMES and JOINED, and returns their hash. */
static uint64_t add_name(char names[static ROW_SIZE], char joined[static ROW_SIZE],
                         const char *name, size_t name_size)
{
    char words[FOLDED_SIZE];
    char word[FOLDED_SIZE];
    size_t size = kz_search_fold(name, name_size, words, sizeof words);

    add_words(names, words);
    join_words(words, word);
    add_words(joined, word);
    return kz_hash64(words, size, 0);
}

static void build_row(struct index_row *row, const struct kz_machine *machine,
                      const struct kz_details_directory *directory,
                      const struct kz_territory_fields *territory)
{
    char names[ROW_SIZE] = "";
    char joined[ROW_SIZE] = "";
    char area[ROW_SIZE] = "";
    bool is_from_file = false;
    json_t *content =
        kz_directory_parse(directory, machine, territory->territory, 0, &is_from_file);
    /* Only these keys are validated, which is most of the cost of a row. */
    json_t *used =
        json_pack("{sO* sO* sO* sO*}", "name", json_object_get(content, "name"), "district",
                  json_object_get(content, "district"), "region",
                  json_object_get(content, "region"), "closed", json_object_get(content, "closed"));

    finish_row(row);
    row->territory = territory->territory;
    uint64_t own_hash = add_name(names, joined, territory->name.bytes, territory->name.size);
    for (size_t i = 0; i < LANGUAGES; i++) {
        json_t *details =
            kz_details_localize(used, KZ_DETAILS_OF_TERRITORY, languages[i], is_from_file);
        const json_t *name = json_object_get(details, "name");
        row->name_hashes[i] =
            json_is_string(name)
                ? add_name(names, joined, json_string_value(name), json_string_length(name))
                : own_hash;
        uint64_t district_hash = add_area(area, json_object_get(details, "district"), 0);
        row->area_hashes[i] = add_area(area, json_object_get(details, "region"), district_hash);
        row->is_closed = json_object_get(details, "closed") != NULL;
        json_decref(details);
    }
    json_decref(used);
    json_decref(content);
    row->names = copy_text(names);
    row->joined = copy_text(joined);
    row->area = copy_text(area);
}

static void grow(struct kz_territory_index *index)
{
    uint32_t capacity = 2 * index->capacity + 16;
    struct index_row *rows = kz_allocator_system.allocate(NULL, capacity * sizeof *rows);

    if (index->capacity > 0) memcpy(rows, index->rows, index->capacity * sizeof *rows);
    free(index->rows);
    free(index->matches);
    index->rows = rows;
    index->matches = kz_allocator_system.allocate(NULL, capacity * sizeof *index->matches);
    index->capacity = capacity;
}

void kz_territory_index_update(struct kz_territory_index *index, const struct kz_machine *machine,
                               const struct kz_details_directory *directory)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;

    for (index->count = 0; kz_machine_territory_at(machine, index->count + 1, &territory, &policy);
         index->count++) {
        if (index->count == index->capacity) grow(index);
        struct index_row *row = &index->rows[index->count];
        uint64_t stamp = kz_directory_stamp(directory, machine, &territory);
        if (row->names == NULL || row->stamp != stamp)
            build_row(row, machine, directory, &territory);
        row->stamp = stamp;
    }
}

void kz_territory_index_visit(struct kz_territory_index *index, const struct kz_machine *machine,
                              const struct kz_details_directory *directory,
                              void (*visit)(void *data, uint32_t territory, const char *names,
                                            const char *area),
                              void *data)
{
    kz_territory_index_update(index, machine, directory);
    for (uint32_t i = 0; i < index->count; i++)
        visit(data, index->rows[i].territory, index->rows[i].names, index->rows[i].area);
}

/* ---- Searching ---- */

struct search_word {
    char start[FOLDED_SIZE];     /* " word" */
    char whole[FOLDED_SIZE + 1]; /* " word " */
    uint64_t number;             /* Its value if it has only digits, or else 0. */
    bool is_generic;
};

struct search_words {
    struct search_word items[WORDS_MAX];
    size_t count;
    char joined[FOLDED_SIZE + 1]; /* All words as one: " кизилжар ". */
};

static void split_words(const char *text, struct search_words *out)
{
    char generic[KZ_SEARCH_FOLD_CAPACITY(sizeof generic_words)];
    char folded[FOLDED_SIZE];
    char joined[FOLDED_SIZE];
    size_t size = kz_search_fold(generic_words, sizeof generic_words - 1, generic, sizeof generic);

    memcpy(generic + size, " ", 2);
    (void)kz_search_fold(text, strlen(text), folded, sizeof folded);
    join_words(folded, joined);
    (void)snprintf(out->joined, sizeof out->joined, "%s ", joined);
    out->count = 0;
    for (const char *next = folded; *next != '\0' && out->count < WORDS_MAX; next += size) {
        struct search_word *word = &out->items[out->count++];
        size = 1 + strcspn(next + 1, " ");
        (void)snprintf(word->start, sizeof word->start, "%.*s", (int)size, next);
        (void)snprintf(word->whole, sizeof word->whole, "%.*s ", (int)size, next);
        word->number = strspn(next + 1, "0123456789") == size - 1 ? strtoull(next, NULL, 10) : 0;
        word->is_generic = strstr(generic, word->whole) != NULL;
    }
}

static enum rank rank_word(const struct index_row *row, const struct search_word *word)
{
    if (strstr(row->joined, word->start + 1) != NULL) {
        if (strstr(row->joined, word->whole) != NULL) return WHOLE_NAME;
        return strstr(row->names, word->start) != NULL ? NAME_START : NAME_PART;
    }
    if (word->number == row->territory) return NAME_START;
    return strstr(row->area, word->start) != NULL ? AREA : NO_MATCH;
}

/* Returns the rank of the best word, if all words match. Generic words count only if there are no
 * others. */
static enum rank rank_row(const struct index_row *row, const struct search_words *words)
{
    enum rank best = NO_MATCH;
    bool has_specific = false;

    if (words->count == 0) return WHOLE_NAME;
    for (size_t i = 0; i < words->count; i++)
        has_specific = has_specific || !words->items[i].is_generic;
    for (size_t i = 0; i < words->count; i++) {
        if (has_specific && words->items[i].is_generic) continue;
        enum rank rank = rank_word(row, &words->items[i]);
        if (rank == NO_MATCH) return NO_MATCH;
        if (rank < best) best = rank;
    }
    return strstr(row->joined, words->joined) != NULL ? WHOLE_NAME : best;
}

static int compare_matches(const void *left_match, const void *right_match)
{
    const struct ranked_row *left = left_match;
    const struct ranked_row *right = right_match;
    int order = (int)left->rank - (int)right->rank;

    if (order == 0) order = (int)left->row->is_closed - (int)right->row->is_closed;
    if (order == 0) order = strcmp(left->row->names, right->row->names);
    if (order == 0) order = strcmp(left->row->area, right->row->area);
    return order != 0 ? order : (left->row > right->row) - (left->row < right->row);
}

static bool is_among(const struct kz_territory_query *query, uint32_t territory)
{
    for (size_t i = 0; i < query->among_count; i++)
        if (query->among[i] == territory) return true;
    return query->among_count == 0;
}

/* Appends the matches among the closed or the open territories. Returns the number of territories
 * that it considered. */
static uint32_t add_matches(struct kz_territory_index *index,
                            const struct kz_territory_query *query,
                            const struct search_words *words, bool is_closed)
{
    uint32_t considered = 0;

    for (uint32_t i = 0; i < index->count; i++) {
        const struct index_row *row = &index->rows[i];
        if (row->is_closed != is_closed || !is_among(query, row->territory)) continue;
        considered++;
        enum rank rank = rank_row(row, words);
        if (rank != NO_MATCH) index->matches[index->match_count++] = (struct ranked_row){row, rank};
    }
    return considered;
}

struct kz_territory_matches kz_territory_index_search(struct kz_territory_index *index,
                                                      const struct kz_machine *machine,
                                                      const struct kz_details_directory *directory,
                                                      const struct kz_territory_query *query)
{
    struct search_words words;

    KZ_ASSERT(query->among_count <= KZ_TERRITORY_AMONG_MAX);
    kz_territory_index_update(index, machine, directory);
    split_words(query->text, &words);
    index->match_count = 0;
    uint32_t open = add_matches(index, query, &words, false);
    uint32_t closed = add_matches(index, query, &words, true);
    if (words.count > 0 && index->match_count > 1)
        qsort(index->matches, index->match_count, sizeof *index->matches, compare_matches);
    return (struct kz_territory_matches){open + closed, open, index->match_count};
}

static bool is_ambiguous(const struct kz_territory_index *index, const struct index_row *row,
                         const char *language)
{
    size_t shown = 0;

    while (shown < LANGUAGES && strcmp(languages[shown], language) != 0)
        shown++;
    KZ_ASSERT(shown < LANGUAGES);
    for (uint32_t i = 0; i < index->count; i++) {
        const struct index_row *other = &index->rows[i];
        if (other->name_hashes[shown] == row->name_hashes[shown] && other != row &&
            (row->area_hashes[shown] == 0 || other->area_hashes[shown] == row->area_hashes[shown]))
            return true;
    }
    return false;
}

struct kz_territory_match kz_territory_index_match(const struct kz_territory_index *index,
                                                   uint32_t position, const char *language)
{
    KZ_ASSERT(position < index->match_count);
    const struct index_row *row = index->matches[position].row;
    return (struct kz_territory_match){row->territory, is_ambiguous(index, row, language)};
}

bool kz_territory_index_is_ambiguous(const struct kz_territory_index *index, uint32_t territory,
                                     const char *language)
{
    for (uint32_t i = 0; i < index->count; i++)
        if (index->rows[i].territory == territory)
            return is_ambiguous(index, &index->rows[i], language);
    return false;
}
