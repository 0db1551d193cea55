/* SPDX-License-Identifier: Apache-2.0 */
/* An adapter as a program with its own event loop would write it, for nodes on loopback. */
#ifndef KZ_OWN_ADAPTER_H
#define KZ_OWN_ADAPTER_H

#include <kezek/kezek_client.h>

struct own_adapter {
    struct kezek_client *client;
    int socket; /* -1 if there is no connection. */
};

/* Connects, closes and sends as the client demands. A callback may call this. */
void own_adapter_flush(struct own_adapter *adapter);

/* Passes the time and any received bytes to the client, without waiting. */
void own_adapter_turn(struct own_adapter *adapter);

/* Closes the socket, as a failed network would. A callback may call this. */
void own_adapter_lose(struct own_adapter *adapter);

#endif
