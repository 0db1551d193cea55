# SPDX-License-Identifier: Apache-2.0
foreach(part base record lines known proof queue rules image log tls wire simulation node client words explain replies follower report trial audit gateway portal acceptance bench demo fuzz layers cluster linearizability mutants released prometheus ci)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
        add_subdirectory(${part})
    endif()
endforeach()
