# SPDX-License-Identifier: Apache-2.0
kz_library(kz_services
    curl_transfers.c
    base/cluster_clock.c base/jws.c base/language.c base/rate_limit.c
    details/directory.c details/kindergarten_facts.c
    ipc/client.c ipc/line_output.c ipc/notifier_line.c ipc/program_runner.c ipc/server.c
    views/changed_wishes.c views/date_text.c views/ending.c views/last_step.c views/page.c
    LINKS kz_process kz_mirror kz_statemachine kz_explain kz_json kz_catalogue kz_crypto
          PkgConfig::jansson PkgConfig::libcurl PkgConfig::libuv kz_llhttp)
