/* SPDX-License-Identifier: Apache-2.0 */
/* Folds names into a reduced Russian alphabet. Letters that people confuse, or that the two
 * languages use for the same sound, become one letter. */
#include "client/services/gateway/details/search_text.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/utf8.h"

#include <stdint.h>
#include <string.h>

#define SEPARATOR ' '
#define SILENT    1 /* A character that is dropped without ending the word. */

/* The replacement of each character that has one. ASCII and Russian capitals are not listed. */
// clang-format off
static const uint16_t replacements[] = {
    [u'ә'] = u'а', [u'Ә'] = u'а', [u'ғ'] = u'г', [u'Ғ'] = u'г', [u'қ'] = u'к', [u'Қ'] = u'к',
    [u'ң'] = u'н', [u'Ң'] = u'н', [u'ө'] = u'о', [u'Ө'] = u'о', [u'ұ'] = u'у', [u'Ұ'] = u'у',
    [u'ү'] = u'у', [u'Ү'] = u'у', [u'һ'] = u'х', [u'Һ'] = u'х', [u'і'] = u'и', [u'І'] = u'и',
    [u'ё'] = u'е', [u'Ё'] = u'е', [u'э'] = u'е', [u'ы'] = u'и', [u'й'] = u'и', [u'щ'] = u'ш',
    [u'ъ'] = SILENT, [u'ь'] = SILENT,

    ['a'] = u'а', ['b'] = u'б', ['c'] = u'ц', ['d'] = u'д', ['e'] = u'е', ['f'] = u'ф',
    ['g'] = u'г', ['h'] = u'х', ['i'] = u'и', ['j'] = u'ж', ['k'] = u'к', ['l'] = u'л',
    ['m'] = u'м', ['n'] = u'н', ['o'] = u'о', ['p'] = u'п', ['q'] = u'к', ['r'] = u'р',
    ['s'] = u'с', ['t'] = u'т', ['u'] = u'у', ['v'] = u'в', ['w'] = u'у', ['x'] = u'х',
    ['y'] = u'и', ['z'] = u'з',

    [u'ä'] = u'а', [u'Ä'] = u'а', [u'ə'] = u'а', [u'Ə'] = u'а', [u'ğ'] = u'г', [u'Ğ'] = u'г',
    [u'ı'] = u'и', [u'İ'] = u'и', [u'ñ'] = u'н', [u'Ñ'] = u'н', [u'ö'] = u'о', [u'Ö'] = u'о',
    [u'ş'] = u'ш', [u'Ş'] = u'ш', [u'ū'] = u'у', [u'Ū'] = u'у', [u'ü'] = u'у', [u'Ü'] = u'у',
};

/* The Latin letters that form one sound with a following h. */
static const uint16_t before_h[] = {
    ['c'] = u'ч', ['g'] = u'г', ['k'] = u'х', ['s'] = u'ш', ['z'] = u'ж',
};
// clang-format on

/* Returns the character at TEXT, which has SIZE bytes left, and stores its size in OUT_SIZE. */
static uint32_t decode(const char *text, size_t size, size_t *out_size)
{
    uint32_t character = 0;
    size_t used = kz_utf8_decode(text, size, &character);

    *out_size = used > 0 ? used : 1;
    return used > 0 ? character : SEPARATOR;
}

static uint32_t lower(uint32_t character)
{
    bool is_capital =
        (character >= 'A' && character <= 'Z') || (character >= u'А' && character <= u'Я');
    return is_capital ? character + 0x20 : character;
}

/* Returns SEPARATOR, SILENT, a digit, or a letter that takes two bytes in UTF-8. */
static uint32_t replace(uint32_t character)
{
    if (character < sizeof replacements / sizeof replacements[0] && replacements[character] != 0)
        return replacements[character];
    if (character >= '0' && character <= '9') return character;
    if (character >= 0x300 && character < 0x370) return SILENT; /* Combining accents. */
    return character >= 0xc0 && character < 0x800 ? character : SEPARATOR;
}

/* Like decode(), but returns the replacement of the character, or of a Latin pair such as "sh".
 * PREVIOUS is the last letter of the folded word so far, or SEPARATOR at its start. */
static uint32_t read_folded(const char *text, size_t size, uint32_t previous, size_t *out_size)
{
    uint32_t character = lower(decode(text, size, out_size));
    uint32_t next = *out_size < size ? lower((uint8_t)text[*out_size]) : 0;

    if (previous == SEPARATOR && character == 'y' && next == 'e') return SILENT; /* "Yertis" */
    if (next != 'h' || character >= sizeof before_h / sizeof before_h[0] ||
        before_h[character] == 0)
        return replace(character);
    ++*out_size;
    return before_h[character];
}

struct expansion {
    uint32_t letters[2];
};

/* Returns the one or two letters with which Latin spellings render LETTER after PREVIOUS, as in
 * "Koyandy", "Chapayevo" and "Tselinograd". An unused second letter is 0. Expanding a letter,
 * unlike merging two, lets a name match while it is still being typed. */
static struct expansion expand(uint32_t letter, uint32_t previous)
{
    bool follows_vowel =
        previous == u'а' || previous == u'е' || previous == u'о' || previous == u'у';

    if (letter == u'я') return (struct expansion){{u'и', u'а'}};
    if (letter == u'ю') return (struct expansion){{u'и', u'у'}};
    if (letter == u'ц') return (struct expansion){{u'т', u'с'}};
    if (letter == u'е' && follows_vowel) return (struct expansion){{u'и', u'е'}};
    return (struct expansion){{letter, 0}};
}

/* Returns true for the second letter of "ии" and of "шч", as in "Zhanakiya" and "Shchuchinsk". */
static bool is_redundant(uint32_t letter, uint32_t previous)
{
    return (previous == u'и' && letter == u'и') || (previous == u'ш' && letter == u'ч');
}

struct folded_text {
    char *bytes;
    size_t size;
    size_t capacity;
    uint32_t previous; /* The last letter of the current word, or SEPARATOR between words. */
};

/* Appends LETTER, and before it a space if it starts a word. Returns false if it does not fit. */
static bool append(struct folded_text *folded, uint32_t letter)
{
    bool starts_word = folded->previous == SEPARATOR;

    if (folded->size + starts_word + (letter < 0x80 ? 1 : 2) >= folded->capacity) return false;
    if (starts_word) folded->bytes[folded->size++] = ' ';
    folded->size += kz_utf8_encode_short(letter, folded->bytes + folded->size);
    folded->previous = letter;
    return true;
}

size_t kz_search_fold(const char *text, size_t size, char *out, size_t capacity)
{
    struct folded_text folded = {.bytes = out, .capacity = capacity, .previous = SEPARATOR};
    bool fits = true;

    KZ_ASSERT(capacity > 0);
    for (size_t i = 0, step = 0; i < size && fits; i += step) {
        uint32_t letter = read_folded(text + i, size - i, folded.previous, &step);
        if (letter == SEPARATOR) folded.previous = SEPARATOR;
        if (letter == SEPARATOR || letter == SILENT) continue;
        const struct expansion expansion = expand(letter, folded.previous);
        for (size_t j = 0; j < 2 && expansion.letters[j] != 0 && fits; j++) {
            if (!is_redundant(expansion.letters[j], folded.previous))
                fits = append(&folded, expansion.letters[j]);
        }
    }
    out[folded.size] = '\0';
    return folded.size;
}

bool kz_search_next_word(struct kz_search_span *word)
{
    const char *start = word->bytes + word->size;

    if (*start == '\0') return false;
    KZ_ASSERT(*start == ' ');
    *word = (struct kz_search_span){start + 1, strcspn(start + 1, " ")};
    return true;
}
