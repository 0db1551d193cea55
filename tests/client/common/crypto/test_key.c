/* SPDX-License-Identifier: Apache-2.0 */
#include "client/common/crypto/ed25519_key.h"

#include "statemachine/base/hex.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

/* The first key of RFC 8032, section 7.1, as `openssl genpkey` writes it. */
#define PUBLIC_KEY "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"
#define PRIVATE_KEY                                                      \
    "-----BEGIN PRIVATE KEY-----\n"                                      \
    "MC4CAQAwBQYDK2VwBCIEIJ1hsZ3v/VpguoRK9JLsLMREScVpezJpGXA7rAMcrn9g\n" \
    "-----END PRIVATE KEY-----\n"

static char folder[] = "/tmp/kezek-test-key-XXXXXX";
static char path[64];

static int set_up(void **state)
{
    (void)state;
    strcpy(folder + sizeof folder - 7, "XXXXXX");
    assert_non_null(mkdtemp(folder));
    snprintf(path, sizeof path, "%s/key", folder);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    unlink(path);
    return rmdir(folder); /* nothing else was left there */
}

static void write_file(const char *text, mode_t mode)
{
    int file = open(path, O_CREAT | O_TRUNC | O_WRONLY, 0600);

    assert_true(file >= 0);
    assert_int_equal(write(file, text, strlen(text)), strlen(text));
    assert_int_equal(fchmod(file, mode), 0);
    close(file);
}

static void a_missing_key_is_made_once(void **state)
{
    struct kz_key *first = NULL;
    struct kz_key *second = NULL;
    struct kz_error error = {0};
    struct stat facts;
    (void)state;

    assert_int_equal(kz_key_read(path, &first, &error), KZ_NOT_FOUND);
    assert_int_equal(kz_key_open(path, &first, &error), KZ_OK);
    assert_int_equal(stat(path, &facts), 0);
    assert_int_equal(facts.st_mode & 07777, 0600);
    assert_int_equal(kz_key_open(path, &second, &error), KZ_OK);
    assert_memory_equal(kz_key_public(first), kz_key_public(second), KZ_KEY_SIZE);
    kz_key_destroy(first);
    kz_key_destroy(second);
}

#define PROCESSES 8

/* Returns, in a child process, through TO: the public key that it got. */
static void open_and_tell(int to)
{
    struct kz_key *key;

    if (kz_key_open(path, &key, NULL) != KZ_OK) _exit(1);
    _exit(write(to, kz_key_public(key), KZ_KEY_SIZE) != KZ_KEY_SIZE);
}

static void processes_that_start_together_get_one_key(void **state)
{
    int ends[2];
    uint8_t keys[PROCESSES][KZ_KEY_SIZE];
    (void)state;

    assert_int_equal(pipe(ends), 0);
    for (int i = 0; i < PROCESSES; i++)
        if (fork() == 0) open_and_tell(ends[1]);
    for (int i = 0; i < PROCESSES; i++) {
        int status;
        assert_true(wait(&status) > 0);
        assert_int_equal(status, 0);
        assert_int_equal(read(ends[0], keys[i], KZ_KEY_SIZE), KZ_KEY_SIZE);
        assert_memory_equal(keys[i], keys[0], KZ_KEY_SIZE);
    }
    close(ends[0]);
    close(ends[1]);
}

static void a_key_of_openssl_is_read_and_signs(void **state)
{
    uint8_t expected[KZ_SIGNATURE_SIZE], signature[KZ_SIGNATURE_SIZE], spki[KZ_KEY_SPKI_SIZE];
    char hex[2 * KZ_KEY_HASH_SIZE + 1];
    uint8_t hash[KZ_KEY_HASH_SIZE];
    struct kz_key *key;
    (void)state;

    write_file("the first key of RFC 8032\n" PRIVATE_KEY, 0400);
    assert_int_equal(kz_key_open(path, &key, NULL), KZ_OK);
    assert_string_equal(kz_hex_write(kz_key_public(key), KZ_KEY_SIZE, hex), PUBLIC_KEY);
    kz_key_spki(kz_key_public(key), spki);
    assert_true(kz_key_sign(key, "", 0, signature));
    assert_true(kz_signature_verify(spki, sizeof spki, "", 0, signature));
    assert_true(kz_hex_read("e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e06522490155"
                            "5fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b",
                            expected, sizeof expected));
    assert_memory_equal(signature, expected, sizeof expected);
    kz_key_hash(kz_key_public(key), hash);
    assert_string_equal(kz_hex_write(hash, sizeof hash, hex),
                        "06e3fd8fda29bb60ab59557de61edb0aecdb231134be30e75b455f8e1b792fa9");
    kz_key_destroy(key);
}

static void files_without_a_good_key_are_refused_with_a_sentence(void **state)
{
    static const struct {
        const char *text;
        mode_t mode;
        enum kz_status status;
        const char *part;
    } CASES[] = {
        {PRIVATE_KEY, 0660, KZ_USAGE, "chmod 600 /tmp/kezek-test-key-"},
        {PRIVATE_KEY, 0604, KZ_USAGE, "other users can read the key /tmp/"},
        {"", 0600, KZ_MALFORMED, "has no Ed25519 key"},
        {"root:x:0:0:root:/root:/bin/bash\n", 0644, KZ_MALFORMED, "has no Ed25519 key"},
        {"-----BEGIN PRIVATE KEY-----\nMC4C\n-----END PRIVATE KEY-----\n", 0600, KZ_MALFORMED,
         "has no Ed25519 key"},
        {"-----BEGIN PRIVATE KEY-----\n" /* P-256 */
         "MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgfnBDFnEKxECK7fME\n"
         "LASEYINtbzRgeMnJlbaaXdFmoumhRANCAAR/DrmxYOTY7kDSNg4n/OuxZrshG5aE\n"
         "WmIFqdgRmgjSjhNkEzcLV9F4Cc84L/j0x+kGGst6B80L5RFnaInNZOdM\n"
         "-----END PRIVATE KEY-----\n",
         0600, KZ_MALFORMED, "has no Ed25519 key"},
        {"-----BEGIN ENCRYPTED PRIVATE KEY-----\nMC4C\n-----END ENCRYPTED PRIVATE KEY-----\n", 0600,
         KZ_MALFORMED, "without a passphrase"},
    };
    (void)state;

    for (size_t i = 0; i < sizeof CASES / sizeof CASES[0]; i++) {
        struct kz_key *key = NULL;
        struct kz_error error = {0};
        write_file(CASES[i].text, CASES[i].mode);
        assert_int_equal(kz_key_open(path, &key, &error), CASES[i].status);
        assert_non_null(strstr(error.text, CASES[i].part));
        assert_non_null(strstr(error.text, path));
        assert_null(key);
    }
}

static void what_is_no_file_is_refused(void **state)
{
    struct kz_key *key = NULL;
    struct kz_error error = {0};
    (void)state;

    assert_int_equal(kz_key_open(folder, &key, &error), KZ_MALFORMED);
    assert_int_equal(mkfifo(path, 0600), 0); /* would be waited for */
    assert_int_equal(kz_key_open(path, &key, &error), KZ_MALFORMED);
    unlink(path);
    assert_int_equal(kz_key_open("/nowhere/key", &key, &error), KZ_IO);
    assert_non_null(strstr(error.text, "cannot write /nowhere/key: No such file"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_missing_key_is_made_once, set_up, tear_down),
        cmocka_unit_test_setup_teardown(processes_that_start_together_get_one_key, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(a_key_of_openssl_is_read_and_signs, set_up, tear_down),
        cmocka_unit_test_setup_teardown(files_without_a_good_key_are_refused_with_a_sentence,
                                        set_up, tear_down),
        cmocka_unit_test_setup_teardown(what_is_no_file_is_refused, set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
