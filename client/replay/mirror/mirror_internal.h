/* SPDX-License-Identifier: Apache-2.0 */
/* The internal state of a mirror. mirror.c and images.c maintain it, and queries.c reads it. */
#ifndef KZ_MIRROR_MIRROR_INTERNAL_H
#define KZ_MIRROR_MIRROR_INTERNAL_H

#include "client/replay/mirror/data_directory.h"
#include "client/replay/mirror/health.h"
#include "client/replay/mirror/index_waits.h"
#include "client/replay/mirror/ledger_reader.h"
#include "client/replay/mirror/ledger_writer.h"
#include "client/replay/mirror/past_state_worker.h"
#include "client/replay/mirror/position_prover.h"
#include "client/replay/mirror/receiver.h"
#include "client/replay/mirror/replica.h"
#include "log/files/image_saver.h"

struct kz_mirror {
    struct kz_mirror_options options;
    char *texts[4]; /* The copies of the strings that `options` points to. */
    uv_timer_t timer;
    uv_timer_t copy_timer; /* It runs while the replica's copy of the positions is incomplete. */
    uv_timer_t check_timer;
    struct kz_mirror_directory directory;
    struct kz_replica replica;
    struct kz_mirror_reader reader;
    struct kz_receiver receiver;
    struct kz_mirror_writer writer;
    struct kz_prover prover;
    struct kz_image_saver saver;
    uint32_t image_row_count; /* The rows of the queue change index that the last image needs. */
    uint32_t rebuild_count;   /* The number of earlier states that are being rebuilt. */
    /* True while receiving is paused, because too many entries are unstored. */
    bool is_paused;
    struct kz_mirror_health health;
    /* The reason why the mirror stopped, or KZ_OK while it runs. */
    struct kz_error stopped;
    /* KZ_OK unless the nodes are known to lack the mirror's last entry. */
    struct kz_error cluster_mismatch;
    uint64_t disk_error_count;
    uint64_t disk_error_quiet_until_ms;
    struct kz_index_waits waits;
    bool is_closing;
    uint32_t handles; /* The number of libuv handles that are still closing. */
    void (*closed)(void *data);
    void *data_of_closed;
};

#endif
