// SPDX-License-Identifier: Apache-2.0
/* Runs each *.test.ts in src and in tests/client/portal: node test.js. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";

import esbuild from "esbuild";

import { spoken } from "./spoken.js";

const here = import.meta.dirname;
const root = join(here, "../..");
const tests = ["client/portal/src", "tests/client/portal"]
  .flatMap((top) => readdirSync(join(root, top), { recursive: true }).map((name) => join(top, name)))
  .filter((name) => name.endsWith(".test.ts"));
const folder = mkdtempSync(join(here, "dist-test-")); // Here, so that packages are found.

try {
  await esbuild.build({
    absWorkingDir: here,
    bundle: true,
    entryPoints: tests.map((name) => join(root, name)),
    format: "esm",
    jsx: "automatic",
    jsxImportSource: "preact",
    logLevel: "warning",
    outbase: root,
    outdir: folder,
    outExtension: { ".js": ".mjs" },
    packages: "external",
    platform: "node",
    plugins: [spoken("kk")],
    target: "node26",
  });
  const files = tests.map((name) => join(folder, name.replace(/\.ts$/, ".mjs")));
  process.exitCode = spawnSync(process.execPath, ["--test", ...files], { cwd: here, stdio: "inherit" }).status;
} finally {
  rmSync(folder, { recursive: true });
}
