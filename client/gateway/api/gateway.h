/* SPDX-License-Identifier: Apache-2.0 */
/* What all calls share. One thread runs all of it, on one loop. */
#ifndef KZ_API_GATEWAY_H
#define KZ_API_GATEWAY_H

#include "client/common/i18n/catalogue.h"
#include "client/gateway/api/load_shedding.h"
#include "client/gateway/http/server.h"
#include "client/gateway/views/view.h"
#include "client/replay/mirror/mirror.h"

#include <kezek/kezek_uv.h>

struct kz_ipc_client;
struct kz_cache;
struct kz_claims;
struct kz_devices;
struct kz_codes;
struct kz_events;
struct kz_rate_limit;
struct kz_cluster_clock;
struct kz_past_positions;
struct kz_files;
struct kz_pseudonyms;
struct kz_whatif_launcher;

enum kz_language { KZ_KAZAKH, KZ_RUSSIAN, KZ_ENGLISH, KZ_LANGUAGE_END };

extern const char *const kz_languages[KZ_LANGUAGE_END]; /* "kk", "ru", "en" */

struct kz_gateway {
    uv_loop_t *loop;
    struct kz_mirror *follower;
    struct kezek_uv *kezek;
    struct kezek_uv *administrator; /* of a demonstration; NULL: there is none */
    struct kz_http_server *server;
    struct kz_files *pages;           /* NULL: none are served */
    struct kz_pseudonyms *pseudonyms; /* NULL: identity numbers can not be taken */
    struct kz_ipc_client *messages;   /* the process that tells families; NULL: there is none */
    struct kz_cluster_clock *clock;
    struct kz_cache *cache;
    struct kz_load load;
    struct kz_rate_limit *limits;
    struct kz_claims *claims;
    struct kz_devices *devices;
    struct kz_codes *codes;
    struct kz_past_positions *pasts;
    struct kz_events *events;
    struct kz_whatif_launcher *trials;
    struct kz_catalogue *catalogues[KZ_LANGUAGE_END];
    json_t *contacts; /* NULL: no file */
    uint64_t proven;  /* the entry whose time was read last, for proofs */
    int64_t proven_time;
    const char *cluster_file;
    const char *demo_clock_file; /* where the wanted time is written; NULL: none */
    bool is_demo;
    bool gives_entries; /* to everybody, and not to auditors alone */
    bool has_begun;     /* its copy of the ledger was current once */
    bool is_stopping;
};

#endif
