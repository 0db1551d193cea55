# SPDX-License-Identifier: Apache-2.0
"""ops/version names the commit of a clone or an archive, and apt sorts its versions in the order of the history."""
import itertools
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class Version(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {"PATH": os.environ["PATH"], "TZ": "UTC-5", "GIT_COMMITTER_DATE": "2027-01-02T03:04:05Z"}
        self.tree = self.directory / "tree"
        (self.tree / "ops").mkdir(parents=True)
        for name in "ops/version", ".gitattributes":
            shutil.copy(ROOT / name, self.tree / name)
        placeholder = (ROOT / "ops/archived-commit").read_text()
        if placeholder[0].isdigit():  # This test itself runs in an archive.
            placeholder = "$Format:%ct %H %s$\n"
        (self.tree / "ops/archived-commit").write_text(placeholder)
        self.run_in_tree("git", "init", "--quiet")

    def run_in_tree(self, *words):
        return subprocess.check_output(words, cwd=self.tree, env=self.environment, text=True).strip()

    def version(self, tree=None):
        return self.run_in_tree((tree or self.tree) / "ops/version")

    def commit(self, release, subject):
        (self.tree / "CMakeLists.txt").write_text(f"project(kezek VERSION {release} LANGUAGES C)\n")
        self.run_in_tree("git", "add", ".")
        self.run_in_tree("git", "-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "--allow-empty",
                         "--message", subject)
        self.hash = self.run_in_tree("git", "rev-parse", "HEAD")[:8]
        return self.version()

    def versions_without_history(self):
        archive, shallow = (pathlib.Path(tempfile.mkdtemp(dir=self.directory)) for _ in range(2))
        self.run_in_tree("sh", "-c", 'git archive HEAD | tar -x -m -C "$0"', archive)
        self.run_in_tree("git", "clone", "--quiet", "--depth=1", self.tree.as_uri(), shallow)
        return {self.version(archive), self.version(shallow)}

    def test_only_the_unchanged_release_commit_has_the_plain_number(self):
        self.assertEqual(self.commit("0.3.0", "release: 0.3.0"), "0.3.0")
        self.assertEqual(self.versions_without_history(), {"0.3.0"})
        (self.tree / "new.c").touch()
        self.assertEqual(self.version(), f"0.3.0+20270102030405.1.g{self.hash}.dirty")
        self.assertEqual(self.commit("0.3.0", "release: 0.3.1"), f"0.3.0+20270102030405.2.g{self.hash}")
        self.assertEqual(self.versions_without_history(), {f"0.3.0+20270102030405.0.g{self.hash}"})

    def test_a_plain_copy_does_not_take_the_commit_of_a_repository_around_it(self):
        self.commit("0.3.0", "release: 0.3.0")
        (self.tree / ".git").rename(self.directory / ".git")
        self.assertEqual(self.version(), "0.3.0+0.unknown")

    def test_later_commits_sort_higher_even_within_one_second(self):
        versions = ["0.2.0", self.commit("0.2.0", "log: fix"), self.commit("0.3.0", "release: 0.3.0")]
        versions += [self.commit("0.3.0", "log: fix") for _ in range(9)]
        self.environment["GIT_COMMITTER_DATE"] = "2027-01-02T03:04:06Z"
        self.commit("0.3.0", "log: fix")
        versions += [*self.versions_without_history(), self.commit("0.3.1", "release: 0.3.1")]
        for older, newer in itertools.pairwise(versions):
            comparison = subprocess.run(["dpkg", "--compare-versions", f"{older}-2", "lt", f"{newer}-1"])
            self.assertEqual(comparison.returncode, 0, (older, newer))

    @unittest.skipUnless(shutil.which("dpkg-query"), "needs Debian")
    def test_the_package_records_each_embedded_library_or_is_not_built(self):
        def record(raft):
            (self.tree / "build/CMakeCache.txt").write_text(
                f"KZ_RAFT_LIBRARY:INTERNAL={raft}\nlibxxhash_INCLUDEDIR:INTERNAL=/usr/include\n"
                "KZ_WASI_LIBC:FILEPATH=/usr/include/stdio.h\nKZ_JANSSON_SOURCE:PATH=build\n")
            return self.run_in_tree(ROOT / "ops/debian/embedded-libraries")

        (self.tree / "build").mkdir()
        (self.tree / "build/jansson.dsc").write_text("Version: 2.14-2\n")
        (self.tree / "client").symlink_to(ROOT / "client")
        static, npm = record("/usr/bin/dpkg").splitlines()  # Any packaged file can stand for the library.
        self.assertRegex(static, r"Static-Built-Using=dpkg \(= \S+\), xxhash \(= \S+\), glibc \(= \S+\), "
                                 r"jansson \(= 2.14-2\)$")
        self.assertIn("preact (= ", npm)
        self.assertNotIn("typescript", npm)
        self.assertRaises(subprocess.CalledProcessError, record, self.tree / "libraft.a")


if __name__ == "__main__":
    unittest.main()
