/* SPDX-License-Identifier: Apache-2.0 */
/* An adapter that uses only the public API. */
#include "tests/client/lib/own_adapter.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

void own_adapter_lose(struct own_adapter *adapter)
{
    if (adapter->socket >= 0) (void)close(adapter->socket);
    adapter->socket = -1;
    kezek_client_on_closed(adapter->client, kezek_now_ms(), NULL);
}

static void dial(struct own_adapter *adapter, const char *endpoint)
{
    const struct sockaddr_in address = {
        .sin_family = AF_INET,
        .sin_addr.s_addr = htonl(INADDR_LOOPBACK),
        .sin_port = htons((uint16_t)strtoul(strchr(endpoint, ':') + 1, NULL, 10))};
    int on = 1;

    adapter->socket = socket(AF_INET, SOCK_STREAM, 0);
    (void)setsockopt(adapter->socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    if (connect(adapter->socket, (const struct sockaddr *)&address, sizeof address) == 0)
        kezek_client_on_connected(adapter->client, kezek_now_ms());
    else
        own_adapter_lose(adapter);
}

void own_adapter_flush(struct own_adapter *adapter)
{
    char endpoint[KEZEK_ADDRESS_SIZE];
    const uint8_t *bytes;
    size_t size;

    switch (kezek_client_want(adapter->client, endpoint)) {
    case KEZEK_WANT_NOTHING: break;
    case KEZEK_WANT_CONNECT: dial(adapter, endpoint); break;
    case KEZEK_WANT_CLOSE: own_adapter_lose(adapter); break;
    }
    while (adapter->socket >= 0 && (size = kezek_client_output(adapter->client, &bytes)) > 0) {
        ssize_t sent = send(adapter->socket, bytes, size, MSG_NOSIGNAL);
        if (sent < 0)
            own_adapter_lose(adapter);
        else
            kezek_client_on_sent(adapter->client, (size_t)sent);
    }
}

void own_adapter_turn(struct own_adapter *adapter)
{
    uint8_t bytes[65536];

    kezek_client_on_tick(adapter->client, kezek_now_ms());
    own_adapter_flush(adapter);
    if (adapter->socket < 0) return;
    ssize_t received = recv(adapter->socket, bytes, sizeof bytes, MSG_DONTWAIT);
    if (received > 0)
        kezek_client_on_bytes(adapter->client, kezek_now_ms(), bytes, (size_t)received);
    else if (received == 0 || errno != EAGAIN)
        own_adapter_lose(adapter);
}
