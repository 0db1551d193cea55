// SPDX-License-Identifier: Apache-2.0
/** The statement that the auditor prints and signs. */
import { Button } from "../../parts/button";
import { type Fact, Facts } from "../../parts/facts";
import { t } from "../../words/say";
import { KINDS } from "../files/selection";
import { escapeControls, formatDate, isoTime } from "../format";
import { words } from "../language";
import { version } from "../parts/frame";
import { Output } from "../parts/task";
import { headline, limitsOf, placesText, type VerdictProps } from "./verdict";

export function Statement({ result, files }: VerdictProps) {
  const text = words.audit_statement;
  const { ledger, proof } = result;
  const findings = ledger?.findings;
  const now = new Date();
  const facts: Fact[] = [
    ...KINDS.map((kind): Fact => [words.audit_files[kind], escapeControls(files[kind]?.name ?? "")]),
    [words.audit_findings.days, findings?.days],
    [words.audit_page.version, version],
    [text.date, formatDate(isoTime(now.getTime(), -now.getTimezoneOffset()))],
  ];
  return (
    <div class="stack">
      <Button filled icon="print" onClick={() => print()}>
        {words.button.print}
      </Button>
      <article class="statement stack" tabIndex={0}>
        <h2>{text.title}</h2>
        <h3>{headline(result).title}</h3>
        <Output text={ledger?.statement ?? proof!.text} />
        <p>{limitsOf({ result, files }).join(" ")}</p>
        {ledger && proof && (
          <>
            <h3>{findings ? words.audit_verdict.proof_matches : words.audit_files.proof}</h3>
            <Output text={proof.text} />
          </>
        )}
        {findings && (
          <>
            <h3>{placesText(findings)}</h3>
            <p>
              {t(words.audit_verdict.other_entries, { n: findings.entries.length })} {findings.places > 0 && text.questions} {words.audit_findings.limits}
            </p>
          </>
        )}
        <Facts facts={facts} />
        <p class="signature">
          <small>{text.auditor}</small>
          <small>{text.signature}</small>
        </p>
      </article>
    </div>
  );
}
