/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and creates PEM files that contain private keys. */
#include "client/common/crypto/private_key_file.h"

#include "log/files/atomic_file.h"
#include "log/files/file_io.h"
#include "log/files/private_keys.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_SIZE_MAX 4096 /* Key files are under 250 bytes, unless they have comments. */

bool kz_crypto_is_available(void)
{
    return OSSL_LIB_CTX_get0_global_default() != NULL;
}

static enum kz_status check_file(int file, const char *path, struct kz_error *error)
{
    struct stat info;

    if (fstat(file, &info) != 0) {
        return kz_error_set(error, KZ_IO, "cannot read the key %s: %s", path, strerror(errno));
    }
    if (!S_ISREG(info.st_mode)) {
        return kz_error_set(error, KZ_MALFORMED, "the key %s is not a regular file", path);
    }
    return KZ_OK;
}

/* Reads the whole file into TEXT. */
static enum kz_status read_file(const char *path, char text[static FILE_SIZE_MAX], size_t *out_size,
                                struct kz_error *error)
{
    int file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (file < 0 && errno == ENOENT) {
        return kz_error_set(error, KZ_NOT_FOUND, "there is no key %s", path);
    }
    if (file < 0) {
        return kz_error_set(error, KZ_IO, "cannot read the key %s: %s%s", path, strerror(errno),
                            errno == EACCES ? ". It must belong to the user who runs this program, "
                                              "or to root and that user's group with mode 0440"
                                            : "");
    }
    enum kz_status status = check_file(file, path, error);
    if (status == KZ_OK)
        status = kz_file_read_at(file, path, 0, FILE_SIZE_MAX, text, out_size, error);
    close(file);
    return status;
}

/* Declines to supply a passphrase. Without this callback, OpenSSL would prompt on the terminal. */
static int give_no_passphrase(char *buffer, int size, int is_writing, void *context)
{
    (void)buffer, (void)size, (void)is_writing, (void)context;
    return -1;
}

enum kz_status kz_pair_read(const char *path, const struct kz_pair_kind *kind, EVP_PKEY **out_pair,
                            struct kz_error *error)
{
    char text[FILE_SIZE_MAX];
    size_t size = 0;

    enum kz_status status = read_file(path, text, &size, error);
    if (status != KZ_OK) return status;

    BIO *memory = kz_crypto_is_available() ? BIO_new_mem_buf(text, (int)size) : NULL;
    if (memory == NULL) {
        OPENSSL_cleanse(text, sizeof text);
        return kz_error_set(error, KZ_NO_MEMORY, "out of memory for the key %s", path);
    }
    EVP_PKEY *pair = PEM_read_bio_PrivateKey(memory, NULL, give_no_passphrase, NULL);
    BIO_free(memory);
    OPENSSL_cleanse(text, sizeof text);
    bool has_memory = ERR_GET_REASON(ERR_peek_error()) != ERR_R_MALLOC_FAILURE;
    ERR_clear_error();
    if (pair == NULL && !has_memory)
        return kz_error_set(error, KZ_NO_MEMORY, "out of memory for the key %s", path);
    if (pair == NULL || EVP_PKEY_get_id(pair) != kind->type) {
        EVP_PKEY_free(pair);
        return kz_error_set(error, KZ_MALFORMED,
                            "%s has no %s key (PEM, without a passphrase). Specify the correct "
                            "file. If this file was your key, move it away to get a new one",
                            path, kind->name);
    }
    /* The mode is checked after parsing, so only real keys get this error. */
    status = kz_private_keys_check_mode(path, error);
    if (status != KZ_OK) {
        EVP_PKEY_free(pair);
        return status;
    }
    *out_pair = pair;
    return KZ_OK;
}

/* Writes a new key to PATH, unless another process has already created it. */
static enum kz_status create_file(const char *path, const struct kz_pair_kind *kind,
                                  struct kz_error *error)
{
    EVP_PKEY *pair = kz_crypto_is_available() ? kind->generate() : NULL;
    BIO *memory = pair == NULL ? NULL : BIO_new(BIO_s_secmem());
    enum kz_status status = KZ_OK;

    if (memory != NULL && PEM_write_bio_PrivateKey(memory, pair, NULL, NULL, 0, NULL, NULL)) {
        char *text = NULL;
        long size = BIO_get_mem_data(memory, &text);
        const struct kz_atomic_file file = {.bytes = text,
                                            .size = (size_t)size,
                                            .mode = 0600,
                                            .inherits_owner = true,
                                            .create_only = true};
        status = kz_atomic_file_write(path, &file, error);
    } else {
        status = kz_error_set(error, KZ_NO_MEMORY, "out of memory for the key %s", path);
    }
    BIO_free(memory);
    EVP_PKEY_free(pair);
    return status;
}

enum kz_status kz_pair_open(const char *path, const struct kz_pair_kind *kind, EVP_PKEY **out_pair,
                            struct kz_error *error)
{
    enum kz_status status = kz_pair_read(path, kind, out_pair, error);

    if (status != KZ_NOT_FOUND) return status;
    struct stat link;
    if (lstat(path, &link) == 0 && S_ISLNK(link.st_mode)) {
        return kz_error_set(error, KZ_USAGE,
                            "the key %s is a symbolic link to a file that does not exist. Restore "
                            "that file, or delete the link to get a new key",
                            path);
    }
    struct kz_error cause;
    status = create_file(path, kind, &cause);
    if (status == KZ_OK) return kz_pair_read(path, kind, out_pair, error);
    return kz_error_set(error, status, "%s%s", cause.text,
                        status == KZ_IO ? ". Correct the path of the key or, to get a new key, "
                                          "make sure that its directory exists and is writable"
                                        : "");
}
