/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/notify/subscription_store.h"

#include "log/files/atomic_file.h"
#include "log/files/directory.h"
#include "log/files/file_io.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/checksum.h"
#include "statemachine/containers/hash_index.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define VERSION       1
#define HEADER_SIZE   16
#define HEAD_SIZE     12 /* of a record, before the address */
#define SEGMENT_SHIFT 12
#define REPLACED_MIN  4096 /* fewer records are not worth a new file */

static const char NAME[8] = {'m', 'e', 's', 's', 'a', 'g', 'e', 's'};

struct kz_subscription_store {
    struct kz_table addresses;
    struct kz_index by_number;
    struct kz_index by_application;
    uint64_t last_number;
    int lock;
    int file;         /* -1: nothing may be appended before the file is rewritten */
    off_t size;       /* of the file, up to the last whole record */
    uint32_t records; /* in the file */
    bool is_stale;    /* the file lacks something, or has what was erased */
    char path[KZ_PATH_SIZE];
};

static uint64_t hash_of(uint64_t number)
{
    return kz_hash64(&number, sizeof number, 0);
}

/* ---- In memory ---- */

static struct kz_subscription *at(const struct kz_subscription_store *book, uint32_t slot)
{
    return kz_table_at(&book->addresses, slot);
}

static uint32_t find_slot(const struct kz_subscription_store *book, uint64_t number)
{
    struct kz_index_search search = kz_index_look(&book->by_number, hash_of(number));
    uint32_t slot = kz_index_next(&search);

    while (slot != KZ_NO_SLOT && at(book, slot)->number != number)
        slot = kz_index_next(&search);
    return slot;
}

struct kz_subscription *kz_subscription_store_find(const struct kz_subscription_store *book,
                                                   uint64_t number)
{
    uint32_t slot = find_slot(book, number);
    return slot == KZ_NO_SLOT ? NULL : at(book, slot);
}

unsigned kz_subscription_store_list(const struct kz_subscription_store *book, uint64_t application,
                                    struct kz_subscription *out_addresses[static KZ_ADDRESSES_MAX])
{
    struct kz_index_search search = kz_index_look(&book->by_application, hash_of(application));
    unsigned count = 0;

    for (uint32_t slot; (slot = kz_index_next(&search)) != KZ_NO_SLOT;) {
        struct kz_subscription *address = at(book, slot);
        if (address->application != application || count == KZ_ADDRESSES_MAX) continue;
        unsigned place = count++;
        for (; place > 0 && out_addresses[place - 1]->number > address->number; place--)
            out_addresses[place] = out_addresses[place - 1];
        out_addresses[place] = address;
    }
    return count;
}

struct kz_subscription *kz_subscription_store_next(const struct kz_subscription_store *book,
                                                   uint32_t *cursor)
{
    while (*cursor < book->addresses.used) {
        struct kz_subscription *address = at(book, (*cursor)++);
        if (address->application != 0) return address;
    }
    return NULL;
}

/* Adds an empty address of these numbers. */
static struct kz_subscription *insert(struct kz_subscription_store *book, uint64_t number,
                                      uint64_t application)
{
    uint32_t slot = kz_table_add(&book->addresses);
    struct kz_subscription *address = at(book, slot);

    address->number = number;
    address->application = application;
    kz_index_add(&book->by_number, hash_of(number), slot);
    kz_index_add(&book->by_application, hash_of(application), slot);
    return address;
}

static void forget(struct kz_subscription_store *book, struct kz_subscription *address)
{
    uint32_t slot = find_slot(book, address->number);

    kz_index_remove(&book->by_number, hash_of(address->number), slot);
    kz_index_remove(&book->by_application, hash_of(address->application), slot);
    if (address->text != NULL) explicit_bzero(address->text, strlen(address->text));
    free(address->text);
    explicit_bzero(address, sizeof *address);
    kz_table_remove(&book->addresses, slot);
}

struct kz_subscription *kz_subscription_store_add(struct kz_subscription_store *book,
                                                  uint64_t application)
{
    return insert(book, ++book->last_number, application);
}

/* ---- The file ---- */

/* Writes a record with ADDRESS. Returns: its size. */
static size_t encode(const struct kz_subscription *address,
                     uint8_t out[static HEAD_SIZE + KZ_SUBSCRIPTION_BYTES_MAX])
{
    size_t size = kz_subscription_encode(address, out + HEAD_SIZE);

    kz_put_u32(out, (uint32_t)size);
    kz_put_u64(out + 4, kz_checksum(out + HEAD_SIZE, size));
    return HEAD_SIZE + size;
}

/* Closes a file in which appended records would not be durable. */
static void abandon_file(struct kz_subscription_store *book)
{
    if (book->file >= 0) (void)close(book->file);
    book->file = -1;
    book->is_stale = true;
}

/* Returns whether the open file is certainly still the one at the book's path. */
static bool is_file_in_place(const struct kz_subscription_store *book)
{
    struct stat opened;
    struct stat named;

    return fstat(book->file, &opened) == 0 && stat(book->path, &named) == 0 &&
           opened.st_ino == named.st_ino;
}

/* Returns the content of a file with all addresses. The caller erases and frees it. */
static uint8_t *encode_all(const struct kz_subscription_store *book, size_t *out_size)
{
    uint8_t record[HEAD_SIZE + KZ_SUBSCRIPTION_BYTES_MAX];
    const struct kz_subscription *address = NULL;
    size_t size = HEADER_SIZE;

    for (uint32_t cursor = 0; (address = kz_subscription_store_next(book, &cursor)) != NULL;)
        size += encode(address, record);
    uint8_t *bytes = kz_allocator_system.allocate(NULL, size + sizeof record);
    memcpy(bytes, NAME, sizeof NAME);
    kz_put_u32(bytes + sizeof NAME, VERSION);
    size = HEADER_SIZE;
    for (uint32_t cursor = 0; (address = kz_subscription_store_next(book, &cursor)) != NULL;)
        size += encode(address, bytes + size);
    *out_size = size;
    return bytes;
}

/* Replaces the file with one that has each address once. */
static enum kz_status rewrite(struct kz_subscription_store *book, struct kz_error *error)
{
    size_t size = 0;
    uint8_t *bytes = encode_all(book, &size);
    const struct kz_atomic_file file = {
        .bytes = bytes, .size = size, .mode = 0600, .is_sole_writer = true};
    enum kz_status status = kz_atomic_file_write(book->path, &file, error);

    explicit_bzero(bytes, size);
    free(bytes);
    /* If only the sync of the directory failed, the open file has already lost its name. */
    if (status == KZ_OK || !is_file_in_place(book)) abandon_file(book);
    if (status != KZ_OK) return status;
    book->file = open(book->path, O_WRONLY | O_CLOEXEC);
    if (book->file < 0) return kz_file_fail("open", book->path, error);
    book->size = (off_t)size;
    book->records = book->addresses.count;
    book->is_stale = false;
    return KZ_OK;
}

/* Adds a record with ADDRESS. What was written of it before an error is cut off again. */
static enum kz_status append(struct kz_subscription_store *book,
                             const struct kz_subscription *address, struct kz_error *error)
{
    uint8_t bytes[HEAD_SIZE + KZ_SUBSCRIPTION_BYTES_MAX];
    size_t size = encode(address, bytes);
    enum kz_status status = book->file >= 0 ? KZ_OK : rewrite(book, error);

    if (status != KZ_OK) return status;
    status = kz_file_write_at(book->file, book->path, (size_t)book->size, bytes, size, error);
    if (status == KZ_OK) {
        book->size += (off_t)size;
        book->records++;
        return KZ_OK;
    }
    (void)!ftruncate(book->file, book->size); /* else the next record replaces it, or a start */
    book->is_stale = true;
    return status;
}

enum kz_status kz_subscription_store_note(struct kz_subscription_store *book,
                                          const struct kz_subscription *address,
                                          struct kz_error *error)
{
    return append(book, address, error);
}

enum kz_status kz_subscription_store_put(struct kz_subscription_store *book,
                                         const struct kz_subscription *address,
                                         struct kz_error *error)
{
    enum kz_status status = append(book, address, error);
    if (status != KZ_OK || fdatasync(book->file) == 0) return status;
    status = kz_file_fail("sync", book->path, error);
    /* The kernel may have dropped the record, and a gap would hide all records after it. */
    abandon_file(book);
    return status;
}

enum kz_status kz_subscription_store_erase(struct kz_subscription_store *book,
                                           struct kz_subscription *address, struct kz_error *error)
{
    const struct kz_subscription erased = {.number = address->number};

    forget(book, address);
    book->is_stale = true;
    return kz_subscription_store_put(book, &erased, error);
}

enum kz_status kz_subscription_store_tidy(struct kz_subscription_store *book,
                                          struct kz_error *error)
{
    bool is_long = book->records > 2 * book->addresses.count + REPLACED_MIN;
    return book->is_stale || is_long ? rewrite(book, error) : KZ_OK;
}

/* ---- The start ---- */

/* Takes the record of the address in the SIZE bytes. Returns: whether they are one. */
static bool take(struct kz_subscription_store *book, const uint8_t *bytes, size_t size)
{
    struct kz_subscription address;

    if (!kz_subscription_decode(bytes, size, &address)) return false;
    struct kz_subscription *old = kz_subscription_store_find(book, address.number);
    if (address.number > book->last_number) book->last_number = address.number;
    if (old != NULL) forget(book, old);
    if (address.way == KZ_WAY_NONE) {
        book->is_stale = true;
    } else {
        *insert(book, address.number, address.application) = address;
    }
    return true;
}

/* Takes the records that follow the header of the SIZE bytes. Returns: where the last whole one
 * ends. */
static size_t take_all(struct kz_subscription_store *book, const uint8_t *bytes, size_t size)
{
    size_t end = HEADER_SIZE;

    while (size - end >= HEAD_SIZE) {
        size_t next = kz_get_u32(bytes + end);
        const uint8_t *address = bytes + end + HEAD_SIZE;
        if (next > size - end - HEAD_SIZE ||
            kz_checksum(address, next) != kz_get_u64(bytes + end + 4) || !take(book, address, next))
            break;
        end += HEAD_SIZE + next;
        book->records++;
    }
    return end;
}

/* Reads the file, which is there. A crash leaves less than a record behind the last whole one; or
 * zeros, where the file system had made it longer already. */
static enum kz_status read_file(struct kz_subscription_store *book, struct kz_error *error)
{
    struct stat stat;

    if (fstat(book->file, &stat) != 0) return kz_file_fail("read", book->path, error);
    size_t size = (size_t)stat.st_size;
    uint8_t *bytes = kz_allocator_system.allocate(NULL, size + 1);
    size_t size_read = 0;
    enum kz_status status =
        kz_file_read_at(book->file, book->path, 0, size, bytes, &size_read, error);
    if (status == KZ_OK && size_read != size) {
        status = kz_error_set(error, KZ_IO, "%s changed while it was read", book->path);
    } else if (status == KZ_OK && (size < HEADER_SIZE || memcmp(bytes, NAME, sizeof NAME) != 0)) {
        status = kz_error_set(error, KZ_CORRUPT, "%s is no file of addresses", book->path);
    } else if (status == KZ_OK && kz_get_u32(bytes + sizeof NAME) != VERSION) {
        status = kz_error_set(error, KZ_NEWER, "%s is of a later version: install it", book->path);
    }
    size_t end = status == KZ_OK ? take_all(book, bytes, size) : size;
    book->size = (off_t)end;
    if (size - end > HEAD_SIZE + KZ_SUBSCRIPTION_BYTES_MAX)
        status = kz_error_set(error, KZ_CORRUPT,
                              "%s is damaged at byte %zu. Put it back from a backup; or, to go on "
                              "with the addresses before that, `truncate -s %zu %s`",
                              book->path, end, end, book->path);
    explicit_bzero(bytes, size);
    free(bytes);
    return status;
}

enum kz_status kz_subscription_store_open(const char *directory,
                                          struct kz_subscription_store **out_book,
                                          struct kz_error *error)
{
    struct kz_subscription_store *book = kz_allocator_system.allocate(NULL, sizeof *book);

    kz_table_init(&book->addresses, &kz_allocator_system, sizeof(struct kz_subscription),
                  SEGMENT_SHIFT);
    kz_index_init(&book->by_number, &kz_allocator_system);
    kz_index_init(&book->by_application, &kz_allocator_system);
    book->file = book->lock = -1;
    enum kz_status status = kz_path_join(directory, "addresses", book->path, error);
    if (status == KZ_OK) status = kz_directory_lock(directory, true, &book->lock, error);
    if (status == KZ_OK) {
        book->file = open(book->path, O_RDWR | O_CLOEXEC);
        if (book->file >= 0) {
            status = read_file(book, error);
        } else if (errno != ENOENT) {
            status = kz_file_fail("open", book->path, error);
        }
    }
    if (status == KZ_OK) status = rewrite(book, error);
    if (status == KZ_OK) {
        *out_book = book;
    } else {
        kz_subscription_store_close(book);
    }
    return status;
}

void kz_subscription_store_close(struct kz_subscription_store *book)
{
    uint32_t cursor = 0;

    if (book == NULL) return;
    for (struct kz_subscription *address;
         (address = kz_subscription_store_next(book, &cursor)) != NULL;)
        free(address->text);
    if (book->file >= 0) (void)close(book->file);
    if (book->lock >= 0) kz_directory_unlock(book->lock);
    kz_index_finish(&book->by_number);
    kz_index_finish(&book->by_application);
    kz_table_finish(&book->addresses);
    free(book);
}
