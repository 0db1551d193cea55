# SPDX-License-Identifier: Apache-2.0
# with_podman.py is a stage of the long suite, which ops/test starts itself.
add_test(NAME container_hand_over COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_hand_over.py)
