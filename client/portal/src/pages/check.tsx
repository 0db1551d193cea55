// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { check, network, when } from "words";
import { observers } from "words/families";

import type { Application } from "../data/answers";
import { ask, Problem } from "../data/ask";
import { childOf } from "../data/children";
import { useFragment } from "../data/fragment";
import { readNumber } from "../data/number";
import { whenOf } from "../data/schedule";
import type { Schemas } from "../data/schemas";
import { useTyped } from "../data/typed";
import { Button } from "../parts/button";
import { Failed } from "../parts/failed";
import { Field } from "../parts/field";
import { Frame } from "../parts/frame";
import { Icon } from "../parts/icons";
import { type Finding, mended, type Proof } from "../proof/check";
import { VerifyElsewhere } from "../proof/elsewhere";
import { askTime, writtenAt } from "../proof/time";
import { findTrust, Loss, type Report, verify } from "../proof/verify";
import type { Sighting } from "../proof/witnessLink";
import { AboutWitnesses, ForkWarning, isLedgerDisputed, SightingsRow, useWitnesses } from "../witnesses/checkParts";
import type { Outcome } from "../witnesses/outcome";
import { RestartNotice } from "../witnesses/restart";
import { dayMonth, fullDate, hour, nearTime, nowOf } from "../words/dates";
import { begin, count, rich, t } from "../words/say";

export const title = check.title;

const SEALS = { good: "check", turn: "help", bad: "cross" } as const;

type ProofAnswer = Schemas["Proof"];

/** A checked proof, its text for whoever wants to keep it, and the checkpoint's time if the gateway told it. */
interface Checked {
  report: Report;
  text: string;
  time?: string;
  /** The application as it is, for a file, or when its number has changed since the nodes signed. */
  since?: Application;
  /** The proof is a saved one, which may be of any age. */
  isFile?: boolean;
  territory?: number;
  /** The witnesses that saw the checkpoint, once that is known. */
  sightings?: Sighting[];
}

/** The number may be newer than what the servers signed last. */
function whyTooEarly({ more: { date, hour } }: Problem): string {
  return date ? t(check.newer, { when: `${dayMonth(date)}, ${hour}` }) : check.too_early;
}

async function checkApplication(application: string): Promise<Checked> {
  const code = childOf(Number(application))?.code;
  const { position, proof, entry, time } = await ask<ProofAnswer>(`applications/${application}/proof`, { code }).catch(async (error) => {
    await findTrust(); // A restore may have lost this very application.
    throw error.status === 503 ? new Problem("busy", whyTooEarly(error), 503) : error;
  });
  const texts = entry && position > 0 ? [proof, entry] : [proof];
  const report = await verify(texts, time.slice(0, 10), Number(application));
  const now = await ask<Application>(`applications/${application}`).catch(() => undefined);
  const hasMoved = position > 0 && now && now.position > 0 && now.position !== position;
  return { report, text: proof, time, since: hasMoved ? now : undefined, territory: now?.territory };
}

async function checkFile(file: File): Promise<Checked> {
  const text = await file.text();
  const report = await verify([text], new Date().toISOString().slice(0, 10));
  const { proof, right } = report;
  if (!right || proof.kind !== "position") return { report, text, isFile: true };
  const reading = ask<Application>(`applications/${proof.application}`).catch(() => undefined);
  const [time, since] = await Promise.all([askTime(proof.checkpoint.size), reading]);
  return { report, text, time, since, isFile: true };
}

/** Completes a check with what was found out about witnesses after it. */
function withOutcome(checked: Checked, { sightings, addedLink }: Outcome): Checked {
  const { report } = checked;
  const text = addedLink ? mended(checked.text) + addedLink : checked.text;
  if (sightings) return { ...checked, text, sightings };
  return { ...checked, text, report: { ...report, right: false, findings: [...report.findings, { what: "link", right: false }] } };
}

/** What is wrong with the number or the file. Returns: nothing if it is not their fault. */
function mistakeIn(error: unknown): string | undefined {
  if (error instanceof SyntaxError) return check.no_proof;
  if (!(error instanceof Problem)) return undefined;
  if (error.status === 404) return check.unknown;
  return error.type === "wrong_state" ? check.not_waiting : undefined;
}

export function Page() {
  const [number, setNumber] = useTyped("number", "");
  const [verified, setVerified] = useState<Checked>();
  const { status, outcome } = useWitnesses(verified?.report);
  const checked = verified && outcome ? withOutcome(verified, outcome) : verified;
  const [isChecking, setChecking] = useState(false);
  const [mistake, setMistake] = useState<string>();
  const [failed, setFailed] = useState<{ problem: Problem; again: () => void }>();
  const [lost, setLost] = useState<{ loss: Loss; again: () => void }>();

  async function run(work: () => Promise<Checked>) {
    setChecking(true);
    setMistake(undefined);
    setFailed(undefined);
    setLost(undefined);
    try {
      setVerified(await work());
      setNumber("");
      scrollTo(0, 0);
    } catch (error) {
      setVerified(undefined);
      if (error instanceof Loss) {
        setLost({ loss: error, again: () => run(work) });
        return scrollTo(0, 0);
      }
      const found = mistakeIn(error);
      setMistake(found);
      if (found) return;
      if (error instanceof Problem) return setFailed({ problem: error, again: () => run(work) });
      // Chromium repeats the failed import of a library only after a reload.
      setFailed({ problem: new Problem("offline", check.not_checked), again: () => location.reload() });
    } finally {
      setChecking(false);
    }
  }

  useFragment(() => {
    const asked = /^#(\d+)$/.exec(location.hash) ?? /\/check\/(\d+)/.exec(location.pathname);
    if (asked) run(() => checkApplication(asked[1]));
  });

  function submit(event: Event) {
    event.preventDefault();
    const digits = readNumber(number);
    if (digits) run(() => checkApplication(String(digits)));
    else setMistake(check.unknown);
  }

  const isDisputed = isLedgerDisputed(status?.witnesses);
  const sky = lost ? "bad" : checked && skyOf(checked.report, isDisputed);
  const verdict = lost ? check.lost : checked && verdictOf(checked.report, isDisputed);
  const warning = <ForkWarning witnesses={status?.witnesses} />;
  const band = checked && !lost ? <Result {...checked} isDisputed={isDisputed} warning={warning} /> : [lost ? <Lost {...lost.loss} /> : <Invitation />, warning];
  return (
    <Frame sky={sky} band={band}>
      {lost && <GoOn {...lost} />}
      {checked && <SaveProof {...checked} />}
      {checked && <VerifyElsewhere />}
      {failed && <Failed {...failed} />}
      {status?.restart && (
        <RestartNotice restart={status.restart} territory={checked && territoryOf(checked)} advice={lost ? undefined : check.lost_what_now} />
      )}
      <section>
        <p role="status">{isChecking ? check.checking : verdict && <span class="unseen">{verdict}</span>}</p>
        <form class="asking" onSubmit={submit}>
          <Field id="number" label={checked ? check.other : check.number} value={number} onInput={setNumber} error={mistake} digits />
          <Button filled={!verdict}>{check.check}</Button>
        </form>
        <label class="way file">
          <Icon name="copy" />
          <span>{check.file}</span>
          <input type="file" class="unseen" onChange={({ currentTarget: { files } }) => files?.[0] && run(() => checkFile(files[0]))} />
        </label>
      </section>
      {status && status.witnesses.length > 0 && <AboutWitnesses />}
    </Frame>
  );
}

const Invitation = () => (
  <>
    <h1>{check.title}</h1>
    <p>{check.intro}</p>
  </>
);

const Lost = ({ seen }: Pick<Loss, "seen">) => (
  <>
    <span class="seal wrong">
      <Icon name="undo" size={48} />
    </span>
    <h1 class="verdict">{check.lost}</h1>
    <p>{seen ? t(check.lost_seen, { date: dayMonth(seen.date) }) : check.lost_proof}</p>
    <p class="advice">{check.lost_what_now}</p>
  </>
);

/** The device reports a loss at every check, until its owner accepts the restored ledger. */
function GoOn({ loss: { seen }, again }: { loss: Loss; again: () => void }) {
  if (!seen) return null;
  const goOn = () => {
    seen.accept();
    again();
  };
  return (
    <Button filled onClick={goOn}>
      {check.lost_go_on}
    </Button>
  );
}

function whatIs(proof: Proof, isFile?: boolean) {
  const bold = (value: number) => <b class="whole">{value}</b>;
  const page = (application: number) => <a href={`/${language}/n/${application}`}>{bold(application)}</a>;
  if (proof.kind === "position") {
    const values = { application: page(proof.application), position: bold(proof.position) };
    return rich(isFile ? check.position_saved : check.position, values);
  }
  if (proof.called) return rich(isFile ? check.call_saved : check.call, { application: page(proof.called) });
  return rich(check.entry, { index: bold(proof.index) });
}

const territoryOf = ({ report: { proof }, territory }: Checked) => (proof.kind === "position" ? proof.queue.territory : territory);

/** A proof is green only if `kezek-audit check` would exit with 0. */
function skyOf({ right, hasFormerKeys }: Report, isDisputed: boolean): keyof typeof SEALS {
  if (!right || isDisputed) return "bad";
  return hasFormerKeys ? "turn" : "good";
}

function verdictOf({ right, hasFormerKeys }: Report, isDisputed: boolean): string {
  if (!right) return check.wrong;
  if (isDisputed) return observers.disputed;
  return hasFormerKeys ? check.unconfirmed : check.right;
}

function Result({ isDisputed, warning, ...checked }: Checked & { isDisputed: boolean; warning: ComponentChildren }) {
  const { report, sightings, isFile } = checked;
  const { proof, findings, right } = report;
  const sky = skyOf(report, isDisputed);
  return (
    <>
      <span class={sky === "bad" ? "seal wrong" : "seal"}>
        <Icon name={SEALS[sky]} size={48} />
      </span>
      <h1 class={right && sky !== "good" ? "verdict" : "huge verdict"}>{verdictOf(report, isDisputed)}</h1>
      <p>
        {whatIs(proof, isFile)} {!right ? check.what_now : !report.hasFormerKeys && check.by_device}
      </p>
      {right && <Dates {...checked} />}
      {right && report.hasFormerKeys && <p class="card">{check.former_keys}</p>}
      {warning}
      <ul class="card rows open findings">
        {findings.map((finding) => (
          <li key={finding.what}>
            <Row {...finding} />
          </li>
        ))}
        {sightings && <SightingsRow sightings={sightings} territory={territoryOf(checked)} />}
      </ul>
    </>
  );
}

const dateAndHour = (time: string): string => `${fullDate(time)}, ${hour(time)}`;

/** When the proof was made, whether the proof itself shows that, and what is so now. */
function Dates({ report: { proof }, time, since, isFile }: Checked) {
  if (proof.kind === "entry") return <p>{t(check.written, { when: dateAndHour(writtenAt(proof)) })}</p>;
  return (
    <>
      {since && !isFile && <Since time={time!} now={since} />}
      {since && isFile && (
        <p class="bold">{since.position > 0 ? t(check.today, { n: since.position }) : check.not_waiting}</p>
      )}
      <p class="quiet">{time ? t(check.dated, { when: dateAndHour(time) }) : check.undated}</p>
    </>
  );
}

/** Which number was proven, which one it is now, and when that one will be. */
function Since({ time, now }: { time: string; now: Application }) {
  const times = [whenOf(now, "morning"), whenOf(now, "evening")].sort();
  return (
    <p>
      {rich(check.then, {
        when: begin(nearTime(time, nowOf(now))),
        n: <b class="whole">{count(now.position)}</b>,
        next: times.includes("late") ? when.delayed : nearTime(times[0], nowOf(now)),
      })}
    </p>
  );
}

function Row(finding: Finding) {
  const { right } = finding;
  const icon = right ? "check" : right === false ? "cross" : "clock";
  return (
    <>
      <span class={right ? "forward" : right === false ? "error" : "quiet"}>
        <Icon name={icon} />
      </span>
      <div>
        <h2>{headingOf(finding)}</h2>
        <p class="quiet">{detailOf(finding)}</p>
      </div>
    </>
  );
}

function headingOf({ what, right }: Finding): string {
  if (right === undefined) return check.grown_unknown;
  if (what === "link") return observers.broken;
  return what === "restored" ? check.restored : check[`${what}_${right ? "right" : "wrong"}`];
}

function detailOf(finding: Finding): string {
  switch (finding.what) {
    case "position":
      return t(check.position_detail, { n: finding.count });
    case "entry":
    case "call":
      return t(check.entry_detail, { n: finding.size });
    case "signed":
      return t(check.signed_detail, { n: finding.signed, of: finding.of });
    case "grown":
      if (finding.right === undefined) return network.offline;
      return finding.since ? t(check.grown_detail, { date: dayMonth(finding.since) }) : check.grown_file;
    case "restored":
      return check.restored_detail;
    case "link":
      return observers.broken_detail;
  }
}

/** A file that kezek-audit and this page check without the gateway. */
function SaveProof({ report, text }: Checked) {
  const [address, setAddress] = useState("");
  useEffect(() => {
    const made = URL.createObjectURL(new Blob([text], { type: "text/plain" }));
    setAddress(made);
    return () => URL.revokeObjectURL(made);
  }, [text]);
  const { proof, right } = report;
  const name = proof.kind === "position" ? `kezek-${proof.application}.txt` : `kezek-${proof.index}.tlog-proof`;
  return (
    <Button icon="save" href={address} download={name}>
      {right ? check.save : check.evidence}
    </Button>
  );
}
