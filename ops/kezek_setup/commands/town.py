# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup town`: a whole town on this machine. Every step first looks whether it has already been done."""
import argparse
import secrets
from pathlib import Path

from kezek_setup.base import files, network, paths
from kezek_setup.base.state import State, locked
from kezek_setup.base.system import Failure, say
from kezek_setup.commands import questions
from kezek_setup.parts import alerts, cluster, confinement, guests, node, portal, recovery, web

SUMMARY = "Set up a town on this machine."
USAGE = "[--domain NAME] [--name TOWN] [--mail-server HOST[:PORT]] [OPTIONS]"
DESCRIPTION = """\
Sets up a node, the gateway, notifications, and nginx with a certificate. It asks for the domain,
the town's name and the mail server unless they are given. Run it again to continue after an
interruption, or with an option to change the domain, the mail server or the certificate."""
DEFAULT_UTC_OFFSET_MINUTES = 300


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--name", metavar="TOWN", help="Name of the town, as families will read it.")
    parser.add_argument("--utc-offset-minutes", metavar="N", type=int,
                        help=f"Minutes by which the town is ahead of UTC (default: {DEFAULT_UTC_OFFSET_MINUTES}).")
    questions.add_options(parser)


def require_room(state: State) -> None:
    """Fails, before anything is changed, if this machine has data or configuration from elsewhere."""
    if state.unfinished:
        command = state.unfinished.get("command", "restore")
        raise Failure(f"a {command} on this machine has not finished; run the same `sudo kezek-setup {command}` again")
    if state.cluster_ids and not state.answers:
        raise Failure("this machine has already joined a town. `sudo kezek-setup check` shows its state")
    state.refuse_foreign(paths.NODE_CONFIG, paths.GATEWAY_CONFIG, paths.NOTIFIER_CONFIG, paths.NGINX_SITE)
    if not state.cluster_ids:
        state.refuse_foreign(paths.CLUSTER_FILE, paths.PSEUDONYM_KEYS, paths.BACKUP_LEDGER,
                             paths.GATEWAY_KEY.with_name("ledger"), paths.ADDRESSES, paths.LOG_KEY)
        node.require_room(state)
    network.require_free_ports(portal.GATEWAY, portal.PORT)


def create_cluster(state: State, address: str) -> None:
    say("Starting the node")
    if not state.cluster_ids:
        state.cluster_ids = [secrets.token_hex(16)]
    node.configure(state, 1, state.cluster_ids[0], address, is_joining=False, tuning=confinement.node_options(True))
    key = cluster.ensure_key(paths.MACHINE_KEY)
    with cluster.connect(key, endpoint=node.start()) as new:
        new.grant(key.hash, "administrator", "operator")
        cluster.install_cluster_file(state, new.run("cluster", "describe"))


def name_territory(administrator: cluster.Cluster, answers: questions.Answers, arguments: argparse.Namespace) -> None:
    """Creates the town's territory. An existing one is changed only by an option of this very command."""
    territories = administrator.rows("territory", "list")
    current = territories[0] if territories else {"territory": 1, "name": answers.get("name"),
                                                  "utc_offset_minutes": int(answers.get("utc_offset_minutes", 0))}
    wanted = dict(current)
    if arguments.name is not None:
        wanted["name"] = answers["name"]
    if arguments.utc_offset_minutes is not None:
        wanted["utc_offset_minutes"] = arguments.utc_offset_minutes
    if not territories or wanted != current:
        administrator.run("territory", "set", str(wanted["territory"]), f"--name={wanted['name']}",
                          f"--utc-offset-minutes={wanted['utc_offset_minutes']}")


def protect_deadlines(state: State, administrator: cluster.Cluster) -> None:
    """Sets R55 for a new town, also after an interruption. A town that has got its recovery file keeps its choice."""
    territory = administrator.rows("territory", "list")[0]
    if not state.recovery and not territory["protect_deadlines"]:
        administrator.run("policy", "set", str(territory["territory"]), "--protect-deadlines=true")


def publish(state: State, fallback: web.Site | None = None) -> None:
    """Serves the portal over HTTPS. FALLBACK is served until certbot has a certificate."""
    answers, domain = state.answers, state.answers["domain"]
    if "proxy" in answers:
        web.publish(state, web.Site(domain, proxy=answers["proxy"]))
    elif "certificate" in answers:
        web.publish(state, web.Site(domain, Path(answers["certificate"]), Path(answers["certificate_key"])))
    else:
        current = web.Site.installed()
        web.publish(state, fallback or (web.Site(domain, current.certificate, current.key)))
        if current != web.certbot_site(domain):
            say(f"Requesting a certificate from {answers.get('acme_server', 'letsencrypt.org')}, under its terms of "
                "service")
        web.publish(state, web.request_certificate(state))


def remember(state: State, answers: questions.Answers) -> None:
    state.answers = answers
    if "email" in answers:
        state.alert_settings = {} if answers["email"] == questions.NONE else {"email": answers["email"]}
    state.save()


def conclude(state: State, administrator: cluster.Cluster) -> None:
    say(f"\nThe portal is running at https://{state.answers['domain']}")
    if "proxy" in state.answers:
        say(f"Let your proxy forward that name to port {web.PROXY_PORT} of this machine, with X-Forwarded-For.")
    if not any(guest.kind == "backup" for guest in state.guests):
        say("\nThis town has no backup yet. It survives a crash or a power cut, but if this machine or its disk is\n"
            "lost, the queue is lost with it. Before families apply, add a backup at another site:\n\n"
            "  sudo kezek-setup invite backup")
    if len(administrator.rows("member", "list")) == 1:
        say("\nWhile this machine is down, the queue stands still. To avoid that, add two more nodes:\n\n"
            "  sudo kezek-setup invite node")
    if not administrator.rows("kindergarten", "list", str(administrator.rows("territory", "list")[0]["territory"])):
        say("\nNext, an administrator enters the kindergartens and the holidays in the browser, on the\nstaff pages.")
    say("\n`sudo kezek-setup check` shows what is still missing.")
    if not state.has_administrator_browser:
        guests.invite_browser(state, administrator, state.answers["domain"])
    recovery.advise(state)


def run(arguments: argparse.Namespace) -> int:
    if abs(arguments.utc_offset_minutes or 0) > 840:
        raise questions.Invalid("--utc-offset-minutes must be between -840 and 840, not "
                                f"{arguments.utc_offset_minutes}")
    earlier = State.load()
    answers = questions.given(arguments, earlier.answers)
    require_room(earlier)
    is_new = not paths.CLUSTER_FILE.exists()
    if is_new:
        answers["address"] = network.own_address(arguments.address or answers.get("address"))
        offset = answers.get("utc_offset_minutes", DEFAULT_UTC_OFFSET_MINUTES)
        answers["utc_offset_minutes"] = str(offset if arguments.utc_offset_minutes is None
                                            else arguments.utc_offset_minutes)
    elif arguments.address not in (None, answers.get("address")):
        raise questions.Invalid(f"--address cannot move an existing node; see {paths.MANUAL}/membership.md")
    server = questions.complete(answers, earlier.answers, needs_name=is_new)

    # The lock is taken only now, so that an unanswered question does not block the upkeep.
    with locked() as state:
        require_room(state)
        web.require_room(state, "proxy" in answers)
        remember(state, answers)
        portal.configure(state, answers["domain"], server, is_new_town=not state.cluster_ids)
        if server is not None and questions.changes_mail(answers, earlier.answers):
            say(f"\n{server.dns_advice()}\n")
        if arguments.email is not None or answers.get("email") != earlier.answers.get("email"):
            alerts.send_test(state)
        if not answers.keys() & {"proxy", "certificate"} and not network.resolves(answers["domain"]):
            say(f"Note: {answers['domain']} has no DNS record yet. Create it now, because the certificate needs it.")
        if not paths.CLUSTER_FILE.exists():
            create_cluster(state, answers["address"])
        elif files.read_options(paths.NODE_CONFIG):
            node.start()
        cluster.offer_key_to_root()
        with cluster.connect(cluster.Key.read(paths.MACHINE_KEY)) as administrator:
            name_territory(administrator, answers, arguments)
            protect_deadlines(state, administrator)
            recovery.ensure(state, administrator, answers["domain"])
            say("Starting the gateway and the notifier")
            portal.grant_rights(administrator)
            portal.start(state)
            try:
                publish(state)
            except Failure as error:
                raise Failure(f"{error}\nRun `sudo kezek-setup town` again to continue. If you have a "
                              "certificate already, add --certificate and --certificate-key") from error
            guests.settle(state)
            conclude(state, administrator)
    return 0
