# SPDX-License-Identifier: Apache-2.0
"""What systemd makes of the package's units on a machine of the guide: an address that comes late."""
from __future__ import annotations

import cluster
import machines


def wait_for_address(machine: machines.Machine) -> None:
    """After a power cut the network may come later than the node, which is started until it is there."""
    machine.run("sudo systemctl stop kezekd; sudo ip addr flush dev host0; sudo systemctl start --no-block kezekd")
    cluster.wait_for(lambda: int(machine.run("systemctl show --property NRestarts --value kezekd")) > 5, what="six starts in vain")
    machine.run(f"sudo ip addr add {machine.address}/16 dev host0")
    cluster.wait_for(lambda: machine.start("curl --silent --fail 127.0.0.1:7003/readyz").wait() == 0, what="the node to serve")
