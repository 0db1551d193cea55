# SPDX-License-Identifier: Apache-2.0
# The example portal. A copy of this folder is a complete project. It uses an installed libkezek, or builds the library
# from the Git repository KEZEK_REPOSITORY at the commit KEZEK_COMMIT.
cmake_minimum_required(VERSION 3.25)
project(portal LANGUAGES C)

if(KEZEK_REPOSITORY)
    if(NOT KEZEK_COMMIT)
        message(FATAL_ERROR "Set KEZEK_COMMIT to the hash of a commit in ${KEZEK_REPOSITORY}.")
    endif()
    include(FetchContent)
    FetchContent_Declare(kezek GIT_REPOSITORY ${KEZEK_REPOSITORY} GIT_TAG ${KEZEK_COMMIT})
    FetchContent_MakeAvailable(kezek)
else()
    find_package(kezek 1.3 REQUIRED)
endif()

add_executable(portal family.c follow.c main.c requests.c)
target_link_libraries(portal PRIVATE kezek::kezek)
