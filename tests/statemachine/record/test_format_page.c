/* SPDX-License-Identifier: Apache-2.0 */
/* docs/reference/ledger-format.md and the schema say the same: the page's tables of types and words
 * are what this program prints with --print, to be pasted between the page's markers. */
#include "tests/statemachine/base/page.h"

#include "statemachine/record/schema.h"

/* NUMBER as wide as WIDTH, "…" for 0. */
static void print_number(FILE *page, int width, unsigned number)
{
    if (number > 0)
        (void)fprintf(page, "%*u ", width, number);
    else
        (void)fprintf(page, "%*s… ", width - 1, "");
}

/* OFFSET 0: behind what has no fixed size. */
static void print_field(FILE *page, const struct kz_field *field, unsigned offset)
{
    print_number(page, 6, offset);
    print_number(page, 4, kz_field_size(field));
    (void)fprintf(page, "%-18s %s", field->name, kz_field_types[field->type].name);
    if (field->since > 0) (void)fprintf(page, ", since version %u", field->since);
    if (field->type == KZ_FIELD_TYPE_ENUM) {
        (void)fputs(": ", page);
        page_words(page, field->names);
    }
    (void)fputs("\n", page);
}

static void print_type(FILE *page, enum kz_entry_type type)
{
    const struct kz_schema *schema = kz_schema_of(type);
    unsigned offset = KZ_RECORD_HEADER_SIZE;

    (void)fprintf(page, "\n%u `%s`", type, kz_enum_name(&kz_entry_type_names, type));
    if (schema->version > 1) (void)fprintf(page, ", since version %u", schema->version);
    if (schema->count == 0) {
        (void)fputs(": no fields\n", page);
        return;
    }
    (void)fputs("\n\n```\nOFFSET SIZE FIELD\n", page);
    for (unsigned i = 0; i < schema->count; i++) {
        const struct kz_field *field = &schema->fields[i];
        if (kz_field_size(field) == 0) continue;
        print_field(page, field, offset);
        offset += kz_field_size(field);
    }
    for (unsigned i = 0; i < schema->count; i++) {
        if (kz_field_size(&schema->fields[i]) > 0) continue;
        print_field(page, &schema->fields[i], offset);
        offset = 0;
    }
    (void)fputs("```\n", page);
}

static void print_tables(FILE *page)
{
    for (int type = KZ_TERRITORY; type < KZ_ENTRY_TYPE_END; type++)
        print_type(page, (enum kz_entry_type)type);
    (void)fputs("\nThe role of a member: ", page);
    page_words(page, &kz_member_role_names);
    (void)fputs(".\n\nThe result of an entry, which is stored beside it: ", page);
    page_words(page, &kz_result_names);
    (void)fprintf(page, "; %u while it is not applied.\n\n", KZ_RESULT_NONE);
}

static void the_page_has_the_schemas_tables(void **state)
{
    (void)state;
    page_expect(KZ_FORMAT_PAGE, print_tables);
}

int main(int count, char **arguments)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_page_has_the_schemas_tables),
    };
    if (count == 2 && strcmp(arguments[1], "--print") == 0) {
        print_tables(stdout);
        return 0;
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
