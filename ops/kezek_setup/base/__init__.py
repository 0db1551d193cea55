# SPDX-License-Identifier: Apache-2.0
"""Files, processes, and the record of what kezek-setup has done on this machine."""
