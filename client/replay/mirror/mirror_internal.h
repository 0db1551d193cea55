/* SPDX-License-Identifier: Apache-2.0 */
/* A follower's insides, for its own files: mirror.c runs it, queries.c answers. */
#ifndef KZ_MIRROR_MIRROR_INTERNAL_H
#define KZ_MIRROR_MIRROR_INTERNAL_H

#include "client/replay/mirror/data_directory.h"
#include "client/replay/mirror/history_worker.h"
#include "client/replay/mirror/image_saver.h"
#include "client/replay/mirror/index_waits.h"
#include "client/replay/mirror/ledger_reader.h"
#include "client/replay/mirror/ledger_writer.h"
#include "client/replay/mirror/position_prover.h"
#include "client/replay/mirror/receiver.h"
#include "client/replay/mirror/replica.h"

struct kz_mirror {
    struct kz_mirror_options options;
    char *texts[4]; /* that the options point to */
    uv_timer_t timer;
    struct kz_mirror_directory home;
    struct kz_replica replica;
    struct kz_mirror_reader reader;
    struct kz_receiver receiver;
    struct kz_mirror_writer keeper;
    struct kz_prover prover;
    struct kz_state_saver saver;
    uint32_t recalls;                 /* under way */
    void (*on_ended)(void *follower); /* called after each: closing waits for them */
    bool is_paused;                   /* too much is not stored, or there is no room for more */
    bool is_full;                     /* there was no room, and that was told */
    struct kz_error stopped;          /* KZ_OK: it follows */
    struct kz_error apart;            /* KZ_OK: as far as it knows, the nodes have what it has */
    uint64_t disk_error_count;
    uint64_t disk_error_quiet_until_ms;
    struct kz_index_waits waits;
    bool is_closing;
    struct kz_steps steps; /* of the queue that was asked about last */
    uint32_t handles;      /* that are still open */
    void (*closed)(void *data);
    void *data_of_closed;
};

#endif
