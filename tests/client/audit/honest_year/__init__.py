# SPDX-License-Identifier: Apache-2.0
"""A seeded generator of one town's ledger for a year, with or without ten abuses among the honest work.

The real state machine decides every result and clock entry (leader.c). All rates and sizes are assumptions, not
measurements of a real town.
"""

from .generator import generate

__all__ = ["generate"]
