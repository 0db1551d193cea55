# SPDX-License-Identifier: Apache-2.0
kz_library(kz_tls_pair pair.c LINKS kz_crypto)

kz_test(test_key test_key.c LINKS kz_crypto)
kz_test(test_push test_push.c LINKS kz_crypto)
kz_test(test_signature test_signature.c LINKS kz_crypto)
kz_test(test_tls test_tls.c LINKS kz_tls_pair)
kz_test(test_tls_strangers test_strangers.c LINKS kz_tls_pair)
