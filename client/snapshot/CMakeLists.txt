# SPDX-License-Identifier: Apache-2.0
kz_library(kz_snapshot
    aside.c configuration.c copy.c draft.c founding.c members.c owner.c parting.c progress.c restoring.c
    source.c survey.c
    LINKS kz_log PkgConfig::inih)
