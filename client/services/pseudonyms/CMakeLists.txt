# SPDX-License-Identifier: Apache-2.0
kz_library(kz_pseudonyms bulk_share.c client.c command.c document.c iin.c key_file.c recorded_fingerprint.c server.c
    LINKS kz_services)
