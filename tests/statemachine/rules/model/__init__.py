# SPDX-License-Identifier: Apache-2.0
"""A naive model of docs/reference/rules.md, written from the rules alone, with the same results and positions."""
