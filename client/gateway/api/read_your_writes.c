/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/api/read_your_writes.h"

#include "client/gateway/api/cluster_clock.h"
#include "statemachine/base/allocator.h"

#include <stdlib.h>
#include <string.h>

#define WAIT_MS 10000 /* usually it is some milliseconds */
#define ASK_MS  200   /* after so long the cluster is asked where its ledger ends */

struct awaited {
    uv_timer_t timer;
    struct kz_gateway *gateway;
    uint64_t index;
    uint8_t request[KZ_ID_SIZE]; /* of the entry; zero: any will do */
    bool has_asked;              /* the cluster */
    void (*done)(void *data, bool is_there);
    void *data;
};

static void on_closed(uv_handle_t *timer)
{
    free(timer->data);
}

static void end(struct awaited *awaited, bool is_there)
{
    void (*done)(void *data, bool is_there) = awaited->done;
    void *data = awaited->data;

    if (awaited->has_asked) kezek_client_cancel(kezek_uv_client(awaited->gateway->kezek), awaited);
    uv_close((uv_handle_t *)&awaited->timer, on_closed);
    done(data, is_there);
}

/* Returns: whether the copy has the entry, and not another one there. */
static bool is_right(const struct awaited *awaited)
{
    const struct kz_gateway *gateway = awaited->gateway;
    const struct kz_machine *machine = kz_mirror_machine(gateway->follower);
    int64_t now = kz_cluster_clock_now(gateway->clock, kz_machine_time(machine));
    enum kz_result result;
    uint64_t index;

    if (!kz_has_request(awaited->request)) return true;
    return kz_machine_request(machine, awaited->request, now, &index, &result) &&
           index == awaited->index;
}

static void on_applied(void *data)
{
    struct awaited *awaited = data;
    end(awaited, is_right(awaited));
}

static void on_late(uv_timer_t *timer)
{
    struct awaited *awaited = timer->data;
    kz_mirror_cancel(awaited->gateway->follower, awaited);
    end(awaited, false);
}

static struct awaited *begin(struct kz_gateway *gateway, uint64_t index,
                             void (*done)(void *data, bool is_there), void *data)
{
    struct awaited *awaited = kz_allocator_system.allocate(NULL, sizeof *awaited);
    (void)uv_timer_init(gateway->loop, &awaited->timer);
    awaited->timer.data = awaited;
    awaited->gateway = gateway;
    awaited->index = index;
    awaited->done = done;
    awaited->data = data;
    (void)uv_timer_start(&awaited->timer, on_late, WAIT_MS, 0);
    return awaited;
}

void kz_await_entry(struct kz_gateway *gateway, uint64_t index,
                    void (*done)(void *data, bool is_there), void *data)
{
    if (index <= kz_mirror_applied(gateway->follower)) {
        done(data, true);
    } else {
        kz_mirror_wait(gateway->follower, index, on_applied, begin(gateway, index, done, data));
    }
}

void kz_await_written(struct kz_gateway *gateway, const struct kezek_outcome *outcome,
                      void (*done)(void *data, bool is_there), void *data)
{
    struct awaited *awaited = begin(gateway, outcome->index, done, data);
    memcpy(awaited->request, outcome->request, sizeof awaited->request);
    kz_mirror_wait(gateway->follower, outcome->index, on_applied, awaited);
}

/* ---- What a client has seen ---- */

static void on_status(void *data, const struct kezek_answer *answer)
{
    struct awaited *awaited = data;

    if (answer->code != KEZEK_OK || answer->applied >= awaited->index) return;
    kz_mirror_cancel(awaited->gateway->follower, awaited);
    awaited->index = answer->applied;
    kz_mirror_wait(awaited->gateway->follower, awaited->index, on_applied, awaited);
}

/* Another gateway was quicker than this one, or the ledger is another one. */
static void on_time_to_ask(uv_timer_t *timer)
{
    static const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS};
    struct awaited *awaited = timer->data;

    awaited->has_asked = true;
    (void)uv_timer_start(timer, on_late, WAIT_MS - ASK_MS, 0);
    (void)kezek_client_ask(kezek_uv_client(awaited->gateway->kezek), &question, on_status, awaited,
                           NULL);
}

void kz_await_seen(struct kz_gateway *gateway, uint64_t index,
                   void (*done)(void *data, bool is_there), void *data)
{
    if (index <= kz_mirror_applied(gateway->follower)) {
        done(data, true);
        return;
    }
    struct awaited *awaited = begin(gateway, index, done, data);
    (void)uv_timer_start(&awaited->timer, on_time_to_ask, ASK_MS, 0);
    kz_mirror_wait(gateway->follower, index, on_applied, awaited);
}
