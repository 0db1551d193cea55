# SPDX-License-Identifier: Apache-2.0
foreach(part proof explain mirror report)
    add_subdirectory(${part})
endforeach()
