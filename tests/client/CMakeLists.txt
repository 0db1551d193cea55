# SPDX-License-Identifier: Apache-2.0
foreach(part common lib cli replay audit gateway portal)
    add_subdirectory(${part})
endforeach()
