// SPDX-License-Identifier: Apache-2.0
/** Resolves the colours of a workbook, which are given directly, by an index into a palette, or by the theme. */
import { type Attributes, readXml } from "./parts";
import type { Zip } from "./zip";

const BASIC = "000000 ffffff ff0000 00ff00 0000ff ffff00 ff00ff 00ffff";
/** The default palette (ECMA-376, part 1, 18.8.27). */
const INDEXED =
  `${BASIC} ${BASIC} 800000 008000 000080 808000 800080 008080 c0c0c0 808080 9999ff 993366 ffffcc ccffff 660066 ff8080 0066cc ` +
  "ccccff 000080 ff00ff ffff00 00ffff 800080 800000 008080 0000ff 00ccff ccffff ccffcc ffff99 99ccff ff99cc cc99ff ffcc99 3366ff " +
  "33cccc 99cc00 ffcc00 ff9900 ff6600 666699 969696 003366 339966 003300 333300 993300 993366 333399 333333";
/** The colours of a theme in the order of their indexes, and their values in a workbook without a theme. */
const THEME_NAMES = "lt1 dk1 lt2 dk2 accent1 accent2 accent3 accent4 accent5 accent6 hlink folHlink".split(" ");
const THEME = "ffffff 000000 e7e6e6 44546a 4472c4 ed7d31 a5a5a5 ffc000 5b9bd5 70ad47 0563c1 954f72";

export class Palette {
  /** A workbook's styles may replace these. */
  readonly indexed = INDEXED.split(" ");
  private readonly theme = THEME.split(" ");

  constructor(zip: Zip, themePath: string | undefined) {
    if (!themePath) return;
    let last: string | undefined;
    const unread = new Set(THEME_NAMES);
    readXml(zip, themePath, {
      open(name, attributes) {
        if (name === "srgbClr" || name === "sysClr") last = attributes()[name === "sysClr" ? "lastClr" : "val"];
      },
      close: (name) => {
        if (unread.delete(name) && last) this.theme[THEME_NAMES.indexOf(name)] = last;
        if (THEME_NAMES.includes(name)) last = undefined;
      },
    });
  }

  /** Returns the colour of an element as "#ff0000", or "" for the automatic colour. A tint is applied to each channel, which is
   * close to what Excel does and keeps different shades apart. */
  resolve({ rgb, theme, indexed, tint = "0" }: ReturnType<Attributes>): string {
    const digits = (this.theme[Number(theme)] ?? rgb ?? this.indexed[Number(indexed)] ?? "").slice(-6);
    if (!/^[\da-f]{6}$/i.test(digits)) return "";
    const shift = Math.max(-1, Math.min(1, Number(tint) || 0));
    const channels = [0, 2, 4].map((at) => parseInt(digits.slice(at, at + 2), 16));
    const tinted = channels.map((value) => Math.round(value + shift * (shift < 0 ? value : 255 - value)));
    return `#${tinted.map((value) => value.toString(16).padStart(2, "0")).join("")}`;
  }
}
