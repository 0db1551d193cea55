/* SPDX-License-Identifier: Apache-2.0 */
/* Scores each word of a search, and combines the words into readings. */
#include "client/services/gateway/details/search_score.h"

#include "client/services/gateway/details/search_typo.h"
#include "statemachine/base/xxh3_hash.h"

#include <string.h>

/* The penalties order readings that are equal in all other respects. */
#define SKIPPED_WORD  1 /* "Жаңа ауыл" is more likely that name than the village of Жаңа. */
#define GENERIC_START 2 /* "с. Арыколь" is more likely that village than Сарыколь. */
#define AREA_AS_NAME  2 /* In "Абай ауданы", Абай is not a village. */
#define PARTIAL_AREA  1 /* "Аксу" is more likely that district than Аксуат. */
#define REPEATED_NAME 5 /* In "Абай, Абай", the second word is more likely any area. */

static const struct kz_search_score no_match = {.unmatched = 1, .rank = KZ_RANK_NONE};

int kz_search_score_compare(struct kz_search_score left, struct kz_search_score right)
{
    if (left.unmatched != right.unmatched) return (int)left.unmatched - (int)right.unmatched;
    if (left.corrected != right.corrected) return (int)left.corrected - (int)right.corrected;
    if (left.rank != right.rank) return (int)left.rank - (int)right.rank;
    return (int)left.penalty - (int)right.penalty;
}

static struct kz_search_score better(struct kz_search_score left, struct kz_search_score right)
{
    return kz_search_score_compare(left, right) <= 0 ? left : right;
}

static struct kz_search_score add(struct kz_search_score sum, struct kz_search_score word)
{
    return (struct kz_search_score){sum.unmatched + word.unmatched, sum.corrected + word.corrected,
                                    sum.rank < word.rank ? sum.rank : word.rank,
                                    sum.penalty + word.penalty};
}

/* Returns the words from FIRST to LAST as one. */
static struct kz_search_span run_of(const struct kz_search_phrase *phrase, size_t first,
                                    size_t last)
{
    size_t start = phrase->words[first].offset;
    size_t end = phrase->words[last].offset + phrase->words[last].size;

    return (struct kz_search_span){phrase->joined + start, end - start};
}

static bool starts_with(struct kz_search_span word, const char *bytes, size_t size)
{
    return word.size >= size && memcmp(word.bytes, bytes, size) == 0;
}

static struct kz_search_score score_spelling(struct kz_search_span typed,
                                             struct kz_search_span meant, enum kz_search_rank rank)
{
    enum kz_typo typo = kz_search_typo(typed, meant);

    if (typo == KZ_TYPO_UNRELATED) return no_match;
    return (struct kz_search_score){
        .corrected = typo != KZ_TYPO_NONE, .rank = rank, .penalty = typo};
}

/* ---- Single words ---- */

/* "Кордай", "Кордайский" and "Кордайского" name the same district. */
static bool has_stem(struct kz_search_span word, const char *stem, size_t size)
{
    return starts_with(word, stem, size) &&
           (word.size == size || strncmp(word.bytes + size, "ск", strlen("ск")) == 0);
}

static struct kz_search_score score_in_area(struct kz_search_span typed, size_t stem_size,
                                            const char *area)
{
    struct kz_search_score best = no_match;

    for (struct kz_search_span word = {area, 0}; kz_search_next_word(&word);) {
        if (has_stem(word, typed.bytes, stem_size))
            return (struct kz_search_score){.rank = KZ_RANK_AREA};
        if (starts_with(word, typed.bytes, typed.size))
            best = (struct kz_search_score){.rank = KZ_RANK_AREA, .penalty = PARTIAL_AREA};
        best = better(best, score_spelling(typed, word, KZ_RANK_AREA));
    }
    return best;
}

void kz_search_score_areas(struct kz_area_scores *scores, const struct kz_search_phrase *phrase,
                           char *const areas[static KZ_ADDRESS_END])
{
    for (unsigned level = 0; level < KZ_ADDRESS_END; level++) {
        uint64_t hash = kz_hash64(areas[level], strlen(areas[level]), 0);
        struct kz_scored_area *area = &scores->cache[level][hash % KZ_SCORED_AREAS];

        scores->words[level] = area->words;
        if (area->text != NULL && strcmp(area->text, areas[level]) == 0) continue;
        area->text = areas[level];
        for (size_t i = 0; i < phrase->count; i++) {
            const struct kz_phrase_word *word = &phrase->words[i];
            if (word->is_generic) continue;
            area->words[i] = score_in_area(run_of(phrase, i, i), word->stem_size, areas[level]);
            if (word->level != level) area->words[i].penalty += 1 + level;
        }
    }
}

static struct kz_search_score score_in_name(struct kz_search_span typed,
                                            const struct kz_search_name *name)
{
    struct kz_search_score best = no_match;

    for (struct kz_search_span word = {name->words, 0}; kz_search_next_word(&word);) {
        if (starts_with(word, typed.bytes, typed.size))
            return (struct kz_search_score){.rank = KZ_RANK_NAME_START};
        best = better(best, score_spelling(typed, word, KZ_RANK_NAME_START));
    }
    if (memmem(name->joined, strlen(name->joined), typed.bytes, typed.size) == NULL) return best;
    if (best.rank == KZ_RANK_NONE) return (struct kz_search_score){.rank = KZ_RANK_NAME_PART};
    /* A part that lacks only its word's first letter is listed directly after the beginnings. */
    best.corrected = 0;
    return best;
}

/* ---- Readings ---- */

struct word_scores {
    struct kz_search_score in_name;
    struct kz_search_score in_area;
};

/* Adds the words before FIRST and from END on to SUM. */
static struct kz_search_score add_other_words(struct kz_search_score sum,
                                              const struct kz_search_phrase *phrase,
                                              const struct word_scores *words, size_t first,
                                              size_t end)
{
    for (size_t i = 0; i < phrase->count; i++) {
        if (i >= first && i < end) continue;
        if (phrase->words[i].is_generic) {
            sum.penalty += SKIPPED_WORD;
            continue;
        }
        struct kz_search_score as_name = add(sum, words[i].in_name);
        if (sum.rank == KZ_RANK_WHOLE_NAME) as_name.penalty += REPEATED_NAME;
        sum = better(as_name, add(sum, words[i].in_area));
    }
    return sum;
}

/* Returns the best of BEST and the readings in which a run of words is the whole SPELLING. */
static struct kz_search_score score_runs(struct kz_search_score best,
                                         const struct kz_search_phrase *phrase,
                                         const struct word_scores *words,
                                         struct kz_search_span spelling)
{
    for (size_t first = 0; first < phrase->count; first++) {
        bool has_specific = false;
        bool starts_generic = phrase->words[first].is_generic;
        for (size_t last = first; last < phrase->count; last++) {
            struct kz_search_span run = run_of(phrase, first, last);
            if (run.size > spelling.size + KZ_SEARCH_LETTER_SIZE) break;
            has_specific = has_specific || !phrase->words[last].is_generic;
            struct kz_search_score score = score_spelling(run, spelling, KZ_RANK_WHOLE_NAME);
            if (score.rank == KZ_RANK_NONE || (starts_generic && score.corrected > 0)) continue;
            if (starts_generic) score.penalty += GENERIC_START;
            if (phrase->words[last].level != KZ_ADDRESS_END) score.penalty += AREA_AS_NAME;
            score = add_other_words(score, phrase, words, first, last + 1);
            /* There is a village named Ауыл, but only its own address refers to it. */
            if (has_specific || score.unmatched == 0) best = better(best, score);
        }
    }
    return best;
}

struct kz_search_score kz_search_score_name(const struct kz_search_phrase *phrase,
                                            const struct kz_area_scores *areas,
                                            const struct kz_search_name *name, uint32_t number)
{
    struct word_scores words[KZ_PHRASE_WORDS_MAX];

    for (size_t i = 0; i < phrase->count; i++) {
        words[i] = (struct word_scores){no_match, no_match};
        if (phrase->words[i].is_generic) continue;
        words[i].in_name = score_in_name(run_of(phrase, i, i), name);
        if (phrase->words[i].number == number)
            words[i].in_name = (struct kz_search_score){.rank = KZ_RANK_NAME_START};
        for (size_t level = 0; level < KZ_ADDRESS_END; level++)
            words[i].in_area = better(words[i].in_area, areas->words[level][i]);
    }
    struct kz_search_score best =
        add_other_words((struct kz_search_score){.rank = KZ_RANK_NONE}, phrase, words, 0, 0);
    for (struct kz_search_span spelling = {name->joined, 0}; kz_search_next_word(&spelling);)
        best = score_runs(best, phrase, words, spelling);
    return best;
}
