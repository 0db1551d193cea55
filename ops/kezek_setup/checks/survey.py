# SPDX-License-Identifier: Apache-2.0
"""Collects the facts that several checks need. A fact that cannot be collected fails only the check that owns it."""
import contextlib
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from kezek_setup.base import files, paths, system, tasks
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.checks import finding, peers
from kezek_setup.parts import alerts, cluster, node, roster

DISK_TIMEOUT_S = 15
NETWORK_TIMEOUT_S = 40


@dataclass
class Machine:
    state: State
    client: cluster.Cluster | None
    responding: list[str]  # The addresses of the nodes that respond.
    has_quorum: bool = False
    others: list[peers.Peer] = field(default_factory=list)
    route: alerts.Route = alerts.Route()
    is_upkeep: bool = False
    retirement: str = ""  # The advice for a former first machine that another has replaced.
    restored: list[str] = field(default_factory=list)  # Listed nodes that respond as members of another cluster.
    has_left: bool = False  # A quorum has confirmed that this machine's node is not a member.
    failures: dict[str, str] = field(default_factory=dict)  # Why the facts of a check are missing, by its name.

    @property
    def cluster(self) -> cluster.Cluster:
        if self.client is None:
            raise Failure(cluster.NO_KEY)
        return self.client

    @property
    def is_replaced(self) -> bool:
        """Returns true if the cluster has neither this machine's node nor any of its keys."""
        return self.has_left and self.client is None

    @property
    def first(self) -> peers.Peer | None:
        """Returns the town's first machine, unless it is this one."""
        return next((peer for peer in self.others if roster.FIRST in peer.duties), None)

    @property
    def first_failed(self) -> list[str]:
        """Returns the subjects that explain why nothing arrives from the first machine."""
        first = self.first
        return [finding.machine_lost(first.address), finding.machine_silent(first.address)] if first else []

    def on_first(self, command: str) -> str:
        """Returns the advice to type a command that only the first machine accepts."""
        if self.first is None:
            return command if roster.is_first(self.state) else f"On the machine that runs the notifier: {command}"
        if self.first.is_lost:
            return f"Afterwards, on the machine that has replaced {self.first.address}: {command}"
        return f"On the first machine, {self.first.address}: {command}"


def reach_cluster(given: Path | None) -> tuple[cluster.Key | None, list[str], bool]:
    """Returns a key that the cluster does not refuse, the nodes that respond, and whether they have a quorum."""
    for path in cluster.reading_keys(given):
        with cluster.connect(key := cluster.Key.read(path)) as client:
            if not (responding := [row["endpoint"] for row in client.responding_nodes()]):
                return None, [], False
            exit_code = system.attempt(*client.command, "territory", "list", "--timeout", "5").returncode
            if exit_code != cluster.EXIT_NOT_ALLOWED and not (exit_code == 0 and client.refuses_key()):
                return key, responding, exit_code == 0
    with cluster.connect(cluster.Key.generate()) as stranger:  # The nodes log a warning for each unknown key.
        return None, [row["endpoint"] for row in stranger.responding_nodes()], False


def find_restored_nodes() -> list[str]:
    with cluster.connect(cluster.Key.generate()) as stranger:
        return [row["endpoint"] for row in stranger.rows_despite_failure("endpoint", "health")
                if row["reason"] == "other_cluster"]


def has_node_left(state: State) -> bool:
    """Any key may ask for the members. One that does not respond is listed only by its address."""
    own = files.read_options(paths.NODE_CONFIG)
    if not own or not state.cluster_ids or state.unfinished or paths.ACCEPTED_INVITATION.exists() or node.is_ready():
        return False
    addresses = (own["client"], cluster.listed_nodes().get(int(own["id"])))
    with cluster.connect(cluster.Key.generate()) as stranger:
        members = cluster.confirmed_members(stranger)
    return bool(members) and not any(
        row["endpoint"] in addresses if row["node"] is None else row["node"] == int(own["id"]) for row in members)


@contextlib.contextmanager
def take(given_key: Path | None = None, is_upkeep: bool = False) -> Iterator[Machine]:
    machine = Machine(State(), None, [], route=alerts.Route.remembered(), is_upkeep=is_upkeep)

    @contextlib.contextmanager
    def owned_by(check: str, what: str) -> Iterator[None]:
        try:
            yield
        except (Failure, OSError) as error:
            machine.failures[check] = f"{what}: {error}"

    with contextlib.ExitStack() as stack:
        with owned_by("upkeep", f"reading {paths.STATE}"):
            machine.state = tasks.Task("state", State.load, DISK_TIMEOUT_S).result()
            with contextlib.suppress(Failure):
                machine.retirement = tasks.Task("retirement", paths.RETIRED.read_text, DISK_TIMEOUT_S).result()
        leaving = tasks.Task("membership", lambda: has_node_left(machine.state), NETWORK_TIMEOUT_S)
        if not machine.failures and not machine.retirement:
            reaching = tasks.Task("cluster", lambda: reach_cluster(given_key), NETWORK_TIMEOUT_S)
            probing = tasks.Task("peers", lambda: peers.find(machine.state), NETWORK_TIMEOUT_S)
            with owned_by("alerts", "reading the mail settings"):
                machine.route = tasks.Task("route", lambda: alerts.Route.of(machine.state), DISK_TIMEOUT_S).result()
            with owned_by("machines", "looking for the other machines"):
                machine.others = probing.result()
            with owned_by("quorum", "asking the nodes"):
                key, machine.responding, machine.has_quorum = reaching.result()
                machine.client = stack.enter_context(cluster.connect(key)) if key else None
                if not machine.has_quorum:
                    machine.restored = tasks.Task("restored", find_restored_nodes, NETWORK_TIMEOUT_S).result()
        with contextlib.suppress(Failure):  # The checks of the node and the quorum report the cause.
            machine.has_left = leaving.result()
        yield machine
