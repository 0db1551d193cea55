# SPDX-License-Identifier: Apache-2.0
"""What `kezek-setup town` does to a running town: it plans the change, and applies it as one transaction."""
import argparse
import contextlib
import dataclasses
import re
from collections.abc import Callable, Iterator

from kezek_setup.backup import links
from kezek_setup.base import paths, system, transaction
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure, say
from kezek_setup.checks import outbound
from kezek_setup.commands import questions
from kezek_setup.parts import certbot, cluster, domains, mail, portal, web

FOLLOW_TIMEOUT_S = 150
"""Each further portal fetches its files once a minute."""


def plan(state: State, answers: questions.Answers, dropped: list[str]) -> list[str]:
    """Completes ANSWERS, and returns what families or staff will notice. Fails if the change cannot succeed."""
    current = web.Site.chosen(state.answers)
    if answers["domain"] in dropped:
        raise questions.Invalid(f"--drop-domain: {answers['domain']} is the portal's name; give another with --domain")
    if unknown := set(dropped) - {*current.names, *web.Site.installed().names}:
        raise Failure(f"{min(unknown)} is already dropped, or mistyped. The portal has: {', '.join(current.names)}")
    answers["former_domains"] = " ".join(domains.former_names(current, web.Site.chosen(answers), dropped))
    noticed: list[str] = []
    if (wanted := web.Site.chosen(answers)) != current:
        domains.require_possible(state, wanted)
        noticed += domains.consequences(current, wanted)
    if answers["mail_server"] == questions.NONE and "mail_server" in portal.settings():
        noticed.append("Families will get no more e-mail, and you will get no alerts by e-mail.")
    return noticed


def require_proxy(answers: questions.Answers) -> None:
    """A proxy that forbids the destination or inspects TLS is accepted, and `check` says what it must allow."""
    url = answers.get("outbound_proxy", questions.NONE)
    if url in (questions.NONE, portal.outbound_proxy()):
        return
    destination = outbound.Destination("", portal.PUSH_SERVICES.partition(",")[0], outbound.HTTPS_PORT, url)
    if (reason := outbound.probe(destination)) and not re.search("failed: 403|certificate is refused", reason):
        raise Failure(f"cannot reach {destination} {destination.route}: {reason}\nNothing was changed. Correct "
                      "--outbound-proxy")


def describe(answers: questions.Answers, earlier: questions.Answers, server: mail.MailServer | None) -> str:
    """Names the settings that differ, without their passwords."""
    changed = [f"--{name.replace('_', '-')} {re.sub('//.*@', '//', answers[name])}" for name in questions.PARSERS
               if name in answers and answers[name] != earlier.get(name)]
    if server and server.login and not (paths.MAIL_LOGIN.exists()
                                        and paths.MAIL_LOGIN.read_bytes() == f"{server.login}\n".encode()):
        changed.append("the mail login")
    return f"Applying {', '.join(changed)}" if changed else "Checking the services"


def wanted_territory(current: cluster.Row, arguments: argparse.Namespace) -> cluster.Row:
    """An existing territory is changed only by an option of this very command."""
    given = {"name": arguments.name and arguments.name.strip(), "utc_offset_minutes": arguments.utc_offset_minutes}
    return current | {name: value for name, value in given.items() if value is not None}


def territory_consequences(current: cluster.Row, wanted: cluster.Row) -> list[str]:
    noticed = []
    if wanted["name"] != current["name"]:
        noticed.append(f"Territory {current['territory']}, {current['name']}, is renamed to {wanted['name']}, and "
                       "keeps its queues. To add another town instead, see "
                       f"{paths.MANUAL}/setup.md#add-the-territories.")
    if shift := wanted["utc_offset_minutes"] - current["utc_offset_minutes"]:
        noticed.append(f"In {wanted['name']}, publications and deadlines come {abs(shift)} minutes "
                       f"{'earlier' if shift > 0 else 'later'}.")
    return noticed


def lagging_portals(state: State, follows: Callable[[str], bool]) -> list[str]:
    """Offers the current files to the further portals, and returns those that do not follow in time."""
    hosts = domains.running_portals(state)
    if not all(map(follows, hosts)):
        with contextlib.suppress(Failure):  # The upkeep repeats this, and reports a failure.
            links.serve(state)
        say(f"Waiting up to {FOLLOW_TIMEOUT_S} s for the further portals: {', '.join(hosts)}")
        system.wait_until(lambda: all(map(follows, hosts)), FOLLOW_TIMEOUT_S)
    return [host for host in hosts if not follows(host)]


def publish(state: State, earlier: web.Site) -> None:
    """The authority may ask any portal for its challenge, so all of them learn a new name first."""
    wanted = web.Site.chosen(state.answers)
    is_new_name = wanted.domain not in earlier.names
    if certbot.is_chosen(state.answers):
        names = tuple(dict.fromkeys((*earlier.names, *wanted.names)))
        web.publish(state, dataclasses.replace(web.Site.installed(), domain=names[0], former_domains=names[1:],
                                               proxy=""))
        if is_new_name and (hosts := lagging_portals(state, lambda host: domains.knows_name(host, wanted.domain))):
            raise Failure(f"the portal at {', '.join(hosts)} does not answer for {wanted.domain} on port 80. Upgrade "
                          "it, or add the name to its nginx site if you have edited that, and run this command again")
        certbot.request(state, wanted.names)
    web.publish(state, wanted)
    if is_new_name and wanted.certificate is not None:
        certificate = wanted.certificate
        for host in lagging_portals(state, lambda host: domains.has_certificate(host, certificate)):
            say(f"The portal at {host} does not serve the new certificate yet. There: sudo kezek-setup check")


def apply(state: State, earlier: web.Site, server: mail.MailServer | None) -> bool:
    """Returns true if the site was published. The notifier restarts last, so it links only to a name that is served.

    A name cannot be put back into a certificate, so the caller publishes a change that only drops names at its end.
    """
    wanted = web.Site.chosen(state.answers)
    portal.configure(state, wanted.domain, server, changes_domain=wanted.domain != earlier.domain)
    certbot.use_proxy(portal.outbound_proxy())
    if is_new_site := wanted != dataclasses.replace(earlier, former_domains=wanted.former_domains):
        publish(state, earlier)
    portal.start(state)
    return is_new_site


@contextlib.contextmanager
def transacting(state: State, domain: str) -> Iterator[web.Site]:
    """Yields the site from before a change to DOMAIN. Afterwards, the certificate that is not in use is deleted."""
    earlier, was_requested = web.Site.chosen(state.answers), certbot.is_chosen(state.answers)
    if not paths.NGINX_SITE.exists() and (earlier.certificate is None or earlier.certificate.exists()):
        web.publish(state, earlier)  # An edited site was moved aside, and a rollback needs one to return to.
    for guest in state.guests:  # After a rollback, the archive in its mailbox must be written again.
        guest.content_digest = ""
    state.save()
    unused = [] if certbot.files_of(domain)[0].exists() else [domain]
    try:
        with transaction.changing():
            yield earlier
        is_replaced = domain != earlier.domain and web.Site.installed().certificate != earlier.certificate
        unused = [earlier.domain] if was_requested and is_replaced else []
    finally:
        for name in unused:
            certbot.delete(name)
    with contextlib.suppress(Failure):  # The upkeep repeats this, and reports a failure.
        links.serve(state)
