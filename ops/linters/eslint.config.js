// SPDX-License-Identifier: Apache-2.0
/* The configuration of ESLint, which ops/lint runs: the recommended rules for JavaScript and for TypeScript. */
import js from "@eslint/js";
import globals from "globals";
import typescript from "typescript-eslint";

export default [
  // ops/lint chooses the files. The second pattern admits scripts without an extension.
  { files: ["**/*.jsx", "**/!(*.*)"], languageOptions: { parserOptions: { ecmaFeatures: { jsx: true } } } },
  js.configs.recommended,
  ...typescript.configs.recommended,
  {
    // A browser test runs in Node and also contains functions that run in the page.
    languageOptions: { globals: { ...globals.node, ...globals.browser } },
    // The TypeScript compiler also accepts an unused parameter whose name begins with an underscore.
    rules: { "@typescript-eslint/no-unused-vars": ["error", { argsIgnorePattern: "^_" }] },
  },
];
