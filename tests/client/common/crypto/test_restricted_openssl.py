# SPDX-License-Identifier: Apache-2.0
"""Programs on a machine whose OpenSSL forbids an algorithm: test_restricted_openssl.py BIN-DIR"""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

# No FIPS module is loaded, so this policy leaves no algorithm.
NO_ALGORITHMS = "openssl_conf = init\n[init]\nalg_section = algorithms\n[algorithms]\ndefault_properties = fips=yes\n"
LEVEL_4 = ("openssl_conf = init\n[init]\nssl_conf = ssl\n[ssl]\nsystem_default = system\n"
           "[system]\nCipherString = DEFAULT@SECLEVEL=4\n")
NODE = ("--endpoints", "127.0.0.1:1", "--key", "key")


class Restricted(unittest.TestCase):
    programs: pathlib.Path

    def setUp(self) -> None:
        place = tempfile.TemporaryDirectory(prefix="kz-openssl-")
        self.addCleanup(place.cleanup)
        self.place = pathlib.Path(place.name)
        self.configuration = self.place / "policy.cnf"
        self.assertEqual(self.run_with("", "kezek", "key", "show", "--key", "key").returncode, 0)
        (self.place / "lines").write_text('{"index": 1, "time": 1792800000000, "type": "membership"}\n')
        self.assertEqual(self.run_with("", "kezek-audit", "import", "--from", "lines", "--data", "copy").returncode, 0)

    def run_with(self, policy: str, program: str, *words: str) -> subprocess.CompletedProcess[str]:
        self.configuration.write_text(policy)
        environment = os.environ | {"OPENSSL_CONF": str(self.configuration), "HOME": str(self.place)}
        return subprocess.run([self.programs / program, *words], env=environment, cwd=self.place, text=True,
                              capture_output=True, timeout=60, check=False)

    def assert_blames_the_policy(self, policy: str, code: int, algorithm: str, *words: str) -> None:
        with self.subTest(words):
            done = self.run_with(policy, *words)
            self.assertEqual((done.returncode, done.stdout), (code, ""), done.stderr)
            self.assertRegex(done.stderr, f"^{words[0]}: OpenSSL .* not allow {algorithm}.*{self.configuration}.*\n$")

    def test_no_program_blames_a_ledger_or_a_key_for_a_missing_algorithm(self) -> None:
        for words in (("kezek-audit", "verify", "--data", "copy"), ("kezek", "territory", "list", *NODE),
                      ("kezekd", "--id", "1", "--data", "node"), ("kezek-gateway", "--data", "mirror", *NODE),
                      ("kezek-gateway", "keys"), ("kezek-gateway", "messages")):
            self.assert_blames_the_policy(NO_ALGORITHMS, 1, "Ed25519", *words)

    def test_a_security_level_that_forbids_connections_is_named(self) -> None:
        for words in ("kezek", "territory", "list", *NODE), ("kezekd", "--id", "1", "--data", "node"):
            self.assert_blames_the_policy(LEVEL_4, 1, "TLS", *words)

    def test_libkezek_names_the_policy_too(self) -> None:
        done = self.run_with(LEVEL_4, "kezek-audit", "follow", "--data", "mirror", *NODE)
        self.assertRegex(done.stderr, f"not allow TLS.*{self.configuration}")

    def test_a_copy_is_read_without_tls(self) -> None:
        self.assertEqual(self.run_with(LEVEL_4, "kezek-audit", "digest", "--data", "copy").returncode, 0)


if __name__ == "__main__":
    Restricted.programs = pathlib.Path(sys.argv.pop())
    unittest.main()
