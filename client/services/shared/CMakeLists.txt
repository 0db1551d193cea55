# SPDX-License-Identifier: Apache-2.0
kz_library(kz_services
    cluster_clock.c curl_transfers.c language.c
    details/directory.c details/kindergarten_facts.c
    ipc/client.c ipc/line_output.c ipc/notifier_line.c ipc/program_runner.c ipc/server.c
    options/config_check.c options/service_options.c
    requests/http_query.c requests/jws.c requests/rate_limit.c
    views/changed_wishes.c views/date_text.c views/ending.c views/last_step.c views/page.c
    views/view.c views/work_page.c
    LINKS kz_process kz_mirror kz_statemachine kz_explain kz_json kz_catalogue kz_crypto
          PkgConfig::jansson PkgConfig::libcurl PkgConfig::libuv m)
