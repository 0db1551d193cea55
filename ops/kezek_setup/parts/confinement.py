# SPDX-License-Identifier: Apache-2.0
"""The nodes' option that lets a key of one territory read only that territory."""
from kezek_setup.base import files, network, paths
from kezek_setup.base.system import Failure
from kezek_setup.parts import cluster

OPTION = "confine-reads"


def node_options(is_on: bool) -> dict[str, str]:
    return {OPTION: "yes"} if is_on else {}


def is_configured() -> bool:
    return OPTION in files.read_options(paths.NODE_CONFIG)


def is_in_effect() -> bool:
    """Asks this machine's running node, because an edited configuration takes effect only at a restart."""
    address = files.read_options(paths.NODE_CONFIG).get("admin")
    if address is None:
        raise Failure(f"{paths.NODE_CONFIG} does not set the option admin")
    status, text = network.get_status_page(address, "/metrics")
    if status != 200:
        raise Failure(text)
    return "kezek_reads_confined 1" in text.splitlines()


def keys_that_lose_the_ledger(client: cluster.Cluster) -> list[str]:
    """Returns the hashes of the keys that can copy the ledger only while the option is off."""
    watchers = [row for row in client.rows("actor", "list") if row["role"] in ("portal", "auditor", "operator")]
    unconfined = {row["key_hash"] for row in watchers if not row["territory"] or row["role"] == "operator"}
    return sorted({row["key_hash"] for row in watchers} - unconfined)


def is_wanted_for_new_node(client: cluster.Cluster) -> bool:
    """A new node follows this machine's node. If there is none, it confines reads unless that could stop a gateway."""
    return is_configured() if paths.NODE_CONFIG.exists() else not keys_that_lose_the_ledger(client)
