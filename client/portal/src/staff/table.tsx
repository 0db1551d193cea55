// SPDX-License-Identifier: Apache-2.0
/** A table whose rows begin with their headings. It scrolls if it is wider than the screen. */
import type { JSX } from "preact";

import { count } from "../words/say";

export type Cell = string | number;

interface TableProps {
  caption?: string;
  /** The first heading may be empty. */
  head: string[];
  rows: Cell[][];
  /** In a comparison, the class of a cell that differs from the first one of its row. */
  changeClass?: string;
}

const text = (cell: Cell): string => (typeof cell === "number" ? count(cell) : cell);

export const Table = ({ caption, head, rows, changeClass }: TableProps): JSX.Element => (
  <div class="table" role="group" tabIndex={0} aria-label={head.filter(Boolean).join(", ")}>
    <table>
      {caption && <caption class="quiet">{caption}</caption>}
      <thead>
        <tr>{head.map((name) => (name ? <th scope="col">{name}</th> : <td />))}</tr>
      </thead>
      <tbody>
        {rows.map(([name, ...cells], row) => (
          <tr key={row}>
            <th scope="row">{text(name)}</th>
            {cells.map((cell) => (
              <td class={cell === cells[0] ? undefined : changeClass}>{text(cell)}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  </div>
);
