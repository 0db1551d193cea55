# SPDX-License-Identifier: Apache-2.0
"""The town's machines with their duties, and the settings with which each of them sends alerts.

The first machine compiles the roster and puts it into every mailbox. The others store the latest one, so they still
have it when the first machine is lost.
"""
import contextlib
import dataclasses
import json
from dataclasses import dataclass, field
from typing import Any

from kezek_setup.base import files, network, paths
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.parts import cluster, mail
from kezek_setup.transfer import mailbox

FIRST, NODE, GATEWAY, BACKUP = "first", "node", "gateway", "backup"


@dataclass
class Machine:
    machine_id: str  # Empty for a node that kezek-setup did not invite.
    address: str
    duties: list[str] = field(default_factory=list)
    node_id: int = 0


@dataclass
class Roster:
    machines: list[Machine] = field(default_factory=list)
    email: str = ""  # The operator's address.
    mail_server: mail.MailServer | None = None

    def with_duty(self, duty: str) -> list[Machine]:
        return [machine for machine in self.machines if duty in machine.duties]

    @property
    def first(self) -> Machine | None:
        return next(iter(self.with_duty(FIRST)), None)


def is_first(state: State) -> bool:
    """Returns true if this machine has the town's first gateway, whose files the other machines copy."""
    return paths.GATEWAY_CONFIG.exists() and not state.link


def node_hosts() -> dict[int, str]:
    return {node_id: network.host_of(address) for node_id, address in cluster.listed_nodes().items()}


def list_machines(state: State) -> list[Machine]:
    """On the first machine, returns itself, its guests, and the nodes on any other machines."""
    hosts, own_node = node_hosts(), int(files.read_options(paths.NODE_CONFIG).get("id", 0))
    address = state.address or hosts.get(own_node, "")
    known = {state.machine_id: Machine(state.machine_id, address, [FIRST, GATEWAY])}
    by_node = {own_node: known[state.machine_id]}
    for guest in state.guests:
        if guest.machine_id:
            machine = known.setdefault(guest.machine_id, Machine(guest.machine_id, guest.address))
            if guest.kind == NODE:
                by_node[guest.node_id], machine.address = machine, hosts.get(guest.node_id, guest.address)
            else:
                machine.duties.append(guest.kind)
    machines = list(known.values())
    for node_id, host in hosts.items():
        found = by_node.get(node_id) or next((one for one in machines if one.address == host and not one.node_id), None)
        if found is None:
            machines.append(found := Machine("", host))
        found.node_id = node_id
        found.duties.append(NODE)
    return machines


def describe(state: State) -> dict[str, Any]:
    """On the first machine, returns the roster for the others. They cannot use a mail server on its loopback."""
    described: dict[str, Any] = {"machines": [dataclasses.asdict(machine) for machine in list_machines(state)],
                                 "email": state.alert_settings.get("email", "")}
    with contextlib.suppress(Failure, OSError):  # Without this member, they keep the server that they know.
        server = mail.MailServer.of_notifier()
        described["mail"] = None if server is None or server.is_local else {
            "url": server.url, "sender": server.sender, "login": server.login, "helo": server.helo}
    return described


def read_stored() -> dict[str, Any]:
    """Returns nothing for a corrupted file, because the next exchange replaces it."""
    for path in (paths.ROSTER_IN_MEMORY, paths.ROSTER):
        with contextlib.suppress(FileNotFoundError, ValueError):
            return dict(json.loads(path.read_bytes()))
    return {}


def store(described: dict[str, Any], is_backup: bool) -> None:
    """A backup keeps the mail login only in memory, because its disk must hold no secret in clear."""
    described = {"mail": read_stored().get("mail"), **described}
    files.write(paths.ROSTER_IN_MEMORY, json.dumps(described).encode())
    if is_backup and described["mail"] and described["mail"]["login"]:
        described["mail"] = None
    files.write(paths.ROSTER, json.dumps(described, indent=1).encode())


def load(state: State) -> Roster:
    """Returns what this machine knows, without using the network. It has no machines before the first exchange."""
    email = state.alert_settings.get("email", "")
    if is_first(state):
        town = Roster(list_machines(state), email)
        with contextlib.suppress(Failure, OSError):
            town.mail_server = mail.MailServer.of_notifier()
        return town
    if not (stored := read_stored()):
        return Roster([], email)
    server = stored["mail"]
    return Roster([Machine(one["machine_id"], one["address"], one["duties"], one["node_id"])
                   for one in stored["machines"]], stored["email"],
                  server and mail.MailServer(server["url"], server["sender"], server["login"], server.get("helo", "")))


def other_hosts(state: State) -> list[str]:
    """Returns the hosts of the other nodes and gateways, with the first machine at the end."""
    town = load(state)
    hosts = {*node_hosts().values(), *(machine.address for machine in town.with_duty(GATEWAY))}
    hosts -= {machine.address for machine in town.machines if machine.machine_id == state.machine_id}
    return sorted(hosts, key=lambda host: (town.first is not None and host == town.first.address, host))


def locate_first(state: State) -> str:
    """Returns a sentence to append to a refusal that sends the operator to the first machine."""
    if "address" not in state.link:
        return ""
    host = network.host_of(state.link["address"])
    if network.accepts_connections(host, mailbox.PORT):
        return f". The first machine is {host}"
    return (f". The first machine, {host}, does not respond. If it is lost, run `sudo kezek-setup take-over` on a "
            "node or gateway, which then becomes the first machine")


def other_portals(state: State) -> list[Machine]:
    return [machine for machine in load(state).with_duty(GATEWAY) if machine.machine_id != state.machine_id]
