# SPDX-License-Identifier: Apache-2.0
"""Puts the files of an archive back. Data and configuration that are already on this machine are kept."""
from pathlib import Path

from kezek_setup.backup import archive, notifier_store
from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import State, digest
from kezek_setup.base.system import say
from kezek_setup.parts import log_identity, portal, web

NOT_COPIED = (archive.DESCRIPTION, archive.CERTIFICATE, archive.CERTIFICATE_KEY, paths.NODE_CONFIG, paths.CLUSTER_FILE,
              paths.NGINX_SITE)
"""These describe the lost machine, so the restore writes its own."""
STATE_DIRECTORIES = {paths.PSEUDONYM_KEYS.parent: portal.PSEUDONYMS, paths.NOTIFIER_KEY.parent: portal.NOTIFIER,
                     paths.GATEWAY_KEY.parent: portal.GATEWAY}


def service_of(path: Path) -> str | None:
    return next((user for directory, user in STATE_DIRECTORIES.items() if path.is_relative_to(directory)), None)


def for_this_machine(path: Path, configuration: bytes) -> bytes:
    """Removes the lost machine's addresses and paths from the configuration of the gateway or the notifier."""
    text = configuration.decode(errors="replace")
    changes = portal.standard_paths(path)
    if not network.is_loopback(network.host_of(files.parse_options(text).get("listen", portal.LISTEN))):
        changes["listen"] = portal.LISTEN
    return files.change_options(text, changes).encode()


def known_owner(owner: str) -> str | None:
    try:
        files.owner_ids(owner)
    except KeyError:
        return None
    return owner


def keep_identity(stored: archive.Archive, written: dict[str, list[str]]) -> None:
    """Gives the archive's gateway.conf this machine's origin and witnesses, which may be newer. Updates WRITTEN."""
    if (file := stored.get(paths.GATEWAY_CONFIG)) is None:
        return
    content = log_identity.with_identity(file.content.decode(errors="replace"), log_identity.known()).encode()
    stored[paths.GATEWAY_CONFIG] = archive.File(content, file.mode, file.owner)
    if digest(file.content) in written.get(str(paths.GATEWAY_CONFIG), []):
        written[str(paths.GATEWAY_CONFIG)].append(digest(content))


def put_back(state: State, stored: archive.Archive, written: dict[str, list[str]]) -> None:
    """WRITTEN is the lost machine's record, so a file that the operator had edited still counts as edited."""
    for directory, user in STATE_DIRECTORIES.items():
        files.make_directory(directory, owner=user)
    for path, file in stored.items():
        is_configuration = path in (paths.GATEWAY_CONFIG, paths.NOTIFIER_CONFIG)
        content = for_this_machine(path, file.content) if is_configuration else file.content
        service = service_of(path)
        if path in NOT_COPIED or (path.exists() and path.read_bytes() == content):
            continue
        if service is not None and not path.exists():
            files.make_directory(path.parent, owner=service)
            if path == paths.ADDRESSES / notifier_store.NAME:
                notifier_store.prepare_restore(path.parent)
            files.write(path, content, owner=service)
        elif service is None and state.may_replace(path):
            state.written[str(path)] = state.written.get(str(path), []) + written.get(str(path), [])
            state.save()
            files.write(path, content, file.mode, known_owner(file.owner))
        elif path == paths.ALERT_SCRIPT and system.is_package_default("kezek", path):
            files.write(path, content, file.mode)
        else:
            say(f"Keeping {path}, although the backup's copy differs. To use that copy, move the file aside and "
                "restore again.")
    log_identity.remember()


def put_back_certificate(state: State, stored: archive.Archive, domain: str) -> web.Site | None:
    """Returns a site with the archive's certificate, which works before the domain leads to this machine."""
    if archive.CERTIFICATE not in stored:
        return None
    return web.install_certificate_copy(state, domain, stored[archive.CERTIFICATE].content.decode(),
                                        stored[archive.CERTIFICATE_KEY].content.decode())


def from_loose_files(pseudonym_keys: Path | None, addresses: Path | None) -> archive.Archive:
    """Builds an archive from the copies that the operator of a town without kezek-setup has kept."""
    stored = {} if pseudonym_keys is None else {paths.PSEUDONYM_KEYS: archive.File(pseudonym_keys.read_bytes())}
    for path, content in notifier_store.read_loose_copy(addresses).items() if addresses is not None else []:
        stored[paths.ADDRESSES / path.name] = archive.File(content)
    return stored
