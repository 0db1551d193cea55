// SPDX-License-Identifier: Apache-2.0
/* Builds the audit page: one HTML file that contains its script, its style, its worker and the WebAssembly module.
 *
 *   node buildAuditPage.js MODULE OUT [ENTRY]
 *
 * Tests and the benchmark replace the user interface with the script ENTRY. The result depends only on the sources, the
 * commit and the toolchain, so nothing here may use the time, the locale or an absolute path. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

import esbuild from "esbuild";

import { checkPatterns, OLDEST_BROWSERS } from "./browsers.js";

/** The Debian packages of which the module contains code. */
const DEBIAN_PACKAGES = ["libjansson-dev", "libxxhash-dev", "wasi-libc"];

const here = import.meta.dirname;
/** @type {Set<string>} */
const npmPackages = new Set();

/**
 * @param {string} entry
 * @param {Record<string, string>} constants
 */
async function bundle(entry, constants = {}) {
  const { outputFiles, metafile } = await esbuild.build({
    absWorkingDir: here,
    ...OLDEST_BROWSERS,
    alias: { calendar: "./src/auditPage/language.ts" },
    bundle: true,
    charset: "utf8",
    define: Object.fromEntries(Object.entries(constants).map(([name, text]) => [name, JSON.stringify(text)])),
    entryPoints: [entry],
    format: "iife",
    jsx: "automatic",
    jsxImportSource: "preact",
    legalComments: "none",
    logLevel: "warning",
    metafile: true,
    minify: true,
    preserveSymlinks: true,
    write: false,
  });
  for (const path of Object.keys(metafile.inputs)) {
    const name = /^node_modules\/((@[^/]+\/)?[^/]+)/.exec(path)?.[1];
    if (name) npmPackages.add(name);
  }
  const { text } = outputFiles[0];
  checkPatterns(entry, text);
  if (/<!--|<\/script|[\0\r]/i.test(text)) throw new Error(`${entry} contains text that cannot be inlined in HTML`);
  return text;
}

/** Omits the number of commits, which a shallow clone and a source archive do not know. */
const readVersion = () =>
  execFileSync(join(here, "../../ops/version"), { encoding: "utf8" })
    .trim()
    .replace(/\.\d+\.g/, ".g");

function readLicences() {
  const files = [
    ["Kezek", join(here, "../../LICENSE")],
    ...[...npmPackages].sort().map((name) => [name, join(here, "node_modules", name, "LICENSE")]),
    ...DEBIAN_PACKAGES.map((name) => [name, `/usr/share/doc/${name}/copyright`]),
  ];
  return files.map(([name, path]) => `==== ${name} ====\n\n${readFileSync(path, "utf8").replace(/--+/g, "-")}`).join("\n");
}

/** @param {string} text */
const hashOf = (text) => `'sha256-${createHash("sha256").update(text).digest("base64")}'`;

const [module, out, entry] = process.argv.slice(2);
if (!out) throw new Error("usage: node buildAuditPage.js MODULE OUT [ENTRY]");

const worker = await bundle("src/auditPage/engine/worker.ts", { MODULE_BASE64: readFileSync(module, "base64") });
const script = await bundle(entry ? resolve(entry) : "src/auditPage/main.tsx", { VERSION: readVersion(), WORKER_SOURCE: worker });
const style = entry ? "" : await bundle("src/auditPage/page.css");
// A worker from a blob inherits this policy.
const policy = [
  "default-src 'none'",
  `script-src ${hashOf(script)} 'wasm-unsafe-eval'`,
  `style-src ${hashOf(style)}`,
  "worker-src blob:",
  "img-src data:",
  "base-uri 'none'",
  "form-action 'none'",
];

writeFileSync(
  out,
  `<!doctype html>
<html lang="kk">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy.join("; ")}">
<meta name="viewport" content="width=device-width">
<title>Kezek</title>
<link rel="icon" href="data:,">
<style>${style}</style>
<div id="page"></div>
<noscript>
<p>Бұл бет жұмыс істеуі үшін браузерде JavaScript-ті қосыңыз.</p>
<p lang="ru">Чтобы эта страница работала, включите JavaScript в браузере.</p>
<p lang="en">To use this page, enable JavaScript in your browser.</p>
</noscript>
<script>${script}</script>
<!-- The licences of the software in this file.

${readLicences()}-->
`,
);
