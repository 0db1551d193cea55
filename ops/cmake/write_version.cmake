# SPDX-License-Identifier: Apache-2.0
# Writes the definition of kz_version() to the file OUTPUT. The file keeps its time if the version has not changed.
execute_process(COMMAND ${CMAKE_CURRENT_LIST_DIR}/../version
    OUTPUT_VARIABLE version OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
file(CONFIGURE OUTPUT ${OUTPUT} @ONLY CONTENT [[
#include "client/common/process/version.h"

const char *kz_version(void)
{
    return "@version@";
}
]])
