/* SPDX-License-Identifier: Apache-2.0 */
/* The content of a `details` entry (R54): the public facts of a territory or a kindergarten, as a
 * JSON object. docs/reference/details.md specifies its keys.
 *
 * The rules do not interpret the content, so the ledger can hold any text. One table of keys serves
 * both the strict check before a write and the tolerant reading: a reader drops exactly the keys
 * that the check would refuse.
 */
#ifndef KZ_DETAILS_CONTENT_H
#define KZ_DETAILS_CONTENT_H

#include "statemachine/record/record.h"

#include <jansson.h>

#define KZ_DETAILS_PROBLEM_SIZE 256
#define KZ_LANGUAGE_CODE_SIZE   4 /* A code of ISO 639 has two or three letters. */
#define KZ_FORMER_NAMES_MAX     8

enum kz_details_subject { KZ_DETAILS_OF_TERRITORY, KZ_DETAILS_OF_KINDERGARTEN };

/* Returns the subject of a `details` entry whose field `kindergarten` is KINDERGARTEN. */
enum kz_details_subject kz_details_subject_of(uint32_t kindergarten);

/* Parses TEXT and returns a new JSON object. If TEXT is not a JSON object, has a duplicate key or
 * is nested too deeply, returns NULL and describes the reason in OUT_PROBLEM. */
json_t *kz_details_parse(struct kz_text text, char out_problem[static KZ_DETAILS_PROBLEM_SIZE]);

/* Returns a new reference to the object that the contacts FILE has for KINDERGARTEN or, if that is
 * 0, for TERRITORY. Returns NULL if there is none, or if FILE is NULL. */
json_t *kz_details_find_in_file(const json_t *file, uint32_t territory, uint32_t kindergarten);

/* Returns a new array with the keys of CONTENT, and of the objects in it, that are not
 * specified for SUBJECT. */
json_t *kz_details_unknown_keys(json_t *content, enum kz_details_subject subject);

/* Returns true if every known key of CONTENT has a valid value. Otherwise describes the first
 * invalid one in OUT_PROBLEM, beginning with its key. */
bool kz_details_check(const json_t *content, enum kz_details_subject subject,
                      char out_problem[static KZ_DETAILS_PROBLEM_SIZE]);

/* Returns a new object with the known and valid keys of CONTENT, in which each text is a string in
 * LANGUAGE. A text that lacks LANGUAGE is given in another language. CONTENT may be NULL.
 *
 * IS_FROM_FILE is true for the operator's contacts file. Its original keys are not validated, and
 * are omitted if they lack LANGUAGE, so that existing files keep their meaning. */
json_t *kz_details_localize(const json_t *content, enum kz_details_subject subject,
                            const char *language, bool is_from_file);

enum kz_territory_type {
    KZ_TERRITORY_UNTYPED,
    KZ_TERRITORY_CITY,
    KZ_TERRITORY_SETTLEMENT,
    KZ_TERRITORY_VILLAGE,
    KZ_TERRITORY_STATION,
};

/* Interprets the VALUE of a territory's key `type`, which may be NULL or invalid. */
enum kz_territory_type kz_details_territory_type(const json_t *value);

/* Only an open territory takes applications. An unopened one waits for its department. */
enum kz_territory_status { KZ_TERRITORY_OPEN, KZ_TERRITORY_UNOPENED, KZ_TERRITORY_CLOSED };

/* Returns the status that a territory's CONTENT declares. CONTENT may be NULL or localized. */
enum kz_territory_status kz_details_territory_status(const json_t *content);

/* Returns the key `birth_years` of a territory's CONTENT, or NULL if it is missing or invalid. */
const json_t *kz_details_birth_years(const json_t *content);

/* The value of a kindergarten's key `section`. It counts only as section_entry.h describes. */
struct kz_details_section {
    uint32_t parent;
    char language[KZ_LANGUAGE_CODE_SIZE];
};

/* Returns the `section` of CONTENT, which may be NULL. It is zero if it is missing or invalid. */
struct kz_details_section kz_details_section_of(const json_t *content);

/* The facts about one element of a kindergarten's `groups`. */
struct kz_details_group {
    uint16_t birth_year; /* 0 if it is not stated. */
    uint8_t kind;        /* KZ_ORDINARY if it is not stated. */
    uint32_t capacity;   /* 0 if it is not stated. */
};

/* Reads the group at INDEX, counted from 0, from a result of kz_details_localize(). Returns false
 * if there is no such group. */
bool kz_details_group_at(const json_t *details, size_t index, struct kz_details_group *out_group);

#endif
