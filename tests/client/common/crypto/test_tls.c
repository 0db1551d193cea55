/* SPDX-License-Identifier: Apache-2.0 */
/* Both sides of a session, in memory. */
#include "tests/client/common/crypto/pair.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define LARGE_SIZE (1024u * 1024 + 7)

static int set_up(void **state)
{
    struct pair *pair = malloc(sizeof *pair);
    pair_init(pair);
    *state = pair;
    return 0;
}

static int tear_down(void **state)
{
    pair_finish(*state);
    free(*state);
    return 0;
}

static void each_side_learns_the_other_ones_key(void **state)
{
    struct pair *pair = *state;

    pair_connect(pair);
    assert_memory_equal(kz_tls_peer_key(pair->server.tls), kz_key_public(pair->client.key),
                        KZ_KEY_SIZE);
    assert_memory_equal(kz_tls_peer_key(pair->client.tls), kz_key_public(pair->server.key),
                        KZ_KEY_SIZE);
}

/* Nobody is ready too early, no byte is lost between handshake and plaintext. */
static void a_session_works_byte_by_byte(void **state)
{
    struct pair *pair = *state;
    struct side *server = &pair->server;
    struct side *client = &pair->client;
    uint8_t plain[8];

    assert_int_equal(pair_carry(server, client, 0, NULL), KZ_OK);
    while (!kz_tls_is_ready(server->tls)) {
        struct side *from = client->output.size > 0 ? client : server;
        assert_true(from->output.size > 0);
        assert_int_equal(pair_carry(from, from == client ? server : client, 1, NULL), KZ_OK);
    }
    assert_true(kz_tls_is_ready(client->tls));
    assert_true(kz_tls_write(client->tls, (const uint8_t *)"hello", 5, &client->output));
    assert_false(kz_tls_is_inside_record(server->tls));
    while (client->output.size > 1) {
        assert_int_equal(pair_read(client, server, 1, plain, sizeof plain), 0);
        assert_true(kz_tls_is_inside_record(server->tls));
    }
    assert_int_equal(pair_read(client, server, 1, plain, sizeof plain), 5);
    assert_memory_equal(plain, "hello", 5);
    assert_false(kz_tls_is_inside_record(server->tls));
}

/* A client may speak right behind its last message of the handshake. */
static void what_follows_the_handshake_is_left(void **state)
{
    struct pair *pair = *state;
    struct side *server = &pair->server;
    struct side *client = &pair->client;
    uint8_t plain[8];

    assert_int_equal(pair_carry(server, client, 0, NULL), KZ_OK);
    assert_int_equal(pair_carry(client, server, client->output.size, NULL), KZ_OK);
    assert_int_equal(pair_carry(server, client, server->output.size, NULL), KZ_OK);
    assert_true(kz_tls_write(client->tls, (const uint8_t *)"early", 5, &client->output));
    assert_int_equal(pair_carry(client, server, client->output.size, NULL), KZ_OK);
    assert_true(kz_tls_is_ready(server->tls));
    assert_int_equal(client->output.size, 5 + 22);
    assert_int_equal(pair_read(client, server, client->output.size, plain, sizeof plain), 5);
    assert_memory_equal(plain, "early", 5);
}

static void much_at_once_arrives_whole_in_large_records(void **state)
{
    struct pair *pair = *state;
    uint8_t *sent = malloc(LARGE_SIZE);
    uint8_t *got = malloc(LARGE_SIZE + 1);
    size_t at = 0;

    for (size_t i = 0; i < LARGE_SIZE; i++)
        sent[i] = (uint8_t)(i * 31 >> 3);
    pair_connect(pair);
    assert_true(kz_tls_write(pair->server.tls, sent, LARGE_SIZE, &pair->server.output));
    assert_int_equal(pair->server.output.size, LARGE_SIZE + 65 * 22);
    assert_int_equal(pair->server.output.capacity, pair->server.output.size);

    /* In pieces of whatever size, into rooms that are too small. */
    while (pair->server.output.size > 0) {
        size_t piece = pair->server.output.size < 70001 ? pair->server.output.size : 70001;
        at += pair_read(&pair->server, &pair->client, piece, got + at,
                        LARGE_SIZE + 1 - at < 50000 ? LARGE_SIZE + 1 - at : 50000);
    }
    at += pair_read(&pair->server, &pair->client, 0, got + at, LARGE_SIZE + 1 - at);
    assert_int_equal(at, LARGE_SIZE);
    assert_memory_equal(got, sent, LARGE_SIZE);
    free(sent);
    free(got);
}

static void a_changed_byte_ends_the_session(void **state)
{
    struct pair *pair = *state;
    struct kz_error error = {0};
    uint8_t plain[8];
    size_t size = 99;

    pair_connect(pair);
    assert_true(kz_tls_write(pair->client.tls, (const uint8_t *)"hello", 5, &pair->client.output));
    pair->client.output.bytes[7] ^= 1;
    struct kz_tls_input input = {pair->client.output.bytes, pair->client.output.size};
    assert_int_equal(kz_tls_read(pair->server.tls, &input, &pair->server.output, plain,
                                 sizeof plain, &size, &error),
                     KZ_MALFORMED);
    assert_int_equal(size, 99);

    /* The other side is told. */
    input = (struct kz_tls_input){pair->server.output.bytes, pair->server.output.size};
    assert_int_equal(kz_tls_read(pair->client.tls, &input, &pair->client.output, plain,
                                 sizeof plain, &size, &error),
                     KZ_MALFORMED);
    assert_non_null(strstr(error.text, "the other side ended the session"));
}

static void nothing_comes_after_an_end(void **state)
{
    struct pair *pair = *state;
    uint8_t plain[8];

    pair_connect(pair);
    assert_true(kz_tls_write(pair->client.tls, (const uint8_t *)"last", 4, &pair->client.output));
    kz_tls_shutdown(pair->client.tls, &pair->client.output);
    size_t size = pair->client.output.size;
    assert_int_equal(pair_read(&pair->client, &pair->server, size, plain, sizeof plain), 4);
    assert_int_equal(pair->client.output.size, 0);

    /* The other direction still works. */
    assert_true(kz_tls_write(pair->server.tls, (const uint8_t *)"bye", 3, &pair->server.output));
    size = pair->server.output.size;
    assert_int_equal(pair_read(&pair->server, &pair->client, size, plain, sizeof plain), 3);
}

/* More records than one key is good for: keys change on the way. */
static void a_long_session_goes_on(void **state)
{
    struct pair *pair = *state;
    uint8_t sent[24] = {0}, plain[32];
    uint64_t longer = 0;

    pair_connect(pair);
    for (uint32_t i = 0; i < 590000; i++) {
        memcpy(sent, &i, 4);
        assert_true(kz_tls_write(pair->client.tls, sent, sizeof sent, &pair->client.output));
        size_t size = pair->client.output.size;
        longer += size > sizeof sent + 22;
        assert_int_equal(pair_read(&pair->client, &pair->server, size, plain, sizeof plain), 24);
        assert_memory_equal(plain, sent, sizeof sent);
    }
    assert_int_equal(longer, 590000 / 65537);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(each_side_learns_the_other_ones_key, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_session_works_byte_by_byte, set_up, tear_down),
        cmocka_unit_test_setup_teardown(what_follows_the_handshake_is_left, set_up, tear_down),
        cmocka_unit_test_setup_teardown(much_at_once_arrives_whole_in_large_records, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(a_changed_byte_ends_the_session, set_up, tear_down),
        cmocka_unit_test_setup_teardown(nothing_comes_after_an_end, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_long_session_goes_on, set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
