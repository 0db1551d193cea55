# SPDX-License-Identifier: Apache-2.0
foreach(part explain favour proof history report mirror)
    add_subdirectory(${part})
endforeach()
