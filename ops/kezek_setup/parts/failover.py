# SPDX-License-Identifier: Apache-2.0
"""The parts of the nginx site with which the portals of a town stand in for each other.

A request goes to this machine's gateway, and after a failure through the steps of fallbacks(). The other portals serve
it under RELAYED_NAME from their own gateway only, so it cannot circle. A write carries an idempotency key, so repeating
it is safe.

nginx skips a server after any failure, but only a hung gateway should be skipped. While it skips the direct connection
(kezek_direct), it therefore uses the relay (kezek_relay), a server on the loopback that passes requests to the same
gateway. The relay turns a refused connection into a response, so only a timeout counts as its failure.
"""
import json
import re

from kezek_setup.base import files, network, paths
from kezek_setup.parts import portal

RELAY = "127.0.0.1:7006"
DEAD_END = "127.255.255.255:1 backup max_fails=0"
"""A group's last server, at a broadcast address to which the kernel refuses to connect. It turns nginx's own timeout
into 502, so that nginx need not intercept a gateway's 504."""
RELAYED_NAME = "relay.invalid"
SYSTEM_AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt"
NOTIFIER_PATHS = "^/api/v1/(applications/[0-9]+/(addresses|decisions)|territories/[0-9]+/contacts|actors/[0-9]+/looks)"
INVITATION_PATHS = "^/api/v1/(territories/[0-9]+/invitations|invitations/)"
SLOW_PATHS = "^/api/v1/(.*/)?(trial|overview)$"
NOTIFIER_TIMEOUT_S = 5
"""A gateway waits 3 seconds for the notifier."""
WRITE_TIMEOUT_S = 12
"""A gateway waits 10 seconds for the cluster."""
SECOND_CHANCE_S = 3
BUSY_TITLES = {"kk": "Қазір жүктеме көп. Сәл кейінірек қайталаңыз.",
               "ru": "Сейчас большая нагрузка. Повторите чуть позже.",
               "en": "The site is busy at the moment. Please try again shortly."}
"""The gateway's titles, from client/common/i18n."""
RATE_LIMIT = ["limit_req zone=kezek burst=40000 nodelay;", "limit_req_status 429;"]


def block(head: str, *content: str) -> str:
    return "\n".join([f"{head} {{", *(f"    {line}" for part in content for line in part.splitlines()), "}\n"])


def headers(host: str, visitor: str, attempt: str = "first") -> list[str]:
    return ['proxy_set_header Connection "";', f"proxy_set_header Host {host};",
            f"proxy_set_header X-Real-IP {visitor};", f"proxy_set_header Kezek-Has-Fallback {attempt};"]


def upstream(name: str, *servers: str) -> str:
    return block(f"upstream {name}", f"zone {name} 256k;", *(f"server {server};" for server in servers),
                 "keepalive 64;")


def to_portal(target: str, has_tls: bool, attempt: str = "1") -> list[str]:
    return [f"proxy_pass {'https' if has_tls else 'http'}://{target};", *headers(RELAYED_NAME, "$remote_addr", attempt)]


def to_own_gateway(group: str, kind: str) -> list[str]:
    return [f"proxy_pass http://{group};", *headers("$host", "$remote_addr"), "proxy_intercept_errors on;",
            "proxy_next_upstream error timeout non_idempotent;", f"error_page 502 = @{kind}_$kezek_after_502;",
            f"error_page 503 = @{kind}_$kezek_after_503;"]


def fallbacks(kind: str, has_tls: bool, has_several_others: bool, *settings: str) -> str:
    """Returns the steps for one KIND of request. The last two intercept no response, so a 503 keeps its body."""
    def step(name: str, *content: str) -> str:
        return block(f"location @{kind}_{name}", *content, *settings)

    def others(group: str, attempt: str = "1") -> list[str]:
        statuses = " http_502 http_503" if has_several_others else ""  # They make nginx skip that portal.
        return [*to_portal(group, has_tls, attempt), "proxy_intercept_errors on;",
                f"proxy_next_upstream error timeout{statuses} non_idempotent;"]

    briefly = [] if settings else [f"proxy_read_timeout {SECOND_CHANCE_S}s;"]
    return "".join([
        step("relay", *to_own_gateway("kezek_relay", kind), "proxy_set_header Kezek-Attempts $upstream_status;"),
        step("others", *others("kezek_others"), f"error_page 502 = @{kind}_$kezek_after_others;"),
        # A gateway that was skipped may have recovered, so it gets a second chance before the request fails.
        step("others_first", *others("kezek_others", "first"), f"error_page 502 503 = @{kind}_skipped_own;"),
        step("skipped_own", "proxy_pass http://kezek;", "proxy_intercept_errors on;", *briefly,
             f"error_page 502 503 504 = @{kind}_skipped_others;"),
        step("skipped_others", *others("kezek_all_others"), *briefly, f"error_page 502 504 = @{kind}_last_own;"),
        step("last_own", "proxy_pass http://kezek;", f"error_page 502 504 = @{kind}_last_others;"),
        step("last_others", *to_portal("kezek_all_others", has_tls),
             "proxy_next_upstream error timeout http_502 non_idempotent;")])


def public_server(server: str, domain: str, has_tls: bool, has_several_others: bool, first_machine: str) -> str:
    """Extends the sample's SERVER. FIRST_MACHINE is the endpoint of its portal, or empty on that machine."""
    tls = [f"proxy_ssl_name {domain};", "proxy_ssl_server_name on;", "proxy_ssl_verify on;",
           "proxy_ssl_verify_depth 4;", f"proxy_ssl_trusted_certificate {SYSTEM_AUTHORITIES};"]
    target = to_portal(first_machine, has_tls) if first_machine else ["proxy_pass http://kezek;"]
    to_first = [*RATE_LIMIT, *target, "proxy_intercept_errors on;", "error_page 502 504 = @no_notifier;"]
    problem = {"type": "busy", "status": 503, "title": "$kezek_busy", "detail": "the notifier does not respond"}
    population_ms = files.read_options(paths.GATEWAY_CONFIG).get("population-timeout-ms", "")
    slow, stream = "proxy_read_timeout 60s;", "proxy_read_timeout 40s;"  # A stream has an event every 15 s.
    added = block(
        "", "recursive_error_pages on;", "proxy_connect_timeout 2s;",
        f"proxy_read_timeout {WRITE_TIMEOUT_S + (int(population_ms) // 1000 if population_ms.isdecimal() else 3)}s;",
        block(f"location ~ {SLOW_PATHS}", *RATE_LIMIT, *to_own_gateway("kezek_direct", "slow"), slow),
        *(fallbacks(kind, has_tls, has_several_others, *settings)
          for kind, *settings in (["plain"], ["slow", slow], ["stream", stream, "proxy_buffering off;"])),
        "# Only the town's first machine stores families' addresses and contacts, and invitations.",
        block(f"location ~ {NOTIFIER_PATHS}", *to_first, f"proxy_read_timeout {NOTIFIER_TIMEOUT_S}s;"),
        block(f"location ~ {INVITATION_PATHS}", *to_first),
        block("location @no_notifier", "default_type application/problem+json;", "add_header Retry-After 10 always;",
              "add_header Cache-Control no-store always;", f"return 503 '{json.dumps(problem)}';"),
        *(tls if has_tls else []))
    server = re.sub(r"proxy_pass http://kezek;(?=(\s+proxy_buffering off)?)", lambda match: "\n        ".join(
        to_own_gateway("kezek_direct", "stream" if match[1] else "plain")), server)
    return server.replace("proxy_read_timeout 1h;", stream).removesuffix("}\n") + added.removeprefix(" {")


def relayed_server(server: str, domain: str, others: tuple[str, ...]) -> str:
    """Returns the sample's SERVER for the other portals, which name the visitor.

    What differs from the public server is on the first line, where Site.installed() of any version ignores it.
    """
    server = re.sub(r"^ +(server_name|set_real_ip_from|real_ip_header|add_header) .*\n| backlog=\d+", "", server,
                    flags=re.MULTILINE).replace("Host $host", f"Host {domain}")
    trusted = "".join(f" set_real_ip_from {host};" for host in others)
    return server.replace("server {", f"server {{ server_name {RELAYED_NAME};{trusted}", 1)


def relay_server(server: str) -> str:
    return block(
        "server", f"listen {RELAY} backlog=4096;", *re.findall(r"client_\w+_size .*", server), "access_log off;",
        "proxy_http_version 1.1;", "proxy_buffering off;", "proxy_read_timeout 1h;",
        "# After a direct attempt has timed out, the relay fails too, so that nginx skips both.",
        block("if ($http_kezek_attempts ~ 504)", "return 444;"),
        block("location /", "proxy_pass http://kezek;", *headers("$host", "$http_x_real_ip")))


def extend(server: str, domain: str, port: int, others: tuple[str, ...], first_machine: str) -> str:
    """Returns what replaces the sample's SERVER in a town with further portals, at the IP addresses OTHERS."""
    has_tls = "ssl_certificate" in server
    endpoints = [network.endpoint(host, port) for host in others]
    return "\n".join([
        block("map $http_accept_language $kezek_busy", f'default "{BUSY_TITLES["kk"]}";',
              *(f'~*^{language} "{title}";' for language, title in BUSY_TITLES.items())),
        # $upstream_addr ends with a group's name if nginx has skipped a server of that group.
        block("map $upstream_addr $kezek_after_502", "volatile;", "~kezek_relay$ others_first;", f"~{RELAY} others;",
              "default relay;"),
        block("map $upstream_addr $kezek_after_others", "~kezek_others$ skipped_others;", "default last_own;"),
        # An outdated gateway refuses the first attempt, but serves a read if no other portal does.
        block("map $http_idempotency_key:$upstream_http_kezek_as_of $kezek_after_503", "~^:. others_first;",
              "default others;"),
        upstream("kezek_direct", f"{portal.LISTEN} fail_timeout=60s", DEAD_END),
        upstream("kezek_relay", f"{RELAY} fail_timeout=30s", DEAD_END),
        upstream("kezek_others", *(f"{endpoint} fail_timeout=30s" for endpoint in endpoints), DEAD_END),
        upstream("kezek_all_others", *(f"{endpoint} max_fails=0" for endpoint in endpoints)),
        public_server(server, domain, has_tls, len(others) > 1,
                      first_machine and network.endpoint(first_machine, port)),
        relayed_server(server, domain, others), relay_server(server)])
