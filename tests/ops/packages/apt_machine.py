# SPDX-License-Identifier: Apache-2.0
"""A Debian 12 machine in a directory: the real apt, with signed local repositories and its own list of packages.

`apt-get install` is simulated, and its plan is then applied to that list. `sudo` only prints that it was called.
"""
import email.utils
import hashlib
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
INSTALLED = "Status: install ok installed"
TOOLS = {
    "id": "echo 1000",
    "sudo": 'echo "sudo was called" >>"$MACHINE/output"; exec "$@"',
    "dpkg": 'echo "dpkg $*" >>"$MACHINE/plans"',
    "apt-get": r"""
case " $* " in *" install "*) ;; *) exec /usr/bin/apt-get "$@" ;; esac
plan=$(/usr/bin/apt-get --simulate "$@") || { echo "$plan"; exit 100; }
echo "$plan" | tee -a "$MACHINE/plans" | sed -n 's/^Inst \([^ ]*\) (\([^ ]*\).*/\1 \2/p' | xargs -r printf \
    'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: a\nDescription: a\nStatus: install ok installed\n\n' \
    >>"$MACHINE/status"
""",
}


def package(name, version="1", *fields):
    if not any(field.startswith("Status") for field in fields):
        fields += (f"Filename: {name}.deb", "Size: 1")
    return "\n".join([f"Package: {name}", f"Version: {version}", "Architecture: all", "Maintainer: a",
                      "Description: a", *fields, "\n"])


def checksum(directory, name):
    data = (directory / name).read_bytes()
    return f" {hashlib.sha256(data).hexdigest()} {len(data)} {name}\n"


class Machine(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.keys = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.addClassCleanup(subprocess.run, ["gpgconf", "--homedir", cls.keys, "--kill", "gpg-agent"])
        cls.gpg("--passphrase", "", "--quick-gen-key", "test", "ed25519")
        cls.key = cls.keys / "archive.gpg"
        cls.key.write_bytes(cls.gpg("--export"))

    @classmethod
    def gpg(cls, *arguments, text=""):
        return subprocess.run(["gpg", "--homedir", cls.keys, "--batch", *arguments], input=text.encode(),
                              capture_output=True, check=True).stdout

    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.checkout = self.root / "менің жобам"
        shutil.copytree(ROOT / "ops", self.checkout / "ops", ignore=shutil.ignore_patterns("linters", "__pycache__"))
        for name in "etc/apt.conf.d", "etc/preferences.d", "etc/sources.list.d", "lists/partial", "archives/partial":
            (self.root / name).mkdir(parents=True)
        for name, body in TOOLS.items():
            self.append(f"bin/{name}", f"#!/bin/sh\n{body}\n").chmod(0o755)
        self.append("apt.conf", f'Dir {{ Etc "{self.root}/etc"; State "{self.root}"; Cache "{self.root}"; '
                    f'Log "{self.root}"; State::Status "{self.root}/status"; }};\n'
                    'APT { Sandbox::User ""; Architecture "amd64"; Architectures "amd64"; };\n')
        self.append("os-release", "ID=debian\nVERSION_CODENAME=bookworm\n")
        self.append("status", package("base-files", "1", INSTALLED))
        self.append("plans", "")

    def append(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        with path.open("a") as file:
            file.write(text)
        return path

    def publish(self, repository, suite, origin, records, index="main/binary-amd64/Packages"):
        directory = self.root / repository / "dists" / suite
        self.append(directory / index, records)
        checksums = "".join(checksum(directory, path.relative_to(directory)) for path in directory.glob("main/*/*"))
        release = (f"Origin: {origin}\nSuite: {suite}\nCodename: {suite}\nComponents: main\n"
                   f"Date: {email.utils.formatdate(usegmt=True)}\nSHA256:\n{checksums}")
        (directory / "InRelease").write_bytes(self.gpg("--clearsign", text=release))

    def source_line(self, repository, suite):
        return f"deb [signed-by={self.key}] file:{self.root / repository} {suite} main\n"

    def configuration(self):
        return {path: path.read_bytes() for path in (self.root / "etc").rglob("*") if path.is_file()}

    def start(self, *command, status=0):
        """Returns the output. Whatever the outcome, no package may be removed, and no source may change."""
        before = self.configuration()
        environment = {"PATH": f"{self.root}/bin:{os.environ['PATH']}", "APT_CONFIG": self.root / "apt.conf",
                       "DPKG_ADMINDIR": self.root, "KZ_OS_RELEASE": self.root / "os-release", "MACHINE": self.root,
                       "TMPDIR": self.root}
        with (self.root / "output").open("a") as file:
            file.truncate(0)
            done = subprocess.run(command, cwd=self.checkout, env=environment, stdout=file, stderr=file)
        output, self.plans = ((self.root / name).read_text() for name in ("output", "plans"))
        self.assertEqual(done.returncode, status, output)
        self.assertNotIn("Remv", self.plans)
        self.assertEqual(self.configuration(), before)
        return output
