// SPDX-License-Identifier: Apache-2.0
import { generate } from "lean-qr";
import { position } from "words";
import { receipt } from "words/families";

import { groupsOf } from "../data/code";
import { save } from "../data/files";
import { t } from "../words/say";

export interface Slip {
  application: number;
  /** Queue, district and time, a line each. */
  lines: string[];
  code: string;
  /** Where the QR leads. */
  address: string;
}

const WIDTH = 720;
const HEIGHT = 1200;
const EDGE = 48;
const FONT = 'system-ui, -apple-system, "Segoe UI", Roboto, "Noto Sans", sans-serif';

/** Saves the receipt as a picture, which a phone keeps among its photos. */
export function savePicture(slip: Slip) {
  const canvas = document.createElement("canvas");
  canvas.width = WIDTH;
  canvas.height = HEIGHT;
  const pen = canvas.getContext("2d")!;
  const write = (text: string, y: number, size: number, weight = 400, x = EDGE) => {
    pen.font = `${weight} ${size}px ${FONT}`;
    pen.fillText(text, x, y, WIDTH - x - EDGE);
  };

  pen.fillStyle = "#fff";
  pen.fillRect(0, 0, WIDTH, HEIGHT);
  pen.fillStyle = "#14212b";
  write(`${position.number}: ${slip.application}`, 110, 44, 700);
  write(receipt.not_position, 160, 32);
  slip.lines.forEach((line, i) => write(line, 240 + 42 * i, 32));
  pen.setLineDash([14, 10]);
  pen.lineWidth = 3;
  pen.beginPath();
  pen.moveTo(EDGE, 346);
  pen.lineTo(WIDTH - EDGE, 346);
  pen.stroke();
  write(receipt.code, 420, 44, 700);

  const qr = generate(slip.address);
  const unit = Math.floor(460 / qr.size);
  const left = (WIDTH - unit * qr.size) / 2;
  for (let y = 0; y < qr.size; y++) {
    for (let x = 0; x < qr.size; x++) if (qr.get(x, y)) pen.fillRect(left + x * unit, 470 + y * unit, unit, unit);
  }
  groupsOf(slip.code).forEach((row, i) =>
    row.forEach((group, j) => write(group, 1010 + 62 * i, 42, 700, EDGE + (j * (WIDTH - 2 * EDGE + 30)) / 5)),
  );
  write(t(receipt.site, { address: new URL(slip.address).host }), 1140, 32);
  canvas.toBlob((blob) => blob && save(blob, `kezek-${slip.application}.png`));
}
