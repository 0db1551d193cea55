/* SPDX-License-Identifier: Apache-2.0 */
#include "node/shell/admin/metrics_and_health.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static void readiness_is_one_answer(void **state)
{
    (void)state;
    for (int ready = 0; ready < 2; ready++) {
        const struct kz_node_metrics figures = {
            .health = {.ready = ready == 1, .text = "no writes: node 3's disk is full"}};
        char *text;
        size_t size;
        FILE *out = open_memstream(&text, &size);
        assert_int_equal(kz_metrics_write_page(&figures, "/readyz", out), ready ? 200 : 503);
        assert_int_equal(kz_metrics_write_page(&figures, "/metrics", out), 200);
        fclose(out);
        assert_int_equal(strncmp(text, "no writes: node 3's disk is full\n", 33), 0);
        assert_non_null(strstr(text, ready ? "\nkezek_ready 1\n" : "\nkezek_ready 0\n"));
        free(text);
    }
}

static void each_round_trip_has_its_line(void **state)
{
    const struct kz_node_metrics figures = {
        .core = {.trips = {{2, 17}, {7, 1300}}, .trip_count = 2}};
    char *text;
    size_t size;
    (void)state;
    FILE *out = open_memstream(&text, &size);
    assert_int_equal(kz_metrics_write_page(&figures, "/metrics", out), 200);
    fclose(out);
    assert_non_null(strstr(text, "\nkezek_round_trip_seconds{node=\"2\"} 0.017\n"
                                 "kezek_round_trip_seconds{node=\"7\"} 1.300\n"));
    free(text);
}

static void a_duration_falls_into_the_first_column_that_holds_it(void **state)
{
    static const struct {
        uint64_t ns;
        unsigned column;
    } table[] = {
        {0, 0},       {50000, 0},   {50001, 1},        {100000, 1},
        {1000000, 4}, {1000001, 5}, {10000000000, 16}, {10000000001, 17},
    };
    (void)state;

    for (size_t i = 0; i < sizeof table / sizeof table[0]; i++) {
        struct kz_histogram histogram = {0};
        kz_histogram_add(&histogram, table[i].ns);
        for (unsigned column = 0; column <= KZ_HISTOGRAM_COUNT; column++)
            assert_int_equal(histogram.counts[column], column == table[i].column);
        assert_int_equal(histogram.sum_ns, table[i].ns);
    }
}

static void a_histograms_columns_add_up(void **state)
{
    struct kz_node_metrics figures = {0};
    char *text;
    size_t size;
    (void)state;

    kz_histogram_add(&figures.disk.append, 40000);
    kz_histogram_add(&figures.disk.append, 120000);
    kz_histogram_add(&figures.disk.append, 20000000000);
    FILE *out = open_memstream(&text, &size);
    assert_int_equal(kz_metrics_write_page(&figures, "/metrics", out), 200);
    fclose(out);
    assert_non_null(strstr(text, "kezek_append_seconds_bucket{le=\"5e-05\"} 1\n"
                                 "kezek_append_seconds_bucket{le=\"0.0001\"} 1\n"
                                 "kezek_append_seconds_bucket{le=\"0.0002\"} 2\n"));
    assert_non_null(strstr(text, "kezek_append_seconds_bucket{le=\"10\"} 2\n"
                                 "kezek_append_seconds_bucket{le=\"+Inf\"} 3\n"
                                 "kezek_append_seconds_sum 20.000160000\n"
                                 "kezek_append_seconds_count 3\n"));
    free(text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(readiness_is_one_answer),
        cmocka_unit_test(each_round_trip_has_its_line),
        cmocka_unit_test(a_duration_falls_into_the_first_column_that_holds_it),
        cmocka_unit_test(a_histograms_columns_add_up),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
