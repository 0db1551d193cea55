// SPDX-License-Identifier: Apache-2.0
/** The opening of a favour: one sentence, and a time line from the deciding entry to the place. */
import { begin, t } from "../../words/say";
import { decidingEntry } from "../favour";
import { escapeControls, formatTime, kindergartenName, localTime, numbersOf } from "../format";
import { words } from "../language";
import type { Favour, Review } from "../outputs";
import { useLedger } from "../parts/ledger";

interface Step {
  index: number;
  heading: string;
  text: string;
  look?: "jump" | "gained";
}

export function sentenceOf({ entries, gained, passed }: Favour): string {
  const text = words.audit_story;
  const gainers = new Set(gained.map(({ application }) => application));
  const others = passed.filter(({ application }) => !gainers.has(application));
  const key = others.length > 0 ? "ahead" : "alone";
  return t(gainers.size > 1 ? text[`${key}_several`] : text[key], {
    cause: entries.length > 1 ? text.several_entries : text.one_entry,
    gained: numbersOf(gained),
    passed: numbersOf(others),
  });
}

/** Returns the steps in the ledger's order, because an entry can also follow the place that it decided. */
function stepsOf(review: Review, favour: Favour): Step[] {
  const text = words.audit_story;
  const { application, position_before: before, position_after: after } = favour.deciding;
  const entry = decidingEntry(favour);
  const place = favour.gained.find((child) => child.application === application) ?? favour.gained[0];
  const at = ({ index, time }: { index: number; time: number }) => ({
    index,
    heading: formatTime(localTime(review, favour.territory, time)),
  });
  const steps: Step[] = [{ ...at(entry), text: escapeControls(entry.text) }];
  if (before !== after) {
    const heading = t(text.position, { application: String(application) });
    steps.push({ index: entry.index, heading, text: `${before} → ${after}`, look: "jump" });
  }
  const where = place.kindergarten ? kindergartenName(review, place.kindergarten) : words.favour.call;
  steps.push({ ...at(place), text: t(text.place, { gained: numbersOf([place]), where }), look: "gained" });
  if (favour.undone_by) {
    const isPrivilege = favour.entries.length === 1 && entry.type === "reclassify" && after < before;
    steps.push({ ...at(favour.undone_by), text: isPrivilege ? text.privilege_removed : words.favour.undone_by });
  }
  return steps.sort((a, b) => a.index - b.index);
}

export function Timeline({ favour }: { favour: Favour }) {
  const { review } = useLedger();
  return (
    <ol class="timeline">
      {stepsOf(review, favour).map(({ heading, text, look }) => (
        <li>
          <span class="line quiet">{heading}</span>
          <span class={look}>{begin(text)}</span>
        </li>
      ))}
    </ol>
  );
}
