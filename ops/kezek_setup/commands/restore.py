# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup restore`: makes this machine the town's first machine, from the backup and the recovery file.

If the old cluster still has a quorum, this machine joins it. If no node responds, it starts a new cluster from the
backup's ledger. In between it refuses, because a surviving node may have newer entries, and because two clusters of
one town would give the same places to different children.
"""
import argparse
import json
import secrets
import shlex
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from kezek_setup.backup import archive, source, store, town_files
from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import Guest, State, locked
from kezek_setup.base.system import Failure, say
from kezek_setup.commands import invite, questions, town
from kezek_setup.parts import cluster, guests, history, mail, node, portal, recovery, web, witnesses
from kezek_setup.transfer import mailbox

SUMMARY = "Rebuild the town on this machine from its backup."
USAGE = "[INVITATION | DIRECTORY] [--recovery-file FILE] [OPTIONS]"
DESCRIPTION = """\
`sudo kezek-setup invite restore` on the backup machine prints this command with its invitation.
DIRECTORY is a copy of /var/lib/kezek-backup, or a snapshot. Without either, the command uses this
machine's own backup. The domain and the mail server are needed only without a recovery file. After
an interruption, run the same command again."""
STILL_RUNNING = ("the town's first machine is still running. To put back lost files, restore on that machine. To "
                 "replace it, turn it off first")


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("source", nargs="*", help=argparse.SUPPRESS)
    add("--recovery-file", metavar="FILE", type=Path, help="The town's recovery file. It is asked for if missing.")
    add("--date", metavar="YYYY-MM-DD", help="Restore the secrets of this day instead of the newest ones.")
    add("--ledger", metavar="DIR", type=Path, help="Restore this copy of the ledger instead of the backup's.")
    add("--pseudonym-keys", metavar="FILE", type=Path, help="Without a recovery file: your copy of the pseudonym keys.")
    add("--addresses", metavar="DIR", type=Path, help="Without a recovery file: your copy of families' addresses.")
    add("--key", metavar="FILE", type=Path, help="Without a recovery file: an administrator's key, if one is left.")
    questions.add_options(parser)


@dataclass
class Backup:
    source: source.Source
    stored: archive.Archive
    description: dict[str, Any]
    administrator: cluster.Key | None
    recovery: dict[str, str]

    def text_of(self, path: Path) -> str:
        return self.stored[path].content.decode(errors="replace") if path in self.stored else ""

    def is_of(self, state: State) -> bool:
        """Returns true if this very machine made the backup, so that only lost files have to be put back."""
        return self.description.get("machine_id") == state.machine_id

    @property
    def node_options(self) -> dict[str, str]:
        return files.parse_options(self.text_of(paths.NODE_CONFIG))


def ask_recovery_file(given: Path | None) -> Path:
    if given is None and not sys.stdin.isatty():
        raise questions.Invalid("missing: --recovery-file. On a terminal, this command asks for it")
    return Path(questions.parse_file(str(given)) if given else
                questions.ask("Path of the recovery file", questions.parse_file))


def open_backup(arguments: argparse.Namespace) -> Backup:
    typed = "".join(arguments.source)
    if not typed and not paths.BACKUP_LEDGER.exists():
        raise questions.Invalid("this machine has no backup. Run `sudo kezek-setup invite restore` on the backup "
                                f"machine, and type the line that it prints here, or give a copy of {paths.BACKUP}")
    with locked() as state:
        found = source.locate(state, typed or str(paths.BACKUP))
    if arguments.ledger is not None:
        found.ledger = source.in_directory(arguments.ledger).ledger
    loose = town_files.from_loose_files(arguments.pseudonym_keys, arguments.addresses)
    path = found.archive_of(arguments.date)
    if path is not None and (arguments.recovery_file is not None or not loose):
        recovery_path = ask_recovery_file(arguments.recovery_file)
        key = recovery.Recovery.read(recovery_path)
        stored = archive.decrypt(path, key) | loose
        say(f"Using the secrets as of {store.current_until(path)}. Families that asked for notifications after that "
            "must ask again.")
        administrator = cluster.Key.read(arguments.key) if arguments.key else key.administrator
        description = json.loads(stored[archive.DESCRIPTION].content)
        return Backup(found, stored, description, administrator, key.record(recovery_path))
    if paths.PSEUDONYM_KEYS not in loose:
        raise questions.Invalid("this backup has only the ledger, because it was set up by hand. Give your copy of "
                                f"{paths.PSEUDONYM_KEYS} with --pseudonym-keys, and that of {paths.ADDRESSES} with "
                                "--addresses")
    personal = arguments.key or cluster.personal_key_path()
    return Backup(found, loose, {}, cluster.Key.read(personal) if arguments.key or personal.exists() else None, {})


def settle_answers(backup: Backup, arguments: argparse.Namespace) -> tuple[questions.Answers, mail.MailServer | None]:
    """Returns the portal's settings, and its mail server if the backup has no configuration."""
    if paths.GATEWAY_CONFIG not in backup.stored:
        answers = questions.given(arguments, {})
        return answers, questions.complete(answers, {}, needs_name=False)
    described, notifier = backup.description, files.parse_options(backup.text_of(paths.NOTIFIER_CONFIG))
    earlier = described["answers"] or {"mail_server": notifier.get("mail-server", questions.NONE),
                                       "mail_from": notifier.get("mail-from", "")}
    earlier |= {name: described[name] for name in ("domain", "proxy") if described[name]}
    if described["has_own_certificate"]:
        earlier |= {"certificate": str(paths.CERTIFICATE_COPY), "certificate_key": str(paths.CERTIFICATE_KEY_COPY)}
    answers = questions.given(arguments, earlier)
    if "domain" not in answers:
        raise questions.Invalid("missing: --domain, which the backup does not name")
    if answers["domain"] != earlier.get("domain", answers["domain"]) or questions.changes_mail(answers, earlier):
        raise questions.Invalid("the restore uses the domain and the mail server in the backup. Change them afterwards "
                                "with `sudo kezek-setup town`")
    return answers, None


def refuse_living_machine(state: State, backup: Backup, address: str) -> None:
    """A restore revokes the first machine's keys, so that machine must be off."""
    former = backup.description.get("address")
    if former and former != address and not backup.is_of(state) and network.accepts_connections(former, mailbox.PORT):
        raise Failure(STILL_RUNNING)


def surviving_cluster(backup: Backup, former: history.History) -> str | None:
    """Returns the cluster file of the old cluster if that still has a quorum, or None if no node of it responds."""
    if not former.nodes:
        return None
    text = json.dumps({"cluster": former.cluster_id, "nodes": former.nodes})
    with cluster.connect(backup.administrator or cluster.Key.generate(), cluster_file=text) as old:
        responding = [row["endpoint"] for row in old.responding_nodes()]
        if not responding and not backup.source.responding_nodes:
            return None
        if not responding:
            raise Failure(f"the backup machine still reaches the nodes {', '.join(backup.source.responding_nodes)}, "
                          "but this machine does not. Allow port 7001 from here. If those nodes have been stopped "
                          "since, get a new invitation")
        if backup.administrator is None or old.refuses_key():
            raise Failure(f"the nodes {', '.join(responding)} are still running. Give an administrator's key with "
                          "--key FILE to join them, or stop them all to restore the ledger from the backup")
        if system.attempt(*old.command, "actor", "list").returncode != 0:
            raise Failure(f"the nodes {', '.join(responding)} are still running, but have no quorum. If another node "
                          "can be started, start it. Otherwise stop these for good, with `sudo systemctl disable --now "
                          "kezekd`, and restore with a new invitation. Their ledger may be newer than the backup's: "
                          f"see {paths.MANUAL}/backup-and-recovery.md")
        return old.run("cluster", "describe")


def start_new_cluster(state: State, backup: Backup, address: str, key: cluster.Key) -> None:
    if "cluster_id" not in state.unfinished:
        node.require_room(state)
        state.unfinished["cluster_id"] = secrets.token_hex(16)
        state.save()
    cluster_id, ledger = state.unfinished["cluster_id"], backup.source.ledger
    source.stop_own_mirror(backup.source)
    actors = json.loads(system.run("kezek-audit", "actor", "list", "--data", ledger, "-o", "json"))
    # Without a valid administrator's key, the restore itself makes this machine's key one (R41).
    granting = backup.administrator or key
    if not cluster.is_administrator(actors, granting.hash):
        granting = key
    if "ledger" not in state.unfinished:
        say("Verifying and restoring the ledger")
        system.run("systemctl", "disable", "--quiet", node.UNIT)  # A reboot must not bootstrap an empty cluster.
        node.configure(state, 1, cluster_id, address, False, backup.node_options)
        restored = json.loads(system.run(
            "kezek", "snapshot", "restore", ledger, "--cluster", f"1={network.endpoint(address, node.PEER_PORT)}",
            "--cluster-id", cluster_id, *(["--administrator", key.hash] if granting == key else []), "-o", "json"))
        state.unfinished["ledger"] = (f"{restored['last_index']} entries, the last from "
                                      f"{system.format_time(restored['time'] / 1000)}")
        state.save()
    say(f"The ledger has {state.unfinished['ledger']}")
    endpoint = node.start()
    with cluster.connect(granting, endpoint=endpoint) as new:
        new.grant(key.hash, "administrator", "operator")
    with cluster.connect(key, endpoint=endpoint) as new:
        cluster.install_cluster_file(state, new.run("cluster", "describe"))


def rejoin_cluster(state: State, backup: Backup, cluster_file: str, address: str, key: cluster.Key) -> None:
    """Takes the lost machine's place in a cluster that is still running."""
    assert backup.administrator is not None
    lost_id = int(backup.node_options.get("id", 0))
    state.unfinished.pop("cluster_id", None)
    with cluster.connect(backup.administrator, cluster_file=cluster_file) as old:
        members = {row["id"]: row["connected"] for row in old.rows("member", "list")}
        if members.get(lost_id) and not backup.is_of(state):
            raise Failure(STILL_RUNNING)
        say("The cluster is still running, so its ledger is kept")
        old.grant(key.hash, "administrator", "operator")
    cluster.install_cluster_file(state, cluster_file)
    with cluster.connect(key) as operator:
        if "replaces" not in state.unfinished and members.get(lost_id) is False and not node.has_data():
            node.require_room(state)
            node_id = max(history.scan(operator).highest_node_id, *members) + 1
            node.configure(state, node_id, cluster.id_in(cluster_file), address, True, backup.node_options)
            state.unfinished["replaces"] = str(lost_id)
            state.save()
        if "replaces" in state.unfinished:
            say(f"Replacing node {lost_id}, and copying the ledger")
            node.join(operator, lost_id)


def take_over_guests(state: State, backup: Backup, administrator: cluster.Cluster) -> None:
    """Revokes the keys of lost machines and open invitations. Survivors keep theirs until they join this machine."""
    if not backup.description or backup.is_of(state):
        return
    lost = set(backup.description["key_hashes"])
    known = {guest.key_hash for guest in state.guests}
    for guest in (Guest(**described) for described in backup.description["guests"]):
        has_survived = guest.kind == "backup" or "cluster_id" not in state.unfinished
        if guest.machine_id in ("", state.machine_id) or not has_survived:
            lost |= {guest.key_hash, guest.temporary_key_hash}
        elif guest.key_hash not in known:
            state.guests.append(guest)
    for key_hash in sorted(lost - portal.key_hashes() - {""}):
        administrator.revoke(key_hash)
    state.save()


def publish(state: State, backup: Backup) -> None:
    """A failure of certbot is not fatal here, because the domain may still lead to the lost machine."""
    if backup.is_of(state):
        return
    domain = state.answers["domain"]
    if backup.description.get("has_edited_site"):
        files.write(paths.SETUP / "nginx-site.former", backup.stored[paths.NGINX_SITE].content)
        say(f"The lost machine's nginx site had been edited. Copy what you need from {paths.SETUP}/nginx-site.former.")
    fallback = town_files.put_back_certificate(state, backup.stored, domain)
    try:
        town.publish(state, fallback)
    except Failure as error:
        if not system.is_active(web.UNIT):
            raise
        meanwhile = "Until then, the portal uses the old certificate." if fallback else "Until then, it has no HTTPS."
        say(f"\n{error}.\nOnce that is so, run `sudo kezek-setup town`. {meanwhile}")


def conclude(state: State, administrator: cluster.Cluster, backup: Backup, domain: str, address: str) -> None:
    say(f"\nThe town is restored. The DNS record of {domain} must lead to this machine.\n"
        "Staff's browsers and families' receipts keep working.")
    members = administrator.rows("member", "list")
    lost = [row["id"] for row in members if not row["connected"]]
    for node_id in lost:
        say(f"Node {node_id} is not connected. If it is lost, run: sudo kezek-setup invite node --replaces {node_id}")
    if not lost:
        say(f"The cluster has {node.describe_tolerance(sum(row['role'] == 'voter' for row in members))}.")
    if any(guest.kind == "gateway" and not guest.link_secret for guest in state.guests):
        say("Invite each further gateway again, so that it gets its updates from this machine.")
    if not any(guest.kind == "backup" and guest.link_secret for guest in state.guests):
        say("\nThe town has no backup until a backup machine, the old one or another, joins this machine.")
        invite.print_invitation("backup", invite.invite_machine(state, administrator, "backup", address))
    if state.recovery == backup.recovery:
        say(f"\nThe recovery file stays valid. Delete it from this machine: rm {shlex.quote(state.recovery['path'])}")
    else:
        recovery.advise(state)


def run(arguments: argparse.Namespace) -> int:
    questions.given(arguments, {})
    backup = open_backup(arguments)
    answers, server = settle_answers(backup, arguments)
    address = answers["address"] = network.own_address(arguments.address or State.load().answers.get("address"))
    former = history.of_copy(backup.source.ledger)
    with locked() as state:
        refuse_living_machine(state, backup, address)
        cluster_file = None if "ledger" in state.unfinished else surviving_cluster(backup, former)
        if not backup.is_of(state):
            state.refuse_foreign(paths.GATEWAY_CONFIG, paths.NOTIFIER_CONFIG)
            web.require_room(state, "proxy" in answers)
        cluster.refuse_other_cluster(state, cluster.id_in(cluster_file or ""))
        if state.answers and not state.unfinished and former.cluster_id not in state.cluster_ids[-1:]:
            raise Failure("this machine already runs a town; restore on a new machine")
        key = cluster.ensure_key(paths.MACHINE_KEY)
        if cluster_file is None:
            start_new_cluster(state, backup, address, key)
        else:
            rejoin_cluster(state, backup, cluster_file, address, key)
        cluster.offer_key_to_root()

        say("Putting back the secrets and the configuration")
        state.unfinished["files"] = "started"
        if not backup.is_of(state):
            state.link, state.recovery, state.has_administrator_browser = {}, backup.recovery or state.recovery, True
            state.alert_settings = backup.description.get("alert_settings", {})
            town.remember(state, answers)
        state.save()
        written = backup.description.get("written", {})
        if backup.is_of(state):
            town_files.keep_identity(backup.stored, written)
        town_files.put_back(state, backup.stored, written)
        if paths.GATEWAY_CONFIG not in backup.stored:
            portal.configure(state, answers["domain"], server)
        with cluster.connect(key) as administrator:
            portal.grant_rights(administrator)
            take_over_guests(state, backup, administrator)
            if backup.recovery and not cluster.is_administrator(administrator.rows("actor", "list"),
                                                                state.recovery["key_hash"]):
                state.recovery = {}  # This recovery file has been replaced, so it must not open future archives.
            recovery.ensure(state, administrator, answers["domain"])
            portal.start(state, restart=True)
            publish(state, backup)
            guests.settle(state)
            if not backup.description or arguments.date is not None:
                say("\nKeys of lost machines that this backup does not know still have their roles. Find and revoke\n"
                    f"them as {paths.MANUAL}/keys.md describes.")
            witnesses.explain_restore(is_newest_archive=bool(backup.description) and arguments.date is None)
            conclude(state, administrator, backup, answers["domain"], address)
        state.unfinished = {}
        state.save()
        source.discard_download()
    return 0
