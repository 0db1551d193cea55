# SPDX-License-Identifier: Apache-2.0
"""Which keys an upgrade lets mirror the ledger, with a real node."""
import argparse
import contextlib
import io
import subprocess
import unittest
from pathlib import Path
from unittest import mock

import sandbox
from test_succession import Town
from kezek_setup.base import paths, system
from kezek_setup.base.state import Guest
from kezek_setup.base.system import Failure
from kezek_setup.checks import settings, survey
from kezek_setup.checks.finding import Finding
from kezek_setup.commands import package_hooks, upgrade
from kezek_setup.parts import cluster, mirror_keys, node, package, versions


class Mirrors(Town):
    """A machine with a node and a gateway whose key has one actor for each of two territories."""

    def setUp(self) -> None:
        super().setUp()
        for number in "12":
            self.administrator.run("territory", "set", number, "--name=A", "--utc-offset-minutes=300")
        self.create(paths.NODE_CONFIG, "")
        self.gateway = self.configure(paths.GATEWAY_CONFIG, self.root / "elsewhere/key")
        self.confine(self.gateway, "portal", 1, 2)
        self.personal = self.root / "personal.key"
        self.patch(cluster, "personal_key_path", lambda: self.personal)
        self.patch(system, "is_enabled", lambda unit: True)
        self.patch(versions, "pending_restarts", dict)
        self.errors = self.enterContext(contextlib.redirect_stderr(io.StringIO()))

    def configure(self, configuration: Path, key: Path) -> cluster.Key:
        self.create(configuration, f"key = {key}\n")
        return cluster.ensure_key(key)

    def confine(self, key: cluster.Key, role: str, *territories: int) -> cluster.Key:
        for number in territories:
            self.administrator.run("actor", "add", "--role", role, "--territory", str(number), "--key-hash", key.hash)
        return key

    def can_mirror(self, key: cluster.Key) -> bool:
        with cluster.connect(key) as client:
            return bool(client.run("watch", "--from", "1", "--to", "1", allowed=(0, cluster.EXIT_NOT_ALLOWED)))

    def install(self) -> int:
        self.state.save()
        return package_hooks.main(["installed"])

    def check(self) -> Finding:
        return settings.check_reads(survey.Machine(self.state, self.administrator, ["node"], True))

    def upgrade(self, key: Path | None = None) -> None:
        self.restart = self.patch(upgrade, "restart_pending", mock.Mock())
        self.patch(package, "installed", lambda: package.Package("0.7.0-1", 9))
        self.patch(package.Package, "is_older_than", lambda *_: False)
        self.patch(package, "check_configuration", mock.Mock())
        self.patch(versions, "running_services", lambda: {node.UNIT: ""})
        self.patch(upgrade, "services", lambda: [node.UNIT])
        self.patch(upgrade, "wait_until_ready", mock.Mock())
        self.patch(upgrade, "signal", mock.Mock())
        paths.STATE.unlink()
        upgrade.run(argparse.Namespace(package=None, key=key, yes=False))

    def test_the_package_grants_the_role_once_to_the_towns_services_and_to_no_other_key(self) -> None:
        notifier = self.confine(self.configure(paths.NOTIFIER_CONFIG, paths.NOTIFIER_KEY), "auditor", 2)
        backup = self.confine(cluster.ensure_key(paths.BACKUP_KEY), "auditor", 1)
        second, partner, auditor, revoked = (self.confine(cluster.Key.generate(), role, 1)
                                             for role in ("portal", "portal", "auditor", "auditor"))
        self.administrator.revoke(revoked.hash)
        self.state.guests += [Guest("gateway", second.hash, machine_id="g", address="second"),
                              Guest("backup", revoked.hash, machine_id="b", address="stolen")]
        own, others = [self.gateway, notifier, backup, second], [partner, auditor]
        self.assertFalse(any(map(self.can_mirror, own)))
        self.assertEqual(self.install(), 0)
        self.assertEqual([key for key in (*own, *others, revoked) if self.can_mirror(key)], own)
        for key in own:
            self.assertRegex(self.output.getvalue(), f"Granted .*{key.hash}")
        self.assertEqual([key for key in (*own, *others, revoked)
                          if mirror_keys.command_for(key.hash) in self.output.getvalue()], others)
        actors = self.administrator.rows("actor", "list")
        self.assertEqual(self.install(), 0)
        self.assertEqual((self.administrator.rows("actor", "list"), self.output.getvalue().count("Granted")),
                         (actors, len(own)))

    def test_the_key_of_a_disabled_backup_is_granted_nothing(self) -> None:
        former = self.confine(cluster.ensure_key(paths.BACKUP_KEY), "auditor", 1)
        for name in ("is_enabled", "is_active"):
            self.patch(system, name, lambda unit: False)
        self.assertEqual((self.install(), self.can_mirror(former)), (0, False))

    def test_without_an_administrators_key_no_node_restarts_until_one_is_given(self) -> None:
        given = paths.MACHINE_KEY.rename(self.root / "given.key")
        self.create(self.personal, "not a key")
        self.assertEqual(self.install(), package_hooks.EXIT_HOLD)
        self.assertIn(mirror_keys.command_for(self.gateway.hash), self.errors.getvalue())
        self.assertRaisesRegex(Failure, mirror_keys.command_for(self.gateway.hash), self.upgrade)
        self.restart.assert_not_called()
        self.state.save()
        self.upgrade(given)
        self.assertTrue(self.can_mirror(self.gateway))

    def test_the_operators_own_key_grants_the_role(self) -> None:
        paths.MACHINE_KEY.rename(self.personal)
        self.assertEqual((self.install(), self.can_mirror(self.gateway)), (0, True))

    def test_a_node_whose_only_portals_are_partners_of_single_territories_is_upgraded(self) -> None:
        paths.GATEWAY_CONFIG.unlink()
        self.assertEqual((self.install(), self.can_mirror(self.gateway)), (0, False))
        self.assertIn(mirror_keys.command_for(self.gateway.hash), self.output.getvalue())

    def test_after_a_full_stop_the_role_is_granted_once_the_nodes_respond(self) -> None:
        rows = cluster.Cluster.rows_unless_refused
        self.restart = mock.Mock()

        def once_restarted(client: cluster.Cluster, *words: str) -> list[cluster.Row]:
            if not self.restart.called:
                raise Failure("no node responds")
            return rows(client, *words)

        self.patch(cluster.Cluster, "rows_unless_refused", once_restarted)
        self.assertEqual((self.install(), self.can_mirror(self.gateway)), (0, False))
        self.upgrade()
        self.assertTrue(self.can_mirror(self.gateway))

    def test_check_fails_with_a_command_that_works_until_the_service_has_the_role(self) -> None:
        partner = self.confine(cluster.Key.generate(), "portal", 1)
        [advice] = (found := self.check()).advice
        self.assertEqual(found.status, "FIX")
        self.administrator.run(*advice.partition(": kezek ")[2].split())
        self.assertEqual((self.check().status, self.can_mirror(self.gateway)), ("ok", True))
        self.assertIn(mirror_keys.command_for(partner.hash), self.check().advice)
        self.administrator.revoke(self.gateway.hash)
        self.assertEqual((self.check().status, self.check().advice), ("-", []))


class Script(sandbox.Sandbox):
    def test_only_a_missing_role_fails_the_installation(self) -> None:
        script = (sandbox.OPS / "debian/kezek.postinst").read_text().replace("/run/systemd/system", "/")
        for exit_code, has_failed in ((0, False), (1, False), (package_hooks.EXIT_HOLD, True)):
            stubs = f"cd() {{ :; }}; python3() {{ return {exit_code}; }}\n"
            result = subprocess.run(["sh", "-c", stubs + script, "postinst", "configure", "0.7.0-1"], check=False)
            self.assertEqual(result.returncode != 0, has_failed)


if __name__ == "__main__":
    unittest.main()
