/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/messages/book.h"

#include "log/files/directory.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/checksum.h"
#include "statemachine/queue/index.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define VERSION       1
#define HEADER_SIZE   16
#define HEAD_SIZE     12 /* of a record, before the address */
#define SEGMENT_SHIFT 12
#define REPLACED_MIN  4096 /* fewer records are not worth a new file */

static const char NAME[8] = {'m', 'e', 's', 's', 'a', 'g', 'e', 's'};

struct kz_book {
    struct kz_table addresses;
    struct kz_index by_number;
    struct kz_index by_application;
    uint64_t last_number;
    int lock;
    int file;
    off_t size;       /* of the file, up to the last whole record */
    uint32_t records; /* in the file */
    bool is_stale;    /* the file lacks something, or has what was erased */
    char directory[KZ_PATH_SIZE];
    char path[KZ_PATH_SIZE];
    char new_path[KZ_PATH_SIZE];
};

static uint64_t hash_of(uint64_t number)
{
    return kz_hash64(&number, sizeof number, 0);
}

/* ---- In memory ---- */

static struct kz_address *at(const struct kz_book *book, uint32_t slot)
{
    return kz_table_at(&book->addresses, slot);
}

static uint32_t find_slot(const struct kz_book *book, uint64_t number)
{
    struct kz_index_search search = kz_index_look(&book->by_number, hash_of(number));
    uint32_t slot = kz_index_next(&search);

    while (slot != KZ_NO_SLOT && at(book, slot)->number != number)
        slot = kz_index_next(&search);
    return slot;
}

struct kz_address *kz_book_find(const struct kz_book *book, uint64_t number)
{
    uint32_t slot = find_slot(book, number);
    return slot == KZ_NO_SLOT ? NULL : at(book, slot);
}

unsigned kz_book_list(const struct kz_book *book, uint64_t application,
                      struct kz_address *out_addresses[static KZ_ADDRESSES_MAX])
{
    struct kz_index_search search = kz_index_look(&book->by_application, hash_of(application));
    unsigned count = 0;

    for (uint32_t slot; (slot = kz_index_next(&search)) != KZ_NO_SLOT;) {
        struct kz_address *address = at(book, slot);
        if (address->application != application || count == KZ_ADDRESSES_MAX) continue;
        unsigned place = count++;
        for (; place > 0 && out_addresses[place - 1]->number > address->number; place--)
            out_addresses[place] = out_addresses[place - 1];
        out_addresses[place] = address;
    }
    return count;
}

struct kz_address *kz_book_next(const struct kz_book *book, uint32_t *cursor)
{
    while (*cursor < book->addresses.used) {
        struct kz_address *address = at(book, (*cursor)++);
        if (address->application != 0) return address;
    }
    return NULL;
}

/* Adds an empty address of these numbers. */
static struct kz_address *insert(struct kz_book *book, uint64_t number, uint64_t application)
{
    uint32_t slot = kz_table_add(&book->addresses);
    struct kz_address *address = at(book, slot);

    address->number = number;
    address->application = application;
    kz_index_add(&book->by_number, hash_of(number), slot);
    kz_index_add(&book->by_application, hash_of(application), slot);
    return address;
}

static void forget(struct kz_book *book, struct kz_address *address)
{
    uint32_t slot = find_slot(book, address->number);

    kz_index_remove(&book->by_number, hash_of(address->number), slot);
    kz_index_remove(&book->by_application, hash_of(address->application), slot);
    if (address->text != NULL) explicit_bzero(address->text, strlen(address->text));
    free(address->text);
    explicit_bzero(address, sizeof *address);
    kz_table_remove(&book->addresses, slot);
}

struct kz_address *kz_book_add(struct kz_book *book, uint64_t application)
{
    return insert(book, ++book->last_number, application);
}

/* ---- The file ---- */

/* Writes a record with ADDRESS. Returns: its size. */
static size_t encode(const struct kz_address *address,
                     uint8_t out[static HEAD_SIZE + KZ_ADDRESS_BYTES_MAX])
{
    size_t size = kz_address_encode(address, out + HEAD_SIZE);

    kz_put_u32(out, (uint32_t)size);
    kz_put_u64(out + 4, kz_checksum(out + HEAD_SIZE, size));
    return HEAD_SIZE + size;
}

/* Returns: whether the file has the SIZE bytes behind its last record. A disk that is getting full
 * takes a part of them first, and says why only when it is asked again. */
static bool write_all(const struct kz_book *book, const uint8_t *bytes, size_t size)
{
    size_t written = 0;

    while (written < size) {
        ssize_t more =
            pwrite(book->file, bytes + written, size - written, book->size + (off_t)written);
        if (more <= 0) return false;
        written += (size_t)more;
    }
    return true;
}

/* Adds a record with ADDRESS. What was written of it before an error is cut off again. */
static enum kz_status append(struct kz_book *book, const struct kz_address *address,
                             struct kz_error *error)
{
    uint8_t bytes[HEAD_SIZE + KZ_ADDRESS_BYTES_MAX];
    size_t size = encode(address, bytes);

    if (write_all(book, bytes, size)) {
        book->size += (off_t)size;
        book->records++;
        return KZ_OK;
    }
    enum kz_status status = kz_file_fail("write", book->path, error);
    (void)!ftruncate(book->file, book->size); /* else the next record replaces it, or a start */
    book->is_stale = true;
    return status;
}

enum kz_status kz_book_note(struct kz_book *book, const struct kz_address *address,
                            struct kz_error *error)
{
    return append(book, address, error);
}

enum kz_status kz_book_put(struct kz_book *book, const struct kz_address *address,
                           struct kz_error *error)
{
    enum kz_status status = append(book, address, error);
    if (status != KZ_OK || fdatasync(book->file) == 0) return status;
    return kz_file_fail("sync", book->path, error);
}

enum kz_status kz_book_erase(struct kz_book *book, struct kz_address *address,
                             struct kz_error *error)
{
    const struct kz_address erased = {.number = address->number};

    forget(book, address);
    book->is_stale = true;
    return kz_book_put(book, &erased, error);
}

static bool write_header(FILE *file)
{
    uint8_t header[HEADER_SIZE] = {0};

    memcpy(header, NAME, sizeof NAME);
    kz_put_u32(header + sizeof NAME, VERSION);
    return fwrite(header, sizeof header, 1, file) == 1;
}

/* Writes all addresses to the new file, and puts it into the place of the old one. */
static enum kz_status rewrite(struct kz_book *book, struct kz_error *error)
{
    uint8_t bytes[HEAD_SIZE + KZ_ADDRESS_BYTES_MAX];
    uint32_t cursor = 0;
    const struct kz_address *address = NULL;
    off_t size = HEADER_SIZE;

    (void)unlink(book->new_path);
    int fd = open(book->new_path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    int kept = fd < 0 ? -1 : fcntl(fd, F_DUPFD_CLOEXEC, 0);
    FILE *file = kept < 0 ? NULL : fdopen(fd, "w");
    bool is_written = file != NULL && write_header(file);
    while (is_written && (address = kz_book_next(book, &cursor)) != NULL) {
        size_t record_size = encode(address, bytes);
        is_written = fwrite(bytes, record_size, 1, file) == 1;
        size += (off_t)record_size;
    }
    is_written = is_written && fflush(file) == 0 && fsync(fd) == 0;
    enum kz_status status = is_written ? KZ_OK : kz_file_fail("write", book->new_path, error);
    if (file != NULL) (void)fclose(file);
    if (status == KZ_OK)
        status = kz_file_rename(book->directory, book->new_path, book->path, error);
    if (status != KZ_OK) {
        if (kept >= 0) (void)close(kept);
        return status;
    }
    if (book->file >= 0) (void)close(book->file);
    book->file = kept;
    book->size = size;
    book->records = book->addresses.count;
    book->is_stale = false;
    return KZ_OK;
}

enum kz_status kz_book_tidy(struct kz_book *book, struct kz_error *error)
{
    bool is_long = book->records > 2 * book->addresses.count + REPLACED_MIN;
    return book->is_stale || is_long ? rewrite(book, error) : KZ_OK;
}

/* ---- The start ---- */

/* Takes the record of the address in the SIZE bytes. Returns: whether they are one. */
static bool take(struct kz_book *book, const uint8_t *bytes, size_t size)
{
    struct kz_address address;

    if (!kz_address_decode(bytes, size, &address)) return false;
    struct kz_address *old = kz_book_find(book, address.number);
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
static size_t take_all(struct kz_book *book, const uint8_t *bytes, size_t size)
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
static enum kz_status read_file(struct kz_book *book, struct kz_error *error)
{
    struct stat stat;

    if (fstat(book->file, &stat) != 0) return kz_file_fail("read", book->path, error);
    size_t size = (size_t)stat.st_size;
    uint8_t *bytes = kz_allocator_system.allocate(NULL, size + 1);
    enum kz_status status = KZ_OK;
    if (pread(book->file, bytes, size, 0) != (ssize_t)size) {
        status = kz_file_fail("read", book->path, error);
    } else if (size < HEADER_SIZE || memcmp(bytes, NAME, sizeof NAME) != 0) {
        status = kz_error_set(error, KZ_CORRUPT, "%s is no file of addresses", book->path);
    } else if (kz_get_u32(bytes + sizeof NAME) != VERSION) {
        status = kz_error_set(error, KZ_NEWER, "%s is of a later version: install it", book->path);
    }
    size_t end = status == KZ_OK ? take_all(book, bytes, size) : size;
    book->size = (off_t)end;
    if (size - end > HEAD_SIZE + KZ_ADDRESS_BYTES_MAX)
        status = kz_error_set(error, KZ_CORRUPT,
                              "%s is damaged at byte %zu. Put it back from a backup; or, to go on "
                              "with the addresses before that, `truncate -s %zu %s`",
                              book->path, end, end, book->path);
    explicit_bzero(bytes, size);
    free(bytes);
    return status;
}

enum kz_status kz_book_open(const char *directory, struct kz_book **out_book,
                            struct kz_error *error)
{
    struct kz_book *book = kz_allocator_system.allocate(NULL, sizeof *book);

    kz_table_init(&book->addresses, &kz_allocator_system, sizeof(struct kz_address), SEGMENT_SHIFT);
    kz_index_init(&book->by_number, &kz_allocator_system);
    kz_index_init(&book->by_application, &kz_allocator_system);
    book->file = book->lock = -1;
    (void)snprintf(book->directory, sizeof book->directory, "%s", directory);
    enum kz_status status = kz_path_join(directory, "addresses", book->path, error);
    if (status == KZ_OK) status = kz_path_join(directory, "addresses.new", book->new_path, error);
    if (status == KZ_OK) status = kz_directory_lock(directory, true, &book->lock, error);
    if (status == KZ_OK) {
        book->file = open(book->path, O_RDWR | O_CLOEXEC);
        if (book->file >= 0) {
            status = read_file(book, error);
        } else if (access(book->path, F_OK) == 0) {
            status = kz_file_fail("open", book->path, error);
        }
    }
    if (status == KZ_OK) status = rewrite(book, error);
    if (status == KZ_OK) {
        *out_book = book;
    } else {
        kz_book_close(book);
    }
    return status;
}

void kz_book_close(struct kz_book *book)
{
    uint32_t cursor = 0;

    if (book == NULL) return;
    for (struct kz_address *address; (address = kz_book_next(book, &cursor)) != NULL;)
        free(address->text);
    if (book->file >= 0) (void)close(book->file);
    if (book->lock >= 0) kz_directory_unlock(book->lock);
    kz_index_finish(&book->by_number);
    kz_index_finish(&book->by_application);
    kz_table_finish(&book->addresses);
    free(book);
}
