# SPDX-License-Identifier: Apache-2.0
foreach(part common lib cli replay audit notifier gateway portal examples)
    add_subdirectory(${part})
endforeach()
