# SPDX-License-Identifier: Apache-2.0
"""This machine's address and ports, and the local status pages of the services."""
import errno
import http.client
import ipaddress
import json
import socket
import ssl

from kezek_setup.base import system
from kezek_setup.base.system import Failure


def endpoint(host: str, port: int) -> str:
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def host_of(address: str) -> str:
    return address.rpartition(":")[0].strip("[]")


def is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def is_own(host: str) -> bool:
    try:
        with socket.socket(socket.getaddrinfo(host, 0)[0][0]) as probe:
            probe.bind((host, 0))
    except (OSError, UnicodeError):
        return False
    return True


def own_address(given: str | None) -> str:
    """Returns the address at which other machines reach this one: GIVEN, or that of the default route's interface."""
    if given:
        if not is_own(given):
            raise Failure(f"--address {given} is not an address of this machine; `ip address` lists them")
        return given
    for family in ("-4", "-6"):
        routes = json.loads(system.run("ip", "-json", family, "route", "list", "default"))
        routed = {route.get("dev") for route in routes}
        found = [(device["ifname"], address["local"])
                 for device in json.loads(system.run("ip", "-json", family, "address", "show", "up"))
                 for address in device["addr_info"] if address["scope"] == "global" and not address.get("temporary")]
        candidates: list[str] = [address for device, address in found if device in routed or not routed]
        if len(candidates) == 1:
            return candidates[0]
        if candidates:
            raise Failure(f"this machine has several addresses ({', '.join(candidates)}). Choose the one at which the "
                          "town's other machines will reach it, and give it with --address")
    raise Failure("this machine has no network address; configure its network, or give one with --address")


def require_free_ports(unit: str, *ports: int) -> None:
    """Fails if another program than UNIT listens on one of the ports that UNIT needs."""
    if system.is_active(unit):
        return
    for port in ports:
        with socket.socket() as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                probe.bind(("", port))
            except OSError as error:
                if error.errno == errno.EADDRINUSE:
                    raise Failure(f"{unit} needs port {port}, but another program uses it. `sudo ss -ltnp` names that "
                                  "program; stop it, and run this command again") from error


def addresses_of(name: str) -> set[str]:
    try:
        return {str(found[4][0]) for found in socket.getaddrinfo(name, 0)}
    except (OSError, UnicodeError):
        return set()


def has_no_record(name: str) -> bool:
    """Returns false if the name server does not answer."""
    try:
        socket.getaddrinfo(name, 0)
    except OSError as error:
        return error.errno in (socket.EAI_NONAME, socket.EAI_NODATA)
    return False


def is_foreign_address(host: str) -> bool:
    """Returns true for an IP address that this machine lacks. A node with a host name listens on all addresses."""
    return (":" in host or host.replace(".", "").isdecimal()) and not is_own(host)


def accepts_connections(host: str, port: int) -> bool:
    try:
        socket.create_connection((host, port), timeout=3).close()
    except OSError:
        return False
    return True


def tls_context() -> ssl.SSLContext:
    context = ssl.create_default_context()
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT  # Python 3.13 is stricter than browsers.
    return context


def get_status_page(address: str, path: str, name: str = "") -> tuple[int, str]:
    """Returns the status and the text of a local service's page, or status 0 and the reason if it does not respond."""
    connection = http.client.HTTPConnection(address, timeout=5)
    try:
        connection.request("GET", path, headers={"Host": name} if name else {})
        response = connection.getresponse()
        return response.status, response.read().decode(errors="replace").strip()
    except (OSError, http.client.HTTPException) as error:
        return 0, f"no response at {address}: {error}"
    finally:
        connection.close()
