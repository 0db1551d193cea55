# SPDX-License-Identifier: Apache-2.0
kz_library(kz_catalogue
    catalogue.c
    LINKS kz_base PkgConfig::jansson)
