/* SPDX-License-Identifier: Apache-2.0 */
/* The struct of a connection, which connection.c and blocking.c share. */
#ifndef KZ_LIB_CONNECTION_H
#define KZ_LIB_CONNECTION_H

#include "client/lib/client.h"
#include "client/lib/dial.h"

#define READ_SIZE_MIN (16 * 1024)
#define READ_SIZE_MAX (256 * 1024)
/* After this time without a call, responses may have piled up in the socket. */
#define IDLE_MS 50
#define TURN_MS 1000 /* The longest wait of one round of I/O. */

/* Returns the size of a read that begins PAUSE_MS after the previous one was handled. The program
 * handles all entries of a read at once, so small reads keep its event loop responsive. A program
 * that is busy with other work reads seldom, and needs larger reads to keep up. */
static inline size_t kz_connection_read_size(uint64_t pause_ms)
{
    if (pause_ms >= IDLE_MS) return READ_SIZE_MAX;
    size_t size = (size_t)pause_ms * READ_SIZE_MAX / IDLE_MS;
    return size > READ_SIZE_MIN ? size : READ_SIZE_MIN;
}

/* The state of a blocking call. */
struct kz_blocking_call {
    struct kezek_connection *connection;
    bool is_waiting;
};

struct kezek_connection {
    struct kezek_client *client; /* NULL if the connection has a `local_handler`. */
    int socket;                  /* The connected socket, or -1 if there is none. */
    bool is_full;                /* True while waiting for the socket to become writable. */
    struct kz_dials dials;       /* The connection attempts in progress. */
    /* The attempt that led to `socket`. Its address is cleared once the resolver knows whether it
     * led to the wanted node. */
    struct kz_dial dialed;
    struct kz_blocking_call waiter;
    /* The results of the most recent command, query and cluster change are stored in `outcome`,
     * `answer` and `changed`, respectively. */
    struct kezek_outcome outcome;
    uint8_t record[KZ_RECORD_SIZE_MAX]; /* The record that `outcome` points to. */
    struct kezek_answer answer;
    struct kz_answer_storage storage; /* The memory that `answer` points to. */
    struct kezek_changed changed;
    /* The function that answers queries in this process, or NULL if queries are sent to the
     * nodes. */
    kz_local_query_handler local_handler;
    void *local_handler_data;
    uint64_t received_ms; /* The time at which the last read had been handled. */
    uint8_t input[READ_SIZE_MAX];
};

#endif
