/* SPDX-License-Identifier: Apache-2.0 */
/* The text of a search for a territory, split into folded words. It may be an address, such as
 * "с. Масанчи Кордайского района", whose generic words say what the other words are. */
#ifndef KZ_DETAILS_SEARCH_PHRASE_H
#define KZ_DETAILS_SEARCH_PHRASE_H

#include "client/services/gateway/details/search_text.h"

#include <stdint.h>

#define KZ_TERRITORY_TEXT_SIZE 256 /* The capacity for the text of a search. */
#define KZ_PHRASE_FOLDED_SIZE  KZ_SEARCH_FOLD_CAPACITY(KZ_TERRITORY_TEXT_SIZE)
#define KZ_PHRASE_WORDS_MAX    16
#define KZ_PHRASE_SPECIFIC_MAX 8

/* The areas that contain a territory, beginning with the one that people name most often. */
enum kz_address_level { KZ_ADDRESS_DISTRICT, KZ_ADDRESS_REGION, KZ_ADDRESS_OKRUG, KZ_ADDRESS_END };

struct kz_phrase_word {
    size_t offset; /* In the phrase's `joined`. */
    size_t size;
    size_t stem_size; /* The size without a Russian adjective's ending, such as "ского". */
    uint64_t number;  /* Its value if it has only digits, or else 0. */
    bool is_generic;  /* True for a word such as "село", unless the phrase has only such words. */
    enum kz_address_level level; /* The area that a generic word declares it to be, or the end. */
};

struct kz_search_phrase {
    char joined[KZ_PHRASE_FOLDED_SIZE]; /* All words, without spaces. */
    struct kz_phrase_word words[KZ_PHRASE_WORDS_MAX];
    size_t count;
    unsigned types; /* One bit for each enum kz_territory_type that a generic word names. */
};

/* Parses TEXT, which may have any bytes. Words beyond either limit are ignored. */
void kz_search_phrase_parse(const char *text, struct kz_search_phrase *out_phrase);

#endif
