/* SPDX-License-Identifier: Apache-2.0 */
/* The pseudonym server. It computes an HMAC of each identity number and limits the rate with a
 * token bucket. */
#include "client/gateway/pseudonyms/server.h"

#include "client/common/process/logger.h"
#include "client/gateway/ipc/server.h"
#include "client/gateway/pseudonyms/iin.h"
#include "client/replay/mirror/libuv_loop_setup.h"
#include "statemachine/base/hex.h"

#include <signal.h>
#include <stdio.h>
#include <uv.h>

#define PSEUDONYM_SIZE 16
/* The minimum interval between two warnings that the rate limit was reached. */
#define WARNING_INTERVAL_MS 3600000

struct server {
    uv_loop_t loop;
    struct kz_ipc_server *ipc;
    uv_signal_t signals[2];
    const struct kz_key_file *keys;
    uint32_t rate;
    double tokens; /* The number of tokens in the bucket. Each pseudonym costs one. */
    uint64_t counted_ms;
    uint64_t warned_ms; /* The time of the last rate limit warning, or 0 if none was logged. */
};

static bool take_token(struct server *server)
{
    uint64_t now = uv_now(&server->loop);

    server->tokens += (double)(now - server->counted_ms) * server->rate / 1000;
    server->counted_ms = now;
    if (server->tokens > KZ_PSEUDONYM_SERVER_BURST) server->tokens = KZ_PSEUDONYM_SERVER_BURST;
    if (server->tokens >= 1) {
        server->tokens--;
        return true;
    }
    if (server->warned_ms == 0 || now - server->warned_ms > WARNING_INTERVAL_MS) {
        server->warned_ms = now;
        kz_logger_write(KZ_LEVEL_WARNING,
                        "used_up rate=%u help=the rate limit was reached; unless a register was "
                        "imported today, somebody may be guessing identity numbers",
                        server->rate);
    }
    return false;
}

static void handle_request(void *context, const char *line, char out[KZ_IPC_RESPONSE_SIZE])
{
    struct server *server = context;
    uint8_t mac[KZ_MAC_SIZE];

    (void)snprintf(out, KZ_IPC_RESPONSE_SIZE, "none");
    if (!kz_iin_is_valid(line)) return;
    int year = (line[0] - '0') * 10 + line[1] - '0';
    if (!server->keys->has[year]) return;
    if (!take_token(server) || !kz_mac(server->keys->keys[year], line, KZ_IIN_DIGITS, mac)) {
        (void)snprintf(out, KZ_IPC_RESPONSE_SIZE, "busy");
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
    static struct server server;
    static const int numbers[] = {SIGTERM, SIGINT};
    struct kz_error error = {.text = ""};

    server = (struct server){.keys = keys, .rate = rate, .tokens = KZ_PSEUDONYM_SERVER_BURST};
    (void)signal(SIGPIPE, SIG_IGN);
    if (kz_event_loop_init(&server.loop, &error) != KZ_OK) {
        kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", error.text);
        return 1;
    }
    server.counted_ms = uv_now(&server.loop);
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        (void)uv_signal_init(&server.loop, &server.signals[i]);
        (void)uv_signal_start(&server.signals[i], on_signal, numbers[i]);
    }
    if (kz_ipc_server_open(&server.loop, socket_path, KZ_IIN_DIGITS, handle_request, &server,
                           &server.ipc, &error) != KZ_OK) {
        kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", error.text);
        return 1;
    }
    kz_logger_write(KZ_LEVEL_INFO, "listening socket=%s rate=%u", socket_path, rate);
    (void)uv_run(&server.loop, UV_RUN_DEFAULT);
    kz_ipc_server_close(server.ipc);
    return 0;
}
