/* SPDX-License-Identifier: Apache-2.0 */
/* Matches the words of a search once with each territory, and then with each actor's kindergarten
 * and key. */
#include "client/services/gateway/views/staff/actor_search.h"

#include "client/services/gateway/details/search_text.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/infallible_allocation.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WORDS_MAX      8 /* Further words of a search are ignored. */
#define FOLDED_SIZE    KZ_SEARCH_FOLD_CAPACITY(KZ_TERRITORY_TEXT_SIZE)
#define KEY_DIGITS     16
#define KEY_DIGITS_MIN 4 /* Fewer digits are more likely the number of a kindergarten. */
#define KEY_MODULUS    UINT64_C(10000000000000000)
#define KEY_PART_SIZE  16 /* The bytes of a key's hash that its digits are computed from. */

/* How well one word matches. A village comes before the other villages of a district of its name.
 */
enum word_score { WORD_ABSENT, WORD_IN_AREA, WORD_BEGINS, WORD_WHOLE };

#define KEY_SCORE (WORDS_MAX * WORD_WHOLE + 1)

struct territory_scores {
    uint32_t territory;
    uint8_t words[WORDS_MAX];
};

struct kz_actor_search {
    const struct kz_machine *machine;
    char words[WORDS_MAX][FOLDED_SIZE]; /* Each is folded, and begins with a space. */
    size_t word_count;
    char digits[KEY_DIGITS + 1]; /* It is empty unless the text may be a part of a key's digits. */
    struct territory_scores *territories; /* Those that match a word, sorted by number. */
    uint32_t territory_count;
    uint32_t territory_capacity;
};

static void read_words(struct kz_actor_search *search, const char *text)
{
    char folded[FOLDED_SIZE];

    (void)kz_search_fold(text, strlen(text), folded, sizeof folded);
    for (const char *next = folded; *next != '\0' && search->word_count < WORDS_MAX;) {
        size_t size = 1 + strcspn(next + 1, " ");
        memcpy(search->words[search->word_count++], next, size);
        next += size;
    }
}

static void read_digits(struct kz_actor_search *search, const char *text)
{
    size_t count = 0;

    if (text[strspn(text, "0123456789 -")] != '\0') return;
    for (; *text != '\0' && count <= KEY_DIGITS; text++)
        if (*text != ' ' && *text != '-') search->digits[count++] = *text;
    search->digits[count >= KEY_DIGITS_MIN && count <= KEY_DIGITS ? count : 0] = '\0';
}

static enum word_score score_in_name(const char *folded_name, const char *word)
{
    enum word_score score = WORD_ABSENT;

    for (const char *at = folded_name; (at = strstr(at, word)) != NULL; at++) {
        char after = at[strlen(word)];
        if (after == ' ' || after == '\0') return WORD_WHOLE;
        score = WORD_BEGINS;
    }
    return score;
}

static void score_territory(void *data, const struct kz_territory_row *row)
{
    struct kz_actor_search *search = data;
    struct territory_scores scores = {.territory = row->territory};
    bool has_word = false;

    for (size_t i = 0; i < search->word_count; i++) {
        enum word_score score = score_in_name(row->names[0].words, search->words[i]);
        for (size_t level = 0; score == WORD_ABSENT && level < KZ_ADDRESS_END; level++)
            if (strstr(row->areas[level], search->words[i]) != NULL) score = WORD_IN_AREA;
        scores.words[i] = (uint8_t)score;
        has_word = has_word || score != WORD_ABSENT;
    }
    if (!has_word) return;
    search->territories = kz_alloc_reserve(search->territories, search->territory_count,
                                           &search->territory_capacity, sizeof scores);
    search->territories[search->territory_count++] = scores;
}

static int compare_territories(const void *left_scores, const void *right_scores)
{
    const struct territory_scores *left = left_scores;
    const struct territory_scores *right = right_scores;

    return (left->territory > right->territory) - (left->territory < right->territory);
}

struct kz_actor_search *kz_actor_search_create(const struct kz_view *view,
                                               struct kz_territory_index *territories,
                                               const char *text)
{
    struct kz_actor_search *search = kz_allocator_system.allocate(NULL, sizeof *search);

    KZ_ASSERT(strlen(text) < KZ_TERRITORY_TEXT_SIZE);
    search->machine = view->machine;
    read_words(search, text);
    read_digits(search, text);
    if (search->word_count > 0) kz_territory_index_visit(territories, score_territory, search);
    if (search->territory_count > 1)
        qsort(search->territories, search->territory_count, sizeof *search->territories,
              compare_territories);
    return search;
}

void kz_actor_search_destroy(struct kz_actor_search *search)
{
    free(search->territories);
    free(search);
}

/* The digits are those of digitsOf() in client/portal/src/staff/key.ts. */
static bool key_has_digits(const uint8_t key_hash[static KZ_HASH_SIZE], const char *digits)
{
    char all[KEY_DIGITS + 1];
    uint64_t number = 0;

    for (size_t i = 0; i < KEY_PART_SIZE; i++)
        number = (number * 256 + key_hash[i]) % KEY_MODULUS;
    (void)snprintf(all, sizeof all, "%016" PRIu64, number);
    return strstr(all, digits) != NULL;
}

uint32_t kz_actor_search_score(const struct kz_actor_search *search,
                               const struct kz_actor_fields *actor)
{
    const struct territory_scores own = {.territory = actor->territory};
    const struct territory_scores *territory = NULL;
    struct kz_kindergarten_fields kindergarten;
    char name[FOLDED_SIZE] = "";
    uint32_t sum = 0;

    if (search->word_count == 0) return 1;
    if (search->digits[0] != '\0' && key_has_digits(actor->key_hash, search->digits))
        return KEY_SCORE;
    if (search->territory_count > 0)
        territory = bsearch(&own, search->territories, search->territory_count, sizeof own,
                            compare_territories);
    if (territory == NULL) territory = &own;
    if (kz_machine_kindergarten(search->machine, actor->kindergarten, &kindergarten))
        (void)kz_search_fold(kindergarten.name.bytes, kindergarten.name.size, name, sizeof name);
    for (size_t i = 0; i < search->word_count; i++) {
        uint32_t score = score_in_name(name, search->words[i]);
        if (score < territory->words[i]) score = territory->words[i];
        if (score == WORD_ABSENT) return 0;
        sum += score;
    }
    return sum;
}
