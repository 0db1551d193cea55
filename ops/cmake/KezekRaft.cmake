# SPDX-License-Identifier: Apache-2.0
# Defines the target kz_raft for libraft, or adds the reason why it cannot to the list `missing`.
#
# Only the release 0.22.1 fits, because node/core/raft relies on its structs and on its rules of memory ownership.
# 0.22.0 frees a refused batch of entries twice. Debian 12's default version, 0.15, commits entries of earlier terms by
# counting replicas, which is unsafe (Raft thesis, section 3.6.2).

set(KZ_RAFT_VERSION 0.22.1)
set(KZ_RAFT_SOURCE "" CACHE PATH "Directory with libraft's source, to build it instead of linking the installed library")

# Sets `problem` unless HEADER is that of the release.
function(kz_check_raft_header header)
    file(STRINGS ${header} numbers REGEX "^#define RAFT_VERSION_(MAJOR|MINOR|RELEASE) ")
    string(REGEX REPLACE "[^0-9;]" "" numbers "${numbers}")
    list(JOIN numbers . version)
    # Later snapshots keep the number. They removed this comment before they changed the rules of ownership.
    file(STRINGS ${header} comment REGEX "The @commit_index output parameter")
    if(NOT version)
        set(problem "${header} has no version number" PARENT_SCOPE)
    elseif(NOT version STREQUAL KZ_RAFT_VERSION)
        set(problem "${header} has version ${version}" PARENT_SCOPE)
    elseif(NOT comment)
        set(problem "${header} is from a later snapshot, which has other rules of memory ownership" PARENT_SCOPE)
    endif()
endfunction()

# Compiles libraft's core with this build's sanitizers and, unless this is a release build, with its assertions.
# Debian's build has none, so a caller that violates libraft's contract would corrupt its state silently.
function(kz_build_raft header)
    set(copy ${PROJECT_BINARY_DIR}/libraft)
    file(COPY ${KZ_RAFT_SOURCE}/src DESTINATION ${copy})
    configure_file(${header} ${copy}/include/raft.h @ONLY)
    set(sources
        byte.c client.c compress.c configuration.c convert.c election.c entry.c err.c heap.c
        legacy.c log.c membership.c message.c progress.c random.c raft.c recv.c
        recv_append_entries.c recv_append_entries_result.c recv_install_snapshot.c
        recv_request_vote.c recv_request_vote_result.c recv_timeout_now.c replication.c restore.c
        snapshot.c state.c syscall.c timeout.c tracing.c trail.c)
    list(TRANSFORM sources PREPEND ${copy}/src/)
    add_library(kz_raft STATIC ${sources})
    target_compile_definitions(kz_raft PRIVATE _GNU_SOURCE)
    target_compile_options(kz_raft PRIVATE -w ${KZ_HARDENING})
    if(KZ_SANITIZE)
        target_compile_options(kz_raft PRIVATE -fsanitize=${KZ_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
    endif()
    if(KZ_FUZZ)
        target_compile_options(kz_raft PRIVATE -fsanitize=fuzzer-no-link)
    endif()
    target_include_directories(kz_raft SYSTEM PUBLIC ${copy}/include)
endfunction()

# Prefers the static library, so that a Debian 12 machine can run a node without backports.
function(kz_import_raft)
    find_library(library NAMES libraft.a raft PATHS ${raft_LIBDIR} NO_DEFAULT_PATH NO_CACHE)
    if(NOT library)
        set(problem "${raft_LIBDIR} has neither libraft.a nor libraft.so" PARENT_SCOPE)
        return()
    endif()
    set(KZ_RAFT_LIBRARY ${library} CACHE INTERNAL "The linked libraft, which ops/debian/embedded-libraries records")
    add_library(kz_raft INTERFACE)
    target_include_directories(kz_raft SYSTEM INTERFACE ${raft_INCLUDE_DIRS})
    target_link_libraries(kz_raft INTERFACE ${library})
endfunction()

block(PROPAGATE missing)
    set(problem "")
    if(KZ_RAFT_SOURCE)
        set(header ${KZ_RAFT_SOURCE}/include/raft.h.in)
    elseif(PKG_CONFIG_FOUND)
        list(APPEND CMAKE_PREFIX_PATH ${PROJECT_SOURCE_DIR}/build/libraft) # ops/setup may have built it there.
        unset(raft_FOUND CACHE) # Search again, because the last search may have found another version.
        pkg_check_modules(raft QUIET raft)
        set(header ${raft_INCLUDEDIR}/raft.h)
    endif()

    if(NOT KZ_RAFT_SOURCE AND NOT raft_FOUND)
        set(problem "pkg-config does not find the module raft")
    elseif(NOT EXISTS ${header})
        set(problem "${header} does not exist")
    else()
        kz_check_raft_header(${header})
    endif()

    if(NOT problem AND KZ_RAFT_SOURCE)
        kz_build_raft(${header})
    elseif(NOT problem)
        kz_import_raft()
    endif()
    if(problem)
        list(APPEND missing "libraft, exactly ${KZ_RAFT_VERSION} (libraft-dev): ${problem}. To build it from source:
      git clone --depth 1 --branch v${KZ_RAFT_VERSION} https://github.com/cowsql/raft DIRECTORY
    and add -DKZ_RAFT_SOURCE=DIRECTORY to the options of cmake.")
    endif()
endblock()
