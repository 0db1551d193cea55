// SPDX-License-Identifier: Apache-2.0
/** How a new device becomes known: its key is made here, an administrator compares 16 digits by phone and allows it. */
import { language } from "calendar";
import { useEffect, useMemo, useState } from "preact/hooks";
import { auditor_access } from "words/download";
import { role as roles, staff } from "words/staff";

import { useAsk } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { parentOf } from "../data/sections";
import { keep, recall } from "../data/store";
import { useTowns } from "../data/territories";
import { Awaiting, keepInvited, recallInvited } from "../invitations/awaiting";
import { Button } from "../parts/button";
import { Choice } from "../parts/choice";
import { Failed } from "../parts/failed";
import { useShare } from "../parts/share";
import { TownChooser } from "../parts/towns";
import { byName } from "../words/names";
import { begin } from "../words/say";
import type { Role } from "./answers";
import { Digits } from "./digits";
import { ensureKey } from "./key";
import { LongSelect } from "./longSelect";
import { Alert } from "./refused";
import { linkOf, type Wanted } from "./wanted";

const POLL_MS = 10_000;

/** Asks who the person is, then shows what to send and to read out. */
export function Introduction({ onChecked }: { onChecked: () => void }) {
  const [wanted, setWanted] = useState(() => recall<Wanted>("wanted"));
  const [invited, setInvited] = useState(recallInvited);
  const want = (next?: Wanted) => {
    keep("wanted", next);
    setWanted(next);
  };
  const forgetInvited = () => {
    keepInvited();
    setInvited(undefined);
  };
  if (invited) {
    return (
      <>
        <Awaiting invited={invited} onApproved={onChecked} />
        <button class="plain note" type="button" onClick={forgetInvited}>
          {staff.ask_anew}
        </button>
      </>
    );
  }
  return wanted ? <Waiting wanted={wanted} onChecked={onChecked} onOther={() => want()} /> : <Who onReady={want} />;
}

function Who({ onReady }: { onReady: (wanted: Wanted) => void }) {
  const [role, setRole] = useState<Role>("kindergarten");
  const [chosen, setTown] = useState<number>();
  const [kindergarten, setKindergarten] = useState<number>();
  const [isUnkept, setUnkept] = useState(false);
  const towns = useTowns({ withClosed: true });
  const only = towns.few?.length === 1 ? towns.few[0].territory : undefined;
  const isAuditor = role === "auditor";
  const town = isAuditor ? 0 : (chosen ?? only);
  const isOne = role === "kindergarten";
  const gardens = useAsk<Schemas["Kindergartens"]>(isOne && town ? `territories/${town}/kindergartens` : null);
  // The previous town's list stays in `gardens` until the next one arrives.
  const all = gardens.value?.territory === town ? gardens.value?.kindergartens : undefined;
  const options = useMemo(() => {
    const whole = (all ?? []).filter((one) => parentOf(one) === one.kindergarten);
    return whole.map(({ kindergarten: value, name }) => ({ value, label: name })).sort((a, b) => byName(a.label, b.label));
  }, [all]);
  const lacksGardens = isOne && all?.length === 0;

  function changeTown(territory: number) {
    setTown(territory);
    setKindergarten(undefined);
  }
  async function submit(event: Event) {
    event.preventDefault();
    if (!town && !isAuditor) return;
    const key = await ensureKey().catch(() => setUnkept(true));
    if (key) onReady({ key_hash: key.hash, role, territory: town ?? 0, kindergarten: isOne ? (kindergarten ?? 0) : 0 });
  }
  return (
    <form class="card" onSubmit={submit}>
      <Choice
        id="role"
        label={staff.role}
        value={role}
        options={(["kindergarten", "clerk", "administrator", "auditor"] as const).map((value) => ({ value, label: begin(roles[value]) }))}
        onChange={setRole}
        rows
      />
      {isAuditor && <p class="note">{auditor_access.note}</p>}
      {!only && !isAuditor && <TownChooser towns={towns} id="town" label={staff.town} value={town} onChange={changeTown} />}
      {lacksGardens && <p class="note">{staff.no_kindergartens}</p>}
      {isOne && <Failed {...gardens} />}
      {isOne && !lacksGardens && <LongSelect key={town} id="kindergarten" label={staff.kindergarten} value={kindergarten} options={options} onChange={setKindergarten} />}
      <Alert text={isUnkept && staff.no_storage} />
      <Button filled disabled={!(isAuditor || town || towns.few?.length) || lacksGardens}>
        {staff.introduce}
      </Button>
    </form>
  );
}

interface WaitingProps {
  wanted: Wanted;
  onChecked: () => void;
  onOther: () => void;
}

function Waiting({ wanted, onChecked, onOther }: WaitingProps) {
  const [isCopied, share] = useShare(`${location.origin}/${language}/staff/allow${linkOf(wanted)}`);
  useEffect(() => {
    const timer = setInterval(onChecked, POLL_MS);
    return () => clearInterval(timer);
  }, [onChecked]);

  return (
    <div class="card">
      <h2>{staff.asked}</h2>
      <ol class="numbered">
        <li>
          <p>{staff.send_link}</p>
          <Button filled icon={isCopied ? "check" : "share"} onClick={share}>
            {isCopied ? staff.copied : staff.share}
          </Button>
          <span class="unseen" role="status">
            {isCopied && staff.copied}
          </span>
        </li>
        <li>
          <p>{staff.read_digits}</p>
          <Digits hash={wanted.key_hash} />
        </li>
      </ol>
      <p class="quiet">{staff.by_itself}</p>
      <button class="plain" type="button" onClick={onOther}>
        {staff.ask_anew}
      </button>
    </div>
  );
}
