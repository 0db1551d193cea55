// SPDX-License-Identifier: Apache-2.0
/** A twin below the family's list: whether it has the same list, and the way to give it that list. */
import { language } from "calendar";
import { useState } from "preact/hooks";
import { button } from "words";
import { parted, twins } from "words/families";

import type { Application } from "../data/answers";
import type { Kindergartens } from "../data/kindergartens";
import { useSending } from "../data/sending";
import { Losses } from "../losses/list";
import { placedTwinsOf } from "../number/advice";
import { adviseOnTwin } from "../number/parted";
import { Button } from "../parts/button";
import { Refusal } from "../parts/writes";
import { t } from "../words/say";
import { hasOtherList, lacksCode, takesList, type Twin } from "./twins";
import type { Wished } from "./wished";

interface TwinProps {
  own: Application;
  twin: Twin;
  wished: Wished;
  kindergartens: Kindergartens;
  /** The writes that the list's button makes besides its own, by application. */
  writes: Map<number, () => void>;
  again: () => void;
}

export function TwinList({ own, twin, wished, kindergartens, writes, again }: TwinProps) {
  const { number, child, application, isJoined } = twin;
  const { list, isSent } = wished;
  const [written, setWritten] = useState(0);
  const onWritten = ({ index }: { index: number }) => {
    setWritten(index);
    again();
  };
  const sending = useSending(`wish.${number}`, onWritten, again);
  const isOnWay = sending.state !== "idle" || written > (application?.index ?? written);
  const differs = hasOtherList(twin, list);

  // A list ends a break, and a child that only shares this device may be a stranger's. For both, the family must tick the box.
  const isUsual = application?.state === "waiting" && isJoined;
  const [choice, choose] = useState<boolean>();
  const isIncluded = choice ?? isUsual;
  const send = () => sending.send(application!, "wish", { kindergartens: list }, child!.code);
  if (differs && isIncluded) writes.set(number, send);
  else writes.delete(number); // The checkbox redraws only this component, so the map is still the earlier one.

  const name = child?.name || t(twins.name, { n: String(number) });
  const sendLabel = t(isJoined ? twins.both : twins.mine, { name });
  if (placedTwinsOf(own).includes(number)) {
    const { where, how, only } = adviseOnTwin(application, own, kindergartens);
    return (
      <div class="notice twin">
        <p>{where ?? `${parted.behind}.`} {how}</p>
        {only && !wished.isOnWay && list.join() !== String(only) && (
          <Button onClick={() => wished.change([only])}>{parted.only}</Button>
        )}
      </div>
    );
  }
  // Until the twin has been read, it may turn out to have left the queue.
  const state = (application ?? child?.seen)?.state;
  if (!(application ?? twin.problem) || state === "enrolled" || state === "withdrawn") return null;
  return (
    <div class="notice twin">
      <p>{t(isJoined ? twins.joined : twins.sibling, { name })}</p>
      {twin.problem && (
        <>
          <p role="alert">{twin.problem.title}</p>
          <Button onClick={again}>{button.again}</Button>
        </>
      )}
      {lacksCode(twin) && (
        <>
          <p class="bold">{twins.need_code}</p>
          <Button href={`/${language}/receipt/${number}#for=${own.application}`}>{twins.enter}</Button>
        </>
      )}
      {differs && <Refusal problem={sending.problem}>{`${twins.failed} ${sending.problem?.title}`}</Refusal>}
      {differs && !isOnWay && !isSent && (
        <label>
          <input type="checkbox" checked={isIncluded} onChange={() => choose(!isIncluded)} />
          <span>{sendLabel}</span>
        </label>
      )}
      {differs && !isOnWay && (isSent ? list.length > 0 : isIncluded) && (
        <Losses action={{ type: "wish", list }} application={application!} />
      )}
      {differs && !isOnWay && isSent && list.length > 0 && (
        <>
          {isJoined && <p class="bold">{twins.differs}</p>}
          <Button onClick={send}>{sendLabel}</Button>
        </>
      )}
      {takesList(twin) && !lacksCode(twin) && !differs && isSent && list.length > 0 && <p role="status">{twins.same}</p>}
    </div>
  );
}
