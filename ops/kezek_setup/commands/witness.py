# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup witness`: shows, adds and removes witnesses, and restarts the history that they cosign."""
import argparse
import base64
import dataclasses
import re
import stat
import tempfile
from pathlib import Path

from kezek_setup.base import files, paths, system, transaction
from kezek_setup.base.state import State, locked
from kezek_setup.base.system import Failure, say
from kezek_setup.commands import consent, questions
from kezek_setup.commands.questions import Invalid
from kezek_setup.parts import cluster, log_identity, portal, roster, web, witnesses
from kezek_setup.parts.log_identity import Identity, Witness

SUMMARY = "Show, add or remove the witnesses that cosign the ledger."
USAGE = "[add 'VKEY URL' | remove NAME | restart] [OPTIONS]"
DESCRIPTION = """\
Without arguments, prints the origin and the log key, which a witness's operator needs, and each
witness's state. `add` takes the verifier key and the URL that the operator has sent you, and exits
with 1 until the witness cosigns. `restart` starts a new witnessed history after a restore that lost
entries. Make these changes on the town's first machine; each one restarts the gateway, and is
undone if the gateway does not become ready."""

WITNESSES_MAX = 8
INTERVAL_MAX_S = 21600
RETRY_TIMEOUT_S = 50
"""The gateway repeats a failed request after at most 40 s, unless the witness has a longer interval."""
GATEWAY_RESTARTS = "Each gateway restarts, which interrupts its portal briefly."
LINE_SIZE_MAX = 198
"""The limit for a line of gateway.conf."""
URL = rf"https?://(?:{questions.HOST_NAME}|\[[0-9a-f:]+\])(?::([0-9]{{1,5}}))?(?:/[\w.~%+=:@/-]*)?"


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("action", nargs="?", choices=("add", "remove", "restart"),
        help="Change to make to the witnesses (default: only show them).")
    add("words", nargs="*", metavar="'VKEY URL' | NAME",
        help="For `add`: the witness's verifier key and URL. For `remove`: its name.")
    add("--log-key", metavar="FILE", help="For the first `add`: your copy of the town's earlier log key.")
    add("--log-origin", metavar="NAME", help="For the first `add`: the origin (default: the town's domain).")
    add("--interval", metavar="SECONDS",
        help=f"For `add`: the shortest time between a gateway's submissions to this witness, at most {INTERVAL_MAX_S}, "
             "or 0 for no limit (default: unchanged, or 0).")
    consent.add_option(parser)


def parse_interval(text: str | None, key: str) -> int:
    """Without TEXT, the witness with this KEY keeps its interval."""
    if text is None:
        known = log_identity.known()
        return next((one.interval_s for one in known.witnesses if one.key == key), 0) if known else 0
    if not re.fullmatch("[0-9]{1,5}", text) or int(text) > INTERVAL_MAX_S:
        raise Invalid(f'--interval must be a number of seconds between 0 and {INTERVAL_MAX_S}, not "{text}"')
    return int(text)


def parse_witness(text: str, interval: str | None) -> Witness:
    if len(text.split()) != 2:
        raise Invalid("give the witness's verifier key and its URL, as in: sudo kezek-setup witness add "
                      "'witness.example+1a2b3c4d+BA… https://witness.example'")
    key, url = text.split()
    parts = re.fullmatch(r"([^+]+)\+[0-9a-f]{8}\+([A-Za-z0-9+/]{44}|[A-Za-z0-9+/]{1751}=)", key)
    typed = base64.b64decode(parts[2]) if parts else b""
    if parts is None or not log_identity.is_valid_name(parts[1]) \
            or log_identity.verifier_key(parts[1], typed[0], typed[1:]) != key:
        raise Invalid(f'the verifier key "{key}" is incomplete or mistyped. It has the form NAME+ID+KEY; copy it again '
                      "from the message of the witness's operator")
    if typed[0] != log_identity.COSIGNATURE_KEY_TYPE:
        raise Invalid(f"the key of {parts[1]} has the type {typed[0]}. Ask its operator for the witness's Ed25519 key "
                      "(type 4), not an ML-DSA key or the log's")
    address = re.fullmatch(URL, url, re.ASCII | re.IGNORECASE)
    if address is None or not url.startswith("http") or not 0 < int(address[1] or 443) < 65536:
        raise Invalid(f'the witness\'s URL must look like https://witness.example/path, not "{url}"')
    witness = Witness(key, url.rstrip("/").removesuffix("/add-checkpoint"), parse_interval(interval, key))
    if len(witness.option) > LINE_SIZE_MAX:
        raise Invalid(f"the verifier key and the URL are {len(witness.option) - LINE_SIZE_MAX} characters too long for "
                      f"a line of {paths.GATEWAY_CONFIG}; ask the witness's operator for a shorter name or URL")
    return witness


def with_witness(identity: Identity, new: Witness) -> Identity:
    """Adds a witness, or changes the URL and the interval of one that is there."""
    for other in identity.witnesses:
        if other.key != new.key and (other.name == new.name or other.key[-44:] == new.key[-44:]):
            raise Failure(f"the witness {other.key} has the same {'name' if other.name == new.name else 'public key'}. "
                          f"To replace it, first run `sudo kezek-setup witness remove {other.name}`")
    listed = tuple({witness.key: witness for witness in (*identity.witnesses, new)}.values())
    if len(listed) > WITNESSES_MAX:
        raise Failure(f"a town can have at most {WITNESSES_MAX} witnesses; remove one first")
    return dataclasses.replace(identity, witnesses=listed)


def check_configuration(configuration: bytes) -> None:
    """A gateway does not start with an invalid configuration, so it validates the text before any restart."""
    with tempfile.NamedTemporaryFile(dir=paths.RUNTIME) as candidate:
        candidate.write(configuration)
        candidate.flush()
        result = system.attempt(portal.GATEWAY, "--check-config", "--config", candidate.name)
    if result.returncode != 0:
        complaint = system.complaint(result).replace(candidate.name, str(paths.GATEWAY_CONFIG))
        raise Failure(f"{paths.GATEWAY_CONFIG} is not changed, because the gateway would not start:{complaint}")


def require_ready_gateway() -> None:
    """A gateway that is stopped may work after the change, but one that runs and is not ready would not."""
    if not system.wait_until(lambda: portal.status_page("/readyz")[0] in (0, 200), portal.STALL_TIMEOUT_S):
        raise Failure(f"nothing was changed, because the gateway is not ready: {portal.status_page('/readyz')[1]}. "
                      "`sudo kezek-setup check` says what to do")


def provide_key(state: State, known: Identity | None, identity: Identity, key: cluster.Key | None) -> None:
    if key is not None:
        log_identity.install_key(state, identity.key_path, key)
    elif known is None and not identity.key_path.exists():
        say(f"Generating a new log key, {identity.key_path}, for the origin {identity.origin}")
    log_identity.ensure_key(state, known or dataclasses.replace(identity, witnesses=()))


def apply(known: Identity | None, identity: Identity, key: cluster.Key | None = None) -> bool:
    """Replaces the KNOWN identity in one transaction. Returns true if the gateway had to be restarted.

    The lock is taken only now, so that an unanswered question does not block the upkeep.
    """
    path = paths.GATEWAY_CONFIG
    with locked() as state:
        if log_identity.known() != known:
            raise Failure(f"{path} has changed meanwhile; run this command again")
        with transaction.changing():
            provide_key(state, known, identity, key)
            wanted = log_identity.with_identity(path.read_bytes().decode(errors="surrogateescape"), identity)
            check_configuration(content := wanted.encode(errors="surrogateescape"))
            state.edit(path, content, stat.S_IMODE(path.stat().st_mode), files.owner_of(path))
            return put_into_effect(state, identity)


def put_into_effect(state: State, identity: Identity) -> bool:
    path = paths.GATEWAY_CONFIG
    log_identity.remember()
    try:
        witnesses.fetch(identity)
    except Failure:
        state.expect_change(path)
    if not {str(path), str(paths.LOG_KEY)} & set(state.unapplied):
        return False
    say("Restarting the gateway")
    portal.start(state)
    if any(guest.kind == "gateway" for guest in state.guests):
        say("The further gateways get the change within two minutes.")
    return True


def initial_identity(given_origin: str | None) -> Identity:
    domain = web.Site.installed().domain
    if given_origin is None and not log_identity.is_valid_name(log_identity.choose(domain).origin):
        raise Invalid(f"{paths.NGINX_SITE} does not name the portal's domain; give it with --log-origin")
    return log_identity.choose(domain)


def refuse_other_identity(identity: Identity, origin: str, key: cluster.Key | None) -> None:
    is_other_key = key is not None and identity.key_path.exists() and identity.read_key() != key
    if identity.witnesses and (origin != identity.origin or is_other_key):
        raise Failure(f"the town's witnesses know the origin {identity.origin} and the log key in {identity.key_path}. "
                      "--log-origin and --log-key can change those only after you have removed all witnesses")


def consequences_of_adding(witness: Witness) -> list[str]:
    lines = [f"Families will see {witness.name} among the witnesses. {GATEWAY_RESTARTS}"]
    if witness.interval_s:
        lines.append(f"A new proof can take {witness.interval_s} s to show any witness's cosignature.")
    return lines


def add_witness(witness: Witness, origin: str | None, key: cluster.Key | None, is_confirmed: bool) -> int:
    known = log_identity.known()
    earlier = known or initial_identity(origin)
    refuse_other_identity(earlier, origin or earlier.origin, key)
    identity = with_witness(dataclasses.replace(earlier, origin=origin or earlier.origin), witness)
    if identity != known:
        require_ready_gateway()
        consent.require(consequences_of_adding(witness), is_confirmed, is_released=True)
    return report_addition(identity, witness, apply(known, identity, key))


def report_addition(identity: Identity, witness: Witness, has_restarted: bool) -> int:
    def status_now() -> witnesses.Status:
        return next(status for status in witnesses.await_responses(identity) if status.key == witness.key)

    if not has_restarted and witness.interval_s < RETRY_TIMEOUT_S and status_now().state != "cosigned":
        say(f"{witness.name} is already added. Waiting up to {RETRY_TIMEOUT_S} s for the gateway's next attempt")
        system.wait_until(lambda: status_now().state == "cosigned", RETRY_TIMEOUT_S)
    status = status_now()
    witnesses.show(identity, [status])
    if status.state in ("waiting", "unreachable") and not status.time:
        say("  Its operator must also add this log:\n  " + "\n  ".join(witnesses.registration(identity)))
    return 0 if status.state == "cosigned" else 1


def require_identity() -> Identity:
    identity = log_identity.known()
    if identity is None:
        raise Failure("this town has no witnesses; `sudo kezek-setup witness add 'VKEY URL'` adds one")
    return identity


def remove_witness(name: str, is_confirmed: bool) -> int:
    identity = require_identity()
    kept = tuple(witness for witness in identity.witnesses if name not in (witness.name, witness.key))
    if kept != identity.witnesses:
        require_ready_gateway()
        consent.require([f"Families will no longer see {name} among the witnesses, and the checks of auditors who "
                         "require it will fail.", GATEWAY_RESTARTS], is_confirmed, is_released=True)
    apply(identity, dataclasses.replace(identity, witnesses=kept))
    if kept == identity.witnesses:
        say(f"{name} is not a witness of this town, which has: {', '.join(one.name for one in kept) or 'none'}.")
    else:
        say(f"{name} is no longer a witness. Tell the auditors whose cluster files require it.")
    return 0


def confirm_restart(identity: Identity, kept: int, is_confirmed: bool) -> Identity:
    """Returns the identity after a restart. Fails unless a restart is called for, and the operator agrees."""
    statuses = witnesses.await_responses(identity)
    forks = [status.name for status in statuses if status.state == "fork"]
    if not forks:
        witnesses.show(identity, statuses)
        raise Failure("no witness reports a fork, so the history is not restarted")
    restarted = dataclasses.replace(identity, origin=f"{identity.origin}/restart-{kept}")
    if not log_identity.is_valid_name(restarted.origin):
        raise Failure(f"the origin {restarted.origin} would be longer than 100 characters. Set a shorter `log-origin` "
                      f"that ends with /restart-{kept} in {paths.GATEWAY_CONFIG}, and run this command again")
    require_ready_gateway()
    say(f"The last restore kept the entries up to {kept}. This ledger is refused by {', '.join(forks)}.")
    consent.require([
        "A restart gives up the later entries for good, so first look for a newer copy of the ledger.",
        f"The origin becomes {restarted.origin}, and the portal tells everybody that the history was restarted from "
        f"entry {kept + 1}.",
        "No witness cosigns until its operator adds the new origin, and the witnesses keep the old history's last "
        "checkpoint. Auditors must change their cluster files.", GATEWAY_RESTARTS], is_confirmed)
    return restarted


def is_restarted(identity: Identity, kept: int) -> bool:
    """A second restore can keep the same entries. The witnesses then refuse the restarted history as well."""
    if not identity.origin.endswith(f"/restart-{kept}"):
        return False
    try:
        return all(status.state != "fork" for status in witnesses.await_responses(identity))
    except Failure:
        return True  # An interrupted restart has not started the gateway with the new origin yet.


def restart_history(is_confirmed: bool) -> int:
    identity, kept = require_identity(), witnesses.last_entry_kept()
    if kept is None:
        raise Failure("this cluster was never restored, so its history cannot be restarted. If a witness reports a "
                      f"fork, follow {paths.MANUAL}/witnesses.md#when-a-witness-refuses")
    is_done = is_restarted(identity, kept)
    restarted = identity if is_done else confirm_restart(identity, kept, is_confirmed)
    apply(identity, restarted)
    say(f"The history {'was already' if is_done else 'is'} restarted from entry {kept + 1}.\n\n"
        "Ask each witness's operator to add this log, and to keep the old one:\n"
        + "\n".join(witnesses.registration(restarted))
        + f"\n\nTell each auditor that the entries after {kept} were lost, and why. In their cluster files, "
        f'"witnesses" needs:\n  "origin": "{restarted.origin}"\n\n'
        "`sudo kezek-setup witness` shows which witnesses cosign again.")
    return 0


def show_witnesses() -> int:
    identity = log_identity.configured()
    if identity is None:
        say("This town has no witnesses and no log key yet. `sudo kezek-setup witness add 'VKEY URL'` generates the\n"
            "key, and prints what the witness's operator needs.")
        return 0
    say("A witness's operator needs these values, which are not secret:\n"
        + "\n".join(witnesses.registration(identity)) + "\n")
    if not identity.witnesses:
        say("This town has no witnesses yet. `sudo kezek-setup witness add 'VKEY URL'` adds one.")
        return 0
    statuses = witnesses.fetch(identity)
    witnesses.show(identity, statuses)
    return 1 if any(status.needs_action for status in statuses) else 0


def check_usage(arguments: argparse.Namespace) -> None:
    action, origin = arguments.action, arguments.log_origin
    if action != "add" and (arguments.log_key is not None or origin is not None):
        raise Invalid("--log-key and --log-origin apply only to `witness add`")
    if action != "add" and arguments.interval is not None:
        raise Invalid("--interval applies only to `witness add`")
    if action is None and arguments.yes:
        raise Invalid("--yes applies only to `witness add`, `remove` and `restart`")
    if action == "remove" and len(arguments.words) != 1:
        raise Invalid("give the name of one witness; `sudo kezek-setup witness` lists them")
    if action == "restart" and arguments.words:
        raise Invalid("`witness restart` takes no name, because it applies to all witnesses")
    if origin is not None and not log_identity.is_valid_name(origin):
        raise Invalid(f'--log-origin must be 1 to 100 ASCII characters without spaces and + " \\, not "{origin}"')


def run(arguments: argparse.Namespace) -> int:
    check_usage(arguments)
    if arguments.action is not None and paths.UNDO_LOG.exists():
        with locked():  # A change must end or be undone before the next one is planned.
            pass
    witness = parse_witness(" ".join(arguments.words), arguments.interval) if arguments.action == "add" else None
    key = None if arguments.log_key is None else cluster.Key.read(Path(questions.parse_file(arguments.log_key)))
    if not paths.GATEWAY_CONFIG.exists():
        raise Failure(f"this machine has no {paths.GATEWAY_CONFIG}; run this command on the town's first machine")
    if arguments.action is None:
        return show_witnesses()
    if (state := State.load()).link:
        raise Failure("this gateway gets its witnesses from the town's first machine; run this command there"
                      f"{roster.locate_first(state)}")
    if arguments.action == "restart":
        return restart_history(arguments.yes)
    if witness is None:
        return remove_witness(arguments.words[0], arguments.yes)
    return add_witness(witness, arguments.log_origin, key, arguments.yes)
