/* SPDX-License-Identifier: Apache-2.0 */
/* kz_generate, which writes the benchmarks' ledgers as a running cluster would. It reads the
 * commands that set up a register from standard input, as country_ledger.py prints them, and then
 * adds days of work. */
#include "client/common/json/json_lines.h"
#include "ops/bench/generator/daily_work.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DAYS_MAX 36500

struct generator {
    const char *directory;
    struct generated_ledger *ledger; /* The first command creates it. */
    struct generated_staff *staff;
    uint64_t last_command;
    uint32_t territory; /* The territory whose register `clerk` is importing. */
    uint32_t clerk;
};

static uint32_t author_of(struct generator *generator, const struct kz_entry *entry)
{
    if (entry->type == KZ_WISH) return STAFF_PORTAL;
    if (entry->type == KZ_VACANCY) return staff_head(entry->places.kindergarten);
    if (entry->type != KZ_APPLICATION) return STAFF_ADMINISTRATOR;
    if (generator->territory != entry->application.territory) {
        generator->territory = entry->application.territory;
        generator->clerk = staff_clerk(generator->staff, generator->territory);
    }
    return generator->clerk;
}

/* The input cannot know the entries' indexes, so a wish is about the application before it. */
static enum kz_status take_line(struct generator *generator, const char *text,
                                struct kz_error *error)
{
    static struct kz_line line;
    struct kz_entry *entry = &line.entry;
    enum kz_status status = kz_line_parse(text, strlen(text), KZ_LINE_LEDGER, &line, error);
    if (status != KZ_OK) return status;
    if (generator->ledger == NULL) {
        generator->ledger = leader_create(generator->directory, entry->time);
        generator->staff = staff_create(generator->ledger);
    }
    leader_advance(generator->ledger, entry->time);
    if (entry->type == KZ_WISH) entry->wish.application = generator->last_command;
    generator->last_command = staff_write(generator->staff, author_of(generator, entry), entry);
    if (generator->last_command > 0) return KZ_OK;
    return kz_error_set(error, KZ_USAGE, "the rules refuse this command");
}

static int fail_usage(void)
{
    (void)fputs("usage: ops/bench/country_ledger.py [OPTIONS] | kz_generate DIRECTORY DAYS\n",
                stderr);
    return 2;
}

int main(int argc, char **argv)
{
    static char text[KZ_LINE_INPUT_SIZE_MAX];
    struct kz_error error;
    char *end = NULL;

    if (argc != 3) return fail_usage();
    unsigned long days = strtoul(argv[2], &end, 10);
    if (*end != '\0' || days > DAYS_MAX) return fail_usage();
    struct generator generator = {.directory = argv[1]};
    while (fgets(text, sizeof text, stdin) != NULL) {
        if (take_line(&generator, text, &error) == KZ_OK) continue;
        (void)fprintf(stderr, "kz_generate: %s: %s", error.text, text);
        return 1;
    }
    if (generator.ledger == NULL) return fail_usage();
    daily_work_run(generator.ledger, generator.staff, (uint32_t)days);
    staff_destroy(generator.staff);
    leader_finish(generator.ledger);
    return 0;
}
