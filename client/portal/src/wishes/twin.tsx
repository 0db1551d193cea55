// SPDX-License-Identifier: Apache-2.0
/** A twin below the family's list: whether it has the same list, and the way to give it that list. */
import { language } from "calendar";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { button } from "words";
import { parted, twins } from "words/families";

import type { Application } from "../data/answers";
import type { Kindergartens } from "../data/kindergartens";
import { useSending } from "../data/sending";
import { Coming } from "../losses/coming";
import { Losses } from "../losses/list";
import { useOutlook } from "../losses/outlook";
import { placedTwinsOf } from "../number/advice";
import { adviseOnTwin } from "../number/parted";
import { Button } from "../parts/button";
import { Refusal } from "../parts/writes";
import { labelOf } from "../parts/teaching";
import { t } from "../words/say";
import { hasOtherList, lacksCode, takesList, type Twin } from "./twins";
import type { Wished } from "./wished";

interface TwinProps {
  own: Application;
  twin: Twin;
  wished: Wished;
  kindergartens: Kindergartens;
  byWishes?: boolean;
  /** Whether the list can be sent for the twin too, and whether it will be. */
  isOffered: boolean;
  isIncluded: boolean;
  onInclude: (isIncluded: boolean) => void;
  /** The writes that the list's button makes besides its own, by application. */
  writes: Map<number, () => void>;
  again: () => void;
}

export function TwinList(props: TwinProps) {
  const { own, twin, wished, kindergartens, byWishes, isOffered, isIncluded, onInclude, writes, again } = props;
  const { number, child, application, isJoined } = twin;
  const { list, isSent } = wished;
  const [written, setWritten] = useState(0);
  const onWritten = ({ index }: { index: number }) => {
    setWritten(index);
    again();
  };
  const sending = useSending(`wish.${number}`, onWritten, again);
  const latest = Math.max(written, isIncluded ? wished.written : 0);
  const isOnWay = sending.state !== "idle" || latest > (application?.index ?? latest);
  const differs = hasOtherList(twin, list);

  const send = () => sending.send(application!, "wish", { kindergartens: list }, child!.code);
  writes.set(number, send);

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
      {isOffered && !isOnWay && !isSent && (
        <label>
          <input type="checkbox" checked={isIncluded} onChange={() => onInclude(!isIncluded)} />
          <span>{sendLabel}</span>
        </label>
      )}
      {differs && !isOnWay && (isSent ? list.length > 0 : isIncluded) && (
        <Losses action={{ type: "wish", list }} application={application!} />
      )}
      {differs && !isOnWay && isSent && list.length > 0 && (
        <>
          {isJoined && <p class="bold">{twins.differs}</p>}
          <ComingForTwin {...{ list, kindergartens, byWishes }} twin={application!} code={child!.code} />
          <Button onClick={send}>{sendLabel}</Button>
        </>
      )}
      {takesList(twin) && !lacksCode(twin) && !differs && isSent && list.length > 0 && <p role="status">{twins.same}</p>}
    </div>
  );
}

type ComingProps = Pick<TwinProps, "kindergartens" | "byWishes"> & { twin: Application; code: string; list: number[] };

/** Says what follows if LIST is sent for TWIN alone. */
function ComingForTwin({ twin, code, list, kindergartens, byWishes }: ComingProps): VNode {
  const action = { type: "wish", list } as const;
  const asked = useOutlook(action, twin, [], { code });
  const label = (kindergarten: number): string => labelOf(kindergartens, kindergarten, twin);
  return <Coming {...{ action, asked }} application={twin} settings={{ by_wishes: byWishes }} labelOf={label} />;
}
