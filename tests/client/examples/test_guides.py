#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Runs the commands of the guides in docs/integrating, outside the checkout: test_guides.py Installed|FromGit."""
import json
import os
import pathlib
import re
import sys
import tempfile
import unittest

from sandbox import BUILD, ROOT, SKIPPED, Sandbox, output_of, run

EXAMPLES = [*ROOT.glob("client/examples/portal/*"), *ROOT.glob("client/examples/feed/*")]


def blocks(page, language):
    text = (ROOT / f"docs/integrating/{page}.md").read_text()
    return re.findall(rf"^ *```{language}\n(.*?)^ *```$", text, re.MULTILINE | re.DOTALL)


def block(page, word):
    found, = (commands for commands in blocks(page, "sh") if word in commands)
    return found


class Guide(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.home / "bin").mkdir()
        (self.home / "bin/python3").symlink_to("/usr/bin/python3")  # It has Debian's packages.

    def shell(self, commands, **variables):
        """Returns both outputs of the commands. Jobs that are left in the background are stopped."""
        script = f"exec 2>&1; trap 'kill $(jobs -p) 2>/dev/null || true' EXIT\n{commands}"
        environment = os.environ | {"HOME": str(self.home), "PATH": f"{self.home}/bin:{os.environ['PATH']}",
                                    **variables}
        return output_of("bash", "-e", "-c", script, cwd=self.home, env=environment)

    def follow_a_child(self, town):
        commands = block("libkezek", "portal apply").replace("/tmp/kezek-town.XXXXXXXX/env", town.environment_file)
        number = '$(build/portal apply family 1 2022 "$child" | grep -o "number [0-9]*" | cut -c8-)'
        commands = commands.replace("NUMBER", number)
        self.assertIn("Your child is enrolled in kindergarten 1.", self.shell(f"cd kezek-examples\n{commands}wait $!"))


class Installed(Guide):
    def test_the_code_in_the_guide_is_that_of_the_example(self):
        source = " ".join(" ".join(file.read_text() for file in EXAMPLES).split())
        excerpts = blocks("libkezek", "c") + blocks("libkezek", "cmake")
        self.assertGreater(len(excerpts), 4)
        self.assertEqual([excerpt for excerpt in excerpts if " ".join(excerpt.split()) not in source], [])

    def test_the_example_follows_a_child_to_its_place(self):
        install, start = block("libkezek", "--install").splitlines()
        self.shell(install.replace("build/release", '"$BUILD"'), BUILD=str(BUILD))
        self.shell(block("libkezek", "cp -r"))
        program, *options = start.replace("~", str(self.home)).split()
        town = self.enterContext(Sandbox(*options, program=program))
        self.follow_a_child(town)

        start = f"cd kezek-examples; . {town.environment_file}\n"
        *first, second = block("libkezek", "feed-build").splitlines()
        present = json.loads(self.shell(start + "\n".join(first)).splitlines()[-1])
        self.assertEqual({row["cause"] for row in present["changes"]}, {"present"})
        self.shell(f"{start}build/portal apply sibling 1 2022 {'ab' * 16}")
        later = json.loads(self.shell(start + second.replace("CURSOR", present["next"])))
        self.assertIn(("application", "waiting"), [(row["cause"], row["state"]) for row in later["changes"]])
        confined = f'{start}export KEZEK_KEY="$KEZEK_TOWN/confined.key"\n'
        self.assertIn("status 403", self.shell(f"{confined}feed-build/feed 1\n! feed-build/feed 2"))

    def test_the_commands_of_the_http_guide_work(self):
        town = self.enterContext(Sandbox())
        (self.home / "http").symlink_to(ROOT / "client/examples/http")
        (self.home / "guide.py").write_text("".join(blocks("http-api", "python")))
        commands = block("http-api", "backend.py apply") + "python3 guide.py\n"
        commands += "".join(blocks("../reference/http-clients", "sh"))
        output = self.shell(commands.replace("/tmp/kezek-town.XXXXXXXX/env", town.environment_file))
        for expected in "'referred', 'general', 1, '20", " referred 20", '"position":', '"territories":[':
            self.assertIn(expected, output)

    def test_the_commands_leave_a_configured_town_alone_if_the_sandbox_is_not_selected(self) -> None:
        town = self.enterContext(Sandbox())
        (self.home / "http").symlink_to(ROOT / "client/examples/http")
        commands = block("libkezek", "portal apply") + block("http-api", "backend.py apply")
        state = *(("kezek", "queue", "1", year, "ordinary") for year in ("2021", "2022")), ("kezek", "places", "1")
        before = [output_of(*words, env=town.environment) for words in state]
        self.shell(f". {town.environment_file}; set +e; kezek-town() {{ :; }}\n{commands}true")
        self.assertEqual([output_of(*words, env=town.environment) for words in state], before)


class FromGit(Guide):
    def test_the_example_builds_without_warnings_and_follows_a_child_to_its_place(self):
        output = self.shell(f'cp -r "$CHECKOUT/client/examples" kezek-examples && cd kezek-examples\n'
                            f'{block("libkezek", "KEZEK_REPOSITORY")}', CHECKOUT=str(ROOT), CMAKE_BUILD_TYPE="Release",
                            CMAKE_BUILD_PARALLEL_LEVEL="2")
        if " -Werror " in (BUILD / "compile_commands.json").read_text():
            self.assertNotIn("warning:", output)
        self.assertTrue((self.home / "kezek-examples/build/_deps/kezek-src/client/include/kezek/kezek.h").exists())
        self.follow_a_child(self.enterContext(Sandbox("--wishes")))


if __name__ == "__main__":
    if "FromGit" in sys.argv and (not (ROOT / ".git").exists() or run("git", "-C", ROOT, "rev-parse").returncode != 0):
        print("skipped: the sources are not a Git repository")
        sys.exit(SKIPPED)
    unittest.main(verbosity=2)
