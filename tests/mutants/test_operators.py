# SPDX-License-Identifier: Apache-2.0
"""Each switch of a compiled sample acts like the edit that its mutant's name describes."""
import os
import pathlib
import subprocess
import tempfile
import unittest

import operators
import plant

SAMPLE = r"""
#include <stdio.h>
#define KZ_ASSERT(condition) (void)(condition)
static int syncs;
static int sync_file(void) { return syncs++ < 0; }
static int decide(int a, int b)
{
    KZ_ASSERT(a < 9 && b < 9); /* a < b */
    if (a == 2) return sync_file();
    return a + 1 > b && (b != 0 || a);
}
int main(void)
{
    for (int i = 0; i < 9; i++) printf("%d", decide(i / 3, i % 3));
    printf(" %d", syncs);
}
"""
OUTPUTS = {
    "none": "000110000 3",
    "skip a == 2": "000110111 0",
    "negate a == 2": "000000111 6",
    "unsync sync_file()": "000110000 0",
    "shift a + 1 > b": "010111000 3",
    "negate a + 1 > b": "011001000 3",
    "drop a + 1 > b": "011111000 3",
    "drop (b != 0 || a)": "100110000 3",
    "negate b != 0": "100110000 3",
    "drop b != 0": "000110000 3",
    "drop a": "000010000 3",
}


class Switches(unittest.TestCase):
    def test_each_mutant_changes_what_its_name_says(self):
        mutants = [mutant for mutant in operators.find("sample.c", SAMPLE) if mutant.function != "sync_file"]
        names = [mutant.name.removeprefix("sample.c decide: ") for mutant in mutants]
        with tempfile.TemporaryDirectory() as folder:
            program, notes = pathlib.Path(folder, "sample"), pathlib.Path(folder, "notes")
            text = operators.instrument(SAMPLE, {mutant: number for number, mutant in enumerate(mutants)})
            subprocess.run(["cc", "-I", plant.ROOT, "-x", "c", "-o", program, "-"], input=text, text=True, check=True)

            def output(**variables):
                return subprocess.check_output([program], env=os.environ | variables, text=True)

            notes.write_bytes(bytes(len(mutants)))
            outputs = {name: output(KZ_MUTANT=str(number)) for number, name in enumerate(names)}
            self.assertEqual(outputs | {"none": output(KZ_MUTANT_NOTES=str(notes))}, OUTPUTS)
            self.assertEqual(list(notes.read_bytes()), [1] * len(mutants))


if __name__ == "__main__":
    unittest.main()
