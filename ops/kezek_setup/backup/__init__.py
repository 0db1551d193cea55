# SPDX-License-Identifier: Apache-2.0
"""The backup of everything besides the ledger."""
