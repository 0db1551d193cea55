// SPDX-License-Identifier: Apache-2.0
/** The areas to which the page can be limited: the whole ledger, each region and each territory. */
import { escapeControls, numberedName } from "./format";
import { type Language, language, words } from "./language";
import type { Review, Territory } from "./outputs";

export const WHOLE_LEDGER = "all";

export interface Area {
  /** It is the same in all languages, and can be part of a file's name. */
  id: string;
  name: string;
  territories: Territory[];
}

function regionName({ region = {} }: Territory, preferred: Language): string | undefined {
  return region[preferred] ?? region.kk ?? region.ru ?? region.en;
}

/** Names are compared in Kazakh, as in the portal's overview. */
function regionsOf({ territories }: Review): Area[] {
  const regions = new Map<string, Area>();
  for (const territory of territories) {
    const key = regionName(territory, "kk");
    if (!key) continue;
    const name = `${words.audit_page.region}: ${escapeControls(regionName(territory, language)!)}`;
    if (!regions.has(key)) regions.set(key, { id: `region-${territory.territory}`, name, territories: [] });
    regions.get(key)!.territories.push(territory);
  }
  return [...regions.values()];
}

export function areasOf(review: Review): Area[] {
  const { compare } = new Intl.Collator(language);
  const sorted = (areas: Area[]) => areas.sort((a, b) => compare(a.name, b.name));
  const whole = { id: WHOLE_LEDGER, name: words.audit_page.all, territories: review.territories };
  const singles = review.territories.map((one) => ({
    id: String(one.territory),
    name: numberedName(one.name, one.territory),
    territories: [one],
  }));
  return [whole, ...sorted(regionsOf(review)), ...sorted(singles)];
}
