/* SPDX-License-Identifier: Apache-2.0 */
/* A request that the notifier is handling, and what all of its actions share. An action is a
 * function that takes the request and returns the response as a new JSON value. */
#ifndef KZ_NOTIFIER_REQUESTS_REQUEST_H
#define KZ_NOTIFIER_REQUESTS_REQUEST_H

#include "client/services/notifier/dispatch/dispatcher.h"
#include "client/services/shared/views/view.h"

struct kz_database;
struct kz_family_contact;
struct kz_push;
struct kz_rate_limit;

/* The parts of the notifier that requests use. */
struct kz_request_handler {
    struct kz_database *database;
    const struct kz_change_index *changes;
    const struct kz_mirror *mirror;
    struct kz_subscription_store *store;
    struct kz_dispatcher *dispatcher;
    const struct kz_push *push; /* The Web Push channel, or NULL if it is disabled. */
    /* The rate limit for confirmation messages, whose recipients may not have asked for them. */
    struct kz_rate_limit *limits;
    uv_loop_t *loop;
    bool has_channel[KZ_CHANNEL_END];
    /* Writes the cluster's current time to OUT_NOW. Returns the mirror's state machine, or NULL
     * while the mirror is behind the cluster. */
    const struct kz_machine *(*current_state)(void *context, int64_t *out_now);
    void *context;
};

struct kz_notifier_request {
    const struct kz_request_handler *handler;
    const char *line;
    const json_t *json; /* The parsed line. */
    struct kz_view view;
    uint64_t number; /* The number in the path. */
    /* The application NUMBER, the truncated hash of its present family code, and its territory.
     * They are all zeros if the request is not about an application, or if there is none. */
    struct kz_application_view application;
    uint8_t code_hash[KZ_ID_SIZE];
    struct kz_local local;
    /* The actor whose role allows the request. Its number is 0 unless staff signed the request. */
    struct kz_actor_fields actor;
    int64_t done_at; /* For a retry, the time at which the request took effect. Otherwise 0. */
};

typedef json_t *kz_request_action_fn(const struct kz_notifier_request *request);

/* Returns the string NAME of the JSON OBJECT, or "" if there is none. */
const char *kz_request_text(const json_t *object, const char *name);

/* These return an error response. */
json_t *kz_request_problem(const char *code, const char *detail);
json_t *kz_request_invalid(const char *reason, const char *detail);

/* Returns the error response `too_many` for a daily limit that ends in RETRY_MS. */
json_t *kz_request_too_many(const char *detail, int64_t retry_ms);

/* Returns the error response after which the gateway sends the request again. */
json_t *kz_request_behind(void);

/* Logs that the database failed with ERROR, and returns the error response `busy`. */
json_t *kz_request_failure(const struct kz_error *error);

/* Returns the error response `wrong_state` if the request's application is enrolled or withdrawn,
 * and otherwise NULL. */
json_t *kz_request_refuse_ended(const struct kz_notifier_request *request);

/* Records a write of the application's contact or, if COMMAND is not NULL, of the reason for the
 * command with that request id. OUT_IS_IN_ORDER is false if the same actor has signed a later one.
 * Other actors' times are not compared, because a clock may be wrong by minutes. A family's request
 * has no time, so it is always in order. The caller's durable write also syncs this record.
 * Errors: those of database.h. */
enum kz_status kz_request_keep_order(const struct kz_notifier_request *request,
                                     const uint8_t *command, bool *out_is_in_order,
                                     struct kz_error *error);

/* Returns the time at which the local day DAYS after today begins. */
int64_t kz_request_midnight(const struct kz_notifier_request *request, int32_t days);
bool kz_request_is_today(const struct kz_notifier_request *request, int64_t time);

/* Returns true if CONTACT has a number that the request's actor may see. One that has outlived a
 * voided code may be a stranger's, so it is only for the department, whose work list says so. */
bool kz_request_may_call(const struct kz_notifier_request *request,
                         const struct kz_family_contact *contact);

/* Returns true if SUBSCRIPTION was made with the application's present code. An address that was
 * switched off and an application without a code both have zeros, which do not match. */
bool kz_request_has_code_of(const struct kz_notifier_request *request,
                            const struct kz_subscription *subscription);

/* Writes the subscriptions that were made with the application's present code to OUT, and returns
 * their count. The store may have others, which only wait for their final notification. */
unsigned
kz_request_subscriptions(const struct kz_notifier_request *request,
                         struct kz_subscription *out[static KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX]);

#endif
