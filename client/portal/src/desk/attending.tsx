// SPDX-License-Identifier: Apache-2.0
/** The form that records a place that a child got before Kezek or outside the queue (R43). */
import { useMemo, useState } from "preact/hooks";
import { attended, attending as words } from "words/desk";
import { desk } from "words/staff";

import { useKindergartens } from "../data/kindergartens";
import { Failed } from "../parts/failed";
import { LongSelect } from "../staff/longSelect";
import { byName } from "../words/names";
import { t } from "../words/say";
import { ActForm } from "./actForm";
import { seenOf } from "./acts";
import { paragraphs } from "./consequence";
import { markOf } from "./evidence";
import { Paper, textOf } from "./fields";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";
import { isLive } from "./related";

export function Attending(form: FormProps) {
  const { application, settings, hasNotifier, writing, onDone } = form;
  const kindergartens = useKindergartens(application.territory);
  const [kindergarten, setKindergarten] = useState<number>();
  const [paper, setPaper] = useState("");
  const open = useMemo(() => kindergartens.all.filter((one) => one.open).sort((a, b) => byName(a.name, b.name)), [kindergartens.value]);
  const name = kindergarten ? kindergartens.nameOf(kindergarten) : undefined;

  async function write(): Promise<void> {
    const number = application.application;
    const mark = await markOf(textOf(paper, `${attended.attends}: ${name}`, application.as_of));
    const command = { type: "attend", application: number, kindergarten: kindergarten!, evidence: mark.evidence } as const;
    if (await writing.send(`applications/${number}/attend`, command, seenOf(application))) onDone({ application: number, mark, hasList: true });
  }
  return (
    <ActForm
      form={form}
      title={desk.attend}
      wrong={{ garden: !kindergarten && desk.choose_kindergarten, paper: !paper.trim() && desk.paper_missing }}
      then={paragraphs([
        name && t(words.attends, { name }),
        isLive(application) && words.leaves_queue,
        settings?.transfers && words.may_wish,
        ...outcomeOf("attend", { application, settings, kindergartens, hasNotifier }),
        words.audited,
      ])}
      seen={words.seen_place}
      better={{ duplicate: words.attends_twice }}
      onWrite={write}
    >
      {(errorOf) => (
        <>
          <Failed {...kindergartens} />
          <LongSelect
            id="garden"
            label={desk.kindergarten}
            value={kindergarten}
            options={open.map((one) => ({ value: one.kindergarten, label: [one.name, one.address].filter(Boolean).join(" · ") }))}
            onChange={setKindergarten}
            error={errorOf("garden")}
          />
          <Paper label={words.place_paper} value={paper} onInput={setPaper} error={errorOf("paper")} />
        </>
      )}
    </ActForm>
  );
}
