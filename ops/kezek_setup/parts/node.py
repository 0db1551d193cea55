# SPDX-License-Identifier: Apache-2.0
"""Configures and starts this machine's node."""
from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.parts import cluster

UNIT, USER = "kezekd", "kezek"
CLIENT_PORT, PEER_PORT, ADMIN_PORT = 7001, 7002, 7003
READY_TIMEOUT_S, BOOT_WAIT_S = 60, 180
FIREWALL_ADVICE = f"All nodes must reach each other on the ports {CLIENT_PORT} and {PEER_PORT}"
IDENTITY_OPTIONS = ("id", "data", "client", "peer", "admin", "cluster-id", "cluster", "join")
OBSOLETE_OPTIONS = ("confine-reads",)


def has_data() -> bool:
    return (paths.NODE_DATA / "identity").exists() or (paths.NODE_DATA / "ledger").exists()


def own_host() -> str:
    """Returns the host in this node's client address, or an empty string if this machine has no node."""
    return network.host_of(files.read_options(paths.NODE_CONFIG).get("client", "")).lower()


def public_key() -> str:
    return system.run("kezekd", "key", "--data", paths.NODE_DATA, user=USER).strip()


def require_room(state: State) -> None:
    """Fails unless a new node can be created here without overwriting anything."""
    if has_data():
        raise Failure(f"this machine already has a node's data in {paths.NODE_DATA}, which kezek-setup will not "
                      "overwrite. If that node is lost or no longer needed, follow \"Move a node's data aside\" in "
                      f"{paths.MANUAL}/membership.md, and run this command again")
    if not state.may_replace(paths.NODE_CONFIG):
        raise Failure(f"kezek-setup will not overwrite {paths.NODE_CONFIG}, because somebody else wrote or edited it. "
                      "If it is no longer in use, move it aside and run this command again")
    network.require_free_ports(UNIT, CLIENT_PORT, PEER_PORT, ADMIN_PORT)


def configure(state: State, node_id: int, cluster_id: str, address: str, is_joining: bool,
              tuning: dict[str, str]) -> None:
    """Writes kezekd.conf. It keeps an earlier node's options from TUNING, except its identity and obsolete ones."""
    peer = network.endpoint(address, PEER_PORT)
    lines = ["# Written by kezek-setup. You may edit this file; kezekd.conf.example explains the options.",
             f"id = {node_id}", f"data = {paths.NODE_DATA}", f"client = {network.endpoint(address, CLIENT_PORT)}",
             f"peer = {peer}", f"admin = 127.0.0.1:{ADMIN_PORT}", f"cluster-id = {cluster_id}",
             *(f"{name} = {value}" for name, value in tuning.items()
               if name not in IDENTITY_OPTIONS + OBSOLETE_OPTIONS),
             *(["join = yes"] if is_joining else ["[cluster]", f"{node_id} = {peer}"])]
    files.make_directory(paths.NODE_DATA, owner=USER)
    with state.applying(paths.NODE_CONFIG):  # The node is not running yet, so it needs no restart.
        state.write_configuration(paths.NODE_CONFIG, "".join(f"{line}\n" for line in lines).encode())


def is_ready() -> bool:
    admin = files.read_options(paths.NODE_CONFIG).get("admin")
    return admin is not None and network.get_status_page(admin, "/readyz")[0] == 200


def waits_after_boot() -> bool:
    """Returns true while the node waits for a synchronized clock. That ends by itself within BOOT_WAIT_S."""
    admin = files.read_options(paths.NODE_CONFIG).get("admin")
    return admin is not None and "kezek_clock_boot_wait 1" in network.get_status_page(admin, "/metrics")[1].split("\n")


def doubts_clock() -> bool:
    """Returns true if the node's readiness asks an operator to confirm the time."""
    return "clock accept" in network.get_status_page(files.read_options(paths.NODE_CONFIG)["admin"], "/readyz")[1]


def accept_clock(administrator: cluster.Key) -> bool:
    """Confirms the node's time, if it needs that. Returns false while the node is starting."""
    with cluster.connect(administrator, endpoint=files.read_options(paths.NODE_CONFIG)["client"]) as client:
        return system.attempt(*client.command, "clock", "accept").returncode == 0


def start() -> str:
    """Starts the node and waits until its cluster accepts writes. Returns the node's client address."""
    if network.is_foreign_address(own_host()):
        raise Failure(f"this machine no longer has the address {own_host()}; run `sudo kezek-setup move` first")
    system.start_service(UNIT)
    options = files.read_options(paths.NODE_CONFIG)
    has_started = system.wait_until(is_ready, READY_TIMEOUT_S)
    if not has_started and waits_after_boot():
        system.say("The clock is not synchronized, so the node waits for up to two more minutes")
        has_started = system.wait_until(is_ready, BOOT_WAIT_S)
    if not has_started:
        raise Failure(f"the node is not ready: {network.get_status_page(options['admin'], '/readyz')[1]}. Correct the "
                      "cause, and run this command again")
    return options["client"]


def join(operator: cluster.Cluster, replaces: int, is_standby: bool = False) -> None:
    """Makes the configured node a member. The cluster accepts only this node's own key at its address."""
    options = files.read_options(paths.NODE_CONFIG)
    add = ["member", "add", f"{options['id']}={options['peer']}#{public_key()}", "--client", options["client"]]
    system.start_service(UNIT)
    try:
        operator.run(*add, *(["--replaces", str(replaces)] if replaces else []))
    except Failure as error:
        raise Failure(f"{error}\n{FIREWALL_ADVICE}. Correct the cause, and run this command again") from error
    if not replaces:
        wait_for_ledger(operator, int(options["id"]))
        if not is_standby:
            operator.run("member", "promote", options["id"], "--timeout", "60")


def wait_for_ledger(operator: cluster.Cluster, node_id: int) -> None:
    """Waits for as long as a new node keeps receiving the entries that existed. Removes a standby that stalls."""
    def received() -> int:
        return max([row["match"] or 0 for row in operator.rows("member", "list") if row["id"] == node_id], default=0)

    target = operator.latest_index()
    while (count := received()) < target:
        if not system.wait_until(lambda: received() > count, 20):
            log = system.service_log(UNIT)
            if any((row["id"], row["role"]) == (node_id, "standby") for row in operator.rows("member", "list")):
                operator.run("member", "remove", str(node_id))
            raise Failure(f"node {node_id} does not receive the ledger:{log}\n{FIREWALL_ADVICE}. Correct the cause, "
                          "and run this command again")


def describe_tolerance(voter_count: int) -> str:
    if voter_count == 1:
        return "one voter, so the town stops when its machine does"
    if voter_count == 2:
        return "two voters, so writes stop when either machine does; add a third"
    return f"{voter_count} voters, so writes continue after the loss of {(voter_count - 1) // 2}"
