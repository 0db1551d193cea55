# SPDX-License-Identifier: Apache-2.0
"""The failures of failure_matrix.py. Each is a context that causes a real fault in one process of a town.

Leaving the context removes the cause, and does only what the manual asks of an operator.
"""
from __future__ import annotations

import contextlib
import json
import shutil
import signal
import subprocess

from disk_full import applications
from failure_town import HOSTS, ROLES, Town
from small_disk import SmallDisk

NODE_BURST, MIRROR_BURST = 25_000, 5_000
"""Applications of 150 bytes. A new node allocates 2 MiB in advance, and a new mirror 256 KiB."""


def load_applications(town: Town, count: int) -> None:
    file = town.directory / "burst.jsonl"
    file.write_text("".join(json.dumps(line) + "\n" for line in applications(range(1, count + 1))))
    town.kezek("load", file, "--key", town.key("gateway2"))


def replace_node(town: Town, name: str, *options: object) -> None:
    """Starts an empty node with a new id on the same machine, and adds it to the cluster."""
    town.kill(name)
    node = town.processes[name]
    shutil.rmtree(node.directory, ignore_errors=True)
    node.number, node.roster = 4, ""
    node.start().wait_live()
    town.kezek("member", "add", f"4={node.host}:{node.peer}", "--client", node.endpoint, *options)


@contextlib.contextmanager
def killed(town: Town, name: str, _disk: None):
    town.kill(name)
    yield
    town.processes[name].start()


@contextlib.contextmanager
def stopped(town: Town, name: str, _disk: None):
    town.processes[name].process.send_signal(signal.SIGSTOP)
    yield
    town.processes[name].process.send_signal(signal.SIGCONT)


def disk_hung(_town: Town, _name: str, disk: SmallDisk):
    return disk.frozen()


@contextlib.contextmanager
def disk_full(town: Town, name: str, disk: SmallDisk):
    """Also uses up the space that a ledger's file has allocated in advance, in which writes would still succeed."""
    for _ in range(2):  # A sync can release space.
        disk.fill()
    load_applications(town, NODE_BURST if name.startswith("node") else MIRROR_BURST)
    yield
    disk.make_room()


@contextlib.contextmanager
def files_deleted(town: Town, name: str, _disk: None):
    data, saved = town.data(name), town.directory / "saved-addresses"
    if name == "notifier":
        with stopped(town, name, None):
            shutil.copytree(data / "addresses", saved)
    subprocess.run(["rm", "-rf", *data.iterdir()], check=True)
    yield
    if name.startswith("node"):
        replace_node(town, name, "--replaces", HOSTS[name])
    elif name == "pseudonyms":
        town.install_pseudonym_keys(name)
    elif name != "backup":
        town.kill(name)
        if name == "notifier":
            shutil.rmtree(data / "addresses", ignore_errors=True)
            saved.rename(data / "addresses")
        town.processes[name].start()


@contextlib.contextmanager
def cut_off(town: Town, name: str, _disk: None):
    """Silently drops all packets between the process and the others. The pseudonym server loses its socket's file."""
    if name == "pseudonyms":
        socket = town.directory / "pseudonyms.socket"
        hidden = socket.rename(socket.with_suffix(".hidden"))
        town.kill("gateway")  # An open connection does not need the file.
        town.processes["gateway"].start()
        yield
        hidden.rename(socket)
        return
    for other in set(HOSTS.values()) - {HOSTS[name]}:
        town.wire.cut(HOSTS[name], other)
        town.wire.cut(other, HOSTS[name])
    yield
    town.wire.heal_all()


@contextlib.contextmanager
def rights_revoked(town: Town, name: str, _disk: None):
    """A node loses its membership, the pseudonym server the access to its keys, and any other process its role."""
    if name.startswith("node"):
        town.kezek("member", "remove", HOSTS[name])
        yield
        replace_node(town, name)
        town.kezek("member", "promote", 4)
    elif name == "pseudonyms":
        (town.data(name) / "keys").chmod(0)
        yield
        (town.data(name) / "keys").chmod(0o600)
    else:
        town.set_role(name, "none")
        yield
        town.set_role(name, ROLES[name])


FAILURES = {kind.__name__: kind
            for kind in (killed, stopped, disk_hung, disk_full, files_deleted, cut_off, rights_revoked)}
