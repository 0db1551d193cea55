// SPDX-License-Identifier: Apache-2.0
/** Prints letters from a saved list of codes. The ledger says whose each code is now, and the browser stores none of them. */
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { register } from "words/register";

import { Problem } from "../data/ask";
import { readCode } from "../data/code";
import { hashCode } from "../data/secret";
import { Refused } from "../staff/refused";
import type { Scope } from "../staff/territoryGate";
import { Working } from "../staff/working";
import { t } from "../words/say";
import { Letters } from "./done";
import { EncodingInUse } from "./encodingChoice";
import type { Opened } from "./fileChooser";
import type { Sheet } from "./grid";
import { addStored, findWithContact } from "./ledger/stored";
import type { Addressee } from "./letters";
import { listActive, useJob } from "./queue";
import { Screen } from "./step";

type Saved = Omit<Addressee, "known">;

/** Returns the rows of a list that done.tsx has saved, in any language. A register has none. */
export const savedCodesIn = (sheets: Sheet[]): Saved[] =>
  sheets.flatMap(({ rows }) => rows).flatMap(([number = "", name = "", , , code = ""]) => (/^\d{4}(-\d{4}){9}$/.test(code) && readCode(code) ? { number, name, code: readCode(code)! } : []));

interface ReprintProps extends Scope, Pick<Opened, "decoding"> {
  saved: Saved[];
  onBack: () => void;
  onEncoding: () => void;
}

export function Reprint({ saved, decoding, onBack, onEncoding, ...scope }: ReprintProps): JSX.Element {
  const { job, work } = useJob(scope);
  const [children, setChildren] = useState<Addressee[]>();
  const [isNotifierDown, setNotifierDown] = useState(false);

  async function match(begin: (sentence: string) => void): Promise<void> {
    begin(register.comparing);
    const owners = new Map((await listActive(job)).map((known) => [known.secret, known]));
    const hashes = await Promise.all(saved.map(({ code }) => hashCode(code)));
    const found = saved.map((one, i) => ({ ...one, known: owners.get(hashes[i].slice(0, 32))! })).filter(({ known }) => known);
    try {
      await addStored(found.map(({ known }) => known), job);
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      setNotifierDown(true); // The families need their codes all the same.
    }
    setChildren(found);
  }
  useEffect(() => void work.run(match), []);
  return (
    <Screen step="letters" depth={1} onBack={onBack}>
      <EncodingInUse decoding={decoding} onChange={onEncoding} />
      <Working {...work} />
      <Refused problem={work.problem} />
      {children && children.length < saved.length && <p class="notice">{t(register.void_codes, { n: saved.length - children.length, town: scope.territory.name })}</p>}
      {isNotifierDown && <p class="notice">{register.contacts_unknown}</p>}
      {!!children?.length && <Letters children={children} reachable={findWithContact(children)} job={job} />}
    </Screen>
  );
}
