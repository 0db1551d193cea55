// SPDX-License-Identifier: Apache-2.0
import { useRef, useState } from "preact/hooks";
import { filtering, views, wishes } from "words/families";

import type { Application } from "../data/answers";
import type { Kindergartens } from "../data/kindergartens";
import { isSection } from "../data/sections";
import { Coming } from "../losses/coming";
import { SendingList } from "../losses/sendingList";
import { Button } from "../parts/button";
import { Failed } from "../parts/failed";
import { useLeaveWarning } from "../parts/leaving";
import { labelOf } from "../parts/teaching";
import { Refusal } from "../parts/writes";
import { t } from "../words/say";
import { Adding } from "./adding";
import { useDemand } from "./demand";
import { Order } from "./order";
import { useSharing } from "./sharing";
import { TwinList } from "./twin";
import { nameTwins, type Twins } from "./twins";
import { type Wished, WISHES_MAX } from "./wished";

interface WishesProps {
  application: Application;
  wished: Wished;
  kindergartens: Kindergartens;
  twins: Twins;
  hasNotifications?: boolean;
  /** What the town's settings say (R11). */
  byWishes?: boolean;
  /** The page lists kindergartens above, so an empty list does not open the picker by itself. */
  isBelowPlaces?: boolean;
}

/** Makes the browser ask before the family leaves a list that it changed on this page and did not send. */
function useUnsentWarning({ list, isSent, isOnWay }: Wished) {
  const first = useRef(list.join()).current;
  useLeaveWarning(!isSent && !isOnWay && list.join() !== first);
}

/** The list, what happens with it, and whether the town has it. */
export function Wishes(props: WishesProps) {
  const { state, family } = props.application;
  return (
    <section class="screen" id="wishes">
      {props.isBelowPlaces && <h2>{views.wishes}</h2>}
      <p>{props.byWishes ? wishes.by_wishes : wishes.by_turn}</p>
      {state === "resting" && !props.wished.isSent && <p>{family?.until ? wishes.resting_until : wishes.resting}</p>}
      <ListForm {...props} />
    </section>
  );
}

/** Shows either the picker, or the list with the ways to change and send it. The only button that sends is thus directly
 * below the list. It belongs inside the section #wishes. */
export function ListForm(props: WishesProps) {
  const { application, wished, kindergartens, twins, hasNotifications, byWishes, isBelowPlaces } = props;
  const { list, offer, change, send, isSent, isOnWay, problem } = wished;
  const { all, find } = kindergartens;
  const nameOf = (number: number) => labelOf(kindergartens, number, application);
  const known = application.family?.wishes ?? [];
  const attended = find(application.family?.attends ?? null);
  const isEmpty = isSent && list.length === 0;
  const [isAdding, setAdding] = useState<boolean>();
  const demand = useDemand(application);
  const { isOffered, isIncluded, include, tied, resting, asked } = useSharing(application, wished, twins.all);
  useUnsentWarning(wished);

  const show = (picker: boolean) => {
    setAdding(picker);
    // The pressed button disappears, so the focus and the screen go to the beginning of what replaces it.
    const section = document.getElementById("wishes")!;
    section.tabIndex = -1;
    section.focus({ preventScroll: true });
    section.scrollIntoView({ behavior: "instant" });
  };
  if ((isAdding ?? (isEmpty && !isBelowPlaces)) && !isOnWay && all.length > 0) {
    const add = (added: number) => {
      setAdding(true);
      change([...list, added]);
    };
    return (
      <div class="picker">
        <Adding
          all={all.filter((one) => one !== attended)}
          list={list}
          town={all}
          isOwnDevice
          attended={isSection(attended, application.kind) ? attended : undefined}
          hadPlaces={application.family?.passed_over?.kindergartens ?? []}
          demand={demand}
          onAdd={add}
        />
        <div class="chosen">
          <p role="status">{t(wishes.chosen, { n: list.length, all: WISHES_MAX })}</p>
          <Button filled={!isSent} disabled={isEmpty} onClick={() => show(false)}>
            {wishes.review}
          </Button>
        </div>
      </div>
    );
  }

  const twinWrites = new Map<number, () => void>();
  const sendAll = () => {
    send!(list, tied.length > 0 ? nameTwins(tied, "wish") : undefined);
    for (const { number } of twins.all.filter(isIncluded)) {
      if (!tied.some((twin) => twin.number === number)) twinWrites.get(number)!();
    }
    show(false);
  };
  const coming = !application.family?.attends && !isOnWay && (
    <Coming
      {...{ application, asked, resting }}
      action={{ type: "wish", list }}
      settings={{ by_wishes: byWishes }}
      labelOf={nameOf}
    />
  );
  return (
    <>
      {all.length === 0 && <Failed {...kindergartens} />}
      <Order list={list} kindergartens={kindergartens} demand={demand} onChange={isOnWay ? undefined : change} />
      {!isSent && list.length === 0 && <p class="bold">{wishes.empty}</p>}
      <div class={isSent ? undefined : "unsent"}>
        <p role="status">{!isSent ? !isOnWay && wishes.here : list.length > 0 && !offer && wishes.sent}</p>
        <Refusal problem={problem} />
        {send && !isSent && (
          <SendingList
            {...{ application, list, coming }}
            hasNotifier={hasNotifications}
            disabled={isOnWay || list.length > WISHES_MAX}
            onSend={sendAll}
          >
            {wishes.send}
          </SendingList>
        )}
      </div>
      {!isSent && !isOnWay && (
        <button type="button" class="plain" onClick={() => change(known)}>
          {wishes.undo}
        </button>
      )}
      {offer && (
        <div class="notice" role="alert">
          <h2>{wishes.changed}</h2>
          <p>{offer.length > 0 ? t(wishes.changed_how, { names: offer.map(nameOf).join(", ") }) : wishes.changed_removed}</p>
          <Button onClick={() => change(offer)}>{offer.length > 0 ? wishes.add_mine : wishes.remove_all}</Button>
          <Button onClick={() => change(list)}>{wishes.leave}</Button>
        </div>
      )}
      {twins.all.map((twin) => (
        <TwinList
          key={twin.number}
          {...{ twin, wished, kindergartens, byWishes }}
          own={application}
          isOffered={isOffered(twin)}
          isIncluded={isIncluded(twin)}
          onInclude={(value) => include(twin, value)}
          writes={twinWrites}
          again={twins.again}
        />
      ))}
      {!isOnWay && list.length >= WISHES_MAX && (
        <p class="quiet">{list.some((number) => isSection(find(number), application.kind)) ? `${wishes.is_full} ${filtering.each}` : wishes.full}</p>
      )}
      {!isOnWay && all.length > 0 && list.length < WISHES_MAX && (
        <Button filled={isEmpty} icon="plus" onClick={() => show(true)}>
          {wishes.add}
        </Button>
      )}
    </>
  );
}
