/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/notify/subscription_requests.h"

#include "client/gateway/api/rate_limit.h"
#include "client/gateway/notify/web_push.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"

#include <kezek/kezek.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>

static const char *const ways[KZ_WAY_END] = {NULL, "program", "mail", "push"};
static const char *const languages[] = {"kk", "ru", "en"};
static const char *const outcomes[KZ_OUTCOME_END] = {NULL, "told", "trying", "failed"};
static const char *const news[KZ_NOTIFICATION_END] = {NULL,   "turn", "place",  "last_day",
                                                      "owed", "year", "confirm"};

/* A question that is being answered. */
struct question {
    struct kz_subscription_requests *answers;
    const json_t *json;
    const struct kz_machine *machine;
    uint64_t application;
    uint8_t code[KZ_ID_SIZE]; /* the first bytes of its hash */
    int64_t now;
};

static json_t *problem(const char *word, const char *detail)
{
    return json_pack("{ss ss}", "problem", word, "detail", detail);
}

static const char *text_of(const struct question *question, const char *name)
{
    const char *text = json_string_value(json_object_get(question->json, name));
    return text == NULL ? "" : text;
}

/* Returns: the place of TEXT among the COUNT WORDS; COUNT if it is none of them. */
static unsigned find_word(const char *const *words, unsigned count, const char *text)
{
    unsigned place = 0;
    while (place < count && (words[place] == NULL || strcmp(words[place], text) != 0))
        place++;
    return place;
}

/* ---- What there is ---- */

static json_t *describe(const struct question *question, const struct kz_subscription *address)
{
    const struct kz_view view = {.machine = question->machine, .now = question->now};
    struct kz_application_view application;
    struct kz_local local;
    json_t *told_at = NULL;

    if (address->told_at != 0 &&
        kz_machine_application(view.machine, address->application, &application) &&
        kz_local_read(&view, application.queue.territory, &local))
        told_at = kz_json_instant(&local, address->told_at);
    return json_pack("{sI ss ss ss sb ss? ss? so}", "number", (json_int_t)address->number, "way",
                     ways[address->way], "address", address->text, "language",
                     languages[address->language], "confirmed", address->is_confirmed, "news",
                     news[address->news], "outcome", outcomes[address->outcome], "told_at",
                     told_at == NULL ? json_null() : told_at);
}

/* Returns: what a browser has to know to subscribe, written to OUT; NULL when that is not offered.
 */
static const char *push_key(const struct kz_push *push,
                            char out[static KZ_BASE64_SIZE(KZ_POINT_SIZE) + 1])
{
    if (push == NULL) return NULL;
    (void)kz_base64_write(kz_push_public(push), KZ_POINT_SIZE, out);
    return out;
}

static json_t *list(const struct question *question)
{
    char key[KZ_BASE64_SIZE(KZ_POINT_SIZE) + 1];
    const struct kz_subscription_requests *answers = question->answers;
    struct kz_subscription *addresses[KZ_ADDRESSES_MAX];
    unsigned count = kz_subscription_store_list(answers->book, question->application, addresses);
    json_t *own = json_array();
    json_t *open = json_array();

    for (unsigned i = 0; i < count; i++)
        (void)json_array_append_new(own, describe(question, addresses[i]));
    for (unsigned way = 0; way < KZ_WAY_END; way++)
        if (answers->has_way[way]) (void)json_array_append_new(open, json_string(ways[way]));
    return json_pack("{so ss? so}", "ways", open, "push_key", push_key(answers->push, key),
                     "addresses", own);
}

/* ---- A new address ---- */

/* Returns: whether the question about the address TEXT may be sent; then it was counted. */
static bool may_ask(const struct question *question, const char *text)
{
    struct kz_rate_limit *limits = question->answers->limits;
    uint64_t now_ms = uv_now(question->answers->loop);
    const uint64_t *application = &question->application;

    if (kz_rate_limit_wait_ms(limits, KZ_LIMIT_QUESTIONS, text, strlen(text), now_ms) > 0 ||
        kz_rate_limit_wait_ms(limits, KZ_LIMIT_QUESTIONS, application, sizeof *application,
                              now_ms) > 0)
        return false;
    kz_rate_limit_count(limits, KZ_LIMIT_QUESTIONS, text, strlen(text), now_ms);
    kz_rate_limit_count(limits, KZ_LIMIT_QUESTIONS, application, sizeof *application, now_ms);
    return true;
}

/* Returns: the address of the application that has this WAY and TEXT; NULL: none. */
static struct kz_subscription *find(const struct question *question, enum kz_way way,
                                    const char *text)
{
    struct kz_subscription *addresses[KZ_ADDRESSES_MAX];
    unsigned count =
        kz_subscription_store_list(question->answers->book, question->application, addresses);

    for (unsigned i = 0; i < count; i++)
        if (addresses[i]->way == way && strcmp(addresses[i]->text, text) == 0) return addresses[i];
    return NULL;
}

/* Returns: a new address; NULL: the application has enough. */
static struct kz_subscription *make(const struct question *question, enum kz_way way,
                                    const char *text)
{
    struct kz_subscription *addresses[KZ_ADDRESSES_MAX];
    struct kz_subscription_store *book = question->answers->book;

    if (kz_subscription_store_list(book, question->application, addresses) == KZ_ADDRESSES_MAX)
        return NULL;
    struct kz_subscription *address = kz_subscription_store_add(book, question->application);
    address->way = (uint8_t)way;
    address->text = kz_allocator_system.allocate(NULL, strlen(text) + 1);
    memcpy(address->text, text, strlen(text));
    memcpy(address->code, question->code, sizeof address->code);
    return address;
}

/* Reads the bytes NAME of a browser's subscription. */
static bool read_key(const struct question *question, const char *name, uint8_t *out, size_t size)
{
    const json_t *keys = json_object_get(question->json, "keys");
    const char *text = json_string_value(json_object_get(keys, name));
    size_t read = 0;

    return text != NULL && kz_base64_read(text, strlen(text), out, size, &read) && read == size;
}

/* Returns: what is wrong with the address that the family gives; NULL when it is right. */
static json_t *judge(const struct question *question, enum kz_way way)
{
    const struct kz_subscription_requests *answers = question->answers;
    const char *text = text_of(question, "address");
    uint8_t key[KZ_POINT_SIZE];

    if (way == KZ_WAY_END || !answers->has_way[way])
        return problem("invalid", "way: one of `ways`, as the list has them");
    if (find_word(languages, 3, text_of(question, "language")) == 3)
        return problem("invalid", "language: kk, ru or en");
    if (way == KZ_WAY_PUSH) {
        if (!kz_push_allows(answers->push, text))
            return problem("invalid", "address: this push service is not on the operator's list");
        return read_key(question, "p256dh", key, KZ_POINT_SIZE) &&
                       read_key(question, "auth", key, KZ_PUSH_SECRET_SIZE)
                   ? NULL
                   : problem("invalid", "keys: p256dh and auth, in base64");
    }
    if (!kz_subscription_is_right(way, text))
        return problem("invalid", way == KZ_WAY_MAIL
                                      ? "address: name@example.kz, without spaces"
                                      : "address: 3 to 64 letters, digits and +@_.-");
    return may_ask(question, text)
               ? NULL
               : problem("too_many", "3 questions a day for an address, and for an application");
}

/* Has the owner of ADDRESS asked whether he wants it. A browser asked its owner itself. */
static void begin_to_ask(const struct question *question, struct kz_subscription *address)
{
    if (address->way == KZ_WAY_PUSH) {
        (void)read_key(question, "p256dh", address->push_key, KZ_POINT_SIZE);
        (void)read_key(question, "auth", address->push_secret, KZ_PUSH_SECRET_SIZE);
        address->is_confirmed = true;
    } else if (!address->is_confirmed) {
        ssize_t size = getrandom(address->token, sizeof address->token, 0);
        KZ_ASSERT(size == sizeof address->token); /* so little comes in one piece (getrandom(2)) */
        address->outcome = KZ_OUTCOME_NONE;
        address->told_at = 0;
    }
}

static json_t *add(const struct question *question)
{
    struct kz_subscription_requests *answers = question->answers;
    enum kz_way way = find_word(ways, KZ_WAY_END, text_of(question, "way"));
    json_t *wrong = judge(question, way);
    struct kz_error error;

    if (wrong != NULL) return wrong;
    struct kz_subscription *known = find(question, way, text_of(question, "address"));
    struct kz_subscription *address =
        known != NULL ? known : make(question, way, text_of(question, "address"));
    if (address == NULL) return problem("invalid", "an application has at most 5 addresses");
    address->language = (uint8_t)find_word(languages, 3, text_of(question, "language"));
    begin_to_ask(question, address);
    kz_dispatcher_settle(answers->teller, address);
    if (kz_subscription_store_put(answers->book, address, &error) == KZ_OK) {
        kz_dispatcher_look(answers->teller, address);
        return list(question);
    }
    wrong = problem("busy", error.text);
    if (known == NULL) (void)kz_subscription_store_erase(answers->book, address, &error);
    return wrong;
}

/* ---- The others ---- */

static json_t *erase(const struct question *question)
{
    struct kz_subscription *addresses[KZ_ADDRESSES_MAX];
    struct kz_subscription_store *book = question->answers->book;
    const json_t *number = json_object_get(question->json, "number");
    unsigned count = kz_subscription_store_list(book, question->application, addresses);
    struct kz_error error = {.status = KZ_OK};

    for (unsigned i = 0; i < count; i++)
        if (number == NULL || json_integer_value(number) == (json_int_t)addresses[i]->number)
            (void)kz_subscription_store_erase(book, addresses[i], &error);
    return error.status == KZ_OK ? list(question) : problem("busy", error.text);
}

static json_t *confirm(const struct question *question)
{
    struct kz_subscription *addresses[KZ_ADDRESSES_MAX];
    struct kz_subscription_requests *answers = question->answers;
    unsigned count = kz_subscription_store_list(answers->book, question->application, addresses);
    uint8_t token[KZ_ID_SIZE];
    struct kz_error error;

    if (!kz_hex_read(text_of(question, "token"), token, sizeof token))
        return problem("invalid", "token: 32 hexadecimal digits");
    for (unsigned i = 0; i < count; i++) {
        struct kz_subscription *address = addresses[i];
        if (memcmp(address->token, token, sizeof token) != 0) continue;
        if (!address->is_confirmed) {
            address->is_confirmed = true;
            address->changed_at = question->now; /* what happened since is news */
            if (kz_subscription_store_put(answers->book, address, &error) != KZ_OK) {
                address->is_confirmed = false;
                return problem("busy", error.text);
            }
            kz_dispatcher_look(answers->teller, address);
        }
        return json_pack("{sb}", "confirmed", 1);
    }
    return problem("not_found", "the address was erased, or this is an old link");
}

/* Returns: whether the question has the code of its application. */
static bool is_family(struct question *question)
{
    uint8_t hash[KZ_HASH_SIZE];

    if (kezek_hash_code(text_of(question, "code"), hash, NULL) != KEZEK_OK ||
        !kz_machine_secret(question->machine, question->application, question->code))
        return false;
    return kz_sha256_is_equal(hash, question->code, sizeof question->code);
}

static json_t *answer(struct question *question)
{
    static const struct {
        const char *name;
        json_t *(*run)(const struct question *question);
    } table[] = {{"list", list}, {"add", add}, {"erase", erase}};
    const char *name = text_of(question, "do");

    if (question->machine == NULL) return problem("busy", "the copy of the ledger is behind");
    if (strcmp(name, "confirm") == 0) return confirm(question);
    if (!is_family(question)) return problem("unauthorized", "this is not the application's code");
    for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
        if (strcmp(table[i].name, name) == 0) return table[i].run(question);
    return problem("invalid", "do: list, add, erase or confirm");
}

void kz_subscription_requests_take(void *context, const char *line, char out[KZ_IPC_REPLY_SIZE])
{
    struct kz_subscription_requests *answers = context;
    json_t *json = json_loads(line, JSON_REJECT_DUPLICATES, NULL);
    struct question question = {
        .answers = answers,
        .json = json,
        .application = (uint64_t)json_integer_value(json_object_get(json, "application")),
    };

    question.machine = answers->look(answers->context, &question.now);
    json_t *told = answer(&question);
    size_t size = json_dumpb(told, out, KZ_IPC_REPLY_SIZE - 2, JSON_COMPACT);
    out[size < KZ_IPC_REPLY_SIZE - 1 ? size : 0] = '\0';
    json_decref(told);
    json_decref(json);
}
