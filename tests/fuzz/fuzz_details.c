/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the content of `details` entries. Whatever the ledger holds, the served details must pass
 * the strict check and have no markup, and a problem must be fit for a JSON response. */
#include "client/common/json/details_content.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/utf8.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_served(const json_t *content, enum kz_details_subject subject)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    json_t *served = kz_details_localize(content, subject, "ru", false);
    char *text = json_dumps(served, JSON_COMPACT);

    KZ_ASSERT(kz_details_check(served, subject, problem));
    KZ_ASSERT(text != NULL && strpbrk(text, "<>") == NULL);
    free(text);
    json_decref(served);
    json_decref(kz_details_localize(content, subject, "ru", true));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE] = "";

    if (size > KZ_LONG_TEXT_SIZE_MAX) return 0;
    json_t *content =
        kz_details_parse((struct kz_text){(const char *)data, (uint16_t)size}, problem);
    KZ_ASSERT((content == NULL) == (problem[0] != '\0'));
    for (uint32_t kindergarten = 0; kindergarten <= 1; kindergarten++) {
        enum kz_details_subject subject = kz_details_subject_of(kindergarten);
        if (content != NULL) (void)kz_details_check(content, subject, problem);
        KZ_ASSERT(kz_utf8_is_printable(problem, strlen(problem)));
        check_served(content, subject);
    }
    const struct kz_details_section section = kz_details_section_of(content);
    KZ_ASSERT((section.parent == 0) == (strlen(section.language) == 0));
    json_decref(content);
    return 0;
}
