/* SPDX-License-Identifier: Apache-2.0 */
/* kezek-sim: runs seeds until one breaks something, and makes that one small. */
#include "client/common/process/option_parser.h"
#include "tests/simulation/shrink.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#define SHRINK_RUNS_MAX 600

struct options {
    uint64_t seeds;
    uint64_t from;
    bool one;           /* --seed: that one alone */
    const char *replay; /* a file of faults */
    const char *trace;  /* where to write what happens */
    const char *out;    /* where to write the shrunk faults */
    enum kz_attack_mode mode;
    bool keep;   /* a broken list of faults as it is */
    bool hashes; /* a line for each seed */
    bool help;
};

/* ---- Telling ---- */

static double seconds(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static void tell(const struct kz_plan *plan, const struct kz_verdict *verdict)
{
    printf("seed %" PRIu64 " %s trace %016" PRIx64 " ms %" PRIu64 " entries %" PRIu64
           " answers %" PRIu64 " faults %u recovered_ms %" PRIu64 "\n",
           plan->seed, verdict->passed ? "ok" : "broken", verdict->trace, verdict->at_ms,
           verdict->entries, verdict->answers, plan->count, verdict->recover_ms);
}

static void write_shrunk(const struct options *options, const struct kz_plan *plan,
                         const struct kz_verdict *verdict)
{
    char name[64];
    (void)snprintf(name, sizeof name, "sim-%" PRIu64 ".faults", plan->seed);
    const char *path = options->out != NULL ? options->out : name;
    FILE *file = fopen(path, "w");
    if (file == NULL) {
        (void)fprintf(stderr, "kezek-sim: %s can not be written\n", path);
        return;
    }
    (void)fprintf(file, "# %s\n", verdict->broken);
    kz_plan_write(plan, file);
    (void)fclose(file);
    printf("shrunk to %u faults: kezek-sim --replay %s\n", plan->count, path);
}

static int break_down(const struct options *options, struct kz_plan *plan,
                      struct kz_verdict *verdict)
{
    printf("seed %" PRIu64 " (%s) broken at %" PRIu64 " ms: %s\n", plan->seed,
           kz_mode_name(plan->mode), verdict->at_ms, verdict->broken);
    (void)fflush(stdout);
    if (options->replay != NULL || options->keep) return 1;
    unsigned runs = kz_shrink(plan, SHRINK_RUNS_MAX, verdict);
    printf("after %u runs with fewer faults: %s\n", runs, verdict->broken);
    write_shrunk(options, plan, verdict);
    return 1;
}

/* ---- Running ---- */

static int run_seeds(const struct options *options)
{
    double begun = seconds();
    uint64_t virtual_ms = 0;
    uint64_t entries = 0;
    uint64_t slowest_ms = 0;
    uint64_t reached[KZ_REACH_END] = {0};
    for (uint64_t i = 0; i < options->seeds; i++) {
        struct kz_plan plan;
        struct kz_verdict verdict;
        kz_plan_make(&plan, options->from + i, options->mode);
        kz_attack_apart(&plan, &verdict);
        virtual_ms += verdict.at_ms;
        entries += verdict.entries;
        for (int event = 0; event < KZ_REACH_END; event++)
            reached[event] += verdict.reached[event];
        if (verdict.recover_ms > slowest_ms) slowest_ms = verdict.recover_ms;
        if (options->hashes) tell(&plan, &verdict);
        int code = verdict.passed ? 0 : break_down(options, &plan, &verdict);
        kz_plan_finish(&plan);
        if (code != 0) return code;
    }
    double took = seconds() - begun;
    printf("%" PRIu64 " seeds from %" PRIu64 " (%s): nothing broke. %" PRIu64
           " s of virtual time, %" PRIu64 " entries, %.1f seeds/s, slowest recovery %" PRIu64
           " ms\n",
           options->seeds, options->from, kz_mode_name(options->mode), virtual_ms / 1000, entries,
           (double)options->seeds / (took > 0 ? took : 1), slowest_ms);
    kz_reach_print(reached);
    return 0;
}

static int run_plan(const struct options *options, struct kz_plan *plan)
{
    struct kz_verdict verdict;
    plan->trace = options->trace;
    kz_attack_apart(plan, &verdict);
    plan->trace = NULL;
    tell(plan, &verdict);
    int code = verdict.passed ? 0 : break_down(options, plan, &verdict);
    kz_plan_finish(plan);
    return code;
}

static int replay(const struct options *options)
{
    struct kz_plan plan;
    unsigned line;
    FILE *file = fopen(options->replay, "r");
    if (file == NULL) {
        (void)fprintf(stderr, "kezek-sim: %s can not be read\n", options->replay);
        return 2;
    }
    bool good = kz_plan_read(&plan, file, &line);
    (void)fclose(file);
    if (good) return run_plan(options, &plan);
    (void)fprintf(stderr, "kezek-sim: %s:%u: no line of a list of faults\n", options->replay, line);
    kz_plan_finish(&plan);
    return 2;
}

/* ---- Options ---- */

static enum kz_status read_seed(const struct kz_option *option, const char *text,
                                struct kz_error *error)
{
    struct options *options = option->out;
    struct kz_option number = *option;
    number.out = &options->from;
    options->one = true;
    return kz_option_number(&number, text, error);
}

static enum kz_status read_mode(const struct kz_option *option, const char *text,
                                struct kz_error *error)
{
    enum kz_attack_mode *mode = option->out;
    *mode = kz_mode_named(text);
    if (*mode != KZ_MODE_END) return KZ_OK;
    return kz_option_reject(option, text, "one of the modes that --help lists", error);
}

static void init_parser(struct kz_option_parser *parser, struct options *out)
{
    const struct kz_option table[] = {
        {"--seeds", kz_option_number, &out->seeds, .min = 1, .max = UINT64_MAX, .value_name = "N",
         .help = "Number of consecutive seeds to run. The run stops at the first that fails"},
        {"--from", kz_option_number, &out->from, .max = UINT64_MAX, .default_value = "1",
         .value_name = "S", .help = "Seed with which --seeds begins"},
        {"--seed", read_seed, out, .max = UINT64_MAX, .value_name = "S",
         .help = "Run only this seed"},
        {"--replay", kz_option_text, &out->replay, .value_name = "FILE",
         .help = "Run the list of faults in this file, such as one that a failed seed wrote"},
        {"--trace", kz_option_text, &out->trace, .value_name = "FILE",
         .help = "With --seed or --replay, write each event to this file, or to standard output if "
                 "it is -"},
        {"--mode", read_mode, &out->mode, .default_value = "ordinary", .value_name = "MODE",
         .help = "Kind of simulation: `ordinary`, `hostile` (connections also reorder their data), "
                 "`beyond` (an entry is corrupted on every node), `members` (the membership "
                 "changes), `far` (the nodes are in distant cities), `transfers` (enrolled "
                 "children move), `renewals` (referrals lapse and are renewed) or `lasting` (a few "
                 "faults persist)"},
        {"--out", kz_option_text, &out->out, .value_name = "FILE",
         .help = "File to which a failed seed's minimized list of faults is written (default: "
                 "sim-SEED.faults)"},
        {"--no-shrink", kz_option_switch, &out->keep,
         .help = "Do not minimize a failed seed's list of faults"},
        {"--hashes", kz_option_switch, &out->hashes,
         .help = "Print a line for each seed, with its outcome and the hash of its trace"},
        {"--help", kz_option_switch, &out->help, .help = "Print this help and exit"},
    };
    *out = (struct options){0};
    kz_option_parser_init(parser, "kezek-sim --help", table, sizeof table / sizeof table[0], 0);
}

static void print_help(const struct kz_option_parser *parser, FILE *out)
{
    (void)fputs("kezek-sim: simulate a cluster on a virtual clock, network and disk\n\n"
                "usage: kezek-sim --seeds N [--from S] [OPTIONS]\n"
                "       kezek-sim --seed S [--trace FILE] [OPTIONS]\n"
                "       kezek-sim --replay FILE [--trace FILE]\n\noptions:\n",
                out);
    kz_option_parser_print_help(parser, out);
    (void)fputs("\nexit codes: 0 success, 1 a seed failed, 2 wrong usage\n", out);
}

/* A trace that can not be written is told before anything runs: it breaks no promise. */
static bool can_write(const char *path)
{
    if (path == NULL || strcmp(path, "-") == 0) return true;
    FILE *file = fopen(path, "w");
    if (file != NULL) {
        (void)fclose(file);
        return true;
    }
    (void)fprintf(stderr, "kezek-sim: %s can not be written: %s\n", path, strerror(errno));
    return false;
}

int main(int argc, char **argv)
{
    struct options options;
    struct kz_option_parser parser;
    struct kz_error error;

    init_parser(&parser, &options);
    if (kz_option_parser_read_arguments(&parser, argc - 1, argv + 1, &error) != KZ_OK) {
        (void)fprintf(stderr, "kezek-sim: %s\n", error.text);
        return 2;
    }
    if (options.help) {
        print_help(&parser, stdout);
        return fflush(stdout) == 0 ? 0 : 1;
    }
    if (!options.one && options.replay == NULL && options.seeds == 0) {
        print_help(&parser, stderr);
        return 2;
    }
    if (!can_write(options.trace)) return 2;
    if (options.replay != NULL) return replay(&options);
    if (!options.one) return run_seeds(&options);
    struct kz_plan plan;
    kz_plan_make(&plan, options.from, options.mode);
    return run_plan(&options, &plan);
}
