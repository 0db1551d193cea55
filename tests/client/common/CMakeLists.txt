# SPDX-License-Identifier: Apache-2.0
foreach(part json crypto protocol replies i18n process)
    add_subdirectory(${part})
endforeach()
