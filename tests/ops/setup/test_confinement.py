# SPDX-License-Identifier: Apache-2.0
"""Which nodes get the option confine-reads, and what `check` says about it."""
import subprocess
import unittest
from unittest import mock

import sandbox
from kezek_setup.base import files, network, paths
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.commands import check, invite, join, town
from kezek_setup.parts import cluster, history, node

CLUSTER_ID, ADDRESS = "ab" * 16, "127.0.0.1"


class Confinement(sandbox.Sandbox):
    def setUp(self):
        super().setUp()
        self.lists = {"member": [{"id": 1, "connected": True, "role": "voter"}], "territory": [{}, {}], "actor": [
            {"key_hash": "partner-key", "role": "portal", "territory": 1},
            {"key_hash": "gateway-key", "role": "portal", "territory": 1},
            {"key_hash": "gateway-key", "role": "auditor", "territory": 0}]}
        self.client = mock.Mock(command=[], rows=lambda subject, verb: self.lists[subject])
        for name in "connect", "ensure_key", "install_cluster_file", "offer_key_to_root", "Key":
            self.patch(cluster, name, mock.MagicMock())
        for name in "start", "require_room":
            self.patch(node, name, mock.Mock())
        self.patch(cluster, "id_in", lambda text: CLUSTER_ID)
        self.patch(network, "own_address", lambda given: given)
        self.patch(history, "scan", lambda client: mock.Mock(highest_node_id=1))
        self.patch(history.History, "read", mock.Mock())

    def is_confined(self):
        return "confine-reads = yes\n" in paths.NODE_CONFIG.read_text().partition("[cluster]")[0]

    def configure_older_node(self):
        node.configure(State(), 1, CLUSTER_ID, ADDRESS, False, {})

    def invited_node_is_confined(self):
        parcel = invite.node_parcel(State(), self.client, None, False)
        paths.NODE_CONFIG.unlink(missing_ok=True)
        join.prepare_node(State(), self.client, parcel | {"cluster_file": ""}, ADDRESS)
        return self.is_confined()

    def finding(self, metric, status=200):
        self.patch(network, "get_status_page", lambda address, path: (status, f"kezek_reads_confined {metric}\n"))
        return check.CHECKS["reads"](check.Machine(State(), self.client, [ADDRESS], has_quorum=True))

    def test_a_new_town_and_its_joined_and_restored_nodes_are_confined(self):
        town.create_cluster(State(), ADDRESS)
        self.assertTrue(self.is_confined())
        self.assertTrue(self.invited_node_is_confined())
        saved = files.read_options(paths.NODE_CONFIG)
        paths.NODE_CONFIG.unlink()
        node.configure(State(), 1, CLUSTER_ID, ADDRESS, False, saved)
        self.assertTrue(self.is_confined())

    def test_a_node_that_joins_an_older_town_does_not_lock_out_its_gateway(self):
        self.configure_older_node()
        self.assertFalse(self.invited_node_is_confined())

    def test_a_machine_without_a_node_decides_by_the_actors(self):
        self.assertFalse(self.invited_node_is_confined())
        paths.NODE_CONFIG.unlink()
        del self.lists["actor"][0]
        self.assertTrue(self.invited_node_is_confined())

    def test_check_names_the_keys_at_risk_and_waits_for_the_restart(self):
        self.configure_older_node()
        finding = self.finding(0)
        self.assertEqual(finding.status, "FIX")
        self.assertIn("partner-key", str(finding.advice))
        self.assertNotIn("gateway-key", str(finding.advice))
        edit, = (line for line in finding.advice if line.startswith("sudo sed"))
        subprocess.run(edit.removeprefix("sudo "), shell=True, check=True)
        self.assertTrue(self.is_confined())
        self.assertEqual(self.finding(0).status, "FIX")
        self.assertNotIn(edit, self.finding(0).advice)
        self.assertEqual(self.finding(1).status, "ok")
        self.assertRaises(Failure, self.finding, 1, status=0)

    def test_check_only_recommends_it_to_a_town_of_one_territory(self):
        self.configure_older_node()
        self.lists["territory"].pop()
        self.assertEqual(self.finding(0).status, "-")
        self.assertIn("confine-reads = yes", str(self.finding(0).advice))


if __name__ == "__main__":
    unittest.main()
