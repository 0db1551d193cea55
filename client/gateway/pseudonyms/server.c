/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/pseudonyms/server.h"

#include "client/common/process/logger.h"
#include "client/gateway/ipc/server.h"
#include "client/gateway/pseudonyms/iin.h"
#include "client/replay/mirror/event_loop.h"
#include "statemachine/base/hex.h"

#include <signal.h>
#include <stdio.h>
#include <uv.h>

#define PSEUDONYM_SIZE 16
#define TOLD_MS        3600000 /* a journal says once in so long that nothing is left */

struct keeper {
    uv_loop_t loop;
    struct kz_ipc_server *answerer;
    uv_signal_t signals[2];
    const struct kz_key_file *keys;
    uint32_t rate;
    double room; /* pseudonyms that may be told now */
    uint64_t counted_ms;
    uint64_t told_ms; /* when the journal said last that nothing is left; 0: never */
};

static bool has_room(struct keeper *keeper)
{
    uint64_t now = uv_now(&keeper->loop);

    keeper->room += (double)(now - keeper->counted_ms) * keeper->rate / 1000;
    keeper->counted_ms = now;
    if (keeper->room > KZ_PSEUDONYM_SERVER_BURST) keeper->room = KZ_PSEUDONYM_SERVER_BURST;
    if (keeper->room >= 1) {
        keeper->room--;
        return true;
    }
    if (keeper->told_ms == 0 || now - keeper->told_ms > TOLD_MS) {
        keeper->told_ms = now;
        kz_logger_write(KZ_LEVEL_WARNING,
                        "used_up rate=%u help=if no register was brought in today, somebody may "
                        "be trying identity numbers",
                        keeper->rate);
    }
    return false;
}

static void answer(void *context, const char *line, char out[KZ_IPC_REPLY_SIZE])
{
    struct keeper *keeper = context;
    uint8_t mac[KZ_MAC_SIZE];

    (void)snprintf(out, KZ_IPC_REPLY_SIZE, "none");
    if (!kz_iin_is_right(line)) return;
    int year = (line[0] - '0') * 10 + line[1] - '0';
    if (!keeper->keys->has[year]) return;
    if (!has_room(keeper) || !kz_mac(keeper->keys->keys[year], line, KZ_IIN_DIGITS, mac)) {
        (void)snprintf(out, KZ_IPC_REPLY_SIZE, "busy");
    } else {
        kz_hex_write(mac, PSEUDONYM_SIZE, out);
    }
}

static void on_signal(uv_signal_t *signal, int number)
{
    (void)number;
    uv_stop(signal->loop);
}

int kz_pseudonym_server_run(const char *socket_path, const struct kz_key_file *keys, uint32_t rate)
{
    static struct keeper keeper;
    static const int numbers[] = {SIGTERM, SIGINT};
    struct kz_error error = {.text = ""};

    keeper = (struct keeper){.keys = keys, .rate = rate, .room = KZ_PSEUDONYM_SERVER_BURST};
    (void)signal(SIGPIPE, SIG_IGN);
    if (kz_event_loop_init(&keeper.loop, &error) != KZ_OK) {
        kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", error.text);
        return 1;
    }
    keeper.counted_ms = uv_now(&keeper.loop);
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        (void)uv_signal_init(&keeper.loop, &keeper.signals[i]);
        (void)uv_signal_start(&keeper.signals[i], on_signal, numbers[i]);
    }
    if (kz_ipc_server_open(&keeper.loop, socket_path, KZ_IIN_DIGITS, answer, &keeper,
                           &keeper.answerer, &error) != KZ_OK) {
        kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", error.text);
        return 1;
    }
    kz_logger_write(KZ_LEVEL_INFO, "listening socket=%s rate=%u", socket_path, rate);
    (void)uv_run(&keeper.loop, UV_RUN_DEFAULT);
    kz_ipc_server_close(keeper.answerer);
    return 0;
}
