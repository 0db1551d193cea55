/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/simulation/faults.h"

#include "statemachine/base/infallible_allocation.h"

#include <inttypes.h>
#include <string.h>

#define LINE_MAX_SIZE 1024 /* of a comment, which says what broke */

/* What the second number of a fault is. */
enum measure { NOTHING, SHORT_MS, LONG_MS, STALL_MS, ANY, MINUTES, COUNT, PPM, WAYS_MS };
/* What the first one is. */
enum subject { NODE, ODD_NODE, WORN_NODE, PAIR, NOBODY };

static const struct {
    const char *name;
    enum subject subject;
    enum measure measure;
    unsigned often_ms; /* about how often it happens when it is on */
} kinds[KZ_FAULT_KIND_END] = {
    [KZ_FAULT_CRASH] = {"crash", NODE, SHORT_MS, 1500},
    [KZ_FAULT_CRASH_VOTE] = {"crash-vote", NODE, SHORT_MS, 1000},
    [KZ_FAULT_STOP] = {"stop", NODE, SHORT_MS, 3000},
    [KZ_FAULT_ROLLING] = {"rolling", NOBODY, SHORT_MS, 8000},
    [KZ_FAULT_POWER_CUT] = {"power-cut", NODE, SHORT_MS, 3000},
    [KZ_FAULT_BLACKOUT] = {"blackout", NODE, LONG_MS, 8000},
    [KZ_FAULT_PAUSE] = {"pause", NODE, LONG_MS, 2000},
    [KZ_FAULT_CUT] = {"cut", PAIR, LONG_MS, 1500},
    [KZ_FAULT_HOLD] = {"hold", PAIR, LONG_MS, 1500},
    [KZ_FAULT_ISOLATE] = {"isolate", NODE, LONG_MS, 3000},
    [KZ_FAULT_DEAF] = {"deaf", NODE, LONG_MS, 3000},
    [KZ_FAULT_BREAK] = {"break", NOBODY, COUNT, 500},
    [KZ_FAULT_FLAP] = {"flap", NODE, LONG_MS, 5000},
    [KZ_FAULT_FULL] = {"full", NODE, LONG_MS, 4000},
    [KZ_FAULT_SLOW] = {"slow", NODE, LONG_MS, 3000},
    [KZ_FAULT_EIO] = {"eio", NODE, SHORT_MS, 4000},
    [KZ_FAULT_UNREADABLE] = {"unreadable", NODE, SHORT_MS, 5000},
    [KZ_FAULT_ROT] = {"rot", WORN_NODE, ANY, 1500},
    [KZ_FAULT_LOSE_DISK] = {"lose-disk", ODD_NODE, SHORT_MS, 12000},
    [KZ_FAULT_LOSE_VOTE] = {"lose-vote", ODD_NODE, SHORT_MS, 15000},
    [KZ_FAULT_ROT_END] = {"rot-end", ODD_NODE, SHORT_MS, 4000},
    [KZ_FAULT_OLD_COPY] = {"old-copy", ODD_NODE, LONG_MS, 6000},
    [KZ_FAULT_CLOCK] = {"clock", ODD_NODE, LONG_MS, 3000},
    [KZ_FAULT_YEAR] = {"year", ODD_NODE, LONG_MS, 6000},
    [KZ_FAULT_DRIFT] = {"drift", ODD_NODE, PPM, 6000},
    [KZ_FAULT_NIGHT] = {"night", NOBODY, MINUTES, 2500},
    [KZ_FAULT_RUSH] = {"rush", NOBODY, COUNT, 3000},
    [KZ_FAULT_LIE] = {"lie", ODD_NODE, NOTHING, 3000},
    [KZ_FAULT_PLACE] = {"place", NODE, WAYS_MS, 2000},
    [KZ_FAULT_STALL] = {"stall", NODE, STALL_MS, 12000},
    [KZ_FAULT_STALL_WRITE] = {"stall-write", NODE, STALL_MS, 16000},
    [KZ_FAULT_STALL_VOTE] = {"stall-vote", NODE, STALL_MS, 12000},
    [KZ_FAULT_STALL_READ] = {"stall-read", NODE, STALL_MS, 16000},
    [KZ_FAULT_ONE_WAY] = {"one-way", PAIR, LONG_MS, 8000},
    [KZ_FAULT_MUTE] = {"mute", NODE, LONG_MS, 16000},
    [KZ_FAULT_WALLED] = {"walled", NODE, LONG_MS, 16000},
    [KZ_FAULT_JUMP] = {"jump", NOBODY, LONG_MS, 4000},
    [KZ_FAULT_BOOT] = {"boot", NODE, ANY, 4000},
    [KZ_FAULT_OUTAGE] = {"outage", NOBODY, ANY, 6000},
    [KZ_FAULT_ACCEPT] = {"accept", NOBODY, NOTHING, 1000},
    [KZ_FAULT_UPDATE] = {"update", NOBODY, ANY, 3000},
    [KZ_FAULT_LEAD] = {"lead", NODE, ANY, 5000},
    [KZ_FAULT_SLICES] = {"slices", NOBODY, NOTHING, 3000},
    [KZ_FAULT_WATCH] = {"watch", NODE, ANY, 800},
    [KZ_FAULT_STREAM] = {"stream", NOBODY, COUNT, 800},
    [KZ_FAULT_POOL] = {"pool", NOBODY, LONG_MS, 4000},
    [KZ_FAULT_QUOTA] = {"quota", NOBODY, SHORT_MS, 2000},
    [KZ_FAULT_MOVE] = {"move", NODE, SHORT_MS, 1500},
};

static const char *const mode_names[KZ_MODE_END] = {"ordinary", "hostile",   "beyond",  "members",
                                                    "far",      "transfers", "lasting", "renewals"};

const char *kz_fault_name(enum kz_fault_kind kind)
{
    return kinds[kind].name;
}

const char *kz_mode_name(enum kz_attack_mode mode)
{
    return mode_names[mode];
}

enum kz_attack_mode kz_mode_named(const char *name)
{
    int mode = 0;
    while (mode < KZ_MODE_END && strcmp(mode_names[mode], name) != 0)
        mode++;
    return (enum kz_attack_mode)mode;
}

/* ---- Chance of its own: the world's goes on from elsewhere ---- */

static uint64_t draw(uint64_t *state, uint64_t below)
{
    *state += UINT64_C(0x9e3779b97f4a7c15);
    uint64_t z = *state;
    z = (z ^ z >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ z >> 27) * UINT64_C(0x94d049bb133111eb);
    return (z ^ z >> 31) % below;
}

static void add(struct kz_plan *plan, const struct kz_sim_fault *fault)
{
    plan->faults =
        kz_alloc_reserve(plan->faults, plan->count, &plan->capacity, sizeof(*plan->faults));
    uint32_t at = plan->count++;
    for (; at > 0 && plan->faults[at - 1].at_ms > fault->at_ms; at--)
        plan->faults[at] = plan->faults[at - 1];
    plan->faults[at] = *fault;
}

/* ---- From a seed ---- */

static uint64_t draw_subject(const struct kz_plan *plan, uint64_t *chance, enum subject subject)
{
    uint64_t nodes = plan->options.nodes;
    uint64_t a = 1 + draw(chance, nodes);
    bool leader = draw(chance, 3) == 0;
    switch (subject) {
    case NODE: return leader ? 0 : a;
    case ODD_NODE: /* of members that change three at a time, one */
        if (plan->mode == KZ_MODE_MEMBERS) return nodes;
        return nodes - draw(chance, (nodes - 1) / 2);
    case WORN_NODE: /* any but there */
        if (plan->mode == KZ_MODE_MEMBERS) return nodes;
        return leader ? 0 : a;
    case PAIR: return 10 * a + 1 + (a + draw(chance, nodes - 1)) % nodes;
    case NOBODY: break;
    }
    return 0;
}

static uint64_t draw_measure(uint64_t *chance, enum measure measure)
{
    switch (measure) {
    case SHORT_MS: return draw(chance, 2) == 0 ? 1 + draw(chance, 30) : 5 + draw(chance, 1200);
    case LONG_MS: return 20 + draw(chance, 2500);
    case STALL_MS: return 20 + draw(chance, 4000);
    case ANY: return draw(chance, UINT32_MAX);
    case MINUTES: return 1 + draw(chance, 600);
    case COUNT: return 1 + draw(chance, 12);
    case PPM: return draw(chance, 400);
    case WAYS_MS: {
        uint64_t nearer = 2 * draw(chance, 4); /* within 150, 37, 9 or 2 ms */
        return 1000 * (draw(chance, 150) >> nearer) + (draw(chance, 150) >> nearer);
    }
    case NOTHING: break;
    }
    return 0;
}

/* These faults change all clocks at once, or the trust in them. A demonstration clock ignores both.
 */
static bool concerns_time(enum kz_fault_kind kind)
{
    return kind == KZ_FAULT_NIGHT || (kind >= KZ_FAULT_JUMP && kind <= KZ_FAULT_ACCEPT);
}

static bool may_happen(const struct kz_plan *plan, enum kz_fault_kind kind)
{
    if (kinds[kind].subject == ODD_NODE && plan->options.nodes < 3) return false; /* no minority */
    switch (kind) {
    case KZ_FAULT_LOSE_DISK:
    case KZ_FAULT_LOSE_VOTE:
    case KZ_FAULT_ROT_END:
    case KZ_FAULT_OLD_COPY:
        /* The mode `beyond` needs all nodes, and distant ones may hear of the loss late. */
        return plan->mode != KZ_MODE_BEYOND && plan->mode != KZ_MODE_FAR;
    case KZ_FAULT_PLACE: return plan->mode == KZ_MODE_FAR;
    case KZ_FAULT_LEAD: return plan->mode != KZ_MODE_FAR; /* There, the leader must stay. */
    case KZ_FAULT_UPDATE: return plan->mode == KZ_MODE_MEMBERS;
    default: return !concerns_time(kind) || plan->options.demo_rate == 0;
    }
}

/* Adds faults of one KIND throughout the run, OFTEN_MS apart on average. */
static void draw_series(struct kz_plan *plan, uint64_t *chance, enum kz_fault_kind kind,
                        uint64_t often_ms)
{
    for (uint64_t at = 300;;) {
        at += 1 + draw(chance, 2 * often_ms);
        if (at >= plan->run_ms) return;
        uint64_t subject = draw_subject(plan, chance, kinds[kind].subject);
        add(plan,
            &(struct kz_sim_fault){at, kind, subject, draw_measure(chance, kinds[kind].measure)});
    }
}

/* A swarm: half of all kinds, at rates from rare to thick. The rules of time apply only while
 * there is a leader, so some runs have more of their faults, and fewer of all others. */
static void draw_faults(struct kz_plan *plan, uint64_t *chance)
{
    bool favours_time = plan->options.demo_rate == 0 && draw(chance, 2) == 0;
    for (enum kz_fault_kind kind = 0; kind < KZ_FAULT_STREAM; kind++) {
        bool is_favoured = favours_time && concerns_time(kind);
        bool on = draw(chance, 8) < (is_favoured ? 7 : 4) && may_happen(plan, kind);
        uint64_t often = kinds[kind].often_ms / 4 + draw(chance, (uint64_t)kinds[kind].often_ms);
        if (favours_time && !is_favoured && kinds[kind].subject != ODD_NODE) often *= 6;
        if (plan->mode == KZ_MODE_RENEWALS) often *= 4; /* A lapse needs days without an outage. */
        if (on) draw_series(plan, chance, kind, often);
    }
}

/* Adds streams to half of the runs, with the faults and limits that make them retry. The mode
 * `lasting` omits the faults that pause writes, because it bounds such pauses. */
static void draw_streams(struct kz_plan *plan, uint64_t *chance)
{
    if (draw(chance, 2) == 0) return;

    draw_series(plan, chance, KZ_FAULT_STREAM, plan->run_ms / 8);
    if (draw(chance, 2) == 0) plan->options.pending_max = 6 + (uint32_t)draw(chance, 16);
    for (enum kz_fault_kind kind = KZ_FAULT_POOL; kind <= KZ_FAULT_MOVE; kind++) {
        bool may_pause = kind != KZ_FAULT_POOL;
        if (draw(chance, 4) == 0 || (may_pause && plan->mode == KZ_MODE_LASTING)) continue;
        draw_series(plan, chance, kind, kinds[kind].often_ms);
    }
}

/* Adds a few faults that last until the end of the run. Each begins while the cluster may still be
 * reacting to the previous one. A short absence of the leader causes an election among them. */
static void draw_lasting_faults(struct kz_plan *plan, uint64_t *chance)
{
    static const enum kz_fault_kind lasting[] = {
        KZ_FAULT_STALL,   KZ_FAULT_STALL_WRITE, KZ_FAULT_STALL_VOTE, KZ_FAULT_STALL_READ,
        KZ_FAULT_ONE_WAY, KZ_FAULT_MUTE,        KZ_FAULT_WALLED,     KZ_FAULT_HOLD,
        KZ_FAULT_DEAF,    KZ_FAULT_CUT,         KZ_FAULT_PAUSE,      KZ_FAULT_CRASH,
        KZ_FAULT_FULL,    KZ_FAULT_SLOW,        KZ_FAULT_CLOCK};
    uint64_t at = 4000;
    if (draw(chance, 2) == 0)
        add(plan, &(struct kz_sim_fault){0, KZ_FAULT_WATCH, draw_subject(plan, chance, NODE), 0});
    if (draw(chance, 2) == 0) {
        enum kz_fault_kind kind = draw(chance, 2) == 0 ? KZ_FAULT_ISOLATE : KZ_FAULT_STOP;
        add(plan, &(struct kz_sim_fault){at + draw(chance, 500), kind, 0, 500});
    }
    uint64_t count = 1 + draw(chance, plan->options.nodes - 1);
    if (draw(chance, 6) == 0) { /* Only a leader's slow disk causes a hand-over. */
        add(plan, &(struct kz_sim_fault){at, KZ_FAULT_SLOW, 0, plan->run_ms});
        count--;
    }
    for (; count > 0; count--) {
        enum kz_fault_kind kind = lasting[draw(chance, sizeof lasting / sizeof lasting[0])];
        at += draw(chance, 1000);
        if (!may_happen(plan, kind)) continue;
        uint64_t for_ms = plan->run_ms + draw(chance, 100); /* It also selects a clock's error. */
        add(plan, &(struct kz_sim_fault){at, kind, draw_subject(plan, chance, kinds[kind].subject),
                                         for_ms});
    }
}

/* What follows from seed and mode before any fault. */
static void set_options(struct kz_plan *plan, uint64_t *chance)
{
    static const uint32_t rates[] = {0, 0, 2000, 10000, 30000};
    plan->options = (struct kz_sim_options){
        .seed = plan->seed,
        .nodes = draw(chance, 4) == 0 ? 5 : 3,
        .latency_ms = 1 + (unsigned)draw(chance, draw(chance, 4) == 0 ? 40 : 6),
        .disk_ms = 1 + (unsigned)draw(chance, draw(chance, 4) == 0 ? 60 : 8),
        .demo_rate = rates[draw(chance, 5)],
        .images =
            draw(chance, 2) == 0 && draw(chance, 60) < 60, /* as many draws as ever: stories */
        .scrub_pass_ms = draw(chance, 2) == 0 ? 300 + draw(chance, 3000) : 0,
        .digest_interval = 10 + (uint32_t)(plan->seed % 90),
        .refusals = 1000000,
        .clock_confirm_ms = 3000, /* This is longer than any jump, and lets nights take effect. */
    };
    if (plan->mode == KZ_MODE_MEMBERS) {
        plan->options.founders = 3;
        plan->options.nodes = 6;
    }
    if (plan->mode == KZ_MODE_BEYOND) plan->options.images = false; /* the whole ledger is read */
    if (plan->mode == KZ_MODE_FAR) {
        plan->options.election_ms = 300; /* the default of kezekd */
    }
    if (plan->mode == KZ_MODE_HOSTILE) {
        static const unsigned late[] = {6, 20, 100, 400};
        plan->options.late_one_in = late[draw(chance, 4)];
    }
    plan->run_ms = 4000 + draw(chance, 6000);
    if (plan->mode == KZ_MODE_MEMBERS) plan->run_ms *= 2;
    /* With shorter days, distant nodes never finish a checkpoint before the next daily entry. */
    if (plan->mode == KZ_MODE_FAR && plan->options.demo_rate > 10000)
        plan->options.demo_rate = 10000;
    if (plan->mode == KZ_MODE_LASTING) {
        plan->options.election_ms = 300;
        plan->options.demo_rate = 0;
        plan->run_ms = 28000;
    }
    if (plan->mode == KZ_MODE_TRANSFERS || plan->mode == KZ_MODE_RENEWALS) {
        /* Places need days to open, and referrals and transfers to lapse. */
        plan->options.demo_rate = 30000;
        plan->run_ms = plan->mode == KZ_MODE_RENEWALS ? 24000 : 15000;
    }
}

static uint64_t start_plan(struct kz_plan *plan, uint64_t seed, enum kz_attack_mode mode)
{
    *plan = (struct kz_plan){.seed = seed, .mode = mode};
    uint64_t chance = seed * UINT64_C(0xd1342543de82ef95) + (uint64_t)mode;
    set_options(plan, &chance);
    return chance;
}

/* Files that name no number of nodes rely on the one from set_options(), so this comes later. */
static void draw_even_cluster(struct kz_plan *plan, uint64_t *chance)
{
    if (plan->mode == KZ_MODE_MEMBERS || draw(chance, 4) != 0) return;
    plan->options.nodes = draw(chance, 3) == 0 ? 2 : 4;
}

void kz_plan_make(struct kz_plan *plan, uint64_t seed, enum kz_attack_mode mode)
{
    uint64_t chance = start_plan(plan, seed, mode);
    draw_even_cluster(plan, &chance);
    if (mode == KZ_MODE_LASTING)
        draw_lasting_faults(plan, &chance);
    else
        draw_faults(plan, &chance);
    for (uint64_t id = 1; mode == KZ_MODE_FAR && id <= plan->options.nodes; id++)
        add(plan, &(struct kz_sim_fault){0, KZ_FAULT_PLACE, id, draw_measure(&chance, WAYS_MS)});
    draw_streams(plan, &chance);
}

void kz_plan_finish(struct kz_plan *plan)
{
    free(plan->faults);
    plan->faults = NULL;
}

/* ---- Files ---- */

static bool read_fault(struct kz_plan *plan, const char *line)
{
    char name[32];
    struct kz_sim_fault fault;
    int taken = 0;
    int found = sscanf(line, "%" SCNu64 " %31s %" SCNu64 " %" SCNu64 " %n", &fault.at_ms, name,
                       &fault.a, &fault.b, &taken);
    if (found != 4 || line[taken] != '\0') return false;
    for (int kind = 0; kind < KZ_FAULT_KIND_END; kind++) {
        if (strcmp(kinds[kind].name, name) != 0) continue;
        fault.kind = (enum kz_fault_kind)kind;
        add(plan, &fault);
        return true;
    }
    return false;
}

static bool read_nodes(struct kz_plan *plan, const char *line)
{
    unsigned nodes;
    if (sscanf(line, "nodes %u", &nodes) != 1 || nodes < 2 || nodes > KZ_SIM_NODES_MAX)
        return false;
    plan->options.nodes = nodes;
    return true;
}

static bool read_limit(struct kz_plan *plan, const char *line)
{
    return sscanf(line, "in-flight %" SCNu32, &plan->options.pending_max) == 1;
}

bool kz_plan_read(struct kz_plan *plan, FILE *file, unsigned *out_line)
{
    char line[LINE_MAX_SIZE];
    char mode[32];
    uint64_t seed = 0;
    bool has_seed = false;
    bool has_mode = false;
    *plan = (struct kz_plan){0};
    for (*out_line = 1; fgets(line, sizeof line, file) != NULL; ++*out_line) {
        if (line[0] == '#' || line[0] == '\n') continue;
        if (!has_seed) {
            has_seed = sscanf(line, "seed %" SCNu64, &seed) == 1;
            if (!has_seed) return false;
        } else if (!has_mode) {
            has_mode = sscanf(line, "mode %31s", mode) == 1 && kz_mode_named(mode) != KZ_MODE_END;
            if (!has_mode) return false;
            (void)start_plan(plan, seed, kz_mode_named(mode));
        } else if (!read_nodes(plan, line) && !read_limit(plan, line) && !read_fault(plan, line)) {
            return false;
        }
    }
    return has_mode;
}

void kz_plan_write(const struct kz_plan *plan, FILE *file)
{
    (void)fprintf(file, "seed %" PRIu64 "\nmode %s\nnodes %u\n", plan->seed,
                  kz_mode_name(plan->mode), plan->options.nodes);
    if (plan->options.pending_max != 0)
        (void)fprintf(file, "in-flight %" PRIu32 "\n", plan->options.pending_max);
    for (uint32_t i = 0; i < plan->count; i++) {
        const struct kz_sim_fault *fault = &plan->faults[i];
        (void)fprintf(file, "%" PRIu64 " %s %" PRIu64 " %" PRIu64 "\n", fault->at_ms,
                      kinds[fault->kind].name, fault->a, fault->b);
    }
}
