# SPDX-License-Identifier: Apache-2.0
# The examples are built as outside the tree, but link a library that may need a sanitizer's runtime.
get_target_property(link_options kz_options INTERFACE_LINK_OPTIONS)
add_link_options(${link_options})
# Ninja starts targets in this order. The portal is one long step, which would otherwise end last while other cores idle.
foreach(part portal common lib replay gateway examples cli audit)
    add_subdirectory(${part})
endforeach()
