// SPDX-License-Identifier: Apache-2.0
/** A list of devices with a search and pages. The gateway searches, so each page takes one request. */
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { network } from "words";
import { device_search as words } from "words/invitations";
import { role as roles } from "words/staff";

import { useAsk } from "../data/ask";
import { Button } from "../parts/button";
import { Failed } from "../parts/failed";
import { Field } from "../parts/field";
import { Select } from "../parts/select";
import type { Role } from "../staff/answers";
import type { Session } from "../staff/session";
import { begin, t } from "../words/say";
import { type Device, type DevicePage, devicesPath } from "./answers";

const PAGE_SIZE = 25;
/** A longer list gets a search. */
const SHORT_LIST = 10;
/** The search waits for a pause in the typing. */
const PAUSE_MS = 250;
const ROLES = ["administrator", "clerk", "kindergarten", "portal", "auditor", "operator"] as const;

interface ListProps {
  session: Session;
  /** The heading, with the number of all devices as {n}. */
  title: string;
  /** Lists the removed devices instead of those that have a role. */
  isRemoved?: boolean;
  /** The page is read again whenever this changes. */
  revision: number;
  children: (device: Device) => ComponentChildren;
}

export function DeviceList({ session, title, isRemoved, revision, children: draw }: ListProps): JSX.Element | null {
  const [typed, setTyped] = useState("");
  const [search, setSearch] = useState<{ text: string; role?: Role; first: number }>({ text: "", role: isRemoved ? "none" : undefined, first: 1 });
  const asked = useAsk<DevicePage>(devicesPath({ ...search, merge_sections: true, limit: PAGE_SIZE }), { authorize: session.authorize });
  const heading = useRef<HTMLHeadingElement>(null);
  const page = asked.value;
  const searchOfPage = useMemo(() => search, [page]);
  const text = typed.replace(/[\s\p{C}]+/gu, " ").trim();

  useEffect(() => {
    const timer = setTimeout(() => setSearch((last) => (last.text === text ? last : { ...last, text, first: 1 })), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  useEffect(() => {
    if (revision > 0) asked.again();
  }, [revision]);
  useEffect(() => {
    // The only device of the last page was removed.
    if (page?.actors.length === 0 && search.first > 1) setSearch({ ...search, first: search.first - PAGE_SIZE });
  }, [page]);

  function turnTo(first: number): void {
    setSearch({ ...search, first });
    heading.current?.focus();
  }
  if (!page) return asked.problem ? <Failed {...asked} /> : <p role="status">{!isRemoved && network.loading}</p>;
  if (isRemoved && page.total === 0) return null;

  const id = isRemoved ? "removed" : "devices";
  const last = page.next ? page.next - 1 : page.count;
  const first = last - page.actors.length + 1;
  const isSearching = Boolean(typed || (search.role && !isRemoved));
  // After a failed search, the previous rows would look like its result.
  const hasResult = !asked.problem || searchOfPage === search;
  return (
    <section id={id}>
      <h2 tabIndex={-1} ref={heading}>
        {t(title, { n: page.total })}
      </h2>
      {(page.total > SHORT_LIST || isSearching) && (
        <>
          <div class="pairs">
            <Field id={`${id}-search`} label={isRemoved ? words.label_removed : words.label} value={typed} onInput={setTyped} maxLength={60} />
            {!isRemoved && (
              <Select<Role | "all">
                id="role"
                label={words.role}
                value={search.role ?? "all"}
                options={[{ value: "all", label: words.all_roles }, ...ROLES.map((value) => ({ value, label: begin(roles[value]) }))]}
                onChange={(role) => setSearch({ ...search, role: role === "all" ? undefined : role, first: 1 })}
              />
            )}
          </div>
          <p class="quiet note" role="status">
            {hasResult && (page.actors.length > 0 ? t(words.shown, { first, last, n: page.count }) : words.nothing)}
          </p>
        </>
      )}
      <Failed {...asked} />
      <ul class="rows note">{hasResult && page.actors.map((device) => <li key={device.number}>{draw(device)}</li>)}</ul>
      {hasResult && page.count > PAGE_SIZE && (
        <div class="pairs">
          {first > 1 && <Button onClick={() => turnTo(Math.max(1, first - PAGE_SIZE))}>{words.previous}</Button>}
          {page.next && <Button onClick={() => turnTo(last + 1)}>{words.next}</Button>}
        </div>
      )}
    </section>
  );
}
