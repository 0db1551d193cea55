// SPDX-License-Identifier: Apache-2.0
/** The form in which an administrator of both territories moves an application out of a wrong one. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { desk, wrong_town as words } from "words/desk";
import { progress } from "words/staff";

import type { Town } from "../data/answers";
import { newKey, type Problem } from "../data/ask";
import { fullName, useTowns } from "../data/territories";
import { TownChooser } from "../parts/towns";
import { moveApplication } from "../reorganising/moving";
import type { Progress } from "../staff/bulk";
import { actorIn } from "../staff/scope";
import { t } from "../words/say";
import { ActForm } from "./actForm";
import { paragraphs, WillBe } from "./consequence";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";

export function Moving(form: FormProps): JSX.Element {
  const { application, session, actor, onDone } = form;
  const [town, setTown] = useState<Town>();
  const [delay, setDelay] = useState<Problem>();
  const towns = useTowns({ onlyOpen: true });
  const townActor = town && actorIn(session.actors, "administrator", town.territory);

  async function write(): Promise<void> {
    const job = { session, actor, occasion: newKey(), begin: () => {}, tell: ({ problem }: Progress) => setDelay(problem) };
    const successor = await moveApplication(job, { ...job, actor: townActor! }, application, town!.territory).finally(() => setDelay(undefined));
    onDone({ application: application.application, hasList: true, became: t(words.done, { number: String(successor) }) });
  }
  return (
    <ActForm
      form={form}
      title={desk.move}
      wrong={{ town: town ? !townActor && t(words.needs_both, { town: town.name }) : words.choose }}
      then={[
        town && <p class="bold">{fullName(town.name, town)}</p>,
        town && application.state === "waiting" && <WillBe territory={town.territory} queue={application} category={application.category} when={`applied_ms=${Date.parse(application.applied_at)}`} />,
        paragraphs(outcomeOf({ type: "move" }, form)),
        delay && <p class="error">{t(progress.waiting, { why: delay.title })}</p>,
      ]}
      seen={words.seen}
      onWrite={write}
    >
      {(errorOf) => <TownChooser towns={towns} id="town" label={words.town} value={town?.territory} except={application.territory} onChange={(_, chosen) => setTown(chosen)} error={errorOf("town")} />}
    </ActForm>
  );
}
