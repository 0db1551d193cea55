/* SPDX-License-Identifier: Apache-2.0 */
/* The directory of public details, which looks up a territory or a kindergarten in both sources.
 * An object that has a `details` entry uses only that entry, even if its content is invalid. Any
 * other object uses the operator's contacts file.
 *
 * Invariant: a cached result names the entry that it was built from, and is used only while the
 * state machine names the same one. Each entry is therefore parsed once for each language.
 */
#ifndef KZ_DETAILS_DIRECTORY_H
#define KZ_DETAILS_DIRECTORY_H

#include "client/replay/history/change_index.h"

#include <jansson.h>

struct kz_details_directory;

/* Creates a directory without a contacts file. */
struct kz_details_directory *kz_directory_create(void);
void kz_directory_destroy(struct kz_details_directory *directory); /* DIRECTORY may be NULL. */

/* Reads the contacts file at PATH, which is empty if the operator has named none. If the file is
 * unreadable or invalid, logs `contacts_failed`, keeps the previous content and returns false. */
bool kz_directory_load_file(struct kz_details_directory *directory, const char *path);

/* Returns the details of KINDERGARTEN or, if that is 0, of TERRITORY. The result is an object with
 * the valid keys of docs/reference/details.md, whose texts are strings in LANGUAGE ("kk", "ru" or
 * "en"). It is empty if there are no details. It belongs to the directory, must not be changed, and
 * is valid until the next call. */
json_t *kz_directory_find(struct kz_details_directory *directory, const struct kz_machine *machine,
                          uint32_t territory, uint32_t kindergarten, const char *language);

/* Returns the translations for LANGUAGE, which belong to DIRECTORY. The first call parses them. */
struct kz_catalogue *kz_directory_catalogue(struct kz_details_directory *directory,
                                            const char *language);

/* Returns what people read about KINDERGARTEN, which must exist: the optional members of the schema
 * Kindergarten of openapi.json. A section has its share of its parent's details, and the member
 * `section`. The result has the same owner and lifetime as that of kz_directory_find(). */
json_t *kz_directory_facts(struct kz_details_directory *directory, const struct kz_machine *machine,
                           const struct kz_change_index *changes, uint32_t kindergarten,
                           const char *language);

/* Returns a new reference to the unchecked content for KINDERGARTEN or, if that is 0, for
 * TERRITORY, or NULL if there is none. It bypasses the cache. */
json_t *kz_directory_parse(const struct kz_details_directory *directory,
                           const struct kz_machine *machine, uint32_t territory,
                           uint32_t kindergarten, bool *out_is_from_file);

/* Returns a hash that changes whenever the number, the name or the details of TERRITORY change. It
 * parses nothing. */
uint64_t kz_directory_stamp(const struct kz_details_directory *directory,
                            const struct kz_machine *machine,
                            const struct kz_territory_fields *territory);

/* Returns the details as they are stored, for editing. The result is a new object in the schema
 * StoredDetails of openapi.json. Its key `section` is the one that counts, so that an administrator
 * who edits the content does not confirm what a head has written there. */
json_t *kz_directory_read_stored(const struct kz_details_directory *directory,
                                 const struct kz_machine *machine,
                                 const struct kz_change_index *changes, uint32_t territory,
                                 uint32_t kindergarten);

#endif
