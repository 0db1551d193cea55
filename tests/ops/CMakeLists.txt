# SPDX-License-Identifier: Apache-2.0
foreach(part bench demo prometheus ci)
    add_subdirectory(${part})
endforeach()
