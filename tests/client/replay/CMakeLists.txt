# SPDX-License-Identifier: Apache-2.0
foreach(part proof explain favour mirror report)
    add_subdirectory(${part})
endforeach()
