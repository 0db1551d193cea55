/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the parsing and scoring of a search. The input is the search, a line break, and a text
 * that serves as a territory's name and as each of its areas. */
#include "client/services/gateway/details/search_score.h"
#include "statemachine/base/assert.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static struct kz_search_score score(const struct kz_search_phrase *phrase, const char *text)
{
    char folded[KZ_PHRASE_FOLDED_SIZE];
    char *const areas[KZ_ADDRESS_END] = {folded, folded, folded};
    struct kz_area_scores scores = {.words = {NULL}};

    (void)kz_search_fold(text, strlen(text), folded, sizeof folded);
    kz_search_score_areas(&scores, phrase, areas);
    return kz_search_score_name(phrase, &scores, &(struct kz_search_name){folded, folded}, 1);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char text[KZ_TERRITORY_TEXT_SIZE + 1] = "";
    struct kz_search_phrase phrase;

    if (size == 0 || size >= KZ_TERRITORY_TEXT_SIZE) return 0;
    memcpy(text, data, size);
    size_t end = strcspn(text, "\n");
    text[end] = '\0';
    kz_search_phrase_parse(text, &phrase);

    /* Every text finds a territory of that very name without an error. */
    struct kz_search_score own = score(&phrase, text);
    KZ_ASSERT(own.unmatched == 0 && own.corrected == 0);
    KZ_ASSERT(phrase.count == 0 || own.rank <= KZ_RANK_NAME_START);
    struct kz_search_score other = score(&phrase, text + end + 1);
    KZ_ASSERT(other.unmatched + other.corrected <= KZ_PHRASE_SPECIFIC_MAX);
    return 0;
}
