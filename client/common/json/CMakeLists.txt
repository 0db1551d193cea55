# SPDX-License-Identifier: Apache-2.0
kz_library(kz_json
    admission.c application_date_checks.c details_content.c text_encoding.c entry_format.c entry_parse.c
    field_text.c json_writer.c value_parse.c
    LINKS kz_record PkgConfig::jansson)
