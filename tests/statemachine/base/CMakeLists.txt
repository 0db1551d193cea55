# SPDX-License-Identifier: Apache-2.0
kz_test(test_arena test_arena.c LINKS kz_base)
kz_test(test_base64 test_base64.c LINKS kz_base)
kz_test(test_bytes test_bytes.c LINKS kz_base)
kz_test(test_checksum test_checksum.c LINKS kz_base)
kz_test(test_hex test_hex.c LINKS kz_base)
kz_test(test_status test_status.c LINKS kz_base)
kz_test(test_utf8 test_utf8.c LINKS kz_base)
