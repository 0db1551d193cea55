/* SPDX-License-Identifier: Apache-2.0 */
/* Merges the classifier's keys with those that a department maintains. */
#include "client/cli/territories/kato_details.h"

#include "client/cli/territories/toponym.h"
#include "client/common/json/details_content.h"
#include "statemachine/base/utf8.h"

#include <float.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof(array)[0])

static const char *const classifier_keys[] = {"name",   "type", "okrug",         "district",
                                              "region", "kato", "city_districts"};

/* The former and customary names of cities, each after the city's present Kazakh name. */
static const char *const city_names[][6] = {
    {"Ақсу", "Ермак"},
    {"Ақтау", "Шевченко"},
    {"Ақтөбе", "Актюбинск"},
    {"Алатау", "Жетыген", "Жетіген"},
    {"Алматы", "Алма-Ата"},
    {"Алтай", "Зыряновск"},
    {"Астана", "Нур-Султан", "Целиноград", "Акмола", "Акмолинск"},
    {"Атырау", "Гурьев"},
    {"Аягөз", "Аягуз"},
    {"Байқоңыр", "Байконур", "Ленинск"},
    {"Есік", "Иссык"},
    {"Жаңаөзен", "Новый Узень"},
    {"Жаркент", "Панфилов"},
    {"Жезқазған", "Джезказган"},
    {"Жітіқара", "Джетыгара"},
    {"Көкшетау", "Кокчетав"},
    {"Қандыағаш", "Октябрьск"},
    {"Қонаев", "Капчагай", "Капшагай", "Кунаев"},
    {"Қостанай", "Кустанай"},
    {"Қызылорда", "Кзыл-Орда"},
    {"Риддер", "Лениногорск"},
    {"Семей", "Семипалатинск"},
    {"Талдықорған", "Талды-Курган"},
    {"Тараз", "Джамбул", "Жамбыл", "Аулие-Ата"},
    {"Тобыл", "Затобольск"},
    {"Шу", "Чу"},
    {"Шымкент", "Чимкент"},
};

const char *kz_kato_details_text(const json_t *details, const char *key, const char *language)
{
    const json_t *value = json_object_get(details, key);
    const char *text =
        json_string_value(json_is_object(value) ? json_object_get(value, language) : value);
    return text != NULL && kz_utf8_is_printable(text, strlen(text)) ? text : "";
}

uint32_t kz_kato_details_code(const json_t *details)
{
    json_int_t code = json_integer_value(json_object_get(details, "kato"));
    return code >= 100000000 && code <= 999999999 ? (uint32_t)code : 0;
}

static bool is_same_name(const char *first, const char *second)
{
    char keys[2][KZ_TOPONYM_SIZE];
    return strcmp(kz_toponym_key(first, keys[0]), kz_toponym_key(second, keys[1])) == 0;
}

bool kz_kato_details_has_name(const json_t *details, const char *name)
{
    const json_t *former = json_object_get(details, "former_names");
    const char *kk = kz_kato_details_text(details, "name", "kk");
    const char *ru = kz_kato_details_text(details, "name", "ru");

    if (strcmp(name, kk) == 0 || strcmp(name, ru) == 0) return true;
    for (size_t i = 0; i < json_array_size(former); i++) {
        const char *text = json_string_value(json_array_get(former, i));
        if (text != NULL && is_same_name(name, text)) return true;
    }
    return is_same_name(name, kk) || is_same_name(name, ru);
}

static void add_former_name(json_t *details, const char *name)
{
    if (name == NULL || name[0] == '\0' || kz_kato_details_has_name(details, name)) return;
    if (!json_is_array(json_object_get(details, "former_names")))
        (void)json_object_set_new(details, "former_names", json_array());
    json_t *names = json_object_get(details, "former_names");
    if (json_array_size(names) < KZ_FORMER_NAMES_MAX)
        (void)json_array_append_new(names, json_string(name));
}

static void keep_key(json_t *replacement, const json_t *stored, const char *key)
{
    json_t *value = json_object_get(stored, key);
    if (value != NULL && json_object_get(replacement, key) == NULL)
        (void)json_object_set(replacement, key, value);
}

static void omit_if_too_large(json_t *details, const char *key)
{
    char content[KZ_DETAILS_SIZE_MAX + 1];
    if (!kz_kato_details_encode(details, content)) (void)json_object_del(details, key);
}

json_t *kz_kato_details_merge(const json_t *stored, const json_t *listed)
{
    json_t *merged = stored == NULL ? json_object() : json_deep_copy(stored);

    for (size_t i = 0; i < COUNT(classifier_keys); i++) {
        const char *key = classifier_keys[i];
        json_t *value = json_object_get(listed, key);
        if (value == NULL) {
            (void)json_object_del(merged, key);
        } else if (json_is_object(value) && json_is_object(json_object_get(merged, key))) {
            (void)json_object_update(json_object_get(merged, key), value); /* This keeps `en`. */
        } else {
            (void)json_object_set(merged, key, value);
        }
    }
    add_former_name(merged, kz_kato_details_text(stored, "name", "ru"));
    add_former_name(merged, kz_kato_details_text(stored, "name", "kk"));
    bool is_city = kz_details_territory_type(json_object_get(listed, "type")) == KZ_TERRITORY_CITY;
    for (size_t i = 0; is_city && i < COUNT(city_names); i++) {
        if (!is_same_name(city_names[i][0], kz_kato_details_text(listed, "name", "kk"))) continue;
        for (size_t j = 1; j < COUNT(city_names[i]); j++)
            add_former_name(merged, city_names[i][j]);
    }
    omit_if_too_large(merged, "city_districts");
    omit_if_too_large(merged, "former_names");
    keep_key(merged, stored, "former_names");
    return merged;
}

bool kz_kato_details_keep(json_t *replacement, const json_t *stored)
{
    size_t count = json_object_size(replacement);
    bool has_own_districts = json_object_get(replacement, "city_districts") != NULL;

    if (kz_kato_details_code(stored) != 0) {
        for (size_t i = 0; i < COUNT(classifier_keys); i++)
            keep_key(replacement, stored, classifier_keys[i]);
        keep_key(replacement, stored, "former_names");
    }
    if (kz_details_territory_status(stored) == KZ_TERRITORY_UNOPENED)
        keep_key(replacement, stored, "closed");
    if (!has_own_districts) omit_if_too_large(replacement, "city_districts");
    return json_object_size(replacement) > count;
}

bool kz_kato_details_encode(const json_t *details, char out[static KZ_DETAILS_SIZE_MAX + 1])
{
    bool is_exact = false;

    /* Use the fewest digits that keep the values of numbers such as coordinates. */
    for (size_t digits = DBL_DIG; digits <= DBL_DECIMAL_DIG && !is_exact; digits++) {
        size_t size = json_dumpb(details, out, KZ_DETAILS_SIZE_MAX,
                                 JSON_COMPACT | JSON_REAL_PRECISION(digits));
        if (size == 0 || size > KZ_DETAILS_SIZE_MAX) return false;
        out[size] = '\0';
        json_t *decoded = json_loads(out, JSON_ALLOW_NUL, NULL);
        is_exact = json_equal(decoded, details);
        json_decref(decoded);
    }
    return is_exact;
}
