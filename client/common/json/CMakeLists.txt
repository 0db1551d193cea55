# SPDX-License-Identifier: Apache-2.0
kz_library(kz_json
    date_checks.c entry_format.c entry_parse.c field_text.c json_writer.c text_encoding.c value_parse.c
    LINKS kz_record PkgConfig::jansson)
