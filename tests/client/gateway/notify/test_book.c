/* SPDX-License-Identifier: Apache-2.0 */
/* The book of addresses comes back as it was, whatever was cut off, and nothing erased stays. */
#include "tests/statemachine/base/testing.h"

#include "client/gateway/notify/subscription_store.h"
#include "statemachine/base/hex.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

static char directory[64];
static char path[80];

static bool directory_sync_fails;
static bool data_sync_fails; /* and loses the last byte, as a failed write-back loses data */

int __real_fsync(int file);
int __wrap_fsync(int file);
int __real_fdatasync(int file);
int __wrap_fdatasync(int file);

int __wrap_fsync(int file)
{
    struct stat about;
    assert_int_equal(fstat(file, &about), 0);
    if (!directory_sync_fails || !S_ISDIR(about.st_mode)) return __real_fsync(file);
    errno = EIO;
    return -1;
}

int __wrap_fdatasync(int file)
{
    if (!data_sync_fails) return __real_fdatasync(file);
    assert_int_equal(ftruncate(file, lseek(file, 0, SEEK_END) - 1), 0);
    errno = EIO;
    return -1;
}

static int begin(void **state)
{
    (void)state;
    (void)snprintf(directory, sizeof directory, "/tmp/kezek-book-XXXXXX");
    if (mkdtemp(directory) == NULL) return -1;
    (void)snprintf(path, sizeof path, "%s/addresses", directory);
    return 0;
}

static int end(void **state)
{
    char lock[80];
    (void)state;
    (void)snprintf(lock, sizeof lock, "%s/lock", directory);
    (void)unlink(path);
    (void)unlink(lock);
    return rmdir(directory);
}

static struct kz_subscription_store *open_book(void)
{
    struct kz_subscription_store *book = NULL;
    struct kz_error error = {.text = ""};
    if (kz_subscription_store_open(directory, &book, &error) != KZ_OK) fail_msg("%s", error.text);
    return book;
}

static struct kz_subscription *add(struct kz_subscription_store *book, uint64_t application,
                                   enum kz_channel way, const char *text)
{
    struct kz_subscription *address = kz_subscription_store_add(book, application);
    struct kz_error error;
    address->channel = (uint8_t)way;
    address->address = strdup(text);
    assert_int_equal(kz_subscription_store_put(book, address, &error), KZ_OK);
    return address;
}

static bool file_has(const char *text)
{
    static char bytes[65536];
    FILE *file = fopen(path, "re");
    size_t size = fread(bytes, 1, sizeof bytes, file);
    (void)fclose(file);
    return memmem(bytes, size, text, strlen(text)) != NULL;
}

static void an_address_is_these_bytes(void **state)
{
    uint8_t bytes[KZ_SUBSCRIPTION_BYTES_MAX];
    char hex[2 * KZ_SUBSCRIPTION_BYTES_MAX + 1];
    char text[] = "a@b.kz";
    struct kz_subscription read;
    struct kz_subscription address = {.number = 7,
                                      .application = 97188,
                                      .channel = KZ_CHANNEL_MAIL,
                                      .language = 1,
                                      .is_confirmed = true,
                                      .notified = {.turn = 258, .last_day = 20780, .years = 1},
                                      .notification = KZ_NOTIFICATION_TURN,
                                      .outcome = KZ_OUTCOME_SENT,
                                      .sent_at = 1796101200000,
                                      .address = text};
    (void)state;
    memset(address.code_hash, 0xc0, sizeof address.code_hash);
    memset(address.token, 0x70, sizeof address.token);
    size_t size = kz_subscription_encode(&address, bytes);
    assert_string_equal(kz_hex_write(bytes, size, hex), "0700000000000000"
                                                        "02010301"
                                                        "01000000"
                                                        "a47b010000000000"
                                                        "c0c0c0c0c0c0c0c0c0c0c0c0c0c0c0c0"
                                                        "70707070707070707070707070707070"
                                                        "0201000000000000"
                                                        "2c510000"
                                                        "8058f92fa2010000"
                                                        "0600"
                                                        "6140622e6b7a");
    assert_true(kz_subscription_decode(bytes, size, &read));
    assert_string_equal(read.address, text);
    assert_int_equal(read.notified.turn, 258);
    free(read.address);
    for (size_t less = 0; less < size; less++)
        assert_false(kz_subscription_decode(bytes, less, &read));
}

static void all_comes_back_but_what_was_erased(void **state)
{
    struct kz_subscription_store *book = open_book();
    struct kz_error error;
    struct kz_subscription *found[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    (void)state;
    (void)add(book, 5, KZ_CHANNEL_MAIL, "ana@example.kz");
    struct kz_subscription *erased = add(book, 5, KZ_CHANNEL_PROGRAM, "+77010000001");
    struct kz_subscription *push = add(book, 6, KZ_CHANNEL_PUSH, "https://push.example/1");
    memset(push->push_key, 4, sizeof push->push_key);
    assert_int_equal(kz_subscription_store_put_unsynced(book, push, &error), KZ_OK);
    assert_int_equal(kz_subscription_store_erase(book, erased, &error), KZ_OK);
    assert_true(file_has("+77010000001"));
    assert_int_equal(kz_subscription_store_compact(book, &error), KZ_OK);
    assert_false(file_has("+77010000001"));
    kz_subscription_store_close(book);

    book = open_book();
    assert_int_equal(kz_subscription_store_list(book, 5, found), 1);
    assert_string_equal(found[0]->address, "ana@example.kz");
    assert_int_equal(kz_subscription_store_list(book, 6, found), 1);
    assert_int_equal(found[0]->push_key[64], 4);
    assert_int_equal(add(book, 7, KZ_CHANNEL_MAIL, "b@example.kz")->number, 4);
    kz_subscription_store_close(book);
}

static void a_record_that_was_cut_off_is_dropped(void **state)
{
    struct stat before;
    struct stat after;
    struct kz_subscription *found[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    (void)state;
    struct kz_subscription_store *book = open_book();
    (void)add(book, 5, KZ_CHANNEL_MAIL, "ana@example.kz");
    assert_int_equal(stat(path, &before), 0);
    (void)add(book, 5, KZ_CHANNEL_MAIL, "apa@example.kz");
    assert_int_equal(stat(path, &after), 0);
    kz_subscription_store_close(book);
    for (off_t size = after.st_size - 1; size >= before.st_size; size -= 7) {
        assert_int_equal(truncate(path, size), 0);
        book = open_book();
        assert_int_equal(kz_subscription_store_list(book, 5, found), 1);
        kz_subscription_store_close(book);
    }
}

static void damage_is_told_and_nothing_is_written_over(void **state)
{
    struct kz_subscription_store *book = open_book();
    struct kz_error error = {.text = ""};
    struct stat before;
    struct stat after;
    (void)state;
    for (uint64_t application = 1; application <= 40; application++)
        (void)add(book, application, KZ_CHANNEL_MAIL, "somebody.with.a.long.name@example.kz");
    kz_subscription_store_close(book);
    assert_int_equal(stat(path, &before), 0);
    FILE *file = fopen(path, "r+e");
    assert_int_equal(fseek(file, 200, SEEK_SET), 0);
    (void)fputc('!', file);
    (void)fclose(file);
    assert_int_equal(kz_subscription_store_open(directory, &book, &error), KZ_CORRUPT);
    assert_non_null(strstr(error.text, "is damaged at byte"));
    assert_int_equal(stat(path, &after), 0);
    assert_int_equal(before.st_size, after.st_size);
}

static void what_a_full_disk_did_not_take_is_written_later(void **state)
{
    struct kz_subscription *found[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    struct kz_error error;
    struct rlimit before;
    struct stat facts;
    (void)state;
    struct kz_subscription_store *book = open_book();
    struct kz_subscription *address = add(book, 5, KZ_CHANNEL_MAIL, "ana@example.kz");
    assert_int_equal(stat(path, &facts), 0);
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &before), 0);
    (void)signal(SIGXFSZ, SIG_IGN);
    const struct rlimit full = {(rlim_t)facts.st_size + 20, before.rlim_max};
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &full), 0);
    address->notified.turn = 7;
    assert_int_equal(kz_subscription_store_put_unsynced(book, address, &error), KZ_NO_SPACE);
    assert_int_equal(kz_subscription_store_compact(book, &error),
                     KZ_OK); /* one record is no longer than before */
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &before), 0);
    kz_subscription_store_close(book);
    book = open_book();
    assert_int_equal(kz_subscription_store_list(book, 5, found), 1);
    assert_int_equal(found[0]->notified.turn, 7);
    kz_subscription_store_close(book);
}

/* Adds an address to BOOK, closes it, and checks that the address is there after a restart. */
static void check_that_the_next_address_is_kept(struct kz_subscription_store *book)
{
    struct kz_subscription *found[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    (void)add(book, 9, KZ_CHANNEL_MAIL, "next@example.kz");
    kz_subscription_store_close(book);
    book = open_book();
    assert_int_equal(kz_subscription_store_list(book, 9, found), 1);
    kz_subscription_store_close(book);
}

static void an_address_is_kept_after_a_failed_sync_of_the_directory(void **state)
{
    struct kz_subscription_store *book = open_book();
    (void)state;
    assert_int_equal(
        kz_subscription_store_erase(book, add(book, 5, KZ_CHANNEL_MAIL, "ana@example.kz"), NULL),
        KZ_OK);
    directory_sync_fails = true;
    enum kz_status status = kz_subscription_store_compact(book, NULL);
    directory_sync_fails = false;
    assert_int_equal(status, KZ_IO);
    check_that_the_next_address_is_kept(book);
}

static void an_address_is_kept_after_a_failed_sync_of_the_file(void **state)
{
    struct kz_subscription_store *book = open_book();
    struct kz_subscription *address = add(book, 5, KZ_CHANNEL_MAIL, "ana@example.kz");
    (void)state;
    data_sync_fails = true;
    enum kz_status status = kz_subscription_store_put(book, address, NULL);
    data_sync_fails = false;
    assert_int_equal(status, KZ_IO);
    check_that_the_next_address_is_kept(book);
}

static void only_addresses_are_addresses(void **state)
{
    static const struct {
        enum kz_channel way;
        bool is_right;
        const char *text;
    } table[] = {
        {KZ_CHANNEL_MAIL, true, "ana@example.kz"},
        {KZ_CHANNEL_MAIL, true, "a.b+kezek_1@mail.example.kz"},
        {KZ_CHANNEL_MAIL, false, ""},
        {KZ_CHANNEL_MAIL, false, "ana"},
        {KZ_CHANNEL_MAIL, false, "ana@example"},
        {KZ_CHANNEL_MAIL, false, "@example.kz"},
        {KZ_CHANNEL_MAIL, false, "ana@example.kz\r\nBcc: all@example.kz"},
        {KZ_CHANNEL_MAIL, false, "ana@example.kz\n"},
        {KZ_CHANNEL_MAIL, false, "ana@example.kz,apa@example.kz"},
        {KZ_CHANNEL_MAIL, false, "Ana <ana@example.kz>"},
        {KZ_CHANNEL_MAIL, false, "ana@a@example.kz"},
        {KZ_CHANNEL_MAIL, false, "ana@[127.0.0.1]"},
        {KZ_CHANNEL_MAIL, false, "ana..b@example.kz"},
        {KZ_CHANNEL_MAIL, false, "ана@example.kz"},
        {KZ_CHANNEL_MAIL, false, "-ana@example.kz"},
        {KZ_CHANNEL_PROGRAM, true, "+77010000000"},
        {KZ_CHANNEL_PROGRAM, true, "@ana_kz"},
        {KZ_CHANNEL_PROGRAM, false, "+7"},
        {KZ_CHANNEL_PROGRAM, false, "+7701 000 00 00"},
        {KZ_CHANNEL_PROGRAM, false, "$(reboot)"},
        {KZ_CHANNEL_PROGRAM, false, "+77010000000\n"},
    };
    char longest[300];
    (void)state;
    for (size_t i = 0; i < COUNT_OF(table); i++)
        if (kz_subscription_address_is_valid(table[i].way, table[i].text) != table[i].is_right)
            fail_msg("%s", table[i].text);
    (void)snprintf(longest, sizeof longest, "ana@%0250d.kz", 1);
    assert_false(kz_subscription_address_is_valid(KZ_CHANNEL_MAIL, longest));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_address_is_these_bytes),
        cmocka_unit_test(only_addresses_are_addresses),
        cmocka_unit_test_setup_teardown(all_comes_back_but_what_was_erased, begin, end),
        cmocka_unit_test_setup_teardown(a_record_that_was_cut_off_is_dropped, begin, end),
        cmocka_unit_test_setup_teardown(what_a_full_disk_did_not_take_is_written_later, begin, end),
        cmocka_unit_test_setup_teardown(damage_is_told_and_nothing_is_written_over, begin, end),
        cmocka_unit_test_setup_teardown(an_address_is_kept_after_a_failed_sync_of_the_directory,
                                        begin, end),
        cmocka_unit_test_setup_teardown(an_address_is_kept_after_a_failed_sync_of_the_file, begin,
                                        end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
