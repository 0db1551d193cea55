# SPDX-License-Identifier: Apache-2.0
# Threads::Threads would need a search that writes to the cache of a parent project.
kz_library(kz_resolver resolver.c LINKS kz_base pthread)
