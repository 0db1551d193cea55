// SPDX-License-Identifier: Apache-2.0
/* Runs the functions with which the portal's pages decide what to show. Each line of the input is a JSON array with a
 * function's name and its arguments, and each line of the output is a result. `undefined` becomes null. */
import { createRequire } from "node:module";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

import { spoken } from "../../../../client/portal/spoken.js";

const portal = new URL("../../../../client/portal/", import.meta.url);
const modules = ["data/lists", "data/schedule", "losses/outlook", "number/advice", "number/latest"];

const { outputFiles } = await createRequire(portal)("esbuild").build({
  bundle: true,
  format: "esm",
  logLevel: "warning",
  platform: "node",
  plugins: [spoken("en")],
  stdin: {
    contents: modules.map((name) => `export * from "./src/${name}";`).join("\n"),
    resolveDir: fileURLToPath(portal),
  },
  target: "node26",
  write: false,
});
const functions = await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);

for await (const line of createInterface({ input: process.stdin })) {
  const [name, ...parameters] = JSON.parse(line);
  console.log(JSON.stringify(functions[name](...parameters) ?? null));
}
