# SPDX-License-Identifier: Apache-2.0
# The alarms and the dashboard of ops/prometheus.
if(NOT TARGET kezekd)
    return()
endif()
foreach(name alarms dashboard outages)
    add_test(NAME prometheus_${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_${name}.py)
    set_tests_properties(prometheus_${name} PROPERTIES SKIP_RETURN_CODE 77 ENVIRONMENT
        "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>")
endforeach()
kz_long_only(prometheus_outages)
