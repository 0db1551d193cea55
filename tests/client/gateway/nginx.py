# SPDX-License-Identifier: Apache-2.0
"""Starts Debian's nginx with ops/nginx/kezek.conf and a self-signed certificate in front of a town's gateway."""
import pathlib
import re
import shutil
import subprocess
import typing

import portal

NGINX = shutil.which("nginx", path="/usr/sbin:/usr/bin")
ROOT = pathlib.Path(__file__).resolve().parents[3]
CONFIGURATION = ROOT / "ops/nginx/kezek.conf"
GUIDE = ROOT / "docs/operating/install.md"


class Served(typing.Protocol):
    """A test's town, or a benchmark's site."""

    directory: pathlib.Path
    port: int
    processes: dict[str, subprocess.Popen[bytes]]


def certificate(town: Served) -> pathlib.Path:
    return town.directory / "nginx/certificate.pem"


def configure(directory: pathlib.Path) -> pathlib.Path:
    """Debian's own configuration, and what the operator's guide types to change it. Returns: the main file."""
    debian = directory / "etc"
    shutil.copytree("/etc/nginx", debian, ignore=shutil.ignore_patterns("sites-enabled", "modules-enabled"))
    for folder in "sites-enabled", "modules-enabled":
        (debian / folder).mkdir()
    for line in re.findall(r"^(?:sudo (?:cp|sed)|echo) .*/etc/nginx/.*$", GUIDE.read_text(), re.MULTILINE):
        line = line.removesuffix(" &&").replace("sudo ", "").replace("/usr/share/doc/kezek/nginx", str(directory))
        line = line.replace("$domain", "kezek.example")
        subprocess.run(line.replace("/etc/nginx", str(debian)), shell=True, check=True, stdout=subprocess.DEVNULL)
    main = debian / "nginx.conf"
    temporary = "".join(f"{name}_temp_path {directory};\n"
                        for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    text = main.read_text().replace("/etc/nginx", str(debian)).replace("/var/log/nginx", str(directory))
    text = text.replace("/run/nginx.pid", f"{directory}/pid")
    # The workers must reach their temporary files. The directive has no effect unless root runs the test.
    text = text.replace("user www-data;", "user root;")
    text = text.replace("http {", "http {\n" + temporary)
    main.write_text(text.replace("worker_processes auto;", "worker_processes 1;"))  # however many cores there are
    return main


def start(town: Served, changes: tuple[tuple[str, str], ...] = ()) -> tuple[int, int]:
    """Starts nginx until the town ends, after making CHANGES to the site's text. Returns its HTTP and HTTPS ports."""
    directory = town.directory / "nginx"
    directory.mkdir()
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                    "-subj", "/CN=kezek.example", "-keyout", directory / "key.pem", "-out", certificate(town),
                    "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
    plain, port = portal.cluster.free_ports(2)
    text = CONFIGURATION.read_text()
    for old, new in (("127.0.0.1:8080", f"127.0.0.1:{town.port}"), ("/etc/ssl/kezek", str(directory)),
                     ("listen 80;", f"listen 127.0.0.1:{plain};"), ("    listen [::]:80;\n", ""),
                     ("listen 443 ", f"listen 127.0.0.1:{port} "),
                     ("    listen [::]:443 ssl http2 backlog=4096;\n", ""), *changes):
        assert old in text, old
        text = text.replace(old, new)
    (directory / "kezek.conf").write_text(text)
    command = [NGINX, "-c", configure(directory), "-g", "daemon off;"]
    checked = subprocess.run([*command, "-t"], capture_output=True, text=True)
    assert checked.returncode == 0, checked.stderr
    town.processes["nginx"] = subprocess.Popen(command, stderr=subprocess.DEVNULL)
    portal.cluster.wait_for(lambda: not portal.cluster.is_free(port))
    return plain, port
