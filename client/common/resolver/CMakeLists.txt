# SPDX-License-Identifier: Apache-2.0
kz_library(kz_resolver resolver.c LINKS kz_base Threads::Threads)
