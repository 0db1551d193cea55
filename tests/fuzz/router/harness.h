/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of fuzz_router. fuzz_router.c describes the input. */
#ifndef KZ_FUZZ_ROUTER_HARNESS_H
#define KZ_FUZZ_ROUTER_HARNESS_H

#include "client/common/crypto/ed25519_key.h"
#include "client/services/gateway/api/gateway.h"
#include "log/batch.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/key_fingerprint.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

/* Declares the replacement of a function. CMakeLists.txt passes each such name to --wrap. */
#define WRAP(name) typeof(name) __wrap_##name, __real_##name

#define CLUSTER_ID   ((const uint8_t *)"a fuzzed cluster")
#define WITNESS_NAME "witness.invalid"

/* ---- schedule.c ---- */

/* The digits of a request's line, in their order. With 0, everything works without delay. */
enum setting {
    SETTING_SERVER,       /* enum server_condition */
    SETTING_COMMAND,      /* enum cluster_fault, for the first command and for queries */
    SETTING_NEXT_COMMAND, /* enum cluster_fault, for further commands */
    SETTING_MIRROR,       /* The mirror's lag. */
    SETTING_IPC,          /* The response of the pseudonym server and the notifier. */
    SETTING_PROGRAM,      /* That of the register, the what-if simulation and the witness. */
    SETTING_DELAY,        /* The delay of all these responses. */
    SETTING_PAUSE,        /* The time until the next line. */
    SETTING_END,
};

/* The tasks of one channel run in the order in which they were scheduled. */
enum channel {
    CHANNEL_SERVER,
    CHANNEL_CLUSTER,
    CHANNEL_MIRROR,
    CHANNEL_PSEUDONYMS,
    CHANNEL_NOTIFIER,
    CHANNEL_PROGRAMS,
    CHANNEL_THREAD_POOL,
    CHANNEL_END,
};

extern unsigned settings[SETTING_END];

void schedule_reset(void);
/* Has RUN called on the event loop. Returns its argument: SIZE zeroed bytes, freed after the call.
 */
void *schedule(enum channel channel, uint64_t delay_ms, void (*run)(void *task), size_t size);
void schedule_visit(enum channel channel, void (*visit)(void *task, const void *data),
                    const void *data);
void schedule_flush(enum channel channel); /* Runs the tasks of CHANNEL now. */
bool schedule_is_empty(enum channel channel);
uint64_t schedule_delay_ms(void);
uint64_t schedule_elapsed_ms(void);
/* Runs the event loop for a span of virtual time. Returns false if the loop has ended. */
bool schedule_run(uint64_t span_ms);

/* ---- process.c ---- */

const char *process_path(const char *name); /* The result is valid until the next call. */
void process_write_file(const char *name, const char *text);
void process_remove(const char *name);
void process_terminate(void); /* Calls the gateway's handler of SIGTERM. */
bool process_is_verbose(void);

/* ---- credentials.c ---- */

/* The letters of the keys. The first has the actor number 1, and the last has no actor. */
#define KEY_LETTERS "AacChHdoupgrx"

void credentials_prepare(void);
const struct kz_key *credentials_key(char letter);
uint32_t credentials_actor(char letter); /* Returns 0 if LETTER does not name a key. */
void credentials_code(uint64_t application, char out_code[static KEZEK_CODE_SIZE]);
/* Returns the allocated HTTP request for TEXT, the part of a line after the settings. */
char *credentials_write_request(char caller, char *text);

/* ---- ledger.c and town.c ---- */

void ledger_prepare(void);
void ledger_open(void);
void ledger_close(void);
const struct kz_machine *ledger_machine(void);
int64_t ledger_now(void);
struct kz_outcome ledger_append(struct kz_entry entry);
/* Moves the cluster's clock forward, and appends the scheduled entries that are then due. */
void ledger_advance(int64_t span_ms);
void ledger_report_rollback(void);
void ledger_report_divergence(void);

void town_write(void);
struct kz_fingerprint town_fingerprint(void);

/* ---- server.c ---- */

void server_receive(const char *text);
void server_close_streams(void);
unsigned server_unanswered_count(void);
uint64_t server_success_count(void);
void server_reset_gateway(void);

#endif
