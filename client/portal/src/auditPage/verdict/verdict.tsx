// SPDX-License-Identifier: Apache-2.0
/** The verdict: whether the files are genuine, what was not checked, and separately how much needs an explanation. */
import { t } from "../../words/say";
import { type Area, WHOLE_LEDGER } from "../areas";
import type { Result } from "../commands";
import { type ChosenFiles, isOrderDoubtful, KINDS, type Selection } from "../files/selection";
import { escapeControls, formatDate, localTime } from "../format";
import { words } from "../language";
import { newsText } from "../news";
import type { Findings, Review } from "../outputs";
import { Output } from "../parts/task";

const DAY_MS = 86_400_000;
const SKIES = { verified: "good", consistent: "turn", failed: "bad" } as const;

export interface VerdictProps {
  result: Result;
  files: ChosenFiles;
}

export function headline({ ledger, proof }: Result) {
  const text = words.audit_verdict;
  if (ledger) {
    const { review } = ledger;
    const date = formatDate(localTime(review, 0, review.signed_time));
    return { sky: SKIES[review.level], title: t(text[review.level], { date }) };
  }
  return proof?.isValid ? { sky: SKIES.verified, title: text.proof_valid } : { sky: SKIES.failed, title: text.proof_invalid };
}

export function placesText({ territories }: Area, { places }: Findings): string {
  const text = words.audit_verdict;
  const given = territories.reduce((sum, territory) => sum + territory.given, 0);
  return places > 0 ? t(text.places, { n: places, given }) : text.no_places;
}

export const countsText = (review: Review, findings: Findings): string =>
  newsText(review, findings) || t(words.audit_verdict.other_entries, { n: findings.entries.length });

/** Says how long ago the last entry was signed, because a copy that was cut short is genuine too. */
function ageText(review: Review): string {
  const text = words.audit_verdict;
  const n = Math.floor((Date.now() - review.signed_time) / DAY_MS);
  return n < 0 ? text.signed_ahead : t(text.signed_until, { ago: n === 0 ? text.within_day : t(text.days_ago, { n }) });
}

/** Returns what the verdict does not cover, beyond what the C code's own status says. */
export function limitsOf({ result: { ledger, proof }, files }: VerdictProps): string[] {
  const text = words.audit_verdict;
  if (!ledger) return files.ledger ? [text.ledger_skipped] : proof?.isValid ? [text.proof_alone] : [];
  return ledger.review.level === "verified" ? [ageText(ledger.review)] : [];
}

function adviceOn({ result: { ledger, proof }, files }: VerdictProps): string[] {
  const text = words.audit_verdict;
  if (!ledger) return [];
  switch (ledger.review.level) {
    case "verified":
      return ledger.review.has_witnesses ? [text.witnesses, text.keep_copy] : [text.keep_copy];
    case "consistent":
      return [text.add_cluster];
    case "failed":
      return [...(proof ? [text.newer_proof] : []), ...(files.earlier ? [text.check_order] : []), text.keep_files];
  }
}

export function Verdict({ result, files, refused }: VerdictProps & Selection) {
  const { ledger, proof } = result;
  const findings = ledger?.findings;
  const chosen = KINDS.map((kind) => files[kind]?.name);
  // A new download often has the name of the file that it replaced.
  const skipped = refused.filter(({ name, reason }) => !(reason.startsWith("replaced") && chosen.includes(name)));
  const names = skipped.map(({ name }) => escapeControls(name)).join(", ");
  return (
    <div class="beside">
      <div class="status">
        <p class="quiet">
          {escapeControls((ledger ? files.ledger : files.proof)!.name)}
          {ledger && files.earlier && ` · ${words.audit_files.earlier}: ${escapeControls(files.earlier.name)}`}
        </p>
        {isOrderDoubtful(files) && <p class="card questions">{words.audit_files.saved_later}</p>}
        {names && <p class="card">{t(words.audit_verdict.not_checked, { names })}</p>}
        <Output text={ledger?.status ?? proof!.text} />
        <p>
          <b>{limitsOf({ result, files }).join(" ")}</b> {adviceOn({ result, files }).join(" ")}
        </p>
        {findings && proof && (
          <div class="card">
            <h2>{words.audit_verdict.proof_matches}</h2>
            <Output text={proof.text} />
          </div>
        )}
      </div>
      {findings && (
        <div class={findings.places > 0 ? "card questions" : "card"}>
          {ledger.area.id !== WHOLE_LEDGER && <p>{ledger.area.name}</p>}
          <h2>{placesText(ledger.area, findings)}</h2>
          <p>{countsText(ledger.review, findings)}</p>
        </div>
      )}
    </div>
  );
}
