# SPDX-License-Identifier: Apache-2.0
"""Checks that this machine can reach the push services and the certificate authority.

A town may not contact these for weeks, so their real results would reveal a closed firewall too late. A probe is a
verified TLS handshake without a request. Mail and witnesses are judged by their real results instead.
"""
import base64
import contextlib
import functools
import http.client
import json
import ssl
import time
import urllib.parse
from dataclasses import dataclass

from kezek_setup.base import files, network, paths, state, tasks
from kezek_setup.checks.finding import SLOW_GRACE_S, Finding, Problem, here, one_line, verdict
from kezek_setup.checks.survey import Machine
from kezek_setup.parts import web, witnesses

HTTPS_PORT = 443
SOCKET_TIMEOUT_S = 10
TIMEOUT_S = 30
"""It covers the name server, and all addresses of a host."""
SUCCESS_VALID_S = 6 * 3600
FAILURE_VALID_S = 5 * 60
KNOWN_HOSTS = {"*.push.apple.com": "web.push.apple.com"}
"""The host that browsers use, for a pattern in `push-services`. Other patterns cannot be probed."""


@dataclass(frozen=True)
class Destination:
    service: str
    host: str
    port: int
    proxy: str  # Its URL, which may contain a password, or "".

    def __str__(self) -> str:
        return network.endpoint(self.host, self.port)

    @property
    def route(self) -> str:
        address = self.proxy.rpartition("@")[2].removeprefix("http://")
        return f"through the proxy {address}" if self.proxy else "directly"

    @property
    def digest(self) -> str:
        return state.digest(repr(self).encode())


def push_services() -> list[Destination]:
    options = files.read_options(paths.NOTIFIER_CONFIG)
    return [Destination("a push service", KNOWN_HOSTS.get(name, name), HTTPS_PORT, options.get("outbound-proxy", ""))
            for name in options.get("push-services", "").replace(",", " ").split()]


def certificate_authority() -> list[Destination]:
    """Returns the server at which certbot will renew the portal's certificate, if it does."""
    site = web.Site.installed()
    if site.certificate is None or not site.uses_certbot:
        return []
    renewal = files.read_options(paths.CERTBOT / "renewal" / f"{site.certificate.resolve().parent.name}.conf")
    url = urllib.parse.urlsplit(renewal.get("server", ""))
    if url.scheme != "https" or not url.hostname:
        return []
    environment = paths.CERTBOT_ENVIRONMENT.read_text() if paths.CERTBOT_ENVIRONMENT.exists() else ""
    return [Destination("the certificate authority", url.hostname, url.port or HTTPS_PORT,
                        environment.strip().removeprefix("https_proxy="))]


def connection_to(destination: Destination) -> http.client.HTTPSConnection:
    tls = network.tls_context()
    if not destination.proxy:
        return http.client.HTTPSConnection(destination.host, destination.port, timeout=SOCKET_TIMEOUT_S, context=tls)
    proxy, headers = urllib.parse.urlsplit(destination.proxy), {"Host": str(destination)}
    if not proxy.hostname or not proxy.port:
        raise ValueError
    if proxy.username is not None:
        login = urllib.parse.unquote_to_bytes(f"{proxy.username}:{proxy.password or ''}")
        headers["Proxy-Authorization"] = f"Basic {base64.b64encode(login).decode()}"
    connection = http.client.HTTPSConnection(proxy.hostname, proxy.port, timeout=SOCKET_TIMEOUT_S, context=tls)
    connection.set_tunnel(destination.host, destination.port, headers)
    return connection


def probe(destination: Destination) -> str:
    """Returns the reason why the handshake fails, or "" if it succeeds."""
    try:
        with contextlib.closing(connection_to(destination)) as connection:
            connection.connect()
    except ssl.SSLCertVerificationError as error:
        return f"its certificate is refused: {error.verify_message}"
    except (OSError, http.client.HTTPException) as error:
        return one_line(str(error))[:200] or "no valid response"
    except ValueError:  # Its text could quote a part of the password.
        return "the host name or `outbound-proxy` is malformed"
    return ""


def failures_of(destinations: list[Destination], may_reuse: bool) -> dict[Destination, str]:
    """Probes all destinations at once. With MAY_REUSE, a recent result of the same route counts instead."""
    path, now = paths.RUNTIME / "outbound.json", time.time()
    results: dict[str, tuple[float, str]] = {}
    with contextlib.suppress(OSError, ValueError, TypeError, AttributeError):
        results = {digest: (probed, reason) for digest, (probed, reason) in json.loads(path.read_bytes()).items()
                   if may_reuse and 0 <= now - probed < (FAILURE_VALID_S if reason else SUCCESS_VALID_S)}
    running = {one.digest: tasks.Task("probe", functools.partial(probe, one), TIMEOUT_S)
               for one in destinations if one.digest not in results}
    for digest, task in running.items():
        try:
            results[digest] = now, task.result()
        except tasks.Timeout:
            results[digest] = now, f"no response within {TIMEOUT_S} s"
    with contextlib.suppress(OSError):  # Another check may be writing the file.
        files.write(path, json.dumps(results).encode())
    return {one: reason for one in destinations if (reason := results[one.digest][1])}


def problem_of(service: str, failures: dict[Destination, str]) -> Problem:
    failed = [one for one in failures if one.service == service]
    advice = [f"Allow connections to {', '.join(map(str, failed))} in the firewall or the proxy.",
              witnesses.PROXY_ADVICE]
    if any("certificate is refused" in failures[one] for one in failed):
        advice.append("If your network inspects TLS, put its root certificate into /usr/local/share/ca-certificates, "
                      "then: sudo update-ca-certificates")
    reasons = ", ".join(f"{one} ({failures[one]})" for one in failed)
    return Problem(here(f"{service} cannot be reached"), f"{service} cannot be reached {failed[0].route}: {reasons}",
                   advice, SLOW_GRACE_S)


def check_outbound(machine: Machine) -> Finding:
    needed = push_services() + certificate_authority()
    probed = [one for one in needed if "*" not in one.host]
    unchecked = "".join(f"; {one.host} is not checked" for one in needed if one not in probed)
    if not probed:
        return Finding("-", f"no push service or certificate authority to test on this machine{unchecked}")
    failures = failures_of(probed, may_reuse=machine.is_upkeep)
    routes = " or ".join(dict.fromkeys(one.route for one in probed))
    return verdict((problem_of(service, failures) for service in dict.fromkeys(one.service for one in failures)),
                   f"connected {routes} to {', '.join(one.host for one in probed)}{unchecked}")
