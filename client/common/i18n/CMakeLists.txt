# SPDX-License-Identifier: Apache-2.0
# Embed the translations in a generated header, so that the programs need no data files at run time. Each language
# becomes one byte array that holds its JSON files, concatenated.
set(arrays "")
foreach(language kk ru en)
    set(all "")
    foreach(folder . staff auditors findings report statement notifications)
        set(file ${folder}/${language}.json)
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
        file(READ ${file} bytes HEX)
        string(APPEND all "${bytes}")
    endforeach()
    string(REGEX REPLACE "(..)" "0x\\1," bytes "${all}")
    string(APPEND arrays "static const unsigned char ${language}[] = {${bytes}};\n")
endforeach()
file(CONFIGURE OUTPUT include/client/common/i18n/languages.h CONTENT "@arrays@" @ONLY)

kz_library(kz_catalogue
    catalogue.c
    LINKS kz_base PkgConfig::jansson)
target_include_directories(kz_catalogue PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/include)
