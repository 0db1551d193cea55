# SPDX-License-Identifier: Apache-2.0
kz_library(kz_process logger.c LINKS kz_base)
