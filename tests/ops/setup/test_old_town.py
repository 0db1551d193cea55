#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A machine that cannot join a town because the town is too old says so."""
import unittest
from unittest import mock

import sandbox
from kezek_setup.base.system import Failure
from kezek_setup.commands import join
from kezek_setup.parts import cluster

PARCEL = {"operator_key": "00", "cluster_file": "{}"}


class OldTown(sandbox.Sandbox):
    def test_an_invitation_of_an_old_release_is_refused(self):
        self.assertRaisesRegex(Failure, "older than 0.6.0.*invite node", join.join_as_node, None, PARCEL, None)

    def test_the_reason_why_no_node_can_be_used_is_shown(self):
        rows = [{"commit_index": None, "trouble": "the node is older than Kezek 0.6.0"}]
        self.patch(cluster.Cluster, "rows_despite_failure", lambda *_: rows)
        self.patch(cluster, "connect", mock.MagicMock()).return_value.__enter__.return_value = cluster.Cluster([])
        with self.assertRaisesRegex(Failure, "older than Kezek 0.6.0"):
            join.join_as_node(None, PARCEL | {"is_standby": False}, None)


if __name__ == "__main__":
    unittest.main()
