#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Runs ops/try and the programs' image with the real Podman, as on Fedora, from a copy of the sources without .git.

It needs root, because debootstrap makes the base image. The images and the build in build/podman are kept for the next
run. Exits with 77 if this machine cannot run containers.
"""
import contextlib
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[3]
CHECKOUT = ROOT / "build/podman/source archive"
BASE = "localhost/kezek-test-base:trixie"
SOURCES = "CMakeLists.txt CMakePresets.json Containerfile .dockerignore LICENSE"
SOURCES += " client docs log node ops statemachine tests"


def skip(reason):
    print(f"not run: needs {reason}")
    sys.exit(77)


def output(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def succeeds(*command):
    return subprocess.run(command, capture_output=True).returncode == 0


def make_base_image():
    mirror, key = output(ROOT / "ops/debian-mirror", output(ROOT / "ops/debian-release").strip()).split()
    with tempfile.TemporaryDirectory(dir=CHECKOUT.parent) as directory:
        output("debootstrap", "--variant=minbase", f"--keyring={key}", "trixie", f"{directory}/root", mirror)
        output("tar", "-C", f"{directory}/root", "--exclude=*.deb", "-cf", f"{directory}/root.tar", ".")
        output("podman", "import", "--quiet", f"{directory}/root.tar", BASE)


@contextlib.contextmanager
def stand_in(argument, prepare):
    """Stands in for the image that the Containerfile's ARGUMENT names, unless this machine has it.

    PREPARE fills a directory, and returns the lines of the stand-in's Containerfile.
    """
    name = re.search(rf"^ARG {argument}=(.*)", (ROOT / "Containerfile").read_text(), re.MULTILINE)[1]
    if succeeds("podman", "image", "exists", name):
        yield
        return
    with tempfile.TemporaryDirectory(dir=CHECKOUT.parent) as directory:
        pathlib.Path(directory, "Containerfile").write_text("\n".join(prepare(directory)))
        output("podman", "build", "--quiet", "--timestamp=0", "--tag", name, directory)
    try:
        yield
    finally:
        output("podman", "untag", name, name)


def prepare_base(directory):
    """Compose passes on no network settings, so this image has them. A machine with direct access needs none."""
    settings = output(ROOT / "ops/network-settings", directory, "/opt/network").splitlines()
    return [f"FROM {BASE}", "COPY . /opt/network", *(f"ENV {setting}" for setting in settings)]


def prepare_micromamba(directory):
    shutil.copy2(shutil.which("micromamba"), directory)
    return ["FROM scratch", "COPY micromamba /bin/"]


def copy_sources():
    for name in SOURCES.split():
        if (ROOT / name).is_dir():
            shutil.rmtree(CHECKOUT / name, ignore_errors=True)
            shutil.copytree(ROOT / name, CHECKOUT / name, symlinks=True, ignore=shutil.ignore_patterns("node_modules"))
        else:
            shutil.copy2(ROOT / name, CHECKOUT)


def wait_for_portal(demonstration):
    for line in demonstration.stdout:
        print(line, end="", flush=True)
        if address := re.search(r"http://127\.0\.0\.1:(\d+)", line):
            return address[1]
    sys.exit("ops/try exited without printing the portal's address")


def check_portal(port):
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://127.0.0.1:{port}/en/") as page:
        assert b"<html" in page.read()
    listening = {line.split()[3] for line in output("ss", "-Hltn", f"sport = :{port}").splitlines()}
    assert listening == {f"127.0.0.1:{port}"}, listening


def main():
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    if os.geteuid() != 0 or not all(map(shutil.which, ("podman", "podman-compose", "debootstrap", "micromamba"))):
        skip("root, micromamba, Podman, podman-compose and debootstrap (ops/setup long)")
    if not succeeds("unshare", "--mount", "--net", "true") or not succeeds("podman", "info"):
        skip("a machine on which Podman can run containers")
    CHECKOUT.mkdir(parents=True, exist_ok=True)
    if not succeeds("podman", "image", "exists", BASE):
        make_base_image()
    copy_sources()
    (CHECKOUT.parent / "os-release").write_text("ID=fedora\n")
    os.environ.update(KZ_OS_RELEASE=str(CHECKOUT.parent / "os-release"), KZ_BASE_IMAGE=BASE, KZ_ENGINE="podman")
    with stand_in("MICROMAMBA", prepare_micromamba):
        run_containers()


def run_containers():
    with subprocess.Popen([CHECKOUT / "ops/try"], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          text=True) as process:
        try:
            port = wait_for_portal(process)
            check_portal(port)
            assert "ops/try" in output(CHECKOUT / "ops/container", "shell", "cat", "/proc/1/cmdline")
        finally:
            process.send_signal(signal.SIGINT)
            print(process.communicate()[0], end="")
    assert process.returncode == 0, process.returncode
    assert not output("ss", "-Hltn", f"sport = :{port}"), "the container still runs"
    output(CHECKOUT / "ops/container", "image")
    with stand_in("BASE", prepare_base):
        subprocess.run([sys.executable, pathlib.Path(__file__).with_name("with_compose.py")], check=True)


if __name__ == "__main__":
    main()
