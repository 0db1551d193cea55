# SPDX-License-Identifier: Apache-2.0
kz_library(kz_process
    addresses.c config_file.c histogram.c ini_lines.c logger.c option_parser.c service_access.c trial_directory.c
    version.c
    LINKS kz_record kz_fs PkgConfig::inih)
kz_library(kz_state_check_pace state_check_pace.c LINKS kz_statemachine)
