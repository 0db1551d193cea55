/* SPDX-License-Identifier: Apache-2.0 */
/* The benchmark `morning`, which measures how long the state machine takes to assign a city's
 * places by wishes. Every family wishes for five kindergartens, and all places are assigned at
 * 07:00. Two times are reported: finding the calls, which only the leader does, and applying them,
 * which every node does. */
#include "ops/bench/bench.h"
#include "ops/bench/city.h"
#include "ops/bench/report.h"

int bench_morning(const struct bench_options *options)
{
    struct city *city = city_create(options);
    struct city_costs morning = city_assign_places(city);
    city_destroy(city);

    json_t *report = report_create("morning");
    report_count(report, "calls", morning.calls);
    report_number(report, "finding_seconds", (double)morning.finding_ns / 1e9);
    report_number(report, "applying_seconds", (double)morning.applying_ns / 1e9);
    return report_print(report);
}
