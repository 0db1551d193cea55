/* SPDX-License-Identifier: Apache-2.0 */
/* The command `territory import`. It validates the whole classifier, and compares it with the whole
 * ledger, before it writes anything. */
#include "client/cli/territories/import.h"

#include "client/cli/actors/actors.h"
#include "client/cli/territories/kato_details.h"
#include "client/cli/territories/toponym.h"
#include "statemachine/base/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TIMEOUT_MS    30000
#define FILE_SIZE_MAX ((size_t)32 << 20)

/* ---- The file ---- */

static int read_classifier(const char *path, struct kz_classifier *out_classifier)
{
    char problem[KZ_CLASSIFIER_PROBLEM_SIZE];
    char *text = calloc(FILE_SIZE_MAX + 1, 1);
    size_t size = 0;

    if (text == NULL) return kz_cli_fail(EXIT_REFUSED, "out of memory");
    int code = kz_cli_read_file(path, FILE_SIZE_MAX + 1, text, &size);
    if (code == EXIT_OK && size > FILE_SIZE_MAX)
        code = kz_cli_fail(EXIT_USAGE, "%s exceeds the limit of 32 MiB for a classifier", path);
    if (code == EXIT_OK && !kz_classifier_decode(text, size, out_classifier, problem))
        code = kz_cli_fail(EXIT_USAGE, "%s: %s", path, problem);
    free(text);
    return code;
}

static const char *label_of(const struct kz_kato_row *row, const char *language)
{
    return json_string_value(json_object_get(row->label, language));
}

/* Returns true if ROW is a region, and the folded text WANTED is its code or a part of its name. */
static bool is_region(const struct kz_kato_row *row, const char *wanted)
{
    char name[KZ_TOPONYM_SIZE];
    char *end;

    if (row->code % KZ_KATO_REGION_UNIT != 0) return false;
    unsigned long code = strtoul(wanted, &end, 10);
    if (end != wanted && *end == '\0')
        return code == row->code || code == row->code / KZ_KATO_REGION_UNIT;
    return strstr(kz_toponym_fold(label_of(row, "kk"), name), wanted) != NULL ||
           strstr(kz_toponym_fold(label_of(row, "ru"), name), wanted) != NULL;
}

static int select_region(struct kz_import *import, const char *text)
{
    const struct kz_kato_row *rows = import->classifier.rows;
    struct kz_toponym toponym;
    char wanted[KZ_TOPONYM_SIZE];
    unsigned count = 0;

    kz_toponym_parse(kz_utf8_is_text(text, strlen(text)) ? text : "", &toponym);
    (void)kz_toponym_fold(toponym.label, wanted);
    for (size_t i = 0; i < import->classifier.count && wanted[0] != '\0'; i++) {
        if (!is_region(&rows[i], wanted)) continue;
        import->region = rows[i].code / KZ_KATO_REGION_UNIT;
        count++;
    }
    if (count == 1) return EXIT_OK;

    (void)kz_cli_fail(EXIT_USAGE, "--region \"%s\" matches %s; specify one of these codes:", text,
                      count == 0 ? "no region in the file" : "several regions");
    for (size_t i = 0; i < import->classifier.count; i++) {
        if (!is_region(&rows[i], count == 0 ? "" : wanted)) continue;
        (void)fprintf(stderr, "  %u  %s / %s\n", rows[i].code / KZ_KATO_REGION_UNIT,
                      label_of(&rows[i], "kk"), label_of(&rows[i], "ru"));
    }
    return EXIT_USAGE;
}

/* ---- The ledger ---- */

/* Any other key may see only some territories, so even its dry run would be wrong. A cluster that
 * has no administrator yet decides for itself. */
static int find_administrator(struct kz_import *import)
{
    struct actors actors = {.count = 0};
    int code = kz_actors_refresh(import->connection, &actors);
    bool is_required = false;

    import->actor = kz_actors_author(&actors, import->cli, import->connection, 0);
    const struct kezek_actor *author = kz_actors_find(&actors, import->actor);
    for (uint32_t i = 0; i < actors.count; i++)
        is_required |= kz_actors_is_global_administrator(&actors.items[i]);
    if (is_required && (author == NULL || !kz_actors_is_global_administrator(author))) {
        code = kz_cli_fail(EXIT_NOT_ALLOWED, "only an administrator of all territories can import "
                                             "territories; specify such a key with --key");
    }
    kz_actors_finish(&actors);
    return code;
}

static int list_territories(struct kz_import *import)
{
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_TERRITORIES, .first = 1,
                                      .count = KZ_CLI_PAGE};

    while (question.first != 0) {
        const struct kezek_answer *answer = kezek_ask(import->connection, &question);
        if (answer->code != KEZEK_OK) return kz_cli_fail_answer(answer);
        struct kz_import_item *items = reallocarray(
            import->items, import->count + answer->count + import->classifier.count, sizeof *items);
        if (items == NULL) return kz_cli_fail(EXIT_REFUSED, "out of memory");
        import->items = items;
        for (uint32_t i = 0; i < answer->count; i++)
            items[import->count++] =
                (struct kz_import_item){.stored.number = answer->territories[i].territory};
        question.first = answer->next;
    }
    return EXIT_OK;
}

static int read_ledger(struct kz_import *import)
{
    import->connection = kz_cli_connect(import->cli, false, TIMEOUT_MS);
    int code = import->connection == NULL ? EXIT_USAGE : find_administrator(import);

    if (code == EXIT_OK) code = list_territories(import);
    for (size_t next = 0; next < import->count && code == EXIT_OK;) {
        struct kz_stored_territory *batch[KZ_TERRITORY_BATCH];
        size_t count = 0;
        while (next < import->count && count < KZ_TERRITORY_BATCH)
            batch[count++] = &import->items[next++].stored;
        code = kz_stored_territory_fetch(import->connection, batch, count);
    }
    return code;
}

/* ---- The summary ---- */

static void report_change(const struct kz_import_item *item)
{
    const struct kz_stored_territory *stored = &item->stored;

    if (item->action == KZ_IMPORT_VANISHED) {
        (void)kz_cli_fail(
            EXIT_OK, "territory %u (%s) is left as it is, although its code %u is not in the file",
            stored->number, stored->state.name, kz_kato_details_code(stored->details));
    } else if (item->action == KZ_IMPORT_UPDATE) {
        const char *previous = kz_kato_details_text(stored->details, "name", "ru");
        const char *name = kz_kato_details_text(item->row->details, "name", "ru");
        if (previous[0] != '\0' && strcmp(previous, name) != 0)
            (void)kz_cli_fail(EXIT_OK, "the file renames territory %u from %s to %s",
                              stored->number, previous, name);
    }
}

static int print_summary(const struct kz_import *import)
{
    int actions[KZ_IMPORT_ACTION_COUNT] = {0};
    int kinds[KZ_KATO_OUTLYING + 1] = {0};
    int elsewhere = 0;
    json_t *summary = json_object();

    for (size_t i = 0; i < import->count; i++) {
        actions[import->items[i].action]++;
        report_change(&import->items[i]);
    }
    for (size_t i = 0; i < import->classifier.count; i++) {
        const struct kz_kato_row *row = &import->classifier.rows[i];
        bool is_selected = kz_import_selects(import, row->code);
        kinds[row->kind] += is_selected;
        elsewhere += !is_selected;
    }
    kz_cli_add(summary, "rows", json_integer((json_int_t)import->classifier.count));
    kz_cli_add(summary, "omitted_other_regions", json_integer(elsewhere));
    kz_cli_add(summary, "omitted_administrative_areas", json_integer(kinds[KZ_KATO_AREA]));
    kz_cli_add(summary, "omitted_outlying_places", json_integer(kinds[KZ_KATO_OUTLYING]));
    kz_cli_add(summary, "territories", json_integer(kinds[KZ_KATO_TERRITORY]));
    kz_cli_add(summary, "created", json_integer(actions[KZ_IMPORT_CREATE]));
    kz_cli_add(summary, "updated", json_integer(actions[KZ_IMPORT_UPDATE]));
    kz_cli_add(summary, "unchanged", json_integer(actions[KZ_IMPORT_UNCHANGED]));
    kz_cli_add(summary, "skipped", json_integer(actions[KZ_IMPORT_SKIP]));
    kz_cli_add(summary, "vanished", json_integer(actions[KZ_IMPORT_VANISHED]));
    if (actions[KZ_IMPORT_CREATE] > 0)
        (void)kz_cli_fail(EXIT_OK,
                          "a new territory takes applications only after `kezek territory open`");
    return kz_cli_print_one(import->cli, summary);
}

int kz_cli_territory_import(const struct cli *cli, const struct subcommand *self)
{
    struct kz_import import = {.cli = cli};
    const char *path = kz_cli_value(cli, "file");
    const char *region = kz_cli_value(cli, "region");

    if (path == NULL) return kz_cli_fail_usage(self);
    int code = read_classifier(path, &import.classifier);
    if (code == EXIT_OK && region != NULL) code = select_region(&import, region);
    if (code == EXIT_OK) code = read_ledger(&import);
    if (code == EXIT_OK) code = kz_import_match(&import);
    if (code == EXIT_OK) code = kz_import_plan(&import);
    if (code != EXIT_OK) {
        (void)kz_cli_fail(code, "nothing was written");
    } else if (kz_cli_value(cli, "dry_run") != NULL) {
        (void)kz_cli_fail(code, "this is a dry run, so nothing was written");
    } else {
        code = kz_import_write(&import);
    }
    if (code == EXIT_OK) code = print_summary(&import);

    kezek_disconnect(import.connection);
    for (size_t i = 0; i < import.count; i++)
        json_decref(import.items[i].stored.details);
    free(import.items);
    kz_classifier_finish(&import.classifier);
    return code;
}
