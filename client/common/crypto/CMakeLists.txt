# SPDX-License-Identifier: Apache-2.0
kz_library(kz_crypto
    crypto_heap.c hmac.c key.c key_pair.c signature.c tls.c web_push.c
    LINKS kz_base kz_fs kz_merkle PkgConfig::libssl PkgConfig::libcrypto)
