# SPDX-License-Identifier: Apache-2.0
"""Stops Kezek on this machine, and deletes its data, keys and configuration."""
import shutil
from pathlib import Path

from kezek_setup.base import files, paths, system
from kezek_setup.base.state import State
from kezek_setup.parts import certbot, node, portal, recovery, web
from kezek_setup.transfer import mailbox

PATH_OPTIONS = ("data", "key", "addresses", "mail-login", "log-key")


def targets(state: State) -> list[Path]:
    """Returns what is deleted, including copies that were moved aside under a longer name."""
    own = [paths.NODE_CONFIG, paths.GATEWAY_CONFIG, paths.NOTIFIER_CONFIG, paths.CLUSTER_FILE, paths.MAIL_LOGIN,
           paths.LOG_KEY, paths.NODE_DATA, paths.GATEWAY_KEY.parent, paths.NOTIFIER_KEY.parent,
           paths.PSEUDONYM_KEYS.parent, paths.BACKUP, paths.MAILBOXES]
    own += [copy for path in own for suffix in ("old", "lost", "retired-*", "announced")
            for copy in path.parent.glob(f"{path.name}.{suffix}")]
    own += [paths.CERTBOT_ENVIRONMENT, paths.CERTBOT_DROP_IN, paths.NGINX_SITE, paths.CERTIFICATE_COPY.parent,
            *(path for path in map(Path, state.written) if path.parent == paths.CONFIG and path != paths.ALERT_SCRIPT)]
    if paths.ROOT_KEY.resolve() == paths.MACHINE_KEY:
        own += [paths.ROOT_KEY.with_name("known"), paths.ROOT_KEY]
    names = [path.name.partition(".conf")[0] for path in paths.CERTBOT.glob("renewal/*.conf.retired-*")]
    if certbot.is_chosen(state.answers):
        names += web.Site.chosen(state.answers).names
    own += [path for name in names for pattern in (f"live/{name}", f"archive/{name}", f"renewal/{name}.conf*")
            for path in paths.CERTBOT.glob(pattern)]
    return [path for path in dict.fromkeys(own) if path.exists() or path.is_symlink()]


def kept(state: State) -> list[Path]:
    """Returns the secrets and data that the operator has put into places of their own."""
    named = [Path(value) for file in (paths.NODE_CONFIG, paths.GATEWAY_CONFIG, paths.NOTIFIER_CONFIG)
             for name, value in files.read_options(file).items() if name in PATH_OPTIONS]
    named += filter(None, (web.Site.installed().key, *recovery.left_behind(state)))
    deleted = [*targets(state), paths.SETUP]
    return [path for path in named if path.exists() and not any(map(path.is_relative_to, deleted))]


def delete(path: Path, spared: Path | None = None) -> None:
    """A mount point, or a link to a directory on another disk, is only emptied."""
    if not path.is_dir():
        path.unlink(missing_ok=True)
        return
    for child in (child for child in files.children(path) if child != spared):
        if child.is_symlink() or not child.is_dir():
            child.unlink()
        elif child.is_mount():
            delete(child)
        else:
            shutil.rmtree(child)
    system.attempt("rmdir", path)


def erase(state: State) -> None:
    """The state goes last, so that the command recognizes an erasure that was interrupted."""
    state.unfinished = {"command": "retire", "files": "started"}
    state.save()
    system.run("systemctl", "disable", "--quiet", "--now", "kezek-backup", mailbox.SOCKET_UNIT)
    system.run("systemctl", "stop", "kezek-verify", portal.NOTIFIER, portal.GATEWAY, portal.PSEUDONYMS, node.UNIT)
    for path in targets(state):
        delete(path)
    if system.is_active(web.UNIT):
        system.attempt("systemctl", "reload", web.UNIT)
    system.attempt("systemctl", "stop", "kezek-upkeep.service")
    for path in [*paths.SETUP.iterdir(), *paths.RUNTIME.iterdir(), paths.UPKEEP_METRICS]:
        if path not in (paths.STATE, paths.LOCK):
            delete(path)
    delete(paths.SETUP)
