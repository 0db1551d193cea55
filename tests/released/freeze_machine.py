#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Saves what a release's kezek-setup stores in a town of two machines. It needs root, like all test machines.

    freeze_machine.py PACKAGE.deb DIRECTORY

DIRECTORY gets these files, which backups.py and tests/cluster/setup_full_stop.py read:

    first.tar, backup.tar   the configuration and data of the machines 10.0.0.1 and 10.0.0.2, with owners and modes
    recovery.txt            the recovery file
    expected.json           the family that applied, its addresses as the portal showed them, and the backup's ledger

certbot's files are left out, because its certificate expires.
"""
import json
import pathlib
import sys
import tarfile
from collections.abc import Iterator

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))
import cluster  # noqa: E402
import machines  # noqa: E402
from debian_root import PREINSTALLED  # noqa: E402
from outside import Outside  # noqa: E402
from setup_actors import DOMAIN, LONG_S, TOWN, Administrator, Visitors, upkeep  # noqa: E402

PACK = """sudo systemctl stop 'kezek*'
    sudo bash -c 'cd /; shopt -s nullglob
        tar --create --sparse --sort=name --exclude="*.example" --exclude=etc/kezek/tell etc/kezek var/lib/kezek* \\
            etc/nginx/*-enabled/*kezek* etc/systemd/system/*/kezek* root/.config/kezek*'"""
EXPORT = "sudo -u kezek-backup kezek-audit export --data /var/lib/kezek-backup/ledger"
ARCHIVES = pathlib.Path(__file__).with_name("archives")


def frozen_towns() -> Iterator[tuple[str, dict[str, bytes]]]:
    """Yields the commit of each release that has kezek-setup, and the files above by their names."""
    for path in sorted(ARCHIVES.glob("*.tar.xz")):
        with tarfile.open(path) as archive:
            files = {member.name.removeprefix("machine/"): archive.extractfile(member).read()
                     for member in archive if member.name.startswith("machine/")}
        if files:
            yield path.name.removesuffix(".tar.xz"), files


def freeze(admin: Administrator, visitors: Visitors, directory: pathlib.Path) -> None:
    first, backup = admin.new_machine(), admin.new_machine()
    visitors.outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    (directory / "recovery.txt").write_bytes(admin.take_recovery_file(first))
    visitors.subscribe(child := visitors.apply())
    addresses = visitors.request(f"applications/{child.application}/addresses", code=child.code)[1]
    admin.type(backup, admin.invite(first, "backup"))

    def is_backed_up() -> bool:
        upkeep(first, backup)
        return "\nok   backup" in first.attempt("sudo kezek-setup check", LONG_S)[1]

    cluster.wait_for(is_backed_up, what="the backup")
    for name, machine in (("backup", backup), ("first", first)):
        (directory / f"{name}.tar").write_bytes(machine.copy(PACK, b""))
    expected = {"child": child.number, "code": child.code.bytes.hex(), "application": child.application,
                "address": child.address, "addresses": addresses,
                "ledger": [json.loads(line) for line in backup.copy(EXPORT, b"").splitlines()]}
    (directory / "expected.json").write_text(json.dumps(expected, ensure_ascii=False, indent=1) + "\n")


def main(package: str, directory: str) -> None:
    machines.enter(PREINSTALLED)
    pathlib.Path(directory).mkdir(parents=True, exist_ok=True)
    with machines.Machines(0, PREINSTALLED) as town, Outside(town) as outside:
        freeze(Administrator(town, package), Visitors(outside), pathlib.Path(directory))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
