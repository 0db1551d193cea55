// SPDX-License-Identifier: Apache-2.0
/** Reads the text that lies over a sheet: comments, text boxes and shapes. */
import type { Note } from "../grid";
import { cleanCell } from "../guard";
import { rangeOf, readXml, relationshipsOf } from "./parts";
import { RichTextReader } from "./strings";
import type { Styles } from "./styles";
import type { Zip } from "./zip";

function commentAt(reference: string, text: string): Note {
  const { top, left } = rangeOf(reference);
  return { kind: "comment", row: top, column: left, text };
}

function readComments(zip: Zip, path: string, styles: Styles): Note[] {
  const notes: Note[] = [];
  const reader = new RichTextReader(styles);
  let reference = "";
  readXml(zip, path, {
    open(name, attributes) {
      if (name === "comment") reference = attributes().ref ?? "";
      else reader.open(name, attributes);
    },
    close: (name, text) => (name === "comment" ? notes.push(commentAt(reference, reader.take().text)) : reader.close(name, text)),
  });
  return notes;
}

function readThreadedComments(zip: Zip, path: string): Note[] {
  const notes: Note[] = [];
  let reference = "";
  readXml(zip, path, {
    open(name, attributes) {
      if (name === "threadedComment") reference = attributes().ref ?? "";
    },
    close(name, text) {
      if (name === "text") notes.push(commentAt(reference, cleanCell(text)));
    },
  });
  return notes;
}

/** Returns one note for each shape with text. A shape that is not anchored to a cell counts as being in A1. */
function readDrawing(zip: Zip, path: string): Note[] {
  const notes: Note[] = [];
  let last = { row: 0, column: 0 };
  let corner = last;
  let whole = "";
  readXml(zip, path, {
    open(name) {
      if (name === "absoluteAnchor") corner = { row: 0, column: 0 };
    },
    close(name, text) {
      if (name === "row") last = { ...last, row: Number(text) || 0 };
      else if (name === "col") last = { ...last, column: Number(text) || 0 };
      else if (name === "from") corner = last;
      else if (name === "t") whole += text;
      else if (name === "p" || name === "br") whole += "\n";
      else if (name === "txBody") {
        notes.push({ kind: "box", ...corner, text: cleanCell(whole) });
        whole = "";
      }
    },
  });
  return notes;
}

export function readNotes(zip: Zip, sheetPath: string, styles: Styles): Note[] {
  const related = relationshipsOf(zip, sheetPath).filter(({ path }) => zip.has(path));
  const readAll = (type: string, read: (zip: Zip, path: string, styles: Styles) => Note[]) =>
    related.flatMap((part) => (part.type === type ? read(zip, part.path, styles) : []));
  const threaded = readAll("threadedComment", readThreadedComments);
  // Excel repeats each thread as a plain comment, for its older versions.
  const threads = new Set(threaded.map(({ row, column }) => `${row} ${column}`));
  const comments = readAll("comments", readComments).filter(({ row, column }) => !threads.has(`${row} ${column}`));
  return [...threaded, ...comments, ...readAll("drawing", readDrawing)].filter(({ text }) => text);
}
