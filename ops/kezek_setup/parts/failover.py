# SPDX-License-Identifier: Apache-2.0
"""The parts of the nginx site with which the portals of a town stand in for each other.

A request goes to this machine's gateway. If that is dead or hung, or responds with 503, the request goes to the relay,
a server on the loopback that adds TLS and tries the other portals. They serve it under RELAYED_NAME from their own
gateway only, so it cannot circle. If none of them responds, this machine's gateway is asked again. A write carries an
idempotency key, so repeating it is safe.
"""
import json
import re

from kezek_setup.base import files, network, paths
from kezek_setup.parts import portal

RELAY = "127.0.0.1:7006"
RELAYED_NAME = "relay.invalid"
SYSTEM_AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt"
NOTIFIER_PATHS = "^/api/v1/(applications/[0-9]+/(addresses|decisions)|territories/[0-9]+/contacts|actors/[0-9]+/looks)"
INVITATION_PATHS = "^/api/v1/(territories/[0-9]+/invitations|invitations/)"
SLOW_PATHS = "^/api/v1/(.*/)?(trial|overview)$"
NOTIFIER_TIMEOUT_S = 5
"""A gateway waits 3 seconds for the notifier."""
WRITE_TIMEOUT_S = 12
"""A gateway waits 10 seconds for the cluster."""
BUSY_TITLES = {"kk": "Қазір жүктеме көп. Сәл кейінірек қайталаңыз.",
               "ru": "Сейчас большая нагрузка. Повторите чуть позже.",
               "en": "The site is busy at the moment. Please try again shortly."}
"""The gateway's titles, from client/common/i18n."""
RATE_LIMIT = ["limit_req zone=kezek burst=40000 nodelay;", "limit_req_status 429;"]
TO_ANY_GATEWAY = ["proxy_pass http://kezek_any;", "proxy_next_upstream error timeout non_idempotent;",
                  "proxy_intercept_errors on;", "error_page 503 = @relay;"]


def block(head: str, *content: str) -> str:
    return "\n".join([f"{head} {{", *(f"    {line}" for part in content for line in part.splitlines()), "}\n"])


def headers(host: str, visitor: str) -> list[str]:
    return ['proxy_set_header Connection "";', f"proxy_set_header Host {host};",
            f"proxy_set_header X-Real-IP {visitor};"]


def to_portal(target: str, domain: str, has_tls: bool, visitor: str) -> list[str]:
    tls = [f"proxy_ssl_name {domain};", "proxy_ssl_server_name on;", "proxy_ssl_verify on;",
           "proxy_ssl_verify_depth 4;", f"proxy_ssl_trusted_certificate {SYSTEM_AUTHORITIES};"]
    return [f"proxy_pass {'https' if has_tls else 'http'}://{target};", *(tls if has_tls else []),
            *headers(RELAYED_NAME, visitor)]


def public_server(server: str, domain: str, has_tls: bool, first_machine: str) -> str:
    """Extends the sample's SERVER. FIRST_MACHINE is the endpoint of its portal, or empty on that machine."""
    target = (to_portal(first_machine, domain, has_tls, "$remote_addr") if first_machine else
              ["proxy_pass http://kezek;"])
    to_first = [*RATE_LIMIT, *target, "proxy_intercept_errors on;", "error_page 502 504 = @no_notifier;"]
    problem = {"type": "busy", "status": 503, "title": "$kezek_busy", "detail": "the notifier does not respond"}
    population_ms = files.read_options(paths.GATEWAY_CONFIG).get("population-timeout-ms", "")
    added = block(
        "", "proxy_connect_timeout 2s;",
        f"proxy_read_timeout {WRITE_TIMEOUT_S + (int(population_ms) // 1000 if population_ms.isdecimal() else 3)}s;",
        block(f"location ~ {SLOW_PATHS}", *RATE_LIMIT, "proxy_pass http://kezek_any;", "proxy_read_timeout 60s;"),
        block("location @relay", f"proxy_pass http://{RELAY};", "proxy_buffering off;", "proxy_read_timeout 60s;"),
        "# Only the town's first machine stores families' addresses and contacts, and invitations.",
        block(f"location ~ {NOTIFIER_PATHS}", *to_first, f"proxy_read_timeout {NOTIFIER_TIMEOUT_S}s;"),
        block(f"location ~ {INVITATION_PATHS}", *to_first),
        block("location @no_notifier", "default_type application/problem+json;", "add_header Retry-After 10 always;",
              "add_header Cache-Control no-store always;", f"return 503 '{json.dumps(problem)}';"))
    server = server.replace("proxy_pass http://kezek;", "\n        ".join(TO_ANY_GATEWAY))
    server = server.replace("proxy_read_timeout 1h;", "proxy_read_timeout 40s;")  # A stream has an event every 15 s.
    return server.removesuffix("}\n") + added.removeprefix(" {")


def relayed_server(server: str, domain: str, others: tuple[str, ...]) -> str:
    """Returns the sample's SERVER for the other portals, which name the visitor.

    What differs from the public server is on the first line, where Site.installed() of any version ignores it.
    """
    server = re.sub(r"^ +(server_name|set_real_ip_from|real_ip_header|add_header) .*\n| backlog=\d+", "", server,
                    flags=re.MULTILINE).replace("Host $host", f"Host {domain}")
    trusted = "".join(f" set_real_ip_from {host};" for host in others)
    return server.replace("server {", f"server {{ server_name {RELAYED_NAME};{trusted}", 1)


def relay_server(server: str, domain: str, has_tls: bool) -> str:
    return block(
        "server", f"listen {RELAY} backlog=4096;", *re.findall(r"client_\w+_size .*", server), "access_log off;",
        "proxy_http_version 1.1;", "proxy_buffering off;", "proxy_connect_timeout 2s;",
        block("location /", *to_portal("kezek_others", domain, has_tls, "$http_x_real_ip"),
              "proxy_next_upstream error timeout http_502 non_idempotent;", "proxy_intercept_errors on;",
              "error_page 502 504 = @own;"),
        block("location @own", "proxy_pass http://kezek;", *headers("$host", "$http_x_real_ip")))


def extend(server: str, domain: str, port: int, others: tuple[str, ...], first_machine: str) -> str:
    """Returns what replaces the sample's SERVER in a town with further portals, at the IP addresses OTHERS."""
    has_tls = "ssl_certificate" in server
    return "\n".join([
        block("map $http_accept_language $kezek_busy", f'default "{BUSY_TITLES["kk"]}";',
              *(f'~*^{language} "{title}";' for language, title in BUSY_TITLES.items())),
        block("upstream kezek_any", "zone kezek_any 256k;", f"server {portal.LISTEN} fail_timeout=30s;",
              f"server {RELAY} backup max_fails=0;", "keepalive 64;"),
        block("upstream kezek_others", "zone kezek_others 256k;",
              *(f"server {network.endpoint(host, port)};" for host in others),
              f"server {RELAY} down;  # nginx remembers a failure only in a group of several servers.",
              "keepalive 64;"),
        public_server(server, domain, has_tls, first_machine and network.endpoint(first_machine, port)),
        relayed_server(server, domain, others), relay_server(server, domain, has_tls)])
