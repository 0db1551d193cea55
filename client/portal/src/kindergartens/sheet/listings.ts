// SPDX-License-Identifier: Apache-2.0
/** Gathers the rows of a file into one listing for each kindergarten. A kindergarten may have a row for each of its groups or
 * languages. */
import { oneLine } from "../../words/line";
import { fitted, isLegalName, keyOf, shortNameOf } from "../names";
import type { Account, Row } from "./rows";

export interface Listing {
  /** Identifies the kindergarten across files, by its name and address. */
  id: string;
  rows: Row[];
  /** The number in the ledger that the file gives, or 0. */
  number: number;
  /** The cell with the name, with the kindergarten's own number if that has a column. It is "" if there is only a legal name. */
  written: string;
  legalNames: string[];
  addresses: string[];
  district: string;
  /** The short name, which is `written` if that suits families. */
  short: string;
  /** The short name with an addition that distinguishes it from namesakes. */
  distinct: string;
  /** Whether another listing has the same short name. */
  hasNamesake: boolean;
}

const GROUP_ROLES = /^(groups|birth_years|capacity|year|special|profile|languages)$/;

/** Returns the cells of ROLE in all languages. */
const textsOf = ({ cells }: Row, role: string): string[] => cells.filter((cell) => cell.role.split(":")[0] === role).map(({ text }) => oneLine(text));

function listingOf(row: Row): Listing | undefined {
  const [name = ""] = textsOf(row, "name");
  const own = textsOf(row, "own_number")[0]?.replace(/^№ ?/, "");
  const legalNames = textsOf(row, "legal_name");
  const numbered = (text: string): string => (own && !/№ ?\d/.test(text) ? oneLine(`№ ${own} ${text}`) : text);
  const full = name || (legalNames[0] ?? "");
  if (!numbered(full)) return undefined;

  const short = fitted(numbered(isLegalName(full) ? shortNameOf(full) : full));
  const written = isLegalName(name) ? name : name && short;
  const parts = row.cells.filter(({ role }) => role === "address").map(({ text }) => oneLine(text));
  const addresses = parts.length > 1 ? [parts.join(", ")] : textsOf(row, "address");
  const [district = ""] = textsOf(row, "district");
  const addition = [...(addresses[0] ?? (district || `${row.row}`))].slice(-28).join("").replace(addresses[0]?.length > 28 ? /^\S* / : "", "");
  const id = `${keyOf(numbered(full))}\n${keyOf(addresses[0] ?? district)}`;
  const number = Number(textsOf(row, "number")[0]) || 0;
  return { id, rows: [row], number, written, legalNames, addresses, district, short, distinct: fitted(short, ` (${addition})`), hasNamesake: false };
}

/** Whether ROW adds groups or a language to LISTING, and contradicts it in nothing. */
function addsGroups(listing: Listing, row: Row): boolean {
  const [first] = listing.rows;
  const groupsOf = (one: Row): string => one.cells.filter(({ role }) => GROUP_ROLES.test(role)).map(({ text }) => text).join("\n");
  const agrees = row.cells.every(({ role, text }) => GROUP_ROLES.test(role) || first.cells.some((cell) => cell.role === role && keyOf(cell.text) === keyOf(text)));
  return agrees && row.cells.some(({ role }) => ["groups", "birth_years", "languages"].includes(role)) && listing.rows.every((one) => groupsOf(one) !== groupsOf(row));
}

/** Returns the listings of ROWS. Rows without a name, and repeated ones, are recorded in ACCOUNT. */
export function gatherListings(rows: Row[], account: Account): Listing[] {
  const listings: Listing[] = [];
  const byName = new Map<string, Listing[]>();
  let above: Listing | undefined;

  for (const row of rows) {
    const listing = listingOf(row);
    const [name, place] = listing?.id.split("\n") ?? [];
    const namesakes = (byName.get(name) ?? []).filter(({ number }) => !listing?.number || !number || number === listing.number);
    const isBelow = above?.rows.some((one) => one.sheet === row.sheet && one.row === row.row - 1);
    // Saved as CSV, a name that is merged over the rows of its groups remains only in the first of them.
    const first = listing ? namesakes.find(({ id }) => !place || id === listing.id || id.endsWith("\n")) : isBelow ? above : undefined;
    if (first && addsGroups(first, row)) {
      first.rows.push(row);
    } else if (!listing) {
      account.leave(row, "no_name");
    } else if (first) {
      account.leave(row, "duplicate", first.rows[0]);
    } else if (namesakes.length === 0 || account.confirm(row, "namesake", listing.short)) {
      byName.set(name, [...(byName.get(name) ?? []), listing]);
      listings.push(listing);
      above = listing;
    }
  }
  const counts = new Map<string, number>();
  for (const { short } of listings) counts.set(keyOf(short), (counts.get(keyOf(short)) ?? 0) + 1);
  return listings.map((listing) => ({ ...listing, hasNamesake: counts.get(keyOf(listing.short))! > 1 }));
}
