#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of how ops/try and ops/test hand over to a container. The engines and package managers are fakes."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
SCRIPTS = "try test container debian-release network-settings progress version archived-commit".split()
SCRIPTS += ["packages.txt", "toolchain"]
TOOLS = "bash basename cat cksum cmp cp cut date dirname env git grep mkdir mktemp printenv rm sed".split()
TOOLS += "sleep sort tail tr".split()
FEDORA = "ID=fedora\nVERSION_ID=42\n"

# Each fake records its call as one line, with a tab after each word.
RECORD = '#!/bin/sh\n{ printf "%s\\t" "${0##*/}" "$@"; echo; } >>"$STATE/calls"\n'
ENGINE = """
case $1 in
info) echo "${ENGINE_INFO:-false}" ;;
image) grep -qxs -- "$3" "$STATE/images" ;;
ps) echo "$RUNNING" ;;
build)
    echo "$DOCKER_BUILDKIT" >"$STATE/buildkit"
    [ -z "$BUILD_ERROR" ] || { echo "$BUILD_ERROR"; exit 1; }
    for word; do
        [ "$previous" != --tag ] || echo "$word" >>"$STATE/images"
        [ "$previous" != --secret ] || cat "${word#*,src=}" >>"$STATE/secrets"
        previous=$word
    done ;;
run) env >"$STATE/environment"; exit "${RUN_STATUS:-0}" ;;
esac
"""
STOPPED_ENGINE = "echo 'Cannot connect to the engine' >&2; exit 1"
INSTALLER = 'case $* in *install*) cp "$STATE/podman" "$STATE/bin" ;; esac'


class Host(unittest.TestCase):
    def setUp(self):
        self.state = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.checkout = self.state / "my kezek"
        (self.checkout / "ops").mkdir(parents=True)
        for name in ["Containerfile", "CMakeLists.txt"] + [f"ops/{script}" for script in SCRIPTS]:
            shutil.copy(ROOT / name, self.checkout / name)
        (self.state / "bin").mkdir()
        for tool in TOOLS:
            (self.state / "bin" / tool).symlink_to(shutil.which(tool))
        self.write_program(self.checkout / "ops/setup", "exit 42")
        self.write_program(self.state / "podman", ENGINE)
        self.fake("uname", "echo Linux")
        self.fake("id", '[ "$1" = -u ] && echo 1234 || echo 56')
        (self.state / "os-release").write_text(FEDORA)

    def write_program(self, path, body):
        path.write_text(f"{RECORD}{body}\n")
        path.chmod(0o755)

    def fake(self, name, body):
        self.write_program(self.state / "bin" / name, body)

    def start(self, script, *arguments, status=0, **variables):
        (self.state / "calls").write_text("")
        environment = {"PATH": str(self.state / "bin"), "STATE": str(self.state), "HOME": str(self.state),
                       "KZ_OS_RELEASE": str(self.state / "os-release")} | variables
        done = subprocess.run([self.checkout / "ops" / script, *arguments], env=environment, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def calls(self, *prefix):
        calls = [line.split("\t")[:-1] for line in (self.state / "calls").read_text().splitlines()]
        return [call for call in calls if call[:len(prefix)] == list(prefix)]

    def values(self, option, *prefix):
        (call,) = self.calls(*(prefix or ("podman", "run")))
        return [value for word, value in zip(call, call[1:]) if word == option]


class Choice(Host):
    def fake_toolchain(self):
        for name, version in {"cc": "16", "cmake": "cmake version 4.10.1", "node": "v26.0.0"}.items():
            self.fake(name, f"echo {version}")

    def test_debian_with_an_old_or_missing_tool_names_it_and_uses_a_container(self):
        self.fake("podman", ENGINE)
        (self.state / "os-release").write_text("ID=debian\nVERSION_CODENAME=trixie\n")
        for name, body, reason in (("cc", "echo 9", "GCC 16 (found: 9)"),
                                   ("cc", "echo clang version 19.1", "Clang 22 (found: 19.1)"),
                                   ("node", "exit 127", "Node.js 26 (found: none)"),
                                   ("cmake", "echo cmake version 4.3.9", "CMake 4.4 (found: 4.3.9)")):
            self.fake_toolchain()
            self.fake(name, body)
            for script in "try", "test":
                self.assertIn(f"needs {reason}.", self.start(script))
                self.assertTrue(self.calls("podman", "run"))

    def test_debian_12_and_13_build_natively(self):
        self.fake("podman", ENGINE)
        self.fake_toolchain()
        for codename in "bookworm", "trixie":
            (self.state / "os-release").write_text(f"ID=debian\nVERSION_CODENAME={codename}\n")
            self.start("try", status=42)
            self.start("try", KZ_CONTAINER="1")
            self.start("test", KZ_CONTAINER="1")

    def test_other_systems_use_a_container(self):
        self.fake("podman", ENGINE)
        for release in "ubuntu noble", "linuxmint bookworm", "debian bullseye":
            (self.state / "os-release").write_text("ID={}\nVERSION_CODENAME={}\n".format(*release.split()))
            self.start("try", "--once")
            self.assertEqual(self.calls("podman", "run")[0][-2:], ["ops/try", "--once"])

    def test_a_system_without_os_release_uses_a_container_without_its_own_limits(self):
        (self.state / "os-release").unlink()
        self.fake("uname", "echo Darwin")
        self.fake("podman", ENGINE)
        self.start("test")
        self.assertEqual(self.values("--ulimit"), [])

    def test_wrong_arguments_are_refused_before_an_engine_is_needed(self):
        self.assertIn('"--twice"', self.start("try", "--twice", status=2))
        self.assertIn('"nowhere"', self.start("test", "nowhere", status=2))
        self.assertIn("without dashes", self.start("test", "--unit", status=2))
        self.assertIn("usage:", self.start("container", status=2))

    def test_a_stopped_docker_is_reported_and_not_replaced(self):
        self.fake("docker", STOPPED_ENGINE)
        self.fake("sudo", 'exec "$@"')
        self.fake("apt-get", INSTALLER)
        self.assertIn("Cannot connect to the engine", self.start("try", status=1))
        self.assertFalse(self.calls("sudo"))

    def test_podman_is_installed_without_removing_a_package(self):
        self.fake("sudo", 'exec "$@"')
        for manager, guard in ("apt-get", "--no-remove"), ("dnf", "--setopt=obsoletes=false"):
            self.fake(manager, INSTALLER)
            self.assertIn("as root: podman", self.start("try"))
            self.assertTrue(any({manager, guard, "install", "podman"} <= set(call) for call in self.calls("sudo")))
            self.assertTrue(self.calls("podman", "run"))
            for name in manager, "podman":
                (self.state / "bin" / name).unlink()

    def test_one_sentence_says_what_to_install(self):
        self.assertRegex(self.start("try", status=1), r"\Acontainer: Install and start Podman .* or Docker, .*\n\Z")
        self.fake("dnf", INSTALLER)
        self.assertRegex(self.start("try", status=1), r"\Acontainer: Install the package podman as root, .*\n\Z")

    def test_a_failed_installation_is_reported(self):
        self.fake("sudo", 'exec "$@"')
        self.fake("dnf", "echo No match; exit 1")
        self.assertRegex(self.start("try", status=1), "No match\n.*could not be installed")

    def test_a_stopped_podman_is_reported_unless_docker_runs(self):
        self.fake("podman", STOPPED_ENGINE)
        self.assertIn("Cannot connect to the engine", self.start("try", status=1))
        self.fake("docker", ENGINE)
        self.start("try")
        self.assertTrue(self.calls("docker", "run"))

    def test_the_engine_can_be_chosen(self):
        self.fake("podman", ENGINE)
        self.assertIn("not installed", self.start("try", status=1, KZ_ENGINE="docker"))
        self.assertIn('not "lxc"', self.start("try", status=1, KZ_ENGINE="lxc"))
        self.fake("docker", ENGINE)
        self.start("try", KZ_ENGINE="docker", KZ_BUILD_OPTIONS="--memory 1g", KZ_RUN_OPTIONS="--memory 2g")
        self.assertEqual(self.values("--memory", "docker", "build") + self.values("--memory", "docker", "run"),
                         ["1g", "2g"])


class Container(Host):
    def setUp(self):
        super().setUp()
        self.fake("podman", ENGINE)

    def test_arguments_and_the_exit_code_pass_through_without_a_terminal(self):
        self.start("test", "-R", "a b|c", status=8, RUN_STATUS="8")
        (call,) = self.calls("podman", "run")
        self.assertEqual(call[-3:], ["ops/test", "-R", "a b|c"])
        self.assertFalse({"--tty", "--publish", "--privileged"} & set(call))

    def test_a_stage_of_the_long_suite_gets_its_packages(self):
        self.start("test", "long", "-R", "fuzzing")
        self.assertRegex(self.calls("podman", "run")[0][-5], "^localhost/kezek-long:")

    def test_new_files_belong_to_the_caller(self):
        self.fake("docker", ENGINE)
        for engine, info, user, keeps_id in (("podman", "true", "1234:56", True), ("podman", "false", "1234:56", False),
                                             ("docker", "[name=seccomp]", "1234:56", False),
                                             ("docker", "[name=rootless]", "0:0", False)):
            self.start("try", KZ_ENGINE=engine, ENGINE_INFO=info)
            self.assertEqual(self.values("--user", engine, "run"), [user])
            self.assertEqual("--userns=keep-id" in self.calls(engine, "run")[0], keeps_id)

    def test_the_container_has_its_own_builds_and_npm_packages(self):
        self.start("try")
        volumes = dict(reversed(volume.split(":")) for volume in self.values("--volume"))
        self.assertEqual(volumes.pop("/kezek"), str(self.checkout))
        self.assertCountEqual(volumes, ["/kezek/build", "/kezek/client/portal/node_modules",
                                        "/kezek/ops/linters/node_modules"])
        for inside, outside in volumes.items():
            self.assertTrue(outside.startswith(f"{self.checkout}/build/container") and os.path.isdir(outside))
            self.assertTrue((self.checkout / inside.removeprefix("/kezek/")).is_dir())

    def test_the_repository_of_a_worktree_is_mounted_read_only(self):
        repository = self.state / "repository"
        subprocess.run(["git", "init", "--quiet", "--separate-git-dir", repository, self.checkout], check=True)
        self.start("test")
        self.assertIn(f"{repository}:{repository}:ro", self.values("--volume"))

    def test_the_portal_is_published_on_a_free_port_of_loopback(self):
        self.fake("ss", "printf 'LISTEN 0 5 %s *:*\\n' 127.0.0.1:8080 '[::]:8081' 0.0.0.0:18082")
        self.start("try")
        self.assertEqual(self.values("--publish"), ["127.0.0.1:8082:8082"])
        self.assertIn("KZ_LISTEN=0.0.0.0:8082", self.values("--env"))
        (self.state / "bin/ss").unlink()
        self.fake("netstat", "echo 'tcp4 0 0 127.0.0.1.8080 *.* LISTEN'")
        self.start("try")
        self.assertEqual(self.values("--publish"), ["127.0.0.1:8081:8081"])

    def test_in_the_hosts_network_the_portal_stays_on_loopback(self):
        for options in "--network=host", "--rm --net host":
            self.start("try", KZ_RUN_OPTIONS=options)
            self.assertEqual(self.values("--publish") + self.values("--env"), [])

    def test_a_shell_joins_the_running_demonstration(self):
        self.start("try")
        (label,) = self.values("--label")
        self.start("container", "shell", RUNNING="c0ffee")
        self.assertEqual(self.values("--filter", "podman", "ps"), [f"label={label}"])
        self.assertEqual(self.calls("podman", "exec")[0][-2:], ["c0ffee", "bash"])
        self.start("container", "shell", "ops/lint", "log")
        self.assertEqual(self.calls("podman", "run")[0][-2:], ["ops/lint", "log"])

    def test_the_image_is_built_again_only_when_its_packages_change(self):
        def is_built(**variables):
            self.start("try", **variables)
            return bool(self.calls("podman", "build"))

        self.assertTrue(is_built())
        self.write_program(self.checkout / "ops/setup", "# another comment")
        self.assertFalse(is_built())
        (self.checkout / "ops/packages.txt").write_text("run another\n")
        self.assertTrue(is_built())
        self.assertTrue(is_built(KZ_BASE_IMAGE="localhost/mine"))
        self.assertIn("BASE=localhost/mine", self.values("--build-arg", "podman", "build"))

    def test_a_failed_build_shows_its_reason(self):
        self.assertIn("E: no space left", self.start("test", status=1, BUILD_ERROR="E: no space left"))
        self.assertFalse(self.calls("podman", "run"))

    def test_network_settings_reach_the_container_but_no_command_line(self):
        (self.state / "ca.pem").write_text("authority")
        self.fake("npm", 'case $3 in registry) echo https://npm.invalid/ ;; cafile) echo "$STATE/ca.pem" ;;'
                         ' *) echo null ;; esac')
        proxy = "http://user:secret@proxy.invalid:3128"
        self.start("try", "--once", https_proxy=proxy, npm_config_strict_ssl="false", NODE_TLS_REJECT_UNAUTHORIZED="0")
        self.assertCountEqual(self.values("--env"), ["https_proxy", "npm_config_registry", "npm_config_cafile"])
        self.assertLessEqual({f"https_proxy={proxy}", "npm_config_registry=https://npm.invalid/",
                              "npm_config_cafile=/kezek/build/authorities.pem"},
                             set((self.state / "environment").read_text().splitlines()))
        self.assertEqual((self.checkout / "build/container/authorities.pem").read_text(), "authority")
        self.assertIn("https_proxy", self.values("--build-arg", "podman", "build"))
        self.assertNotIn("secret@", (self.state / "calls").read_text())

    def test_the_programs_image_gets_npms_settings_as_secrets(self):
        (self.state / "ca.pem").write_text("authority\n")
        self.start("container", "image", NPM_CONFIG_REGISTRY="https://user:secret@npm.invalid/",
                   NODE_EXTRA_CA_CERTS=str(self.state / "ca.pem"))
        self.assertEqual((self.state / "secrets").read_text().splitlines(),
                         ["authority", "npm_config_registry=https://user:secret@npm.invalid/",
                          "NODE_EXTRA_CA_CERTS=/run/secrets/authorities.pem"])
        self.assertNotIn("secret@", (self.state / "calls").read_text())
        self.assertEqual((self.state / "buildkit").read_text(), "1\n")  # Docker's older builder rejects --secret.
        for secret in self.values("--secret", "podman", "build"):
            self.assertFalse(os.path.exists(secret.partition(",src=")[2]))


if __name__ == "__main__":
    unittest.main()
