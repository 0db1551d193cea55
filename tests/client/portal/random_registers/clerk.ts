// SPDX-License-Identifier: Apache-2.0
/** Answers the page's questions about a generated register truthfully, as the clerk who keeps it would. */
import type { Answers, Meaning, Position, Question, Role } from "../../../../client/portal/src/register/model";
import type { Cell } from "./files";
import type { Entry, Register, Table } from "./generate";

const plain = (text: string): string => text.toLowerCase().replace(/ё/g, "е").replace(/[^\p{L}\d]+/gu, " ").trim();

/** Returns the table of the question's first row. Tables that stand side by side are told apart by the question's columns. */
function tableOf({ tables }: Register, { rows: [{ sheet, row }], columns = [] }: Question): Table | undefined {
  const near = tables.filter((table) => table.sheet === sheet && row >= table.top && row < table.bottom);
  return near.find(({ left, fields }) => columns.some(({ index }) => index >= left && index < left + fields.length)) ?? near[0];
}

/** A merged cell counts in each of its rows. */
function cellAt({ pages }: Register, { sheet, row }: Position, column: number): Cell | undefined {
  const cells = Array.from(pages.find(({ name }) => name === sheet)!.rows.slice(0, row + 1), (one) => one?.[column]);
  return cells.find((cell, top) => cell && top + (cell.down ?? 0) >= row);
}

/** Finds the register's wordings in TEXT, the longest first. If they mean several things, the result may be no valid answer. */
function meaningOfText({ meanings }: Register, text: string): string {
  const found = new Set<Meaning>();
  let rest = ` ${plain(text)} `;
  for (const [wording, meaning] of [...meanings].sort(([a], [b]) => b.length - a.length)) {
    if (rest.includes(` ${plain(wording)} `) && meaning !== "general") found.add(meaning);
    rest = rest.replace(` ${plain(wording)} `, " | ");
  }
  return found.has("left") ? "left" : [...found].sort().join(" ") || "general";
}

/** The clerk looks at the named rows in the file if the page found no title for them, or asks whether a title reaches them.
 * The page also shows the preceding title, which counts if it is that of the rows' table. */
function meaningOfSection(register: Register, { text, context = "", follows, rows, options }: Question): string {
  const { entries } = register;
  const isNamed = (entry: Entry): boolean => rows.some(({ sheet, row }) => sheet === entry.sheet && row === entry.row);
  const shareOf = ({ table }: Entry): number => {
    const all = entries.filter((entry) => entry.table === table);
    return all.filter(isNamed).length / Math.max(all.length, rows.length);
  };
  const named = entries.filter(isNamed).sort((a, b) => shareOf(b) - shareOf(a));
  const titles = named[0]?.titles.filter((title) => named.every((entry) => entry.table !== named[0].table || entry.titles.includes(title))) ?? [];
  if (text === "") return meaningOfText(register, titles.join(" · "));
  if (follows) return named.some((entry) => entry.titles.some((title) => title && text.includes(title))) ? meaningOfText(register, text) : "general";
  const withContext = meaningOfText(register, titles.includes(context) ? `${context} · ${text}` : text);
  return options.includes(withContext) ? withContext : meaningOfText(register, text);
}

/** A clerk who is asked about a column that has a role corrects that role. Returns those answers. */
export function correctRoles(register: Register, question: Question, all: Question[]): Answers {
  const table = tableOf(register, question);
  if (question.about !== "column" || !table) return {};
  const { index } = question.columns![0];
  const roles: string[] = table.fields[index - table.left]?.roles ?? [];
  const asked = all.filter((one) => one.about === "role" && roles.includes(one.text) && tableOf(register, one) === table);
  return Object.fromEntries(asked.map(({ key }) => [key, String(index)]));
}

export function answerTruthfully(register: Register, question: Question): string {
  const { about, text, rows, columns: [column] = [] } = question;
  const table = tableOf(register, question);
  // One question can cover the same value in several tables, of which it names only the first one's column.
  const cells = column && (about === "value" || about === "remark") ? rows.map((at) => cellAt(register, at, column.index)) : [];
  const cell = cells.find((one) => one?.text === text) ?? cells[0];
  const entry = register.entries.find((one) => rows.some((at) => at.sheet === one.sheet && at.row === one.row));
  switch (about) {
    case "role": {
      const index = table?.fields.findIndex(({ roles }) => roles?.includes(text as Role)) ?? -1;
      return String(table && index >= 0 ? table.left + index : -1);
    }
    case "column":
      return table?.fields[column.index - table.left]?.use ?? "ignore";
    case "value":
    case "remark":
      return cell?.meaning ?? "general";
    case "hidden":
    case "struck":
    case "bold":
    case "italic":
      return register.meanings.get(about) ?? "general";
    case "section":
      return meaningOfSection(register, question);
    // The generator writes nothing below a child that describes it, so such a text is the next section's title.
    case "postscript":
      return "general";
    case "order":
      return register.plan.dates === "american" ? "month" : "day";
    case "within":
      return "time";
    case "born":
      return "column";
    case "twice":
      return entry?.person.category ?? "general";
    case "state":
      return entry?.person.state ?? "waits";
    default:
      return meaningOfText(register, text);
  }
}
