# SPDX-License-Identifier: Apache-2.0
foreach(part crypto protocol replies json i18n process resolver)
    add_subdirectory(${part})
endforeach()
