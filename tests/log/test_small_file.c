/* SPDX-License-Identifier: Apache-2.0 */
/* Small files: after a write that stopped anywhere, and after damage to one copy, the file holds
 * the old or the new content. */
#include "tests/log/failing.h"
#include "tests/log/fixture.h"

#include "log/files/identity_and_vote_file.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"

#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define NAME "vote"

static const uint8_t old_content[KZ_CONTENT_SIZE] = "the vote of the term before";
static const uint8_t new_content[KZ_CONTENT_SIZE] = "the vote of this term";

static const uint8_t other_content[KZ_CONTENT_SIZE] = "the vote of the next term";

static bool writes_torn; /* the next write of other_content stops in its middle, and fails */

ssize_t pwrite(int file, const void *bytes, size_t size, off_t offset)
{
    static ssize_t (*real)(int, const void *, size_t, off_t);
    if (real == NULL) *(void **)&real = dlsym(RTLD_NEXT, "pwrite");
    if (writes_torn && memcmp((const uint8_t *)bytes + 16, other_content, 32) == 0) {
        (void)real(file, bytes, size / 2, offset);
        errno = EIO;
        return -1;
    }
    return call_fails() ? -1 : real(file, bytes, size, offset);
}

/* ---- The file ---- */

static FILE *open_file(const char *mode)
{
    char path[PATH_SIZE + 32];
    (void)snprintf(path, sizeof path, "%s/" NAME, directory);
    FILE *file = fopen(path, mode);
    assert_non_null(file);
    return file;
}

static void get_bytes(uint8_t out[static KZ_METADATA_FILE_SIZE])
{
    FILE *file = open_file("rb");
    assert_int_equal(fread(out, 1, KZ_METADATA_FILE_SIZE, file), KZ_METADATA_FILE_SIZE);
    assert_int_equal(fgetc(file), EOF);
    (void)fclose(file);
}

static void put_bytes(const uint8_t *bytes, size_t size)
{
    FILE *file = open_file("wb");
    assert_int_equal(fwrite(bytes, 1, size, file), size);
    (void)fclose(file);
}

static void put_content(const uint8_t content[static KZ_CONTENT_SIZE])
{
    struct kz_error error;
    assert_int_equal(kz_metadata_file_write(directory, NAME, content, &error), KZ_OK);
}

static enum kz_status status_of_reading(uint8_t out[static KZ_CONTENT_SIZE])
{
    struct kz_error error = {.text = ""};
    enum kz_status status = kz_metadata_file_read(directory, NAME, out, &error);
    if (status != KZ_OK) assert_non_null(strstr(error.text, NAME));
    return status;
}

static bool holds(const uint8_t content[static KZ_CONTENT_SIZE])
{
    uint8_t found[KZ_CONTENT_SIZE];
    assert_int_equal(status_of_reading(found), KZ_OK);
    return memcmp(found, content, KZ_CONTENT_SIZE) == 0;
}

/* ---- Cases ---- */

static void content_is_read_as_written(void **state)
{
    (void)state;
    uint8_t content[KZ_CONTENT_SIZE];
    assert_int_equal(status_of_reading(content), KZ_NOT_FOUND);
    memset(content, 0xab, sizeof content);
    put_content(content);
    assert_true(holds(content));
    put_content(new_content);
    assert_true(holds(new_content));
}

static void the_bytes_are_the_documented_ones(void **state)
{
    (void)state;
    uint8_t bytes[KZ_METADATA_FILE_SIZE];
    put_content(old_content);
    put_content(new_content);
    get_bytes(bytes);
    assert_memory_equal(bytes, "vote\0\0\0\0\1\0\0\0\0\0\0\0", 16);
    assert_memory_equal(bytes + 16, new_content, sizeof new_content);
    assert_int_equal(kz_get_u64(bytes + 4088), kz_checksum(bytes, 4088));
    assert_memory_equal(bytes, bytes + KZ_COPY_SIZE, KZ_COPY_SIZE);
}

static void a_write_whose_nth_call_fails_leaves_one_of_the_two(void **state)
{
    (void)state;
    static const int codes[] = {EIO, ENOSPC};
    for (size_t i = 0; i < sizeof codes / sizeof codes[0]; i++) {
        enum kz_status status = KZ_IO;
        int n = 0;
        for (; status != KZ_OK; n++) {
            struct kz_error error = {.text = ""};
            put_content(old_content);
            call_errno = codes[i];
            calls_left = n;
            status = kz_metadata_file_write(directory, NAME, new_content, &error);
            calls_left = -1;
            if (status != KZ_OK) assert_non_null(strstr(error.text, NAME));
            assert_true(holds(new_content) || (status != KZ_OK && holds(old_content)));
        }
        assert_int_equal(n, 5); /* each copy: a write and a sync */
    }
}

/* Makes what a write of NEXT over the file's bytes BEFORE leaves when it stops after CUT bytes of
 * the copy WHICH. */
static void tear(const uint8_t before[static KZ_METADATA_FILE_SIZE],
                 const uint8_t next[static KZ_COPY_SIZE], size_t which, size_t cut)
{
    uint8_t bytes[KZ_METADATA_FILE_SIZE];
    memcpy(bytes, before, sizeof bytes);
    if (which == 1) memcpy(bytes, next, KZ_COPY_SIZE);
    memcpy(bytes + which * KZ_COPY_SIZE, next, cut);
    put_bytes(bytes, sizeof bytes);
}

/* The next write may be torn too: it must not begin with the only copy that is whole. */
static void a_write_torn_at_any_byte_leaves_one_of_the_two(void **state)
{
    (void)state;
    uint8_t before[KZ_METADATA_FILE_SIZE];
    uint8_t next[KZ_COPY_SIZE];
    put_content(old_content);
    get_bytes(before);
    kz_metadata_file_encode(NAME, new_content, next);
    for (size_t which = 0; which < 2; which++) {
        for (size_t cut = 0; cut <= KZ_COPY_SIZE; cut += cut < 64 ? 1 : 16) {
            bool is_new = which == 1 || cut == KZ_COPY_SIZE;
            const uint8_t *content = is_new ? new_content : old_content;
            tear(before, next, which, cut);
            assert_true(holds(content));

            struct kz_error error;
            writes_torn = true;
            assert_int_equal(kz_metadata_file_write(directory, NAME, other_content, &error), KZ_IO);
            writes_torn = false;
            assert_true(holds(content));
        }
    }
}

static void damage_to_either_copy_loses_nothing_and_the_next_write_heals_it(void **state)
{
    (void)state;
    for (size_t at = 0; at < KZ_METADATA_FILE_SIZE; at += 149) {
        uint8_t bytes[KZ_METADATA_FILE_SIZE];
        put_content(old_content);
        get_bytes(bytes);
        bytes[at] ^= 0x10;
        put_bytes(bytes, sizeof bytes);
        assert_true(holds(old_content));

        put_content(new_content);
        get_bytes(bytes);
        assert_memory_equal(bytes, bytes + KZ_COPY_SIZE, KZ_COPY_SIZE);
        assert_true(holds(new_content));
    }
}

static void damage_to_both_copies_is_told(void **state)
{
    (void)state;
    uint8_t bytes[KZ_METADATA_FILE_SIZE];
    uint8_t found[KZ_CONTENT_SIZE];
    put_content(old_content);
    get_bytes(bytes);
    bytes[30] ^= 1;
    bytes[KZ_COPY_SIZE + 4000] ^= 1;
    put_bytes(bytes, sizeof bytes);
    assert_int_equal(status_of_reading(found), KZ_CORRUPT);
    put_bytes(bytes, 0);
    assert_int_equal(status_of_reading(found), KZ_CORRUPT);
}

static void a_file_of_another_name_is_damaged(void **state)
{
    (void)state;
    uint8_t copy[KZ_COPY_SIZE];
    uint8_t found[KZ_CONTENT_SIZE];
    kz_metadata_file_encode("identity", old_content, copy);
    put_bytes(copy, sizeof copy);
    assert_int_equal(status_of_reading(found), KZ_CORRUPT);
}

static void a_later_format_is_told(void **state)
{
    (void)state;
    uint8_t copy[KZ_COPY_SIZE];
    uint8_t found[KZ_CONTENT_SIZE];
    kz_metadata_file_encode(NAME, old_content, copy);
    copy[8] = 2;
    kz_put_u64(copy + KZ_COPY_SIZE - 8, kz_checksum(copy, KZ_COPY_SIZE - 8));
    put_bytes(copy, sizeof copy);
    assert_int_equal(status_of_reading(found), KZ_NEWER);
    struct kz_error error;
    assert_int_equal(kz_metadata_file_read(directory, NAME, found, &error), KZ_NEWER);
    assert_non_null(strstr(error.text, "later version"));
}

static const char *path_of_file(void)
{
    static char path[PATH_SIZE + 32];
    (void)snprintf(path, sizeof path, "%s/" NAME, directory);
    return path;
}

static ino_t inode_of_file(void)
{
    struct stat file;
    assert_int_equal(lstat(path_of_file(), &file), 0);
    return file.st_ino;
}

/* A process without standard input gets the descriptor 0 for the file. */
static void only_a_file_without_an_intact_copy_needs_new_space(void **state)
{
    (void)state;
    (void)close(STDIN_FILENO);
    put_content(old_content);
    ino_t inode = inode_of_file();
    errno = ENOENT;
    put_content(new_content);
    assert_true(holds(new_content));
    assert_int_equal(inode_of_file(), inode);

    put_bytes(old_content, sizeof old_content);
    put_content(new_content);
    assert_true(holds(new_content));
    assert_int_not_equal(inode_of_file(), inode);
}

/* A link to itself cannot be opened, and a directory or a named pipe cannot be read. */
static void a_file_that_cannot_be_read_is_neither_damaged_nor_replaced(void **state)
{
    (void)state;
    uint8_t found[KZ_CONTENT_SIZE];
    struct kz_error error;
    assert_int_equal(symlink(NAME, path_of_file()), 0);
    assert_int_equal(status_of_reading(found), KZ_IO);
    assert_int_equal(kz_metadata_file_write(directory, NAME, new_content, &error), KZ_IO);
    assert_non_null(strstr(error.text, "cannot open"));

    assert_int_equal(remove(path_of_file()) | mkdir(path_of_file(), 0700), 0);
    assert_int_equal(status_of_reading(found), KZ_IO);

    assert_int_equal(remove(path_of_file()) | mkfifo(path_of_file(), 0600), 0);
    assert_int_equal(kz_metadata_file_write(directory, NAME, new_content, &error), KZ_IO);
    assert_non_null(strstr(error.text, "cannot read"));
}

static void an_identity_with_a_right_checksum_can_still_be_damaged(void **state)
{
    (void)state;
    uint8_t content[KZ_CONTENT_SIZE];
    struct kz_identity identity;
    struct kz_vote vote;
    memset(content, 0xff, sizeof content);
    assert_int_equal(kz_metadata_file_write(directory, "identity", content, NULL), KZ_OK);
    assert_int_equal(kz_identity_read(directory, &identity, &vote, NULL), KZ_CORRUPT);
}

static void assert_blank_identity(void)
{
    struct kz_identity identity = {.id = 9};
    struct kz_vote vote = {.term = 9};
    assert_int_equal(kz_identity_read_or_blank(directory, &identity, &vote, NULL), KZ_OK);
    assert_int_equal(identity.id | vote.term, 0);
}

static void only_a_missing_or_undecodable_identity_counts_as_blank(void **state)
{
    (void)state;
    char path[PATH_SIZE + 32];
    uint8_t copy[KZ_COPY_SIZE];
    struct kz_identity identity;
    struct kz_vote vote;
    (void)snprintf(path, sizeof path, "%s/identity", directory);
    assert_blank_identity();

    put_bytes(old_content, sizeof old_content);
    assert_int_equal(rename(path_of_file(), path), 0);
    assert_blank_identity();

    kz_metadata_file_encode("identity", old_content, copy);
    copy[8] = 2;
    kz_put_u64(copy + KZ_COPY_SIZE - 8, kz_checksum(copy, KZ_COPY_SIZE - 8));
    put_bytes(copy, sizeof copy);
    assert_int_equal(rename(path_of_file(), path), 0);
    assert_int_equal(kz_identity_read(directory, &identity, &vote, NULL), KZ_NEWER);
    assert_blank_identity();

    assert_int_equal(remove(path), 0);
    assert_int_equal(symlink("identity", path), 0);
    assert_int_equal(kz_identity_read_or_blank(directory, &identity, &vote, NULL), KZ_IO);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(content_is_read_as_written),
        CASE(the_bytes_are_the_documented_ones),
        CASE(a_write_whose_nth_call_fails_leaves_one_of_the_two),
        CASE(a_write_torn_at_any_byte_leaves_one_of_the_two),
        CASE(damage_to_either_copy_loses_nothing_and_the_next_write_heals_it),
        CASE(damage_to_both_copies_is_told),
        CASE(a_later_format_is_told),
        CASE(only_a_file_without_an_intact_copy_needs_new_space),
        CASE(a_file_that_cannot_be_read_is_neither_damaged_nor_replaced),
        CASE(an_identity_with_a_right_checksum_can_still_be_damaged),
        CASE(only_a_missing_or_undecodable_identity_counts_as_blank),
        CASE(a_file_of_another_name_is_damaged),
    };
    return cmocka_run_group_tests_name("small_file", tests, NULL, NULL);
}
