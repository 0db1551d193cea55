# SPDX-License-Identifier: Apache-2.0
# Sets KZ_HARDENING to the compiler options that protect a release, also in the libraries that are compiled from source.
# Debug builds and builds with a sanitizer only guard their stacks, because zeroed locals would hide bugs from the tests.

set(KZ_HARDENING -fstack-protector-strong)
# Debian's tools build the package with the type None.
if(CMAKE_BUILD_TYPE MATCHES "^(Release|RelWithDebInfo|MinSizeRel|None)$" AND NOT KZ_SANITIZE)
    # Only level 3 checks the sizes in `counted_by`. -fhardened would leave a distribution's level 2 in force.
    list(APPEND KZ_HARDENING "SHELL:-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3")
    if(CMAKE_C_COMPILER_ID STREQUAL GNU)
        list(APPEND KZ_HARDENING "SHELL:-fhardened -Wno-hardened")
    else()
        list(APPEND KZ_HARDENING -fstack-clash-protection -ftrivial-auto-var-init=zero)
    endif()
endif()
