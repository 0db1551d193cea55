/* SPDX-License-Identifier: Apache-2.0 */
/* Parses, validates and localizes the content of `details` entries. */
#include "client/common/json/details_content.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/utf8.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof(array)[0])

#define DEPTH_MAX           16
#define TEXT_CHARACTERS_MAX 300
#define GROUPS_MAX          40
#define CAPACITY_MAX        999
#define GROUNDS_MAX         30
#define LANGUAGES_MAX       12
#define DAYS_MAX            365
#define KATO_MIN            100000000
#define KATO_MAX            999999999

static const char *const languages[] = {"kk", "ru", "en"};

enum type {
    TEXT,
    URL,
    LANGUAGE,
    LANGUAGES,
    LANGUAGE_NAMES,
    SECTION,
    PROFILE,
    KIND,
    BIRTH_YEAR,
    BIRTH_YEARS,
    CAPACITY,
    GROUPS,
    CLOSURE,
    KINDERGARTEN,
    GROUNDS,
    GROUND_ID,
    PRIVILEGE,
    OBJECTIONS,
    DAYS,
    KATO,
    TERRITORY_TYPE,
    FORMER_NAMES,
    BOOLEAN,
};

static const char *const requirements[] = {
    [TEXT] = ("must be a text of 1 to 300 characters without control characters, < or >, or an "
              "object with such a text for at least one of kk, ru and en"),
    [URL] = ("must be a web address of at most 300 characters that begins with https:// or "
             "http://, or an object with such an address for at least one of kk, ru and en"),
    [LANGUAGE] = "must be a language code of ISO 639 in lower case, such as kk, ru or uz",
    [LANGUAGES] = ("must be an array of at most 12 language codes of ISO 639 in lower case, such "
                   "as kk, ru or uz, without repetitions"),
    [LANGUAGE_NAMES] = "must be an array of at most 12 objects, each with a language and a name",
    [SECTION] = ("must be an object whose parent is a kindergarten number, and whose language is a "
                 "code such as kk, ru or uz"),
    [PROFILE] = ("must be speech, hearing, sight, movement, development, intellect, autism or "
                 "complex"),
    [KIND] = "must be ordinary or correctional",
    [BIRTH_YEAR] = "must be a year between 2000 and 2199",
    [BIRTH_YEARS] = ("must be an object whose from and to are years between 2000 and 2199, with "
                     "from not after to"),
    [CAPACITY] = "must be a number between 1 and 999",
    [GROUPS] = "must be an array of at most 40 objects, each with a name",
    [CLOSURE] = ("must be an object that is empty, or whose merged_into is a territory number, or "
                 "whose unopened is true"),
    [KINDERGARTEN] = "must be a kindergarten number",
    [GROUNDS] =
        "must be an array of at most 30 objects, each with a category, and with an id or a name",
    [GROUND_ID] = "must be service, large, disability, orphan, needs, teacher or medical",
    [PRIVILEGE] = "must be out_of_turn or first_priority",
    [OBJECTIONS] = "must be an object, which may have the keys where and days",
    [DAYS] = "must be a whole number between 1 and 365, without quotation marks",
    [KATO] = "must be a number of nine digits, without quotation marks",
    [TERRITORY_TYPE] = "must be city, settlement, village or station",
    [FORMER_NAMES] = ("must be an array of at most 8 strings, each of 1 to 300 characters without "
                      "control characters, < or >"),
    [BOOLEAN] = "must be true or false, without quotation marks",
};

struct details_key {
    const char *name; /* NULL ends a table. */
    enum type type;
    bool is_original; /* True if the contacts file had this key before there were entries. */
};

static const struct details_key territory_keys[] = {
    {"name", TEXT, true},
    {"department", TEXT, true},
    {"phone", TEXT, true},
    {"address", TEXT, true},
    {"hours", TEXT, true},
    {"url", URL, true},
    {"legal_name", TEXT, false},
    {"district", TEXT, false},
    {"region", TEXT, false},
    {"okrug", TEXT, false},
    {"city_districts", TEXT, false},
    {"type", TERRITORY_TYPE, false},
    {"kato", KATO, false},
    {"former_names", FORMER_NAMES, false},
    {"birth_years", BIRTH_YEARS, false},
    {"closed", CLOSURE, false},
    {"grounds", GROUNDS, false},
    {"objections", OBJECTIONS, false},
    {"claims_confirmed", BOOLEAN, false},
    {NULL, TEXT, false},
};

static const struct details_key kindergarten_keys[] = {
    {"address", TEXT, true},
    {"phone", TEXT, true},
    {"district", TEXT, true},
    {"languages", LANGUAGES, true},
    {"legal_name", TEXT, false},
    {"groups", GROUPS, false},
    {"replaces", KINDERGARTEN, false},
    {"section", SECTION, false},
    {"language_names", LANGUAGE_NAMES, false},
    {NULL, TEXT, false},
};

static const struct details_key section_keys[] = {
    {"parent", KINDERGARTEN, false},
    {"language", LANGUAGE, false},
    {NULL, TEXT, false},
};

static const struct details_key language_name_keys[] = {
    {"language", LANGUAGE, false},
    {"name", TEXT, false},
    {NULL, TEXT, false},
};

static const struct details_key group_keys[] = {
    {"name", TEXT, false},         {"birth_year", BIRTH_YEAR, false}, {"kind", KIND, false},
    {"language", LANGUAGE, false}, {"capacity", CAPACITY, false},     {"profile", PROFILE, false},
    {NULL, TEXT, false},
};

static const struct details_key ground_keys[] = {
    {"id", GROUND_ID, false}, {"category", PRIVILEGE, false},
    {"name", TEXT, false},    {"document", TEXT, false},
    {NULL, TEXT, false},
};

static const struct details_key objection_keys[] = {
    {"where", TEXT, false},
    {"days", DAYS, false},
    {NULL, TEXT, false},
};

/* The keys of each type that is an object, or an array of objects, with a table of its own. */
static const struct details_key *const inner_keys[COUNT(requirements)] = {
    [LANGUAGE_NAMES] = language_name_keys,
    [SECTION] = section_keys,
    [GROUPS] = group_keys,
    [GROUNDS] = ground_keys,
    [OBJECTIONS] = objection_keys,
};

enum kz_details_subject kz_details_subject_of(uint32_t kindergarten)
{
    return kindergarten == 0 ? KZ_DETAILS_OF_TERRITORY : KZ_DETAILS_OF_KINDERGARTEN;
}

static const struct details_key *keys_of(enum kz_details_subject subject)
{
    return subject == KZ_DETAILS_OF_TERRITORY ? territory_keys : kindergarten_keys;
}

static const struct details_key *find_key(const struct details_key *keys, const char *name)
{
    for (const struct details_key *key = keys; key->name != NULL; key++)
        if (strcmp(key->name, name) == 0) return key;
    return NULL;
}

/* Appends the unknown keys of VALUE, an object or an array of objects, to NAMES. The depth of the
 * recursion is limited by that of the content. */
static void collect_unknown(json_t *value, const struct details_key *keys, json_t *names)
{
    for (size_t i = 0; i < json_array_size(value); i++)
        collect_unknown(json_array_get(value, i), keys, names);
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at)) {
        const struct details_key *key = find_key(keys, json_object_iter_key(at));
        if (key == NULL)
            (void)json_array_append_new(names, json_string(json_object_iter_key(at)));
        else if (inner_keys[key->type] != NULL)
            collect_unknown(json_object_iter_value(at), inner_keys[key->type], names);
    }
}

json_t *kz_details_unknown_keys(json_t *content, enum kz_details_subject subject)
{
    json_t *names = json_array();

    collect_unknown(content, keys_of(subject), names);
    return names;
}

/* ---- Parsing ---- */

static bool is_too_deep(struct kz_text text)
{
    int depth = 0;
    bool is_in_string = false;

    for (size_t i = 0; i < text.size && depth <= DEPTH_MAX; i++) {
        char next = text.bytes[i];
        if (next == '"') {
            is_in_string = !is_in_string;
        } else if (is_in_string) {
            i += next == '\\';
        } else {
            depth += (next == '[' || next == '{') - (next == ']' || next == '}');
        }
    }
    return depth > DEPTH_MAX;
}

json_t *kz_details_parse(struct kz_text text, char out_problem[static KZ_DETAILS_PROBLEM_SIZE])
{
    json_error_t error = {.position = 0};

    if (is_too_deep(text)) {
        (void)snprintf(out_problem, KZ_DETAILS_PROBLEM_SIZE,
                       "content: must not be nested more than %d levels deep", DEPTH_MAX);
        return NULL;
    }
    json_t *content =
        text.size == 0 ? NULL : json_loadb(text.bytes, text.size, JSON_REJECT_DUPLICATES, &error);
    if (json_is_object(content)) return content;
    /* Jansson's own message is not used, because it can quote half of a UTF-8 character. */
    (void)snprintf(out_problem, KZ_DETAILS_PROBLEM_SIZE,
                   "content: must be a JSON object without duplicate keys; see byte %d",
                   content == NULL ? error.position : 1);
    json_decref(content);
    return NULL;
}

json_t *kz_details_find_in_file(const json_t *file, uint32_t territory, uint32_t kindergarten)
{
    const char *group = kindergarten == 0 ? "territories" : "kindergartens";
    char key[16];

    (void)snprintf(key, sizeof key, "%" PRIu32, kindergarten == 0 ? territory : kindergarten);
    json_t *content = json_object_get(json_object_get(file, group), key);
    return json_is_object(content) ? json_incref(content) : NULL;
}

/* ---- Validation ---- */

/* Returns true if the character at the start of TEXT separates lines or changes the direction of
 * the text after it: U+2028 to U+202E, or U+2066 to U+2069. */
static bool is_layout_control(const char *text)
{
    return (strncmp(text, "\xe2\x80\xa8", 3) >= 0 && strncmp(text, "\xe2\x80\xaf", 3) < 0) ||
           (strncmp(text, "\xe2\x81\xa5", 3) > 0 && strncmp(text, "\xe2\x81\xa9", 3) <= 0);
}

static bool is_plain_string(const json_t *value)
{
    const char *text = json_string_value(value);
    size_t size = json_string_length(value);
    unsigned characters = 0;

    if (text == NULL || !kz_utf8_is_printable(text, size)) return false;
    if (strspn(text, " ") == size || strpbrk(text, "<>") != NULL) return false;
    for (size_t i = 0; i < size; i++) {
        if ((text[i] & 0xc0) == 0x80) continue;
        if (++characters > TEXT_CHARACTERS_MAX || is_layout_control(text + i)) return false;
    }
    return true;
}

static bool is_url_string(const json_t *value)
{
    const char *text = json_string_value(value);

    if (!is_plain_string(value) || strpbrk(text, " \"\\") != NULL) return false;
    if (strncmp(text, "https://", 8) != 0 && strncmp(text, "http://", 7) != 0) return false;
    return strcspn(strchr(text, '/') + 2, "/?#") > 0;
}

/* Returns true if VALUE is one valid string, or an object with valid strings by language. */
static bool is_translated(const json_t *value, bool (*is_valid_string)(const json_t *))
{
    bool has_text = false;

    if (!json_is_object(value)) return is_valid_string(value);
    for (size_t i = 0; i < COUNT(languages); i++) {
        const json_t *text = json_object_get(value, languages[i]);
        if (text != NULL && !is_valid_string(text)) return false;
        has_text = has_text || text != NULL;
    }
    return has_text;
}

/* The code of the country, "kz", is a common mistake for "kk", and names no language. */
static bool is_language(const json_t *value)
{
    const char *code = json_string_value(value);
    size_t size = json_string_length(value);

    return size >= 2 && size < KZ_LANGUAGE_CODE_SIZE &&
           strspn(code, "abcdefghijklmnopqrstuvwxyz") == size && strcmp(code, "kz") != 0;
}

static bool are_languages(const json_t *list)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (!is_language(json_array_get(list, i))) return false;
        for (size_t earlier = 0; earlier < i; earlier++)
            if (json_equal(json_array_get(list, earlier), json_array_get(list, i))) return false;
    }
    return json_is_array(list) && json_array_size(list) <= LANGUAGES_MAX;
}

static bool are_language_names(const json_t *list)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *item = json_array_get(list, i);
        if (json_object_get(item, "language") == NULL || json_object_get(item, "name") == NULL)
            return false;
    }
    return json_is_array(list) && json_array_size(list) <= LANGUAGES_MAX;
}

static bool is_between(const json_t *value, json_int_t min, json_int_t max)
{
    return json_is_integer(value) && json_integer_value(value) >= min &&
           json_integer_value(value) <= max;
}

static bool are_birth_years(const json_t *value)
{
    const json_t *from = json_object_get(value, "from");

    return is_between(from, KZ_BIRTH_YEAR_MIN, KZ_BIRTH_YEAR_MAX) &&
           is_between(json_object_get(value, "to"), json_integer_value(from), KZ_BIRTH_YEAR_MAX);
}

static bool is_closure(const json_t *value)
{
    const json_t *town = json_object_get(value, "merged_into");

    return json_is_object(value) && (town == NULL || is_between(town, 1, UINT32_MAX));
}

/* Any other value of `unopened` is ignored, because an invalid `closed` would open a territory. */
static bool is_unopened(const json_t *closure)
{
    return json_is_true(json_object_get(closure, "unopened")) &&
           json_object_get(closure, "merged_into") == NULL;
}

static bool is_section(const json_t *value)
{
    return is_between(json_object_get(value, "parent"), 1, UINT32_MAX) &&
           is_language(json_object_get(value, "language"));
}

static bool are_named_groups(const json_t *list)
{
    for (size_t i = 0; i < json_array_size(list); i++)
        if (json_object_get(json_array_get(list, i), "name") == NULL) return false;
    return json_is_array(list) && json_array_size(list) <= GROUPS_MAX;
}

static bool are_grounds(const json_t *list)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *ground = json_array_get(list, i);
        if (json_object_get(ground, "category") == NULL) return false;
        if (json_object_get(ground, "id") == NULL && json_object_get(ground, "name") == NULL)
            return false;
    }
    return json_is_array(list) && json_array_size(list) <= GROUNDS_MAX;
}

static bool is_one_of(const json_t *value, const char *const *names, size_t count)
{
    for (size_t i = 0; json_is_string(value) && i < count; i++)
        if (strcmp(json_string_value(value), names[i]) == 0) return true;
    return false;
}

static bool is_profile(const json_t *value)
{
    static const char *const profiles[] = {"speech",      "hearing",   "sight",  "movement",
                                           "development", "intellect", "autism", "complex"};

    return is_one_of(value, profiles, COUNT(profiles));
}

static bool is_ground_id(const json_t *value)
{
    static const char *const ids[] = {"service", "large",   "disability", "orphan",
                                      "needs",   "teacher", "medical"};

    return is_one_of(value, ids, COUNT(ids));
}

static bool are_former_names(const json_t *list)
{
    for (size_t i = 0; i < json_array_size(list); i++)
        if (!is_plain_string(json_array_get(list, i))) return false;
    return json_is_array(list) && json_array_size(list) <= KZ_FORMER_NAMES_MAX;
}

static bool is_privilege(const json_t *value)
{
    uint8_t category = 0;

    return json_is_string(value) &&
           kz_enum_name_find(&kz_category_names, json_string_value(value),
                             json_string_length(value), &category) &&
           category != KZ_GENERAL;
}

static bool has_type(const json_t *value, enum type type)
{
    uint8_t kind;

    switch (type) {
    case TEXT: return is_translated(value, is_plain_string);
    case URL: return is_translated(value, is_url_string);
    case LANGUAGE: return is_language(value);
    case LANGUAGES: return are_languages(value);
    case LANGUAGE_NAMES: return are_language_names(value);
    case SECTION: return is_section(value);
    case PROFILE: return is_profile(value);
    case KIND:
        return json_is_string(value) && kz_enum_name_find(&kz_kind_names, json_string_value(value),
                                                          json_string_length(value), &kind);
    case BIRTH_YEAR: return is_between(value, KZ_BIRTH_YEAR_MIN, KZ_BIRTH_YEAR_MAX);
    case BIRTH_YEARS: return are_birth_years(value);
    case CAPACITY: return is_between(value, 1, CAPACITY_MAX);
    case GROUPS: return are_named_groups(value);
    case CLOSURE: return is_closure(value);
    case KINDERGARTEN: return is_between(value, 1, UINT32_MAX);
    case GROUNDS: return are_grounds(value);
    case GROUND_ID: return is_ground_id(value);
    case PRIVILEGE: return is_privilege(value);
    case OBJECTIONS: return json_is_object(value);
    case DAYS: return is_between(value, 1, DAYS_MAX);
    case KATO: return is_between(value, KATO_MIN, KATO_MAX);
    case TERRITORY_TYPE: return kz_details_territory_type(value) != KZ_TERRITORY_UNTYPED;
    case FORMER_NAMES: return are_former_names(value);
    case BOOLEAN: return json_is_boolean(value);
    }
    return false;
}

/* Checks the known KEYS of an inner OBJECT, whose name in messages is PATH. */
static bool check_object(const json_t *object, const struct details_key *keys, const char *path,
                         char out_problem[static KZ_DETAILS_PROBLEM_SIZE])
{
    for (const struct details_key *key = keys; key->name != NULL; key++) {
        const json_t *value = json_object_get(object, key->name);
        if (value == NULL || has_type(value, key->type)) continue;
        (void)snprintf(out_problem, KZ_DETAILS_PROBLEM_SIZE, "%s.%s: %s", path, key->name,
                       requirements[key->type]);
        return false;
    }
    return true;
}

static bool check_value(const json_t *value, const struct details_key *key,
                        char out_problem[static KZ_DETAILS_PROBLEM_SIZE])
{
    const struct details_key *keys = inner_keys[key->type];
    char path[48];

    if (!has_type(value, key->type)) {
        (void)snprintf(out_problem, KZ_DETAILS_PROBLEM_SIZE, "%s: %s", key->name,
                       requirements[key->type]);
        return false;
    }
    if (keys == NULL) return true;
    if (json_is_object(value)) return check_object(value, keys, key->name, out_problem);
    for (size_t i = 0; i < json_array_size(value); i++) {
        (void)snprintf(path, sizeof path, "%s[%zu]", key->name, i);
        if (!check_object(json_array_get(value, i), keys, path, out_problem)) return false;
    }
    return true;
}

bool kz_details_check(const json_t *content, enum kz_details_subject subject,
                      char out_problem[static KZ_DETAILS_PROBLEM_SIZE])
{
    KZ_ASSERT(json_is_object(content));
    for (const struct details_key *key = keys_of(subject); key->name != NULL; key++) {
        const json_t *value = json_object_get(content, key->name);
        if (value != NULL && !check_value(value, key, out_problem)) return false;
    }
    return true;
}

/* ---- Localization ---- */

/* Returns a new reference to what is served of VALUE, which has the valid TYPE. */
static json_t *localize_value(json_t *value, enum type type, const char *language)
{
    KZ_ASSERT(inner_keys[type] == NULL);
    if (type == BIRTH_YEARS)
        return json_pack("{sO sO}", "from", json_object_get(value, "from"), "to",
                         json_object_get(value, "to"));
    if (type == CLOSURE && is_unopened(value)) return json_pack("{sb}", "unopened", 1);
    if (type == CLOSURE)
        return json_pack("{sO*}", "merged_into", json_object_get(value, "merged_into"));
    if (!json_is_object(value)) return json_incref(value);
    json_t *text = json_object_get(value, language);
    for (size_t i = 0; text == NULL && i < COUNT(languages); i++)
        text = json_object_get(value, languages[i]);
    KZ_ASSERT(json_is_string(text));
    return json_incref(text);
}

static json_t *localize_object(const json_t *object, const struct details_key *keys,
                               const char *language)
{
    json_t *localized = json_object();

    for (const struct details_key *key = keys; key->name != NULL; key++) {
        json_t *value = json_object_get(object, key->name);
        if (value == NULL) continue;
        (void)json_object_set_new(localized, key->name, localize_value(value, key->type, language));
    }
    return localized;
}

static json_t *localize_member(json_t *value, enum type type, const char *language)
{
    const struct details_key *keys = inner_keys[type];

    if (keys == NULL) return localize_value(value, type, language);
    if (json_is_object(value)) return localize_object(value, keys, language);
    json_t *list = json_array();
    for (size_t i = 0; i < json_array_size(value); i++)
        (void)json_array_append_new(list,
                                    localize_object(json_array_get(value, i), keys, language));
    return list;
}

json_t *kz_details_localize(const json_t *content, enum kz_details_subject subject,
                            const char *language, bool is_from_file)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    json_t *localized = json_object();

    for (const struct details_key *key = keys_of(subject); key->name != NULL; key++) {
        json_t *value = json_object_get(content, key->name);
        json_t *served = NULL;
        if (is_from_file && key->is_original) {
            served = json_incref(json_is_object(value) ? json_object_get(value, language) : value);
        } else if (value != NULL && check_value(value, key, problem)) {
            served = localize_member(value, key->type, language);
        }
        if (served != NULL) (void)json_object_set_new(localized, key->name, served);
    }
    return localized;
}

enum kz_territory_type kz_details_territory_type(const json_t *value)
{
    static const char *const names[] = {[KZ_TERRITORY_CITY] = "city",
                                        [KZ_TERRITORY_SETTLEMENT] = "settlement",
                                        [KZ_TERRITORY_VILLAGE] = "village",
                                        [KZ_TERRITORY_STATION] = "station"};

    for (size_t i = KZ_TERRITORY_CITY; i < COUNT(names); i++)
        if (is_one_of(value, &names[i], 1)) return (enum kz_territory_type)i;
    return KZ_TERRITORY_UNTYPED;
}

enum kz_territory_status kz_details_territory_status(const json_t *content)
{
    const json_t *closure = json_object_get(content, "closed");

    if (!is_closure(closure)) return KZ_TERRITORY_OPEN;
    return is_unopened(closure) ? KZ_TERRITORY_UNOPENED : KZ_TERRITORY_CLOSED;
}

const json_t *kz_details_birth_years(const json_t *content)
{
    const json_t *years = json_object_get(content, "birth_years");

    return are_birth_years(years) ? years : NULL;
}

struct kz_details_section kz_details_section_of(const json_t *content)
{
    const json_t *value = json_object_get(content, "section");
    const json_t *language = json_object_get(value, "language");
    struct kz_details_section section = {.parent = 0};

    if (!is_section(value)) return section;
    section.parent = (uint32_t)json_integer_value(json_object_get(value, "parent"));
    memcpy(section.language, json_string_value(language), json_string_length(language));
    return section;
}

bool kz_details_group_at(const json_t *details, size_t index, struct kz_details_group *out_group)
{
    const json_t *group = json_array_get(json_object_get(details, "groups"), index);
    const char *kind = json_string_value(json_object_get(group, "kind"));

    if (group == NULL) return false;
    *out_group = (struct kz_details_group){
        .birth_year = (uint16_t)json_integer_value(json_object_get(group, "birth_year")),
        .kind = KZ_ORDINARY,
        .capacity = (uint32_t)json_integer_value(json_object_get(group, "capacity")),
    };
    if (kind != NULL) (void)kz_enum_name_find(&kz_kind_names, kind, strlen(kind), &out_group->kind);
    return true;
}
