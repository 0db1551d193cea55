# SPDX-License-Identifier: Apache-2.0
"""Checks that the town's other machines are alive, that it has a second portal, and that the upkeep runs here."""
import json
import socket
import time
from collections.abc import Iterator

from kezek_setup.backup import links, store
from kezek_setup.base import files, network, paths, system
from kezek_setup.checks.backup import STALLED
from kezek_setup.checks.finding import (CHORE_GRACE_S, NO_WRITES, SLOW_GRACE_S, UNREACHABLE, URGENT_GRACE_S, Finding,
                                        Problem, blocked, disk_failed, here, machine_lost, machine_silent,
                                        service_failed, unknown, verdict)
from kezek_setup.checks.nodes import replacement
from kezek_setup.checks.peers import Peer
from kezek_setup.checks.survey import Machine
from kezek_setup.parts import portal, roster, statements, web
from kezek_setup.transfer import mailbox

TIMER = "kezek-upkeep.timer"


def describe(peer: Peer) -> str:
    names = {roster.FIRST: "first machine, notifier", roster.NODE: f"node {peer.node_id}", roster.GATEWAY: "portal"}
    return f"{peer.address} ({', '.join(names.get(duty, duty) for duty in peer.duties)})"


def replace_first(machine: Machine) -> str:
    """Returns the shortest recovery from the loss of the first machine."""
    survivors = [(roster.GATEWAY in peer.duties, peer.address) for peer in machine.others
                 if peer.responds and not {roster.FIRST, roster.BACKUP} & set(peer.duties)]
    if not store.is_backup(machine.state):
        survivors.append((paths.GATEWAY_CONFIG.exists(), socket.gethostname()))
    if not (machine.responding or machine.restored) or not survivors:
        return "If it is lost, on the backup machine: sudo kezek-setup invite restore"
    if not machine.has_quorum:
        return ("If it is lost, first fix what the line `quorum` reports. Then, on a surviving node: "
                "sudo kezek-setup take-over")
    _, best = max(survivors)  # One with a portal is preferred.
    return f"If it is lost, on {best}, with the recovery file: sudo kezek-setup take-over"


def loss_of(machine: Machine, peer: Peer) -> Problem:
    text, advice = f"{describe(peer)} does not respond", ["Check its power and its network."]
    if {roster.FIRST, roster.NODE} & set(peer.duties):
        advice.append(f"If it has a new address, there and here: sudo kezek-setup move {peer.address}=NEW")
    if peer.heard and peer.is_silent:
        text += f", and last reported {store.describe_age(peer.heard)}"
    if roster.FIRST in peer.duties:
        has_portal = paths.GATEWAY_CONFIG.exists() or any(roster.GATEWAY in other.duties and not other.is_lost
                                                          for other in machine.others)
        text += f", so families {'' if has_portal else 'have no portal and '}get no notifications"
        advice.append(replace_first(machine))
    elif roster.NODE not in peer.duties or machine.has_quorum:
        advice += replacement(machine, peer.address, peer.node_id, peer.duties[0])
    if roster.GATEWAY in peer.duties:
        advice.append("While it is down, remove its address from the portal's DNS record or from your proxy.")
    return Problem(machine_lost(peer.address), text, advice, URGENT_GRACE_S, is_shared=True)


def problems_of(machine: Machine, peer: Peer) -> Iterator[Problem]:
    if peer.is_lost:
        yield loss_of(machine, peer)
    elif peer.is_silent:
        last = f"last reported {store.describe_age(peer.heard)}" if peer.heard else "has not reported since this boot"
        yield Problem(machine_silent(peer.address), f"{describe(peer)} is running, but its upkeep {last}",
                      [f"On {peer.address}: sudo kezek-setup check",
                       f"The clocks must agree, and each machine must reach the first one on port {mailbox.PORT}.",
                       *([replace_first(machine)] if roster.FIRST in peer.duties else [])],
                      URGENT_GRACE_S, is_shared=True, causes=[] if machine.state.link else [disk_failed()])
    elif peer.heard is None and peer.machine_id and not machine.state.link:
        yield Problem(machine_silent(peer.address), f"{describe(peer)} has never reported to this machine",
                      ["This is normal for a few minutes after a takeover or an upgrade.",
                       "After a restore of the ledger, it needs a new invitation.",
                       f"It must be running, be upgraded too, and reach this machine on port {mailbox.PORT}."],
                      is_shared=True, causes=[disk_failed()])


def check_machines(machine: Machine) -> Finding:
    erase = "erase its data and keys: sudo kezek-setup retire"
    if machine.is_replaced:
        return verdict([Problem(here("a replaced machine has the town's data"), machine.retirement or
                                "this machine has been replaced or removed, and its keys are revoked",
                                [f"Its node is no longer a member, so {erase}"], CHORE_GRACE_S)])
    if machine.retirement:
        return Finding("FIX", machine.retirement, [f"To give it up, replace its node, and then {erase}"])
    if not machine.others:
        return Finding("-", "this machine knows no other, so its loss would not be reported")
    alive = [peer for peer in machine.others if peer.responds or peer.heard]
    text = f"alive: {', '.join(map(describe, alive))}"
    return verdict((problem for peer in machine.others for problem in problems_of(machine, peer)), text)


def check_portals(machine: Machine) -> Finding:
    if not roster.is_first(machine.state):
        return Finding("-", "the town's first machine checks them")
    further, site = [peer for peer in machine.others if roster.GATEWAY in peer.duties], web.Site.installed()
    if not further:
        if not machine.has_quorum:
            return UNREACHABLE
        if any(guest.kind == roster.GATEWAY and links.latest_report(guest) for guest in machine.state.guests):
            return unknown("a further portal is joining; check again in a minute")
        single = Problem("the town has a single portal", "a single portal, so families have none while this machine is "
                         "down", ["sudo kezek-setup invite gateway"], CHORE_GRACE_S)
        is_expected = sum(row["role"] == "voter" for row in machine.cluster.rows("member", "list")) >= 3
        is_declined = not machine.state.answers or machine.state.answers.get("second_portal") == "no"
        return verdict([single]) if is_expected and not is_declined else Finding("-", single.text)
    # Each further portal mails its own failure, and a firewall may hide a working one from this machine.
    serving = [peer.address for peer in further
               if not peer.is_lost and web.serves_portal(site, peer.address, may_relay=False)]
    if not serving:
        return Finding("-", f"no further portal answers this machine: {', '.join(peer.address for peer in further)}")
    text = f"also served by {', '.join(serving)}"
    if site.proxy:
        return Finding("ok", f"{text}; whether your proxy uses them is not checked")
    if len(addresses := network.addresses_of(site.domain)) < 2:
        return Finding("-", f"{text}, but here {site.domain} resolves to {''.join(addresses) or 'nothing'}",
                       ["Unless a load balancer has that address, add each portal's address to the DNS record."])
    return Finding("ok", f"{text}, and {site.domain} has {len(addresses)} addresses")


def record_round(failures: dict[str, str]) -> None:
    """Stores the outcome of the upkeep's duties, and since when they have been failing."""
    earlier = json.loads(paths.LAST_ROUND.read_bytes()) if paths.LAST_ROUND.exists() else {}
    since = earlier["since"] if earlier.get("failures") else time.time()
    files.write(paths.LAST_ROUND, json.dumps({"written": time.time(), "since": since, "failures": failures}).encode())


def check_upkeep(machine: Machine) -> Finding:
    subject, log = here("the upkeep fails"), "sudo journalctl -e -u kezek-upkeep"
    if not system.is_active(TIMER) or not system.is_enabled(TIMER):
        return blocked(Problem(subject, f"{TIMER} is not running, or not started at boot",
                               [f"sudo systemctl enable --now {TIMER}"]))
    if not paths.LAST_ROUND.exists():
        return unknown("it has not run since the boot")
    last = json.loads(paths.LAST_ROUND.read_bytes())
    text = f"it last ran {store.describe_age(last['written'])}"
    if statements.is_outdated(last["written"]):
        return blocked(Problem(subject, f"{text}, so this machine sends no alerts", [log]))
    if not last["failures"]:
        return Finding("ok", text)
    if (machine.first is not None and machine.first.is_lost) \
            or all(why.startswith(links.NOT_PROVIDED) for why in last["failures"].values()):
        return unknown(f"{text}, but gets no files from the first machine")
    found = verdict([Problem(subject, "; ".join(f"{duty}: {why}" for duty, why in last["failures"].items()), [log],
                             SLOW_GRACE_S, is_shared=True,
                             causes=[NO_WRITES, STALLED, disk_failed(), *machine.first_failed,
                                     *map(service_failed, (portal.GATEWAY, web.UNIT))])])
    if not statements.is_outdated(last["since"]):  # The cause may have ended since that run.
        found.status, found.text = "-", f"its last run failed, and will be repeated: {found.text}"
    return found
