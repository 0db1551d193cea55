/* SPDX-License-Identifier: Apache-2.0 */
/* Polls the pseudonym server, records the fingerprint of its keys, and compares the two. */
#include "client/services/gateway/api/services/pseudonym_readiness.h"

#include "client/common/process/logger.h"
#include "client/services/pseudonyms/client.h"
#include "client/services/pseudonyms/recorded_fingerprint.h"
#include "client/services/shared/cluster_clock.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/allocator.h"
#include "statemachine/record/date.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define POLL_MS             1000
#define POLL_UNAVAILABLE_MS 100   /* The interval while pseudonyms are unavailable. */
#define RECORD_RETRY_MS     1000  /* The pause after an attempt to record the fingerprint. */
#define SCAN_RETRY_MS       10000 /* The pause after a failed read of the mirror's ledger. */
/* A key may be retired from the start of this year after the year of birth, in any time zone. */
#define RETIREMENT_YEARS 8
/* Before fingerprints, an operator may have retired the lines from 50 on as the years of 19xx. */
#define LAST_CENTURY_FROM      2050
#define UTC_OFFSET_MAX_MINUTES 840
#define PROBLEM_SIZE           (2 * KZ_PSEUDONYM_STATUS_SIZE + 256)
#define MANUAL                 "docs/operating/keys.md"

struct key_problem {
    /* True for a step of a normal start, which is not logged. */
    bool is_expected;
    char text[PROBLEM_SIZE]; /* It is empty if there is no problem. */
};

struct kz_pseudonym_readiness {
    struct kz_gateway *gateway;
    uv_timer_t timer;
    struct kz_recorded_fingerprint recorded;
    struct kz_error scan; /* The outcome of reading the entries that the mirror had stored. */
    uint64_t scan_due_ms;
    bool has_status;
    bool may_generate; /* True if the last status request allowed the server to generate keys. */
    struct kz_pseudonym_status status;
    /* An index that the cluster had reached after this gateway started, or 0 if none is known. */
    uint64_t confirmed_index;
    bool is_recording; /* True while a request to confirm the index or to record is pending. */
    uint64_t record_due_ms;
    struct kz_error recording; /* The outcome of the last attempt to record the fingerprint. */
    struct key_problem problem;
    char logged[PROBLEM_SIZE];
};

__attribute__((format(printf, 2, 3))) static void describe(struct key_problem *problem,
                                                           const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(problem->text, sizeof problem->text, format, arguments);
    va_end(arguments);
}

static void expect(struct key_problem *problem, const char *text)
{
    problem->is_expected = true;
    describe(problem, "%s", text);
}

/* ---- The ledger ---- */

static void scan(struct kz_pseudonym_readiness *readiness)
{
    struct kz_mirror *mirror = readiness->gateway->mirror;

    readiness->scan.status = kz_recorded_fingerprint_scan(
        &readiness->recorded, kz_mirror_log(mirror), kz_mirror_stored(mirror), &readiness->scan);
    readiness->scan_due_ms = uv_now(readiness->gateway->loop) + SCAN_RETRY_MS;
}

/* Returns true if the whole ledger is known, and has no fingerprint. A mirror can be current with a
 * node that is itself catching up, so the leader has to confirm how long the ledger is. */
static bool lacks_fingerprint(const struct kz_pseudonym_readiness *readiness)
{
    const struct kz_mirror *mirror = readiness->gateway->mirror;

    return readiness->recorded.index == 0 && readiness->scan.status == KZ_OK &&
           kz_mirror_is_current(mirror) && readiness->confirmed_index != 0 &&
           kz_mirror_applied(mirror) >= readiness->confirmed_index;
}

static void on_confirmed(void *data, const struct kezek_answer *answer)
{
    struct kz_pseudonym_readiness *readiness = data;

    readiness->is_recording = false;
    if (answer->code == KEZEK_OK) {
        readiness->confirmed_index = answer->applied;
        readiness->recording.status = KZ_OK;
    } else {
        readiness->record_due_ms = uv_now(readiness->gateway->loop) + RECORD_RETRY_MS;
        (void)kz_error_set(&readiness->recording, KZ_UNAVAILABLE, "see `kezek endpoint health`");
    }
}

static void confirm_index(struct kz_pseudonym_readiness *readiness)
{
    const struct kezek_question query = {sizeof query, .what = KEZEK_ASK_TERRITORIES, .first = 1,
                                         .count = 1, .freshness = KEZEK_LINEARIZABLE};

    if (readiness->is_recording || uv_now(readiness->gateway->loop) < readiness->record_due_ms)
        return;
    readiness->is_recording = kezek_client_ask(kezek_uv_client(readiness->gateway->kezek), &query,
                                               on_confirmed, readiness, NULL) == KEZEK_OK;
}

static bool has_applications(const struct kz_gateway *gateway)
{
    return kz_machine_next_application(kz_mirror_machine(gateway->mirror), 0) != 0;
}

/* Returns true for the entry of a key that writes as a member of staff. It has no effect. */
static bool is_signed_refusal(const struct kezek_outcome *outcome)
{
    struct kz_entry entry;

    return outcome->result != NULL && strcmp(outcome->result, "not_allowed") == 0 &&
           kz_record_decode(outcome->record, outcome->record_size, &entry) == KZ_OK &&
           entry.signature.key_size != 0;
}

static void on_recorded(void *data, const struct kezek_outcome *outcome)
{
    struct kz_pseudonym_readiness *readiness = data;

    readiness->is_recording = false;
    readiness->record_due_ms = uv_now(readiness->gateway->loop) + RECORD_RETRY_MS;
    /* A refusal by the rules is the normal outcome. A conflict means that another gateway has
     * recorded the same keys. In both cases the entry arrives through the mirror. */
    bool is_appended = outcome->index != 0 ||
                       (outcome->result != NULL && strcmp(outcome->result, "conflict") == 0);
    if (is_appended && !is_signed_refusal(outcome)) {
        readiness->recording.status = KZ_OK;
    } else {
        (void)kz_error_set(&readiness->recording, KZ_UNAVAILABLE, "%s",
                           outcome->result != NULL ? "the gateway's key needs the role portal"
                                                   : "see `kezek endpoint health`");
    }
}

/* Submits the fingerprint of the server's keys. The request id is derived from the fingerprint, so
 * that retries and other gateways with the same keys append no second entry. */
static void record(struct kz_pseudonym_readiness *readiness)
{
    const struct kz_fingerprint *fingerprint = &readiness->status.fingerprint;
    struct kezek_client *client = kezek_uv_client(readiness->gateway->kezek);
    uint8_t request[KZ_SHA256_SIZE];
    uint8_t bytes[KZ_RECORD_SIZE_MAX];

    if (readiness->is_recording || uv_now(readiness->gateway->loop) < readiness->record_due_ms)
        return;
    kz_sha256(fingerprint->years, sizeof fingerprint->years, request);
    uint32_t actor = kz_machine_portal_actor(kz_mirror_machine(readiness->gateway->mirror),
                                             kezek_client_key_hash(client), 0);
    size_t size = kz_fingerprint_encode(fingerprint, request, actor, bytes);
    readiness->is_recording =
        kezek_client_submit_record(client, bytes, size, on_recorded, readiness, NULL) == KEZEK_OK;
}

/* ---- Comparing the keys ---- */

static int first_year_in_use(const struct kz_gateway *gateway)
{
    int64_t ledger_time = kz_machine_time(kz_mirror_machine(gateway->mirror));
    int64_t now = kz_cluster_clock_now(gateway->clock, ledger_time);
    int32_t minutes = 0;
    int year = 0;
    int month = 0;
    int day = 0;

    kz_date_to_civil(kz_date_at(now, UTC_OFFSET_MAX_MINUTES, &minutes), &year, &month, &day);
    return year - RETIREMENT_YEARS + 1;
}

/* Compares the server's keys with the recorded ones, and returns true if they may be used.
 * OUT_SHARED receives the keys that both have. Before a fingerprint is recorded, this checks only
 * that the file is complete. */
static bool compare(const struct kz_pseudonym_readiness *readiness,
                    struct kz_fingerprint *out_shared, struct key_problem *problem)
{
    const struct kz_fingerprint *loaded = &readiness->status.fingerprint;
    const struct kz_fingerprint *recorded = &readiness->recorded.fingerprint;
    bool is_recorded = readiness->recorded.index != 0;
    int first_year = first_year_in_use(readiness->gateway);

    for (unsigned i = 0; i < KZ_FINGERPRINT_YEARS; i++) {
        int year = KZ_BIRTH_YEAR_MIN + (int)i;
        bool is_loaded = kz_fingerprint_has_year(loaded, i);
        bool is_known = kz_fingerprint_has_year(recorded, i);
        bool is_required = is_recorded ? is_known : year < LAST_CENTURY_FROM;
        const char *fault = NULL;

        if (is_loaded && is_known) {
            memcpy(out_shared->years[i], recorded->years[i], KZ_FINGERPRINT_YEAR_SIZE);
            if (memcmp(loaded->years[i], recorded->years[i], KZ_FINGERPRINT_YEAR_SIZE) != 0)
                fault = "is different from the one that the ledger records";
        } else if (year >= first_year && !is_loaded && is_required) {
            fault = "is missing, and that year is too recent to be retired";
        } else if (year >= first_year && year < LAST_CENTURY_FROM && is_loaded && is_recorded) {
            fault = "is not among those that the ledger records";
        }
        if (fault == NULL) continue;
        describe(problem,
                 "in %s, the pseudonym key for %d %s; restore that file from the backup or from "
                 "another gateway; see " MANUAL,
                 readiness->status.text, year, fault);
        return false;
    }
    return true;
}

static void describe_missing_file(const struct kz_pseudonym_readiness *readiness,
                                  struct key_problem *problem)
{
    const char *path = readiness->status.text;

    if (readiness->recorded.index != 0) {
        describe(problem,
                 "the pseudonym keys are missing; restore %s from the backup or from another "
                 "gateway; see " MANUAL,
                 path);
    } else if (readiness->may_generate || has_applications(readiness->gateway)) {
        describe(problem,
                 "the pseudonym keys are missing; restore %s from the backup or from another "
                 "gateway. Only if this ledger never had keys, run: kezek-gateway keys --generate "
                 "--pseudonym-keys %s",
                 path, path);
    } else {
        expect(problem, "the pseudonym keys are being generated");
    }
}

static void describe_recording(const struct kz_pseudonym_readiness *readiness,
                               struct key_problem *problem)
{
    if (readiness->recording.status == KZ_OK) {
        expect(problem, "the fingerprint of the pseudonym keys is being recorded");
    } else {
        describe(problem, "cannot record the fingerprint of the pseudonym keys; %s",
                 readiness->recording.text);
    }
}

static void log_change(struct kz_pseudonym_readiness *readiness)
{
    const struct key_problem *problem = &readiness->problem;

    if (problem->is_expected || strcmp(problem->text, readiness->logged) == 0) return;
    memcpy(readiness->logged, problem->text, sizeof readiness->logged);
    if (problem->text[0] == '\0') {
        kz_logger_write(KZ_LEVEL_INFO, "pseudonyms_available");
    } else {
        kz_logger_write(KZ_LEVEL_WARNING, "pseudonyms_unavailable reason=%s", problem->text);
    }
}

/* Derives the problem from the server's last status and the ledger, and allows or forbids the use
 * of pseudonyms. Returns true if only the fingerprint entry is missing. */
static bool evaluate(struct kz_pseudonym_readiness *readiness)
{
    struct kz_gateway *gateway = readiness->gateway;
    struct key_problem *problem = &readiness->problem;
    struct kz_fingerprint shared = {0};
    bool should_record = false;

    gateway->was_current = gateway->was_current || kz_mirror_is_current(gateway->mirror);
    *problem = (struct key_problem){0};
    if (!readiness->has_status) {
        expect(problem, "the pseudonym server has not responded yet");
    } else if (readiness->status.state == KZ_KEYS_UNUSABLE) {
        describe(problem, "%s", readiness->status.text);
    } else if (readiness->scan.status != KZ_OK) {
        describe(problem, "cannot find the fingerprint of the pseudonym keys in the mirror: %s",
                 readiness->scan.text);
    } else if (!gateway->was_current) {
        expect(problem, "the pseudonym keys have not been compared with the ledger yet");
    } else if (readiness->status.state == KZ_KEYS_MISSING) {
        describe_missing_file(readiness, problem);
    } else if (compare(readiness, &shared, problem) && readiness->recorded.index == 0) {
        describe_recording(readiness, problem);
        should_record = true;
    }
    kz_pseudonyms_allow(gateway->pseudonyms, problem->text[0] == '\0' ? &shared : NULL);
    log_change(readiness);
    return should_record;
}

/* ---- Polling ---- */

static void on_timer(uv_timer_t *timer);

static void on_status(void *data, const struct kz_pseudonym_status *status)
{
    struct kz_pseudonym_readiness *readiness = data;

    if (uv_is_closing((uv_handle_t *)&readiness->timer)) return;
    readiness->has_status = true;
    readiness->status = *status;
    if (evaluate(readiness) && lacks_fingerprint(readiness)) record(readiness);
    (void)uv_timer_start(&readiness->timer, on_timer,
                         readiness->problem.text[0] == '\0' ? POLL_MS : POLL_UNAVAILABLE_MS, 0);
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_pseudonym_readiness *readiness = timer->data;

    if (readiness->scan.status != KZ_OK && uv_now(timer->loop) >= readiness->scan_due_ms)
        scan(readiness);
    if (readiness->recorded.index == 0 && readiness->confirmed_index == 0 &&
        kz_mirror_is_current(readiness->gateway->mirror))
        confirm_index(readiness);
    readiness->may_generate = lacks_fingerprint(readiness) && !has_applications(readiness->gateway);
    kz_pseudonyms_check(readiness->gateway->pseudonyms, readiness->may_generate, on_status,
                        readiness);
}

struct kz_pseudonym_readiness *kz_pseudonym_readiness_open(struct kz_gateway *gateway)
{
    struct kz_pseudonym_readiness *readiness =
        kz_allocator_system.allocate(NULL, sizeof *readiness);

    readiness->gateway = gateway;
    scan(readiness);
    (void)evaluate(readiness);
    (void)uv_timer_init(gateway->loop, &readiness->timer);
    readiness->timer.data = readiness;
    (void)uv_timer_start(&readiness->timer, on_timer, 0, 0);
    return readiness;
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void kz_pseudonym_readiness_close(struct kz_pseudonym_readiness *readiness)
{
    kezek_client_cancel(kezek_uv_client(readiness->gateway->kezek), readiness);
    uv_close((uv_handle_t *)&readiness->timer, on_closed);
}

void kz_pseudonym_readiness_update(struct kz_pseudonym_readiness *readiness,
                                   const struct kz_mirror_entry *entry)
{
    if (kz_recorded_fingerprint_take(&readiness->recorded, entry->index, entry->entry,
                                     entry->result))
        (void)evaluate(readiness);
}

const char *kz_pseudonym_readiness_problem(const struct kz_pseudonym_readiness *readiness)
{
    return readiness->problem.text[0] == '\0' ? NULL : readiness->problem.text;
}
