# SPDX-License-Identifier: Apache-2.0
"""Changes the names and the certificate of a running portal.

Printed QR codes name a domain, and browsers store staff's keys and families' codes per domain. A former name is
therefore served like the current one, until the operator drops it.
"""
import re
import ssl
from collections.abc import Iterator
from pathlib import Path

from cryptography import x509

from kezek_setup.base import network, paths
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.parts import portal, roster, web

NAMES_MAX = 10


def covers(certificate: Path, name: str) -> bool:
    parsed = x509.load_pem_x509_certificate(certificate.read_bytes())
    try:
        listed = parsed.extensions.get_extension_for_class(x509.SubjectAlternativeName).value.get_values_for_type(
            x509.DNSName)
    except x509.ExtensionNotFound:
        listed = [str(common.value) for common in parsed.subject.get_attributes_for_oid(x509.NameOID.COMMON_NAME)]
    return bool({name, re.sub(r"^[^.]+", "*", name)} & {one.lower() for one in listed})


def former_names(current: web.Site, wanted: web.Site, dropped: list[str]) -> list[str]:
    """Returns the names that stay beside the wanted domain. No authority certifies one that has left the DNS."""
    kept = [name for name in current.names if name not in (wanted.domain, *dropped)]
    if wanted.domain == current.domain or not wanted.is_requested or portal.outbound_proxy():
        return kept  # Behind a proxy, this machine may not see the public DNS.
    if not network.addresses_of(wanted.domain):
        raise Failure(f"{wanted.domain} has no DNS record, so nothing was changed. Check its spelling, give it the "
                      f"same addresses as {current.domain}, and run this command again")
    return [name for name in kept if not network.has_no_record(name)]


def require_possible(state: State, wanted: web.Site) -> None:
    if len(wanted.names) > NAMES_MAX:
        raise Failure(f"the portal can have at most {NAMES_MAX} names; add --drop-domain {wanted.names[-1]}")
    if wanted.certificate is not None and not wanted.is_requested and not covers(wanted.certificate, wanted.domain):
        raise Failure(f"{wanted.certificate} is not valid for {wanted.domain}, so nothing was changed. Give a "
                      f"certificate for {' and '.join(wanted.names)} with --certificate and --certificate-key")
    if not state.may_replace(paths.NGINX_SITE) and web.Site.installed() != wanted:
        raise Failure(f"this change needs a new {paths.NGINX_SITE}, which you have edited, so nothing was changed. "
                      "Move that file to your home directory, run this command again, and then repeat your edits")


def consequences(current: web.Site, wanted: web.Site) -> Iterator[str]:
    if wanted.domain != current.domain:
        yield (f"New notifications will link to https://{wanted.domain}. Browsers store nothing for a new name, so a "
               "family enters the code from its receipt there once, and staff who use it register their devices again.")
    for name in current.names:
        if name not in wanted.names:
            yield (f"{name} will no longer be served{' (no DNS record)' if network.has_no_record(name) else ''}. "
                   "Printed QR codes and earlier links with that name will not open, and staff devices that were "
                   "registered there lose their access.")
        elif wanted.certificate and not wanted.is_requested and not covers(wanted.certificate, name):
            yield (f"{wanted.certificate} is not valid for {name}. Until you install a certificate for all names, QR "
                   "codes, links and staff devices with that name will not work.")
        elif name == current.domain != wanted.domain:
            yield (f"{name} keeps serving the portal, with its printed QR codes, links and staff devices. Keep its "
                   f"registration and its DNS record{', and let your proxy serve both names' if wanted.proxy else ''}.")
    if wanted.port != current.port:
        yield (f"The portal moves from port {current.port} to port {wanted.port}. It is unreachable until your proxy "
               "and the DNS record lead there.")


def running_portals(state: State) -> list[str]:
    return [machine.address for machine in roster.other_portals(state)
            if network.accepts_connections(machine.address, 443)]


def knows_name(host: str, name: str) -> bool:
    return network.get_status_page(network.endpoint(host, 80), "/", name)[0] == 301


def has_certificate(host: str, certificate: Path) -> bool:
    try:
        served = ssl.get_server_certificate((host, 443), timeout=5)
    except OSError:
        return False
    return x509.load_pem_x509_certificate(served.encode()) == x509.load_pem_x509_certificate(certificate.read_bytes())
