// SPDX-License-Identifier: Apache-2.0
/** The stored kindergartens as a table, which the import reads back without changes. It is also the template for a new list. */
import { speech } from "words";
import { fact } from "words/kindergartens";

import { byName } from "../../words/names";
import { isObject, KINDERGARTEN_TEXTS, LANGUAGES, stringOf } from "../content";
import { factText } from "../groups";
import type { StoredKindergarten } from "../stored";
import { wholesOf } from "../whole";

type Column = [string, (one: StoredKindergarten) => string | number];

/** A kindergarten with sections has one row. A text has a column for each language in which some kindergarten has a version of
 * its own. */
export function tableOf(all: StoredKindergarten[]): (string | number)[][] {
  const stored = wholesOf(all).map(({ parent, open }) => ({ ...parent, open }));
  const texts = KINDERGARTEN_TEXTS.flatMap((key) => {
    const versions = LANGUAGES.map((one): Column => [`${fact[key]} (${speech[one]})`, ({ content: { [key]: text } }) => (isObject(text) ? stringOf(text[one]) : "")]);
    const plain: Column = [fact[key], ({ content }) => (isObject(content[key]) ? "" : stringOf(content[key]))];
    return [plain, ...versions.filter(([, cellOf]) => stored.some(cellOf))];
  });
  const columns: Column[] = [
    [fact.name, ({ name }) => name],
    ...texts,
    [fact.languages, ({ content }) => factText(content, "languages")],
    [fact.groups, ({ content }) => factText(content, "groups")],
    [fact.state, ({ open }) => (open ? fact.open : fact.closed)],
    [fact.number, ({ kindergarten }) => kindergarten],
  ];
  const sorted = stored.sort((a, b) => byName(a.name, b.name));
  return [columns.map(([heading]) => heading), ...sorted.map((one) => columns.map(([, cellOf]) => cellOf(one)))];
}
