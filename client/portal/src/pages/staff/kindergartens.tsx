// SPDX-License-Identifier: Apache-2.0
/** For administrators: the kindergartens of a territory, and the details of its department. */
import type { JSX } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import { network } from "words";
import { kindergartens as words } from "words/kindergartens";

import { useAsk } from "../../data/ask";
import { save } from "../../data/files";
import { Closing } from "../../kindergartens/closing";
import { Department } from "../../kindergartens/department";
import { Dividing } from "../../kindergartens/dividing";
import { Editor } from "../../kindergartens/editor";
import { List } from "../../kindergartens/list";
import { tableOf } from "../../kindergartens/sheet/export";
import type { ImportProps } from "../../kindergartens/sheet/importing";
import { type StoredKindergartens, storedPath } from "../../kindergartens/stored";
import { wholesOf } from "../../kindergartens/whole";
import { Way } from "../../parts/button";
import { Failed, NotLoaded } from "../../parts/failed";
import { useLater } from "../../parts/later";
import { sheetOf } from "../../register/sheet";
import { type Scope, TerritoryGate } from "../../staff/territoryGate";

export const title = words.title;

export function Page(): JSX.Element {
  return (
    <TerritoryGate role="administrator" title={title}>
      {(scope) => <Kindergartens {...scope} />}
    </TerritoryGate>
  );
}

type View = { part: "list"; said?: string } | { part: "edit" | "toggle" | "divide"; parent?: number; section?: number } | { part: "department" | "import" };

function Kindergartens({ session, actor, territory, refresh }: Scope): JSX.Element {
  const asked = useAsk<StoredKindergartens>(storedPath(territory.territory), { authorize: session.authorize });
  const [view, show] = useState<View>({ part: location.hash === "#department" ? "department" : "list" });
  const status = useRef<HTMLParagraphElement>(null);
  const list = asked.value;
  const wholes = useMemo(() => wholesOf(list?.kindergartens ?? []), [list]);
  const author = { session, actor };

  function onDone(said?: string): void {
    show({ part: "list", said });
    asked.again();
    if (view.part === "department") refresh();
    requestAnimationFrame(() => status.current?.focus());
  }
  if (!list) return asked.problem ? <Failed {...asked} /> : <p role="status">{network.loading}</p>;
  const whole = wholes.find(({ parent }) => "parent" in view && parent.kindergarten === view.parent);
  const divide = (parent?: number): void => show({ part: "divide", parent });
  const download = (): void => save(new Blob([sheetOf(tableOf(list.kindergartens))], { type: "text/csv" }), `kezek-kindergartens-${list.territory}.csv`);
  return (
    <>
      {view.part === "edit" && (
        <Editor author={author} list={list} whole={whole} onDone={onDone} onToggle={(section) => show({ ...view, part: "toggle", section })} onDivide={() => divide(view.parent)} />
      )}
      {view.part === "toggle" && whole && <Closing author={author} whole={whole} section={view.section} onDone={onDone} />}
      {view.part === "divide" && whole && <Dividing author={author} whole={whole} onDone={onDone} />}
      {view.part === "department" && <Department author={author} list={list} onDone={onDone} />}
      {view.part === "import" && <LaterImport author={author} list={list} onRead={asked.take} onDone={onDone} />}
      {view.part === "list" && (
        <section>
          <p role="status" class="forward bold" tabIndex={-1} ref={status}>
            {view.said}
          </p>
          <Failed {...asked} />
          <div class="rows columns">
            <Way icon="list" detail={words.import_detail} onClick={() => show({ part: "import" })}>
              {words.import}
            </Way>
            <Way icon="plus" onClick={() => show({ part: "edit" })}>
              {words.add}
            </Way>
            <Way icon="save" onClick={download}>
              {list.kindergartens.length > 0 ? words.download : words.template}
            </Way>
            <Way icon="call" onClick={() => show({ part: "department" })}>
              {words.change_department}
            </Way>
          </div>
        </section>
      )}
      {/* The list stays mounted, so that its search survives an edit. */}
      <div hidden={view.part !== "list"}>
        <List all={wholes} onEdit={(parent) => show({ part: "edit", parent })} onDivide={divide} />
      </div>
    </>
  );
}

function LaterImport(props: ImportProps): JSX.Element {
  const loaded = useLater(() => import("../../kindergartens/sheet/importing"));
  if (loaded === undefined) return <p role="status">{network.loading}</p>;
  return loaded ? <loaded.Import {...props} /> : <NotLoaded />;
}
