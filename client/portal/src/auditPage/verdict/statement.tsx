// SPDX-License-Identifier: Apache-2.0
/** The statement that the auditor prints and signs. */
import { Button } from "../../parts/button";
import { type Fact, Facts } from "../../parts/facts";
import { begin, t } from "../../words/say";
import { authorsOf } from "../favour";
import { isOrderDoubtful, KINDS } from "../files/selection";
import { abridge, entryName, escapeControls, formatDate, isoTime, localTime, numbersOf, territoryName } from "../format";
import { words } from "../language";
import type { Entry, Favour, Review } from "../outputs";
import { version } from "../parts/frame";
import { Output } from "../parts/task";
import { countsText, headline, limitsOf, matchText, placesText, type VerdictProps } from "./verdict";

const FAVOURS_MAX = 3;

export function Statement({ result, files }: VerdictProps) {
  const text = words.audit_statement;
  const { ledger, proof } = result;
  const findings = ledger?.findings;
  const { title, subtitle } = headline(result);
  const now = new Date();
  const facts: Fact[] = [
    ...KINDS.map((kind): Fact => [words.audit_files[kind], escapeControls(files[kind]?.name ?? "")]),
    [text.cluster_hash, result.clusterHash],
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
        <h2>{ledger ? text.title : text.proof_title}</h2>
        <h3>
          {title}
          {subtitle && <small>{subtitle}</small>}
        </h3>
        <Output text={ledger?.statement ?? proof!.text} />
        <p>{limitsOf({ result, files }).join(" ")}</p>
        {isOrderDoubtful(files) && <p>{words.audit_files.saved_later}</p>}
        {ledger && proof && (
          <>
            <h3>{findings ? matchText(ledger.review) : words.audit_files.proof}</h3>
            <Output text={proof.text} />
          </>
        )}
        {findings && (
          <>
            <h3>
              <bdi>{ledger.area.name}</bdi>. {placesText(ledger.area, findings)}
            </h3>
            {findings.favours.length > 0 && <FirstFavours review={ledger.review} favours={findings.favours} />}
            <p>
              {countsText(ledger.review, findings)} {findings.places > 0 && text.questions}{" "}
              {words.audit_findings.limits}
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

const namesOf = (entries: Entry[]): string => abridge(entries.map(({ index }) => entryName(index)));

function FirstFavours({ review, favours }: { review: Review; favours: Favour[] }) {
  const text = words.favour;
  const line = ({ name, territory, entries, gained, passed, signs, admissions }: Favour, i: number) => (
    <li>
      <b>{name}.</b> {begin(abridge(authorsOf(favours[i])))}, <bdi>{territoryName(review, territory)}</bdi>,{" "}
      {formatDate(localTime(review, territory, entries[0].time))},{" "}
      {namesOf(entries)}. {text.gained}: {numbersOf(gained)}. {passed.length > 0 && `${text.passed}: ${numbersOf(passed)}.`}{" "}
      {signs.map((sign) => words.sign[sign]).join(" ")}
      {admissions.length > 0 && ` ${words.audit_findings.admissions}: ${namesOf(admissions)}.`}
    </li>
  );
  return (
    <div>
      <p>
        {t(text.count, { n: favours.length })} {favours.length > FAVOURS_MAX && words.audit_statement.first}
      </p>
      <ol>{favours.slice(0, FAVOURS_MAX).map(line)}</ol>
    </div>
  );
}
