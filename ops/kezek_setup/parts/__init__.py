# SPDX-License-Identifier: Apache-2.0
"""The parts of a town: its node, rights, portal, web server, mail, alerts and witnesses."""
