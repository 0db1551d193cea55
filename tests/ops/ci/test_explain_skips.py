#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of ops/explain-skips on the output of the real ctest."""
import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
CASES = """
import sys, unittest
class Cases(unittest.TestCase):
    def test_runs(self): pass
    def test_mounts(self): self.skipTest("this user can't mount")
unittest.main(argv=sys.argv[:1], verbosity=int(sys.argv[1]))
"""


class ExplainSkips(unittest.TestCase):
    def run_ctest(self, **scripts):
        build = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (build / "cases.py").write_text(CASES)
        (build / "CTestTestfile.cmake").write_text("".join(
            f"add_test({name} sh -c [[{script}]])\nset_tests_properties({name} PROPERTIES SKIP_RETURN_CODE 77)\n"
            for name, script in scripts.items()))
        plain = subprocess.run(["ctest", "--output-on-failure"], cwd=build, capture_output=True).stdout
        explained = subprocess.run([ROOT / "ops/explain-skips", build], input=plain, capture_output=True, check=True)
        return plain.decode(errors="replace"), explained.stdout.decode()

    def test_each_reason_stands_before_the_summary(self):
        plain, explained = self.run_ctest(disk="seq 2000; echo needs root; exit 77", net="echo needs root; exit 77",
                                          mute="exit 77", part="python3 cases.py 2", quiet="python3 cases.py 1",
                                          broken=r"echo '0% tests passed, 1 failed'; printf '\377\n'; exit 1")
        results, start, summary = plain.rpartition("83% tests passed")
        self.assertEqual(explained, f"""{results}Skipped, by reason:
  needs root
      disk, net
  the test printed no reason
      mute
  the test printed no reason; it should call unittest.main(verbosity=2)
      some cases of quiet
  this user can't mount
      some cases of part

{start}{summary}""")

    def test_a_stage_that_passed_still_shows_what_it_skipped(self):
        _, inner = self.run_ctest(disk="echo needs root; exit 77", good="true")
        _, outer = self.run_ctest(stage=f"echo '{inner}'")
        self.assertIn("Skipped, by reason:\n  needs root\n      some cases of stage\n\n", outer)

    def test_a_run_without_skips_is_unchanged(self):
        self.assertEqual(*self.run_ctest(good="true"))


if __name__ == "__main__":
    unittest.main()
