/* SPDX-License-Identifier: Apache-2.0 */
/* Estimates the cluster's time by sampling a node's clock periodically and extrapolating from the
 * last sample. */
#include "client/services/shared/cluster_clock.h"

#include "statemachine/base/allocator.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

/* The poll interval at startup, until the speed of the cluster's clock has been measured. */
#define FIRST_MS 200
#define LATER_MS 1000
#define STEP_MS  900000

struct kz_cluster_clock {
    uv_timer_t timer;
    struct kezek_client *client;
    /* The monotonic time at which the last query was sent, or 0 if none was sent. */
    uint64_t query_ns;
    /* The monotonic time of the last sample, or 0 if there is none. It is taken as the midpoint
     * between the query and its response. */
    uint64_t sample_ns;
    int64_t sample_ms;
    /* The clock's speed as a multiple of real time, or 0 if it is not known yet. */
    double rate;
    double last_rates[2]; /* The two previous measurements of the rate, newest first. */
    bool is_confirmed;    /* True once a sample came from a node that knew a quorum's clocks. */
};

static void on_timer(uv_timer_t *timer);

/* Records that a node's clock showed SAMPLE_MS at the local monotonic time SAMPLE_NS. Also updates
 * the estimated speed of the node's clock, which can run faster than real time in a demo. The
 * estimate is the lowest of the last three measured speeds, so that a single jump of the clock is
 * not mistaken for a high speed. */
static void add_sample(struct kz_cluster_clock *clock, uint64_t sample_ns, int64_t sample_ms)
{
    double passed_ms = (double)(sample_ns - clock->sample_ns) / 1e6;

    if (clock->sample_ns != 0) {
        double rate = fmax(1, floor((double)(sample_ms - clock->sample_ms) / passed_ms));
        if (clock->last_rates[1] > 0)
            clock->rate = fmin(rate, fmin(clock->last_rates[0], clock->last_rates[1]));
        clock->last_rates[1] = clock->last_rates[0];
        clock->last_rates[0] = rate;
    }
    clock->sample_ns = sample_ns;
    clock->sample_ms = sample_ms;
}

static void on_answer(void *data, const struct kezek_answer *answer)
{
    struct kz_cluster_clock *clock = data;
    uint64_t now_ns = uv_hrtime();
    uint64_t sample_ns = now_ns - (now_ns - clock->query_ns) / 2;
    int64_t sample_ms = 0;
    int majority = 0; /* The voters whose clocks the node knows, minus the other voters. */

    for (uint32_t i = 0; answer->code == KEZEK_OK && i < answer->members->count; i++) {
        const struct kezek_member *member = &answer->members->members[i];
        if (member->id == answer->members->node) sample_ms = member->clock_ms;
        if (strcmp(member->role, "voter") == 0) majority += member->clock_ms != 0 ? 1 : -1;
    }
    /* A node that was down during a step of the clocks learns only from its peers to hold it back.
     */
    bool is_doubtful = clock->is_confirmed && majority <= 0 &&
                       sample_ms > kz_cluster_clock_now(clock, 0) + STEP_MS;
    if (sample_ms != 0 && !is_doubtful) {
        add_sample(clock, sample_ns, sample_ms);
        clock->is_confirmed |= majority > 0;
    }
    (void)uv_timer_start(&clock->timer, on_timer, clock->rate > 0 ? LATER_MS : FIRST_MS, 0);
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_cluster_clock *clock = timer->data;
    const struct kezek_question query = {sizeof query, .what = KEZEK_ASK_MEMBERS,
                                         .freshness = KEZEK_LOCAL};

    clock->query_ns = uv_hrtime();
    if (kezek_client_ask(clock->client, &query, on_answer, clock, NULL) != KEZEK_OK)
        (void)uv_timer_start(timer, on_timer, FIRST_MS, 0);
}

struct kz_cluster_clock *kz_cluster_clock_open(uv_loop_t *loop, struct kezek_client *client)
{
    struct kz_cluster_clock *clock = kz_allocator_system.allocate(NULL, sizeof *clock);

    (void)uv_timer_init(loop, &clock->timer);
    clock->timer.data = clock;
    clock->client = client;
    (void)uv_timer_start(&clock->timer, on_timer, 0, 0);
    return clock;
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void kz_cluster_clock_close(struct kz_cluster_clock *clock)
{
    kezek_client_cancel(clock->client, clock);
    uv_close((uv_handle_t *)&clock->timer, on_closed);
}

static int64_t extrapolate(const struct kz_cluster_clock *clock, int64_t ledger_time, double rate)
{
    if (clock->sample_ns == 0) return ledger_time;
    double passed_ms = (double)(uv_hrtime() - clock->sample_ns) / 1e6;
    int64_t now = clock->sample_ms + (int64_t)(passed_ms * rate);
    return now > ledger_time ? now : ledger_time;
}

int64_t kz_cluster_clock_now(const struct kz_cluster_clock *clock, int64_t ledger_time)
{
    return extrapolate(clock, ledger_time, kz_cluster_clock_rate(clock));
}

int64_t kz_cluster_clock_reached(const struct kz_cluster_clock *clock, int64_t ledger_time)
{
    return clock->is_confirmed ? extrapolate(clock, ledger_time, 1) : ledger_time;
}

double kz_cluster_clock_rate(const struct kz_cluster_clock *clock)
{
    return clock->rate > 0 ? clock->rate : 1;
}

bool kz_cluster_clock_is_known(const struct kz_cluster_clock *clock)
{
    return clock->sample_ns != 0;
}
