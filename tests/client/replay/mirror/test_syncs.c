/* SPDX-License-Identifier: Apache-2.0 */
/* The evidence of a divergence is durable, because the node that sent it may soon be gone. */
#include "tests/log/durable_operation.h"

#include "client/replay/mirror/divergence_report.h"

static bool save_report(void)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    const struct kz_divergence_report report = {
        .index = 3,
        .text = "the entries differ",
        .node = "127.0.0.1:7001",
        .sent = {.term = 1, .record = record, .size = (uint32_t)make_record(3, record)}};

    return kz_divergence_report_save(".", &report, NULL) == KZ_OK;
}

static void a_divergence_report_is_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.run = save_report, .durable = {"difference-3.txt"});
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_divergence_report_is_durable)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
