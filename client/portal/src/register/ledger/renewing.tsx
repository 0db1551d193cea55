// SPDX-License-Identifier: Apache-2.0
/** Replaces the lost codes of the children that the administrator ticks. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { losses } from "words/importing";
import { register } from "words/register";

import { t } from "../../words/say";
import { Confirming } from "../confirming";
import { Fold } from "../step";
import { isCodeInUse, type Present } from "./known";
import { nameOf, Paged, Tick } from "./listing";

interface RenewProps {
  /** The children whose codes this browser lacks. */
  children: Present[];
  isNotifierDown?: boolean;
  onYes: (picked: Present[]) => void;
}

export function Renew({ children, isNotifierDown, onYes }: RenewProps): JSX.Element {
  const [picked, setPicked] = useState(new Set<Present>());
  const unused = isNotifierDown ? [] : children.filter(({ known }) => !isCodeInUse(known));
  const inUse = isNotifierDown ? losses.unknown : t(register.codes_in_use, { n: children.length - unused.length });
  const contacts = [...picked].filter(({ known }) => known.stored?.has_contact).length;
  const pick = (child: Present) => (isOn: boolean) => setPicked(new Set(isOn ? [...picked, child] : [...picked].filter((one) => one !== child)));
  return (
    <section>
      <h3>{t(register.no_codes, { n: children.length })}</h3>
      <p>{register.no_codes_how}</p>
      <Fold title={register.lost_codes}>
        {unused.length < children.length && <p class="note">{inUse}</p>}
        {unused.length > 1 && (
          <Tick id="renew-all" isOn={picked.size === unused.length} onChange={(isOn) => setPicked(new Set(isOn ? unused : []))}>
            <b>{t(register.renew_all, { n: unused.length })}</b>
          </Tick>
        )}
        <Paged items={unused}>
          {(child) => (
            <Tick key={child.known.application} id={`renew-${child.known.application}`} isOn={picked.has(child)} onChange={pick(child)}>
              {nameOf({ row: child, iin: child.iin, application: child.known.application })}
            </Tick>
          )}
        </Paged>
        {picked.size > 0 && (
          <Confirming label={t(register.new_codes, { n: picked.size })} question={t(register.renew_sure, { n: picked.size })} act={register.renew_yes} onYes={() => onYes([...picked])}>
            {register.renew_ends} {contacts > 0 && t(losses.contacts, { n: contacts })}
          </Confirming>
        )}
      </Fold>
    </section>
  );
}
