/* SPDX-License-Identifier: Apache-2.0 */
/* Pairs the ledger's territories with the classifier's rows: by --link, by the key `kato`, or by
 * both number and name. A name alone is only a suggestion, because many villages share one. */
#include "client/cli/territories/import.h"

#include "client/cli/territories/kato_details.h"
#include "client/cli/territories/toponym.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct kato_matching {
    struct kz_import *import;
    uint32_t *owners; /* For each row, the number of the territory that it belongs to, or 0. */
    json_t *by_name;  /* For each name's key, an array with the details of rows without an owner. */
    bool creates;     /* True if a selected row has no owner. */
};

bool kz_import_selects(const struct kz_import *import, uint32_t code)
{
    return import->region == 0 || code / KZ_KATO_REGION_UNIT == import->region;
}

static const struct kz_kato_row *find_territory(const struct kz_import *import, uint32_t code)
{
    const struct kz_kato_row *row = kz_classifier_find(&import->classifier, code);
    return row != NULL && row->kind == KZ_KATO_TERRITORY ? row : NULL;
}

static uint32_t *owner_of(const struct kato_matching *matching, const struct kz_kato_row *row)
{
    return &matching->owners[row - matching->import->classifier.rows];
}

/* Ends a line on stderr with the full address of the row with the details LISTED. */
static void print_address(const json_t *listed)
{
    static const char *const keys[] = {"name", "okrug", "district", "region"};

    (void)fprintf(stderr, "the %s", kz_kato_details_text(listed, "type", ""));
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        const char *text = kz_kato_details_text(listed, keys[i], "ru");
        if (text[0] != '\0') (void)fprintf(stderr, "%s %s", i == 0 ? "" : ",", text);
    }
    (void)fputc('\n', stderr);
}

/* ---- The option --link ---- */

/* A mistyped code would give a working town another place's name, and create the town again. */
static int check_linked_name(const struct kz_import_item *item)
{
    const struct kz_stored_territory *stored = &item->stored;
    json_t *listed = kz_kato_details_merge(NULL, item->row->details);
    bool agrees =
        kz_kato_details_has_name(listed, stored->state.name) ||
        kz_kato_details_has_name(listed, kz_kato_details_text(stored->details, "name", "kk")) ||
        kz_kato_details_has_name(listed, kz_kato_details_text(stored->details, "name", "ru"));

    json_decref(listed);
    if (agrees || kz_kato_details_code(stored->details) == item->row->code) return EXIT_OK;
    return kz_cli_fail(
        EXIT_CONFLICT,
        "--link: territory %u is named %s, but the code %u belongs to %s. If they are the same "
        "place, first give it that name with `kezek territory set %u --name NAME`",
        stored->number, stored->state.name, item->row->code,
        kz_kato_details_text(item->row->details, "name", "kk"), stored->number);
}

static int add_link(struct kz_import *import, uint64_t number, const char *code)
{
    struct kz_import_item *item = import->items;

    while (item < import->items + import->count && item->stored.number != number)
        item++;
    if (item == import->items + import->count)
        return kz_cli_fail(EXIT_NOT_FOUND, "--link: there is no territory %ju", (uintmax_t)number);
    if (item->is_linked)
        return kz_cli_fail(EXIT_USAGE, "--link names territory %u twice", item->stored.number);
    item->is_linked = true;
    if (strcmp(code, "none") == 0) return EXIT_OK;
    item->row = find_territory(import, (uint32_t)strtoul(code, NULL, 10));
    if (item->row == NULL) {
        return kz_cli_fail(
            EXIT_USAGE,
            "--link: the file has no city, settlement, village or station with the code %s", code);
    }
    /* Only the operator can notice that the code belongs to a namesake in another district. */
    (void)fprintf(stderr, "--link says that territory %u is ", item->stored.number);
    print_address(item->row->details);
    return check_linked_name(item);
}

static int read_links(struct kz_import *import)
{
    const char *next = kz_cli_value(import->cli, "link");

    while (next != NULL) {
        char number[11];
        char code[10];
        int size = 0;
        if (sscanf(next, " %10[0-9]=%9[0-9a-z]%n", number, code, &size) != 2 ||
            (next[size] != ',' && next[size] != '\0')) {
            return kz_cli_fail(
                EXIT_USAGE, "--link must be a list such as 1=101010000,2=none, not \"%s\"", next);
        }
        int added = add_link(import, strtoull(number, NULL, 10), code);
        if (added != EXIT_OK) return added;
        next = next[size] == ',' ? next + size + 1 : NULL;
    }
    return EXIT_OK;
}

/* ---- Territories that have a row ---- */

static const struct kz_kato_row *identify(const struct kz_import *import,
                                          const struct kz_stored_territory *stored)
{
    uint32_t code = kz_kato_details_code(stored->details);
    if (code != 0) return find_territory(import, code);

    const struct kz_kato_row *row = find_territory(import, stored->number);
    return row != NULL && kz_kato_details_has_name(row->details, stored->state.name) ? row : NULL;
}

static int assign_rows(struct kato_matching *matching)
{
    for (size_t i = 0; i < matching->import->count; i++) {
        struct kz_import_item *item = &matching->import->items[i];
        if (!item->is_linked) item->row = identify(matching->import, &item->stored);
        if (item->row == NULL) continue;

        uint32_t *owner = owner_of(matching, item->row);
        if (*owner != 0) {
            return kz_cli_fail(EXIT_CONFLICT,
                               "territories %u and %u cannot both have the code %u; for one of "
                               "them, add --link TERRITORY=CODE or --link TERRITORY=none",
                               *owner, item->stored.number, item->row->code);
        }
        *owner = item->stored.number;
    }
    return EXIT_OK;
}

/* ---- Rows that have no territory ---- */

static void index_name(json_t *by_name, const char *name, json_t *details)
{
    char key[KZ_TOPONYM_SIZE];

    if (json_object_get(by_name, kz_toponym_key(name, key)) == NULL)
        (void)json_object_set_new(by_name, key, json_array());
    (void)json_array_append(json_object_get(by_name, key), details);
}

static void add_new_row(struct kato_matching *matching, const struct kz_kato_row *row)
{
    struct kz_import *import = matching->import;
    json_t *details = kz_kato_details_merge(NULL, row->details);
    const json_t *former = json_object_get(details, "former_names");

    index_name(matching->by_name, kz_kato_details_text(details, "name", "kk"), row->details);
    index_name(matching->by_name, kz_kato_details_text(details, "name", "ru"), row->details);
    for (size_t i = 0; i < json_array_size(former); i++)
        index_name(matching->by_name, json_string_value(json_array_get(former, i)), row->details);
    json_decref(details);
    if (!kz_import_selects(import, row->code)) return;
    matching->creates = true;
    import->items[import->count++] =
        (struct kz_import_item){.stored.number = row->code, .row = row};
}

static int check_number(const struct kato_matching *matching, const struct kz_import_item *item)
{
    const struct kz_kato_row *row = find_territory(matching->import, item->stored.number);

    if (row == NULL || *owner_of(matching, row) != 0 ||
        !kz_import_selects(matching->import, row->code))
        return EXIT_OK;
    return kz_cli_fail(EXIT_CONFLICT,
                       "line %u: the number of %s is taken by territory %u (%s). If they are the "
                       "same place, add --link %u=%u. Otherwise, create the new territory under a "
                       "free NUMBER with `kezek territory set`, and add --link NUMBER=%u",
                       row->line, kz_kato_details_text(row->details, "name", "ru"), row->code,
                       item->stored.state.name, row->code, row->code, row->code);
}

/* ---- Territories that have no row ---- */

static bool has_region_of(const struct kz_import *import, uint32_t code)
{
    return kz_classifier_find(&import->classifier, code - code % KZ_KATO_REGION_UNIT) != NULL;
}

/* Returns true if the territory with the details STORED may have got the code of its namesake
 * LISTED. If the file lacks its whole region, it may be an excerpt, so the district must agree. */
static bool may_have_moved(const struct kz_import *import, const json_t *stored,
                           const json_t *listed)
{
    return kz_import_selects(import, kz_kato_details_code(listed)) &&
           (has_region_of(import, kz_kato_details_code(stored)) ||
            strcmp(kz_kato_details_text(stored, "district", "kk"),
                   kz_kato_details_text(listed, "district", "kk")) == 0);
}

/* Returns a new object with the details of the rows that STORED may be, by their codes. */
static json_t *find_candidates(const struct kato_matching *matching,
                               const struct kz_stored_territory *stored)
{
    const char *names[] = {stored->state.name, kz_kato_details_text(stored->details, "name", "kk"),
                           kz_kato_details_text(stored->details, "name", "ru")};
    bool has_code = kz_kato_details_code(stored->details) != 0;
    json_t *candidates = json_object();
    char key[KZ_TOPONYM_SIZE];

    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const json_t *rows = json_object_get(matching->by_name, kz_toponym_key(names[i], key));
        for (size_t j = 0; j < json_array_size(rows); j++) {
            json_t *listed = json_array_get(rows, j);
            if (has_code && !may_have_moved(matching->import, stored->details, listed)) continue;
            (void)snprintf(key, sizeof key, "%u", kz_kato_details_code(listed));
            (void)json_object_set(candidates, key, listed);
        }
    }
    return candidates;
}

static void print_choices(uint32_t number, json_t *candidates)
{
    for (void *at = json_object_iter(candidates); at != NULL;
         at = json_object_iter_next(candidates, at)) {
        (void)fprintf(stderr, "  --link %u=%s  if it is ", number, json_object_iter_key(at));
        print_address(json_object_iter_value(at));
    }
    (void)fprintf(stderr,
                  "  --link %u=CODE       if the file has it under another name\n"
                  "  --link %u=none       if it is not in the file\n",
                  number, number);
}

/* A territory without a code always needs a decision, because its name can be spelled in any way.
 * One whose code has vanished needs a decision only if a namesake has appeared. */
static int check_unmatched(const struct kato_matching *matching, struct kz_import_item *item)
{
    uint32_t code = kz_kato_details_code(item->stored.details);

    if (code != 0 && kz_import_selects(matching->import, code) &&
        find_territory(matching->import, code) == NULL)
        item->action = KZ_IMPORT_VANISHED;
    if (!matching->creates) return EXIT_OK;

    json_t *candidates = find_candidates(matching, &item->stored);
    bool has_namesake = json_object_size(candidates) > 0;
    bool is_ambiguous = !item->is_linked && (code == 0 || has_namesake);
    if (item->is_linked && has_namesake) {
        (void)kz_cli_fail(EXIT_OK,
                          "warning: --link says that territory %u (%s) is not in the file, so its "
                          "namesakes there count as other places",
                          item->stored.number, item->stored.state.name);
    }
    if (is_ambiguous) {
        (void)kz_cli_fail(EXIT_CONFLICT,
                          "territory %u (%s) has %s, so the import could create it a second time. "
                          "Add one of these, with commas between the links of several territories:",
                          item->stored.number, item->stored.state.name,
                          code == 0 ? "no KATO code" : "a code that is not in the file");
        print_choices(item->stored.number, candidates);
    }
    json_decref(candidates);
    return is_ambiguous ? EXIT_CONFLICT : EXIT_OK;
}

static int match(struct kato_matching *matching)
{
    struct kz_import *import = matching->import;
    size_t stored_count = import->count;

    int code = read_links(import);
    if (code == EXIT_OK) code = assign_rows(matching);
    if (code != EXIT_OK) return code;
    for (size_t i = 0; i < import->classifier.count; i++) {
        const struct kz_kato_row *row = &import->classifier.rows[i];
        if (row->kind == KZ_KATO_TERRITORY && matching->owners[i] == 0) add_new_row(matching, row);
    }
    for (size_t i = 0; i < stored_count; i++) {
        struct kz_import_item *item = &import->items[i];
        int checked = check_number(matching, item);
        if (checked == EXIT_OK && item->row == NULL) checked = check_unmatched(matching, item);
        if (checked != EXIT_OK) code = checked;
    }
    return code;
}

int kz_import_match(struct kz_import *import)
{
    uint32_t *owners = calloc(import->classifier.count, sizeof *owners);
    struct kato_matching matching = {import, owners, json_object(), false};

    int code = owners == NULL ? kz_cli_fail(EXIT_REFUSED, "out of memory") : match(&matching);
    json_decref(matching.by_name);
    free(owners);
    return code;
}
