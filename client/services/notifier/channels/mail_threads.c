/* SPDX-License-Identifier: Apache-2.0 */
/* A queue of e-mails, and the threads that empty it. The event loop starts a thread with one
 * e-mail. The thread takes more from the queue, and exits when the queue is empty, an e-mail fails,
 * or its connection has carried EMAILS_PER_CONNECTION. */
#include "client/services/notifier/channels/mail_threads.h"

#include "client/common/process/logger.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdio.h>
#include <stdlib.h>

/* Exim delivers only so many e-mails of a connection at once. It leaves the others for its next
 * queue run (smtp_accept_queue_per_connection). */
#define EMAILS_PER_CONNECTION 10
/* The number of connections to a server that answers promptly. */
#define ACTIVE_MAX 8
/* A connection that has waited this long does not count as active, so that a few slow recipients
 * cannot delay all others. */
#define STALLED_MS 3000
#define TICK_MS    500

struct email {
    struct email *next;
    char to[KZ_MAIL_NAME_SIZE];
    char *text;
    kz_delivery_callback sent;
    void *data;
    struct kz_mail_outcome outcome;
};

struct email_queue {
    struct email *first;
    struct email *last;
};

enum mail_thread_state { THREAD_UNUSED, THREAD_SENDING, THREAD_QUITTING, THREAD_EXITED };

struct mail_thread {
    struct kz_mail_threads *threads;
    uv_thread_t id;
    struct kz_mail_session *session;
    struct email *first_email;
    enum mail_thread_state state;
    uint64_t since_ms; /* When it began its current e-mail, or began to quit. */
};

struct kz_mail_threads {
    struct kz_mail_server server;
    uv_async_t wake;
    uv_timer_t tick;  /* Runs while there are threads, to notice those that stall. */
    uv_mutex_t mutex; /* Guards the queues, and each thread's `state` and `since_ms`. */
    struct email_queue waiting;
    struct email_queue finished;
    struct mail_thread all[KZ_MAIL_CONNECTIONS_MAX];
    bool has_logged_in; /* The last e-mail passed the login, and there has been work ever since. */
};

static uint64_t now_ms(void)
{
    return uv_hrtime() / 1000000;
}

static void push(struct email_queue *queue, struct email *email)
{
    email->next = NULL;
    *(queue->first == NULL ? &queue->first : &queue->last->next) = email;
    queue->last = email;
}

static struct email *pop(struct email_queue *queue)
{
    struct email *email = queue->first;

    if (email != NULL) queue->first = email->next;
    return email;
}

/* ---- A sending thread ---- */

static void run_thread(void *data)
{
    struct mail_thread *thread = data;
    struct kz_mail_threads *threads = thread->threads;
    struct email *email = thread->first_email;

    for (unsigned count = 1; email != NULL; count++) {
        email->outcome = kz_mail_session_send(thread->session, email->to, email->text);
        bool continues =
            email->outcome.result == KZ_DELIVERY_ACCEPTED && count < EMAILS_PER_CONNECTION;
        uv_mutex_lock(&threads->mutex);
        push(&threads->finished, email);
        email = continues ? pop(&threads->waiting) : NULL;
        thread->state = email != NULL ? THREAD_SENDING : THREAD_QUITTING;
        thread->since_ms = now_ms();
        uv_mutex_unlock(&threads->mutex);
        (void)uv_async_send(&threads->wake);
    }
    kz_mail_session_disconnect(thread->session);
    uv_mutex_lock(&threads->mutex);
    thread->state = THREAD_EXITED;
    uv_mutex_unlock(&threads->mutex);
    (void)uv_async_send(&threads->wake);
}

/* ---- The event loop's side ---- */

/* Ends EMAIL without an attempt. The caller holds the mutex. */
static void give_back(struct kz_mail_threads *threads, struct email *email,
                      enum kz_delivery_fault fault, const char *reason)
{
    email->outcome = (struct kz_mail_outcome){.result = KZ_DELIVERY_RETRY, .fault = fault};
    (void)snprintf(email->outcome.reason, sizeof email->outcome.reason, "%s", reason);
    push(&threads->finished, email);
    (void)uv_async_send(&threads->wake);
}

static void give_back_waiting(struct kz_mail_threads *threads)
{
    for (struct email *email; (email = pop(&threads->waiting)) != NULL;)
        give_back(threads, email, KZ_FAULT_UNTRIED, "");
}

static bool was_refused(const struct email *email)
{
    return email->outcome.result == KZ_DELIVERY_RETRY && email->outcome.fault != KZ_FAULT_UNTRIED;
}

/* Starts THREAD with the first waiting e-mail. The caller holds the mutex. */
static void start_thread(struct kz_mail_threads *threads, struct mail_thread *thread)
{
    *thread = (struct mail_thread){.threads = threads,
                                   .session = kz_mail_session_create(&threads->server),
                                   .first_email = pop(&threads->waiting),
                                   .state = THREAD_SENDING,
                                   .since_ms = now_ms()};
    if (uv_thread_create(&thread->id, run_thread, thread) == 0) return;
    give_back(threads, thread->first_email, KZ_FAULT_SERVICE,
              "cannot start a thread; check the limit on tasks");
    kz_mail_session_disconnect(thread->session);
    kz_mail_session_destroy(thread->session);
    thread->state = THREAD_UNUSED;
}

static void join_thread(struct mail_thread *thread)
{
    int failed = uv_thread_join(&thread->id);

    KZ_ASSERT(failed == 0 && thread->state == THREAD_EXITED);
    kz_mail_session_destroy(thread->session);
    thread->state = THREAD_UNUSED;
}

/* Joins the threads that have exited, and starts new ones for waiting e-mails. Returns true if
 * there is work left. The caller holds the mutex. */
static bool schedule(struct kz_mail_threads *threads)
{
    unsigned active = 0;
    bool has_work = threads->waiting.first != NULL;

    for (unsigned i = 0; i < KZ_MAIL_CONNECTIONS_MAX; i++) {
        struct mail_thread *thread = &threads->all[i];
        if (thread->state == THREAD_EXITED) join_thread(thread);
        if (thread->state == THREAD_UNUSED) continue;
        has_work = true;
        if (now_ms() - thread->since_ms < STALLED_MS) {
            active++;
        } else if (thread->state == THREAD_QUITTING) {
            kz_mail_session_interrupt(thread->session);
        }
    }
    /* Simultaneous logins with an outdated password would lock the account at once. */
    unsigned active_max =
        threads->has_logged_in || threads->server.login.name[0] == '\0' ? ACTIVE_MAX : 1;
    for (unsigned i = 0; i < KZ_MAIL_CONNECTIONS_MAX && active < active_max; i++) {
        if (threads->all[i].state != THREAD_UNUSED || threads->waiting.first == NULL) continue;
        start_thread(threads, &threads->all[i]);
        active++;
    }
    return has_work;
}

static void on_tick(uv_timer_t *timer)
{
    struct kz_mail_threads *threads = timer->data;

    (void)uv_async_send(&threads->wake);
}

static void on_wake(uv_async_t *wake)
{
    struct kz_mail_threads *threads = wake->data;

    uv_mutex_lock(&threads->mutex);
    /* After a refusal, the dispatcher decides whether the server may be contacted again. */
    for (const struct email *email = threads->finished.first; email != NULL; email = email->next) {
        if (was_refused(email)) give_back_waiting(threads);
        if (email->outcome.fault != KZ_FAULT_UNTRIED)
            threads->has_logged_in = !was_refused(email) || email->outcome.stage > KZ_MAIL_LOGIN;
    }
    bool has_work = schedule(threads);
    if (!has_work) threads->has_logged_in = false;
    struct email_queue finished = threads->finished;
    threads->finished.first = NULL;
    uv_mutex_unlock(&threads->mutex);
    if (has_work) (void)uv_timer_start(&threads->tick, on_tick, TICK_MS, 0);
    for (struct email *email; (email = pop(&finished)) != NULL;) {
        const struct kz_mail_outcome *outcome = &email->outcome;
        const char *reason = outcome->reason;
        if (was_refused(email))
            kz_logger_write(KZ_LEVEL_WARNING, "mail_failed server=%s reply=%ld reason=%s",
                            threads->server.name, strtol(reason, NULL, 10), reason);
        email->sent(email->data, &(struct kz_delivery){.result = outcome->result,
                                                       .fault = outcome->fault,
                                                       .reason = reason});
        free(email->text);
        free(email);
    }
}

void kz_mail_threads_send(struct kz_mail_threads *threads, const char *to, char *text,
                          kz_delivery_callback sent, void *data)
{
    struct email *email = kz_allocator_system.allocate(NULL, sizeof *email);

    (void)snprintf(email->to, sizeof email->to, "%s", to);
    email->text = text;
    email->sent = sent;
    email->data = data;
    uv_mutex_lock(&threads->mutex);
    push(&threads->waiting, email);
    uv_mutex_unlock(&threads->mutex);
    (void)uv_async_send(&threads->wake);
}

void kz_mail_threads_abort(struct kz_mail_threads *threads)
{
    uv_mutex_lock(&threads->mutex);
    give_back_waiting(threads);
    for (unsigned i = 0; i < KZ_MAIL_CONNECTIONS_MAX; i++)
        if (threads->all[i].state != THREAD_UNUSED)
            kz_mail_session_interrupt(threads->all[i].session);
    uv_mutex_unlock(&threads->mutex);
}

struct kz_mail_threads *kz_mail_threads_open(uv_loop_t *loop, const struct kz_mail_server *server)
{
    struct kz_mail_threads *threads = kz_allocator_system.allocate(NULL, sizeof *threads);
    bool is_ready = uv_mutex_init(&threads->mutex) == 0 &&
                    uv_async_init(loop, &threads->wake, on_wake) == 0 &&
                    uv_timer_init(loop, &threads->tick) == 0;

    KZ_ASSERT(is_ready); /* On an initialized loop, these calls need no further resources. */
    threads->server = *server;
    threads->wake.data = threads->tick.data = threads;
    return threads;
}

static void on_wake_closed(uv_handle_t *handle)
{
    struct kz_mail_threads *threads = handle->data;

    uv_mutex_destroy(&threads->mutex);
    explicit_bzero(&threads->server, sizeof threads->server);
    free(threads);
}

static void on_tick_closed(uv_handle_t *handle)
{
    struct kz_mail_threads *threads = handle->data;

    uv_close((uv_handle_t *)&threads->wake, on_wake_closed);
}

void kz_mail_threads_close(struct kz_mail_threads *threads)
{
    kz_mail_threads_abort(threads); /* A thread may still wait for the reply to QUIT. */
    for (unsigned i = 0; i < KZ_MAIL_CONNECTIONS_MAX; i++) {
        uv_mutex_lock(&threads->mutex);
        bool is_used = threads->all[i].state != THREAD_UNUSED;
        uv_mutex_unlock(&threads->mutex);
        if (is_used) join_thread(&threads->all[i]);
    }
    KZ_ASSERT(threads->finished.first == NULL);
    uv_close((uv_handle_t *)&threads->tick, on_tick_closed);
}
