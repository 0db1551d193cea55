# SPDX-License-Identifier: Apache-2.0
"""The checks that `kezek-setup check` prints, and the alerts that the upkeep derives from them."""
