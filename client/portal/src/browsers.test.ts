// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { transformSync } from "esbuild";

import { checkPatterns, OLDEST_BROWSERS } from "../browsers.js";

function build(source: string): string {
  const { code } = transformSync(source, { ...OLDEST_BROWSERS, format: "esm", logLevel: "silent" });
  checkPatterns("page.js", code);
  return code;
}

test("the build rejects syntax that Safari 15 lacks", () => {
  const patterns = ["/(?<=a)b/", "/(?<!a)b/", "new RegExp(`(?<!${a})b`)", "/[a&&b]/v", "/(?i:a)b/"];
  for (const pattern of patterns) assert.throws(() => build(`${pattern}.test(text)`), /safari ?15/i, pattern);
});

test("the build rewrites a static block, and keeps named groups", () => {
  assert.doesNotMatch(build("class A { static { run(); } }"), /static/);
  assert.match(build("/(?<year>\\d+)(?:a)/.test(text)"), /\(\?<year>/);
});
