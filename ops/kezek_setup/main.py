# SPDX-License-Identifier: Apache-2.0
"""The command line of kezek-setup."""
import argparse
import contextlib
import os
import socket
import sys
from pathlib import Path
from types import ModuleType
from typing import NoReturn

from kezek_setup.base import files, paths, system
from kezek_setup.base.system import Failure
from kezek_setup.commands import (check, enter_holidays, invite, join, keys, move, questions, rehearse, renew, restore,
                                  retire, take_over, town, upgrade, upkeep, witness)
from kezek_setup.parts import recovery

COMMANDS: dict[str, ModuleType] = {
    "town": town, "invite": invite, "join": join, "check": check, "keys": keys, "witness": witness, "upgrade": upgrade,
    "move": move, "retire": retire, "rehearse": rehearse, "take-over": take_over, "restore": restore, "renew": renew,
    "holidays": enter_holidays, "upkeep": upkeep}
HELP = """\
kezek-setup: set up, change, check and restore a town

usage: sudo kezek-setup COMMAND [OPTIONS]

{commands}

`kezek-setup COMMAND --help` shows a command's options. The manual is in
/usr/share/doc/kezek/docs/operating/setup.md.

exit codes: 0 success, 1 failed or something needs fixing, 2 wrong usage"""


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise questions.Invalid(f"{message}\n{self.format_usage().strip()}")


def parse(name: str, words: list[str]) -> argparse.Namespace:
    command = COMMANDS[name]
    parser = Parser(usage=f"sudo kezek-setup {name} {command.USAGE}".strip(), description=command.DESCRIPTION,
                    add_help=False, allow_abbrev=False,
                    formatter_class=lambda prog: argparse.RawDescriptionHelpFormatter(prog, 2, 32, 102))
    command.add_options(parser)
    parser.add_argument("--help", "-h", action="help", help=argparse.SUPPRESS)
    return parser.parse_args(words)


def dispatch(words: list[str]) -> int:
    if words[:1] == ["help"]:
        words = [*words[1:], "--help"]
    if words[:1] in (["--help"], ["-h"]):
        print(HELP.format(commands="\n".join(f"  {name:11}{command.SUMMARY}" for name, command in COMMANDS.items())))
        return 0
    if words == ["--version"]:
        print(system.run("kezek", "--version").replace("kezek", "kezek-setup"), end="")
        return 0
    if not words or words[0] not in COMMANDS:
        problem = f'"{words[0]}" is not a command' if words else "a command is missing"
        raise questions.Invalid(f"{problem}. The commands are {', '.join(COMMANDS)}; see `kezek-setup --help`")
    arguments = parse(words[0], words[1:])
    if os.geteuid() != 0:
        raise questions.Invalid(f"this command needs root; run it as `sudo kezek-setup {words[0]} …`")
    if not Path("/run/systemd/system").exists():
        raise Failure("this machine does not run systemd, which kezek-setup needs. The manual's install.md describes "
                      "the programs and their configuration")
    os.umask(0o022)
    files.make_directory(paths.RUNTIME)
    os.environ["PATH"] = f"{os.environ.get('PATH', '/usr/bin')}:/usr/sbin"
    for given in [path for name, path in vars(arguments).items() if name in ("recovery_file", "key") and path]:
        with contextlib.suppress(questions.Invalid):  # This comes first, because the command may be refused.
            recovery.remember(Path(questions.parse_file(str(given))))
    exit_code: int = COMMANDS[words[0]].run(arguments)
    return exit_code


def main() -> int:
    try:
        return dispatch(sys.argv[1:])
    except (KeyboardInterrupt, EOFError):
        message, exit_code = "\nkezek-setup: interrupted. Run the same command again to continue.", 1
    except Failure as error:
        message, exit_code = f"kezek-setup: {error}", 2 if isinstance(error, questions.Invalid) else 1
    except OSError as error:
        message, exit_code = f"kezek-setup: {error.filename or socket.gethostname()}: {error.strerror or error}", 1
    print(message, file=sys.stderr)
    return exit_code
