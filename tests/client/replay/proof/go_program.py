# SPDX-License-Identifier: Apache-2.0
"""Runs the Go programs of this folder with Debian's copy of the checksum database's code, without a network.

Go keeps what it compiles in the directory that the environment variable GOCACHE names.
"""
import os
import pathlib
import subprocess

FOLDER = pathlib.Path(__file__).resolve().parent
LIBRARIES = pathlib.Path("/usr/share/gocode")  # Debian installs golang-golang-x-mod-dev here.
SETTINGS = {"GO111MODULE": "off", "GOPATH": str(LIBRARIES), "GOFLAGS": "", "GOTOOLCHAIN": "local"}


def run(source: str, *arguments: object) -> str:
    """Returns the program's output, followed by its error messages."""
    result = subprocess.run(["go", "run", FOLDER / source, *map(str, arguments)], capture_output=True, text=True,
                            env=os.environ | SETTINGS)
    return result.stdout + result.stderr
