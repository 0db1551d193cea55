# SPDX-License-Identifier: Apache-2.0
"""Runs ops/torture with two fake kinds, without a build or namespaces.

    fake_torture.py DIRECTORY [OPTION…]

Each batch is named `rounds` or `sliceN`, and appends its name to DIRECTORY/begun. If DIRECTORY has a file with that
name, the batch first runs it as a shell script. The tested program is the file DIRECTORY/program.
"""
import importlib.machinery
import importlib.util
import pathlib
import sys
import types

OPS = pathlib.Path(__file__).resolve().parents[3] / "ops"
BATCH = """
cd "$1"; name=${3:+slice$3}; name=${name:-rounds}
echo $name >> begun
[ ! -f $name ] || . ./$name
echo '{"kind": "fake", "seed": 7, "count": 5, "cases": 5}'
"""


def main() -> int:
    directory = pathlib.Path(sys.argv.pop(1))
    sys.path.insert(0, str(OPS))
    network = sys.modules["network"] = types.ModuleType("network")
    vars(network).update(way=lambda: None)
    loader = importlib.machinery.SourceFileLoader("torture", str(OPS / "torture"))
    specification = importlib.util.spec_from_loader("torture", loader)
    assert specification is not None
    torture = sys.modules["torture"] = importlib.util.module_from_spec(specification)
    loader.exec_module(torture)
    command = ["sh", "-c", BATCH, "sh", str(directory)]
    vars(torture).update(
        REPORT=directory / "torture", TESTED=[directory / "program"], POLL_S=0.005, build=lambda: None,
        describe_commit=lambda: (directory / "commit").read_text(),
        kinds=lambda: [torture.Kind("sliced", command, "count", 0, 0, 1, slices=3),
                       torture.Kind("rounds", command, "count", 10, 5, 1, alone=True)])
    return int(torture.main())


if __name__ == "__main__":
    sys.exit(main())
