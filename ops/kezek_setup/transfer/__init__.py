# SPDX-License-Identifier: Apache-2.0
"""The transfer of invitations and secrets between the machines of a town."""
