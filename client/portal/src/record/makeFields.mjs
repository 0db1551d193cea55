// SPDX-License-Identifier: Apache-2.0
// Writes fields.ts from the tables of docs/reference/ledger-format.md, which match the schema: node makeFields.mjs
import { readFileSync, writeFileSync } from "node:fs";

const written = (
  "policy actor application reclassify correct withdraw reinstate claim decline ready vacancy retract enrol " + "secret rest wish twin extend revoke redate " +
  "attend leave postpone identify calendar local_calendar kindergarten details renew"
).split(" ");

/** The module's text, made from the text of docs/reference/ledger-format.md. */
export function makeFields(page) {
  let text =
    "// SPDX-License-Identifier: Apache-2.0\n" +
    "// Types and fields that families and staff write: made by makeFields.mjs from docs/reference/ledger-format.md.\n" +
    "// A form is the name of one, or the spellings of a word in the order of their numbers.\n" +
    "// `since` is the record version of the type, and `added` has those of its later fields.\n" +
    "export const types = {\n";

  for (const [, number, name, since = 1, table] of page.matchAll(/\n(\d+) `(\w+)`(?:, since version (\d+))?\n\n```\nOFFSET SIZE FIELD\n(.*?)```/gs)) {
    if (!written.includes(name)) continue;
    const added = [...table.matchAll(/(\w+) +\w+, since version (\d+)$/gm)].map(([, field, version]) => `${field}: ${version}`);
    text += `  ${name}: { number: ${number}, since: ${since}, added: {${added.join(", ")}}, fields: {\n`;
    for (const [, field, form, words] of table.matchAll(/^ +[\d…]+ +[\d…]+ (\w+) +((?:long )?\w+)(?:: (.*)|, since .*)?$/gm)) {
      const spellings = words?.split(", ").map((word) => word.split(" ")[1]);
      text += `    ${field}: ${JSON.stringify(form === "word" ? spellings : form).replace(/,/g, ", ")},\n`;
    }
    text += "  } },\n";
  }
  return text + "} as const;\n";
}

if (process.argv[1]?.endsWith("makeFields.mjs")) {
  const page = readFileSync(new URL("../../../../docs/reference/ledger-format.md", import.meta.url), "utf8");
  writeFileSync(new URL("fields.ts", import.meta.url), makeFields(page));
}
