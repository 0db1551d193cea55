#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The package and kezek-setup say what to do about a town that is too old for this version."""
import argparse
import os
import re
import shutil
import subprocess
import unittest
from unittest import mock

import sandbox
from kezek_setup.base import system
from kezek_setup.base.system import Failure
from kezek_setup.commands import join, upgrade
from kezek_setup.parts import cluster, node, package, versions

PARCEL = {"operator_key": "00", "cluster_file": "{}"}


class OldTown(sandbox.Sandbox):
    def test_an_invitation_of_an_old_release_is_refused(self):
        self.assertRaisesRegex(Failure, "older than 0.7.0.*invite node", join.join_as_node, None, PARCEL, None)

    def test_the_reason_why_no_node_can_be_used_is_shown(self):
        rows = [{"commit_index": None, "trouble": "the node is older than Kezek 0.7.0"}]
        self.patch(cluster.Cluster, "rows_despite_failure", lambda *_: rows)
        self.patch(cluster, "connect", mock.MagicMock()).return_value.__enter__.return_value = cluster.Cluster([])
        with self.assertRaisesRegex(Failure, "older than Kezek 0.7.0"):
            join.join_as_node(None, PARCEL | {"is_standby": False}, None)

    def test_an_upgrade_ends_with_the_advice_of_a_node_whose_peers_are_too_old(self):
        status = "no leader: nodes 2 and 3 are older than Kezek 0.7.0; upgrade such nodes with a full stop"
        self.patch(system, "run", lambda *_: status)
        self.patch(system, "is_active", lambda unit: True)
        self.patch(system, "wait_until", mock.Mock())
        self.patch(system, "service_log", lambda unit: "")
        self.assertRaisesRegex(Failure, status, upgrade.wait_until_ready, [node.UNIT])

    def test_a_downgrade_to_0_6_0_is_refused_even_before_the_rules_have_switched(self):
        self.patch(package, "installed", lambda: package.Package("0.8.0-1", 9))
        self.patch(package, "unpack", lambda *_: package.Package("0.6.0-1", 8))
        self.patch(versions, "rules_in_force", lambda: 8)
        self.assertRaisesRegex(Failure, "0.6.0-1 is not possible; the oldest supported version is 0.7.0", upgrade.run,
                               argparse.Namespace(package=self.root / "old.deb"))


@unittest.skipUnless(shutil.which("dpkg"), "needs dpkg")
class Preinst(sandbox.Sandbox):
    def command(self, installed: str, node_version: str, *running: str) -> list[str]:
        """Returns the command with which dpkg runs the script on a machine whose RUNNING units are active."""
        script = (sandbox.OPS / "debian/kezek.preinst").read_text().replace("/run/systemd/system", "/")
        stubs = (f'systemctl() {{ case " {" ".join(running)} " in *" $5 "*) echo {os.getpid()};; *) echo 0;; esac; }}\n'
                 f"setpriv() {{ echo kezekd {node_version}; }}\n")
        return ["sh", str(self.create(self.root / "preinst", stubs + script)), "upgrade", installed]

    def test_only_running_services_that_are_too_old_prevent_the_installation(self):
        both = ("kezekd", "kezek-gateway")
        for installed, node_version, running, named in (
                ("0.6.0-1", "0.6.0", both, ["kezekd kezek-gateway"]), ("0.7.0-1", "0.6.0", both, ["kezekd"]),
                ("0.6.0-1", "", ("kezek-backup",), ["kezek-backup"]), ("0.6.0-1", "", (), []),
                ("0.7.0-1", "0.7.0", both, [])):
            result = subprocess.run(self.command(installed, node_version, *running), capture_output=True, text=True,
                                    check=False)
            self.assertEqual(re.findall(f"older than {package.VERSION_MIN}: (.*)", result.stderr), named)
            self.assertEqual(result.returncode, len(named))

    def test_the_advice_reaches_the_standard_error_of_apt_get(self):
        """By default, apt-get joins both outputs of dpkg in a terminal, which it copies to its standard output."""
        (apt := self.root / "apt-get").symlink_to("/bin/sh")
        as_child = ["-c", '"$@"; exit', "sh"]
        dpkg = ["sh", "-c", 'exec 2>&1; "$@"; exit', "dpkg"]
        result = system.attempt(apt, *as_child, *dpkg, *self.command("0.6.0-1", "0.6.0", "kezekd"))
        self.assertRegex(system.complaint(result), "(?s)older than 0.7.0: kezekd.*to 0.7.0 first.*systemctl stop")
        self.assertEqual(result.stdout, b"")


if __name__ == "__main__":
    unittest.main()
