# SPDX-License-Identifier: Apache-2.0
"""What `restore` and `take-over` share: making this machine the town's first one, from an archive of its secrets."""
import argparse
import contextlib
import json
import math
import shlex
import sys
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from kezek_setup.backup import archive, links, notifier_store, town_files
from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import Guest, State
from kezek_setup.base.system import Failure, say
from kezek_setup.commands import consent, inheritance, questions, town
from kezek_setup.parts import (cluster, guests, introductions, mail, node, portal, recovery, roster, succession, web,
                               witnesses)
from kezek_setup.transfer import mailbox

STILL_RUNNING = ("the town's first machine is still running. To put back lost files, restore on that machine. To "
                 "replace it, turn it off first")
DISCONNECTION_TIMEOUT_S = 15
"""The time in which the leader notices that a node has just been turned off."""
NOTIFIER_LEASE_S = 10
"""The time for which a notifier may go on sending after its key was revoked."""


def add_recovery_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--recovery-file", metavar="FILE", type=Path,
                        help="The town's recovery file. It is asked for if missing.")


def add_options(parser: argparse.ArgumentParser) -> None:
    add_recovery_option(parser)
    parser.add_argument("--abandon", metavar="HASH",
                        help="Key of a machine that was itself lost while it replaced the first one.")
    consent.add_option(parser)


def ask_recovery_file(given: Path | None) -> Path:
    if given is None and not sys.stdin.isatty():
        raise questions.Invalid("missing: --recovery-file. On a terminal, this command asks for it")
    path = Path(questions.parse_file(str(given)) if given else
                questions.ask("Path of the recovery file", questions.parse_file))
    recovery.remember(path)
    return path


@dataclass
class Secrets:
    """The files of the former first machine."""

    stored: archive.Archive
    description: dict[str, Any]
    administrator: cluster.Key | None
    recovery: dict[str, str]
    archived_s: float = math.inf  # The Unix time until which the archive was current.

    @staticmethod
    def open(path: Path, current_until: str, recovery_file: Path | None) -> "Secrets":
        recovery_file = ask_recovery_file(recovery_file)
        key = recovery.Recovery.read(recovery_file)
        stored = archive.decrypt(path, key)
        say(f"Using the secrets as of {current_until}. If the notifier's store is lost, families that asked for "
            "notifications after that must ask again.")
        return Secrets(stored, json.loads(stored[archive.DESCRIPTION].content), key.administrator,
                       key.record(recovery_file), path.stat().st_mtime)

    def text_of(self, path: Path) -> str:
        return self.stored[path].content.decode(errors="replace") if path in self.stored else ""

    def is_of(self, state: State) -> bool:
        """Returns true if this very machine made the backup, so that only lost files have to be put back."""
        return self.description.get("machine_id") == state.machine_id

    @property
    def node_options(self) -> dict[str, str]:
        return files.parse_options(self.text_of(paths.NODE_CONFIG))

    @property
    def node_id(self) -> int:
        return int(self.node_options.get("id", 0))

    @property
    def answers(self) -> questions.Answers:
        described, notifier = self.description, files.parse_options(self.text_of(paths.NOTIFIER_CONFIG))
        answers = dict(described["answers"]) or {"mail_server": notifier.get("mail-server", questions.NONE),
                                                 "mail_from": notifier.get("mail-from", "")}
        answers |= {name: described[name] for name in ("domain", "proxy") if described[name]}
        if described["has_own_certificate"]:
            answers |= {"certificate": str(paths.CERTIFICATE_COPY), "certificate_key": str(paths.CERTIFICATE_KEY_COPY)}
        return answers


def refuse_living_machine(address: str) -> None:
    """The first machine's keys are about to be revoked, so that machine must be off."""
    if network.accepts_connections(address, mailbox.PORT):
        raise Failure(f"{address} answers on port {mailbox.PORT}, so {STILL_RUNNING}")


def refuse_living_successor(state: State, former: Secrets, administrator: cluster.Cluster) -> None:
    """The ledger does not name the successor's machine, which may be any guest, or a new machine in the DNS record."""
    site = web.Site.chosen({"domain": ""} | former.answers)
    hosts = {network.host_of(row["client"]) for row in administrator.rows("member", "list")}
    hosts |= {host for host in network.addresses_of(site.domain) if not network.is_own(host)}
    for guest in former.description["guests"]:
        # A backup also listens while it offers a restore, but it serves no portal.
        if guest["address"] and (guest["kind"] != "backup" or network.accepts_connections(guest["address"], site.port)):
            hosts.add(guest["address"])
    for host in sorted(hosts.union(roster.other_hosts(state))):
        refuse_living_machine(host)


def consequences(state: State, former: Secrets, domain: str) -> list[str]:
    if former.is_of(state):
        return ["Missing secrets are put back, and the portal restarts. A notifier's store that is put back repeats "
                "recent notifications."]
    revoked = ["The keys of the former first machine are revoked, and unused invitations stop working. Of the rights "
               "that it granted after these secrets, those for all territories are revoked, and the others are listed. "
               "A machine that joined then must join again, and an administrator's browser needs a new link."]
    return [f"This machine becomes the first machine of {domain}, and notifies real families. Recent notifications "
            "may be repeated.", *(revoked if former.description else [])]


def succeed(state: State, former: Secrets, administrator: cluster.Cluster, abandoned: str | None) -> None:
    """Gives this machine the first machine's rights in a cluster that is still running."""
    def is_lost() -> bool:
        return not any(row["id"] == former.node_id and row["connected"] for row in administrator.rows("member", "list"))

    key = cluster.ensure_key(paths.MACHINE_KEY)
    if former.description and not former.is_of(state):
        if "claim" not in state.unfinished and not system.wait_until(is_lost, DISCONNECTION_TIMEOUT_S):
            raise Failure(STILL_RUNNING)
        if "claim" not in state.unfinished and abandoned is not None:
            refuse_living_successor(state, former, administrator)
        assert former.administrator is not None
        administrator.grant(former.administrator.hash, "auditor")
        succession.claim(administrator, former.description["machine_id"], former.description["key_hashes"], key,
                         abandoned)
        state.unfinished["claim"] = "won"
    administrator.grant(key.hash, "administrator", "operator")


def take_over_guests(state: State, former: Secrets, administrator: cluster.Cluster) -> None:
    """Revokes the keys of lost machines and open invitations. Survivors become guests of this machine."""
    if not former.description or former.is_of(state):
        return
    lost = set(former.description["key_hashes"])
    known = {guest.key_hash for guest in state.guests}
    for guest in (Guest(**described) for described in former.description["guests"]):
        has_survived = guest.kind == "backup" or "cluster_id" not in state.unfinished
        if guest.machine_id in ("", state.machine_id) or not has_survived:
            lost |= {guest.key_hash, guest.temporary_key_hash}
        elif guest.key_hash not in known:
            state.guests.append(guest)
    for key_hash in sorted(lost - portal.key_hashes() - {""}):
        administrator.revoke(key_hash)
    state.save()
    for public in former.description.get("guest_keys", []):
        introductions.remember_key(state, bytes.fromhex(public))


def review_rights(state: State, former: Secrets, administrator: cluster.Cluster) -> None:
    spared = state.unfinished.get("spared", "").split()
    if former.is_of(state):
        if "cluster_id" in state.unfinished:
            inheritance.review_own(state, administrator, spared)
        return
    say("Reading the ledger for rights that the secrets do not list")
    inheritance.review(state, administrator, former.description, former.archived_s,
                       [*spared, *([former.administrator.hash] if former.administrator else [])])
    last_known = max([former.node_id, *(guest.node_id for guest in state.guests)])
    for row in administrator.rows("member", "list"):
        if former.description and row["id"] > last_known and network.host_of(row["client"]) != node.own_host():
            say(f"Node {row['id']} at {row['client']} is not in the secrets. If it is yours, invite its machine again. "
                f"Otherwise: {cluster.typed_command()} member remove {row['id']}")


def publish(state: State, former: Secrets) -> None:
    """A failure of certbot is not fatal here, because the domain may still lead to the lost machine."""
    if former.is_of(state):
        return
    domain = state.answers["domain"]
    if former.description.get("has_edited_site"):
        files.write(paths.SETUP / "nginx-site.former", former.stored[paths.NGINX_SITE].content)
        say(f"The lost machine's nginx site had been edited. Copy what you need from {paths.SETUP}/nginx-site.former.")
    fallback = town_files.put_back_certificate(state, former.stored, domain)
    try:
        town.publish(state, fallback)
    except Failure as error:
        if not system.is_active(web.UNIT):
            raise
        meanwhile = ("This machine tries again each hour. Until then, the portal uses the old certificate." if fallback
                     else "Once that is so, run `sudo kezek-setup town`. Until then, the portal has no HTTPS.")
        say(f"\n{error}.\n{meanwhile}")


@contextlib.contextmanager
def assuming_duties(state: State, former: Secrets, answers: questions.Answers, server: mail.MailServer | None,
                    is_newest: bool) -> Iterator[cluster.Cluster]:
    """Starts the first machine's services here. The command counts as unfinished until the block has ended."""
    paths.RETIRED.unlink(missing_ok=True)
    cluster.offer_key_to_root()

    say("Putting back the secrets and the configuration")
    is_resumed = "files" in state.unfinished and not former.is_of(state) and system.is_active(portal.NOTIFIER)
    state.unfinished["files"] = "started"
    if not former.is_of(state):
        state.link, state.recovery, state.has_administrator_browser = {}, former.recovery or state.recovery, True
        state.alert_settings, state.address = former.description.get("alert_settings", {}), answers["address"]
        town.remember(state, answers)
    state.save()
    written = former.description.get("written", {})
    if former.is_of(state):
        town_files.keep_identity(former.stored, written)
    if is_resumed:  # The notifier has the store already, and has changed it since.
        former.stored.pop(paths.ADDRESSES / notifier_store.NAME, None)
    town_files.put_back(state, former.stored, written)
    if paths.GATEWAY_CONFIG not in former.stored:
        portal.configure(state, answers["domain"], server)
    with cluster.connect(cluster.Key.read(paths.MACHINE_KEY)) as administrator:
        take_over_guests(state, former, administrator)
        portal.replace_unauthorized_keys(state, administrator)
        if former.recovery and not cluster.is_administrator(administrator.rows("actor", "list"),
                                                            state.recovery["key_hash"]):
            state.recovery = {}  # This recovery file has been replaced, so it must not open future archives.
        recovery.ensure(state, administrator, answers["domain"])
        review_rights(state, former, administrator)
        if "claim" in state.unfinished and not system.is_active(portal.NOTIFIER):
            time.sleep(NOTIFIER_LEASE_S)
        portal.start(state, restart=True)
        publish(state, former)
        mailbox.certificate_digest()
        guests.settle(state)
        with contextlib.suppress(Failure):  # The upkeep repeats this, and reports a failure.
            links.serve(state)
        if not former.description:
            say("\nKeys of lost machines that this backup does not know still have their roles. Find and revoke\n"
                f"them as {paths.MANUAL}/keys.md describes.")
        witnesses.explain_restore(is_newest_archive=is_newest)
        yield administrator
        inheritance.report(state, administrator)
    state.unfinished = {}
    state.save()
    for path in (paths.ARCHIVE_COPY, paths.ROSTER, paths.ROSTER_IN_MEMORY):
        path.unlink(missing_ok=True)


def advise_on_nodes(administrator: cluster.Cluster) -> None:
    members = administrator.rows("member", "list")
    lost = [row["id"] for row in members if not row["connected"]]
    for node_id in lost:
        say(f"Node {node_id} is not connected. If it is lost, run: sudo kezek-setup invite node --replaces {node_id}")
    if not lost:
        say(f"The cluster has {node.describe_tolerance(sum(row['role'] == 'voter' for row in members))}.")


def advise_on_recovery_file(state: State, former: Secrets) -> None:
    if former.recovery and state.recovery.get("key_hash") == former.recovery["key_hash"]:
        say(f"\nThe recovery file stays valid. Delete it from this machine: rm {shlex.quote(former.recovery['path'])}")
    else:
        recovery.advise(state)
