// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";

/** Returns the modules whose code FILE imports, at once or later. An import of types alone loads nothing. */
function importsOf(file: string): string[] {
  const found = readFileSync(file, "utf8").matchAll(/(?:^(?:import|export) (?!type )[^;=]*?from |(?<!typeof )import\()"(\.[^"]+)"/gm);
  return [...found].flatMap(([, path]) => [".ts", ".tsx"].map((ending) => join(dirname(file), path + ending)).filter(existsSync));
}

test("no module imports itself through others", () => {
  const cycles: string[] = [];
  const visited = new Set<string>();
  function visit(file: string, path: string[]): void {
    if (path.includes(file)) cycles.push([...path.slice(path.indexOf(file)), file].join(" > "));
    if (visited.has(file)) return;
    visited.add(file);
    for (const imported of importsOf(file)) visit(imported, [...path, file]);
  }
  for (const name of readdirSync("src/pages", { recursive: true, encoding: "utf8" })) {
    if (name.endsWith(".tsx")) visit(join("src/pages", name), []);
  }
  assert.ok(visited.has("src/position/forms.ts"), "the imports were not followed");
  assert.deepEqual(cycles, []);
});
