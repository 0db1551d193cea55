# SPDX-License-Identifier: Apache-2.0
# The examples do not use kz_options, so that they build as they would outside this tree. They still need its link
# options, because libkezek may depend on a sanitizer's runtime.
get_target_property(link_options kz_options INTERFACE_LINK_OPTIONS)
add_link_options(${link_options})
# Ninja starts targets in this order. The portal comes first because it is one long step, which would otherwise finish
# last while the other cores are idle.
foreach(part portal common lib replay services examples cli audit)
    add_subdirectory(${part})
endforeach()
