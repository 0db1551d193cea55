# SPDX-License-Identifier: Apache-2.0
"""The population register's program in the backup and on further gateways."""
import unittest

import sandbox
from kezek_setup.backup import archive
from kezek_setup.base import files, paths
from kezek_setup.base.state import State
from kezek_setup.parts import further_gateway, portal, web


class Program(sandbox.Sandbox):
    def setUp(self):
        super().setUp()
        self.program = self.create(self.root / "opt/register", "#!/bin/sh\n")
        self.create(paths.GATEWAY_CONFIG, f"population-program = {self.program}\npopulation-parent = yes\n")

    def test_the_backup_has_a_program_from_any_directory(self):
        self.assertIn(self.program, archive.configuration_paths())

    def test_a_further_gateway_gets_the_program(self):
        copy = self.patch(further_gateway, "POPULATION_PROGRAM", paths.CONFIG / "population-program")
        self.patch(web.Site, "installed", lambda: web.Site("a.kz", proxy="10.0.0.9/32"))
        self.patch(web, "refresh", lambda state, site: None)
        self.patch(portal, "trusted_pseudonym_keys", lambda: b"keys")
        self.patch(portal, "start", lambda state, restart: None)
        parcel = further_gateway.describe()
        self.assertNotIn("population", parcel["configuration"])

        paths.GATEWAY_CONFIG.unlink()
        further_gateway.apply(State.load(), parcel)
        options = files.read_options(paths.GATEWAY_CONFIG)
        self.assertEqual((options["population-program"], options["population-parent"]), (str(copy), "yes"))
        self.assertEqual((copy.read_text(), copy.stat().st_mode & 0o777), ("#!/bin/sh\n", 0o750))

        parcel["population"] = None
        further_gateway.apply(State.load(), parcel)
        self.assertNotIn("population", paths.GATEWAY_CONFIG.read_text())


if __name__ == "__main__":
    unittest.main()
