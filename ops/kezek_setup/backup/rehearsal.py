# SPDX-License-Identifier: Apache-2.0
"""Restores the backup inside the unit of isolation.py, and lets the copy do a town's work.

The usual paths are empty and in memory there, so the steps of a real restore work unchanged. Only the copies of the
ledger, which has no secrets, are on the disk.
"""
import csv
import json
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

from kezek_setup.backup import archive, isolation, source, store, town_files
from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import cluster, node, portal, recovery

ADDRESS = "127.0.0.1"
SNAPSHOT = isolation.DISK / "snapshot"
PSEUDONYMS_SOCKET = "/run/kezek-pseudonyms/socket"


class Service:
    """A program of the copy, which runs as its usual user. The end of the unit kills it."""

    def __init__(self, user: str, *command: str | Path) -> None:
        self.user, self.log = user, paths.RUNTIME / f"{user}.log"
        user_id, group_id = files.owner_ids(user)
        files.make_directory(Path("/run", user), 0o750, user)
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, user=user_id,
                                            group=group_id, extra_groups=[], umask=0o077)

    def processor_s(self) -> float:
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rpartition(")")[2].split()
        return int(fields[11]) / 100

    def wait_for(self, problem: Callable[[], str]) -> None:
        """Waits until PROBLEM returns nothing, for as long as the program replays the ledger or the node waits."""
        used_s = 0.0
        while not system.wait_until(lambda: self.process.poll() is not None or not problem(), portal.STALL_TIMEOUT_S):
            if self.processor_s() - used_s < portal.STALL_TIMEOUT_S / 10 and not node.waits_after_boot():
                raise Failure(f"the copy's {self.user} does not work: {problem()}")
            used_s = self.processor_s()
        if self.process.poll() is not None:
            raise Failure(f"the copy's {self.user} exited:{system.last_lines(self.log.read_text(errors='replace'))}")


def unreadiness(address: str, page: str = "/readyz") -> str:
    status, reason = network.get_status_page(address, page)
    return "" if status == 200 else reason or f"status {status}"


def for_copy(stored: archive.Archive) -> archive.Archive:
    """Returns the files that the copy needs. The operator's programs are left out, so that they can never run."""
    for path in (paths.GATEWAY_CONFIG, paths.PSEUDONYM_KEYS):
        if path not in stored:
            raise Failure(f"the archive lacks {path}; run `sudo kezek-setup check` on the town's first machine")
    needed = {path: file for path, file in stored.items() if town_files.service_of(path) is not None}
    replaced = {"program": "/bin/false", "population-program": "/bin/false", "listen": portal.LISTEN,
                "pseudonyms": PSEUDONYMS_SOCKET, "messages": portal.NOTIFIER_SOCKET}
    for path, user in ((paths.GATEWAY_CONFIG, portal.GATEWAY), (paths.NOTIFIER_CONFIG, portal.NOTIFIER)):
        if path not in stored:
            continue
        text = stored[path].content.decode(errors="replace")
        options = files.parse_options(text)
        changes: dict[str, str | None] = {name: replaced[name] for name in options.keys() & replaced.keys()}
        for name in options.keys() & {"contacts", "mail-login", "log-key"}:  # Their directories may be read-only.
            if (file := stored.get(Path(options[name]))) is None:
                raise Failure(f"the archive lacks {options[name]}, which {path} names")
            moved = paths.CONFIG / f"{user}.{name}"
            needed[moved], changes[name] = archive.File(file.content, owner=user), str(moved)
        needed[path] = archive.File(files.change_options(text, changes).encode(), 0o644)
    return needed


def keep_on_disk(directory: Path, user: str) -> None:
    files.make_directory(isolation.DISK / user, owner=user)
    directory.symlink_to(isolation.DISK / user)


def start_node(state: State, stored: archive.Archive, key: cluster.Key) -> str:
    """Returns the client address of a node with the backup's ledger."""
    system.run("kezek", "snapshot", "save", SNAPSHOT, "--data", paths.BACKUP_LEDGER)
    keep_on_disk(paths.NODE_DATA, node.USER)
    configuration = stored.get(paths.NODE_CONFIG, archive.File(b"")).content.decode(errors="replace")
    restored = source.restore_ledger(SNAPSHOT, paths.NODE_DATA, ADDRESS, [])
    node.configure(state, 1, restored.cluster_id, ADDRESS, False, files.parse_options(configuration))
    shutil.rmtree(SNAPSHOT)
    options = files.read_options(paths.NODE_CONFIG)

    def problem() -> str:
        if node.doubts_clock():  # The town may have been down for days. A wrong time harms no copy.
            node.accept_clock(key)
        return unreadiness(options["admin"])

    Service(node.USER, "kezekd", "--config", paths.NODE_CONFIG).wait_for(problem)
    say(f"A node runs on the restored ledger: {restored.summary}")
    return options["client"]


def grant_rights(state: State, key: cluster.Key, endpoint: str) -> None:
    with cluster.connect(key, endpoint=endpoint) as administrator:
        if not administrator.is_administered_by(key):
            raise Failure("the key in this recovery file has been revoked. Use the newest recovery file, or make one "
                          "with `sudo kezek-setup renew` on the town's first machine")
        administrator.grant(key.hash, "operator")
        portal.grant_rights(administrator)
        cluster.install_cluster_file(state, administrator.describe("never"))
    say("The recovery file's key is an administrator's, and has written to the copy")


def start_gateway() -> Service:
    Service(portal.PSEUDONYMS, "kezek-gateway", "keys", "--pseudonyms", PSEUDONYMS_SOCKET, "--pseudonym-keys",
            paths.PSEUDONYM_KEYS).wait_for(lambda: "" if Path(PSEUDONYMS_SOCKET).exists() else "it has no socket")
    keep_on_disk(paths.GATEWAY_KEY.with_name("ledger"), portal.GATEWAY)
    gateway = Service(portal.GATEWAY, "kezek-gateway", "--config", paths.GATEWAY_CONFIG)
    gateway.wait_for(lambda: unreadiness(portal.LISTEN))
    say("The gateway has verified every entry's result, and the pseudonym keys match the ledger")
    return gateway


def serve_position(gateway: Service, nodes: cluster.Cluster) -> None:
    with system.start("kezek-audit", "positions", "--data", paths.GATEWAY_KEY.with_name("ledger")) as listing:
        assert listing.stdout is not None
        rows = csv.DictReader(line.decode() for line in listing.stdout)
        number = next((row["application"] for row in rows if row["state"] == "waiting"), None)
        if number is None and listing.wait() != 0:
            raise Failure(f"cannot list the copy's positions:{system.last_lines(listing.communicate()[1].decode())}")
    if number is None:
        say("No position was requested, because no child is waiting")
        return

    def problem() -> str:
        status, text = portal.status_page(f"/api/v1/applications/{number}")
        expected = json.loads(nodes.run("show", str(number), "-o", "json"))["position"] or 0
        is_right = status == 200 and (json.loads(text).get("position") or 0) == expected
        return "" if is_right else f"application {number} is at position {expected}, but the response is {text}"

    gateway.wait_for(problem)
    say(f"The gateway serves the same position of application {number} as the node")


def start_notifier() -> None:
    if not paths.NOTIFIER_CONFIG.exists():
        say("The town has no notifier")
        return
    keep_on_disk(paths.NOTIFIER_KEY.with_name("ledger"), portal.NOTIFIER)
    notifier = Service(portal.NOTIFIER, "kezek-gateway", "messages", "--config", paths.NOTIFIER_CONFIG)
    metrics: dict[str, int] = {}

    def problem() -> str:
        metrics.update(portal.metrics())
        return "" if metrics.get("kezek_notifier_sending") else (
            unreadiness(portal.LISTEN, "/readyz?of=notifier") or "the gateway has no metrics of it")

    notifier.wait_for(problem)
    if metrics["kezek_notifier_store_damage"]:
        raise Failure(f"the notifier's store in the archive has damaged records; see {paths.MANUAL}/notifications.md")
    say(f"The notifier has verified its store. Families' addresses in it: {metrics['kezek_notifier_subscriptions']}")


def rehearse(arguments: dict[str, str]) -> None:
    key = recovery.Recovery(arguments["identity"], cluster.Key(bytes.fromhex(arguments["seed"])))
    state, newest = State(), store.archives(paths.BACKUP_ARCHIVES)[-1]
    stored = archive.decrypt(newest, key)
    say(f"The recovery file opens the secrets as of {store.current_until(newest)}")
    town_files.put_back(state, for_copy(stored), {})
    grant_rights(state, key.administrator, start_node(state, stored, key.administrator))
    gateway = start_gateway()
    start_notifier()
    with cluster.connect(key.administrator) as nodes:
        serve_position(gateway, nodes)


if __name__ == "__main__":
    isolation.serve(rehearse)
