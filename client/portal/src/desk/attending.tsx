// SPDX-License-Identifier: Apache-2.0
/** The form that records a place that a child got before Kezek or outside the queue (R43). The entry takes no free
 * place, so the form guards against recording the place that the child's own referral has returned. */
import { useMemo, useState } from "preact/hooks";
import { attended, attending as words, desk } from "words/desk";

import { useAsk } from "../data/ask";
import { Checkbox } from "../parts/checkbox";
import { Failed } from "../parts/failed";
import type { OwnKindergarten } from "../staff/answers";
import { LongSelect } from "../staff/longSelect";
import { byName } from "../words/names";
import { t } from "../words/say";
import { ActForm, type Decided } from "./actForm";
import { seenOf } from "./acts";
import { paragraphs } from "./consequence";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";
import type { Places } from "./places";
import { isLive } from "./related";

const optionsOf = ({ all, takes, labelOf }: Places) =>
  all
    .filter(({ kindergarten, open }) => open && takes(kindergarten))
    .map(({ kindergarten, address }) => ({ value: kindergarten, label: [labelOf(kindergarten), address].filter(Boolean).join(" · ") }))
    .sort((a, b) => byName(a.label, b.label));

export function Attending(form: FormProps) {
  const { application, kindergartens, session, settings, writing, onDone } = form;
  const [kindergarten, setKindergarten] = useState<number>();
  const options = useMemo(() => optionsOf(kindergartens), [kindergartens.value]);
  const needsCheck = kindergarten !== undefined && isLive(application);
  const asked = useAsk<OwnKindergarten>(needsCheck ? `kindergartens/${kindergarten}` : null, { authorize: session.authorize });
  const own = asked.value?.kindergarten === kindergarten ? asked.value : undefined;
  const lapse = application.family?.lapse;
  const mustRenew = lapse?.outcome === "referred" && lapse.kindergarten === kindergarten && t(words.renew_instead, { renew: desk.renew });
  const wasReturned = !mustRenew && own?.ended.some((ended) => ended.application === application.application && ended.how !== "revoked");
  /** The kindergarten whose head has confirmed that there is room. */
  const [confirmed, setConfirmed] = useState<number>();

  async function write({ request, ...decided }: Decided): Promise<void> {
    const number = application.application;
    const command = { type: "attend", application: number, kindergarten: kindergarten!, evidence: decided.mark!.evidence } as const;
    await writing.send(`applications/${number}/attend`, command, seenOf(application), request);
    onDone({ ...decided, application: number, hasList: true });
  }
  return (
    <ActForm
      form={form}
      title={desk.attend}
      adverse={isLive(application) ? "change" : undefined}
      wrong={{
        garden: kindergarten ? mustRenew : desk.choose_kindergarten,
        room: wasReturned && confirmed !== kindergarten && words.room_missing,
      }}
      paper={[words.place_paper, `${attended.attends}: ${kindergarten && kindergartens.nameOf(kindergarten)}`]}
      then={paragraphs([
        kindergarten !== undefined && t(words.attends, { name: kindergartens.labelOf(kindergarten) }),
        words.retract,
        ...outcomeOf({ type: "attend" }, form),
        settings?.transfers && words.may_wish,
        words.audited,
      ])}
      seen={words.seen_place}
      better={{ duplicate: words.attends_twice }}
      isWaiting={needsCheck && !own}
      onWrite={write}
    >
      {(errorOf) => (
        <>
          <Failed {...kindergartens} />
          <LongSelect
            id="garden"
            label={desk.kindergarten}
            value={kindergarten}
            options={options}
            onChange={setKindergarten}
            error={mustRenew || errorOf("garden")}
          />
          {!own && <Failed {...asked} />}
          {wasReturned && (
            <>
              <p class="notice note">{words.returned}</p>
              <Checkbox id="room" label={words.room} isChecked={confirmed === kindergarten} onChange={(isTicked) => setConfirmed(isTicked ? kindergarten : undefined)} error={errorOf("room")} />
            </>
          )}
        </>
      )}
    </ActForm>
  );
}
