# SPDX-License-Identifier: Apache-2.0
# Installs the manual as a tree. `cmake --install` runs this script, with SOURCE set to docs/, STAGING to a directory in
# the build tree, and DESTINATION to the directory that receives the tree.
#
# A link that leaves docs/ would be dead in an installation. openapi.json and the examples are installed beside the
# tree, so links to them are redirected. Any other such link becomes plain text, with its path in the source tree.
file(REMOVE_RECURSE ${STAGING})
file(COPY ${SOURCE}/ DESTINATION ${STAGING})
file(GLOB_RECURSE pages RELATIVE ${STAGING} ${STAGING}/*.md)
foreach(page ${pages})
    string(REGEX REPLACE "[^/]+/" "../" root "docs/${page}")
    string(REGEX REPLACE "[^/]+$" "" root "${root}")
    string(REPLACE "." "\\." root_pattern "${root}")

    file(READ ${STAGING}/${page} text)
    string(REPLACE "](${root}client/services/gateway/openapi.json" "](@ROOT@openapi.json" text "${text}")
    string(REPLACE "](${root}client/examples" "](@ROOT@examples" text "${text}")
    string(REGEX REPLACE "!?\\[([^][]*)\\]\\(${root_pattern}([^)#]*)[^)]*\\)" "\\1 (`\\2` in the source tree)"
        text "${text}")
    string(REPLACE "](@ROOT@" "](${root}" text "${text}")
    file(WRITE ${STAGING}/${page} "${text}")
endforeach()

cmake_path(ABSOLUTE_PATH DESTINATION BASE_DIRECTORY "${CMAKE_INSTALL_PREFIX}")
file(INSTALL ${STAGING}/ DESTINATION ${DESTINATION}/docs)
