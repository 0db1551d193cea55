/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's global state, which all request handlers share. It is used only by the thread of
 * the event loop. */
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
struct kz_device_activity;
struct kz_code_index;
struct kz_events;
struct kz_rate_limit;
struct kz_cluster_clock;
struct kz_past_positions;
struct kz_files;
struct kz_pseudonyms;
struct kz_whatif_launcher;

enum kz_language { KZ_KAZAKH, KZ_RUSSIAN, KZ_ENGLISH, KZ_LANGUAGE_END };

/* The language codes: "kk", "ru" and "en". */
extern const char *const kz_languages[KZ_LANGUAGE_END];

struct kz_gateway {
    uv_loop_t *loop;
    struct kz_mirror *mirror;
    struct kezek_uv *kezek;
    /* The client with the administrator's key of a demonstration, or NULL if there is none. */
    struct kezek_uv *administrator;
    struct kz_http_server *server;
    /* The portal's files, or NULL if the gateway serves no pages. */
    struct kz_files *pages;
    /* The connection to the pseudonym server. If it is NULL, the gateway cannot accept identity
     * numbers. */
    struct kz_pseudonyms *pseudonyms;
    /* The connection to the notifier, or NULL if none is configured. */
    struct kz_ipc_client *notifier;
    struct kz_cluster_clock *clock;
    struct kz_cache *cache;
    struct kz_load load;
    struct kz_rate_limit *limits;
    struct kz_claims *claims;
    struct kz_device_activity *devices;
    struct kz_code_index *codes;
    struct kz_past_positions *past_positions;
    struct kz_events *events;
    struct kz_whatif_launcher *whatif;
    struct kz_catalogue *catalogues[KZ_LANGUAGE_END];
    json_t *contacts; /* The operator's file of contact details, or NULL if none is configured. */
    /* The index of the last entry whose time was read for a proof. The next member caches that
     * time. */
    uint64_t proven;
    int64_t proven_time;
    const char *cluster_file;
    /* The file to which a demonstration writes the time that its clock should jump to, or NULL. */
    const char *demo_clock_file;
    bool is_demo;
    /* True if anyone may download complete entries, and false if only auditors may. */
    bool has_public_entries;
    bool was_current; /* True if the mirror has been up to date at least once since the start. */
    bool is_stopping;
};

#endif
