# SPDX-License-Identifier: Apache-2.0
"""Configures and starts the gateway, the pseudonym server and the notifier."""
import re
from pathlib import Path

from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.parts import cluster, log_identity, mail

GATEWAY, PSEUDONYMS, NOTIFIER = "kezek-gateway", "kezek-pseudonyms", "kezek-messages"
"""The names of the units, and of their users."""
PORT = 8080
LISTEN = f"127.0.0.1:{PORT}"
NOTIFIER_SOCKET = "/run/kezek-messages/socket"
PUSH_SERVICES = ("fcm.googleapis.com,jmt17.google.com,updates.push.services.mozilla.com,*.push.apple.com,"
                 "*.notify.windows.com")
STALL_TIMEOUT_S = 45
OPTIONAL = ("mail-per-minute", "mail-per-day", "outbound-proxy")


def standard_paths(configuration: Path) -> dict[str, str | None]:
    """Returns the options of gateway.conf or messages.conf that name the files which kezek-setup provides."""
    key = paths.GATEWAY_KEY if configuration == paths.GATEWAY_CONFIG else paths.NOTIFIER_KEY
    return {"endpoints": None, "cluster-file": str(paths.CLUSTER_FILE), "key": str(key),
            "data": str(key.with_name("ledger")),
            "addresses": str(paths.ADDRESSES) if configuration == paths.NOTIFIER_CONFIG else None}


def settings() -> dict[str, str]:
    """Returns the notifier's options that `town` can set, by the names of its answers. They may have been edited."""
    options = files.read_options(paths.NOTIFIER_CONFIG)
    return {name.replace("-", "_"): options[name] for name in ("mail-server", *OPTIONAL) if name in options}


def outbound_proxy() -> str:
    return settings().get("outbound_proxy", "")


def write_options(state: State, path: Path, text: str, changes: dict[str, str | None], unchanged: set[str]) -> None:
    """Writes TEXT with CHANGES. In a file that the operator has edited, only those besides UNCHANGED are made."""
    if not state.may_replace(path):
        text, changes = path.read_text(), {name: value for name, value in changes.items() if name not in unchanged}
    if any(files.parse_options(text).get(name) != value for name, value in changes.items()):
        text = files.change_options(text, changes)
    has_password = "@" in files.parse_options(text).get("outbound-proxy", "")
    state.edit(path, text.encode(), 0o640 if has_password else 0o644, f"root:{GATEWAY}" if has_password else None)


def configure(state: State, domain: str, server: mail.MailServer | None, is_new_town: bool = False,
              changes_domain: bool = False) -> None:
    """Writes the portal's configuration. A new town gets a log key and an origin, and any other keeps what it has."""
    identity = log_identity.choose(domain) if is_new_town else log_identity.known()
    if identity is not None:
        log_identity.ensure_key(state, identity)
    head = "# Written by kezek-setup. You may edit this file; {}.example explains the options.\n"
    gateway = files.change_options(head.format(paths.GATEWAY_CONFIG.name), {
        **standard_paths(paths.GATEWAY_CONFIG), "listen": LISTEN, "pages": "/usr/share/kezek/portal",
        "pseudonyms": "/run/kezek-pseudonyms/socket", "messages": NOTIFIER_SOCKET})
    notifier = files.change_options(head.format(paths.NOTIFIER_CONFIG.name), {
        **standard_paths(paths.NOTIFIER_CONFIG), "messages": NOTIFIER_SOCKET, "portal": f"https://{domain}",
        "push-services": PUSH_SERVICES})
    changes = {"mail-server": server.url if server else None, "mail-from": server.sender if server else None,
               "mail-login": str(paths.MAIL_LOGIN) if server and server.login else None}
    for name in OPTIONAL:
        value = state.answers.get(name.replace("-", "_"), "none")
        changes[name] = None if value == "none" or (server is None and name.startswith("mail-")) else value
    if changes_domain or is_new_town:
        changes["portal"] = f"https://{domain}"
    unchanged = {"outbound-proxy"} if (changes["outbound-proxy"] or "") == outbound_proxy() else set()
    login_path = Path(files.read_options(paths.NOTIFIER_CONFIG).get("mail-login", paths.MAIL_LOGIN))
    if server and login_path != paths.MAIL_LOGIN and login_path.exists() \
            and mail.read_login(login_path) == server.login:
        changes["mail-login"] = str(login_path)
    elif server and server.login:
        state.edit(paths.MAIL_LOGIN, f"{server.login}\n".encode(), 0o600)
    write_options(state, paths.GATEWAY_CONFIG, log_identity.with_identity(gateway, identity),
                  {"outbound-proxy": changes["outbound-proxy"]}, unchanged)
    log_identity.remember()
    write_options(state, paths.NOTIFIER_CONFIG, notifier, changes, unchanged)
    if changes["mail-login"] is None and state.may_replace(paths.MAIL_LOGIN):
        paths.MAIL_LOGIN.unlink(missing_ok=True)


def service_keys() -> dict[str, tuple[Path, str]]:
    """Returns the key file and the role of each service that connects to the nodes."""
    notifier = {NOTIFIER: (paths.NOTIFIER_KEY, "auditor")} if paths.NOTIFIER_CONFIG.exists() else {}
    return {GATEWAY: (paths.GATEWAY_KEY, "portal"), **notifier}


def grant_rights(administrator: cluster.Cluster) -> None:
    for unit, (path, role) in service_keys().items():
        administrator.grant(cluster.ensure_key(path, unit).hash, role)


def unauthorized(administrator: cluster.Cluster) -> dict[str, tuple[Path, str]]:
    """Returns those of the service keys that are missing, or lack their role."""
    granted = {(actor["key_hash"], actor["role"]) for actor in administrator.rows("actor", "list")}
    return {unit: (path, role) for unit, (path, role) in service_keys().items()
            if not path.exists() or (cluster.Key.read(path).hash, role) not in granted}


def replace_unauthorized_keys(state: State, administrator: cluster.Cluster) -> None:
    """A key without its role may have leaked, so it is never granted again. Its service keeps it until start()."""
    for unit, (path, role) in unauthorized(administrator).items():
        state.expect_change(paths.GATEWAY_CONFIG if unit == GATEWAY else paths.NOTIFIER_CONFIG)
        path.unlink(missing_ok=True)
        administrator.grant(cluster.ensure_key(path, unit).hash, role)


def key_hashes() -> set[str]:
    """Returns the hashes of the machine's own key, and of the keys of the gateway and the notifier."""
    services = [files.read_options(path).get("key") for path in (paths.GATEWAY_CONFIG, paths.NOTIFIER_CONFIG)]
    return {cluster.Key.read(Path(path)).hash for path in (paths.MACHINE_KEY, *services)
            if path and Path(path).exists()}


def status_page(path: str) -> tuple[int, str]:
    return network.get_status_page(files.read_options(paths.GATEWAY_CONFIG).get("listen", LISTEN), path)


def metrics() -> dict[str, int]:
    """Returns the metrics of the gateway and the notifier, by their names with labels."""
    return {name: int(value) for name, value in re.findall(r"^(\S+) (\d+)$", status_page("/metrics")[1], re.MULTILINE)}


def metric(name: str) -> int | None:
    """Returns a metric of the gateway, or None if the gateway does not respond or does not have it."""
    return metrics().get(f"kezek_gateway_{name}")


def start(state: State, restart: bool = False) -> None:
    """Starts the services, and waits for as long as the gateway is still fetching the ledger."""
    if (identity := log_identity.configured()) is not None:
        identity.read_key()  # A gateway that is still running would not start again without it.
    system.start_service(PSEUDONYMS, restart)
    if paths.NOTIFIER_CONFIG.exists():
        with state.applying(paths.NOTIFIER_CONFIG, paths.MAIL_LOGIN) as has_changed:
            system.start_service(NOTIFIER, restart or has_changed)
    with state.applying(paths.GATEWAY_CONFIG, paths.LOG_KEY) as has_changed:
        system.start_service(GATEWAY, restart or has_changed)

    def is_ready() -> bool:
        return status_page("/readyz")[0] == 200 and metric("notifier_up") != 0

    while not is_ready():
        applied = metric("applied_index") or 0
        if not system.wait_until(lambda: is_ready() or (metric("applied_index") or 0) > applied, STALL_TIMEOUT_S):
            status, reason = status_page("/readyz")
            unit, reason = (NOTIFIER, "it does not respond") if status == 200 else (GATEWAY, reason)
            raise Failure(f"{unit} is not ready: {reason}{system.service_log(unit)}\nCorrect the cause, and run this "
                          "command again")


def trusted_pseudonym_keys() -> bytes:
    """Returns the pseudonym keys for copying. Keys that the gateway rejects must not replace good copies."""
    if not paths.PSEUDONYM_KEYS.exists():
        raise Failure(f"{paths.PSEUDONYM_KEYS} does not exist; see {paths.MANUAL}/keys.md")
    keys = files.read_untrusted(paths.PSEUDONYM_KEYS)
    status, reason = status_page("/readyz")
    if status != 200:
        raise Failure(f"the pseudonym keys are not copied while the gateway is not ready: {reason}")
    return keys
