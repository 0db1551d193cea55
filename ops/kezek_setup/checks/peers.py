# SPDX-License-Identifier: Apache-2.0
"""Finds out which of the town's other machines are alive, and chooses the one that mails what all of them see."""
import concurrent.futures
import socket
import time
from dataclasses import dataclass

from kezek_setup.backup import links
from kezek_setup.base.state import State
from kezek_setup.parts import node, roster, statements, web
from kezek_setup.transfer import mailbox

PORTS = {roster.FIRST: [mailbox.PORT], roster.NODE: [node.CLIENT_PORT, node.PEER_PORT],
         roster.GATEWAY: [443, web.PROXY_PORT]}
TIMEOUT_S = 3
TRUST_S = 3600
"""How long after the last parcel another survivor is relied on. Nothing shows that it can still send mail."""


@dataclass
class Peer(roster.Machine):
    responds: bool = False  # Always false for a backup, which has no open port.
    heard: float | None = None  # When its upkeep last reached this machine (0 if never), or None if it is not meant to.
    statement: statements.Statement | None = None
    precedes: bool = False  # It comes before this machine in the order of reporters.

    @property
    def is_silent(self) -> bool:
        return self.heard is not None and statements.is_outdated(self.heard)

    @property
    def is_lost(self) -> bool:
        """Only the nodes and the first machine must be reachable, so for any other machine silence decides."""
        return not self.responds and (self.is_silent or bool({roster.FIRST, roster.NODE} & set(self.duties)))

    @property
    def can_report(self) -> bool:
        return (self.responds and not self.is_silent and self.statement is not None
                and statements.CANNOT_MAIL not in self.statement)


def responds(host: str, port: int) -> bool:
    """A machine that refuses the connection is running too."""
    try:
        socket.create_connection((host, port), TIMEOUT_S).close()
    except OSError as error:
        return isinstance(error, ConnectionRefusedError)
    return True


def find(state: State) -> list[Peer]:
    listed = sorted(roster.load(state).machines, key=lambda machine: machine.duties == [roster.BACKUP])
    if state.link:
        stated, written = statements.received()
        if abs(time.time() - written) > TRUST_S:
            stated = {}
        heard = {machine.machine_id: written for machine in listed if roster.FIRST in machine.duties}
    else:
        stated = links.recent_statements(state)
        heard = {guest.machine_id: report.received for guest in links.linked_guests(state)
                 if (report := links.latest_report(guest)) is not None}
    own = next((index for index, machine in enumerate(listed) if machine.machine_id == state.machine_id), len(listed))
    peers = [Peer(**vars(machine), heard=heard.get(machine.machine_id), statement=stated.get(machine.machine_id),
                  precedes=index < own) for index, machine in enumerate(listed) if index != own]
    with concurrent.futures.ThreadPoolExecutor(64) as pool:
        probes = [(peer, pool.submit(responds, peer.address, port))
                  for peer in peers for duty in peer.duties for port in PORTS.get(duty, [])]
    for peer, probe in probes:
        peer.responds |= probe.result()
    return peers


def is_reporter(peers: list[Peer]) -> bool:
    """In doubt a machine reports, because a duplicate is better than silence."""
    return not any(peer.precedes and peer.can_report for peer in peers)


def current_statements(peers: list[Peer]) -> dict[str, statements.Statement | None]:
    """Returns each peer's statement by its address, or None if it is outdated. All pass through the first machine."""
    is_cut_off = any(roster.FIRST in peer.duties and (peer.is_lost or peer.is_silent) for peer in peers)
    return {peer.address: None if is_cut_off or peer.is_lost else peer.statement for peer in peers}
