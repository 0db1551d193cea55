/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the classifier of territories. Every territory of an accepted file must have valid details
 * that a second import does not change, and a problem must be fit for a terminal. */
#include "client/cli/territories/classifier.h"
#include "client/cli/territories/kato_details.h"
#include "client/common/json/details_content.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/utf8.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Imports ROW over the details PREVIOUS, as if a new edition had renamed that territory. */
static void check_row(const struct kz_kato_row *row, const json_t *previous)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    char content[KZ_DETAILS_SIZE_MAX + 1];
    json_t *first = kz_kato_details_merge(previous, row->details);
    json_t *second = kz_kato_details_merge(first, row->details);

    KZ_ASSERT(kz_details_check(first, KZ_DETAILS_OF_TERRITORY, problem));
    KZ_ASSERT(kz_kato_details_encode(first, content));
    KZ_ASSERT(kz_kato_details_code(first) == row->code);
    KZ_ASSERT(json_equal(first, second));
    json_decref(first);
    json_decref(second);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char problem[KZ_CLASSIFIER_PROBLEM_SIZE] = "";
    struct kz_classifier classifier = {.count = 0};
    char *text = calloc(size + 1, 1);

    KZ_ASSERT(text != NULL);
    memcpy(text, data, size);
    bool is_valid = kz_classifier_decode(text, size, &classifier, problem);
    KZ_ASSERT(is_valid == (problem[0] == '\0'));
    KZ_ASSERT(kz_utf8_is_printable(problem, strlen(problem)));
    for (size_t i = 0; i < classifier.count; i++) {
        if (classifier.rows[i].kind == KZ_KATO_TERRITORY)
            check_row(&classifier.rows[i], i == 0 ? NULL : classifier.rows[i - 1].details);
    }
    kz_classifier_finish(&classifier);
    free(text);
    return 0;
}
