# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup restore`: makes this machine the town's first machine, from the backup and the recovery file.

If the old cluster still has a quorum, this machine joins it. If no node responds, it starts a new cluster from the
backup's ledger. In between it refuses, because a surviving node may have newer entries, and because two clusters of
one town would give the same places to different children.
"""
import argparse
import json
import re
import sys
from pathlib import Path

from kezek_setup.backup import links, rewind, source, store, town_files
from kezek_setup.base import network, paths, system
from kezek_setup.base.state import State, locked
from kezek_setup.base.system import Failure, say
from kezek_setup.commands import consent, first_machine, invite, new_cluster, questions
from kezek_setup.commands.first_machine import Secrets
from kezek_setup.parts import cluster, history, mail, node, succession, web

SUMMARY = "Rebuild the town on this machine from its backup."
USAGE = "[INVITATION | DIRECTORY] [--recovery-file FILE] [--to WHEN] [OPTIONS]"
DESCRIPTION = """\
`sudo kezek-setup invite restore` on the backup machine prints this command with its invitation.
DIRECTORY is a copy of /var/lib/kezek-backup, or a snapshot. Without either, the command uses this
machine's own backup. The domain and the mail server are needed only without a recovery file. After
an interruption, run the same command again. To test the backup, use `rehearse` instead."""
STOP_NODES = ("--to starts a new cluster, but the old one is still running. Run `sudo systemctl disable --now kezekd` "
              "on every node, and then restore with a new invitation")


def parse_actors(text: str) -> list[int]:
    if not re.fullmatch(r"[1-9][0-9]{0,9}(,[1-9][0-9]{0,9})*", text):
        raise argparse.ArgumentTypeError(f'give actors\' numbers, separated by commas, not "{text}"')
    return list(map(int, text.split(",")))


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("source", nargs="*", metavar="INVITATION | DIRECTORY",
        help="Text that `invite restore` printed, or a copy of the backup or a snapshot (default: this machine's "
             "own backup).")
    first_machine.add_options(parser)
    add("--to", metavar="WHEN", help="Stop at this entry index, or at this time in the town, such as 2026-09-01T10:00. "
                                     "The later commands are listed, and left out.")
    add("--stolen", metavar="ACTOR,…", type=parse_actors, action="extend", default=[],
        help="With --to: actors whose keys a thief used. They are revoked, and the keys and codes that the thief "
             "revoked or replaced stay valid.")
    add("--date", metavar="YYYY-MM-DD", help="Restore the secrets of this day instead of the newest ones. After a "
                                             "rollback, give YYYY-MM-DD-before-rollback.")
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
    if arguments.date is None:
        consent.announce(store.advise_on_rollback(found.archives))
    if path is not None and (arguments.recovery_file is not None or not loose):
        backup = Secrets.open(path, store.current_until(path), arguments.recovery_file)
        backup.stored |= loose
        if arguments.key:
            backup.administrator = cluster.Key.read(arguments.key)
        return found, backup
    if paths.PSEUDONYM_KEYS not in loose:
        raise questions.Invalid(f"this backup has only the ledger. Give your copy of {paths.PSEUDONYM_KEYS} with "
                                f"--pseudonym-keys, and any copy of {paths.ADDRESSES} with --addresses. If the keys "
                                f"are lost, see {paths.MANUAL}/backup-and-recovery.md")
    if arguments.date is not None:
        say("--date is ignored, because no archive is opened without --recovery-file.")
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
                          f"see {paths.MANUAL}/recovery-by-hand.md#choose-the-ledger-to-restore")
        return old.describe()


def require_room(state: State, found: source.Source, end: int | None) -> None:
    """A restore to an earlier entry may replace this machine's stopped node, if it has listed all of its commands."""
    if end is None or not node.has_data() or not state.may_replace(paths.NODE_CONFIG):
        node.require_room(state)
        return
    if system.is_active(node.UNIT):
        raise Failure(STOP_NODES)
    last = min(rewind.last_entry(ledger)["index"] for ledger in (found.ledger, paths.NODE_DATA))
    save = (f"Run `sudo kezek snapshot save best --data {paths.NODE_DATA}`, and repeat this command with "
            "`--ledger best`")
    if found.ledger.samefile(paths.NODE_DATA):
        raise Failure(f"--to does not shorten a ledger in place. {save}")
    if any(rewind.commands_after(paths.NODE_DATA, last)):
        raise Failure(f"this machine's node has commands after entry {last}, which the list above lacks. {save}")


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


def conclude(state: State, administrator: cluster.Cluster, backup: Secrets, site: web.Site, address: str) -> None:
    say(f"\nThe town is restored. The DNS record of {' and '.join(site.names)} must lead to this machine.\n"
        "Staff's browsers and families' receipts keep working"
        f"{', except for these:' if (withdrawals := state.unfinished.get('withdrawals', '')) else '.'}")
    consent.announce(withdrawals.splitlines())
    first_machine.advise_on_nodes(administrator)
    has_linked_backup = any(guest.kind == "backup" and (guest.link_secret or links.latest_report(guest))
                            for guest in state.guests)
    is_new_cluster = "cluster_id" in state.unfinished  # The backup refuses it until it is invited again.
    if is_new_cluster and any(guest.kind == "gateway" for guest in state.guests):
        say("Each further portal needs a new invitation: sudo kezek-setup invite gateway")
    if is_new_cluster or not has_linked_backup:
        say("\nThe other machines follow this one by themselves. If the backup does not, it needs the line below."
            if "claim" in state.unfinished else
            "\nThe town has no backup until a backup machine, the old one or another, joins this machine.")
        invite.print_invitation("backup", invite.invite_machine(state, administrator, "backup", address))
    first_machine.advise_on_recovery_file(state, backup)


def check(state: State, plan: new_cluster.Plan, former: history.History, answers: questions.Answers) -> str | None:
    """Fails, without a change, unless the restore can begin. Returns the cluster file of a cluster to rejoin."""
    succession.refuse_if_replaced(state)
    found, backup, end = plan.found, plan.backup, plan.end
    if state.unfinished.pop("to", None) is not None:  # The ledger that 0.6.0 wrote takes no rights away.
        state.unfinished.pop("ledger", None)
    if "ledger" in state.unfinished and (begun := state.unfinished.get("options", "")) != " ".join(plan.options):
        raise Failure("an interrupted restore has written its ledger. Finish it "
                      + (f"with {begun}" if begun else "without --to"))
    former_address = backup.description.get("address")
    if former_address not in (None, "", answers["address"]) and not backup.is_of(state) \
            and "claim" not in state.unfinished:
        first_machine.refuse_living_machine(str(former_address))
    cluster_file = None if "ledger" in state.unfinished else surviving_cluster(found, backup, former)
    if cluster_file is not None and end is not None:
        raise Failure(STOP_NODES)
    if not backup.is_of(state):
        state.refuse_foreign(paths.GATEWAY_CONFIG, paths.NOTIFIER_CONFIG)
        web.require_room(state, "proxy" in answers)
    cluster.refuse_other_cluster(state, cluster.id_in(cluster_file or ""))
    if state.answers and not state.unfinished and former.cluster_id not in state.cluster_ids[-1:]:
        raise Failure("this machine already runs a town, and the copy is of another town or predates this town's last "
                      "restore. Use a newer copy, or restore on a new machine")
    if cluster_file is None and "cluster_id" not in state.unfinished:
        require_room(state, found, end)
    return cluster_file


def consequences(found: source.Source, arguments: argparse.Namespace, is_new_cluster: bool) -> list[str]:
    if not is_new_cluster:
        return ["--ledger is ignored, because the running cluster keeps its own."] if arguments.ledger else []
    listed = ["A new cluster starts from this copy of the ledger, and entries that the copy lacks are lost. Other "
              "machines need new invitations, and auditors and partners need the new cluster file.",
              "If the real town still runs, its families get false notifications. To test the backup, run `sudo "
              "kezek-setup rehearse` on the backup machine instead."]
    if arguments.to is not None:
        listed.append("The commands listed above are undone. Families that lose an application, a turn or a referral "
                      "are notified. Witnesses that saw those entries refuse the ledger until `sudo kezek-setup "
                      "witness restart`.")
    if found.ledger == paths.BACKUP_LEDGER:
        listed.append("This machine stops being the backup.")
    return listed


def run(arguments: argparse.Namespace) -> int:
    questions.given(arguments, {})
    if arguments.stolen and arguments.to is None:
        raise questions.Invalid("--stolen needs --to, with an entry or a time from before the theft")
    found, backup = open_backup(arguments)
    answers, server = settle_answers(backup, arguments)
    address = answers["address"] = network.own_address(arguments.address or State.load().answers.get("address"))
    former = history.of_copy(found.ledger)
    end = None if arguments.to is None else rewind.choose_end(found.ledger, arguments.to)
    plan = new_cluster.Plan(found, backup, end, sorted(set(arguments.stolen)))
    is_new_cluster = check(earlier := State.load(), plan, former, answers) is None
    consent.require(first_machine.consequences(earlier, backup, answers["domain"])
                    + consequences(found, arguments, is_new_cluster)
                    + (new_cluster.examine(earlier, plan) if is_new_cluster else []),
                    arguments.yes, is_released=end is None)
    with locked() as state:
        cluster_file = check(state, plan, former, answers)
        if is_new_cluster != (cluster_file is None):
            raise Failure("the old nodes have just stopped or returned, so nothing was changed. Run this command again")
        if cluster_file is None:
            # Somebody who gives --yes at first has not seen the machine's time, which cannot be taken back.
            has_seen_time = "ledger" in state.unfinished if arguments.yes else sys.stdin.isatty()
            new_cluster.start(state, plan, address, has_consent=has_seen_time)
        else:
            rejoin_cluster(state, backup, cluster_file, address, arguments.abandon)
        is_newest = bool(backup.description) and arguments.date is None and not arguments.abandon
        with first_machine.assuming_duties(state, backup, answers, server, is_newest) as administrator:
            conclude(state, administrator, backup, web.Site.chosen(answers), address)
        source.discard_download()
    return 0
