# SPDX-License-Identifier: Apache-2.0
if(NOT TARGET kezek-audit-page)
    return()
endif()
kz_audit_page(kz_audit_driver audit-driver.html ${CMAKE_CURRENT_SOURCE_DIR}/driver.js)
