// SPDX-License-Identifier: Apache-2.0
/** The inclusion proof of a decision's entry. It is called verified only after this device has checked it. */
import type { VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { button, check } from "words";
import { decided } from "words/families";

import { type Problem, type Question, useAsk } from "../data/ask";
import { save } from "../data/files";
import type { Schemas } from "../data/schemas";
import { Button } from "../parts/button";
import { VerifyElsewhere } from "../proof/elsewhere";
import { isCommandFor } from "../proof/entry";
import { Loss, verify } from "../proof/verify";
import { types } from "../record/fields";
import { t } from "../words/say";
import type { DecisionType } from "./entryTypes";

interface Subject {
  application: number;
  index: number;
  type: DecisionType;
}

type Verdict = "right" | "wrong" | "lost" | "unchecked";

const VERDICTS = { right: decided.proof_right, wrong: decided.proof_wrong, lost: check.lost, unchecked: decided.proof_unchecked };

async function checkProof({ proof: text, time }: Schemas["Proof"], { application, index, type }: Subject): Promise<Verdict> {
  try {
    const { proof, right } = await verify([text], time.slice(0, 10));
    return right && proof.kind === "entry" && proof.index === index && isCommandFor(proof, types[type].number, application) ? "right" : "wrong";
  } catch (error) {
    if (error instanceof Loss) return "lost";
    return error instanceof SyntaxError ? "wrong" : "unchecked";
  }
}

/** A place that was retracted or closed has no entry of this application, so the gateway has no proof for the family. */
const describe = ({ status }: Problem): string => (status === 404 ? decided.no_proof : decided.proof_failed);

export function DecisionProof({ credentials, ...subject }: Subject & { credentials: Question }): VNode {
  const { application, index } = subject;
  const { value, problem, again } = useAsk<Schemas["Proof"]>(`applications/${application}/proof?entry=${index}`, credentials);
  const [checked, setChecked] = useState<{ text: string; verdict: Verdict }>();
  useEffect(() => {
    if (value) checkProof(value, subject).then((verdict) => setChecked({ text: value.proof, verdict }));
  }, [value]);
  const mayRetry = checked ? checked.verdict === "unchecked" : problem && problem.status !== 404;
  return (
    <section class="prose" id="proof">
      <h2>{t(decided.proof, { index: String(index) })}</h2>
      <p role="status" class={checked && checked.verdict !== "right" ? "error" : undefined}>
        {checked ? VERDICTS[checked.verdict] : problem ? describe(problem) : check.checking}
      </p>
      {mayRetry && <Button onClick={again}>{button.again}</Button>}
      {checked && (
        <>
          <p class="quiet">{decided.proof_how}</p>
          <Button icon="save" onClick={() => save(new Blob([checked.text], { type: "text/plain" }), `kezek-${index}.tlog-proof`)}>
            {check.save}
          </Button>
          <pre class="paper verbatim">{checked.text}</pre>
          <VerifyElsewhere />
        </>
      )}
    </section>
  );
}
