# SPDX-License-Identifier: Apache-2.0
kz_library(kz_tls
    crypto_heap.c key.c mac.c pair.c push.c signature.c tls.c
    LINKS kz_base kz_fs kz_merkle PkgConfig::libssl PkgConfig::libcrypto)
