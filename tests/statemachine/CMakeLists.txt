# SPDX-License-Identifier: Apache-2.0
foreach(part base record containers rules image)
    add_subdirectory(${part})
endforeach()
