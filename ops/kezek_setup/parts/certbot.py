# SPDX-License-Identifier: Apache-2.0
"""Gets the portal's certificate with certbot. Debian's timer renews it."""
import re
from pathlib import Path

from kezek_setup.base import files, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.parts import portal

CHALLENGE_ROOT = Path("/var/www/html")


def is_chosen(answers: dict[str, str]) -> bool:
    return "domain" in answers and not answers.keys() & {"proxy", "certificate"}


def files_of(domain: str) -> tuple[Path, Path]:
    """Returns the paths of the certificate chain and its key."""
    directory = paths.CERTBOT / "live" / domain
    return directory / "fullchain.pem", directory / "privkey.pem"


def use_proxy(url: str) -> None:
    """The URL may contain a password, so it is not written into the unit, which everybody can read."""
    if not url:
        paths.CERTBOT_ENVIRONMENT.unlink(missing_ok=True)
        return
    files.write(paths.CERTBOT_ENVIRONMENT, f"https_proxy={url}\n".encode())
    files.write(paths.CERTBOT_DROP_IN, f"[Service]\nEnvironmentFile=-{paths.CERTBOT_ENVIRONMENT}\n".encode(), 0o644)
    system.run("systemctl", "daemon-reload")


def request(state: State, names: tuple[str, ...]) -> None:
    """Gets one certificate for all NAMES through the running site, unless certbot has a valid one."""
    acme_server, contact = state.answers.get("acme_server"), state.alert_settings.get("email")
    paths.LAST_CERTIFICATE_REQUEST.touch()
    system.install_packages("certbot")
    use_proxy(proxy := portal.outbound_proxy())
    result = system.attempt(
        "certbot", "certonly", "--non-interactive", "--agree-tos", "--keep-until-expiring", "--webroot",
        "--webroot-path", CHALLENGE_ROOT, "--cert-name", names[0], "--domain", ",".join(names),
        "--deploy-hook", "systemctl reload nginx", *(["--server", acme_server] if acme_server else []),
        *(["--email", contact, "--no-eff-email"] if contact else ["--register-unsafely-without-email"]),
        variables={"https_proxy": proxy} if proxy else None)
    if result.returncode == 0:
        return
    output = (result.stdout + result.stderr).decode(errors="replace")
    details = "\n".join(re.findall(r"^ *Detail: (.*)$", output, re.MULTILINE))
    details = re.sub(r"/\.well-known/acme-challenge/[\w-]+", "/…", details)
    failed = re.findall(r"^ *(?:Domain|Identifier): (\S+)$", output, re.MULTILINE) or list(names)
    advice = (f"The DNS record of {' and '.join(failed)} must have this machine's public address and none of a lost "
              "machine, and port 80 must be open to the internet" if details else
              "This machine must reach the certificate authority, directly or with --outbound-proxy URL")
    if names[0] not in failed:
        advice += f". If you have given that name up, run `sudo kezek-setup town` with --drop-domain {failed[0]}"
    raise Failure(f"certbot got no certificate for {' and '.join(names)}:"
                  f"{system.last_lines(details or output.split('Ask for help')[0])}\n{advice}")


def delete(domain: str) -> None:
    if (paths.CERTBOT / f"renewal/{domain}.conf").exists() \
            and system.attempt("certbot", "delete", "--non-interactive", "--cert-name", domain).returncode != 0:
        system.say(f"An unused certificate remains. Delete it with: sudo certbot delete --cert-name {domain}")
