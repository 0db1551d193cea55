/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes the generic words and the endings of Kazakh, Russian and English addresses. */
#include "client/services/gateway/details/search_phrase.h"

#include "client/common/json/details_content.h"

#include <stdlib.h>
#include <string.h>

#define LIST_SIZE 256

struct generic_words {
    enum kz_territory_type type;
    enum kz_address_level level;
    char list[LIST_SIZE];
};

static const struct generic_words generic_words[] = {
    {KZ_TERRITORY_CITY, KZ_ADDRESS_END,
     "қала қаласы қаласында г гор город города городе city town"},
    {KZ_TERRITORY_SETTLEMENT, KZ_ADDRESS_END,
     "кент кенті кентінде п пос пгт посёлок посёлка посёлке settlement"},
    {KZ_TERRITORY_VILLAGE, KZ_ADDRESS_END, "ауыл ауылы ауылында аул с село села селе village"},
    {KZ_TERRITORY_STATION, KZ_ADDRESS_END,
     "стансасы станциясы ст станция станции рзд разъезд station"},
    {KZ_TERRITORY_UNTYPED, KZ_ADDRESS_DISTRICT,
     "аудан ауданы ауданының ауданында ауданындағы р район района районе district"},
    {KZ_TERRITORY_UNTYPED, KZ_ADDRESS_REGION,
     "облыс облысы облысының облысында облысындағы обл область области region"},
    {KZ_TERRITORY_UNTYPED, KZ_ADDRESS_OKRUG,
     "ауылдық округі сельский сельского сельском округ округа округе rural"},
    {KZ_TERRITORY_UNTYPED, KZ_ADDRESS_END, "көшесі даңғылы ул улица проспект мкр микрорайон"},
    /* The letters are parts of abbreviations: "қ.", "а.о.", "с.о.", "р-н", "р-на" and "р-он". */
    {KZ_TERRITORY_UNTYPED, KZ_ADDRESS_END,
     "қ а о н на не он в им имени атындағы ҚР РК республика республикасы Казахстан Қазақстан"},
};

/* Returns true if the SIZE bytes at WORD are one of the words of LIST, after folding. */
static bool is_listed(const char *list, const char *word, size_t size)
{
    char folded[KZ_SEARCH_FOLD_CAPACITY(LIST_SIZE)];
    struct kz_search_span listed = {folded, 0};

    (void)kz_search_fold(list, strlen(list), folded, sizeof folded);
    while (kz_search_next_word(&listed))
        if (listed.size == size && memcmp(listed.bytes, word, size) == 0) return true;
    return false;
}

static const struct generic_words *find_generic(struct kz_search_span word)
{
    for (size_t i = 0; i < sizeof generic_words / sizeof generic_words[0]; i++)
        if (is_listed(generic_words[i].list, word.bytes, word.size)) return &generic_words[i];
    return NULL;
}

static size_t stem_size_of(struct kz_search_span word)
{
    static const char endings[] = "ский ского скому ском ская ской скую ское";

    for (size_t size = 2 * KZ_SEARCH_LETTER_SIZE; size < word.size; size++)
        if (is_listed(endings, word.bytes + size, word.size - size)) return size;
    return word.size;
}

/* In Russian, the word for an area follows an adjective ("Есильский район"), but precedes a noun
 * ("Астана, район Есиль"). Moves the level to the last word of PHRASE if it is such a noun. */
static void declare_following_noun(struct kz_search_phrase *phrase)
{
    static const char russian[] = "р район района районе обл область области";
    struct kz_phrase_word *noun = &phrase->words[phrase->count - 1];

    for (struct kz_phrase_word *word = noun; word > phrase->words && word[-1].is_generic;) {
        word--;
        const struct kz_search_span text = {phrase->joined + word->offset, word->size};
        const struct generic_words *generic = find_generic(text);
        if (generic->type != KZ_TERRITORY_UNTYPED) return;
        if (!is_listed(russian, text.bytes, text.size)) continue;
        if (word > phrase->words && word[-1].stem_size < word[-1].size) return;
        if (word > phrase->words) word[-1].level = KZ_ADDRESS_END;
        noun->level = generic->level;
        return;
    }
}

void kz_search_phrase_parse(const char *text, struct kz_search_phrase *out_phrase)
{
    char folded[KZ_PHRASE_FOLDED_SIZE];
    struct kz_search_span next = {folded, 0};
    size_t specific_count = 0;
    size_t offset = 0;

    *out_phrase = (struct kz_search_phrase){.count = 0};
    (void)kz_search_fold(text, strlen(text), folded, sizeof folded);
    while (out_phrase->count < KZ_PHRASE_WORDS_MAX && specific_count < KZ_PHRASE_SPECIFIC_MAX &&
           kz_search_next_word(&next)) {
        const struct generic_words *generic = find_generic(next);
        bool is_number = strspn(next.bytes, "0123456789") == next.size;
        if (generic != NULL && generic->type != KZ_TERRITORY_UNTYPED)
            out_phrase->types |= 1U << generic->type;
        if (generic != NULL && out_phrase->count > 0)
            out_phrase->words[out_phrase->count - 1].level = generic->level;
        out_phrase->words[out_phrase->count++] = (struct kz_phrase_word){
            .offset = offset,
            .size = next.size,
            .stem_size = stem_size_of(next),
            .number = is_number ? strtoull(next.bytes, NULL, 10) : 0,
            .is_generic = generic != NULL,
            .level = KZ_ADDRESS_END,
        };
        memcpy(out_phrase->joined + offset, next.bytes, next.size);
        offset += next.size;
        specific_count += generic == NULL;
        if (generic == NULL) declare_following_noun(out_phrase);
    }
    if (specific_count > 0) return;
    /* A lone "с" or "ст" is the beginning of a name. */
    out_phrase->types = 0;
    for (size_t i = 0; i < out_phrase->count && i < KZ_PHRASE_SPECIFIC_MAX; i++)
        out_phrase->words[i].is_generic = false;
}
