// SPDX-License-Identifier: Apache-2.0
/** What several views derive from a favour. */
import { t } from "../words/say";
import { authorName } from "./format";
import { words } from "./language";
import type { Entry, Favour } from "./outputs";

export const decidingEntry = ({ entries, deciding }: Favour): Entry =>
  entries.find(({ index }) => index === deciding.index) ?? entries[0];

/** Returns true if ENTRY came through a portal with a code that staff had just issued, which makes it theirs. */
export const isByCode = ({ entries }: Favour, entry: Entry): boolean =>
  entry.author.role === "portal" &&
  entries.some((one) => one.type === "secret" && one.application === entry.application && one.index < entry.index);

/** Returns the authors' names. A new key is told apart from the regular holder of its actor's number. */
export function authorsOf(favour: Favour): string[] {
  const authors = favour.entries.filter((entry) => !isByCode(favour, entry)).map(({ author }) => author);
  const names = [...new Set([favour.author, ...authors].map(authorName))];
  const hasNewKey = names.length === 1 && favour.admissions.length > 0;
  return hasNewKey ? [t(words.audit_findings.new_key, { author: names[0] })] : names;
}
