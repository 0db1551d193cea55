// SPDX-License-Identifier: Apache-2.0
/** The verdict: whether the files are genuine, what was not checked, and separately how much needs an explanation. */
import { t } from "../../words/say";
import type { Result } from "../commands";
import type { ChosenFiles, Selection } from "../files/selection";
import { escapeControls, formatTime, localTime } from "../format";
import { words } from "../language";
import type { Findings } from "../outputs";
import { Output } from "../parts/task";

const SKIES = { verified: "good", consistent: "turn", failed: "bad" } as const;

export interface VerdictProps {
  result: Result;
  files: ChosenFiles;
}

export function headline({ ledger, proof }: Result) {
  const text = words.audit_verdict;
  if (ledger) return { sky: SKIES[ledger.review.level], title: text[ledger.review.level] };
  return proof?.isValid ? { sky: SKIES.verified, title: text.proof_valid } : { sky: SKIES.failed, title: text.proof_invalid };
}

export const placesText = ({ places }: Findings): string => (places > 0 ? t(words.audit_verdict.places, { n: places }) : words.audit_verdict.no_places);

/** Returns what the verdict does not cover, beyond what the C code's own status says. */
export function limitsOf({ result: { ledger, proof }, files }: VerdictProps): string[] {
  const text = words.audit_verdict;
  if (!ledger) return files.ledger ? [text.ledger_skipped] : proof?.isValid ? [text.proof_alone] : [];
  const { review } = ledger;
  if (review.level !== "verified") return [];
  return [t(text.signed_until, { time: formatTime(localTime(review, 0, review.signed_time)) })];
}

function adviceOn({ ledger, proof }: Result): string[] {
  const text = words.audit_verdict;
  if (!ledger) return [];
  switch (ledger.review.level) {
    case "verified":
      return ledger.review.has_witnesses ? [text.witnesses] : [];
    case "consistent":
      return [text.add_cluster];
    case "failed":
      return proof ? [text.newer_proof, text.keep_files] : [text.keep_files];
  }
}

export function Verdict({ result, files, refused }: VerdictProps & Selection) {
  const { ledger, proof } = result;
  const findings = ledger?.findings;
  return (
    <>
      <p class="quiet">{escapeControls((ledger ? files.ledger : files.proof)!.name)}</p>
      {refused.length > 0 && <p class="card">{t(words.audit_verdict.not_checked, { names: refused.map(({ name }) => escapeControls(name)).join(", ") })}</p>}
      <Output text={ledger?.status ?? proof!.text} />
      <p class="quiet">{[...limitsOf({ result, files }), ...adviceOn(result)].join(" ")}</p>
      {findings && proof && (
        <div class="card">
          <h2>{words.audit_verdict.proof_matches}</h2>
          <Output text={proof.text} />
        </div>
      )}
      {findings && (
        <div class={findings.places > 0 ? "card questions" : "card"}>
          <h2>{placesText(findings)}</h2>
          <p>{t(words.audit_verdict.other_entries, { n: findings.entries.length })}</p>
        </div>
      )}
    </>
  );
}
