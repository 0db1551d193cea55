# SPDX-License-Identifier: Apache-2.0
"""The modules of kezek-setup. README.md in this folder explains the design."""
