/* SPDX-License-Identifier: Apache-2.0 */
/* Normalizes the classifier's names. A name is first rewritten with one space after each full stop,
 * so that an affix is a run of whole words at its start or at its end. */
#include "client/cli/territories/toponym.h"

#include "statemachine/base/utf8.h"

#include <ctype.h>
#include <string.h>

#define COUNT(array)   (sizeof(array) / sizeof(array)[0])
#define CLEAN_SIZE_MAX 400 /* This leaves room for the longest affix in full. */

static const struct affix {
    const char *text; /* Without its last full stop, which the classifier sometimes omits. */
    const char *full;
    const char *type; /* NULL for an area. */
    bool is_kazakh;   /* A Kazakh affix follows the name. */
} affixes[] = {
    {"Г. А", "город", NULL, false},
    {"г. а", "городская администрация", NULL, false},
    {"п. а", "поселковая администрация", NULL, false},
    {"с. а", "сельская администрация", NULL, false},
    {"р. а", "район", NULL, false},
    {"с. о", "сельский округ", NULL, false},
    {"район", "район", NULL, false},
    {"Район", "район", NULL, false},
    {"Қ. Ә", "қаласы", NULL, true},
    {"қ. ә", "қалалық әкімдігі", NULL, true},
    {"к. ә", "кенттік әкімдігі", NULL, true},
    {"а. ә", "ауылдық әкімдігі", NULL, true},
    {"а. о", "ауылдық округі", NULL, true},
    {"г", "город", "city", false},
    {"город", "город", "city", false},
    {"п", "посёлок", "settlement", false},
    {"с", "село", "village", false},
    {"село", "село", "village", false},
    {"уч", "участок", "village", false},
    {"ст", "станция", "station", false},
    {"рзд", "Разъезд", "station", false},
    {"қ", "қаласы", "city", true},
    {"қаласы", "қаласы", "city", true},
    {"к", "кенті", "settlement", true},
    {"а", "ауылы", "village", true},
    {"ауыл", "ауылы", "village", true},
    {"ауылы", "ауылы", "village", true},
};

/* Letters that older Kazakh fonts displayed as Kazakh ones, decomposed letters, and spacing. */
static const char *const replacements[][2] = {
    {"ќ", "қ"},       {"Ќ", "Қ"},       {"ў", "ұ"},       {"Ў", "Ұ"},       {"ї", "ү"},
    {"Ї", "Ү"},       {"ј", "ә"},       {"Ј", "Ә"},       {"ə", "ә"},       {"Ə", "Ә"},
    {"и\u0306", "й"}, {"И\u0306", "Й"}, {"е\u0308", "ё"}, {"к\u0301", "қ"}, {"К\u0301", "Қ"},
    {"у\u0306", "ұ"}, {"і\u0308", "ү"}, {"\u00a0", " "},  {"\t", " "},      {"\r", " "},
    {"\n", " "},      {"\u200b", ""},   {"\"", " "},      {"«", " "},       {"»", " "},
    {" .", ". "},     {".", ". "},
};

static const char *const abbreviations[][2] = {
    {"им.", "имени "},
    {"атын.", "атындағы "},
    {"ат.", "атындағы "},
    {"Отд.", "Отделение "},
};

static bool starts_with(const char *text, const char *prefix)
{
    return text[0] == prefix[0] && strncmp(text, prefix, strlen(prefix)) == 0;
}

static bool ends_with(const char *text, const char *suffix)
{
    size_t size = strlen(text);
    return size >= strlen(suffix) && strcmp(text + size - strlen(suffix), suffix) == 0;
}

static bool is_cyrillic(const char *letter)
{
    return ((unsigned char)letter[0] & 0xfc) == 0xd0;
}

static size_t character_size(const char *text)
{
    uint32_t code = 0;
    size_t size = kz_utf8_decode(text, strnlen(text, 4), &code);
    return size > 0 ? size : 1;
}

/* If *NEXT begins with a text in TABLE, skips it and returns its replacement. */
static const char *replace(const char **next, const char *const table[][2], size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (!starts_with(*next, table[i][0])) continue;
        *next += strlen(table[i][0]);
        return table[i][1];
    }
    return NULL;
}

/* Copies the character at TEXT. A Latin letter in a Cyrillic word, or one that is an affix, becomes
 * the Cyrillic letter of the same shape. */
static void copy_character(const char *text, bool follows_cyrillic, char out[static 5])
{
    static const char latin[] = "ABCEHIKMOPTXacehiopxy";
    static const char cyrillic[] = "АВСЕНІКМОРТХасеһіорху";
    const char *found = strchr(latin, *text);
    bool is_affix = strchr("aco", *text) != NULL && text[1] == '.';

    if (found != NULL && (follows_cyrillic || is_affix || is_cyrillic(text + strspn(text, latin))))
        text = cyrillic + 2 * (found - latin);
    memcpy(out, text, character_size(text));
}

static void clean(const char *text, char out[static KZ_TOPONYM_SIZE])
{
    size_t size = 0;

    while (*text != '\0' && size < CLEAN_SIZE_MAX) {
        char character[5] = "";
        const char *piece = replace(&text, replacements, COUNT(replacements));
        if (piece == NULL && (size == 0 || out[size - 1] == ' '))
            piece = replace(&text, abbreviations, COUNT(abbreviations));
        if (piece == NULL) {
            copy_character(text, size >= 2 && is_cyrillic(out + size - 2), character);
            text += character_size(text);
            piece = character;
        }
        for (; *piece != '\0'; piece++) {
            if (*piece != ' ' || (size > 0 && out[size - 1] != ' ')) out[size++] = *piece;
        }
    }
    if (size > 0 && out[size - 1] == ' ') size--;
    out[size] = '\0';
}

/* Removes AFFIX from the start or the end of NAME. Returns false if it is at neither. */
static bool strip(char *name, const char *affix)
{
    size_t size = strlen(affix);

    if (starts_with(name, affix)) {
        const char *rest = name + size + (name[size] == '.');
        if (*rest == ' ' || *rest == '\0') {
            rest += *rest == ' ';
            memmove(name, rest, strlen(rest) + 1);
            return true;
        }
    }
    size_t end = strlen(name) - ends_with(name, ".");
    if (end <= size || name[end - size - 1] != ' ' || !starts_with(name + end - size, affix))
        return false;
    name[end - size - 1] = '\0';
    return true;
}

/* A Russian affix follows an adjective of its gender, except in a name such as "город Рудный". */
static bool follows_name(const struct affix *affix, const char *name)
{
    if (affix->is_kazakh) return true;
    if (strcmp(affix->full, "город") == 0) return false;
    if (ends_with(affix->full, "я")) return ends_with(name, "ая");
    return ends_with(name, "ий") || ends_with(name, "ый") || ends_with(name, "ской");
}

void kz_toponym_parse(const char *text, struct kz_toponym *out_toponym)
{
    char *name = out_toponym->name;
    const struct affix *affix = NULL;

    *out_toponym = (struct kz_toponym){.type = NULL};
    clean(text, name);
    memcpy(out_toponym->label, name, KZ_TOPONYM_SIZE);
    for (size_t i = 0; i < COUNT(affixes) && affix == NULL; i++) {
        if (strip(name, affixes[i].text)) affix = &affixes[i];
    }
    if (affix == NULL) return;

    bool follows = follows_name(affix, name);
    char *end = stpcpy(out_toponym->label, follows ? name : affix->full);
    (void)stpcpy(stpcpy(end, " "), follows ? affix->full : name);
    out_toponym->type = affix->type;
    out_toponym->is_area = affix->type == NULL;
    (void)strip(name, "атындағы");
    /* A siding's number alone is not a name. */
    if (strcmp(affix->text, "рзд") == 0 && name[0] != '\0' && !is_cyrillic(name))
        memcpy(name, out_toponym->label, KZ_TOPONYM_SIZE);
}

const char *kz_toponym_fold(const char *text, char out[static KZ_TOPONYM_SIZE])
{
    static const char from[] = "АБВГДЕЖЗИЙКЛМНОПРСТУФХЦЧШЩЪЫЬЭЮЯЁёӘәҒғҚқҢңӨөҰұҮүҺһІі";
    static const char to[] = "абвгдежзийклмнопрстуфхцчшщъыьэюяееааггккннооууууххии";
    size_t size = 0;

    for (; *text != '\0' && size < CLEAN_SIZE_MAX; text += character_size(text)) {
        if (is_cyrillic(text)) {
            const char *found = memmem(from, sizeof from, text, 2);
            memcpy(out + size, found == NULL ? text : to + (found - from), 2);
            size += 2;
        } else if (isalnum((unsigned char)*text)) {
            out[size++] = (char)tolower((unsigned char)*text);
        }
    }
    out[size] = '\0';
    return out;
}

const char *kz_toponym_key(const char *text, char out[static KZ_TOPONYM_SIZE])
{
    struct kz_toponym toponym;
    kz_toponym_parse(text, &toponym);
    return kz_toponym_fold(toponym.name, out);
}
