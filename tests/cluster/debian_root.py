# SPDX-License-Identifier: Apache-2.0
"""The root file system of a freshly installed, minimal Debian, from which machines.py boots its machines.

The root is made by debootstrap and cached in build/machines/RELEASE, or under the folder that KEZEK_TEST_MACHINES_CACHE
names. It has no compiler and no Python. Its only apt source is a local repository with the packages in AVAILABLE and
all that they depend on or recommend, so apt works without a network. Delete the cache to get newer packages.

The root PREINSTALLED is a copy of this machine's release that already has the LIBRARIES, which saves each machine the
time to install them.
"""
from __future__ import annotations

import fcntl
import os
import pathlib
import platform
import shutil
import subprocess
import tempfile

PROJECT = pathlib.Path(__file__).resolve().parents[2]
CACHE = pathlib.Path(os.environ.get("KEZEK_TEST_MACHINES_CACHE", PROJECT / "build/machines")).resolve()
THIS_RELEASE = platform.freedesktop_os_release().get("VERSION_CODENAME", "")
PREINSTALLED = f"{THIS_RELEASE}-preinstalled"
USER = "admin"
INSTALLED = "systemd,systemd-sysv,dbus,sudo,iproute2,ca-certificates,curl"
LIBRARIES = ("libcurl4 libinih1 libjansson4 liblmdb0 libsqlite3-0 libssl3 libuv1 python3 python3-cryptography "
             "python3-certbot")
AVAILABLE = f"{LIBRARIES} age nginx certbot exim4-daemon-light pebble openssh-client"
REPOSITORY = "var/local/debian"

# apt answers its own questions, as the user would, and skips the syncs that a short-lived machine does not need.
CONFIGURE = f"""
echo force-unsafe-io > etc/dpkg/dpkg.cfg.d/test
printf 'APT::Get::Assume-Yes "true";\\nDpkg::Use-Pty "false";\\n' > etc/apt/apt.conf.d/90test
echo 'deb [trusted=yes] file:/{REPOSITORY} ./' > etc/apt/sources.list
echo 'debconf debconf/frontend select Noninteractive' | chroot . debconf-set-selections
chroot . useradd --create-home --shell /bin/bash --groups sudo {USER}
echo '{USER} ALL=(ALL:ALL) NOPASSWD: ALL' > etc/sudoers.d/{USER}
chroot . systemctl mask apt-daily.timer apt-daily-upgrade.timer console-getty.service
rm -f var/cache/apt/archives/*.deb var/lib/dbus/machine-id etc/resolv.conf
"""


def shell(script: str, directory: pathlib.Path) -> None:
    done = subprocess.run(["sh", "-ec", script], cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, env={**os.environ, "LC_ALL": "C"})
    if done.returncode != 0:
        raise RuntimeError(f"{script}\nexited with {done.returncode}: {done.stdout[-3000:]}")


def mirror() -> list[str]:
    """Returns the URI of this machine's Debian mirror, and the file with its signing keys."""
    return subprocess.check_output([PROJECT / "ops/debian-mirror", THIS_RELEASE], text=True).split()


def bootstrap(release: str, root: pathlib.Path) -> None:
    uri, key = mirror()
    partial = root.with_suffix(".partial")
    shutil.rmtree(partial, ignore_errors=True)
    # The mounts of debootstrap end with the namespace, even if it is interrupted.
    shell(f"mkdir -p downloads; unshare --mount debootstrap --variant=minbase --include={INSTALLED} --keyring={key} "
          f'--cache-dir="$PWD/downloads" {release} {partial.name} {uri}', CACHE)
    shell(CONFIGURE, partial)
    partial.rename(root)


def fill_repository(release: str, root: pathlib.Path) -> None:
    """Downloads what the root lacks of AVAILABLE. This machine's apt does it, because it knows any proxy."""
    uri, key = mirror()
    with tempfile.TemporaryDirectory() as work:
        apt = (f'apt-get -qq -o Dir::State={work} -o Dir::State::status="$PWD/var/lib/dpkg/status" '
               f"-o Dir::Cache={work} -o Dir::Etc::SourceList={work}/sources.list -o Dir::Etc::SourceParts=- "
               "-o APT::Sandbox::User=root -o APT::Install-Recommends=true")
        shell(f"""mkdir -p {work}/lists/partial {work}/archives/partial {REPOSITORY}
            echo 'deb [signed-by={key}] {uri} {release} main' > {work}/sources.list
            {apt} update
            {apt} install --download-only {AVAILABLE}
            for file in {work}/archives/*.deb; do mv $file {REPOSITORY}/$(basename $file | tr % _); done
            (cd {REPOSITORY}; dpkg-scanpackages . > Packages)
            chroot . apt-get -qq update""", root)


def preinstall(root: pathlib.Path) -> None:
    prepare(THIS_RELEASE)
    shell(f"""rm -rf {root.name} {root.name}.partial
        cp -a {THIS_RELEASE} {root.name}.partial
        chroot {root.name}.partial apt-get install --no-install-recommends {LIBRARIES}
        mv {root.name}.partial {root.name}""", CACHE)


def path(release: str) -> pathlib.Path:
    return CACHE / release


def prepare(release: str) -> None:
    """Makes the root of RELEASE unless it is cached. That needs the network, and takes a few minutes."""
    root = path(release)
    contents = root / REPOSITORY / "contents"
    CACHE.mkdir(parents=True, exist_ok=True)
    with root.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if contents.exists() and contents.read_text() == AVAILABLE:
            return
        if release == PREINSTALLED:
            preinstall(root)
            return
        if not root.exists():
            bootstrap(release, root)
        fill_repository(release, root)
        contents.write_text(AVAILABLE)
