#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A program accepts a key that root mounts for its group, and gives advice that works for any other key."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import portal

USER = 7001


@unittest.skipUnless(os.geteuid() == 0, "only root can run a program as another user")
class MountedKeys(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.directory.chmod(0o755)
        kezek, gateway = (shutil.copy(shutil.which(name), self.directory) for name in (portal.KEZEK, portal.GATEWAY))
        self.secrets, own = self.directory / "secrets", self.directory / "own"
        for directory in self.secrets, self.secrets / "..data", own:
            directory.mkdir()
            directory.chmod(0o755)
        os.chown(own, USER, USER)
        key, pseudonyms = self.secrets / "key", self.secrets / "pseudonyms"
        self.commands = {key: [kezek, "--key", key, "key", "show"],
                         pseudonyms: [gateway, "keys", "--check-config", "--pseudonyms", own / "socket",
                                      "--pseudonym-keys", pseudonyms]}
        for command in self.commands[key], [gateway, "keys", "--generate", "--pseudonym-keys", pseudonyms]:
            subprocess.run(command, check=True, capture_output=True)
        for path in self.commands:  # Kubernetes links each file in this way.
            path.rename(self.secrets / "..data" / path.name)
            path.symlink_to(f"..data/{path.name}")

    def check(self, owner, mode, advice, prefix=()):
        for path, command in self.commands.items():
            with self.subTest(f"{path.name} of {owner} with mode {mode:o}"):
                os.chown(path, owner, USER)
                path.chmod(mode)
                user = ["setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups"]
                done = subprocess.run([*prefix, *user, *command], capture_output=True, text=True, timeout=60)
                self.assertEqual(done.returncode == 0, advice is None, done.stderr)
                self.assertIn(advice or "", done.stderr)
                self.assertEqual("chmod" in done.stderr, "chmod" in (advice or ""), done.stderr)

    def test_only_a_key_of_root_may_be_readable_by_its_group(self):
        for owner, mode in (0, 0o440), (0, 0o640), (USER, 0o400):
            self.check(owner, mode, None)
        for owner, mode in (0, 0o444), (0, 0o460), (0, 0o450), (USER + 1, 0o440):
            self.check(owner, mode, "group with mode 0440")
        self.check(USER, 0o440, "run: chmod 600")

    def test_chmod_is_not_advised_on_a_read_only_mount(self):
        prefix = ["unshare", "--mount", "sh", "-c", 'mount -o bind,ro "$0" "$0" && exec "$@"', self.secrets]
        if subprocess.run([*prefix, "true"], capture_output=True).returncode != 0:
            self.skipTest("this machine does not allow mounts")
        self.check(0, 0o440, None, prefix)
        for owner in 0, USER:
            self.check(owner, 0o444, "group with mode 0440", prefix)


if __name__ == "__main__":
    unittest.main()
