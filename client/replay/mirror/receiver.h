/* SPDX-License-Identifier: Apache-2.0 */
/* Receives the entries that the nodes applied, in order, from any of them.
 *
 * Invariant: a batch begins with the entry after the last one, which the nodes have too. Where they
 * do not have it, nothing is received. They are asked again until they do. */
#ifndef KZ_MIRROR_RECEIVER_H
#define KZ_MIRROR_RECEIVER_H

#include "client/replay/mirror/divergence_report.h"
#include "client/replay/mirror/mirror.h"

#include <kezek/kezek_uv.h>
#include <uv.h>

struct kz_receiver {
    uv_timer_t timer; /* to connect again */
    struct kezek_options options;
    struct kezek_uv *handle; /* NULL: it does not receive */
    uint32_t closing;        /* handles that still close */
    struct kz_batch *last;   /* ends with the last entry; NULL: there is none */
    bool is_current;
    bool is_finished;
    char node[KEZEK_ADDRESS_SIZE]; /* that was named last */
    /* BATCH is the callee's. */
    void (*on_batch)(void *data, struct kz_batch *batch, const uint8_t *results);
    void (*on_current)(void *data); /* all that the node has is here */
    /* The node's entries can not follow those that are here. */
    void (*on_difference)(void *data, const struct kz_divergence_report *difference);
    /* The nodes do not have the last entry that is here: their ledger ends at LEDGER_END, or, when
     * DIFFERENCE is not NULL, they have another one there. */
    void (*on_apart)(void *data, uint64_t ledger_end,
                     const struct kz_divergence_report *difference);
    void (*on_event)(void *data, enum kz_logger_level level, const char *text);
    void (*on_closed)(void *data); /* after kz_receiver_finish() */
    void *data;
};

/* Checks the options about the nodes, and the files that they name. Errors: KZ_USAGE. */
enum kz_status kz_receiver_check(const struct kz_mirror_options *options, struct kz_error *error);

/* Sets up the timer, and the rest of OPTIONS. The callbacks of RECEIVER are set. */
void kz_receiver_init(struct kz_receiver *receiver, uv_loop_t *loop,
                      const struct kz_mirror_options *options);

/* Notes that BATCH ends with the last entry that is here. */
void kz_receiver_note(struct kz_receiver *receiver, struct kz_batch *batch);

/* Begins to receive what comes after that. */
void kz_receiver_start(struct kz_receiver *receiver);

/* Receives nothing more until the next start. Allowed in callbacks, too. */
void kz_receiver_stop(struct kz_receiver *receiver);

/* Returns: whether something still closes: then on_closed will be called. */
bool kz_receiver_finish(struct kz_receiver *receiver);

#endif
