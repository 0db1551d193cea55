// SPDX-License-Identifier: Apache-2.0
/** Reads the styles of a workbook: how each shows a number, and its font and fill (ECMA-376, part 1, 18.8). */
import type { Look } from "../grid";
import type { Palette } from "./colours";
import { formatOf, type NumberFormat } from "./numbers";
import { type Attributes, decode, readXml } from "./parts";
import type { Zip } from "./zip";

export type Font = { -readonly [Key in Exclude<keyof Look, "fill">]: Look[Key] };

export interface Style {
  format: NumberFormat;
  look: Look | undefined;
  /** The look of a cell without text, in which the font cannot be seen. */
  emptyLook: Look | undefined;
}

const PLAIN_STYLE: Style = { format: 1, look: undefined, emptyLook: undefined };
export const plainFont = (): Font => ({ isStruck: false, isBold: false, isItalic: false, colour: "" });

const FLAGS = new Map<string, "isStruck" | "isBold" | "isItalic">([["strike", "isStruck"], ["b", "isBold"], ["i", "isItalic"]]);
/** Text that was pasted from a web page is often dark grey, and nobody can tell it from black. */
const NEARLY_BLACK = /^#([0-3].){3}$/;
/** The colour that stands for a hatched fill whose lines have the automatic colour. */
const HATCHED = "#808080";

export class Styles {
  private readonly styles: Style[] = [];
  private readonly looks = new Map<string, Look>();

  constructor(zip: Zip, path: string | undefined, private readonly palette: Palette) {
    if (path) this.read(zip, path);
  }

  at(index: string | undefined): Style {
    return this.styles[Number(index ?? 0)] ?? PLAIN_STYLE;
  }

  /** Returns the one object that stands for this font and fill, or undefined if they are plain. */
  lookOf({ isStruck, isBold, isItalic, colour }: Font, fill: string): Look | undefined {
    if (!(isStruck || isBold || isItalic || colour || fill)) return undefined;
    const key = [isStruck, isBold, isItalic, colour, fill].join();
    if (!this.looks.has(key)) this.looks.set(key, { isStruck, isBold, isItalic, colour, fill });
    return this.looks.get(key);
  }

  /** Applies a child element of a style's font, or of a run of rich text, to FONT. It only ever adds to the font. */
  addToFont(font: Font, name: string, attributes: Attributes): void {
    const flag = FLAGS.get(name);
    if (flag) font[flag] ||= !/^(0|false)$/.test(attributes().val ?? "");
    if (name === "color") font.colour ||= this.palette.resolve(attributes()).replace(NEARLY_BLACK, "");
  }

  private read(zip: Zip, path: string): void {
    // The palette follows the fonts and fills that refer to it, so it takes a pass of its own.
    let paletteIndex = 0;
    readXml(zip, path, {
      open: (name, attributes) => {
        if (name === "rgbColor") this.palette.indexed[paletteIndex++] = attributes().rgb ?? "";
      },
    });
    const codes = new Map<number, string>();
    const fonts: Font[] = [];
    const fills: string[] = [];
    let list = "";
    let pattern = "";
    const openInFill = (name: string, attributes: Attributes) => {
      if (name === "fill") fills.push("");
      if (name === "patternFill") pattern = attributes().patternType ?? "none";
      const isHatched = pattern !== "none" && pattern !== "solid";
      if (name === "patternFill" && isHatched) fills[fills.length - 1] = HATCHED;
      // A gradient has several `color` elements, of which the last that is not white counts.
      if (name === "color" || (name === "fgColor" && pattern !== "none")) {
        const colour = this.palette.resolve(attributes());
        if (colour && colour !== "#ffffff") fills[fills.length - 1] = colour;
      }
    };
    const addStyle = ({ numFmtId = "0", fontId = "0", fillId = "0" }: ReturnType<Attributes>) => {
      const fill = fills[Number(fillId)] ?? "";
      this.styles.push({
        format: formatOf(Number(numFmtId), codes.get(Number(numFmtId))),
        look: this.lookOf(fonts[Number(fontId)] ?? plainFont(), fill),
        emptyLook: this.lookOf(plainFont(), fill),
      });
    };
    readXml(zip, path, {
      open: (name, attributes) => {
        if (["numFmts", "fonts", "fills", "cellXfs"].includes(name)) list = name;
        else if (list === "numFmts" && name === "numFmt") codes.set(Number(attributes().numFmtId), decode(attributes().formatCode ?? ""));
        else if (list === "fonts" && name === "font") fonts.push(plainFont());
        else if (list === "fonts" && fonts.length > 0) this.addToFont(fonts[fonts.length - 1], name, attributes);
        else if (list === "fills") openInFill(name, attributes);
        else if (list === "cellXfs" && name === "xf") addStyle(attributes());
      },
      close(name) {
        if (name === list) list = "";
      },
    });
  }
}
