// SPDX-License-Identifier: Apache-2.0
/** Finds the stored kindergarten that each listing describes. Each is matched at most once, and a doubtful match is a question. */
import { versionsOf } from "../content";
import { keyOf, partsOfName } from "../names";
import type { StoredKindergarten } from "../stored";
import type { Listing } from "./listings";
import type { Account } from "./rows";

/** A match is a stored kindergarten, "new", or "unanswered". */
export type Match = StoredKindergarten | "new" | "unanswered";

const keysOf = (text: unknown): string[] => versionsOf(text).map(keyOf);
const share = (a: string[], b: string[]): boolean => a.some((key) => b.includes(key));
const differ = (a: string[], b: string[]): boolean => a.length > 0 && b.length > 0 && !share(a, b);

/** Returns the keys by which two differently written names may mean the same kindergarten. */
function hintsOf(name: string): string[] {
  const { number, title } = partsOfName(name);
  const bare = keyOf((title || name).replace(/№ ?\d+|ясли|детский|(^|[ -])сад(?= |$)|бөбекжай\S*|балабақша\S*/gi, "").trim());
  return [number && `№${keyOf(number)}`, bare && `«${bare}`].filter(Boolean);
}

function indexOf(stored: StoredKindergarten[], keys: (one: StoredKindergarten) => string[]): Map<string, StoredKindergarten[]> {
  const index = new Map<string, StoredKindergarten[]>();
  for (const one of stored) {
    for (const key of new Set(keys(one))) {
      if (!index.has(key)) index.set(key, []);
      index.get(key)!.push(one);
    }
  }
  return index;
}

/** Returns the keys of all the short names under which LISTING may have been written. */
export const aliasesOf = ({ id, short, distinct, written }: Listing, { decisions }: Account): string[] =>
  [decisions.written[id], distinct, short, written].filter(Boolean).map(keyOf);

export function matchListings(listings: Listing[], stored: StoredKindergarten[], account: Account): Map<Listing, Match> {
  const matches = new Map<Listing, Match>();
  const free = new Set(stored);
  const byName = indexOf(stored, ({ name, content }) => [keyOf(name), ...keysOf(content.legal_name)]);
  const byHint = indexOf(stored, ({ kindergarten, name, content }) => [`#${kindergarten}`, ...hintsOf(name), ...keysOf(content.address).map((key) => `@${key}`)]);
  const find = (index: typeof byName, keys: string[]): StoredKindergarten[] => [...new Set(keys.flatMap((key) => index.get(key) ?? []))].filter((one) => free.has(one));
  const namesOf = new Map(listings.map((listing) => [listing, [...aliasesOf(listing, account), ...listing.legalNames.map(keyOf)]]));

  function isElsewhere(listing: Listing, { content }: StoredKindergarten): boolean {
    const legalNames = [...listing.legalNames, ...(listing.written && listing.written !== listing.short ? [listing.written] : [])];
    const isOther = differ(keysOf(listing.district), keysOf(content.district)) || differ(legalNames.map(keyOf), keysOf(content.legal_name));
    return isOther && differ(listing.addresses.map(keyOf), keysOf(content.address));
  }
  /** Among kindergartens with a fitting name, these decide, the surest first. */
  const criteria: ((listing: Listing, one: StoredKindergarten) => boolean)[] = [
    (listing, one) => listing.number === one.kindergarten,
    (listing, one) => share(listing.addresses.map(keyOf), keysOf(one.content.address)),
    (listing, one) => one.name === listing.distinct || (one.name === account.decisions.written[listing.id] && one.entry === 0),
    (listing, one) => !listing.hasNamesake && !isElsewhere(listing, one),
  ];
  for (const fits of criteria) {
    for (const listing of listings.filter((one) => !matches.has(one))) {
      const candidates = find(byName, namesOf.get(listing)!).filter((one) => fits(listing, one));
      if (candidates.length !== 1) continue;
      matches.set(listing, candidates[0]);
      free.delete(candidates[0]);
    }
  }

  function askAbout(listing: Listing): Match {
    const { number } = partsOfName(listing.short);
    const hinted = find(byHint, hintsOf(listing.short)).filter(({ name }) => !number || [number, ""].includes(partsOfName(name).number));
    const others = find(byHint, listing.addresses.map((address) => `@${keyOf(address)}`));
    for (const one of new Set([...find(byHint, [`#${listing.number}`]), ...find(byName, namesOf.get(listing)!), ...hinted, ...others])) {
      const subject = [listing.written || listing.short, ...listing.addresses.slice(0, 1)].join(", ");
      const other = `${[one.name, ...versionsOf(one.content.address).slice(0, 1)].join(", ")} (${one.kindergarten})`;
      const answer = account.ask({ kind: "same", subject, other, options: ["same", "other"] }, listing.rows[0]);
      if (answer === undefined) return "unanswered";
      if (answer === "same" && free.delete(one)) return one;
    }
    return "new";
  }
  for (const listing of listings) if (!matches.has(listing)) matches.set(listing, askAbout(listing));
  return matches;
}
