// SPDX-License-Identifier: Apache-2.0
/* The oldest browsers that the pages support. One piece of syntax that a browser lacks stops the whole script. */

/** With these options, esbuild rewrites newer syntax where it can, and fails where it cannot.
 * @type {import("esbuild").CommonOptions} */
export const OLDEST_BROWSERS = {
  target: ["chrome80", "safari15"],
  supported: {
    // Chromium 80 to 90 fail only on a spread argument in an optional chain, which pages.test.js rules out.
    "optional-chain": true,
    // Both know \p{L}. They lack only the properties of later versions of Unicode.
    "regexp-unicode-property-escapes": true,
  },
  // Otherwise esbuild turns the literal into a call of RegExp, which fails when the script runs.
  logOverride: { "unsupported-regexp": "error" },
};

/** Throws if a script has a lookbehind or a modifier group. esbuild sees neither in a pattern that is built from text.
 * @param {string} name
 * @param {string} script
 * @returns {void} */
export function checkPatterns(name, script) {
  const found = /\(\?(<[=!]|[ims]*-?[ims]+:).{0,40}/.exec(script);
  if (found) throw new Error(`${name}: Safari 15 cannot parse the pattern ${found[0]}. Use a capturing group or a flag.`);
}
