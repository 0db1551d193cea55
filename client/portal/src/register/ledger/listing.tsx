// SPDX-License-Identifier: Apache-2.0
/** What the lists of a comparison share: how they name a child, show a long list in parts, and save it for Excel. */
import { type ComponentChildren, type ComponentType, Fragment, type JSX } from "preact";
import { useState } from "preact/hooks";
import { table } from "words";
import { ledger } from "words/importing";
import { register } from "words/register";

import { Checkbox } from "../../parts/checkbox";
import { t } from "../../words/say";
import { rowName, SaveList } from "../faults";
import type { Position } from "../model";
import { sheetOf } from "../sheet";
import { Fold } from "../step";

export const PAGE_SIZE = 10;

/** A child or a row in a list, and what the list says about it. */
export interface Line {
  row?: Position & { name?: string };
  iin?: string;
  application?: number;
  text: string;
}

export const nameOf = ({ row, iin, application }: Omit<Line, "text">): string =>
  [row?.name || iin, row && rowName(row), application && t(ledger.application, { application: String(application) })].filter(Boolean).join(" · ");

/** Returns the LINES as CSV for Excel. */
export function sheetOfLines(lines: Line[]): string {
  const headings = [register.origin, register.name, register.iin, table.application, ledger.remark];
  const rows = lines.map(({ row, iin = "", application = "", text }) => [row ? rowName(row) : "", row?.name ?? "", iin, application, text]);
  return sheetOf([headings, ...rows]);
}

export function Tick({ id, isOn, onChange, children }: { id: string; isOn: boolean; onChange: (isOn: boolean) => void; children: ComponentChildren }): JSX.Element {
  return <Checkbox id={id} label={children} isChecked={isOn} onChange={onChange} />;
}

interface PagedProps<T> {
  items: T[];
  /** Encloses the items that are shown. */
  Around?: ComponentType<{ children: ComponentChildren }>;
  children: (item: T, index: number) => ComponentChildren;
}

/** Shows the first ITEMS, and more on request. */
export function Paged<T>({ items, Around = Fragment, children: draw }: PagedProps<T>): JSX.Element {
  const [shown, setShown] = useState(PAGE_SIZE);
  return (
    <>
      <Around>{items.slice(0, shown).map(draw)}</Around>
      {items.length > shown && (
        <p class="note">
          <button class="plain" type="button" onClick={() => setShown(shown * 3)}>
            {t(ledger.more, { n: items.length - shown })}
          </button>
        </p>
      )}
    </>
  );
}

interface ListingProps {
  id?: string;
  title: string;
  lines: Line[];
  file: string;
  /** Returns the content of FILE, if that has columns of its own. */
  sheet?: () => string;
  how?: string;
  isOpen?: boolean;
}

/** The LINES, folded under TITLE, which has their number as {n}. */
export function Listing({ lines, file, how, sheet = () => sheetOfLines(lines), ...fold }: ListingProps): JSX.Element | null {
  if (lines.length === 0) return null;
  return (
    <Fold {...fold} title={t(fold.title, { n: lines.length })}>
      {how && <p>{how}</p>}
      <Paged items={lines}>
        {(line, i) => (
          <p key={i} class="note">
            <b>{nameOf(line)}</b>
            <br />
            {line.text}
          </p>
        )}
      </Paged>
      <SaveList file={file} sheet={sheet}>{ledger.save}</SaveList>
    </Fold>
  );
}
