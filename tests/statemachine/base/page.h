/* SPDX-License-Identifier: Apache-2.0 */
/* Documents whose tables a program prints, to be pasted between two markers. */
#ifndef KZ_TEST_PAGE_H
#define KZ_TEST_PAGE_H

#include "tests/statemachine/base/testing.h"

#include "statemachine/record/enums.h"

#include <stdlib.h>

#define PAGE_BEGIN "<!-- tables of the schema: begin -->\n"
#define PAGE_END   "<!-- tables of the schema: end -->\n"

static inline void page_words(FILE *page, const struct kz_enum_names *words)
{
    const char *separator = "";
    for (unsigned number = 0; number < words->count; number++) {
        if (!kz_enum_name_exists(words, number)) continue;
        (void)fprintf(page, "%s%u %s", separator, number, kz_enum_name(words, number));
        separator = ", ";
    }
}

/* Asserts that the document PATH has between its markers what PRINT prints. */
static inline void page_expect(const char *path, void (*print)(FILE *page))
{
    static char page[1 << 18];
    char *printed = NULL;
    size_t size = 0;
    FILE *tables = open_memstream(&printed, &size);
    print(tables);
    assert_int_equal(fclose(tables), 0);

    FILE *file = fopen(path, "r");
    assert_non_null(file);
    page[fread(page, 1, sizeof page - 1, file)] = '\0';
    assert_int_equal(fclose(file), 0);
    char *begin = strstr(page, PAGE_BEGIN);
    assert_non_null(begin);
    begin += strlen(PAGE_BEGIN);
    char *end = strstr(begin, PAGE_END);
    assert_non_null(end);
    *end = '\0';
    assert_string_equal(begin, printed);
    free(printed);
}

#endif
