/* SPDX-License-Identifier: Apache-2.0 */
/* The what-if process. It sets its resource limits, parses the policy, runs the simulation and
 * prints the results as JSON. */
#include "client/services/gateway/whatif/process.h"

#include "client/common/json/json_lines.h"
#include "client/services/gateway/whatif/simulation.h"
#include "statemachine/record/date.h"

#include <jansson.h>
#include <stdio.h>
#include <sys/resource.h>

#define SECONDS_MAX 60
#define NICENESS    19
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define MEMORY_MAX RLIM_INFINITY /* The sanitizers reserve terabytes of address space. */
#else
#define MEMORY_MAX ((rlim_t)2 << 30)
#endif

static void set_limits(void)
{
    const struct rlimit time = {SECONDS_MAX, SECONDS_MAX};
    const struct rlimit memory = {MEMORY_MAX, MEMORY_MAX};

    (void)setpriority(PRIO_PROCESS, 0, NICENESS);
    (void)setrlimit(RLIMIT_CPU, &time);
    (void)setrlimit(RLIMIT_DATA, &memory);
}

static json_t *days(int32_t days)
{
    return days < 0 ? json_null() : json_integer(days);
}

static json_t *results_to_json(const struct kz_whatif_results *results)
{
    return json_pack("{sI sI sI so so sI}", "by_turn", (json_int_t)results->by_turn, "by_speed",
                     (json_int_t)results->by_speed, "returned", (json_int_t)results->returned,
                     "half_days", days(results->median_vacant_days), "most_days",
                     days(results->p90_vacant_days), "left", (json_int_t)results->left);
}

static int print(const struct kz_whatif *whatif)
{
    char from[KZ_DATE_TEXT_SIZE];
    char to[KZ_DATE_TEXT_SIZE];

    kz_date_format(whatif->first_day, from);
    kz_date_format(whatif->last_day, to);
    json_t *json = json_pack("{ss ss so so}", "from", from, "to", to, "was",
                             results_to_json(&whatif->was), "with", results_to_json(&whatif->with));
    int failed = json_dumpf(json, stdout, JSON_COMPACT);
    json_decref(json);
    return failed == 0 && fflush(stdout) == 0 ? 0 : 1;
}

int kz_whatif_process_run(const char *data)
{
    static char text[KZ_LINE_SIZE_MAX];
    static struct kz_line line;
    struct kz_log *log = NULL;
    struct kz_whatif whatif;
    struct kz_error error = {.text = "the input is not a policy"};

    set_limits();
    size_t size = fread(text, 1, sizeof text, stdin);
    enum kz_status status = kz_line_parse(text, size, KZ_LINE_COMMAND, &line, &error);
    if (ferror(stdin) != 0) status = kz_error_set(&error, KZ_IO, "cannot read standard input");
    if (status == KZ_OK && line.entry.type != KZ_POLICY) status = KZ_MALFORMED;
    if (status == KZ_OK) status = kz_log_open(data, KZ_LOG_READ_ONLY, 0, &log, &error);
    /* Report a missing ledger as KZ_IO. The code below reserves KZ_NOT_FOUND for a territory whose
     * history is too short to simulate. */
    if (status == KZ_NOT_FOUND) status = KZ_IO;
    if (status == KZ_OK) {
        status = kz_whatif_run(data, log, &line.entry.policy, &whatif, &error);
        kz_log_close(log);
    }
    if (status == KZ_OK) return print(&whatif);
    (void)fprintf(stderr, "kezek-gateway trial: %s\n", error.text);
    if (status == KZ_NOT_FOUND) return KZ_WHATIF_SHORT;
    return status == KZ_USAGE ? KZ_WHATIF_REFUSED : 1;
}
