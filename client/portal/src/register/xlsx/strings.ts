// SPDX-License-Identifier: Apache-2.0
/** Reads rich text, which the shared strings, the inline strings of cells and the comments all use (ECMA-376, part 1, 18.4). */
import { cleanCell } from "../guard";
import { type Attributes, readXml, unescape, type Visitor } from "./parts";
import { type Font, plainFont, type Styles } from "./styles";
import type { Zip } from "./zip";

export interface RichText {
  text: string;
  /** What the runs with visible text add to the cell's font. It is absent if no run has a font of its own. */
  font?: Font;
}

export const combineFonts = (first: Font, second: Font = first): Font => ({
  isStruck: first.isStruck || second.isStruck,
  isBold: first.isBold || second.isBold,
  isItalic: first.isItalic || second.isItalic,
  colour: first.colour || second.colour,
});

/** Collects the elements of one string after another. */
export class RichTextReader implements Visitor {
  private text = "";
  private font?: Font;
  private runFont?: Font;
  private isPhonetic = false;

  constructor(private readonly styles: Styles) {}

  open(name: string, attributes: Attributes): void {
    if (name === "rPh") this.isPhonetic = true;
    else if (name === "rPr") this.runFont = plainFont();
    else if (this.runFont) this.styles.addToFont(this.runFont, name, attributes);
  }

  close(name: string, text: string): void {
    if (name === "rPh") this.isPhonetic = false;
    if (name === "r") this.runFont = undefined;
    if (name !== "t" || this.isPhonetic) return;
    this.text += text;
    if (this.runFont && text.trim()) this.font = combineFonts(this.runFont, this.font);
  }

  /** Returns the string that has just ended, and begins the next one. */
  take(): RichText {
    const taken = { text: cleanCell(unescape(this.text)), font: this.font };
    this.text = "";
    this.font = undefined;
    return taken;
  }
}

export function readSharedStrings(zip: Zip, path: string | undefined, styles: Styles): RichText[] {
  const strings: RichText[] = [];
  const reader = new RichTextReader(styles);
  if (!path) return strings;
  readXml(zip, path, {
    open: (name, attributes) => reader.open(name, attributes),
    close: (name, text) => (name === "si" ? strings.push(reader.take()) : reader.close(name, text)),
  });
  return strings;
}
