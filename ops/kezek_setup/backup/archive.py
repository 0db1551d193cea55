# SPDX-License-Identifier: Apache-2.0
"""The archive of everything besides the ledger that cannot be rebuilt.

It is a gzipped tar file, encrypted with age to the recovery file. Its members have their absolute paths without the
first slash, except for town.json, which describes the town, and the certificate. Private keys of actors and nodes are
left out, because a restore generates new ones. The log key is included, because witnesses would refuse a new one.
"""
import gzip
import hashlib
import io
import json
import stat
import tarfile
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from kezek_setup.backup import notifier_store
from kezek_setup.base import files, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.parts import introductions, log_identity, portal, recovery, rights, web

DESCRIPTION = Path("/town.json")
CERTIFICATE, CERTIFICATE_KEY = Path("/certificate.pem"), Path("/certificate-key.pem")


@dataclass(frozen=True)
class File:
    content: bytes
    mode: int = 0o600
    owner: str = "root:root"


Archive = dict[Path, File]


def with_attributes(path: Path, content: bytes) -> File:
    return File(content, stat.S_IMODE(path.stat().st_mode) & 0o777, files.owner_of(path))


def configuration_paths() -> list[Path]:
    options = files.read_options(paths.GATEWAY_CONFIG) | files.read_options(paths.NOTIFIER_CONFIG)
    named = [Path(options[name]) for name in ("contacts", "mail-login", "program", "population-program")
             if name in options]
    found = [path for path in [*paths.CONFIG.rglob("*"), paths.NGINX_SITE] if path.is_file()]
    return sorted({*named, *(path for path in found if path.suffix != ".example")})


def describe_town(state: State) -> dict[str, Any]:
    site = web.Site.installed()
    return {
        "version": 1, "machine_id": state.machine_id, "address": state.address,
        "domain": site.domain, "proxy": site.proxy,
        "answers": state.answers, "alert_settings": state.alert_settings,
        "written": {path: digests for path, digests in state.written.items() if Path(path).parent == paths.CONFIG},
        "has_own_certificate": ("certificate" in state.answers if state.answers else
                                site.certificate is not None and not site.uses_certbot),
        "has_edited_site": paths.NGINX_SITE.exists() and not state.may_replace(paths.NGINX_SITE),
        "key_hashes": sorted(portal.key_hashes()), "guest_keys": sorted(introductions.known_keys().values()),
        "rights": rights.stored(),
        "guests": [{"kind": guest.kind, "key_hash": guest.key_hash, "temporary_key_hash": guest.temporary_key_hash,
                    "machine_id": guest.machine_id, "address": guest.address, "node_id": guest.node_id}
                   for guest in state.guests if guest.key_hash],
    }


def collect(state: State) -> Archive:
    """Reads the files of this machine. Any failed read fails the whole archive, so that the previous one stays."""
    archive = {path: with_attributes(path, path.read_bytes()) for path in configuration_paths()}
    archive[paths.PSEUDONYM_KEYS] = with_attributes(paths.PSEUDONYM_KEYS, portal.trusted_pseudonym_keys())
    if (identity := log_identity.configured()) is not None:
        archive[identity.key_path] = File(identity.read_key().pem, owner=f"{portal.GATEWAY}:{portal.GATEWAY}")
    notifier = files.read_options(paths.NOTIFIER_CONFIG)
    if "addresses" in notifier:
        for path, content in notifier_store.read_for_backup(Path(notifier["addresses"])).items():
            archive[paths.ADDRESSES / path.name] = with_attributes(path, content)
    site = web.Site.installed()
    if site.certificate is not None and site.key is not None:
        archive[CERTIFICATE] = File(site.certificate.read_bytes())
        archive[CERTIFICATE_KEY] = File(site.key.read_bytes())
    archive[DESCRIPTION] = File(json.dumps(describe_town(state), indent=1).encode())
    return archive


def pack(archive: Archive) -> bytes:
    """Returns an uncompressed tar file. Equal archives give equal bytes."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as tar:
        for path, file in archive.items():
            member = tarfile.TarInfo(str(path.relative_to("/")))
            member.size, member.mode = len(file.content), file.mode
            member.uname, member.gname = file.owner.split(":")
            tar.addfile(member, io.BytesIO(file.content))
    return packed.getvalue()


def content_digest(packed: bytes, recipient: str) -> str:
    return hashlib.sha256(recipient.encode() + packed).hexdigest()


def encrypt(packed: bytes, recipient: str) -> bytes:
    result = system.attempt("age", "--encrypt", "--recipient", recipient, stdin=gzip.compress(packed, compresslevel=1))
    if result.returncode != 0:
        raise Failure(f"age cannot encrypt the backup:{system.complaint(result)}")
    return result.stdout


def decrypt(path: Path, key: recovery.Recovery) -> Archive:
    with tempfile.NamedTemporaryFile("w", dir=paths.RUNTIME) as identity:
        identity.write(key.identity)
        identity.flush()
        result = system.attempt("age", "--decrypt", "--identity", identity.name, stdin=path.read_bytes())
    if b"no identity matched" in result.stderr:
        raise Failure(f"this recovery file does not open {path}. It belongs to another town, or the town's recovery "
                      "file was replaced before or after that day")
    if result.returncode != 0:
        raise Failure(f"{path} is corrupted. `restore --date` can use the secrets of an earlier day:"
                      f"{system.complaint(result)}")
    archive: Archive = {}
    with tarfile.open(fileobj=io.BytesIO(result.stdout)) as tar:
        for member in tar:
            content = tar.extractfile(member)
            if content is not None:
                archive[Path("/", member.name)] = File(content.read(), member.mode, f"{member.uname}:{member.gname}")
    return archive
