# SPDX-License-Identifier: Apache-2.0
"""Puts nginx in front of the gateway.

The site is derived from the package's sample configuration, which the manual set-up uses too.
"""
import contextlib
import dataclasses
import http.client
import re
import socket
import ssl
import time
import urllib.parse
from dataclasses import dataclass
from pathlib import Path

from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.parts import certbot, failover, roster

UNIT = "nginx"
PROXY_PORT = 8081
CERTIFICATE_RETRY_S = 3600


@dataclass(frozen=True)
class Site:
    domain: str
    certificate: Path | None = None  # Without a certificate or a proxy, the site serves only ACME challenges.
    key: Path | None = None
    proxy: str = ""  # The address of another proxy, which provides TLS.
    first_machine: str = ""  # On a further gateway, the address of the machine that has the notifier.
    other_portals: tuple[str, ...] = ()  # Their IP addresses.
    former_domains: tuple[str, ...] = ()  # They are served, not redirected, because browsers store keys per name.

    @property
    def names(self) -> tuple[str, ...]:
        return self.domain, *self.former_domains

    @property
    def port(self) -> int:
        return PROXY_PORT if self.proxy else 443

    @property
    def uses_certbot(self) -> bool:
        return self.certificate is not None and self.certificate.resolve().is_relative_to(paths.CERTBOT)

    @property
    def is_requested(self) -> bool:
        """Returns true for the certificate that kezek-setup requests, which need not exist yet."""
        return self.certificate == certbot.files_of(self.domain)[0]

    @staticmethod
    def chosen(answers: dict[str, str]) -> "Site":
        """Returns the site that the options of `town` describe."""
        domain, former = answers["domain"], tuple(answers.get("former_domains", "").split())
        if "proxy" in answers:
            return Site(domain, proxy=answers["proxy"], former_domains=former)
        if "certificate" in answers:
            return Site(domain, Path(answers["certificate"]), Path(answers["certificate_key"]), former_domains=former)
        return certbot_site((domain, *former))

    @staticmethod
    def installed() -> "Site":
        """Describes this machine's site, whoever wrote it. The domain is empty if nothing names it."""
        text = paths.NGINX_SITE.read_text(errors="replace") if paths.NGINX_SITE.exists() else ""
        directives = {name: value.strip('"')
                      for name, value in re.findall(r'^\s*(\w+) +("[^"]+"|[^;\s]+)', text, re.MULTILINE)}
        portal = urllib.parse.urlsplit(files.read_options(paths.NOTIFIER_CONFIG).get("portal", ""))
        domain = directives.get("server_name") or portal.hostname or ""
        names = "".join(re.findall(r"^\s*server_name +([^;]*);", text, re.MULTILINE)[-1:]).split()
        former = tuple(name for name in names[1:] if re.fullmatch(r"[a-z0-9-]+(\.[a-z0-9-]+)+", name))
        if "ssl_certificate" in directives and "ssl_certificate_key" in directives:
            return Site(domain, Path(directives["ssl_certificate"]), Path(directives["ssl_certificate_key"]),
                        former_domains=former)
        return Site(domain, proxy=directives.get("set_real_ip_from", ""), former_domains=former)


def replace_once(text: str, pattern: str, replacement: str) -> str:
    changed, count = re.subn(pattern, lambda _: replacement, text, count=1, flags=re.MULTILINE)
    assert count == 1, f"{paths.NGINX_TEMPLATE} has no match for {pattern}"
    return changed


def render(site: Site, has_ipv6: bool = True) -> str:
    template = re.sub(r"\A(#.*\n)+", "", paths.NGINX_TEMPLATE.read_text())
    template = template.replace("kezek.example", " ".join(site.names))
    head, plain, secure = re.split(r"^(?=server \{)", template, flags=re.MULTILINE)
    if site.first_machine:
        challenges = f"proxy_pass http://{network.endpoint(site.first_machine, 80)};"
        plain = replace_once(plain, r"root /.*;$", f"{challenges}\n        proxy_set_header Host $host;")
    if site.proxy:
        plain = ""
        secure = re.sub(r"^ +ssl_.*\n", "", secure, flags=re.MULTILINE).replace("443 ssl http2", str(PROXY_PORT))
        secure = replace_once(secure, r"^(?=    add_header Strict)",
                              f"    set_real_ip_from {site.proxy};\n    real_ip_header X-Forwarded-For;\n")
    elif site.certificate is None:
        secure = ""
    else:
        secure = replace_once(secure, r"ssl_certificate .*;", f'ssl_certificate "{site.certificate}";')
        secure = replace_once(secure, r"ssl_certificate_key .*;", f'ssl_certificate_key "{site.key}";')
    if secure and (site.first_machine or site.other_portals):
        others = site.other_portals or (site.first_machine,)  # A joining machine has no list of the machines yet.
        secure = failover.extend(secure, site.domain, site.port, others, site.first_machine)
    if max(map(len, site.names)) > 40:  # nginx's default is too small for such a name.
        head += "server_names_hash_bucket_size 512;\n\n"
    text = f"# Written by kezek-setup. You may edit this file.\n{head}{plain}{secure}"
    return text if has_ipv6 else re.sub(r"^ +listen \[::\].*\n", "", text, flags=re.MULTILINE)


def require_room(state: State, has_proxy: bool) -> None:
    state.refuse_foreign(paths.NGINX_SITE)
    network.require_free_ports(UNIT, *([PROXY_PORT] if has_proxy else [80, 443]))


def raise_connection_limit(state: State) -> None:
    """Each open page uses two connections, and Debian allows 768."""
    if system.is_package_default("nginx-common", paths.NGINX_CONFIG):
        state.write_configuration(paths.NGINX_LIMITS, b"worker_rlimit_nofile 65536;\n")
        text = re.sub(r"worker_connections \d+;", "worker_connections 20000;", paths.NGINX_CONFIG.read_text())
        files.write(paths.NGINX_CONFIG, text.encode(), 0o644)


def configuration(state: State, site: Site) -> bytes:
    """Host names are resolved here, because nginx would not start once a lost machine's name is deleted."""
    others = {address for machine in roster.other_portals(state) for address in network.addresses_of(machine.address)}
    first = network.host_of(state.link.get("address", ""))
    if first and not (first := min(network.addresses_of(first), key=lambda one: (":" in one, one), default="")):
        raise Failure(f"the name in {state.link['address']} does not resolve; check this machine's name server")
    site = dataclasses.replace(site, first_machine=first, other_portals=tuple(sorted(others)))
    return render(site, Path("/proc/net/if_inet6").exists()).encode()


def publish(state: State, site: Site) -> None:
    """Makes nginx serve the site. Open connections are kept."""
    system.install_packages("nginx")
    raise_connection_limit(state)
    state.write_configuration(paths.NGINX_SITE, configuration(state, site))
    system.run("nginx", "-t", "-q")
    with state.applying(paths.NGINX_LIMITS) as has_new_limits:
        system.start_service(UNIT, restart=has_new_limits)
    with state.applying(paths.CERTIFICATE_COPY, paths.NGINX_SITE):
        system.run("systemctl", "reload", UNIT)


def refresh(state: State, site: Site) -> None:
    """Publishes the site if it, its certificate or the town's portals have changed."""
    is_unapplied = {str(paths.CERTIFICATE_COPY), str(paths.NGINX_SITE)} & set(state.unapplied)
    if is_unapplied or not state.has_written(paths.NGINX_SITE, configuration(state, site)):
        publish(state, site)


def maintain(state: State) -> None:
    """Keeps the first machine's site current, and replaces a lost machine's certificate by one that is renewed."""
    if not roster.is_first(state) or not paths.NGINX_SITE.exists() or state.is_foreign(paths.NGINX_SITE):
        return
    site, requested = Site.installed(), paths.LAST_CERTIFICATE_REQUEST
    is_due = not requested.exists() or abs(time.time() - requested.stat().st_mtime) > CERTIFICATE_RETRY_S
    if site.certificate == paths.CERTIFICATE_COPY and "certificate" not in state.answers and is_due:
        with contextlib.suppress(Failure):  # The check of the certificate reports that nothing renews it.
            certbot.request(state, site.names)
            site = certbot_site(site.names)
    refresh(state, site)


def certbot_site(names: tuple[str, ...]) -> Site:
    return Site(names[0], *certbot.files_of(names[0]), former_domains=names[1:])


def install_certificate_copy(state: State, domain: str, certificate: str, key: str) -> Site:
    """Stores a certificate that came from another machine, and returns a site that uses it."""
    state.write_configuration(paths.CERTIFICATE_KEY_COPY, key.encode(), 0o600)
    state.write_configuration(paths.CERTIFICATE_COPY, certificate.encode())
    return Site(domain, paths.CERTIFICATE_COPY, paths.CERTIFICATE_KEY_COPY)


def serves_portal(site: Site, host: str, may_relay: bool = True) -> bool:
    """Returns true if nginx on HOST passes a request to its gateway or, with MAY_RELAY, to any other."""
    name = site.domain if may_relay else failover.RELAYED_NAME
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE  # The certificate has a check of its own.
    with contextlib.closing(http.client.HTTPConnection(name)) as connection:
        try:
            plain = socket.create_connection((host, site.port), timeout=5)
            connection.sock = plain if site.proxy else tls.wrap_socket(plain, server_hostname=site.domain or None)
            connection.request("GET", "/api/v1/cluster")
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
