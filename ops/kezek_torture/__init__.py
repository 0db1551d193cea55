# SPDX-License-Identifier: Apache-2.0
"""The modules that let ops/torture be interrupted and resumed."""
