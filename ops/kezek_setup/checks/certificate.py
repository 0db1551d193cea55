# SPDX-License-Identifier: Apache-2.0
"""Checks the certificate that the portal serves, whoever has issued it."""
import socket
import ssl
import time
from collections.abc import Iterator

from kezek_setup.base import network, paths, system
from kezek_setup.checks.finding import (CHORE_GRACE_S, ELSEWHERE, Finding, Problem, blocked, here, service_failed,
                                        unknown, verdict)
from kezek_setup.checks.survey import Machine
from kezek_setup.parts import portal, web

PORT = 443
DAY_S = 86400


def margin_s(lifetime_s: float) -> float:
    """Returns the remaining time at which a renewal is overdue. certbot renews with a third or with 30 days left."""
    return min(max(lifetime_s / 4, 2 * DAY_S), 25 * DAY_S)


def served_validity(host: str, domain: str) -> tuple[float, float]:
    with socket.create_connection((host, PORT), timeout=5) as plain, \
            network.tls_context().wrap_socket(plain, server_hostname=domain) as secure:
        served = secure.getpeercert() or {}
    return ssl.cert_time_to_seconds(str(served["notBefore"])), ssl.cert_time_to_seconds(str(served["notAfter"]))


def how_to_renew(machine: Machine, site: web.Site) -> list[str]:
    if site.proxy:
        return ["Renew the certificate on your proxy."]
    if machine.state.link:
        return ["This machine serves a copy: sudo systemctl reload nginx", machine.on_first("sudo kezek-setup check")]
    if site.uses_certbot:
        return ["sudo systemctl start certbot; sudo journalctl -e -u certbot" if portal.outbound_proxy() else
                "sudo certbot renew && sudo systemctl reload nginx"]
    return [f"Replace {site.certificate} and its key, then: sudo systemctl reload nginx"]


def problems_of_former_names(site: web.Site) -> Iterator[Problem]:
    """certbot renews all names together, so one that is lost would also end the current name's certificate."""
    for name in site.former_domains:
        found, current = network.addresses_of(name), network.addresses_of(site.domain)
        try:
            served_validity(name if site.proxy else "127.0.0.1", name)
            reason = "" if found & current or not current else f"it does not lead to the addresses of {site.domain}"
        except OSError as error:
            reason = str(getattr(error, "verify_message", error))
        if reason:
            subject = f"the former name {name} does not work"
            yield Problem(subject, f"{subject}: {reason}",
                          ["Printed QR codes and staff's devices may use it. Repair its DNS record or certificate.",
                           f"To give it up: sudo kezek-setup town --drop-domain {name}"], is_shared=True)


def check_certificate(machine: Machine) -> Finding:
    site, answers = web.Site.installed(), machine.state.answers
    if not paths.NGINX_SITE.exists() and not answers:
        return ELSEWHERE
    problems, unrenewed, advice = [], "nothing renews the certificate", how_to_renew(machine, site)
    if answers and "certificate" not in answers and not site.proxy and not site.uses_certbot:
        names = " and ".join(web.Site.chosen(answers).names)
        advice = [f"Once the DNS record of {names} leads to this machine: sudo kezek-setup town"]
        problems.append(Problem(unrenewed, "certbot has no certificate yet, so none will be renewed", advice,
                                CHORE_GRACE_S))
    elif site.uses_certbot and not system.is_active("certbot.timer"):
        problems.append(Problem(unrenewed, unrenewed, ["sudo systemctl enable --now certbot.timer"], CHORE_GRACE_S))
    try:
        start, expiry = served_validity(site.domain if site.proxy else "127.0.0.1", site.domain)
    except ssl.SSLCertVerificationError as error:
        text = f"browsers will refuse the certificate of {site.domain}"
        return blocked(*problems, Problem(text, f"{text}: {error.verify_message}", advice, is_shared=True))
    except OSError as error:
        if site.proxy:
            return unknown(f"your proxy provides it, and this machine cannot reach https://{site.domain}")
        return blocked(*problems, Problem(here("HTTPS fails"), f"nginx does not serve HTTPS for {site.domain}: {error}",
                                          ["sudo nginx -t && sudo systemctl restart nginx"],
                                          causes=[service_failed(web.UNIT)]))
    if answers.get("former_domains"):
        problems += problems_of_former_names(site)
    text = f"{', '.join(site.names)}, valid until {system.format_time(expiry)}"
    if expiry - time.time() < margin_s(expiry - start):
        problems.append(Problem(f"the certificate of {site.domain} expires soon", f"{text}, and its renewal is overdue",
                                advice, is_shared=True))
    return verdict(problems, text)
