# SPDX-License-Identifier: Apache-2.0
"""The settings of the systemd units on which the programs rely."""
import pathlib
import re
import subprocess
import tempfile
import unittest

UNITS = pathlib.Path(__file__).resolve().parents[2] / "ops/systemd"
ENDS_ITS_CHILDREN = re.compile(r"^ExecStart=\S+/(kezekd|kezek-gateway(?! keys)|kezek-audit follow) ", re.MULTILINE)


class Units(unittest.TestCase):
    def test_a_service_that_ends_its_own_children_is_the_only_process_to_get_sigterm(self) -> None:
        units = [path for path in UNITS.glob("*.service") if ENDS_ITS_CHILDREN.search(path.read_text())]
        self.assertGreaterEqual(len(units), 4)
        self.assertEqual([path.name for path in units if "\nKillMode=mixed\n" not in path.read_text()], [])

    def test_the_nightly_verification_succeeds_only_if_a_cluster_file_confirms_the_mirror(self) -> None:
        unit = (UNITS / "kezek-verify.service").read_text()
        self.assertNotIn("SuccessExitStatus", unit)
        script = re.findall(r"(?ms)^ExecStart=/bin/sh -c '(.*?)'$", unit)[0].replace("\\\n", " ").replace("$$", "$")
        # The exit codes with the installed file, of `cluster describe`, with the new file, and of the unit.
        for installed, describe, new, expected in (0, 1, 7, 0), (7, 0, 0, 7), (3, 0, 0, 0), (3, 0, 3, 3), (3, 1, 0, 1):
            with tempfile.TemporaryDirectory() as place:
                for name, body in (("kezek", f"exit {describe}"),
                                   ("kezek-audit", f'case "$*" in */etc/*) exit {installed};; *) exit {new};; esac')):
                    pathlib.Path(place, name).write_text(f"#!/bin/sh\n{body}\n")
                    pathlib.Path(place, name).chmod(0o700)
                done = subprocess.run(["/bin/sh", "-c", script.replace("/var/lib/kezek-backup", place)],
                                      env={"PATH": place}, check=False)
                self.assertEqual(done.returncode, expected, (installed, describe, new))


if __name__ == "__main__":
    unittest.main()
