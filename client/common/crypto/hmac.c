/* SPDX-License-Identifier: Apache-2.0 */
/* HMAC-SHA-256, implemented with OpenSSL. The context is kept, because looking up the algorithms
 * takes longer than computing a MAC. */
#include "client/common/crypto/hmac.h"

#include <openssl/core_names.h>
#include <openssl/evp.h>

static EVP_MAC_CTX *create_context(void)
{
    char digest[] = "SHA256"; /* OpenSSL needs a non-const string. */
    const OSSL_PARAM parameters[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest, 0), OSSL_PARAM_END};
    EVP_MAC *mac = EVP_MAC_fetch(NULL, "HMAC", NULL);
    EVP_MAC_CTX *context = mac == NULL ? NULL : EVP_MAC_CTX_new(mac);

    EVP_MAC_free(mac);
    if (context != NULL && EVP_MAC_CTX_set_params(context, parameters) == 1) return context;
    EVP_MAC_CTX_free(context);
    return NULL;
}

bool kz_mac(const uint8_t key[static KZ_MAC_SIZE], const void *text, size_t size,
            uint8_t out[static KZ_MAC_SIZE])
{
    static thread_local EVP_MAC_CTX *context;
    size_t out_size = 0;

    if (context == NULL) context = create_context();
    return context != NULL && EVP_MAC_init(context, key, KZ_MAC_SIZE, NULL) == 1 &&
           EVP_MAC_update(context, text, size) == 1 &&
           EVP_MAC_final(context, out, &out_size, KZ_MAC_SIZE) == 1 && out_size == KZ_MAC_SIZE;
}
