# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup restore`: makes this machine the town's first machine, from the backup and the recovery file.

If the old cluster still has a quorum, this machine joins it. If no node responds, it starts a new cluster from the
backup's ledger. In between it refuses, because a surviving node may have newer entries, and because two clusters of
one town would give the same places to different children.
"""
import argparse
import json
import secrets
from pathlib import Path

from kezek_setup.backup import links, source, store, town_files
from kezek_setup.base import network, paths, system
from kezek_setup.base.state import State, locked
from kezek_setup.base.system import Failure, say
from kezek_setup.commands import first_machine, invite, questions
from kezek_setup.commands.first_machine import Secrets
from kezek_setup.parts import cluster, history, mail, node, succession, web

SUMMARY = "Rebuild the town on this machine from its backup."
USAGE = "[INVITATION | DIRECTORY] [--recovery-file FILE] [OPTIONS]"
DESCRIPTION = """\
`sudo kezek-setup invite restore` on the backup machine prints this command with its invitation.
DIRECTORY is a copy of /var/lib/kezek-backup, or a snapshot. Without either, the command uses this
machine's own backup. The domain and the mail server are needed only without a recovery file. After
an interruption, run the same command again."""


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("source", nargs="*", metavar="INVITATION | DIRECTORY",
        help="Text that `invite restore` printed, or a copy of the backup or a snapshot (default: this machine's "
             "own backup).")
    first_machine.add_options(parser)
    add("--date", metavar="YYYY-MM-DD", help="Restore the secrets of this day instead of the newest ones.")
    add("--ledger", metavar="DIR", type=Path, help="Restore this copy of the ledger instead of the backup's.")
    add("--pseudonym-keys", metavar="FILE", type=Path, help="Without a recovery file: your copy of the pseudonym keys.")
    add("--addresses", metavar="DIR", type=Path, help="Without a recovery file: your copy of families' addresses.")
    add("--key", metavar="FILE", type=Path, help="Without a recovery file: an administrator's key, if one is left.")
    questions.add_options(parser)


def open_backup(arguments: argparse.Namespace) -> tuple[source.Source, Secrets]:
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
        backup = Secrets.open(path, store.current_until(path), arguments.recovery_file)
        backup.stored |= loose
        if arguments.key:
            backup.administrator = cluster.Key.read(arguments.key)
        return found, backup
    if paths.PSEUDONYM_KEYS not in loose:
        raise questions.Invalid("this backup has only the ledger, because it was set up by hand. Give your copy of "
                                f"{paths.PSEUDONYM_KEYS} with --pseudonym-keys, and that of {paths.ADDRESSES} with "
                                "--addresses")
    personal = arguments.key or cluster.personal_key_path()
    return found, Secrets(loose, {}, cluster.Key.read(personal) if arguments.key or personal.exists() else None, {})


def settle_answers(backup: Secrets, arguments: argparse.Namespace) -> tuple[questions.Answers, mail.MailServer | None]:
    """Returns the portal's settings, and its mail server if the backup has no configuration."""
    if paths.GATEWAY_CONFIG not in backup.stored:
        answers = questions.given(arguments, {})
        return answers, questions.complete(answers, {}, needs_name=False)
    earlier = backup.answers
    answers = questions.given(arguments, earlier)
    if "domain" not in answers:
        raise questions.Invalid("missing: --domain, which the backup does not name")
    if answers["domain"] != earlier.get("domain", answers["domain"]) or questions.changes_mail(answers, earlier):
        raise questions.Invalid("the restore uses the domain and the mail server in the backup. Change them afterwards "
                                "with `sudo kezek-setup town`")
    return answers, None


def surviving_cluster(found: source.Source, backup: Secrets, former: history.History) -> str | None:
    """Returns the cluster file of the old cluster if that still has a quorum, or None if no node of it responds."""
    if not former.nodes:
        return None
    text = json.dumps({"cluster": former.cluster_id, "nodes": former.nodes})
    with cluster.connect(backup.administrator or cluster.Key.generate(), cluster_file=text) as old:
        responding = [row["endpoint"] for row in old.responding_nodes()]
        if not responding and not found.responding_nodes:
            return None
        if not responding:
            raise Failure(f"the backup machine still reaches the nodes {', '.join(found.responding_nodes)}, "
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


def start_new_cluster(state: State, found: source.Source, backup: Secrets, address: str, key: cluster.Key) -> None:
    if "cluster_id" not in state.unfinished:
        node.require_room(state)
        state.unfinished["cluster_id"] = secrets.token_hex(16)
        state.save()
    cluster_id, ledger = state.unfinished["cluster_id"], found.ledger
    source.stop_own_mirror(found)
    actors = json.loads(system.run("kezek-audit", "actor", "list", "--data", ledger, "-o", "json"))
    # Without a valid administrator's key, the restore itself makes this machine's key one (R41).
    granting = backup.administrator or key
    if not cluster.is_administrator(actors, granting.hash):
        granting = key
    if "ledger" not in state.unfinished:
        say("Restoring the ledger")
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


def rejoin_cluster(state: State, backup: Secrets, cluster_file: str, address: str, abandoned: str | None) -> None:
    """Takes the lost machine's place in a cluster that is still running."""
    assert backup.administrator is not None
    lost_id = backup.node_id
    state.unfinished.pop("cluster_id", None)
    with cluster.connect(backup.administrator, cluster_file=cluster_file) as old:
        first_machine.succeed(state, backup, old, abandoned)
        members = {row["id"]: row["connected"] for row in old.rows("member", "list")}
    say("The cluster is still running, so its ledger is kept")
    cluster.install_cluster_file(state, cluster_file)
    with cluster.connect(cluster.Key.read(paths.MACHINE_KEY)) as operator:
        if "replaces" not in state.unfinished and members.get(lost_id) is False and not node.has_data():
            node.require_room(state)
            node_id = max(history.scan(operator).highest_node_id, *members) + 1
            node.configure(state, node_id, cluster.id_in(cluster_file), address, True, backup.node_options)
            state.unfinished["replaces"] = str(lost_id)
            state.save()
        if "replaces" in state.unfinished:
            say(f"Replacing node {lost_id}, and copying the ledger")
            node.join(operator, lost_id)


def conclude(state: State, administrator: cluster.Cluster, backup: Secrets, domain: str, address: str) -> None:
    say(f"\nThe town is restored. The DNS record of {domain} must lead to this machine.\n"
        "Staff's browsers and families' receipts keep working.")
    first_machine.advise_on_nodes(administrator)
    has_linked_backup = any(guest.kind == "backup" and (guest.link_secret or links.latest_report(guest))
                            for guest in state.guests)
    is_new_cluster = "cluster_id" in state.unfinished  # The backup refuses it until it is invited again.
    if is_new_cluster and any(guest.kind == "gateway" for guest in state.guests):
        say("Each further portal needs a new invitation: sudo kezek-setup invite gateway")
    if is_new_cluster or not has_linked_backup:
        say("\nThe other machines follow this one by themselves, unless they run version 0.3 or older. Such a gateway\n"
            "needs a new invitation, and such a backup the line below." if "claim" in state.unfinished else
            "\nThe town has no backup until a backup machine, the old one or another, joins this machine.")
        invite.print_invitation("backup", invite.invite_machine(state, administrator, "backup", address))
    first_machine.advise_on_recovery_file(state, backup)


def run(arguments: argparse.Namespace) -> int:
    questions.given(arguments, {})
    found, backup = open_backup(arguments)
    answers, server = settle_answers(backup, arguments)
    address = answers["address"] = network.own_address(arguments.address or State.load().answers.get("address"))
    former = history.of_copy(found.ledger)
    with locked() as state:
        succession.refuse_if_replaced(state)
        former_address = backup.description.get("address")
        if former_address not in (None, "", address) and not backup.is_of(state) and "claim" not in state.unfinished:
            first_machine.refuse_living_machine(str(former_address))
        cluster_file = None if "ledger" in state.unfinished else surviving_cluster(found, backup, former)
        if not backup.is_of(state):
            state.refuse_foreign(paths.GATEWAY_CONFIG, paths.NOTIFIER_CONFIG)
            web.require_room(state, "proxy" in answers)
        cluster.refuse_other_cluster(state, cluster.id_in(cluster_file or ""))
        if state.answers and not state.unfinished and former.cluster_id not in state.cluster_ids[-1:]:
            raise Failure("this machine already runs a town; restore on a new machine")
        if cluster_file is None:
            start_new_cluster(state, found, backup, address, cluster.ensure_key(paths.MACHINE_KEY))
        else:
            rejoin_cluster(state, backup, cluster_file, address, arguments.abandon)
        is_newest = bool(backup.description) and arguments.date is None and not arguments.abandon
        with first_machine.assuming_duties(state, backup, answers, server, is_newest) as administrator:
            conclude(state, administrator, backup, answers["domain"], address)
        source.discard_download()
    return 0
